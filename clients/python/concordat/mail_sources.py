"""Turns rows of the ledger into items of the outbox. A source's first run adds none."""
import contextlib
import dataclasses
import logging
import time
from collections.abc import Callable, Iterator
from datetime import date, datetime, timedelta, timezone
from typing import Any

from .errors import BadArgument, OthersData
from .ledger import Ledger
from .mail_command import Inquiries, must_act
from .mail_config import Config
from .mail_directory import ERASURE_MARK, Contract, PeopleList, Row, committed
from .mail_funders import Funders
from .mail_outbox import Item, Outbox, digest
from .schema import TIMESTAMP
from .values import day_of
from .wire import Message

REQUESTS = "registry.requests"
DECISION_DAYS = 30

log = logging.getLogger("concordat.mail")


def queue_documents(outbox: Outbox, config: Config, contract: Contract) -> None:
    """Old documents can be sealed later, so each item also has the time of the first run."""
    source = f"{contract.name} documents"
    rows = [row for people in contract.lists if people.registered for row in people.issued()]
    started, known = outbox.started(source), outbox.known(source)
    for row in rows:
        if (id_ := digest(contract.name, row["number"], row["seal"].hex())) in known:
            continue
        if started is None or row["number"].partition("-")[0] not in config.documents:
            outbox.skip(source, id_)
        else:
            outbox.add(source, Item(id_, "document", contract.name, row["who"], {
                "name": row["number"], "seal": row["seal"].hex(), "not_before": int(started)}))


def warnings(contract: str, people: PeopleList, entry: Row,
             seen: tuple[bytes, bytes] | None) -> list[Item] | None:
    """For a changed entry. None if that cannot be told until the directory has her new row."""
    party, new = entry["who"], entry["details"]
    if seen is None:
        kind, versions = "account", [new] if "payable" in entry else []
    else:
        rows = [people.version(party, details) for details in (seen[0], new)]
        before, after = (committed(row, "email").lower() if row else "" for row in rows)
        if seen[1] != entry["iban"]:
            kind, versions = "account", [new] if before == after else [seen[0], new]
        elif rows[1] is None:
            return None
        else:
            kind = "address"
            versions = [] if before in ("", after) else [seen[0], new] if after else [seen[0]]
    text = "first account" if kind == "account" and not (seen and seen[1]) else kind
    return [Item(digest(contract, party, entry["no"], new.hex(), details.hex()), kind, contract,
                 party, {"version": details.hex(), "text": text,
                         "name": "current address" if details == new else "previous address"})
            for details in versions]


def people_source(contract: Contract, people: PeopleList) -> str:
    return f"{contract.name} people {people.role}"


def queue_warnings(outbox: Outbox, contract: Contract, people: PeopleList) -> None:
    """A person who leaves the list is remembered, so adding her again hides no change."""
    source, entries = people_source(contract, people), people.entries()
    is_first, known = outbox.started(source) is None, outbox.people(source)
    for entry in entries:
        party, current = entry["who"], (entry["details"], entry["iban"])
        if entry["details"].startswith(ERASURE_MARK):
            outbox.erase(source, contract.name, party)
        elif known.get(party) != current:
            items = [] if is_first else warnings(contract.name, people, entry, known.get(party))
            if items is not None:
                outbox.remember(source, party, *current)
            for item in items or ():
                outbox.add(source, item)


def tasks_of(config: Config, contract: Contract) -> list[Row]:
    events = contract.schema.events
    declared = {event.name for event in events} | {
        f"{event.name}.{argument.name}" for event in events for argument in event.arguments}
    for file in config.presentations:
        match = file["match"]
        if (declared.issuperset(match["events"]) if "events" in match
                else contract.name in match["contracts"]):
            return [task for task in file["tasks"] if task.get("mail") is not False]
    return []


def table_of(contract: Contract, name: str) -> Message | None:
    return next((table for table in contract.schema.tables if table.name == name), None)


def filter_of(task: Row, table: Message, today: date) -> Row | None:
    """None if no row can match, because this version lacks a field or word."""
    types = {field.name: field.type for field in (*table.keys, *table.fields)}
    wanted, where = dict(task.get("match", {})), {}
    if since := task.get("since"):
        first = today - timedelta(DECISION_DAYS)
        is_time = since in types and types[since].kind == TIMESTAMP
        wanted[since] = {">=": datetime.combine(first, datetime.min.time(), timezone.utc)
                         if is_time else first}
    for name, value in wanted.items():
        if name in types and types[name].words and isinstance(value, (str, list)):
            value = [word for word in ([value] if isinstance(value, str) else value)
                     if word in types[name].words]
        if value == [] or (name not in types and value is not None):
            return None
        if name in types:
            where[name] = value
    return where


class HiddenAddressee(Exception):
    """The profile may not read this table, which says whom a row is for."""


@dataclasses.dataclass
class Survey:
    """The ids that a task's rows stand for today."""

    notices: dict[str, tuple[list[Any], Row]] = dataclasses.field(default_factory=dict)
    # One for each row whose payments were looked up today, so that this happens once.
    marks: set[str] = dataclasses.field(default_factory=set)
    # The reminders that a row may have whose payments were not looked up just now. Known ones stay.
    possible: set[str] = dataclasses.field(default_factory=set)


class Tasks:
    """The tasks of one contract."""

    def __init__(self, ledger: Ledger, config: Config, contract: Contract,
                 find: Callable[[str], Contract]) -> None:
        self._ledger, self._config, self._contract, self._find = ledger, config, contract, find
        self._today: date = day_of(contract.schema.today)
        grace_end_s = contract.schema.contract.grace_end_s
        self._grace_end = datetime.fromtimestamp(grace_end_s, timezone.utc).date()
        self._funders = Funders(ledger, contract)
        self._remind_days = config.remind_days

    def rows(self, task: Row) -> Iterator[tuple[list[Any], Row]]:
        """Each with its keys."""
        table = table_of(self._contract, task["table"])
        if table is None or (where := filter_of(task, table, self._today)) is None:
            return
        try:
            for row in self._ledger.rows(self._contract.name, table.name, where=where):
                yield [row[key.name] for key in table.keys], row
        except BadArgument as error:
            raise BadArgument(f"task {task['name']}", error.text,
                              "correct its presentation file") from None

    def goes_to_funders(self, task: Row) -> bool:
        return "funder_of" in task and bool(self._funders.admitted)

    def _addressee(self, task: Row, keys: list[Any], row: Row) -> str:
        """Empty if the row is for nobody."""
        if self.goes_to_funders(task):
            funder = self._funders.of_budget(row.get(task["funder_of"], ""), row.get("holder"))
            if funder is None:
                raise HiddenAddressee("awarded")
            return str(funder)
        to = task["to"]
        name, _, field = to.partition(".")
        if not field:
            table = table_of(self._contract, task["table"])
            is_field = table and any(one.name == to for one in (*table.keys, *table.fields))
            return str(row.get(to, "") if is_field else self._contract.roles.get(to, ""))
        if (table := table_of(self._contract, name)) is None:
            return ""
        try:
            found = self._ledger.rows(self._contract.name, name, *keys[:len(table.keys)])
            return str(next(found, {}).get(field, ""))
        except OthersData:
            raise HiddenAddressee(name) from None

    def tables(self, task: Row) -> list[str]:
        """Those that it reads."""
        name, _, field = task["to"].partition(".")
        lookup = ["awarded"] if self.goes_to_funders(task) else [name] if field else []
        return [one for one in dict.fromkeys([task["table"], *lookup])
                if table_of(self._contract, one) is not None]

    def _is_genuine(self, row: Row) -> bool:
        """Anybody can ask anybody to sign."""
        both = {row["sender"], row["who"]}
        return any(event.name == row["action"] and both <= set(event.signers.parties)
                   for event in self._find(row["of"]).schema.events)

    def _item(self, id_: str, task: Row, keys: list[Any], row: Row) -> Item | None:
        about = self._contract.name
        if about == REQUESTS:
            about = row["of"]
            if about not in self._config.contracts or (
                    task["table"] == "waiting" and not self._is_genuine(row)):
                return None
        party = self._addressee(task, keys, row)
        # A row can return to a task, and mail programs hide a repeated Message-ID.
        detail = {"name": task["name"], "message": digest(id_, time.time())}
        if self._follows_dues(task):
            detail["case"] = str(keys[0])  # its method is looked up when the notice is sent
        return Item(id_, "task", about, party, detail) if party else None

    def _follows_dues(self, task: Row) -> bool:
        """In a contract without bank orders, everybody pays by herself."""
        return bool(task.get("dues")) and table_of(self._contract, "bank_item") is not None

    def _reminder_ids(self, id_: str, due: date | None) -> list[str]:
        """One if the deadline is near."""
        if due is None:
            return []
        due = max(due, self._grace_end)  # the reminder that a pause has held back comes before it
        return [digest(id_, due)] if 0 <= (due - self._today).days <= self._remind_days else []

    def _possible_reminder_ids(self, id_: str) -> set[str]:
        return {digest(id_, self._today + timedelta(days)) for days in range(self._remind_days + 1)}

    def _payments(self, task: Row, keys: list[Any], row: Row,
                  inquiries: Inquiries) -> list[Row] | None:
        try:
            party = self._addressee(task, keys, row)
        except HiddenAddressee:
            return None
        return inquiries.payments(self._contract.name, party, str(keys[0])) if party else []

    def _withdrawn_orders(self, task: Row) -> dict[str, list[str]]:
        """By case, their batches. After one she may have to transfer, so each is a new notice."""
        found: dict[str, list[str]] = {}
        if self._follows_dues(task):
            with contextlib.suppress(OthersData):
                for row in self._ledger.rows(self._contract.name, "bank_item",
                                             where={"state": "withdrawn"}):
                    found.setdefault(row["who"], []).append(row["batch"])
        return found

    def _survey(self, source: str, task: Row, known: set[str], inquiries: Inquiries) -> Survey:
        survey, withdrawn = Survey(), self._withdrawn_orders(task)
        for keys, row in list(self.rows(task)):
            id_ = digest(source, keys, row.get(task["to"]), row.get(task.get("since", "")))
            survey.notices[id_] = keys, row
            for batch in withdrawn.get(str(keys[0]), ()) if withdrawn else ():
                survey.notices[digest(id_, batch)] = keys, row
            due = row.get(task.get("due", ""))
            due = due.date() if isinstance(due, datetime) else due if isinstance(
                due, date) else None
            is_far = due is not None and (due - self._today).days > self._remind_days
            if self._follows_dues(task) and not is_far:
                mark = digest(id_, row, self._today, self._grace_end, self._remind_days)
                payments = None if mark in known else self._payments(task, keys, row, inquiries)
                if mark in known or payments is not None:
                    survey.marks.add(mark)
                if payments is None:
                    survey.possible |= self._possible_reminder_ids(id_)
                day = payments[0]["day"] if payments and must_act(payments) else None
                due = date.fromisoformat(day) if day else None
            survey.notices |= dict.fromkeys(self._reminder_ids(id_, due), (keys, row))
        return survey

    def queue(self, outbox: Outbox, task: Row, inquiries: Inquiries) -> None:
        """A row that has left the task is forgotten, with its unsent notice."""
        source = f"{self._contract.name} task {task['name']}"
        known = outbox.known(source)
        survey = self._survey(source, task, known, inquiries)
        is_first = outbox.started(source) is None
        for id_ in (survey.marks | survey.possible if is_first else survey.marks) - known:
            outbox.skip(source, id_)
        hidden = set()
        for id_, (keys, row) in survey.notices.items():
            if id_ in known:
                continue
            try:
                item = None if is_first else self._item(id_, task, keys, row)
            except HiddenAddressee as table:
                hidden.add(str(table))  # the row stays new, so it is announced after a grant
                continue
            if item:
                outbox.add(source, item)
            else:
                outbox.skip(source, id_)
        for name in hidden:
            log.warning("%s: notices wait, since the profile cannot read whom they are for; "
                        "grant it the table %s", source, name)
        outbox.remove(known - survey.notices.keys() - survey.marks - survey.possible)
