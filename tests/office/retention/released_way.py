"""Deletes as release 0.4 did, which needs no feature level 5: `raise_floor`, a hold in each
contract, `row forget` by each role, and `directory prune`."""
from datetime import date

from harness import check, equal
from retention import evidence
from retention.cast import (AUDITOR, CARE, CITY, CONTRACTS, COURT, DOCUMENTS, ENERGY, FIRST_YEAR,
                            LIST_OWNERS, MANAGER, MANDATES, MARKED, OFFICE, PAYER, RECOVERY,
                            REGISTERS, REVIEWER, TAX, TREASURY, YEARS_KEPT, newcomers)

HELD = newcomers(FIRST_YEAR)[0].name
# Who forgets, in the order of that release's guide.
RUNS = [(CARE, REVIEWER), (CARE, PAYER), (RECOVERY, CITY), (RECOVERY, PAYER), (REGISTERS, CITY),
        (REGISTERS, AUDITOR), (REGISTERS, REVIEWER), (DOCUMENTS, OFFICE), (MANDATES, COURT),
        (TAX, TREASURY), (ENERGY, MANAGER)]
# Once a funder is admitted, no officer reads these after their claims have gone. So `row forget`
# does not find them, and only the sweeps of feature level 5 delete them.
UNREAD = {f"{CARE}/{table}" for table in ("monthly", "week", "daily", "former_claims")}


def ledger_size(office):
    [history] = office.town.council.lines("history", "show")
    return history["oldest_position"] + history["records"]


def check_guards(office):
    manager, size = office.role(MANAGER), ledger_size(office)
    [preview] = manager.lines("row", "forget", ENERGY, "--dry-run")
    [documents] = (table for table in preview["tables"] if table["table"] == "document")
    equal((documents["forgotten"], documents["kept"][0]["reason"], ledger_size(office)),
          (8, "under a legal hold", size), "a preview counts, says what stays, and submits nothing")
    check("under a legal hold" in manager.run("directory", "forget", HELD, "--contract", ENERGY,
                                              "--force", codes=(1,)).stderr,
          "a held person is not erased from the people list")
    office.tell(MANAGER, ENERGY, "place_hold", who="mistyped")
    warnings = manager.run("row", "forget", ENERGY, "--dry-run").stderr
    check("mistyped is under" in warnings and HELD not in warnings, "a mistyped hold is noticed")
    office.tell(MANAGER, ENERGY, "lift_hold", who="mistyped")
    office.tell(OFFICE, CARE, "place_hold", who="only.in.care")
    for party, contract, words in ((OFFICE, DOCUMENTS, "only.in.care is under a legal"),
                                   (COURT, MANDATES, "cannot read (")):
        check(words in office.role(party).run("row", "forget", contract, codes=(1,)).stderr,
              f"{contract} waits while a contract that reads it may have another hold")
    office.tell(OFFICE, CARE, "lift_hold", who="only.in.care")


def check_undated(office):
    [preview] = office.role(PAYER).lines("row", "forget", CARE, "--dry-run", "--holds-checked")
    [overpaid] = (table for table in preview["tables"] if table["table"] == "overpaid")
    equal([kept["reason"] for kept in overpaid["kept"]],
          ["its date is in a row that this profile may not read"],
          "the payer, who reads no claim, leaves the overpayments to an officer")


def forget(office):
    for contract, party in RUNS:
        office.role(party).run("row", "forget", contract, f"--as={party}",
                               *["--holds-checked"] * (party not in (CITY, TREASURY, MANAGER)))
    for contract, owner in LIST_OWNERS.items():
        office.role(owner).run("directory", "prune", contract,
                               *["--holds-checked"] * (owner == PAYER))


def run(office, reader, before):
    """`before` is the present inventory, in which the first year has expired."""
    for contract in *CONTRACTS, ENERGY:
        office.tell({TAX: TREASURY, ENERGY: MANAGER}.get(contract, CITY), contract, "place_hold",
                    who=HELD)
    office.raise_floors(date(office.town.today.year - YEARS_KEPT, 1, 1))
    check_guards(office)
    check_undated(office)
    forget(office)
    after = reader.inventory(newcomers(FIRST_YEAR))
    equal(evidence.losses(HELD, before, after), {}, "`row forget` keeps the held person's case")
    for person in MARKED:
        check(evidence.mentioning(person.name, before), f"{person} was on record")
        equal(set(evidence.tables(evidence.mentioning(person.name, after))) - UNREAD, set(),
              "and is in no other row, people list or archive")
