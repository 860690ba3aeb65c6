"""A club's own contract over two years: batches that lose orders, and incomplete reports."""
import datetime
import json
import os
import pty
import shutil
import subprocess
from pathlib import Path
from typing import Any

import contract_versions
import harness
from bank_desk import OWN, Desk, balances_agree, ordered
from bank_files import edit, left, move_account
from harness import check, equal
from wall_clock import Clock

CLUB, MEMBERS, DAYS_AGO = "club", ["ann", "bob", "cas", "dan"], 800
SOURCE = f"""rules 1
contract {CLUB} version 1 effective 2020-01-01
measure EUR to 0.01
party office = "{OWN}"
account wallet [who: party]: EUR overdraft unlimited
account income: EUR overdraft unlimited
on charge(who: party, amount: EUR) signed by office dated day(now, "UTC") {{
  clause 1 "Members pay their dues"
  transfer amount from wallet[who] to income
}}
"""
POLICY = """access 1 for version 1
allow "Floors and counts are public"
  on table retention_floor, floor_consent, hold_count, retention_count, retention_sweep
  to everybody
"""


class Club(Desk):
    def __init__(self, bench: Any, clock: Clock) -> None:
        super().__init__(bench, CLUB, OWN, MEMBERS)
        self.clock, self.profile = clock, bench.role(OWN)
        self.folder = Path(os.environ["CONCORDAT_DIRECTORY"], CLUB)
        source = self.path("source.rules")
        Path(source).write_text(SOURCE)
        for part in ("bank", "--account=wallet"), ("retention",):
            bench.run("contract", "new", source, "--signer=office", "--add", *part)
        edit(source, "= keep_years\n", "= 1\n")
        Path(source).with_suffix(".access").write_text(POLICY)
        contract_versions.deploy(bench, "holds", name="registry.holds", effective="2020-01-01",
                                 parties={"custodian_1": OWN})
        bench.run("contract", "deploy", source)
        self.store()

    def command(self, *words: str, **options: Any) -> Any:
        return self.bench.run(*words, profile=self.profile, **options)

    def store(self) -> str:
        return str(self.command("directory", "store", CLUB, self.people).stdout)

    def go(self, days: int) -> datetime.date:
        """Moves the clocks, and the next due day to two weeks from then."""
        now = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days)
        self.clock.go(days)
        self.bench.wait_for_time(f"{now:%Y-%m-%dT%H:%M}", CLUB, OWN)
        self.day = now.date() + datetime.timedelta(10)
        self.next_day()
        return now.date()

    def charge(self, *parties: str) -> None:
        self.submit(OWN, *(("charge", {"who": who, "amount": "10 EUR"}) for who in parties))

    def order(self, *options: str) -> Any:
        return json.loads(self.command("bank", "export", CLUB, "--due", str(self.day), "--json",
                                       "--out", self.path("out"), *options).stdout)


def first_year(club: Club) -> str:
    """Ann's and Dan's accounts are closed, Bob's order is taken back, and Cas pays."""
    club.go(-DAYS_AGO)
    club.charge(*MEMBERS)
    report = club.order()
    batch = str(report["batches"][0]["batch"])
    for who, reason in ("ann", ["--reason=AC04"]), ("bob", []), ("dan", ["--reason=AC04"]):
        club.command("bank", "withdraw", CLUB, batch, who, *reason)
    club.send(report, refuse=[club.ibans[who] for who in ("ann", "bob", "dan")])
    club.go(20 - DAYS_AGO)
    club.command("bank", "import", CLUB, club.statement())
    return batch


def after_the_floor(club: Club, batch: str) -> None:
    today = club.go(0)
    for who in "bob", "dan":
        club.command("retention", "hold", who)
    floor = today - datetime.timedelta(400)
    club.submit(OWN, ("raise_floor", {"kind": "cases", "before": str(floor)}))
    (club.folder / "entries").mkdir()
    for day in today - datetime.timedelta(DAYS_AGO), today:  # as release 0.6 has noted accounts
        (club.folder / f"entries/{day:%Y-%m}.json").write_text("{}")
    club.command("retention", "run", "--keep-floors", "--yes")
    equal([row["key"][1] for row in club.bench.lines("row", "list", f"{CLUB}/bank_item")],
          ["bob", "dan"], "only the held people's orders stay, in the places of others")
    equal(club.bench.lines("row", "list", f"{CLUB}/bank_line"), [], "the assigned line is deleted")
    report = club.order("--dry-run")
    check("bob" in ordered(report), "nobody inherits the rejection of a deleted order")
    check(f"{batch}-4:" in left(report, "held")["dan"]["why"], "an order keeps its id and its hold")

    club.bank.told = today - datetime.timedelta(1)
    club.bank.receive(today, 500, club.ibans["cas"], "cas")
    done = club.command("bank", "import", CLUB, club.statement(), "--json")
    check(balances_agree(json.loads(done.stdout)), "deleted lines leave no gap")

    equal([path.name for path in club.folder.glob("entries/*")], [f"{today:%Y-%m}.json"],
          "the notes from before the floor expire")


def missing_file(club: Club) -> None:
    """Bob changes his account between an order and its due day, and the order is rejected."""
    bench = club.bench
    key, home = bench.lab.path("bob.key"), bench.lab.path("bob")
    bench.run("key", "new", "bob", "--out", key)
    bench.run("party", "add", "bob", "--key", key + ".pub", "--as", "ville.officer")
    shutil.copy(key, bench.json("party", "write-profile", "bob", "--dir", home)["key"])
    batch = club.order("--only=collect")["batches"][0]["batch"]
    club.go(2)
    bench.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
    move_account(club, "bob", 7)
    club.store()
    club.command("bank", "withdraw", CLUB, batch, "bob", "--reason=AC04")

    def method(profile: str) -> str:
        [case] = bench.json("dues", "show", CLUB, "bob", profile=profile)["cases"]
        return str(case["payments"][0]["method"])

    equal(method(f"{home}/profile.json"), "debit", "the archived file shows that he has moved")
    shutil.rmtree(club.folder / "issued")
    equal((method(club.profile), method(f"{home}/profile.json")), ("debit", "unknown"),
          "without it, he is not asked to transfer what the office will debit")


def reports(club: Club) -> None:
    edit(club.people, "M-0003,2020-01-15", ",")
    said = club.store()
    check("mandate removed" in said and "new bank" not in said, "a removed mandate is called so")

    club.charge(*(f"payer{n}" for n in range(12)))
    words = ["bank", "export", CLUB, "--due", str(club.day), "--dry-run"]
    equal(club.command(*words).stdout.count("not ordered: payer"), 12, "a script gets each payer")
    leader, follower = pty.openpty()
    subprocess.run([club.bench.cli, *words, "--profile", club.profile], stdout=follower, check=True)
    os.close(follower)
    with os.fdopen(leader, "rb", buffering=0) as terminal:
        shown = terminal.read(65536).decode()
    check("12 debts over 120.00 EUR" in shown and "payer1" not in shown
          and "not ordered: dan" in shown, "a terminal gets their sum, and those who need action")

    said = club.bench.run("party", "close", "bob", "--as", "ville.officer").stderr
    check(f"in {CLUB}" in said and "-10.00 EUR" in said, f"closing a party warns: {said.strip()}")


def main(bench: Any, _args: object) -> None:
    os.environ["CONCORDAT_DIRECTORY"] = os.path.join(bench.folder, "directory")
    clock = Clock(bench.build, bench.folder)
    clock.go(-DAYS_AGO)
    bench.up(3, 3000, options=["--zone=UTC"])
    club = Club(bench, clock)
    after_the_floor(club, first_year(club))
    missing_file(club)
    reports(club)


if __name__ == "__main__":
    harness.main(main)
