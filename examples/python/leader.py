# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import signal
import sys

import rollcall

signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # process 1 of a container would ignore it
with rollcall.Client() as cluster:
    while True:
        print("waiting", flush=True)
        with cluster.lead("scheduler") as lease:
            print("leading with token", lease.token, flush=True)
            lease.wait_lost()
