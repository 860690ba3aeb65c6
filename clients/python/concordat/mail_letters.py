"""Decides who gets the letter for an item of the outbox, and what it contains."""
import contextlib
import os
from dataclasses import replace

from .errors import ConcordatError
from .mail_command import must_act, payments_of
from .mail_config import Config, is_address
from .mail_directory import Contract, Row, archived_at, committed
from .mail_message import Letter
from .mail_outbox import NO_ADDRESS, Item, Outbox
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
        raise Undeliverable(NO_ADDRESS, permanent=True)
    if not is_address(address):
        raise Undeliverable("the e-mail address is not valid", permanent=True)
    return address, language_of(row["language"], config.language)


def is_wanted(contract: Contract, item: Item, record: Row) -> bool:
    return archived_at(record) >= item.detail["not_before"] and not contract.is_superseded(record)


def enclosures_of(outbox: Outbox, contract: Contract, item: Item,
                  record: Row) -> dict[str, tuple[Row, bytes]]:
    """By item, her other invoices that are paid with this one. One that cannot be sent now
    has its own turn."""
    found = {}
    for other in outbox.items("waiting") if paid_with(record) else ():
        if other.id != item.id and (other.kind, other.contract, other.party) == (
                "document", item.contract, item.party):
            with contextlib.suppress(ConcordatError, Undeliverable):
                its = contract.record(other.detail["name"], other.detail["seal"])
                if (paid_with(its) == paid_with(record) and contract.is_backed_up(its)
                        and is_wanted(contract, other, its)):
                    found[other.id] = its, contract.content(its)
    return found


def is_outdated(config: Config, contract: Contract, record: Row) -> bool:
    """Whether a tax notice states other payments than those that are due today, or an invoice a
    debit where she must now transfer, or the reverse."""
    stated = record["details"].get("mail", {}).get("payment")
    if record["kind"] == "invoice" and stated and stated["cents"] > 0:
        due = payments_of(config, contract.name, record["who"], record["who"]) or ()
        methods = {one["method"] for one in due if one["cents"] > 0}
        return methods == {"debit" if stated["transfer"] else "transfer"}
    if record["kind"] != "notice" or not stated:
        return False
    payments = payments_of(config, contract.name, record["who"], record["number"])
    return payments is not None and not any(
        one["cents"] == stated["cents"] and must_act([one]) == stated["transfer"]
        for one in payments[:1])


def document_letter(config: Config, contract: Contract, notice: Letter,
                    documents: list[tuple[Row, bytes]]) -> Letter:
    """Its text is that of the document that requests the money."""
    requesting = paid_with(documents[0][0])
    (record, pdf), *others = sorted(documents, key=lambda one: bool(one[0]["number"] != requesting))
    details = record["details"]
    mail = details.get("mail", {})
    letter = replace(notice, text="invoice" if record["kind"] == "invoice" else "letter",
                     number=record["number"], pdf=pdf,
                     enclosures=tuple((its["number"], file) for its, file in others),
                     issuer=None if mail.get("plain") else (contract.name, record["owner"]))
    if not mail:  # releases up to 0.4 archived no text
        return letter
    if is_outdated(config, contract, record):
        return replace(letter, text="outdated")
    titles = [its["details"].get("mail", {}).get("subject", its["number"]) for its, _ in others]
    text = mail["text"].replace(mail["subject"], ", ".join([mail["subject"], *titles]), 1)
    return replace(letter, words=(mail["subject"], text), language=mail["language"])


def letter_for(config: Config, outbox: Outbox, contract: Contract, item: Item) -> Letter | None:
    """None for a document that is superseded or older than the first run, and for a payment that
    needs no action."""
    record: Row = {}
    if item.kind == "document":
        record = contract.record(item.detail["name"], item.detail["seal"])
        if not is_wanted(contract, item, record):
            return None
    if "case" in item.detail:
        payments = payments_of(config, contract.name, item.party, item.detail["case"])
        if payments is None:
            raise Undeliverable("`concordat dues show` fails, and she may pay by direct debit",
                                permanent=False)
        if not must_act(payments):
            return None
    address, language = recipient(config, contract, item)
    # An issuer's own logo would tell which sensitive service writes.
    owner = contract.lists[0].owner if contract.lists and not contract.sensitive else ""
    notice = Letter(item.id, address, language, "task", issuer=(contract.name, owner))
    if item.kind == "task" or (record and contract.sensitive):
        return replace(notice, id=item.detail.get("message", item.id))
    if not record:
        return replace(notice, text=item.detail.get("text", item.kind))
    if not contract.is_backed_up(record):
        unit = f"concordat-directory-backup@{os.environ.get('CONCORDAT_INSTANCE', '')}".rstrip("@")
        raise Undeliverable("no backup has the document yet; if this lasts, see `journalctl -u "
                            f"{unit}`", permanent=False)
    enclosures = enclosures_of(outbox, contract, item, record)
    return document_letter(config, contract, replace(notice, covers=tuple(enclosures)),
                           [(record, contract.content(record)), *enclosures.values()])
