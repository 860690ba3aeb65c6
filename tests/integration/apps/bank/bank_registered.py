"""Bank files with a registered list: edits on disk, waiting accounts, and a successor."""
import datetime
import os
import pathlib
import shutil
import time
import zoneinfo
from typing import Any

import harness
import play_bank
from bank_desk import HOMES, OWN, SOLAR, Desk, hand_over, ordered, register, wallets
from bank_files import (blocked, edit, files, left, move_account, open_desk, sign, sources,
                        warnings, withdraw_all)
from harness import check, equal
from wall_clock import Clock

CHECKER, SUCCESSOR, THIRD = "enedis", "tax.collector", "council.dam"


def store(desk: Desk, *options: str) -> None:
    desk.bench.run("directory", "store", SOLAR, desk.people, "--owner", OWN, *options)


def answer(desk: Desk, verb: str, party: str) -> None:
    desk.bench.run("directory", verb, SOLAR, party, "--owner", OWN,
                   *(["--iban", desk.ibans[party]] if verb == "confirm" else []),
                   profile=desk.bench.role(CHECKER))


def copy_directory(desk: Desk, name: str) -> str:
    return str(shutil.copytree(os.environ["CONCORDAT_DIRECTORY"], desk.path(name)))


def refused(desk: Desk, what: str, *options: str) -> None:
    before = desk.records()
    done = desk.bench.run("bank", "export", SOLAR, "--due", str(desk.day), "--out",
                          desk.path("refused"), *options, code=1)
    check("roof" in done.stderr and desk.records() == before
          and not os.path.exists(desk.path("refused")), f"{what} is refused: {done.stderr.strip()}")


def registered_by_another(desk: Desk) -> None:
    check("not checked" not in warnings(desk), "an unregistered list alone causes no warning")
    desk.bench.run("directory", "store", SOLAR, desk.people, "--owner", CHECKER,
                   "--directory", desk.path("checker"))
    check(f"{CHECKER} has registered its people list, but {OWN} has not" in warnings(desk),
          "another role's registration does not pass for the exporter's")


def unsigned_changes(desk: Desk) -> None:
    report = desk.bench.json("bank", "export", SOLAR, "--due", str(desk.day), "--dry-run")
    equal(set(ordered(report)), {"bakery", "home", "roof"},
          "the first load of a list does not wait")
    edited = copy_directory(desk, "edited")
    edit(os.path.join(edited, SOLAR, OWN + ".csv"), desk.ibans["roof"], play_bank.iban("NL", 1))
    refused(desk, "an IBAN edited on disk", "--directory", edited)
    old_directory = copy_directory(desk, "old")
    move_account(desk, "roof", 1)
    store(desk)
    refused(desk, "an old directory", "--directory", old_directory)


def waiting(desk: Desk) -> None:
    report = desk.export()
    equal((set(ordered(report)), list(left(report, "waiting"))), ({"bakery", "home"}, ["roof"]),
          "a changed account waits, and the others are ordered")
    answer(desk, "dispute", "roof")
    equal(list(left(desk.export(), "disputed")), ["roof"], "a dispute stops it")
    equal(wallets(desk, "roof"), [45770], "she keeps her balance")
    answer(desk, "confirm", "roof")
    check(desk.ibans["roof"].encode() in files(desk.export("--only", "pay"))[0],
          "once it is confirmed, she is paid on the same day")
    withdraw_all(desk)

    move_account(desk, OWN, 2)
    store(desk)
    report = desk.export("--dry-run")
    equal((list(ordered(report)), set(left(report, "own_waiting"))), (["roof"], {"bakery", "home"}),
          "nothing is collected into an unconfirmed account")
    check(f"{desk.ibans[OWN]} is not confirmed" in warnings(desk), "transfers from it show it")
    answer(desk, "confirm", OWN)


def changed_before_file(desk: Desk) -> None:
    desk.export("--only", "pay", "--unsigned", desk.path("requests"))
    sign(desk, desk.path("requests"))
    time.sleep(1)  # the ledger's timestamps are compared in seconds
    move_account(desk, "roof", 3)
    store(desk)
    answer(desk, "confirm", "roof")
    other = copy_directory(desk, "without-plans")
    pathlib.Path(other, SOLAR, "bank-plans.json").unlink()
    for options in ([], ["--directory", other]):
        equal(blocked(desk.export("--only", "pay", *options, code=1)),
              [("roof", "account_changed")], "a confirmed change stays out of an earlier order")
    withdraw_all(desk)


def other_machine(desk: Desk) -> None:
    other = copy_directory(desk, "other")
    report = desk.export()
    equal(sources(desk.export()), {"archive"}, "sealed files come from the archive")
    equal(blocked(desk.export("--directory", other, code=1)), [("", "archive")] * 2,
          "another machine does not issue them a second time")

    def verify(path: str, code: int, directory: str = other) -> str:
        return str(desk.bench.run("directory", "verify", SOLAR, "--file", path, "--directory",
                                  directory, code=code).stderr)

    for batch in report["batches"] + desk.export("--edition", "2009", out="2009")["batches"]:
        verify(batch["file"], 0)
    transfers = report["batches"][0]["file"]
    for old, new, where in [(desk.ibans["roof"], play_bank.iban("NL", 1), "(roof)"),
                            ('"EUR">457.70', '"EUR">457.71', "(roof)"),
                            (desk.ibans[OWN], play_bank.iban("NL", 1), "(header)"),
                            ("</Ustrd>", "</Ustrd><Strd/><Ustrd>x</Ustrd>", "(roof)"),
                            ("</Document>\n", "", "</Document>"),
                            ("<MsgId>CT", "<MsgId>XT", "not a batch")]:
        altered = shutil.copy(transfers, desk.path("altered.xml"))
        edit(altered, old, new)
        check(where in verify(altered, 1), f"it notices a change of {old.strip()}")
    withdraw_all(desk)
    check("withdrawn" in verify(transfers, 1, os.environ["CONCORDAT_DIRECTORY"]),
          "a file with a withdrawn order fails, although it is archived")


def successor(desk: Desk, clock: Clock) -> None:
    """The organiser orders one debit. Her successor, at another institution, orders the rest."""
    bench, today = desk.bench, datetime.date.today()
    profile, third = register(bench, SUCCESSOR), register(bench, THIRD)
    hand_over(desk, SUCCESSOR, today + datetime.timedelta(2))
    desk.day += datetime.timedelta(21)
    desk.next_day()
    before = desk.export("--only", "collect", "--except", "home", profile=bench.role(OWN))
    equal(ordered(before), {"bakery": 50220}, "after the vote, the serving organiser still exports")

    def advance(days: int) -> None:
        clock.go(days)
        bench.wait_for_time(today + datetime.timedelta(days - 1), SOLAR, SUCCESSOR, profile)

    advance(3)
    former = desk.run("export", "--due", str(desk.day), "--out", desk.path("refused"),
                      profile=bench.role(OWN), code=(1, 2))
    check("no longer in office" in former.stderr, "the former organiser is told why")
    edit(desk.people, f"\n{OWN},", f"\n{SUCCESSOR},")
    edit(desk.people, desk.ibans[OWN], play_bank.iban("AT", 1))
    bench.run("directory", "store", SOLAR, desk.people, profile=profile)
    report = desk.export(profile=profile)
    equal((ordered(report), list(left(report, "own_waiting"))), ({"roof": -45770}, ["home"]),
          "the successor pays unchanged accounts at once, and her own account waits")
    equal([batch["batch"] for batch in report["open"]], [before["batches"][0]["batch"]],
          "her predecessor's batch is listed, and not written again")
    verified = bench.run("directory", "verify", SOLAR, "--file", before["batches"][0]["file"],
                         profile=profile, code=1)
    check("--own" in verified.stderr, "verifying that file names the option for her account")
    desk.bank = play_bank.Bank(desk.ibans[OWN])
    desk.send(before)
    check("--own" in desk.run("import", desk.statement(), profile=profile, code=2).stderr,
          "so does importing her statement")
    advance(11)
    equal(ordered(desk.export(profile=profile)), {"roof": -45770, "home": 162},
          "after seven days she collects the rest")
    desk.next_day()
    report = desk.export(profile=profile)
    equal((ordered(report), sorted(o["who"] for batch in report["open"] for o in batch["orders"])),
          ({}, ["bakery", "home", "roof"]), "each payment is ordered exactly once")

    [debit] = [batch for batch in report["open"] if batch["orders"][0]["who"] == "home"]
    now = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(11)
    hand_over(desk, THIRD, now.astimezone(zoneinfo.ZoneInfo("Europe/Paris")).date())
    report = bench.json("bank", "export", SOLAR, "--due", debit["due"], "--out", desk.path("third"),
                        "--own", "tax.collector", profile=third)
    equal((report["batches"], len(report["open"]), blocked(report)), ([], 3, []),
          "a batch from the very day of a handover stays the predecessor's")


def main(bench: Any, _args: object) -> None:
    os.environ["CONCORDAT_DIRECTORY"] = os.path.join(bench.folder, "directory")
    clock = Clock(bench.build, bench.folder)
    bench.up(3, parties=HOMES)
    desk = open_desk(bench)
    desk.store()
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "directory.rules"))
    registered_by_another(desk)
    desk.stores_changes = False
    store(desk, "--checker", CHECKER)
    unsigned_changes(desk)
    waiting(desk)
    changed_before_file(desk)
    other_machine(desk)
    successor(desk, clock)


if __name__ == "__main__":
    harness.main(main)
