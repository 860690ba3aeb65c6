"""Removes from the outbox what `concordat retention run` has removed from the directory.

A lost file looks like a pruned one, so the ledger must agree: a person goes only if it has no entry
of hers, and a document only if it has no seal.
"""
from .errors import ConcordatError
from .mail_directory import ERASURE_MARK, Contract, PeopleList
from .mail_outbox import Item, Outbox
from .mail_sources import people_source

BACKUP_SOURCE = "backup"  # exists once the directory has had a backup


class Incomplete(ConcordatError):
    """The directory may lack what was never pruned."""


def check_not_restoring(outbox: Outbox, contract: Contract) -> None:
    """A restore removes the marker of the last backup, and sets it when all files are back."""
    if not contract.has_backup() and outbox.has_source(BACKUP_SOURCE):
        raise Incomplete("the directory has lost its file .backup", "finish restoring it")


def check_complete(contract: Contract, people: PeopleList, stored: set[str]) -> None:
    if not people.is_intact() or any(
            entry["who"] not in stored and not entry["details"].startswith(ERASURE_MARK)
            for entry in people.entries()):
        raise Incomplete(f"the list of {people.owner} is damaged or outdated",
                         f"run `concordat directory verify {contract.name}`")


def follow_directory(outbox: Outbox, contract: Contract) -> None:
    """Reads the ledger only if something is missing from the directory. Raises Incomplete before it
    changes anything."""
    if contract.has_backup():
        outbox.started(BACKUP_SOURCE)
    if not (registered := [people for people in contract.lists if people.registered]):
        return  # without one, there are only notices, which go with their rows
    stored = {people: people.stored_parties() for people in contract.lists}
    sources = {people_source(contract, people): stored[people] for people in registered}
    gone = [(source, party) for source, parties in sources.items()
            for party in outbox.people(source).keys() - parties]
    unsent = outbox.unsent(contract.name)
    unarchived = {item.id for item in unsent
                  if item.kind == "document" and contract.lacks_document(item.detail["name"])}
    if not gone and not unarchived:
        return
    check_not_restoring(outbox, contract)
    for people in registered:
        check_complete(contract, people, stored[people])
    issuers = [*registered, *contract.absent_lists] if unarchived else []
    sealed = {row["number"] for people in issuers for row in people.issued()}
    erased = {party for _, party in gone}.difference(*stored.values(), *(
        outbox.people(people_source(contract, people)) for people in contract.absent_lists))

    def has_expired(item: Item) -> bool:
        """A document that is sealed but missing was lost, and somebody must still send it."""
        return item.detail["name"] not in sealed if item.id in unarchived else item.party in erased

    for item in filter(has_expired, unsent):
        outbox.drop(item)
    for source, party in gone:
        outbox.forget(source, party)
