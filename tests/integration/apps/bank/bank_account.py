"""One bank account for several contracts: each payment counts once, and the office books its own
money."""
import datetime
import json
from pathlib import Path
from typing import Any

import harness
import party_keys
import play_bank
from bank_desk import Desk, balances_agree
from harness import check, equal

CARE, RECOVERY = "care.pgb", "care.recovery"
CITY, PAYER, SUCCESSOR = "gemeente.dam", "betaalkantoor", "nieuw.kantoor"
SIGNERS = (CITY, PAYER, SUCCESSOR, "g1", "g2")
CONTRACTS = Path(harness.ROOT) / "contracts"
BOTH = ("--with", RECOVERY)
FEES = ("--fees", "@fees")
POSTAGE = 300
STRANGER = play_bank.iban("NL", 77)


def deploy(bench: Any) -> None:
    for name in ("mandates", "documents", "care-office", "care", "care-recovery"):
        bench.run("contract", "deploy", str(CONTRACTS / f"{name}.rules"))
    for party in SIGNERS:
        party_keys.register(bench, party, "ville")
    for officer in ("g1", "g2"):
        bench.run("submit", "care.office", "appoint", "--as", CITY, f"--arg=who={officer}",
                  f"--arg=until={datetime.date.today() + datetime.timedelta(30)}")


def booked(report: Any) -> list[tuple[str, str]]:
    return [(one["what"], one["who"]) for one in report["booked"]]


def check_balance(care: Desk, recovery: Desk) -> None:
    equal(-care.balance("bank") - recovery.balance("bank"), care.bank.balance(),
          "the contracts together have the bank's balance")


def separate_imports(care: Desk, recovery: Desk) -> None:
    ref = care.bank.receive(care.next_day(), 30000, care.ibans["els"]).ref
    statement = care.statement()
    care.book(statement)
    for decision in ((), ("--assign", f"{ref}=els")):
        said = recovery.run("import", statement, *decision, code=2).stderr
        check(f"--with {CARE}" in said, "the second contract does not book the payment again")
    care.bank.receive(care.next_day(), 5000, care.ibans["noa"])
    care.book(care.statement())
    for steps in ([("undone", f"{CARE}/els"), ("received", f"{RECOVERY}/els")], []):
        equal(booked(care.book(statement, *BOTH, "--assign", f"{ref}={RECOVERY}/els")), steps,
              "it moves to the other contract, once")
    said = care.run("import", f"--assign={ref}=els", code=2).stderr
    check(f"--with {RECOVERY}" in said, "it moves back only together with that contract")
    for old, new in ((RECOVERY, CARE), (CARE, RECOVERY)):
        equal(booked(care.book(statement, *BOTH, "--assign", f"{ref}={new}/els")),
              [("undone", f"{old}/els"), ("received", f"{new}/els")], "a payment can move")
    equal((care.balance("deposit[els]"), recovery.balance("receivable[els]")), (0, -20000),
          "it has repaid the recovery, and is no deposit")


def reused_reference(care: Desk, _recovery: Desk) -> None:
    first = care.next_day()
    for cents in 1100, 1200:
        care.bank.receive(care.next_day(), cents, care.ibans["noa"]).ref = "REUSED-0001"
        equal(len(care.book(care.statement())["booked"]), 1, "a reference may be used again")
    equal(booked(care.book(care.statement(first=first), *BOTH)), [],
          "two payments with one reference are both found")


def both_directions(care: Desk, _recovery: Desk) -> None:
    """The contract takes further shares of such a line, since its rest proves nothing."""
    care.bank.style = play_bank.STYLES["at"]  # it states each payment's direction
    entry = care.bank.receive(care.next_day(), 800, care.ibans["els"])
    entry.payments.append(play_bank.Payment(-POSTAGE, STRANGER, text="postage"))
    statement = care.statement()
    care.bank.style = play_bank.STYLES["fr"]
    care.book(statement, *BOTH, f"--assign={entry.ref}#1={RECOVERY}/els",
              f"--assign={entry.ref}#2=@fees")
    told = care.book(statement, "--directory", care.path("empty"))
    equal(booked(told), [], "a payment that the other contract has is not booked again")


def joint_import(care: Desk, recovery: Desk) -> None:
    day = care.next_day()
    care.bank.receive(day, 1000, care.ibans["noa"])
    care.bank.receive(day, 2000, STRANGER, "terugbetaling tv 17")
    ref = care.bank.receive(day, 3000, care.ibans["els"]).ref
    statement = care.statement()
    report = care.book(statement, *BOTH, code=1)
    equal(booked(report), [("received", f"{CARE}/noa"), ("received", f"{RECOVERY}/els")],
          "an account or a reference selects the contract")
    check("fits both" in report["left"][0]["why"], "a payer whom both know is not guessed")
    check("ambiguous" in care.run("import", statement, *BOTH, f"--assign={ref}=els", code=2).stderr,
          "nor is the contract of an assignment")
    halves = (f"--split={ref}={CARE}/els:15", f"--split={ref}={RECOVERY}/els:15")
    care.book(statement, *BOTH, *halves, "--out", care.path("requests"))
    request = json.loads(Path(care.path("requests")).read_text("utf-8"))
    check(request["atomic"] and {e["contract"] for e in request["events"]} == {CARE, RECOVERY},
          "a split across contracts is one request")
    care.book(statement, *BOTH, *halves)
    equal(booked(recovery.book(statement, "--with", CARE)), [], "either contract can come first")


def orders(care: Desk, recovery: Desk) -> None:
    care.submit(PAYER, ("refund", {"holder": "noa", "keep": "10 EUR"}))
    recovery.submit(CITY, ("late_decision", {"ref": "d1", "holder": "ida", "last_day": "2026-06-01",
                                             "notice": "2026-06-02", "decided": "2026-07-30"}))
    recovery.day = care.next_day()
    care.send(care.export())
    penalty = recovery.export("--only", "pay")
    care.bank.give_back(care.send(penalty)[care.ibans["ida"]], care.day, "AC04")
    report = care.book(care.statement(), *BOTH)
    equal(sorted(booked(report)), [("paid", f"{CARE}/noa"), ("paid", f"{RECOVERY}/ida"),
                                   ("returned", f"{RECOVERY}/ida")], "orders go to their contracts")
    check_held(recovery, "ida", "AC04")


def check_held(desk: Desk, who: str, code: str) -> None:
    desk.next_day()
    left = desk.export("--dry-run", "--only", "pay")["left"]
    equal([(one["who"], one["return_code"]) for one in left], [(who, code)],
          "the next export knows why the order was returned")


def own_money(care: Desk, _recovery: Desk) -> None:
    day = care.next_day()
    funding = care.bank.receive(day, 900000, care.ibans[CITY], "voorschot").ref
    surplus = care.bank.pay(day, 100000, STRANGER).ref
    care.bank.charge(day, 791)
    statement = care.statement()
    check("omit --reprint" in care.run("export", "--batch=1", "--reprint", code=2).stderr,
          "an option that does not go with --batch is named")
    report = care.book(statement, *BOTH, "--fees", PAYER, code=1)
    equal(booked(report), [("charged", f"{CARE}/@fees")], "the payer's fees are its own cost")
    check("may be funding" in report["left"][1]["why"], "a funder's money is not her deposit")
    check(all("--with" in one["why"] for one in care.book(code=1)["kept"]),
          "a waiting line is matched only with the contracts of its import")
    care.book(statement, *BOTH, f"--assign={funding}=@funding", f"--assign={surplus}=@fees")
    care.book(statement, *BOTH, f"--assign={surplus}=@treasury")
    equal([care.balance(f"office_money[{one}]") for one in ("funding", "treasury", "fees")],
          [900000, -100000, -791 - POSTAGE], "a wrong purpose is corrected")


def short_references(care: Desk, _recovery: Desk) -> None:
    day = care.next_day()
    care.bank.charge(day, 450)
    care.bank.entries[-1].ref = "R1005"
    care.bank.receive(day, 7500, care.ibans["els"], "TV-17").ref = "R1006"
    statement = care.statement()
    [left] = care.book(statement, *FEES, code=1)["left"]
    check(f"--with {RECOVERY}" in left["why"], "a repayment of a recovery is no deposit")
    equal(booked(care.book(statement, *BOTH, *FEES)), [("received", f"{RECOVERY}/els")],
          "the fee is booked once, and the repayment in its contract")

    later = play_bank.Bank(care.bank.iban, opening=care.bank.balance())
    later.entries.append(care.bank.receive(day, 100, care.ibans["noa"]))
    report = care.book(later.write(care.path("later.xml")), *BOTH)
    equal((booked(report), balances_agree(report)), ([("received", f"{CARE}/noa")], True),
          "a day's second statement continues the first")


def new_account(care: Desk) -> None:
    day = care.next_day()
    new = play_bank.Bank(care.ibans["ida"])
    for bank in (care.bank, new):
        bank.charge(day, 450)
        bank.entries[-1].ref = "R1"
    old_import = (care.statement(), *FEES)
    new_import = (new.write(care.path("new.xml")), *FEES, "--own", "ida")
    care.book(*old_import)
    equal(booked(care.book(*new_import)), [("charged", "@fees")], "each account's fee counts")
    for again in (old_import, new_import, (*old_import, "--directory", care.path("empty"))):
        equal(booked(care.book(*again)), [], "each of them once")


def handover(care: Desk, _recovery: Desk) -> None:
    care.submit(PAYER, ("refund", {"holder": "noa", "keep": "0 EUR"}))
    care.next_day()
    care.bank.give_back(care.send(care.export())[care.ibans["noa"]], care.day, "MD07")
    source = (CONTRACTS / "care.rules").read_text("utf-8").split("\n")
    at = next(at for at, line in enumerate(source) if line.startswith("contract "))
    version = max(one["version"] for one in care.bench.lines("contract", "list")
                  if one["name"] == CARE)
    source[at] = f"contract {CARE} version {version + 1} effective 2019-01-01 replaces {version}"
    Path(care.path("next.rules")).write_text("\n".join(source).replace(PAYER, SUCCESSOR), "utf-8")
    care.bench.run("contract", "deploy", care.path("next.rules"))
    equal(booked(care.book(care.statement(), "--own", PAYER)),
          [("paid", "noa"), ("returned", "noa")], "a successor books her predecessor's order")
    people = Path(care.people)
    people.write_text(people.read_text("utf-8").replace(PAYER, SUCCESSOR), "utf-8")
    care.owner = SUCCESSOR
    check_held(care, "noa", "MD07")


def main(bench: Any, _args: object) -> None:
    bench.up(3, parties=SIGNERS)
    deploy(bench)
    care, recovery = (Desk(bench, name, PAYER, ["noa", "els", "ida", CITY])
                      for name in (CARE, RECOVERY))
    debtors = Path(recovery.people)  # noa is none, and the payer does not read who is
    rows = debtors.read_text("utf-8").splitlines(keepends=True)
    debtors.write_text("".join(row for row in rows if not row.startswith("noa,")), "utf-8")
    care.submit(CITY, *(("grant", {
        "id": who, "holder": who, "law": "Wmo", "since": "2026-01-01", "before": "2027-01-01",
        "amount": "9000 EUR", "any_period": False, "short": "full", "late": "hold", "hours": "cut"})
        for who in ("noa", "els")))
    recovery.submit("g1", ("propose", {"ref": "TV-17", "debtor": "els", "amount": "500 EUR",
                                       "why": "error", "matter": "A/1/1"}))
    recovery.submit("g2", ("decide", {"ref": "TV-17", "yes": True}))
    for step in (separate_imports, reused_reference, both_directions, joint_import, orders,
                 own_money, short_references, handover):
        step(care, recovery)
        check_balance(care, recovery)
    new_account(care)


if __name__ == "__main__":
    harness.main(main)
