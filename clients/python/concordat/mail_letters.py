"""Decides who gets the letter for an item of the outbox, and what it contains."""
import contextlib

from .errors import ConcordatError
from .mail_config import Config, is_address
from .mail_directory import Contract, Row, archived_at, committed
from .mail_message import Letter
from .mail_outbox import Item, Outbox
from .mail_smtp import Undeliverable
from .mail_texts import language_of


def paid_with(record: Row) -> str:
    """The number of the invoice that requests one amount for this one and others, or ""."""
    return str(record.get("details", {}).get("state", {}).get("paid_with", ""))


def recipient(config: Config, contract: Contract, item: Item) -> tuple[str, str]:
    """The address and language."""
    row: Row | None
    if "version" in item.detail:
        details = bytes.fromhex(item.detail["version"])
        row = next(filter(None, (people.version(item.party, details)
                                 for people in contract.lists)), None)
    else:
        roles = [role for role, party in contract.roles.items() if party == item.party]
        for name in item.party, *roles:
            if name in config.mailboxes and (name in roles or name not in contract.roles):
                return config.mailboxes[name], config.language
        row = contract.person(item.party)
    if row is None or not (address := committed(row, "email")):
        raise Undeliverable("no e-mail address", permanent=True)
    if not is_address(address):
        raise Undeliverable("the e-mail address is not valid", permanent=True)
    return address, language_of(row["language"], config.language)


def enclosures_of(outbox: Outbox, contract: Contract, item: Item,
                  record: Row) -> dict[str, tuple[str, bytes]]:
    """By item, her other invoices that are paid with this one. One that cannot be sent now
    has its own turn."""
    found = {}
    for other in outbox.items("waiting") if paid_with(record) else ():
        if other.id != item.id and (other.kind, other.contract, other.party) == (
                "document", item.contract, item.party):
            with contextlib.suppress(ConcordatError, Undeliverable):
                its = contract.record(other.detail["name"], other.detail["seal"])
                if (paid_with(its) == paid_with(record) and contract.is_backed_up(its)
                        and archived_at(its) >= other.detail["not_before"]):
                    found[other.id] = its["number"], contract.content(its)
    return found


def letter_for(config: Config, outbox: Outbox, contract: Contract, item: Item) -> Letter | None:
    """None for a document that was issued before the first run."""
    record: Row = {}
    if item.kind == "document":
        record = contract.record(item.detail["name"], item.detail["seal"])
        if archived_at(record) < item.detail["not_before"]:
            return None
    address, language = recipient(config, contract, item)
    if item.kind == "task" or (record and contract.sensitive):
        return Letter(item.detail.get("message", item.id), address, language, "task")
    if not record:
        return Letter(item.id, address, language, item.detail.get("text", item.kind))
    if not contract.is_backed_up(record):
        raise Undeliverable("no backup has the document yet; if this lasts, see `journalctl -u "
                            "concordat-directory-backup`", permanent=False)
    enclosures = enclosures_of(outbox, contract, item, record)
    text = "invoice" if record["kind"] == "invoice" else "letter"
    return Letter(item.id, address, language, text, record["number"], contract.content(record),
                  tuple(enclosures.values()), covers=tuple(enclosures))
