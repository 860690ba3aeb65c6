"""Follows the care guide from an empty ledger to a booked payment, and counts what that takes."""
import collections
import csv
import json
from decimal import Decimal
from pathlib import Path

import guide
import harness
from harness import check, equal

COMMANDS_MAX = 12
OFFICE, PAYER = "rijnstad.office", "rijnstad.payer"
# The guide's commands are logged. The test's own reads bypass the log with `command`.
SETUP = r"""
concordat() { echo "$*" >>commands.log; command concordat "$@"; }
bank_executes() { PYTHONPATH=$ROOT/tests/lib python3 -B -c '
import csv, datetime, sys, play_bank
bank = play_bank.Bank(next(csv.DictReader(open("staff.csv")))["iban"], "nl")
[batch] = bank.read(sys.argv[1])
bank.book_batch(datetime.date.today(), batch.payments)
with open("transfers.csv", "w") as file:
    csv.writer(file).writerows((one.iban, -one.cents) for one in batch.payments)
bank.write("statement.xml")' "$@"; }
payment_is_booked() { cp commands.log counted.log; }
note_position() { command concordat status --json --profile ville/profile.json >>positions.jsonl; }
"""


def table(path):
    with open(path, encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file, delimiter=";"))


def cents_due(lab):
    """By IBAN: the hours on paper, at the caseload's rates."""
    agreements = {row["Cliëntnummer"]: row for row in table(lab / "caseload.csv") if row["IBAN"]}
    equal(len(agreements), 200, "the spreadsheet has 200 clients")
    due = collections.Counter()
    for visit in table(lab / "papers.csv"):
        agreement = agreements[visit["Client number"]]
        hours, minutes = map(int, visit["Hours"].split(":"))
        rate = Decimal(agreement["Uurtarief (€)"].replace(",", "."))
        due[agreement["IBAN"]] += 100 * rate * (60 * hours + minutes) / 60
    return dict(due)


def key_holders(path):
    profile = json.loads(path.read_text(encoding="utf-8"))
    return {*profile.get("parties", ()), *profile.get("governance", ()),
            *(officer.partition(".")[0] for officer in profile.get("officers", ()))}


def check_effort(lab):
    commands = [line.split() for line in (lab / "counted.log").read_text("utf-8").splitlines()]
    equal((commands[0][:2], commands[-1][:2]), (["care", "new"], ["bank", "import"]),
          "the count goes from the settings file to the statement")
    check(len(commands) <= COMMANDS_MAX, f"it takes {len(commands)} commands")
    equal([words[:3] for words in commands if words[0] in ("request", "proposal")],
          [["request", "sign", "scheme.request"]], "and one round of signatures")
    profiles = {words[words.index("--profile") + 1] for words in commands[1:]}
    equal(sorted(sorted(key_holders(lab / profile)) for profile in profiles),
          [["energie"], [OFFICE], ["rijnstad.officer1"], ["rijnstad.officer2"], [PAYER], ["ville"]],
          "each role uses a profile with only its own keys")


def check_payment(bench, lab):
    def read(party, *words):
        return bench.lines(*words, profile=lab / "keys" / party / "profile.json")

    due = cents_due(lab)
    with open(lab / "transfers.csv", encoding="utf-8") as file:
        equal({iban: int(cents) for iban, cents in csv.reader(file)}, due,
              "the bank pays each caregiver her hours at the agreed rate")
    [account] = read(PAYER, "account", "show", "rijnstad.care/bank")
    equal(abs(100 * Decimal(account["amount"].split()[0])), sum(due.values()),
          "the ledger has booked that sum")
    papers = read(OFFICE, "row", "list", "rijnstad.care", "paper")
    equal([paper["row"]["estate"] for paper in papers], [False, True, False],
          "one of three paper claims is an estate's")
    seen = bench.run("row", "list", "rijnstad.care", "budget", profile=lab / "ville/profile.json")
    check(OFFICE not in seen.stdout, "the institution that registered the staff reads no budget")


def main(bench, _args):
    guide.run_in_checkout(bench, "how-to/use/care.md", SETUP)
    lab = Path(bench.lab.folder)
    check_effort(lab)
    check_payment(bench, lab)
    before, after = (json.loads(line)["size"]
                     for line in (lab / "positions.jsonl").read_text("utf-8").splitlines())
    equal(after, before, "importing the spreadsheet again records nothing")


if __name__ == "__main__":
    harness.main(main)
