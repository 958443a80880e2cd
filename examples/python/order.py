# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import sys

import rollcall

with rollcall.Client() as cluster:
    try:
        with cluster.lock("orders/42", timeout=5) as lease:
            print("changing order 42 with token", lease.token, flush=True)
            input("press Enter to finish\n")
    except rollcall.Held as error:
        sys.exit(str(error))
