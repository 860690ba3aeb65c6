"""The file in which the mail service reports to gateway and doctor. It holds only numbers."""
import contextlib
import json
import os
import re
import time

from .mail_outbox import WARNINGS, Item
from .mail_replies import Fault, fault_of

STATUS_FILE = "status.json"
ALIVE_EVERY_S = 30


def is_about_recipient(item: Item) -> bool:
    """For an item that was given up. Release 0.4 stored only the reason, with any reply's codes."""
    if "about_recipient" in item.detail:
        return bool(item.detail["about_recipient"])
    codes = re.search(r"\b([45]\d\d)\b(.*)", item.reason)
    return not codes or fault_of("RCPT", int(codes[1]), codes[2]) is Fault.RECIPIENT


def post_summary(by_post: list[Item]) -> dict[str, int | None]:
    """A warning for somebody without a working address is the office's task. One that has failed
    for another reason is the operator's too."""
    warnings = [item for item in by_post if item.kind in WARNINGS]
    return {"by_post": len(by_post), "warnings_by_post": len(warnings),
            "warnings_failed": sum(not is_about_recipient(item) for item in warnings)}


def read_status(folder: str) -> dict[str, int | None]:
    """Empty if the file is missing or damaged; the next round replaces it."""
    try:
        with open(os.path.join(folder, STATUS_FILE), encoding="utf-8") as file:
            return {key: value for key, value in json.load(file).items() if isinstance(value, int)}
    except (FileNotFoundError, ValueError, AttributeError):
        return {}


def failing_since(counts: dict[str, int | None], problems_since: int | None) -> int | None:
    """`counts` has `retried_since`: when the oldest message that has failed was queued."""
    return min(filter(None, (problems_since, counts["retried_since"])), default=None)


class StatusFile:
    """Times are Unix seconds; None means never, or nothing."""

    def __init__(self, folder: str, interval_s: int) -> None:
        self._path = os.path.join(folder, STATUS_FILE)
        self._facts: dict[str, int | None] = {}
        self._interval_s = interval_s
        self._written_at: float | None = None  # monotonic
        # Neither a restart nor a run from cron may hide a lasting failure.
        with contextlib.suppress(OSError):
            self._facts = read_status(folder)

    def _write(self) -> None:
        self._facts |= {"alive": int(time.time()), "interval_s": self._interval_s}
        with open(self._path + ".new", "w", encoding="utf-8") as file:
            json.dump(self._facts, file)
        os.replace(self._path + ".new", self._path)
        self._written_at = time.monotonic()

    def keep_alive(self) -> None:
        """A round with many messages takes longer than the interval."""
        if self._written_at is None or time.monotonic() - self._written_at >= ALIVE_EVERY_S:
            self._write()

    def problems_since(self, has_problems: bool) -> int | None:
        return (self._facts.get("problems_since") or int(time.time())) if has_problems else None

    def end_round(self, counts: dict[str, int | None], has_problems: bool) -> None:
        since = self.problems_since(has_problems)
        self._facts = counts | {"round_ended": int(time.time()), "problems_since": since,
                                "failing_since": failing_since(counts, since)}
        self._write()
