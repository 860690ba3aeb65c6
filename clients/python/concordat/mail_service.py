"""The mail service: it reads the ledger into the outbox, and delivers the outbox.

An item is marked as sent only after the relay has accepted it, so the process can be killed at
any moment. A repeat has the same Message-ID.
"""
import contextlib
import logging
import time
from collections.abc import Callable, Iterator

from .errors import ConcordatError, ProfileError, Unavailable
from .ledger import Ledger
from .mail_config import Config
from .mail_directory import REGISTRY, Contract
from .mail_letters import letter_for
from .mail_marks import still_to_post, store_marks
from .mail_message import Letter
from .mail_outbox import DAY_S, Item, Outbox
from .mail_retention import Incomplete, follow_directory
from .mail_smtp import RelayDown, Undeliverable, send
from .mail_sources import Tasks, queue_documents, queue_warnings, tasks_of
from .mail_status import StatusFile

log = logging.getLogger("concordat.mail")


class Service:
    def __init__(self, ledger: Ledger, config: Config, outbox: Outbox) -> None:
        self._ledger, self._config, self._outbox = ledger, config, outbox
        self._contracts: dict[str, Contract] = {}
        # The ledger's day with the end of the contract's grace period, and the ledger's size.
        self._read_at: dict[tuple[str, str], tuple[tuple[int, int], int]] = {}
        self._followed: dict[str, list[object]] = {}  # by contract, the stamp of its files
        self._reported: set[str] = set()
        self._enclosed: set[str] = set()  # items that this round has sent with another
        self._status = StatusFile(config.state, config.interval_s)
        self._unwritable: set[str] = set()  # contracts whose marks could not be stored
        self.problems: dict[str, Exception] = {}  # of the last round

    def _contract(self, name: str) -> Contract:
        if name not in self._contracts:
            self._contracts[name] = Contract(self._ledger, self._config.directory, name)
        return self._contracts[name]

    def _report(self, text: str, error: Exception) -> None:
        """A lasting problem is logged once."""
        if text not in self._reported and text not in self.problems:
            log.warning("%s", text)
        self.problems[text] = error

    def _keep_status(self, write: Callable[[], None]) -> None:
        """Messages go on without the file; `concordat status` then reports a stopped service."""
        try:
            write()
        except OSError as error:
            self._report(f"state: the status file is not written: {error.strerror}", error)

    @contextlib.contextmanager
    def _step(self, contract: str) -> Iterator[None]:
        """One transaction, whose failure does not stop the others."""
        self._keep_status(self._status.keep_alive)
        try:
            with self._outbox.db:
                yield
        except Unavailable:
            raise
        except ConcordatError as error:
            self._report(f"{contract}: {error}", error)
            for watched in contract, REGISTRY:
                self._read_at.pop((contract, watched), None)

    def _has_changed(self, contract: Contract, watched: str) -> bool:
        """Returned rows enter people's access logs, so they are not read without cause."""
        last = self._read_at.get((contract.name, watched))
        dates = contract.schema.today, contract.schema.contract.grace_end_s
        now = self._read_at[contract.name, watched] = dates, contract.schema.at.size
        if last is None or last[0] != now[0] or last[1] > now[1]:
            return True
        if last == now:
            return False
        with self._ledger.watch(watched, from_position=last[1], ends="accepted", requests=False,
                                follow=False) as watch:
            return next(watch, None) is not None

    def _follow_directory(self, contract: Contract) -> None:
        """A pruning may change only files. Messages go on if it cannot be followed."""
        if self._followed.get(contract.name) == (stamp := contract.stamp()):
            return
        try:
            with self._outbox.db:
                follow_directory(self._outbox, contract)
        except (Incomplete, ProfileError) as error:
            log.warning("%s: nothing is removed from the outbox: %s", contract.name, error)
        self._followed[contract.name] = stamp

    def _read(self, contract: Contract) -> None:
        registered = [people for people in contract.lists if people.registered]
        if not registered or self._has_changed(contract, REGISTRY):
            with self._step(contract.name):
                queue_documents(self._outbox, self._config, contract)
            for people in registered:
                with self._step(contract.name):
                    queue_warnings(self._outbox, contract, people)
            if registered:
                self._followed.pop(contract.name, None)
        if self._has_changed(contract, contract.name):
            tasks = Tasks(self._ledger, self._config, contract, self._contract)
            for task in tasks_of(self._config, contract):
                with self._step(contract.name):
                    tasks.queue(self._outbox, task)
        self._follow_directory(contract)

    def _transmit(self, item: Item, letter: Letter) -> None:
        send(self._config, letter)
        self._enclosed.update(letter.covers)
        with self._outbox.db:
            for id_ in item.id, *letter.covers:
                self._outbox.finish_sent(id_)
            if letter.text == "task":
                self._outbox.note_notice(letter.address)
        log.info("sent %s %s", "notice" if letter.text == "task" else item.kind, letter.id)

    def _notify(self, item: Item, letter: Letter) -> None:
        """One notice covers all items that were queued before it."""
        if not (last := self._outbox.last_notice(letter.address)):
            self._transmit(item, letter)
        elif item.queued > last:
            self._outbox.postpone(item, last + DAY_S)
        else:
            self._outbox.finish_sent(item.id)

    def _send(self, item: Item) -> None:
        letter = letter_for(self._config, self._outbox, self._contract(item.contract), item)
        if letter is None:
            log.info("skipped %s: it was issued before the first run", item.detail["name"])
            self._outbox.finish(item.id)
        elif letter.text == "task":
            self._notify(item, letter)
        else:
            self._transmit(item, letter)

    def _is_overdue(self, item: Item) -> bool:
        return bool(time.time() - item.queued >= self._config.give_up_days * DAY_S)

    def _to_post(self, item: Item, reason: str) -> None:
        self._outbox.to_post(item, reason)
        log.warning("%s %s must go by post: %s; --post lists it", item.kind, item.id, reason)

    def _deliver(self, item: Item) -> None:
        try:
            self._send(item)
        except Undeliverable as error:
            if error.permanent or self._is_overdue(item):
                self._to_post(item, str(error))
            else:
                self._outbox.back_off(item, str(error))
                self._report(f"{item.contract}: a message waits: {error}", error)

    def _is_held(self, item: Item) -> bool:
        """Nobody can act on a paused contract's task, and its documents may be wrong. A warning
        about a changed account cannot wait."""
        contract = self._contracts.get(item.contract)
        return (item.kind in ("task", "document") and contract is not None
                and contract.schema.contract.paused_since_s != 0)

    def _waiting(self) -> list[Item]:
        return [item for item in self._outbox.items("waiting") if not self._is_held(item)]

    def _round(self) -> None:
        for name in self._config.contracts:
            with self._step(name):
                self._read(self._contract(name))
        try:
            self._enclosed.clear()
            for item in self._waiting():
                if item.contract in self._contracts and item.id not in self._enclosed:
                    with self._step(item.contract):
                        self._deliver(item)
        except RelayDown as error:
            self._report(str(error), error)
            with self._outbox.db:
                for item in filter(self._is_overdue, self._waiting()):
                    self._to_post(item, "the relay was unavailable")

    def _store_marks(self, contract: Contract) -> None:
        """Only a warning: the messages are sent, and the folder may be read-only."""
        try:
            store_marks(self._outbox, contract, self._ledger._profile.ledger_id)
        except (OSError, ValueError) as error:
            if contract.name not in self._unwritable:
                log.warning("%s: sent documents stay on the office's list of letters to post: %s; "
                            "restart the gateway and then this service", contract.name, error)
            self._unwritable.add(contract.name)
        else:
            self._unwritable.discard(contract.name)

    def run_once(self) -> None:
        with self._outbox.db:
            self._outbox.expire_notices()
        self._contracts, self._reported, self.problems = {}, set(self.problems), {}
        try:
            self._round()
        except Unavailable as error:
            self._read_at.clear()
            self._report(f"ledger: {error}", error)
        for contract in self._contracts.values():
            self._store_marks(contract)
        self._outbox.purge()
        by_post, _ = still_to_post(self._outbox, self._config.directory)
        summary = self._outbox.summary() | {"by_post": len(by_post)}
        self._keep_status(lambda: self._status.end_round(summary, bool(self.problems)))
