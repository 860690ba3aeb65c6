"""Delivers the outbox: in which order, and what follows from each failure (docs/reference/mail.md).

An item is marked as sent only after the relay has accepted it, so the process can be killed at
any moment. A repeat has the same Message-ID.
"""
import logging
import sqlite3
import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from .errors import ConcordatError, Unavailable
from .mail_config import Config
from .mail_message import Letter
from .mail_outbox import DAY_S, RETRY_MAX_S, Item, Outbox, Throttle
from .mail_replies import Fault
from .mail_smtp import NotAccepted, Progress, RelayDown, Undeliverable, send

TURN_S = 60  # then the ledger is read again, so that a new warning passes a backlog
FIRST_PAUSE_S = 60
BACKLOG_S = 2 * RETRY_MAX_S  # no single pause explains such a wait
UNCONFIRMED_PAUSES_S = 900, 4 * 3600
COPIES_MAX = len(UNCONFIRMED_PAUSES_S) + 1
MAY_HAVE_ARRIVED = f"the relay took it {COPIES_MAX} times without confirming; it may have arrived"

log = logging.getLogger("concordat.mail")


@dataclass
class Delivery:
    """That of one round, in which each item has at most one attempt."""

    config: Config
    outbox: Outbox
    prepare: Callable[[Item], Letter | None]  # None: it needs no message
    report: Callable[[str, Exception], None]
    keep_alive: Callable[[], None]
    _tried: set[str] = field(default_factory=set)
    # It was refused for a limit. The next message tells whether that limit is the relay's.
    _suspect: tuple[Item, NotAccepted] | None = None

    def _is_overdue(self, since: float) -> bool:
        return time.time() - since >= self.config.give_up_days * DAY_S

    def _to_post(self, item: Item, reason: str, about_recipient: bool = False) -> None:
        self.outbox.to_post(item, reason, about_recipient)
        log.warning("%s %s must go by post: %s; --post lists it", item.kind, item.id, reason)

    def _fail_alone(self, item: Item, error: Undeliverable) -> None:
        """Time spent behind a backlog, or in a paused contract, does not count against it."""
        if error.permanent or self._is_overdue(self.outbox.note_failure(item)):
            self._to_post(item, str(error), error.permanent)
        else:
            self.outbox.back_off(item, str(error))
            self.report(f"{item.contract}: a message waits: {error}", error)

    def _blame_suspect(self) -> None:
        if self._suspect:
            self._fail_alone(*self._suspect)
        self._suspect = None

    def _note_acceptance(self, item: Item) -> None:
        """A fresh message that passes does not show that a backlog moves."""
        self._blame_suspect()
        is_moving = time.time() - item.due_since > BACKLOG_S
        stalled_since = 0 if is_moving else self.outbox.throttle().stalled_since
        self.outbox.set_throttle(Throttle(stalled_since=stalled_since))

    def _note_refusal(self, item: Item, letter: Letter, error: NotAccepted) -> None:
        if error.fault is Fault.UNCONFIRMED:
            self._tried.update(letter.covers)
            if letter.text == "task":
                self.outbox.note_notice(letter.address, confirmed=False)
            for one in item, *self.outbox.waiting_among(letter.covers):
                self._await_confirmation(one, error)
        elif error.fault is not Fault.LIMIT:
            self._fail_alone(item, error)
        else:
            self._tried.update(letter.covers)
            self.outbox.note_try(item, str(error))
            if self._suspect:
                raise RelayDown(f"{error}, probably for a limit; sending goes on by itself", True)
            self._suspect = item, error

    def _await_confirmation(self, item: Item, error: NotAccepted) -> None:
        if (copies := self.outbox.copies(item)) >= COPIES_MAX:
            self._to_post(item, MAY_HAVE_ARRIVED)
        else:
            self.outbox.postpone(item, time.time() + UNCONFIRMED_PAUSES_S[copies - 1], str(error))
            self.report(f"{item.contract}: a message waits: {error}", error)

    def _transmit(self, item: Item, letter: Letter) -> None:
        ids = item.id, *letter.covers
        counted: list[str] = []

        def count_copy() -> None:
            """Committed first, so that the bound also holds for a process that keeps dying."""
            self.outbox.count_copies(ids, 1)
            self.outbox.db.commit()
            counted.extend(ids)

        try:
            send(self.config, letter, Progress(self.keep_alive, count_copy))
        except NotAccepted as error:
            if error.fault is not Fault.UNCONFIRMED:
                self.outbox.count_copies(counted, -1)
            self._note_refusal(item, letter, error)
            return
        self._tried.update(ids)
        for id_ in ids:
            self.outbox.finish_sent(id_)
        if letter.text == "task":
            self.outbox.note_notice(letter.address)
        self._note_acceptance(item)
        self.outbox.db.commit()
        log.info("sent %s %s", "notice" if letter.text == "task" else item.kind, letter.id)

    def _notify(self, item: Item, letter: Letter) -> None:
        """One notice covers all items that were queued before it. While one is unconfirmed, the
        others wait for its outcome, or each would send its own copies."""
        last = self.outbox.last_notice(letter.address)
        if last >= item.queued:
            self.outbox.finish_sent(item.id)
            return
        if not last and not self.outbox.copies(item):
            last = self.outbox.last_notice(letter.address, confirmed=False)
        if last:
            self.outbox.postpone(item, last + DAY_S)
        else:
            self._transmit(item, letter)

    def _send(self, item: Item) -> None:
        if self.outbox.copies(item) >= COPIES_MAX:
            self._to_post(item, MAY_HAVE_ARRIVED)
        elif (letter := self.prepare(item)) is None:
            log.info("skipped %s: it is superseded, older than the first run, or needs no action",
                     item.detail["name"])
            self.outbox.finish(item.id)
        elif letter.text == "task":
            self._notify(item, letter)
        else:
            self._transmit(item, letter)

    def _attempt(self, item: Item) -> None:
        """Only a failure of the relay, the ledger or the outbox ends the round."""
        try:
            self._send(item)
        except (RelayDown, Unavailable, sqlite3.Error):
            raise
        except Undeliverable as error:
            self._fail_alone(item, error)
        except Exception as error:
            text = error if isinstance(error, ConcordatError) else repr(error)
            self.report(f"{item.contract}: {text}", error)
            self._fail_alone(item, Undeliverable("it could not be composed", permanent=False))

    def _stall(self, error: RelayDown, waiting: list[Item]) -> None:
        now, throttle = time.time(), self.outbox.throttle()
        throttle = replace(throttle, stalled_since=throttle.stalled_since or now)
        if error.is_limit:
            pause_s = min(max(2 * throttle.pause_s, FIRST_PAUSE_S), RETRY_MAX_S)
            throttle = replace(throttle, until=now + pause_s, pause_s=pause_s, reason=str(error))
        self.outbox.set_throttle(throttle)
        self.report(str(error), error)
        for item in self.outbox.waiting_among([one.id for one in waiting]):
            if self._is_overdue(max(item.queued, throttle.stalled_since)):
                self._to_post(item, "the relay kept to its limit" if error.is_limit
                              else "the relay was unavailable")

    def _next(self, queue: list[Item]) -> Item:
        """A limit is confirmed with the least tried item, so that no two can block the others."""
        return min(queue, key=lambda item: item.tries) if self._suspect else queue[0]

    def take_turn(self, waiting: list[Item]) -> bool:
        """`waiting` is in the outbox's order. True if the turn has ended before the items."""
        if (throttle := self.outbox.throttle()).is_pausing() and waiting:
            self.report(throttle.reason, RelayDown(throttle.reason, True))
            return False
        queue = [item for item in waiting if item.id not in self._tried]
        ends = time.monotonic() + TURN_S
        with self.outbox.db:
            try:
                while queue:
                    queue.remove(item := self._next(queue))
                    if item.id not in self._tried:
                        self._tried.add(item.id)
                        self.keep_alive()
                        self._attempt(item)
                        self.outbox.db.commit()
                    if queue and not self._suspect and time.monotonic() >= ends:
                        return True
            except RelayDown as error:
                self._stall(error, waiting)
                return False
            self._blame_suspect()
            if waiting:  # the relay has not held up any of them
                self.outbox.set_throttle(Throttle())
        return False
