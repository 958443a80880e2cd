# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# For deploy/compose/joins: the second member is five seconds late. The order must hold.
services:
  two:
    environment:
      ROLLCALL_START_DELAY: 7s
