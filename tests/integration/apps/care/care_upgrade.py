"""Care contracts of release 0.3 with a paid and an open claim are upgraded. The paid claim is
corrected both ways and recovered, and the new rules reach the open one. The funders'
report catches up with the old version, and follows their advances and a merger."""
import datetime
import functools
import json
import re
import shlex
import subprocess
from pathlib import Path

import harness
import play_bank
from care_scheme import contract_settings
from harness import check, equal

from apps.care import story as care
from apps.care.story import (CARE, CITY, CITY_OFFICER, DAAN, ELS, LINDE, OFFICE, OFFICER, PAYER,
                             RECOVERY, REGISTERS)
from apps.common.demo import Failure, Story

AUDITOR, NORTH = "rijnstad.rekenkamer", "gemeente.noord"
BRAM = "z-c3376f"
BUDGET = "B 1"  # with a blank, a node lists its accounts in JSON
BANK = play_bank.Bank(play_bank.iban("NL", 1))
TEMPLATES = ("mandates", "documents", "care-office", "care", "care-recovery")


def rows(story, party, contract, table):
    return [json.loads(line)["row"]
            for line in story.run("row", "list", contract, table,
                                  "--json", party=party).splitlines()]


def euros(story, party, account):
    return float(story.run("account", "show", account, party=party).split(" EUR")[0].split()[-1])


def refusal(story, *event, **arguments):
    try:
        story.submit(*event, **arguments)
    except Failure as failure:
        return str(failure)
    return "accepted"


def file_claims(story):
    """Returns a paid claim of 270.00 EUR with its lines, and one that a wrong rate has cut."""
    for template in TEMPLATES:
        settings = contract_settings(template).read_text(encoding="utf-8")
        settings = re.sub(r"(?m)^  care\.pgb: .*\n", "", settings)
        story.deploy(f"released/0.3/{template}", story.write(f"old-{template}.yaml", settings))
    since, before = care.month(story, -1), care.month(story, 0)
    story.submit([OFFICE, CITY], REGISTERS, "set_cap", law="Wlz", kind="formal", rate="6 EUR/h",
                 since=since)
    for institution, officer in (OFFICE, OFFICER), (CITY, CITY_OFFICER):
        story.submit(institution, REGISTERS, "appoint", who=officer, until=before + care.YEAR)
    story.submit(OFFICE, CARE, "grant", id=BUDGET, holder=DAAN, law="Wlz", since=since,
                 before=before + care.YEAR, amount="1000 EUR", any_period=False, short="partial",
                 late="hold", hours="cut")
    claims = []
    for caregiver, minutes in (LINDE, 60), (ELS, 720):
        agreement = care.agree(story, DAAN, DAAN, caregiver, "Thuis")
        _, rate, kind = care.TERMS[caregiver]
        line = {"day": since, "minutes": minutes, "rate": rate, "care": kind}
        story.submit(DAAN, CARE, "submit", agreement_id=agreement, budget_id=BUDGET, no=1,
                     attempt=1, since=since, before=before, handed_over=story.today(),
                     lines=[line])
        claims.append(f"{agreement}/1/1")
    story.submit(DAAN, CARE, "object", id=claims[0])
    story.submit(PAYER, CARE, "paid_out", ref="1", caregiver=ELS, amount="270 EUR")
    story.submit(OFFICER, RECOVERY, "propose", ref="early", debtor=LINDE, amount="40 EUR",
                 why="error")
    story.submit(PAYER, RECOVERY, "bank_received", ref="early", who=LINDE, amount="40 EUR",
                 booked=story.today())
    return claims[1], line, claims[0]


def penalize_and_recover(story):
    """The city pays a penalty of 1442.00 EUR, and the office recovers 10.00 EUR."""
    story.submit(CITY, RECOVERY, "late_decision", ref="P", holder=DAAN, decided=story.today(),
                 last_day=care.month(story, -4), notice=care.month(story, -4))
    story.submit(PAYER, RECOVERY, "bank_paid", ref="P", who=DAAN, amount="1442 EUR",
                 booked=story.today())
    story.submit(OFFICER, RECOVERY, "propose", ref="old", debtor=DAAN, amount="10 EUR", why="error")
    story.submit(CITY_OFFICER, RECOVERY, "decide", ref="old", yes=True)


def output(story, party, *words):
    """Standard output and standard error of a command, whatever its exit code."""
    home = story.folder / f"as-{party}" if party else story.folder
    done = subprocess.run([story.cli, *words, "--profile", home / "profile.json"],
                          capture_output=True, text=True, check=False)
    return done.stdout, done.stderr


def export(story, contract, warning="set-off"):
    report, said = output(story, PAYER, "bank", "export", contract, "--json", "--out",
                          story.folder / "bank", "--only=pay",
                          f"--due={story.today() + care.YEAR / 50}",
                          *(["--dry-run"] if contract == CARE else []))
    assert report, said
    return json.loads(report), [line for line in said.splitlines()
                                if line.startswith("concordat: ") and warning in line]


def upgrade(story):
    command = ("proposal", "new", "upgrades", "--repair", "--effective=2000-01-01")
    link = story.write("link.yaml", f"name: {RECOVERY}\nuses: {{care.pgb: {CARE}}}\n")
    for template in TEMPLATES[:3]:
        story.run(*command, template)
    said = output(story, None, *command, "care-recovery", "--settings", link, "--dry-run")[1]
    check(re.search(r"(?s)upgrades care .*upgrades care-recovery ", said),
          "an upgrade of the recoveries says that care goes first")
    story.run(*command, "care")
    story.run(*command, "care-recovery", "--settings", link)
    story.submit([OFFICE, CITY], REGISTERS, "set_cap", law="Wlz", kind="informal", rate="30 EUR/h",
                 since=care.month(story, -1))
    for contract in CARE, RECOVERY:
        story.store_list(contract, PAYER, story.files / "people.csv")
    report, said = export(story, CARE)
    equal(([order["who"] for order in report["batches"][0]["orders"]], said), ([LINDE], []),
          "what was due before the upgrade is ordered")
    report = export(story, RECOVERY)[0]
    equal((report["batches"], [(one["cause"], one["amount"]) for one in report["left"]]),
          ([], [("withheld", "40.00 EUR")]), "what was repaid early before the upgrade stays")
    check("waived=true" in report["left"][0]["why"], "withheld credit comes with the remedy")


def confirm(story, officer, event, claim, **seen):
    row = story.query("row", "list", CARE, f'last_proposal["{claim}"]', party=officer)["row"]
    story.submit(officer, CARE, event, id=claim, proposal=row["no"], **seen)


def correct(story, claim, no, line, after, grounds):
    story.submit(OFFICER, CARE, "correct_claim", id=claim, no=no, lines=[line], grounds=grounds)
    confirm(story, CITY_OFFICER, "confirm_correction", claim, no=no, after=f"{after} EUR")


def correct_and_recover(story, claim, line):
    story.submit(DAAN, CARE, "report_mistake", id=claim, grounds="It was 2 hours, not 12")
    correct(story, claim, 1, line | {"minutes": 120}, 45, "Hours mistyped")
    equal([(row["reason"], row["before"], row["after"])
           for row in rows(story, DAAN, CARE, "correction")],
          [("", "270.00 EUR", "45.00 EUR")], "the holder reads the correction, which keeps no text")
    check("Hours mistyped" in story.run("ledger", "watch", "--action=correct_claim", "--json",
                                        party=DAAN), "she reads its reason in the request")
    equal(euros(story, DAAN, f"{CARE}/avail[{BUDGET}]"), 949,
          "the budget has the difference back")
    debt = {"ref": "R", "debtor": ELS, "why": "error", "matter": claim}
    check("more than was overpaid"
          in refusal(story, OFFICER, RECOVERY, "propose", **debt, amount="225.01 EUR"),
          "a recovery cannot exceed what was overpaid")
    story.submit(OFFICER, RECOVERY, "propose", **debt, amount="225 EUR")
    story.submit(CITY_OFFICER, RECOVERY, "decide", ref="R", yes=True)
    story.submit(PAYER, RECOVERY, "bank_received", ref="2", who=ELS, amount="225 EUR",
                 booked=story.today())

    correct(story, claim, 2, line | {"minutes": 840}, 315, "It was 14 hours after all")
    equal(len(export(story, RECOVERY, f"recovery R from {ELS} is lowered")[1]), 1,
          "the export lowers a recovery that is now too high")
    equal([euros(story, ELS, f"{one}/payable[{ELS}]") for one in (CARE, RECOVERY)], [45, 225],
          "the caregiver is due the difference, and what she repaid")
    equal(euros(story, DAAN, f"{CARE}/avail[{BUDGET}]"), 679, "the budget has paid 315.00 once")
    ordering = ("bank", "export", CARE, "--only=pay", "--except", LINDE, "--json", "--out",
                story.folder / "bank", f"--due={story.today() + care.YEAR / 50}")
    report, said = output(story, PAYER, *ordering)
    assert report and json.loads(report)["batches"], report + said
    first = json.loads(report)["batches"][0]["batch"]
    out = story.folder / "advices"
    story.run("letter", "write", "remittance", CARE, first, "--out", out, party=PAYER)
    text = subprocess.check_output(["pdftotext", "-layout", out / f"{first}-{ELS}.pdf", "-"],
                                   text=True)
    check("Correctie 2" in text and "14:00" in text and "45,00" in text,
          "the remittance advice names the correction")
    check("bank withdraw" not in output(story, PAYER, *ordering)[1], "a right file is not doubted")
    correct(story, claim, 3, line | {"minutes": 780}, "292.50", "13 hours")
    said = output(story, PAYER, *ordering)[1]
    check(f"bank withdraw {CARE} {first} {ELS}" in said, "one with a lowered claim does: " + said)
    said = story.run("bank", "list-waiting", CARE, "--no-holds", party=PAYER)
    check(f"bank withdraw {CARE} {first} {ELS}" in said, "it is also among what waits")
    story.submit(PAYER, CARE, "bank_withdraw", batch=first, who=ELS)
    story.submit(PAYER, CARE, "bank_order", batch="B", way="pay", due=story.today(), whom=[ELS])
    story.run("letter", "write", "remittance", CARE, "B", "--out", out, party=PAYER)
    text = subprocess.check_output(["pdftotext", "-layout", out / f"B-{ELS}.pdf", "-"], text=True)
    check(text.index("Correctie 2") < text.index("Correctie 3"),
          "a correction of a failed transfer follows the line that it corrects")


def review_open_claim(story, claim):
    def proposed():
        story.submit(OFFICER, CARE, "propose", id=claim, allow=[])
        return next(row["pay"] for row in rows(story, OFFICER, CARE, "claim") if "pay" in row)

    story.submit([OFFICE, CITY, AUDITOR], REGISTERS, "correct_cap", law="Wlz", kind="formal",
                 rate="60 EUR/h", since=care.month(story, -1))
    equal(proposed(), "42.00 EUR", "the review of an old claim uses the corrected rate")
    confirm(story, CITY_OFFICER, "confirm", claim, pay="42 EUR")
    equal(euros(story, DAAN, f"{CARE}/avail[{BUDGET}]"), 659.5, "and is paid from the budget")


def funders_report(story, party, *options):
    text, said = output(story, party, "care", "report", CARE, "--json", *options)
    assert text, said
    return json.loads(text), said


def owed(story, party, *options):
    return {one["funder"]: one["owes"]
            for one in funders_report(story, party, *options)[0]["funders"]}


def catch_up(story):
    report, said = funders_report(story, PAYER)
    equal(report["charged"], 1, "the payer charges the old recovery")
    equal(report["bank"]["uncharged"], "-1718.00 EUR", "a claim and a penalty remain uncharged")
    check("do not reconcile: 1718.00 EUR" in said, "which the payer is told")
    requests = story.folder / "requests.jsonl"
    equal(funders_report(story, OFFICER, "--out", requests)[0]["to_charge"], 1,
          "an officer finds the budget")
    equal([event["action"] for event in json.loads(requests.read_text("utf-8"))["events"]],
          ["charge_budget"], "and gets the request to sign")
    equal(owed(story, OFFICE, "--dry-run"), {OFFICE: "-10.00 EUR"}, "a dry run charges nothing")
    equal(owed(story, OFFICE), {OFFICE: "266.00 EUR"}, "the office is charged its claims")
    equal(owed(story, CITY), {CITY: "1442.00 EUR"}, "the city is charged its penalty")
    equal(funders_report(story, OFFICE)[0]["charged"], 0, "each only once")
    check(funders_report(story, PAYER)[0]["bank"]["reconciles"], "now the totals reconcile")
    check("neither the payer" in output(story, DAAN, "care", "report", CARE)[1],
          "a holder gets no report")


def fail_often(story):
    """More transfers than the contract follows. The last one, M, stays open."""
    for failed, batch in zip("BCDEFGHIJKL", "CDEFGHIJKLM", strict=True):
        story.submit(PAYER, CARE, "bank_withdraw", batch=failed, who=ELS)
        story.submit(PAYER, CARE, "bank_order", batch=batch, way="pay", due=story.today(),
                     whom=[ELS])


def order_lowered_claim(story, claim, line):
    story.submit(PAYER, CARE, "bank_withdraw", batch="M", who=ELS)

    def left_out():
        return [one["why"] for one in export(story, CARE)[0]["left"]
                if (one["who"], one["cause"]) == (ELS, "lowered")]

    [why] = left_out()
    check(f"includes 22.50 EUR for claim {claim}" in why,
          "the export leaves out an overpayment that the contract has not withheld")
    correct(story, claim, 5, line | {"minutes": 120}, 45, "The transfer has failed")
    equal(left_out(), [], "the same correction withholds it")


def disown(story, claim, caregiver, day):
    """Adds a paper claim for two hours, of which a review leaves one. Returns its id."""
    agreement, since = claim.split("/")[0], care.month(story, -1)
    paper, day = f"{agreement}/2/1", since.replace(day=day)
    _, rate, kind = care.TERMS[caregiver]
    hour = float(rate.split()[0])
    story.submit(OFFICER, CARE, "submit", agreement_id=agreement, budget_id=BUDGET, no=2,
                 attempt=1, since=since, before=care.month(story, 0), handed_over=story.today(),
                 received=story.today(), adds_to=claim,
                 lines=[{"day": day, "minutes": 120, "rate": rate, "care": kind}])
    story.submit(OFFICER, CARE, "propose", id=paper, allow=[{"day": day, "minutes": 120}])
    confirm(story, CITY_OFFICER, "confirm", paper, pay=f"{2 * hour} EUR")
    story.submit(DAAN, CARE, "object", id=paper)
    story.submit("third", CARE, "propose", id=paper, allow=[{"day": day, "minutes": 60}])
    confirm(story, "fourth", "confirm", paper, pay=f"{-hour} EUR")
    return paper


def order_disowned_claims(story, often_failed, once_failed):
    story.register("third", "fourth")
    for institution, officer in (OFFICE, "third"), (CITY, "fourth"):
        story.submit(institution, REGISTERS, "appoint", who=officer,
                     until=story.today() + care.YEAR)
    story.submit(PAYER, CARE, "bank_order", batch="N", way="pay", due=story.today(), whom=[LINDE])
    story.submit(PAYER, CARE, "bank_withdraw", batch="N", who=LINDE)
    stopped = disown(story, once_failed, LINDE, 10)
    paper = disown(story, often_failed, ELS, 9)
    said = [one["why"] for one in export(story, CARE)[0]["left"] if one["cause"] == "lowered"]
    equal([re.search(r"includes (.*) that officers", line)[1] for line in said],
          [f"22.50 EUR for claim {paper}"],
          "the export leaves out a review's excess too, unless the contract has stopped it")
    waiting = ("bank", "list-waiting", CARE, "--no-holds")
    equal(json.loads(story.run(*waiting, "--json", party=PAYER))["stopped"],
          [{"claim": stopped, "amount": "48.00 EUR"}], "the payer lists what is stopped")
    check(re.search(rf"STOPPED +claim {stopped}", story.run(*waiting, party=PAYER)), "also as text")


def order_for_bram(story, *options):
    report, said = output(story, PAYER, "bank", "export", CARE, "--only=pay", "--json",
                          f"--except={ELS}", f"--except={LINDE}", "--out", story.folder / "bank",
                          f"--due={story.today() + care.YEAR / 25}", *options)
    assert report, said
    report = json.loads(report)
    return report["batches"], [one["cause"] for one in report["left"] if one["who"] == BRAM], said


def withdraw_as_advised(story, left):
    story.run(*shlex.split(re.search("`concordat (.*?)`", left["why"])[1]), party=PAYER)


def execute_withdrawn_order(story):
    """34.56 EUR are ordered, lowered to 19.75, withdrawn, ordered again, and paid in full.
    Returns the claim and its line."""
    order = functools.partial(order_for_bram, story)
    care.TERMS[BRAM] = "informal", "29.62 EUR/h", "guidance"
    agreement, since = care.agree(story, DAAN, DAAN, BRAM, "Thuis"), care.month(story, -1)
    line = {"day": since, "minutes": 70, "rate": "29.62 EUR/h", "care": "guidance"}
    story.submit(DAAN, CARE, "submit", agreement_id=agreement, budget_id=BUDGET, no=1, attempt=1,
                 since=since, before=care.month(story, 0), handed_over=story.today(), lines=[line])
    [first] = order()[0]
    BANK.take(first["file"])
    correct(story, f"{agreement}/1/1", 1, line | {"minutes": 40}, "19.75", "It was 40 minutes")
    story.run("bank", "withdraw", CARE, first["batch"], party=PAYER)
    [second] = order()[0]
    equal([one["orders"][0]["amount"] for one in (first, second)], ["34.56 EUR", "19.75 EUR"],
          "the replacement has the lower amount")

    statement = BANK.write(str(story.folder / "withdrawn.xml"))
    report, _ = output(story, PAYER, "bank", "import", CARE, statement, "--json")
    [left] = json.loads(report)["left"]
    check("would pay her again" in left["why"] and "@funding" not in left["why"],
          "the import says what the entry is: " + left["why"])
    check(f"{second['batch']} may pay {BRAM} again" in order()[2],
          "the export doubts the replacement")
    withdraw_as_advised(story, left)
    equal(order()[:2], ([], ["unbooked"]), "she is on hold until the entry is booked")
    equal(order("--dry-run", f"--release={BRAM}")[1], [], "unless she is released")
    story.run("bank", "import", CARE, party=PAYER)
    equal([euros(story, PAYER, f"{CARE}/{family}[{BRAM}]") for family in ("payable", "arrears")],
          [0, -14.81], "the next import books it, and the excess is her debt")
    equal(order()[:2], ([], []), "nothing is ordered again")
    check(funders_report(story, PAYER)[0]["bank"]["reconciles"], "and the books reconcile")
    return f"{agreement}/1/1", line


def execute_order_without_id(story, claim, line):
    """She repays her 14.81 EUR, which are also set off. The bank executes the withdrawn transfer
    of the remaining 24.68 EUR twice, and its statements have no ids."""
    def statement(cents, account):
        enter = BANK.receive if cents > 0 else BANK.pay
        enter(BANK.told + datetime.timedelta(1), abs(cents), account)
        return BANK.write(str(story.folder / "plain.xml"))

    def book(*options):
        report, said = output(story, PAYER, "bank", "import", CARE, "--json", *options)
        assert report, said
        report = json.loads(report)
        return report["left"] + report["kept"]

    def balances():
        return [euros(story, PAYER, f"{CARE}/{family}[{BRAM}]")
                for family in ("payable", "arrears")]

    correct(story, claim, 2, line | {"minutes": 120}, "59.24", "It was 2 hours")
    [stray] = book(statement(1480, play_bank.iban("NL", 79)))
    equal(order_for_bram(story)[:2], ([], ["unbooked_receipt"]),
          "nothing is set off beside a receipt that may repay the debt")
    book(f"--skip={stray['ref']}")
    [first] = order_for_bram(story)[0]
    [receipt] = book(statement(1481, play_bank.iban("NL", 78)))
    book(f"--assign={receipt['ref']}={BRAM}")
    story.run("bank", "withdraw", CARE, first["batch"], party=PAYER)
    story.submit(PAYER, CARE, "refund", holder=BRAM, keep="0 EUR")
    [second] = order_for_bram(story)[0]
    equal([one["orders"][0]["amount"] for one in (first, second)], ["24.68 EUR", "39.49 EUR"],
          "`refund` adds the repayment to her next transfer")

    account = first["orders"][0]["iban"]
    [left] = book(statement(-2468, account))
    assignment = f"--assign={left['ref']}={BRAM}"
    withdraw_as_advised(story, *book(assignment))
    equal(order_for_bram(story)[:2], ([], ["unbooked"]), "an entry without an id holds her too")
    equal((book(assignment), balances()), ([], [14.81, 0]), "until it is assigned")

    [left] = book(statement(-2468, account))
    equal(book(f"--assign={left['ref']}={BRAM}"), [], "so is a second equal transfer")
    equal(balances(), [0, -9.87], "whose excess is her debt")


def bear_overpayment(story, claim, line):
    before = owed(story, OFFICE)
    correct(story, claim, 4, line | {"minutes": 120}, 45, "It was 2 hours")
    equal(owed(story, OFFICE), before, "a funder still owes what was overpaid")
    story.submit(OFFICER, RECOVERY, "propose", ref="S", debtor=ELS, why="error", matter=claim,
                 amount="200 EUR")
    story.submit(CITY_OFFICER, RECOVERY, "decide", ref="S", yes=True)
    [office] = funders_report(story, OFFICER)[0]["funders"]
    equal([office["totals"][item] for item in ("cost", "overpaid", "recovered")],
          ["93.00 EUR", "247.50 EUR", "-210.00 EUR"], "until its recovery is decided")


def book_advances(story):
    people, account = (story.files / "people.csv").read_text("utf-8"), play_bank.iban("NL", 76)
    row = f"{NORTH},Gemeente Noord,Dijk 1,1234 AB,Noord,NL,nl,{account},\n"
    story.store_list(CARE, PAYER, story.write("funders.csv", people + row))
    day = story.today()
    BANK.receive(day, 50000, account, "advance")
    unknown = BANK.receive(day, 30000, play_bank.iban("NL", 77)).ref
    statement = BANK.write(str(story.folder / "advances.xml"))

    def book(*options):
        text, said = output(story, PAYER, "bank", "import", CARE, statement, "--json", *options)
        return [(one["what"], one["who"]) for one in json.loads(text)["booked"]] if text else said

    story.submit([OFFICE, CITY], REGISTERS, "admit_funder", who=NORTH)
    said = book(f"--assign={unknown}=@funding:{ELS}")
    check("not a funder" in said, "only a funder has advances")
    equal(book(f"--assign={unknown}=@funding"),
          [("received", "@funding"), ("received", f"@funding:{NORTH}")],
          "a funder's account makes a payment its advance")
    equal([one["ref"] for one in funders_report(story, PAYER)[0]["bank"]["unassigned"]], [unknown],
          "the report lists funding that is nobody's")
    for old, new in ("@funding", f"@funding:{OFFICE}"), (f"@funding:{OFFICE}", f"@funding:{CITY}"):
        equal(book(f"--assign={unknown}={new}"), [("undone", old), ("received", new)],
              "an assignment is corrected")
    equal(book(f"--assign={unknown}=@funding:{CITY}"), [], "and not booked twice")
    equal(owed(story, PAYER), {CITY: "1142.00 EUR", OFFICE: "130.50 EUR", NORTH: "-500.00 EUR"},
          "advances lower what the funders owe")


def merge_and_export(story):
    story.submit([OFFICE, CITY], REGISTERS, "merge_funders", who=NORTH, followed_by=CITY)
    equal(owed(story, CITY_OFFICER), {CITY: "642.00 EUR"}, "a successor counts a merged funder")
    bank = funders_report(story, PAYER)[0]["bank"]
    equal((bank["reconciles"], bank["unassigned"]), (True, []), "the payer's books reconcile")
    equal(bank["balance"], "-647.00 EUR", "with the sum of her bank entries")
    equal(owed(story, CITY, f"--through={care.month(story, -2):%Y-%m}"), {CITY: "0.00 EUR"},
          "later months do not count")
    table, later = story.folder / "owed.csv", f"{care.month(story, 1):%Y-%m}"
    said = story.run("care", "report", CARE, "--month", later, "--csv", table, "--lang=nl",
                     party=CITY)
    check(re.search(r"owes the payer +642.00 EUR", said), "the text has the total")
    equal(table.read_text("utf-8-sig").splitlines()[1:],
          [f"{CITY};{later};beginstand;;642,00;642,00"], "earlier months are brought forward")


def main(bench, _args):
    story = Story(Path(harness.ROOT, "apps/care/demo"), Path(bench.lab.folder),
                  Path(bench.build).resolve(), ["--no-pages"])
    story.found("Europe/Amsterdam", managers=[PAYER])
    story.register(OFFICE, CITY, PAYER, OFFICER, CITY_OFFICER, DAAN, ELS, AUDITOR, NORTH, BRAM)
    paid, line, objected = file_claims(story)
    penalize_and_recover(story)
    upgrade(story)
    catch_up(story)
    correct_and_recover(story, paid, line)
    review_open_claim(story, objected)
    fail_often(story)
    bear_overpayment(story, paid, line)
    book_advances(story)
    merge_and_export(story)
    order_lowered_claim(story, paid, line)
    order_disowned_claims(story, paid, objected)
    execute_order_without_id(story, *execute_withdrawn_order(story))


if __name__ == "__main__":
    harness.main(main)
