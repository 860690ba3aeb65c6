"""A file of visits becomes timesheets, claims, paper claims and corrections, each with its own key.
The office and the city review jointly; a village works alone."""
import collections
import json
import re
import secrets
import shlex
import subprocess
from datetime import timedelta
from pathlib import Path

import harness
from care_scheme import contract_settings
from harness import check, equal

from apps.care.story import (CARE, CITY, CITY_OFFICER, COURT, DOCUMENTS, MANDATES, OFFICE, OFFICER,
                             PAYER, REGISTERS, YEAR, month)
from apps.common.demo import Story

VILLAGE, VILLAGE_OFFICER = "dorp", "dorp.m1"
SECOND = f"{OFFICE}.7"  # the second agreement of client 2, as a caseload names it
AGENCY, HOLDER = f"{OFFICE}.z1", f"{OFFICE}.c1"
CARER_WEEKS = 10  # as in the settings
CORRECT = "--correct", "--reason=Misread"


class Office:
    """Client N has the budget bN and the agreement aN, at 20 EUR an hour."""

    def __init__(self, story):
        self.story = story
        self.first, self.second = month(story, -2), month(story, -1)
        self.amendments = collections.Counter()

    def day(self, number, second=False):
        return (self.second if second else self.first) + timedelta(number - 1)

    def send(self, party, contract, *events):
        lines = "".join(json.dumps({"action": action, "args": args}, default=str) + "\n"
                        for action, args in events)
        self.story.run("submit", contract, "--events", self.story.write("events.jsonl", lines),
                       "--as", party, party=party)

    def grant(self, number, **more):
        return "grant", dict(id=f"b{number}", holder=f"{OFFICE}.c{number}", law="Wmo",
                             since=self.first, before=self.second + YEAR, amount="5000 EUR",
                             any_period=False, short="partial", late="hold", hours="cut") | more

    def agreement(self, number, **more):
        return "enter_agreement", dict(
            id=f"a{number}", no=1, holder=f"{OFFICE}.c{number}", caregiver=AGENCY, kind="formal",
            rate="20 EUR/h", functions=["personal_care"], top_up=False, since=self.first,
            seal=secrets.token_hex(32)) | more

    def profile(self, party):
        return self.story.folder / f"as-{party}/profile.json"

    def run(self, party, rows, *options, code=0):
        """Without rows, it takes the timesheets that wait."""
        text = "".join(";".join(map(str, row)) + "\n" for row in rows)
        source = self.story.write("hours.csv", text) if rows else "--handed-over"
        done = subprocess.run(
            [self.story.cli, "care", "import", "hours", CARE, source, *options, "--profile",
             self.profile(party)],
            capture_output=True, text=True, check=False)
        assert done.returncode == code, f"exit {done.returncode}: {done.stdout}{done.stderr}"
        return done

    def periods(self, party, rows, *options, fields=("claim", "action"), code=0):
        result = json.loads(self.run(party, rows, "--json", *options, code=code).stdout)
        return [tuple(period[field] for field in fields) for period in result["periods"]]

    def refusal(self, party, rows, *options, code=2):
        return self.run(party, rows, *options, code=code).stderr

    def admit(self, *numbers, budget=None, **agreement):
        self.send(OFFICE, CARE, *(self.grant(number, **budget or {}) for number in numbers))
        self.send(OFFICE, DOCUMENTS, *(self.agreement(number, **agreement) for number in numbers))

    def amend_agreement(self, number, **terms):
        self.amendments[number] += 1
        self.send(OFFICE, DOCUMENTS, ("amend_agreement", dict(
            id=f"a{number}", no=self.amendments[number], document_no=1, caregiver=AGENCY,
            kind="formal", rate="20 EUR/h", functions=["personal_care"], top_up=False,
            since=self.first, reason="As signed") | terms))

    def enter(self, rows, *options, code=0):
        return self.run(OFFICER, rows, f"--received={self.second}", *options, code=code)

    def run_printed(self, imported, *options, code=0):
        """The command that an import has printed for the second officer."""
        words = shlex.split(re.search("she runs `concordat (.*)`", imported.stdout)[1])
        done = subprocess.run(
            [self.story.cli, *words, *options, "--profile", self.profile(CITY_OFFICER)],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        assert done.returncode == code, f"exit {done.returncode}: {done.stdout}{done.stderr}"
        return done

    def confirm(self, *options):
        command = "care", "confirm", CARE, *options
        seen = self.story.query(*command, "--dry-run", party=CITY_OFFICER)
        self.story.run(*command, "--checksum", seen["checksum"], party=CITY_OFFICER)

    def paid(self, *claims):
        """In euros, with own money."""
        rows = self.rows(OFFICER, "claim")
        return [sum(float(rows[claim,][part].split()[0]) for part in ("paid", "own"))
                for claim in claims]

    def rows(self, party, table):
        lines = self.story.run("row", "list", CARE, table, "--json", party=party).splitlines()
        return {tuple(row["key"]): row["row"] for row in map(json.loads, lines)}


def again(claim):
    return *CORRECT, f"--correct-again={claim}"


def set_up(story):
    story.found("Europe/Amsterdam")
    story.register(OFFICE, CITY, COURT, PAYER, "rijnstad.rekenkamer", OFFICER, CITY_OFFICER,
                   VILLAGE, VILLAGE_OFFICER, AGENCY, HOLDER)
    settings = contract_settings("documents").read_text(encoding="utf-8")
    if "care.office" not in settings:
        settings = settings.replace("uses: {", f"uses: {{care.office: {REGISTERS}, ")
    story.deploy("mandates", contract_settings("mandates"))
    story.deploy("care-office", contract_settings("care-office"))
    story.deploy("documents", story.write("with-officers.yaml", settings))
    story.deploy("care", contract_settings("care"))
    o = Office(story)
    until = story.today() + YEAR
    for law in "Wmo", "Jw":
        story.submit([OFFICE, CITY], REGISTERS, "set_cap", law=law, kind="formal", rate="60 EUR/h",
                     since=month(story, -6))
    story.submit([OFFICE, CITY], REGISTERS, "admit_funder", who=VILLAGE)
    story.submit([CITY, COURT], DOCUMENTS, "entitle", type="approval of agreements", who=VILLAGE,
                 since=story.today(), until=until)
    for funder, officer in (OFFICE, OFFICER), (CITY, CITY_OFFICER), (VILLAGE, VILLAGE_OFFICER):
        story.submit(funder, REGISTERS, "appoint", who=officer, until=until)
    o.send(OFFICE, CARE, *(o.grant(number) for number in (1, 2, 3, 4)),
           o.grant(5, before=o.day(16)),
           ("set_opening", dict(id="b2", amount="100 EUR", paid_through=o.day(2))))
    o.send(OFFICE, DOCUMENTS, o.agreement(1, functions=["personal_care", "guidance"]),
           o.agreement(1, no=2, since=o.day(16), rate="30 EUR/h"), o.agreement(2),
           o.agreement(2, id=SECOND, caregiver=f"{OFFICE}.z2"), o.agreement(3, since=o.day(5)),
           o.agreement(4), o.agreement(5))
    return o


def agency_and_holder(o):
    head = ("Cliëntnummer", "Datum", "Uren", "Zorgsoort")
    rows = [head, ("001", o.day(3), "1:30", "Persoonlijke verzorging"), (1, o.day(20), 1, ""),
            (1, o.day(3), 2, "guidance")]
    check("--unit" in o.refusal(AGENCY, [("Client", "Datum", "Duur"), (1, o.day(20), 3)]),
          "a unit is never guessed")
    check("personal_care, guidance" in o.refusal(AGENCY, [head, (1, o.day(3), 1, "")]),
          "nor is one of several kinds of care")
    early = o.run(AGENCY, [*rows, (1, o.story.today() + timedelta(2), 1, "")], "--dry-run",
                  "--json", code=1)
    check("R02" in early.stderr, "a month that is not over is left out")
    equal([one["action"] for one in json.loads(early.stdout)["periods"]],
          ["hand_over", "hand_over", "refused"], "and the other periods are not")
    equal(o.periods(AGENCY, rows, fields=("since", "minutes", "claimed", "action")),
          [(str(o.first), 210, "70.00 EUR", "hand_over"),
           (str(o.day(16)), 60, "30.00 EUR", "hand_over")],
          "a caregiver hands over each part of a month at its wording's rate")
    equal(o.rows(AGENCY, "timesheet")["a1", str(o.first)]["other_care"],
          [{"day": str(o.day(3)), "minutes": 90, "care": "personal_care"}],
          "a second kind of care is a part of its day")
    equal(o.periods(AGENCY, rows), [(None, "unchanged")] * 2, "the same file changes nothing")
    rows[2] = (1, o.day(20), 2, "")
    check("--replace" in o.refusal(AGENCY, rows, code=1), "a changed timesheet needs an option")
    equal(o.periods(AGENCY, rows, "--replace"), [(None, "unchanged"), (None, "hand_over")],
          "which sends only that one")
    equal(o.periods(HOLDER, [row[1:] for row in rows], fields=("claim", "status", "paid")),
          [("a1/1/1", "approved", "70.00 EUR"), ("a1/2/1", "approved", "60.00 EUR")],
          "the holder files without naming herself")
    rows[2] = (1, o.day(20), 3, "")
    check("--correct" in o.refusal(AGENCY, rows, "--replace", code=1),
          "a claimed month is not handed over again")


def general_import(o):
    """`request import` converts hours too, but does not add up visits."""
    text = f"agreement_id;day;Uren;rate;care\na4;{o.day(3)};3;20,00;personal_care\n"
    command = ("request", "import", CARE, o.story.write("days.csv", text), "--event=hand_over",
               "--column=minutes=Uren", f"--arg=since={o.first}", "--as", AGENCY)
    o.story.run(*command, party=AGENCY)
    equal(o.rows(AGENCY, "timesheet")["a4", str(o.first)]["lines"][0]["minutes"], 180,
          "three hours are 180 minutes")
    o.story.write("days.csv", text + text.splitlines()[1])
    done = subprocess.run([o.story.cli, *command, "--profile", o.profile(AGENCY)],
                          capture_output=True, text=True, check=False)
    check(re.search(r"days.csv:3: .*line 2 .*care import hours", done.stderr),
          "two rows of one day are named, with the command for them")


def paper_claims(o):
    head = ("Client", "Caregiver", "Date", "Minutes")
    received = f"--received={o.second}"
    rows = [head, (2, 1, o.day(2), 60), (2, 1, o.day(3), 60), (2, 2, o.day(3), 120)]
    check("several agreements" in o.refusal(OFFICER, [head, (2, "", o.day(3), 60)]),
          "an agreement is not guessed")
    check("another amount" in o.refusal(OFFICER, [(*head, "Amount"), (2, 1, o.day(3), 3, 60)]),
          "an amount reveals hours under 'Minutes'")
    priced = ("Client", "Caregiver", "Date", "Duration", "Amount")
    for duration, amount, code, part in (("00:20:20", "6.78", 0, "instead of the row's amount"),
                                         ("00:20:20", "7.10", 2, "another amount"),
                                         ("00:20:00", "6.78", 2, "another amount")):
        tracked = [priced, (2, 1, o.day(3), duration, amount)]
        check(part in o.enter(tracked, "--dry-run", code=code).stderr,
              f"only rounding excuses a difference: {duration} for {amount}")
    check("line 2" in o.refusal(OFFICER, [("Client", "Date", "Start", "End"),
                                          (4, o.day(3), "22:00", "02:00"),
                                          (4, o.day(4), "01:00", "03:00")]),
          "visits that overlap after midnight are named")
    marked = [("Client", "Date", "Hours", "Remark", "Status"), (4, o.day(3), 1, "Rain", "done"),
              (4, o.day(4), 2, "", "niet geleverd")]
    check("'Remark' is not read" in o.refusal(OFFICER, marked), "a further column is asked about")
    answers = "--ignore-column=Remark", "--status-column=Status", "--count-status=Status=done"
    check("'Status=niet geleverd'" in o.refusal(OFFICER, marked, *answers), "so is each status")
    equal(o.periods(OFFICER, marked, *answers, "--skip-status=Status=niet geleverd", "--dry-run",
                    fields=("minutes",)), [(60,)], "and only the rows that count are claimed")
    twice = [("Client", "Date", "Hours"), (4, o.day(3), 1), (4, o.day(3), 1)]
    check("line 2" in o.refusal(OFFICER, twice), "so are equal rows")
    equal(o.periods(OFFICER, [("Agreement", "Date", "Hours"), ("007", o.day(3), 1)], "--dry-run"),
          [(f"{SECOND}/1/1", "file")], "an agreement is found by its number")
    fields = ("claim", "status", "reasons", "waiting")
    predicted = o.periods(OFFICER, rows, received, "--dry-run", fields=fields)
    equal(predicted, [("a2/1/1", "held", "R21", "20.00 EUR"),
                      (f"{SECOND}/1/1", "held", "R21", "40.00 EUR")],
          "the preview has each decision, without the day that was paid before")
    out = o.story.folder / "requests.jsonl"
    o.run(OFFICER, rows, received, "--out", out)
    equal(len(out.read_text().splitlines()), 2, "--out writes a request for each claim")
    check(("a2/1/1",) not in o.rows(OFFICER, "paper"), "neither records anything")
    check(f"2; she runs `concordat care confirm {CARE} --kind paper --total '60.00 EUR' --checksum"
          in o.run(OFFICER, rows, received).stdout, "the import says what waits for whom")
    equal(o.story.query("care", "confirm", CARE, "--kind=paper", "--dry-run",
                        party=CITY_OFFICER)["total"], "60.00 EUR", "and that is her total")
    equal(o.rows(OFFICER, "paper")["a2/1/1",]["received"], str(o.second), "--received is recorded")
    equal(o.periods(OFFICER, rows), [("a2/1/1", "unchanged"), (f"{SECOND}/1/1", "unchanged")],
          "importing it again changes nothing")
    rows[2] = (2, 1, o.day(3), 90)
    equal(o.periods(OFFICER, rows, code=1)[0], ("a2/1/1", "differs"), "a changed claim is named")
    equal(o.periods(OFFICER, rows, received, "--replace")[0], ("a2/1/2", "replace"),
          "--replace enters it again under its number")
    equal(o.rows(OFFICER, "claim")["a2/1/1",]["status"], "withdrawn", "and withdraws the first")


def correction(o):
    """The agreement begins on the 5th, and officers allow the 4th all the same."""
    head, claim = ("Agreement", "Date", "Hours"), "a3/1/1"
    rows = [head, ("a3", o.day(4), 1), ("a3", o.day(6), 2), ("a3", o.day(7), 2)]
    o.run(OFFICER, rows, f"--received={o.second}")
    o.send(OFFICER, CARE, ("propose", dict(id=claim, allow=[dict(day=o.day(6), minutes=120)])))
    o.send(CITY_OFFICER, CARE, ("confirm", dict(id=claim, proposal=2, pay="40 EUR")))
    rows[2] = ("a3", o.day(6), 3)
    check("--correct" in o.refusal(OFFICER, rows, "--replace", code=1),
          "a decided claim is never filed twice")
    check("0 sent" in o.run(OFFICER, [*rows[:2], ("a3", o.day(6), 2), rows[3]], *CORRECT).stdout,
          "the same hours do not undo a review's refusal")
    check("a review allowed only 0 minutes" in o.refusal(OFFICER, rows, *CORRECT),
          "a correction does not undo a review's refusal")
    equal(o.periods(OFFICER, [head, rows[2]], *CORRECT, "--dry-run", fields=("corrected_to",)),
          [("60.00 EUR",)], "nor on a day that the file does not name")
    lines = [dict(day=o.day(number), minutes=minutes, rate="20 EUR/h", care="personal_care")
             for number, minutes in ((4, 60), (6, 120))]
    o.send(OFFICER, CARE, ("correct_claim", dict(id=claim, no=1, lines=lines, grounds="Agreed",
                                                 allow=[dict(day=o.day(4), minutes=60)])))
    o.send(CITY_OFFICER, CARE, ("confirm_correction",
                                dict(id=claim, no=1, proposal=3, after="60 EUR")))
    equal(o.periods(OFFICER, rows[:3], *again(claim), fields=("action", "corrected_to")),
          [("correct", "80.00 EUR")], "--correct keeps the officers' exception")
    equal(o.periods(OFFICER, rows[:3], *CORRECT), [(claim, "unchanged")], "and is safe to repeat")
    o.send(CITY_OFFICER, CARE, ("confirm_correction",
                                dict(id=claim, no=2, proposal=4, after="80 EUR")))
    equal(o.periods(OFFICER, rows[:3]), [(claim, "unchanged")], "then the ledger equals the file")


def estate(o):
    o.story.submit(COURT, MANDATES, "note_death", holder=f"{OFFICE}.c4", died=o.day(10))
    rows = [("Client", "Date", "Hours"), (4, o.day(10), 1), (4, o.day(11), 1)]
    refusal = o.refusal(OFFICER, rows, code=1)
    check(re.search(r"hours.csv:3: .*recorded death", refusal), "a day after the death is named")
    equal(o.periods(OFFICER, rows, "--allow-after-death", "--dry-run", fields=("reasons",)),
          [("R19 R21",)], "an option leaves it to a review")
    check(", estate" in o.run(OFFICER, rows[:2]).stdout, "an estate's claim is marked")
    check(o.rows(OFFICER, "paper")["a4/1/1",]["estate"], "the last month is the estate's")
    o.send(CITY_OFFICER, CARE, ("confirm", dict(id="a4/1/1", proposal=1, pay="20 EUR")))
    equal(o.periods(OFFICER, rows, "--correct", "--reason=Misread", "--dry-run",
                    fields=("corrected_to",)),
          [("20.00 EUR",)], "a correction does not pay the day after the death either")


def renumbered_agreement(o):
    """Client 3's agreement is entered again under another number, and so are its hours."""
    o.send(OFFICE, DOCUMENTS, o.agreement(3, id="a3b"))
    rows = [("Agreement", "Date", "Hours"), ("a3b", o.day(5), 1), ("a3b", o.day(6), 3)]
    check(f"already claimed in a3/1/1, first on {o.day(6)}" in o.enter(rows, code=1).stderr,
          "the import refuses the day that her caregiver was paid for")
    o.send(OFFICE, DOCUMENTS, o.agreement(3, id="a3c", functions=["guidance"]))
    o.send(OFFICER, CARE, ("submit", dict(
        agreement_id="a3c", budget_id="b3", no=1, attempt=1, since=o.first, before=o.second,
        handed_over=o.second, received=o.second,
        lines=[dict(day=o.day(6), minutes=180, rate="20 EUR/h", care="guidance")])))
    confirm = "care", "confirm", CARE, "--agreement=a3c", "--dry-run"
    equal(o.story.query(*confirm, party=CITY_OFFICER)["entries"][0]["also_claimed"],
          {"claim": "a3/1/1", "first_day": str(o.day(6))},
          "the second officer's list names other care of that day")
    check("ALSO CLAIMED" in o.story.run(*confirm, party=CITY_OFFICER), "also in its text")
    o.send(OFFICER, CARE, ("withdraw", dict(id="a3c/1/1")))


def move(o):
    """The client moves to the village on the 16th."""
    o.story.submit(OFFICE, CARE, "refer", holder=f"{OFFICE}.c5", to_funder=VILLAGE, referred=True)
    o.send(VILLAGE, CARE, o.grant(5, id="v5", since=o.day(16)))
    rows = [("Client", "Date", "Hours"), (5, o.day(15), 1), (5, o.day(16), 2),
            (5, o.day(1, second=True), 3)]
    fields = ("claim", "budget", "minutes")
    equal(o.periods(OFFICER, rows, fields=fields, code=1), [("a5/1/1", "b5", 60)],
          "the old funder enters only its own days")
    check("--funder" in o.refusal(VILLAGE_OFFICER, rows), "its numbers are not the new funder's")
    theirs = f"--funder={OFFICE}"
    check("cannot read the agreements" in o.refusal(VILLAGE_OFFICER, rows, theirs),
          "an officer who reads no agreement is told what the file needs")
    full = [(*rows[0], "Agreement", "Rate", "Care"),
            *((*row, "a5", 20, "personal_care") for row in rows[1:])]
    expected = [("a5/2/1", "v5", 120), ("a5/3/1", "v5", 180)]
    equal(o.periods(VILLAGE_OFFICER, full, theirs, "--dry-run", fields=fields, code=1), expected,
          "and such a file works")
    o.story.submit(OFFICE, DOCUMENTS, "share_agreement", id="a5", funder=VILLAGE, shared=True)
    equal(o.periods(VILLAGE_OFFICER, rows, theirs, fields=fields, code=1), expected,
          "the new funder's numbers follow those that it cannot read")


def handed_over(o):
    """Client 6 moves in the second month, and client 7 has two budgets. Client 8 has moved on the
    16th, and the former system has paid through the 20th."""
    holder = f"{OFFICE}.c6"
    o.send(OFFICE, CARE, o.grant(6, before=o.day(16, second=True)), o.grant(7),
           o.grant(7, id="j7", law="Jw"), o.grant(8, before=o.day(16)),
           ("set_opening", dict(id="b8", amount="100 EUR", paid_through=o.day(20))),
           *(("refer", dict(holder=f"{OFFICE}.c{number}", to_funder=VILLAGE, referred=True))
             for number in (6, 8)))
    o.send(OFFICE, DOCUMENTS, o.agreement(6, functions=["personal_care", "guidance"]),
           o.agreement(7), o.agreement(8),
           *(("share_agreement", dict(id=name, funder=VILLAGE, shared=True))
             for name in ("a6", "a8")))
    o.send(VILLAGE, CARE, o.grant(6, id="v6", since=o.day(16, second=True)),
           o.grant(8, id="v8", since=o.day(16)))
    head = ("Agreement", "Date", "Hours", "Care")
    done = o.run(VILLAGE_OFFICER, [head, ("a8", o.day(20), 1, ""), ("a8", o.day(21), 1, "")])
    check(re.search(r"hours.csv:2: .*paid before", done.stderr),
          "a day that was paid before a move is named to the new funder")
    o.run(AGENCY, [head, ("a6", o.day(3), 1, "guidance"), ("a6", o.day(3), 2, "personal_care"),
                   ("a6", o.day(3, second=True), 1, "guidance"),
                   ("a6", o.day(20, second=True), 2, "guidance"), ("a7", o.day(3), 1, "")])
    equal(set(o.rows(VILLAGE_OFFICER, "timesheet")),
          {("a6", str(o.second))}, "officers read only the timesheets of their funder's days")
    check("serving officer" in o.refusal(AGENCY, []), "only an officer enters timesheets")
    check("left to their clients: 3" in o.run(OFFICER, []).stdout, "recent ones are left alone")
    now, fields = "--older-than=0", ("claim", "budget", "minutes")
    equal(o.periods(OFFICER, [], now, "--caregiver=2"), [], "--caregiver selects timesheets")
    equal(o.periods(OFFICER, [], now, f"--client={holder}", "--dry-run", fields=fields),
          [("a6/1/1", "b6", 180), ("a6/2/1", "b6", 60)], "so does --client")
    check("--budget" in o.refusal(OFFICER, [], now, code=1), "one of two budgets is not guessed")
    equal({key[0] for key, row in o.rows(OFFICER, "paper").items() if row["holder"] == holder},
          {"a6/1/1", "a6/2/1"}, "the other timesheets are entered all the same")
    equal(o.periods(OFFICER, [], now, "--budget=j7", fields=fields), [("a7/1/1", "j7", 60)],
          "--budget names it")
    equal(o.periods(VILLAGE_OFFICER, [], now, fields=fields), [("a6/3/1", "v6", 120)],
          "the new funder enters the rest of a month that has a claim")
    for officer in OFFICER, VILLAGE_OFFICER:
        equal(o.periods(officer, [], now), [], "a second run finds nothing")


def typed_otherwise(o):
    """Each month is claimed by an officer, after the agency has handed it over."""
    o.send(OFFICE, CARE, o.grant(20))
    o.send(OFFICE, DOCUMENTS, o.agreement(20))
    head = ("Agreement", "Date", "Hours")
    o.run(AGENCY, [head, ("a20", o.day(3), "8:50")])
    done = o.run(OFFICER, [head, ("a20", o.day(3), "9:50")])
    check(f"DIFFERS, first on {o.day(3)}, where it has 8:50 h" in done.stderr,
          "the import names a difference from the timesheet")
    listed = o.story.run("care", "confirm", CARE, "--claim=a20/1/1", "--dry-run",
                         party=CITY_OFFICER)
    check("9:50 h claimed, 8:50 h handed over" in listed, "so does the second officer's list")


def printed_commands(o):
    """It runs first, when no other claim waits."""
    o.admit(30, 31, 32)
    head = ("Agreement", "Date", "Hours")
    first = o.enter([head, ("a30", o.day(3), 3), ("a31", o.day(3), 2)])
    swapped = o.enter([head, ("a30", o.day(3), 2), ("a31", o.day(3), 3)], "--replace")
    check("another checksum" in o.run_printed(first, code=1).stderr,
          "a printed command does not confirm other amounts with the same total")
    check(o.run_printed(swapped, "--dry-run"), "the latest one names the list")
    moved = o.enter([head, ("a32", o.day(3), 2), ("a31", o.day(3), 3)], "--replace")
    check(re.search(r"NOT IN THIS FILE: a30/1/2 .* --claim a30/1/2 --drop`", moved.stdout),
          "a claim that the corrected file lacks is named, with the way to withdraw it")
    o.run_printed(moved)
    equal(o.paid("a30/1/2", "a31/1/2", "a32/1/1"), [0, 60, 40],
          "the printed command confirms only the file's claims")
    o.confirm("--claim=a30/1/2", "--drop")


def same_hours_again(o):
    """The file stays the same, while the proposals or the facts change."""
    o.admit(33, 34)
    rows = [("Agreement", "Date", "Hours"), ("a33", o.day(3), 2), ("a34", o.day(3), 3)]
    o.enter(rows)
    o.amend_agreement(34, rate="18 EUR/h")
    done = o.enter(rows)
    check("a34/1/1: these hours would be decided otherwise" in done.stderr.replace("'", ""),
          "a waiting claim whose rate has changed is named")
    check("a34" not in o.run_printed(done, "--dry-run").stdout, "and left out of the command")
    o.run_printed(o.run(OFFICER, rows, "--replace"))
    equal(o.paid("a33/1/1", "a34/1/2"), [40, 54], "--replace enters only that one again")
    equal(o.rows(OFFICER, "paper")["a34/1/2",]["received"], str(o.second), "as received before")
    o.enter([rows[0], ("a33", o.day(3), 20)], *CORRECT)
    check("a33/1/1 has a correction" in o.enter(rows, *CORRECT, code=1).stderr,
          "an older file does not drop a correction that waits")
    equal(o.periods(OFFICER, rows, *again("a33/1/1")),
          [("a33/1/1", "drop"), ("a34/1/2", "unchanged")], "unless its claim is named")
    equal(o.rows(OFFICER, "draft"), {}, "so that nothing waits")
    more = [rows[0], ("a33", o.day(3), 3)]
    o.enter(more, *CORRECT)
    o.amend_agreement(33, rate="10 EUR/h")
    equal(o.periods(OFFICER, more, *CORRECT, fields=("action", "corrected_to")),
          [("correct", "30.00 EUR")], "a stale correction is proposed again")
    check("would pay less" not in o.enter(more, *CORRECT).stderr, "once")
    o.enter(rows, *again("a33/1/1"))
    check("would pay less" in o.enter(rows, *CORRECT).stderr, "less is left to a recalculation")


def cause_is_gone(o):
    """Each client's five hours are refused or cut: 40 to 43 have used up their budgets, 44 has too
    few agreed hours, 45 a late first day, and 46 lacks own money."""
    numbers = range(40, 47)
    claims = [f"a{number}/1/1" for number in numbers]
    o.admit(40, 41, 42)
    o.admit(43, budget={"short": "full"})
    o.admit(44, minutes=180)
    o.admit(45, since=o.day(4))
    o.admit(46, budget={"amount": "30 EUR"}, top_up=True)
    o.send(OFFICE, CARE, *(("set_opening", dict(id=f"b{number}", amount="5000 EUR",
                                                paid_through=o.day(1))) for number in numbers[:4]))
    rows = [("Agreement", "Date", "Hours"), *((f"a{number}", o.day(3), 5) for number in numbers)]
    selection = [f"--agreement=a{number}" for number in numbers]

    def listed():
        found = o.story.query("care", "recalculate", CARE, *selection, party=OFFICER)
        return [entry["id"] for entry in found["more_minutes"] + found["changes"]]

    o.enter(rows)
    o.confirm(*selection)
    o.send(OFFICE, CARE, ("amend", dict(id="b43", amount="5099 EUR")))
    equal(listed(), [], "nothing is listed while the causes last")
    for options in ["--replace"], CORRECT:
        check("0 sent" in o.enter(rows, *options).stdout, "nor is anything sent")
    o.send(OFFICE, CARE, *(("amend", dict(id=name, amount="5100 EUR"))
                           for name in ("b40", "b41", "b43")),
           ("amend", dict(id="b42", amount="5000 EUR", before=o.day(2))),
           o.grant(42, id="c42", since=o.day(2)))
    o.amend_agreement(44, minutes=600)
    o.amend_agreement(45)
    o.story.submit(PAYER, CARE, "pay_in", ref="own", holder=f"{OFFICE}.c46", amount="70 EUR")
    equal(listed(), claims, "each claim is listed once its cause is gone")
    check("more is due" in o.enter(rows, "--dry-run").stderr, "the import says so too")
    o.enter(rows[:2], "--replace")
    o.enter(rows, *CORRECT)
    o.confirm(*selection)
    equal(o.paid("a40/1/2", "a41/1/1", "a42/2/1", *claims[3:]), [100] * len(claims),
          "the same file pays them all")
    equal(listed(), [], "then nothing is listed")
    check("0 sent" in o.enter(rows, "--replace", *CORRECT).stdout, "and nothing is sent")


def wrong_client(o):
    """The hours that were confirmed for client 35 are those of client 36."""
    o.admit(35, 36)
    head = ("Agreement", "Date", "Hours")
    o.enter([head, ("a35", o.day(3), 2), ("a35", o.day(4), 1)])
    o.confirm("--agreement=a35")
    check("--correct" in o.refusal(OFFICER, [head, ("a35", o.day(3), 0)], code=1),
          "0 hours need --correct")
    equal(o.periods(OFFICER, [head, ("a35", o.day(9), 0), ("a99", o.day(3), 0)], *CORRECT), [],
          "and a day that is claimed")
    rows = [head, ("a35", o.day(3), 0), ("a35", o.day(4), 0), ("a36", o.day(3), 3)]
    o.enter(rows, *CORRECT)
    check("0 sent, 2 unchanged" in o.enter(rows, *CORRECT).stdout, "that is safe to repeat")
    o.confirm("--agreement=a35", "--agreement=a36")
    equal(o.paid("a35/1/1", "a36/1/1"), [0, 60], "the claim is corrected to nothing")
    check("0 sent" in o.enter(rows, *CORRECT).stdout, "once")
    check("0 sent" in o.enter([head, ("a35", o.day(3), 2)], "--replace", code=1).stdout,
          "the first file does not file it again")


def older_file(o):
    """Client 47's claim is corrected. Then the month's file pays client 48's raised budget."""
    o.admit(47)
    o.admit(48, budget={"amount": "30 EUR"}, minutes=60)
    head, claims = ("Agreement", "Date", "Hours"), ("a47/1/1", "a48/1/1")
    selection = "--agreement=a47", "--agreement=a48"
    rows = [head, ("a47", o.day(3), 5), ("a47", o.day(4), 4), ("a48", o.day(3), 5)]
    o.enter(rows)
    o.confirm(*selection)
    o.enter([head, ("a47", o.day(4), 0)], *CORRECT)
    check("0 sent" in o.enter(rows, *CORRECT, code=1).stdout, "it does not restore a removed day")
    o.confirm(*selection)
    o.send(OFFICE, CARE, ("amend", dict(id="b48", amount="5000 EUR")))
    o.amend_agreement(48, minutes=600)
    check("a47/1/1 has a correction" in o.enter(rows, *CORRECT, code=1).stderr,
          "the corrected claim is named")
    o.confirm(*selection)
    equal(o.paid(*claims), [100, 100], "it stays, and the other one is paid")


def further_invoices(o):
    """An agency sends one invoice for each visit of a month, at 20 EUR an hour."""
    o.admit(37, 38, functions=["personal_care", "guidance"])
    head = ("Agreement", "Date", "Hours", "Care")

    def invoice(day, hours, care="guidance", agreement="a37"):
        return [head, (agreement, o.day(day), hours, care)]

    def kinds(claim):
        return [(part["minutes"], part["care"])
                for part in o.rows(OFFICER, "care_given")[claim,]["kinds"]]

    first = [*invoice(9, 2), invoice(9, 1, "personal_care")[1]]
    o.enter(first)
    check("with 3:00 h of days that the file does not name" in o.enter(invoice(2, 1)).stdout,
          "a new day joins the claim that waits")
    equal(kinds("a37/1/2"), [(60, "guidance"), (180, "guidance"), (60, "personal_care")],
          "whose days keep their kinds of care")
    check("0 sent, 1 unchanged" in o.enter(first).stdout, "the first invoice changes nothing")
    o.confirm("--agreement=a37")
    check("--correct" in o.enter(invoice(23, 6), code=1).stderr, "a paid month needs a reason")
    o.enter(invoice(23, 6), *CORRECT)
    o.enter(invoice(24, 5), *CORRECT)
    o.enter(invoice(2, 0), *again("a37/1/2"))
    check("0 sent" in o.enter(first, *CORRECT).stdout, "nor does it drop a correction that waits")
    o.confirm("--agreement=a37")
    equal(o.paid("a37/1/2"), [20 * (3 + 6 + 5)], "every invoice is paid, but not the removed day")

    def handed_over():
        return [line["minutes"]
                for line in o.rows(AGENCY, "timesheet")["a38", str(o.first)]["lines"]]

    for day, hours in (9, 2), (2, 1):
        o.run(AGENCY, invoice(day, hours, agreement="a38"))
    equal(handed_over(), [60, 120], "a timesheet grows in the same way")
    o.run(AGENCY, invoice(9, 0, agreement="a38"), "--replace")
    equal(handed_over(), [60], "and 0 hours remove one of its days")
    check("no hours would be left" in
          o.refusal(AGENCY, invoice(2, 0, agreement="a38"), "--replace", code=1),
          "but not its last")


def late_claims(o):
    """The rate rises on the 16th of a month whose term has long been over."""
    since = month(o.story, -6)
    o.send(OFFICE, CARE, o.grant(21, since=since, late="reject"))
    o.send(OFFICE, DOCUMENTS, o.agreement(21, since=since),
           ("amend_agreement", dict(id="a21", no=1, document_no=1, caregiver=AGENCY, kind="formal",
                                    rate="21 EUR/h", functions=["personal_care"], top_up=False,
                                    since=since + timedelta(15), reason="A raise")))
    rows = [("Agreement", "Date", "Hours"), ("a21", since + timedelta(9), 1)]
    check("last day of care" in o.refusal(OFFICER, rows, f"--received={since}", code=1),
          "a paper does not arrive before its care")
    check("today stands in" in o.refusal(OFFICER, rows, code=1),
          "no claim is rejected for a date that nobody gave")
    today = f"--received={o.story.today()}"
    equal(o.run(OFFICER, rows, today).stdout.splitlines()[-1],
          "REJECTED: 20.00 EUR of a21/1/1 is not paid, R03", "a rejection ends the output")
    equal(o.periods(OFFICER, rows, today, "--replace"), [("a21/1/1", "unchanged")],
          "a claim that is still late is not filed again")
    equal(o.periods(OFFICER, rows, *CORRECT), [("a21/1/1", "unchanged")], "nor corrected")
    last_day = month(o.story, -5) + timedelta(weeks=CARER_WEEKS, days=-1)
    equal(o.periods(OFFICER, rows, f"--received={last_day}", "--replace",
                    fields=("claim", "reasons")),
          [("a21/1/2", "R21")], "with the right date it is, and its term runs from the month's end")
    check("whole claim that waits would be late" in
          o.refusal(OFFICER, [rows[0], ("a21", since + timedelta(10), 1)], today, code=1),
          "a late invoice does not take a punctual one with it")


def main(bench, _args):
    o = set_up(Story(Path(harness.ROOT, "apps/care/demo"), Path(bench.lab.folder),
                     Path(bench.build).resolve(), ["--no-pages"]))
    for scenario in (printed_commands, agency_and_holder, general_import, paper_claims, correction,
                     estate, move, handed_over, typed_otherwise, late_claims, renumbered_agreement,
                     same_hours_again, cause_is_gone, wrong_client, further_invoices, older_file):
        scenario(o)


if __name__ == "__main__":
    harness.main(main)
