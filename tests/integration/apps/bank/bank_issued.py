"""Bank files with an unregistered list: issued once, holds, mandates and a disaster recovery."""
import datetime
import json
import os
import pathlib
import shutil
import subprocess
import time
from typing import Any

import contract_versions
import epochs
import harness
import pain_rules
import play_bank
from bank_desk import (OWN, SOLAR, SUPPLIER, Desk, admit, bill, bill_july, deploy_community,
                       ordered, read, wallets)
from bank_files import (blocked, edit, files, left, move_account, open_desk, sign, sources,
                        warnings, withdraw_all)
from harness import check, equal
from invoice_office import text_of
from mandate_desk import MandateDesk, amendments


def orders(report: Any) -> dict[str, Any]:
    return {order["who"]: order for batch in report["batches"] for order in batch["orders"]}


def amended(report: Any) -> list[str]:
    return [debit.findtext("DbtrAcct/Id/IBAN", "") for file in files(report)
            for debit in pain_rules.read(file)[1].iter("DrctDbtTxInf")
            if debit.findtext(".//AmdmntInd") == "true"]


def changed_before_file(desk: Desk) -> None:
    shown = desk.export("--unsigned", desk.path("shown"))
    equal(orders(shown)["roof"]["iban"], desk.ibans["roof"], "a preview shows the account")
    move_account(desk, "roof", 1)
    desk.export("--unsigned", desk.path("never-signed"))
    sign(desk, desk.path("shown"))
    report = desk.export(code=1)
    equal(blocked(report), [("roof", "account_changed")], "an unapproved account stops its file")
    equal([name[:2] for name in os.listdir(desk.path("out"))], ["DD"], "the other file is written")
    equal(sources(report), {"issued"}, "as the original")
    withdraw_all(desk)


def changed_before_signature(desk: Desk) -> None:
    desk.export("--only", "collect", "--unsigned", desk.path("stale"))
    desk.submit(OWN, ("bank_received", {"ref": "cash", "who": "home", "amount": "0.50 EUR",
                                        "booked": "2026-08-03"}))
    desk.bench.run("request", "sign", desk.path("stale"), "--as", OWN)
    said = desk.bench.run("submit", desk.path("stale"), code=1).stdout
    check("an amount has changed since the preview" in said, "a stale preview is rejected")
    equal(desk.export("--dry-run")["open"], [], "and orders nothing")
    desk.submit(OWN, ("bank_returned", {"ref": "no cash", "of": "cash", "booked": "2026-08-03"}))


def issued_once(desk: Desk) -> None:
    first = desk.export(out="first")
    elsewhere = desk.export("--directory", desk.path("other-machine"))
    equal((sources(elsewhere), files(elsewhere)), ({"rebuilt"}, files(first)),
          "another machine rebuilds the files, and says so")
    old = move_account(desk, "bakery", 2)
    edit(desk.people, "Holder roof", "Somebody Else")
    again = desk.export("--text", "another text")
    equal((sources(again), files(again)), ({"archive"}, files(first)),
          "a changed account, name and text leave the issued bytes")
    equal([orders(again)["bakery"][key] for key in ("iban", "current_iban")],
          [old, desk.ibans["bakery"]], "the report shows both accounts")
    transfers, debits = files(desk.export("--edition", "2009"))
    check(b"pain.008.001.02" in debits and old.encode() in debits and b"Holder roof" in transfers,
          "another edition has the archived details")

    said = desk.bench.run("bank", "withdraw", SOLAR, first["batches"][1]["batch"], "home").stdout
    check("the bank is not notified" in said, "a withdrawal says that it stops no file")
    [rest] = files(desk.export("--only", "collect", "--except", "home"))
    check(old.encode() in rest and desk.ibans["home"].encode() not in rest,
          "a withdrawn order leaves the file")
    [stored] = pathlib.Path(desk.path("other-machine")).rglob("*CT*.xml")
    edit(str(stored), "457.70", "457.71")
    equal(blocked(desk.export("--only", "pay", "--directory", desk.path("other-machine"), code=1)),
          [("", "archive")], "an altered archive is not served")
    withdraw_all(desk)


def killed(desk: Desk) -> None:
    began = time.monotonic()
    expected = ordered(desk.export())
    seconds = time.monotonic() - began
    for share in (0.3, 0.5, 0.7, 0.9):
        withdraw_all(desk)
        with subprocess.Popen([desk.bench.cli, "bank", "export", SOLAR,
                               "--due", str(desk.day), "--out", desk.path("out"), "--profile",
                               desk.bench.lab.profile], stdout=subprocess.DEVNULL) as export:
            time.sleep(share * seconds)
            export.kill()
        desk.export(code=(0, 1))  # the killed run's order may still overtake this one
        report = desk.export()
        equal((ordered(report), len(files(report)), sources(report)), (expected, 2, {"archive"}),
              f"an export that is killed after {share:.0%} is completed once")
    withdraw_all(desk)


def shared_account(desk: Desk) -> None:
    edit(desk.people, desk.ibans["roof"], desk.ibans["home"])
    preview = desk.run("export", "--due", str(desk.day), "--dry-run").stdout
    check("same account as home" in preview and desk.ibans["home"] in preview,
          "a preview names a shared account")
    check(f"  {'home':24} {'1.62 EUR':>16}  Holder home" in preview,
          "party, amount and name keep their released columns")


def come_back(desk: Desk, report: Any, **reasons: str) -> None:
    payments = desk.send(report)
    for party, reason in reasons.items():
        desk.bank.give_back(payments[desk.ibans[party]], desk.next_day(), reason)
    desk.book(desk.statement())
    desk.next_day()


def other_contract(desk: Desk) -> None:
    """All three parties are on hold in the first contract."""
    other = Desk(desk.bench, "solar.second", OWN, ["bakery", "home", "roof"])
    deploy_community(desk.bench, other.contract)
    bill_july(other)
    shutil.copy(desk.people, other.people)
    other.ibans = dict(desk.ibans)
    move_account(other, "bakery", 9)
    report = other.export("--dry-run", "--release", "roof")
    equal((set(ordered(report)), list(left(report, "held"))), ({"bakery", "roof"}, ["home"]),
          "a hold applies in the signer's other contract, until a new account or a release")
    [stored] = pathlib.Path(desk.bench.lab.folder).rglob(f"directory/{desk.contract}/{OWN}.csv")
    saved = {path: path.read_bytes() for path in (stored, stored.with_suffix(".db"))}
    stored.write_bytes(b"party,name\n\"cut off")
    stored.with_suffix(".db").unlink()
    refused = other.run("export", "--due", str(other.day), "--dry-run", code=1)
    check("may be on hold in" in refused.stderr, "nobody is debited while it is unreadable")
    for path, content in saved.items():
        path.write_bytes(content)
    [heading, *rows] = read(other.people).decode().splitlines()
    with open(other.people, "w", encoding="utf-8") as f:
        print(f"{heading},street,postcode,city,country,vat,register", file=f)
        for row in rows:
            print(f"{row},1 rue Haute,12250,Roquefort,FR,FR15000000001,000000001", file=f)
    other.store()
    desk.bench.run("invoice", "write", other.contract, "2026-07", "--member=home", "--local",
                   "--pdf", other.path("home.pdf"), "--lang=en")
    check("Please transfer" in text_of(read(other.path("home.pdf"))),
          "her invoice minds that hold, also with --local")


def holds(desk: Desk) -> None:
    sent = desk.export()
    come_back(desk, sent, bakery="AC04", home="MD07", roof="AC04")
    copies = desk.run("export", "--due", sent["due"], "--reprint", "--json", "--out",
                      desk.path("copies"))
    equal([read(path) for path in json.loads(copies.stdout)["copies"]], files(sent),
          "executed files can be reprinted")
    other_contract(desk)
    report = desk.export()
    held = left(report, "held")
    equal((ordered(report), set(held)), ({}, {"bakery", "home", "roof"}),
          "a final return stops debits and transfers")
    check("has died" in held["home"]["why"] and "is closed" in held["roof"]["why"], "in words")
    equal(wallets(desk, "home", "roof"), [-162, 45770], "their balances stay")

    old = move_account(desk, "bakery", 3)
    move_account(desk, "home", 4)
    edit(desk.people, "M-0002", "M-HEIR")
    check(f"{play_bank.iban('DE', 9)} in the list of solar.second" in warnings(desk),
          "another account in the other contract's list is named")
    report = desk.export()
    equal(set(ordered(report)), {"bakery", "home"}, "a new account ends the hold")
    equal(orders(report)["bakery"]["previous_iban"], old, "the change is named")
    equal(amended(report), [desk.ibans["bakery"]], "the old mandate is amended, the new one is not")
    come_back(desk, report, bakery="AM04", home="MD01")

    report = desk.export("--release", "roof")
    equal(set(ordered(report)), {"bakery", "roof"}, "the office can release a party")
    equal(amended(report), [desk.ibans["bakery"]], "a returned amendment is repeated")
    come_back(desk, report, bakery="AM04", roof="MS03")
    edit(desk.people, "M-HEIR", "M-NEW")
    equal(set(ordered(desk.export("--dry-run"))), {"bakery", "home", "roof"},
          "a release lasts, and a new mandate ends a hold")


def invoice_numbers(desk: Desk) -> None:
    payments = play_bank.Bank(desk.ibans[OWN])
    cited = {p.text.split()[0]: p.text.split()[2:]
             for batch in desk.export()["batches"] for p in payments.take(batch["file"])}
    documents = desk.bench.lines("row", "list", SOLAR, "document")
    equal(cited, {one["key"][1]: [one["row"]["number"]] for one in documents
                  if one["key"][1] != SUPPLIER}, "each payment cites its invoice or credit note")
    withdraw_all(desk)


def after_recovery(desk: Desk) -> None:
    bench = desk.bench
    bench.wait_level()
    bench.kill(bench.nodes[0], 15)
    sent = desk.export("--node", bench.nodes[1], out="sent")
    check("recovery" not in sent, "no recovery is reported before there is one")
    for name in bench.nodes[1:]:
        bench.kill(name)
    epoch = epochs.Epoch(bench, 2, bench.lab.path(bench.nodes[0], "data"))
    epoch.propose()
    epoch.run()

    recovery = harness.wait_for(
        lambda: desk.export("--dry-run", profile=bench.role(OWN))["recovery"],
        "the date of the recovery", holds=lambda found: "resumed_from" in found)
    equal(recovery["epoch"], 2, "the office learns of the recovery")
    later = json.loads(desk.run("export", "--due", str(desk.day + datetime.timedelta(7)), "--json",
                                code=1).stdout)
    equal((ordered(later), {one["who"] for one in later["left"] if one["cause"] == "lost"}),
          ({}, set(ordered(sent))), "another due date repeats no lost order")
    equal(sorted(desk.export("--dry-run")["recovery"]["lost"]),
          [batch["batch"] for batch in sent["batches"]], "the lost batches are named")
    refused = desk.run("export", "--due", str(desk.day), "--except", "home",
                       "--dry-run", code=1)
    check("other orders" in refused.stderr, "their names are not given to other orders")
    equal(files(desk.export()), files(sent), "the same due date restores them")
    desk.next_day()
    equal(ordered(desk.export()), {}, "and nothing is ordered twice")
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "ballot.rules"))
    check("vote again" in bench.run("ballot", "status", "city.ballot").stderr,
          "ballot status warns too")


def forgotten(desk: Desk) -> None:
    directory = ("--directory", desk.path("erasure"))
    of_list = ("--owner", OWN, *directory)
    desk.bench.run("directory", "store", SOLAR, desk.people, *of_list)
    desk.export("--only", "collect", "--unsigned", desk.path("abandoned"), *directory,
                "--release", "bakery", "--release", "home")  # it lacks the files of the holds
    desk.bench.run("directory", "forget", "home", "--contract", SOLAR, "--force", *of_list)
    [plan] = json.loads(read(os.path.join(directory[1], SOLAR, "bank-plans.json"))).values()
    equal([party for party, fingerprint in plan["accounts"].items() if fingerprint], ["bakery"],
          "an erasure removes the fingerprint of her account")


def causes(desk: MandateDesk) -> dict[str, str]:
    """Of the members who would get no order; a hold is named by its code."""
    return {one["who"]: one.get("return_code", one["cause"])
            for one in desk.export("--dry-run")["left"]
            if desk.rows.get(one["who"], {}).get("mandate")}


def objections(desk: MandateDesk) -> None:
    desk.owe("ann", "bob", "cy")
    check("mandates of ann, bob, cy are older than 36 months" in warnings(desk),
          "mandates from an earlier system are used, with a warning")
    first = desk.execute(desk.export())
    desk.owe("ann", "bob", "cy")
    desk.execute(desk.export(), ann="MS02", bob="SL01", cy="MS03")
    equal(causes(desk), {"ann": "MS02", "bob": "SL01"}, "an objection holds the mandate")

    twin = MandateDesk(desk.bench, "solar.twin", ["ann", "bob"])
    twin.owe("ann", "bob")
    twin.change("bob", mandate="M-TWIN")
    equal(causes(twin), {"ann": "MS02"}, "also in another contract, if it has the same mandate")

    desk.change("ann", iban=play_bank.iban("DE", 11))
    desk.change("bob", mandate="M-BOB")
    equal(causes(desk), {"ann": "MS02"}, "a new mandate ends it, and a new account does not")
    desk.withdraw(desk.export("--release", "ann"))
    equal(causes(desk), {"ann": "MS02"}, "a release that is withdrawn does not end it")
    desk.withdraw(desk.export("--release", "ann"), ann="AM04")
    equal(causes(desk), {"ann": "MS02"}, "nor does one that is rejected")
    desk.execute(desk.export("--release", "ann"))
    desk.owe("ann")
    equal(causes(desk), {}, "one that is executed does")

    waiting = desk.export()
    desk.take_back(first, ann="MD06")
    check("has an order for ann, now on hold" in warnings(desk),
          "a release does not cover a later objection to an earlier debit")
    desk.withdraw(waiting)
    desk.execute(desk.export("--release", "ann"))


def rejections(desk: MandateDesk) -> None:
    desk.owe("bob", "cy")
    desk.withdraw(desk.export(), bob="AM04", cy="AC06")
    equal(causes(desk), {"cy": "AC06"}, "a rejected debit holds like a returned one")
    desk.execute(desk.export("--release", "cy"))
    desk.owe("cy", event="bank_received")
    desk.withdraw(desk.export(), cy="AC04")
    equal(causes(desk), {"cy": "AC04"}, "so does a rejected transfer")


def transfer_abroad(desk: MandateDesk) -> None:
    desk.change("cy", iban=play_bank.iban("CH", 1), city="Chur", country="CH")
    done = desk.run("export", "--due", str(desk.day), "--out", desk.path("out"), "--json")
    check("without the payer's address" in done.stderr, "a missing address of the payer is named")
    desk.change(OWN, street="1 rue Haute", postcode="12250", city="Roquefort", country="FR")
    verify(desk, json.loads(done.stdout))
    desk.withdraw(json.loads(done.stdout))
    report = desk.export()
    equal(pain_rules.read(files(report)[0])[1].findtext("PmtInf/Dbtr/PstlAdr/TwnNm"), "Roquefort",
          "a transfer to Switzerland has the payer's address")
    verify(desk, report)
    desk.execute(report)


def verify(desk: Desk, report: Any) -> None:
    """From a directory without the archive, so that the file is compared with the list."""
    directory = ("--directory", desk.path("checker"))
    desk.store(*directory)
    for batch in report["batches"]:
        desk.bench.run("directory", "verify", desk.contract, "--file", batch["file"], *directory)


def new_creditor(desk: MandateDesk) -> None:
    old = [f"Holder {OWN}", play_bank.CREDITOR]
    tomorrow = datetime.date.today() + datetime.timedelta(1)
    desk.change(OWN, name="Successor", creditor="DE79ZZZ01234567890")
    desk.change("bob", iban=play_bank.iban("DE", 12))
    desk.change("cy", mandate="M-CY", signed=str(tomorrow))
    desk.owe("ann", "bob", "cy", "dee")
    report = desk.export()
    expected = {"ann": old, "bob": [*old, "SMNDA"], "dee": old}
    equal(amendments(report), expected, "used and unused mandates are amended, a new one is not")
    verify(desk, report)
    equal(amendments(desk.export("--edition", "2009")), expected, "also in the other edition")
    desk.withdraw(report, ann="MS03")
    report = desk.export()
    equal(amendments(report), expected, "a rejected or withdrawn amendment is repeated")
    desk.execute(report, bob="AM04")
    desk.owe("ann", "dee")
    report = desk.export()
    equal(amendments(report), {"bob": expected["bob"]}, "so is a returned one, and no other")
    desk.execute(report)


def never_executed(desk: MandateDesk) -> None:
    desk.owe("gus")
    desk.withdraw(desk.export(), gus="AC04")
    old = desk.ibans["gus"]
    desk.change("gus", iban=play_bank.iban("DE", 13))
    report = desk.export()
    check("SMNDA" in amendments(report)["gus"], "a mandate whose debits all failed is amended")
    equal(orders(report)["gus"]["previous_iban"], old, "and the report names the change")
    desk.execute(report)
    desk.owe("dee")
    done = desk.run("export", "--due", str(desk.day), "--out", desk.path("out"), "--json",
                    "--directory", desk.path("pruned"))
    check("debits of dee may be deleted" in done.stderr, "a history that is gone causes a warning")
    desk.withdraw(json.loads(done.stdout))


def executed_anyway(desk: MandateDesk) -> None:
    first = desk.export()
    desk.send(first)
    desk.withdraw(first)
    [second] = desk.export()["batches"]
    done = desk.run("import", desk.statement(), "--json")
    equal(json.loads(done.stdout)["repeated_orders"], [order["id"] for order in second["orders"]],
          "the replacement of a withdrawn order that the bank has executed is named")
    desk.bench.run(*done.stderr.split("run: concordat ")[1].splitlines()[0].split())
    equal(desk.export("--dry-run")["open"], [], "the warning's command withdraws it")


def invoice_text(desk: MandateDesk, party: str) -> str:
    for who in OWN, "panel", party:
        desk.change(who, street="1 rue Haute", postcode="12250", city="Roquefort", country="FR",
                    vat="FR15000000001", register="000000001")
    desk.change("panel", name="Paule Panneau", note="TVA non applicable, art. 293 B du CGI")
    desk.store()
    desk.bench.run("invoice", "write", desk.contract, "2026-07",
                   "--member", party, "--pdf", desk.path(f"{party}.pdf"), "--lang=en")
    return text_of(read(desk.path(f"{party}.pdf")))


def lapse(desk: MandateDesk) -> None:
    """Eve's only debit was due 38 months ago, and Fay never had one."""
    then = datetime.date.today() - datetime.timedelta(38 * 31)
    batch = f"DD{then:%y%m%d}-1-000000"
    desk.owe("eve")
    desk.submit(OWN, ("bank_order", {"batch": batch, "way": "collect", "due": str(then),
                                     "whom": ["eve"]}),
                ("bank_received", {"ref": "then", "who": "eve", "amount": "5.00 EUR",
                                   "booked": str(then), "batch": batch}))
    admit(desk, "panel", price="0.10 EUR/kWh")
    desk.submit(OWN, ("set_seller", {"since": "2026-07-01", "who_sells": "producers",
                                     "reason": "Statutes"}))
    bill(desk, "2026-07", {"panel": 301}, {"ann": 100, "dee": 1, "eve": 100, "fay": 100})
    equal(causes(desk), {"dee": "minimum", "eve": "lapsed", "fay": "lapsed"},
          "a mandate lapses after 36 months without a debit, and a small amount waits")
    check("by SEPA direct debit" in invoice_text(desk, "ann"),
          "her invoices announce a debit, although the community's alone would be too small")
    text = invoice_text(desk, "dee")
    check("with a later one" in text and "by SEPA direct debit" not in text,
          "an invoice below the minimum announces no day")
    check("Please transfer" in invoice_text(desk, "eve"), "a lapsed mandate is not announced")
    desk.execute(desk.export("--release", "eve"))
    desk.owe("eve")
    check("eve" not in causes(desk), "a released debit is a new use")


def return_without_reason(desk: MandateDesk) -> None:
    desk.owe("ann")
    report = desk.export()
    desk.execute(report, ann="")
    equal(causes(desk).get("ann"), "held", "a return without a reason may be an objection")
    [batch] = (one["batch"] for one in report["batches"] if one["way"] == "collect")
    desk.bench.run("bank", "withdraw", desk.contract, batch, "ann", "--reason", "AM04")
    check("ann" not in causes(desk), "lack of funds ends that hold")


def early_upload(desk: MandateDesk) -> None:
    desk.day += datetime.timedelta(49)
    due = desk.next_day()
    done = desk.run("export", "--due", str(due), "--dry-run")
    check(f"on {due - datetime.timedelta(14)} or later" in done.stderr,
          "the export says from when banks take a file")


def unbooked_objection(desk: MandateDesk) -> None:
    """The statement with her objection is imported, and the one with the debit is lost."""
    desk.owe("ann")
    debit = desk.send(desk.export())[desk.ibans["ann"]]
    desk.statement()
    desk.bank.give_back(debit, desk.next_day(), "MD06")
    desk.book(desk.statement(), "--skip=gap", code=1)
    desk.owe("ann", "bob")
    desk.next_day()
    report = desk.export(code=1)
    equal(([one["cause"] for one in report["left"] if one["who"] == "ann"],
           "ann" in ordered(report), "bob" in ordered(report)),
          (["unbooked"], False, True), "she is not debited again, and the others are")


def newer_event(bench: Any) -> None:
    contract_versions.deploy(bench, f"{harness.ROOT}/contracts/released/0.4/community.rules",
                             name="solar.rendered")
    done = bench.run("submit", "solar.rendered", "close_books", "--as", OWN, code=2)
    check("upgrades community --contract solar.rendered" in done.stderr,
          "an event that only the newer template has leads to the upgrade")


def mandates(bench: Any) -> None:
    desk = MandateDesk(bench, "solar.mandates", ["ann", "bob", "cy", "dee", "eve", "fay", "gus"],
                       smallest_direct_debit="1.00 EUR")
    objections(desk)
    rejections(desk)
    transfer_abroad(desk)
    new_creditor(desk)
    never_executed(desk)
    executed_anyway(desk)
    lapse(desk)
    return_without_reason(desk)
    early_upload(desk)
    unbooked_objection(desk)


def main(bench: Any, _args: object) -> None:
    bench.up(3)
    desk = open_desk(bench)
    changed_before_signature(desk)
    changed_before_file(desk)
    issued_once(desk)
    killed(desk)
    invoice_numbers(desk)
    after_recovery(desk)
    withdraw_all(desk)
    holds(desk)
    shared_account(desk)
    forgotten(desk)
    mandates(bench)
    newer_event(bench)


if __name__ == "__main__":
    harness.main(main)
