# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A client of the action `hold` that passes every case of the suite.

The suite's own tests plant their breaches in it. Read it as a model, beginning with hold.py.
Python programs should use the package `rollcall` instead.
"""
