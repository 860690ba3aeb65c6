"""The bridge's log, and its retries with exponential backoff."""
import logging
import random
import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")
log = logging.getLogger("concordat.bridge")


class Backoff:
    def __init__(self, what: str, longest_s: float = 30) -> None:
        self._what, self._longest_s = what, longest_s
        self.reset()

    def reset(self) -> None:
        self._delay_s = 1.0

    def wait(self, cause: object, at_least_s: float = 0) -> None:
        delay = min(max(self._delay_s * random.uniform(0.5, 1), at_least_s), self._longest_s)
        log.warning("%s: %s; retrying in %.1f s", self._what, cause, delay)
        self._delay_s = min(2 * self._delay_s, self._longest_s)
        time.sleep(delay)


def retry(what: str, temporary: type[Exception], work: Callable[[], T]) -> T:
    backoff = Backoff(what)
    while True:
        try:
            return work()
        except temporary as error:
            backoff.wait(error)
