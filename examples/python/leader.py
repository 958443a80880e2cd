# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import os

import rollcall

with rollcall.Client() as cluster:
    while True:
        print("waiting", flush=True)
        with cluster.lead("scheduler", f"{os.uname().nodename}-{os.getpid()}") as lease:
            print("leading with token", lease.token, flush=True)
            lease.wait_lost()
