"""The mail service: each round reads the ledger into the outbox, delivers it, and reports."""
import contextlib
from collections.abc import Callable, Iterator

from .errors import ConcordatError, ProfileError, Unavailable
from .ledger import Ledger
from .mail_command import Inquiries
from .mail_config import Config
from .mail_delivery import Delivery, log
from .mail_directory import REGISTRY, Contract
from .mail_letters import letter_for
from .mail_marks import still_to_post, store_marks, store_queue
from .mail_message import Letter
from .mail_outbox import Item, Outbox
from .mail_retention import Incomplete, follow_directory
from .mail_smtp import RelayDown
from .mail_sources import Tasks, queue_documents, queue_warnings, tasks_of
from .mail_status import StatusFile, post_summary


class Service:
    def __init__(self, ledger: Ledger, config: Config, outbox: Outbox) -> None:
        self._ledger, self._config, self._outbox = ledger, config, outbox
        self._contracts: dict[str, Contract] = {}
        # The ledger's day with the end of the contract's grace period, and the ledger's size.
        self._read_at: dict[tuple[str, str], tuple[tuple[int, int], int]] = {}
        self._followed: dict[str, list[object]] = {}  # by contract, the stamp of its files
        self._reported: set[str] = set()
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

    def _keep_alive(self) -> None:
        self._keep_status(self._status.keep_alive)

    @contextlib.contextmanager
    def _step(self, contract: str) -> Iterator[None]:
        """One transaction, whose failure does not stop the others."""
        self._keep_alive()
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

    def _read(self, contract: Contract, inquiries: Inquiries) -> None:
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
                    tasks.queue(self._outbox, task, inquiries)
            if inquiries.is_unfinished or any(contract.name == one for one, _ in inquiries.failed):
                self._read_at.pop((contract.name, contract.name), None)
        self._follow_directory(contract)

    def _prepare(self, item: Item) -> Letter | None:
        return letter_for(self._config, self._outbox, self._contract(item.contract), item)

    def _is_held(self, item: Item) -> bool:
        """Nobody can act on a paused contract's task, and its documents may be wrong. A warning
        about a changed account cannot wait."""
        contract = self._contracts.get(item.contract)
        return (item.kind in ("task", "document") and contract is not None
                and contract.schema.contract.paused_since_s != 0)

    def _waiting(self) -> list[Item]:
        return [item for item in self._outbox.items("waiting")
                if item.contract in self._contracts and not self._is_held(item)]

    def _turn(self, delivery: Delivery, inquiries: Inquiries) -> bool:
        """True if the round needs another."""
        self._contracts = {}
        inquiries.begin_turn()
        for name in self._config.contracts:
            with self._step(name):
                self._read(self._contract(name), inquiries)
        return delivery.take_turn(self._waiting()) or inquiries.is_unfinished

    def _store_marks(self, contract: Contract) -> None:
        """Only a warning: the messages are sent, and the folder may be read-only."""
        ledger_id = self._ledger._profile.ledger_id
        is_failing = any(isinstance(error, RelayDown) for error in self.problems.values())
        try:
            store_marks(self._outbox, contract, ledger_id)
            store_queue(self._outbox, contract, ledger_id, self._status.problems_since(is_failing))
        except (OSError, ValueError) as error:
            if contract.name not in self._unwritable:
                log.warning("%s: sent documents stay on the office's list of letters to post: %s; "
                            "restart the gateway and then this service", contract.name, error)
            self._unwritable.add(contract.name)
        else:
            self._unwritable.discard(contract.name)

    def _publish(self) -> None:
        for contract in self._contracts.values():
            self._store_marks(contract)
        by_post, _ = still_to_post(self._outbox, self._config.directory)
        summary = self._outbox.summary() | post_summary(by_post)
        summary["limited_since"] = self._outbox.limited_since()
        self._keep_status(lambda: self._status.end_round(summary, bool(self.problems)))

    def run_once(self) -> None:
        with self._outbox.db:
            self._outbox.expire_notices()
        self._reported, self.problems = set(self.problems), {}
        delivery = Delivery(self._config, self._outbox, self._prepare, self._report,
                            self._keep_alive)
        inquiries = Inquiries(self._config)
        try:
            while self._turn(delivery, inquiries):
                self._publish()
        except Unavailable as error:
            self._read_at.clear()
            self._report(f"ledger: {error}", error)
        self._outbox.purge()
        self._publish()
