# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Threads that each repeat an action. An exception ends its thread and goes into the history."""
import random
import threading
import traceback
from collections.abc import Callable

from history import Error, History


class Loops:
    def __init__(self, history: History) -> None:
        self._history = history
        self.stopping = threading.Event()
        self.threads: list[threading.Thread] = []

    def start(self, action: Callable[[], object], mean_pause_seconds: float) -> None:
        def repeat() -> None:
            try:
                while not self.stopping.is_set():
                    action()
                    self.stopping.wait(random.uniform(0, 2 * mean_pause_seconds))
            except Exception:
                self._history.add(Error(traceback.format_exc()))

        self.threads.append(threading.Thread(target=repeat, daemon=True))
        self.threads[-1].start()


def stop(all_loops: list[Loops]) -> None:
    """Returns when the actions in progress have ended."""
    for loops in all_loops:
        loops.stopping.set()
    for loops in all_loops:
        for thread in loops.threads:
            thread.join()
