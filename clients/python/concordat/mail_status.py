"""The file in which the mail service reports for `concordat status`. It holds only numbers."""
import json
import os
import time

STATUS_FILE = "status.json"
ALIVE_EVERY_S = 30


class StatusFile:
    """Times are Unix seconds; None means never, or nothing."""

    def __init__(self, folder: str, interval_s: int) -> None:
        self._path = os.path.join(folder, STATUS_FILE)
        self._facts: dict[str, int | None] = {}
        self._interval_s = interval_s
        self._written_at: float | None = None  # monotonic
        # Neither a restart nor a run from cron may hide a lasting failure.
        try:
            with open(self._path, encoding="utf-8") as file:
                self._facts = {key: value for key, value in json.load(file).items()
                               if isinstance(value, int)}
        except (OSError, ValueError, AttributeError):
            pass  # The first round replaces it.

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

    def end_round(self, counts: dict[str, int | None], has_problems: bool) -> None:
        """`counts` has `retried_since`: when the oldest message that has failed was queued."""
        now = int(time.time())
        problems_since = (self._facts.get("problems_since") or now) if has_problems else None
        failing = [since for since in (problems_since, counts["retried_since"]) if since]
        self._facts = counts | {"round_ended": now, "problems_since": problems_since,
                                "failing_since": min(failing, default=None)}
        self._write()
