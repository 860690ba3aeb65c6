"""Rejected orders, waiting lines and former accounts, on the desk of bank_desk.py."""
import json
import pathlib
import shutil
import zipfile
from typing import Any

import play_bank
from bank_desk import OWN, SOLAR, Desk, balances_agree, bill, read, wallets
from bank_files import edit, left
from harness import check, equal
from play_bank import tag

HOME_OWES = 162


def rejection(desk: Desk, batch: str, *orders: str, reason: str = "AC04") -> str:
    """The path of a pain.002 that rejects these orders, or else the whole file."""
    verdict = tag("StsRsnInf/Rsn/Cd", reason)
    lines = [tag("TxInfAndSts", tag("OrgnlEndToEndId", order), tag("TxSts", "RJCT"), verdict)
             for order in orders]
    path = pathlib.Path(desk.path(f"{batch}-{len(orders)}-status.xml"))
    path.write_text(tag(
        "Document/CstmrPmtStsRpt",
        tag("OrgnlGrpInfAndSts", tag("OrgnlMsgId", batch),
            tag("GrpSts", "PART") if orders else tag("GrpSts", "RJCT") + verdict),
        tag("OrgnlPmtInfAndSts", tag("OrgnlPmtInfId", batch), *lines)), "utf-8")
    return str(path)


def states(report: Any) -> list[tuple[str, str]]:
    return [(one["who"], one["state"]) for one in report["rejections"]]


def collect(desk: Desk, *options: str) -> Any:
    desk.next_day()
    return desk.export("--only", "collect", *options)


def held(desk: Desk) -> list[str]:
    return list(left(desk.export("--dry-run"), "held"))


def bill_august(desk: Desk) -> None:
    """The bakery and the home use all that is made, and the roof is paid."""
    bill(desk, "2026-08", {"roof": 30}, {"bakery": 20, "home": 10})
    desk.next_day()
    desk.send(desk.export("--only", "pay"))
    desk.book(desk.statement())


def rejected_files(desk: Desk) -> None:
    [first] = collect(desk)["batches"]
    report = rejection(desk, first["batch"], reason="FF01")
    before = desk.records()
    desk.book(report, "--dry-run")
    desk.book(report, "--out", desk.path("withdrawals"))
    equal(desk.records(), before, "a preview withdraws nothing")
    equal([e["action"] for e in json.loads(read(desk.path("withdrawals")))["events"]],
          ["bank_withdraw"] * 2, "--out writes the withdrawals")
    equal(states(desk.book()), [("bakery", "withdrawn"), ("home", "withdrawn")],
          "the next import withdraws what was never signed")
    [second] = desk.export("--only", "collect")["batches"]
    check(second["batch"] != first["batch"], "a rejected file gets a new id for the same day")
    withdraw = ("bank", "withdraw", SOLAR, second["file"])
    check("on hold" in desk.bench.run(*withdraw, "--reason", "AC04", code=2).stderr,
          "one reason does not put a whole file on hold")
    equal(desk.bench.json(*withdraw, "--reason", "ms03")["withdrawn"], 2, "a path names a file")
    unknown = desk.book(rejection(desk, "DD000101-1-000000"), code=1)
    equal([note["kind"] for note in unknown["notes"]], ["unknown"], "an unknown file is reported")


def sent_again(desk: Desk) -> None:
    """The bank rejects a file, and accepts it when the office uploads it again."""
    def reports() -> tuple[str, str, str]:
        [batch] = collect(desk)["batches"]
        name = batch["batch"]
        accepted = pathlib.Path(desk.path("accepted.xml"))
        accepted.write_text(tag("Document/CstmrPmtStsRpt/OrgnlGrpInfAndSts",
                                tag("OrgnlMsgId", name), tag("GrpSts", "ACSC")), "utf-8")
        return name, rejection(desk, name, reason="FF01"), str(accepted)

    name, rejected, accepted = reports()
    desk.book(accepted)
    equal(states(desk.book(rejected, code=1)), [], "a later import remembers the acceptance")
    desk.bench.run("bank", "withdraw", desk.contract, name)

    name, rejected, accepted = reports()
    desk.book(rejected)
    equal([note["kind"] for note in desk.book(accepted, code=1)["notes"]], ["unclear"],
          "the acceptance of a withdrawn file is reported")
    equal(sorted(left(desk.export("--dry-run"), "accepted")), ["bakery", "home"],
          "and its amounts are not ordered again")
    desk.bench.run("bank", "withdraw", desk.contract, name, "--reason", "MS03")
    desk.book(rejected, accepted)
    equal(left(desk.export("--dry-run"), "accepted"), {}, "until the office has asked the bank")


def refused_for_one_order(desk: Desk) -> None:
    """The bank refuses the whole file on screen, and the office withdraws only the bad order."""
    [first] = collect(desk)["batches"]
    withdraw = ("bank", "withdraw", desk.contract, first["batch"])
    said = desk.bench.run(*withdraw, "home").stdout
    check(f"get a new id: concordat {' '.join(withdraw)}" in said,
          "a withdrawal says that the other orders keep the file's id, and how they get a new one")
    desk.bench.run(*withdraw)


def payee_report(desk: Desk) -> None:
    """A verification of payee has found a name that differs."""
    [batch] = collect(desk)["batches"]
    order = batch["orders"][0]["id"]
    path = pathlib.Path(desk.path("payee.xml"))
    path.write_text(tag(
        "Document/CstmrPmtStsRpt",
        tag("OrgnlGrpInfAndSts", tag("OrgnlMsgId", batch["batch"]), tag("GrpSts", "RVCM")),
        tag("OrgnlPmtInfAndSts", tag("OrgnlPmtInfId", batch["batch"]),
            tag("TxInfAndSts", tag("OrgnlEndToEndId", order), tag("TxSts", "RVNM")))), "utf-8")
    before = desk.records()
    equal([(note["kind"], note["order"]) for note in desk.book(str(path))["notes"]],
          [("payee", order)], "a report of verification of payee lists its mismatch")
    equal(desk.records(), before, "and withdraws nothing")
    desk.bench.run("bank", "withdraw", desk.contract, batch["batch"])


def booked_gross(desk: Desk) -> None:
    debit = desk.send(collect(desk))[desk.ibans["home"]]
    report, batch = rejection(desk, debit.batch, debit.id), desk.statement()
    desk.bank.give_back(debit, desk.next_day(), "MS03")
    back = desk.statement()
    equal(states(desk.book(report)), [("home", "withdrawn")], "a rejected order is withdrawn")
    equal(held(desk), ["home"], "its reason puts her on hold")
    equal([(one["amount"], one["named"]) for one in desk.book(batch, code=1)["left"]],
          [("1.62 EUR", ["home"])],
          "her share of the batch waits for its take-back")
    equal(wallets(desk, "bakery", "home"), [0, -HOME_OWES], "only the others have paid")
    equal(len(desk.book(code=1)["kept"]), 1, "an import without a file lists the share")
    told = desk.book(back)
    equal((told["kept"], told["booked"], balances_agree(told)), ([], [], True),
          "the take-back cancels it")
    before = desk.records()
    with zipfile.ZipFile(desk.path("mixed.zip"), "w") as archive:
        for number, path in enumerate((back, report, batch)):
            archive.write(path, f"{number}.xml")
    equal(states(desk.book(desk.path("mixed.zip"))), [("home", "withdrawn_before")],
          "an archive may mix reports and statements")
    equal(desk.records(), before, "this import records nothing")


def reported_late(desk: Desk) -> None:
    debit = desk.send(collect(desk, "--release", "home"))[desk.ibans["home"]]
    desk.book(desk.statement())
    equal(states(desk.book(rejection(desk, debit.batch, debit.id), code=1)), [("home", "booked")],
          "a report on a booked order is not dropped")
    equal(states(desk.book(code=1)), [("home", "booked")], "later imports repeat it")
    desk.bank.give_back(debit, desk.next_day(), "MS03")
    equal(states(desk.book(desk.statement())), [], "until the bank takes the order back")
    equal(held(desk), ["home"], "the report's reason holds, though the statement has none")
    said = desk.bench.run("bank", "withdraw", desk.contract, debit.batch, "home", "--reason=AC04")
    check("unless one already has" in said.stdout, f"no second return is promised: {said.stdout}")


def taken_back_early(desk: Desk) -> None:
    eve = desk.next_day()
    debit = desk.send(collect(desk, "--release", "home"))[desk.ibans["home"]]
    desk.bank.give_back(debit, eve, "AC04")
    desk.book(desk.bank.write(desk.path("eve.xml"), last=eve), code=1)
    desk.book(desk.statement())
    equal(wallets(desk, "home"), [-HOME_OWES], "a take-back before its batch is not forgotten")
    desk.bank.receive(desk.next_day(), HOME_OWES, desk.ibans["home"])
    desk.book(desk.statement())


def life_cycle(desk: Desk) -> None:
    """Begins and ends with nothing owed by the bakery and the home."""
    desk.bank.style = play_bank.STYLES["fr"]
    bill_august(desk)
    rejected_files(desk)
    sent_again(desk)
    refused_for_one_order(desk)
    payee_report(desk)
    booked_gross(desk)
    reported_late(desk)
    taken_back_early(desk)


def former_account(desk: Desk) -> None:
    """Stores the list with a new account, and erases the home."""
    edit(desk.people, desk.ibans[OWN], play_bank.iban("DE", 77))
    desk.bank.told = desk.next_day()
    desk.bank.pay(desk.next_day(), 200, play_bank.iban("DE", 77), "closing balance")
    new = play_bank.Bank(play_bank.iban("DE", 77))
    new.receive(desk.day, 200, desk.bank.iban, "closing balance")
    for file, amount in (desk.statement(), "-2.00"), (new.write(desk.path("new.xml")), "2.00"):
        equal([one["amount"] for one in desk.book(file)["set_aside"]], [f"{amount} EUR"],
              "money between the contract's own accounts needs no decision")
    desk.bank.told = desk.next_day()
    gift = desk.bank.pay(desk.next_day(), 100, desk.ibans["home"], "a gift")
    loan = desk.bank.pay(desk.day, 300, desk.ibans["home"], "a loan")
    statement = desk.statement()
    desk.book(statement, f"--assign={loan.ref}=home", code=1)
    for options in (), ("--own", desk.bank.iban):
        equal(desk.book(statement, *options, code=1)["account"], desk.bank.iban,
              f"a former account's statement is read with {options}")

    out, key, hers = (desk.bench.lab.path(name) for name in ("export.jsonl", "home.key", "home"))
    desk.bench.run("key", "new", "home", "--out", key)
    desk.bench.run("party", "add", "home", "--key", key + ".pub", "--as", "ville.officer")
    shutil.copy(key, desk.bench.json("party", "write-profile", "home", "--dir", hers)["key"])
    desk.bench.run("party", "export", "--no-access-log", "--out", out, "--directory",
                   desk.bench.lab.path("directory"), profile=f"{hers}/profile.json")
    equal({line["text"] for line in map(json.loads, read(out).splitlines())
           if line["type"] == "bank_entry"} & {"a gift", "a loan"}, {"a gift", "a loan"},
          "her export has the details of a waiting and of an assigned line")
    desk.bench.run("directory", "forget", "home", "--contract", SOLAR, "--owner", OWN, "--force")
    equal([(one["ref"], one["iban"], one["text"]) for one in desk.book(code=1)["kept"]],
          [(gift.ref, "", "")], "erasure leaves only its amount")
    stored = read(desk.bench.lab.path("directory", SOLAR, "bank-kept.json"))
    check(desk.ibans["home"].encode() not in stored and b"a loan" not in stored,
          "also of the assigned line")
    desk.book("--skip", gift.ref)
    equal(desk.book(statement)["left"], [], "a skip needs no file, and is remembered")
