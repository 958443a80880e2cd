# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Deadlines that hold while the host sleeps, and when somebody sets its clock back."""
import time
from typing import NamedTuple


class Moment(NamedTuple):
    monotonic: float
    wall: float

    def plus(self, seconds: float) -> "Moment":
        return Moment(self.monotonic + seconds, self.wall + seconds)


class Clock:
    def now(self) -> Moment:
        return Moment(time.monotonic(), time.time())

    def seconds_until(self, moment: Moment) -> float:
        now = self.now()
        return min(moment.monotonic - now.monotonic, moment.wall - now.wall)
