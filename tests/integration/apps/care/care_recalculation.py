"""Changed rates, moves, agreements and deaths list their claims, and two officers book the list.
The office and the city review jointly; a third funder works alone."""
import base64
import csv
import json
import os
import pty
import re
import secrets
import subprocess
from datetime import timedelta
from pathlib import Path
from types import SimpleNamespace

import harness
from care_scheme import contract_settings
from gateways import Gateway
from harness import check, equal
from invoice_office import sign_in

from apps.care.story import (CARE, CITY, CITY_OFFICER, COURT, DAAN, DOCUMENTS, ELS, LINDE, MANDATES,
                             NOOR, OFFICE, OFFICER, PAYER, REGISTERS, YEAR, month)
from apps.common.demo import Story

AUDITOR, COLLEAGUE, CITY_COLLEAGUE = "rijnstad.rekenkamer", "rijnstad.m15", "rijnstad.m28"
VILLAGE, VILLAGE_OFFICER = "dorp.gemeente", "dorp.m1"
DAYS = (4, 19)  # of each month, counted from 0; ten hours each


class Office:
    """Each client has the budget and the agreement of her own name, at 20 EUR an hour."""

    def __init__(self, story, care=CARE):
        self.story, self.care = story, care
        self.months = [month(story, offset) for offset in (-2, -1, 0)]
        self.middle = self.months[0] + timedelta(15)

    def send(self, party, contract, *events):
        lines = "".join(json.dumps({"action": action, "args": args}, default=str) + "\n"
                        for action, args in events)
        self.story.run("submit", contract, "--events", self.story.write("events.jsonl", lines),
                       "--as", party, party=party)

    def grant(self, name, holder, law="Wmo", amount=5000, since=None):
        return "grant", dict(id=name, holder=holder, law=law, since=since or self.months[0],
                             before=self.months[2] + YEAR, amount=f"{amount} EUR", any_period=False,
                             short="partial", late="hold", hours="cut")

    def terms(self, name, caregiver=LINDE, **more):
        return dict(id=name, no=1, caregiver=caregiver, kind="formal", rate="20 EUR/h",
                    functions=["care"], top_up=False, since=self.months[0]) | more

    def agreement(self, name, holder, **more):
        return "enter_agreement", self.terms(name, holder=holder, seal=secrets.token_hex(32),
                                             **more)

    def claim(self, name, index, days=DAYS, **more):
        since, before = self.months[index:index + 2]
        lines = [{"day": since + timedelta(day), "minutes": 600, "rate": "20 EUR/h", "care": "care"}
                 for day in days]
        return "submit", dict(agreement_id=name, budget_id=name, no=index + 1, attempt=1,
                              since=since, before=before, handed_over=before, received=before,
                              lines=lines) | more

    def cap(self, law, rate):
        self.story.submit([OFFICE, CITY, AUDITOR], REGISTERS, "correct_cap", law=law, kind="formal",
                          rate=f"{rate} EUR/h", since=self.months[0])

    def command(self, officer, verb, *options):
        profile = self.story.folder / f"as-{officer}/profile.json"
        return [str(word) for word in (self.story.cli, "care", verb, self.care, *options,
                                       "--profile", profile)]

    def run(self, officer, verb, *options, code=0):
        done = subprocess.run(self.command(officer, verb, *options), capture_output=True, text=True,
                              stdin=subprocess.DEVNULL, check=False)
        assert done.returncode == code, f"{verb} {options}: {done.stdout}{done.stderr}"
        return done

    def recalculate(self, *options, officer=OFFICER):
        return json.loads(self.run(officer, "recalculate", "--json", *options).stdout)

    def confirm(self, *options, officer=CITY_OFFICER, code=0):
        return json.loads(self.run(officer, "confirm", "--json", *options, code=code).stdout)

    def book(self, listed, **how):
        return self.confirm("--kind=recalculation", "--kind=move", "--total", listed["total"],
                            "--checksum", listed["checksum"], **how)

    def confirm_seen(self, *options, officer=CITY_OFFICER):
        seen = self.confirm("--dry-run", *options, officer=officer)
        return self.confirm("--checksum", seen["checksum"], *options, officer=officer)


def column(entries, *fields):
    return {entry["id"]: tuple(entry.get(field) for field in fields) if fields[1:]
            else entry.get(fields[0]) for entry in entries}


def set_up(story):
    story.found("Europe/Amsterdam")
    story.register(OFFICE, CITY, COURT, PAYER, AUDITOR, OFFICER, COLLEAGUE, CITY_OFFICER, VILLAGE,
                   VILLAGE_OFFICER, CITY_COLLEAGUE)
    for template in "mandates", "documents", "care-office", "care":
        story.deploy(template, contract_settings(template))
    o = Office(story)
    until = story.today() + YEAR
    for law, rate in ("Wlz", 20), ("Jw", 15), ("Wmo", 20), ("Zvw", 20):
        story.submit([OFFICE, CITY], REGISTERS, "set_cap", law=law, kind="formal",
                     rate=f"{rate} EUR/h", since=o.months[0])
    story.submit([OFFICE, CITY], REGISTERS, "admit_funder", who=VILLAGE)
    o.send(OFFICE, REGISTERS, *(("appoint", dict(who=who, until=until))
                                for who in (OFFICER, COLLEAGUE)),
           ("relate", dict(caregiver=ELS, who=COLLEAGUE)))
    story.submit(CITY, REGISTERS, "appoint", who=CITY_OFFICER, until=until)
    story.submit(VILLAGE, REGISTERS, "appoint", who=VILLAGE_OFFICER, until=until)
    people = (story.files / "people.csv").read_text(encoding="utf-8")
    story.store_list(CARE, PAYER, story.write("people.csv", people.replace("Daan V", "=Daan V")))
    o.send(OFFICE, CARE, o.grant("noor", NOOR, "Wlz"), o.grant("daan", DAAN, "Wlz"),
           o.grant("tight", "tight", "Jw", 750),
           *(o.grant(name, name) for name in ("moves", "ends", "dies", "shares", "doubtful")))
    o.send(OFFICE, DOCUMENTS, o.agreement("noor", NOOR, caregiver=ELS), o.agreement("daan", DAAN),
           *(o.agreement(name, name)
             for name in ("tight", "moves", "ends", "dies", "shares", "doubtful")))
    story.submit(OFFICE, REGISTERS, "doubt", holder="doubtful", since=o.months[0])
    return o


def paper_claims(o):
    o.send(OFFICER, CARE, *(o.claim(name, index) for name in ("noor", "tight", "moves")
                            for index in (0, 1)),
           *(o.claim(name, 0) for name in ("daan", "ends", "dies", "shares", "doubtful")))
    equal(set(column(o.confirm("--dry-run", officer=OFFICER)["blocked"], "obstacle").values()),
          {"own_entry"}, "nobody confirms her own entries")
    blocked = column(o.confirm("--dry-run", officer=COLLEAGUE)["blocked"], "obstacle")
    equal(blocked["daan/1/1"], "same_institution", "nor does her colleague")
    equal(blocked["noor/1/1"], "too_close", "a relative of the caregiver is told so")
    listed = o.confirm(code=1)
    equal((len(listed["entries"]), listed["total"], listed["dry_run"]), (10, "3800.00 EUR", True),
          "without a terminal or a total, the list is only shown")
    equal(column(listed["entries"], "paper")["tight/1/1"],
          {"minutes": 1200, "claimed": "400.00 EUR", "estate": False}, "with what the paper says")
    check("20:00 h, 400.00 EUR claimed" in o.run(CITY_OFFICER, "confirm", "--dry-run").stdout,
          "also in the text")
    equal(column(listed["unproposed"], "obstacle"), {"doubtful/1/1": "no_proposal"},
          "a paper claim with a further reason to wait is listed apart")
    check("another total" in o.run(CITY_OFFICER, "confirm", "--total=3799 EUR", code=1).stderr,
          "a wrong total books nothing")
    equal(len(o.confirm("--total=3800 EUR")["entries"]), 10, "the right one books the list")
    equal(o.confirm("--total=3800 EUR")["entries"], [], "repeating it changes nothing")
    listed = o.recalculate("--dry-run")
    equal((listed["judged"], listed["changes"]), (10, []), "an unchanged scheme lists nothing")
    equal(column(listed["not_judged"], "obstacle"), {"doubtful/1/1": "in_review"},
          "a held claim is not passed over silently")
    equal(column(o.confirm("--propose", officer=OFFICER)["entries"], "after"),
          {"doubtful/1/1": "400.00 EUR"}, "--propose allows all hours")
    check("confirmed: 1" in on_terminal(o, CITY_OFFICER), "on a terminal, yes confirms")
    o.story.submit(PAYER, CARE, "paid_out", ref="1", caregiver=ELS, amount="800 EUR")


def on_terminal(o, officer):
    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"yes\n")
    try:
        return subprocess.run(o.command(officer, "confirm"), stdin=terminal, capture_output=True,
                              text=True, check=True).stdout
    finally:
        os.close(keyboard)
        os.close(terminal)


def lowered_rate(o):
    o.cap("Wlz", 10)
    first = o.recalculate("--reason=Mistyped")
    o.cap("Wlz", 16)
    equal(set(column(o.book(first, code=1)["blocked"], "obstacle").values()), {"stale"},
          "a draft is not booked at a rate that has changed again")
    path = o.story.folder / "changes.csv"
    listed = o.recalculate("--reason=The rate is 16", "--csv", path)
    equal(column(listed["changes"], "causes", "before", "after"),
          dict.fromkeys(("noor/1/1", "noor/2/1", "daan/1/1"),
                        (["rate"], "400.00 EUR", "320.00 EUR")),
          "a lowered rate lists exactly its claims, and replaces their drafts")
    equal(column(listed["changes"], "client_name", "caregiver_name")["noor/1/1"],
          ("Noor de Vries", "Els Bakker"), "with the directory's names")
    with path.open(encoding="utf-8-sig") as file:
        equal({row["client name"] for row in csv.DictReader(file)},
              {"Noor de Vries", "'=Daan Visser"}, "no cell of the CSV is a formula")
    again = o.recalculate("--reason=Again", officer=COLLEAGUE)
    equal((again["changes"], list(column(again["waiting"], "after"))), ([], ["daan/1/1"]),
          "a proposal that is still right only waits")
    equal(set(column(again["not_judged"], "obstacle").items()),
          {("noor/1/1", "too_close"), ("noor/2/1", "too_close")}, "a relative judges nothing")
    for options, why in ((), "needs --checksum"), (("--checksum", first["checksum"]), "another"):
        check(why in o.run(CITY_OFFICER, "confirm", "--total=240 EUR", *options, code=1).stderr,
              f"the total alone does not name a list of corrections: {why}")
    booked = o.book(listed)
    equal(column(booked["overpaid"], "overpaid"),
          {"noor/1/1": "80.00 EUR", "noor/2/1": "80.00 EUR"}, "what has been paid out is reported")
    check(not booked["recalculation_due"], "no further run is due")
    equal(o.recalculate("--dry-run")["changes"], [], "and a third run lists none")


def move(o):
    amend = {"id": "moves", "amount": "5000 EUR", "before": o.middle}
    o.story.submit(OFFICE, CARE, "amend", **amend)
    check("wait for" in o.run(OFFICER, "recalculate", "--reason=Moved away").stdout,
          "a cut for days without a budget comes with a warning")
    o.send(OFFICE, CARE, ("refer", dict(holder="moves", to_funder=VILLAGE, referred=True)))
    o.send(VILLAGE, CARE, o.grant("village", "moves", amount=100, since=o.middle))
    listed = o.recalculate("--reason=Moved")
    equal(column(listed["not_judged"], "obstacle"),
          {"moves/1/1": "budget_short", "moves/2/1": "budget_short"},
          "nothing moves to a budget that is short")
    equal(len(listed["dropped"]), 2, "and the earlier cuts are dropped")
    o.story.submit(VILLAGE, CARE, "amend", id="village", amount="5000 EUR")
    equal(column(o.recalculate("--reason=Moved")["changes"], "difference", "moved", "to_budget"),
          {"moves/1/1": ("0.00 EUR", "200.00 EUR", "village"),
           "moves/2/1": ("0.00 EUR", "400.00 EUR", "village")}, "after a grant, days only move")
    equal(len(o.recalculate("--dry-run")["waiting"]), 2, "both moves then wait")
    equal(set(column(o.confirm("--dry-run")["blocked"], "obstacle").values()), {"other_funder"},
          "the old funder cannot confirm them")
    booked = o.confirm_seen(officer=VILLAGE_OFFICER)
    equal(booked["total"], "600.00 EUR", "the new funder's officer does")
    check(booked["recalculation_due"], "and is told to recalculate")
    listed = o.recalculate("--dry-run", officer=VILLAGE_OFFICER)
    equal((listed["judged"], listed["changes"]), (2, []), "she judges only her funder's claims")


def agreement_and_death(o):
    o.story.submit(OFFICE, DOCUMENTS, "end_agreement", id="ends", until=o.middle)
    o.story.submit(COURT, MANDATES, "note_death", holder="dies", died=o.middle)
    equal(list(column(o.recalculate("--client=dies")["changes"], "after")), ["dies/1/1"],
          "a filter selects")
    check("matches no claim" in o.run(OFFICER, "recalculate", "--client=deis", code=2).stderr,
          "a mistyped filter is no empty list")
    check("not a serving officer" in o.run(PAYER, "recalculate", code=1).stderr,
          "nor is somebody else's profile")
    listed = o.recalculate("--reason=Reported late")
    equal(column(listed["changes"], "causes", "after"),
          {"ends/1/1": (["agreement"], "200.00 EUR"), "dies/1/1": (["death"], "200.00 EUR")},
          "an ended agreement and a death list their claims")
    equal(list(column(o.confirm_seen("--drop", "--claim=dies/1/1")["entries"], "kind")),
          ["dies/1/1"], "--drop rejects one")
    check(o.book(listed, code=1)["dry_run"], "and the first officer's list no longer matches")
    o.book(o.recalculate("--reason=Reported late"))
    o.story.submit(COURT, MANDATES, "note_death", holder="dies")
    equal(column(o.recalculate()["more_minutes"], "more_minutes"), {"dies/1/1": 600},
          "a day whose cause of refusal is gone is listed for a manual correction")


def rejected_attempts(o):
    """Both lie after the agreement's last day, until that is corrected."""
    o.send(OFFICE, CARE, o.grant("twice", "twice"))
    o.send(OFFICE, DOCUMENTS, o.agreement("twice", "twice", until=o.months[0]))
    o.send(OFFICER, CARE, o.claim("twice", 0))
    action, args = o.claim("twice", 0, attempt=2)
    events = o.story.write("one.jsonl", json.dumps({"action": action, "args": args}, default=str))
    ours, theirs = pty.openpty()
    subprocess.run([o.story.cli, "submit", CARE, "--events", events, "--as", OFFICER, "--profile",
                    o.story.folder / f"as-{OFFICER}/profile.json"], stdout=theirs, check=True)
    os.close(theirs)
    check(b"concordat request explain" in os.read(ours, 4096),
          "at a terminal, an accepted event points to its decision")
    os.close(ours)
    without_end = o.terms("twice", document_no=1, until="9999-12-31", reason="No end")
    o.send(OFFICE, DOCUMENTS, ("amend_agreement", without_end))
    equal(column(o.recalculate("--client=twice")["more_minutes"], "alternative_to"),
          {"twice/1/1": "twice/1/2", "twice/1/2": "twice/1/1"}, "only one attempt can be corrected")


def competing_claims(o):
    o.cap("Jw", 20)
    listed = o.recalculate("--reason=The rate is 20")
    equal(column(listed["not_judged"], "obstacle", "detail"),
          {"tight/2/1": ("competes", "tight/1/1")}, "of two raises, the budget has one in full")
    o.book(listed)
    listed = o.recalculate("--reason=The rate is 20")
    equal(column(listed["changes"], "after"), {"tight/2/1": "350.00 EUR"}, "the other, the rest")
    o.book(listed)

    o.send(OFFICER, CARE, o.claim("shares", 0, days=(24,), no=2, adds_to="shares/1/1"))
    o.confirm("--propose", officer=OFFICER)
    o.confirm("--total=200 EUR")
    o.story.submit(OFFICE, DOCUMENTS, "correct_agreement", **o.terms(
        "shares", document_no=1, minutes=1200, since=o.months[0] + timedelta(9),
        instead_of=o.months[0], reason="Began later"))
    listed = o.recalculate("--reason=Began later")
    equal(column(listed["not_judged"], "obstacle"), {"shares/2/1": "shares_hours"},
          "a cut for the month's hours waits for a claim that loses days")
    o.book(listed)
    equal(o.recalculate()["changes"], [], "and is then not needed")


def manual_correction(o):
    line = o.claim("daan", 0)[1]["lines"][0]
    o.story.submit(OFFICER, CARE, "correct_claim", id="daan/1/1", no=2, lines=[line],
                   grounds="One day")
    o.cap("Wlz", 18)
    equal(column(o.recalculate("--client", DAAN)["not_judged"], "obstacle"),
          {"daan/1/1": "correction_waits"}, "a recalculation leaves a manual correction alone")
    equal(column(o.confirm(code=1)["blocked"], "obstacle"), {"daan/1/1": "stale_correction"},
          "which is not booked at the old rate either")
    o.confirm_seen("--drop")


def replaced_correction(o):
    """Both have the same hours and amount."""
    def propose(day, grounds):
        o.story.submit(OFFICER, CARE, "correct_claim", id="daan/1/1", no=2, grounds=grounds,
                       lines=o.claim("daan", 0, days=(day,))[1]["lines"])
        return o.confirm("--dry-run")

    seen, later = propose(DAYS[0], "The first day"), propose(DAYS[1], "The second day")
    equal(later["total"], seen["total"], "a correction is replaced by one of the same amount")
    equal(column(later["entries"], "reason"), {"daan/1/1": "The second day"},
          "the list has the reason of the later request")
    check("another checksum" in o.run(CITY_OFFICER, "confirm", "--checksum", seen["checksum"],
                                      code=1).stderr, "what she saw before does not confirm it")
    o.confirm_seen("--drop")


def stale_proposals(o, name):
    def blocked():
        return column(o.confirm("--client", name, "--dry-run")["blocked"], "obstacle")

    o.send(OFFICE, o.care, o.grant(name, name))
    o.send(OFFICE, DOCUMENTS, o.agreement(name, name, caregiver=f"{name}.carer"))
    o.send(OFFICER, o.care, o.claim(name, 0))
    o.story.submit(COURT, MANDATES, "note_death", holder=name, died=o.middle)
    equal(blocked(), {f"{name}/1/1": "stale_review"},
          "a paper claim is left out after a death in its period")
    o.confirm_seen("--client", name, "--drop")
    o.send(OFFICER, o.care, o.claim(name, 0, days=DAYS[:1], attempt=2))
    equal(len(o.confirm_seen("--client", name)["entries"]), 1,
          "and is entered again with the day before it")
    o.story.submit(OFFICER, o.care, "correct_claim", id=f"{name}/1/2", no=1, grounds="A day more",
                   lines=o.claim(name, 0, days=(4, 9))[1]["lines"])
    o.story.submit(OFFICE, DOCUMENTS, "end_agreement", id=name, until=o.months[0] + timedelta(6))
    equal(blocked(), {f"{name}/1/2": "stale_correction"}, "so is a correction after its agreement")
    o.confirm_seen("--client", name, "--drop")


def version_5(o):
    """That contract would confirm a stale proposal."""
    old = Office(o.story, "rijnstad.old")
    settings = contract_settings("care").read_text(encoding="utf-8").replace(CARE, old.care)
    o.story.deploy("released/0.5/care", o.story.write("old.yaml", settings))
    refused = old.run(CITY_OFFICER, "confirm", code=1).stderr
    check("care apply" in refused and "nothing was recorded" in refused, "so it must be upgraded")


def own_money(o):
    o.send(OFFICE, CARE, o.grant("rich", "rich", "Zvw", 100))
    o.send(OFFICE, DOCUMENTS, o.agreement("rich", "rich", caregiver="rich.carer", top_up=True))
    o.story.submit(PAYER, CARE, "bank_received", ref="own", who="rich", amount="500 EUR",
                   booked=o.story.today())
    rows = "".join(f"rich;rich;{o.months[0] + timedelta(day)};10;20;care\n" for day in DAYS)
    path = o.story.write("rich.csv", "Client;Agreement;Date;Hours;Rate;Care\n" + rows)
    entered = o.story.run("care", "import", "hours", CARE, path, f"--received={o.months[1]}",
                          party=OFFICER)
    check("100.00 EUR waiting, and up to 300.00 EUR of own money" in entered,
          "the first officer is told what own money may add")

    def parts(entries):
        return [amount.removesuffix(".00 EUR") for amount in entries[0]["parts"].values()]

    listed = o.confirm("--client=rich", "--total=400 EUR")
    equal(parts(listed["entries"]), ["0", "100", "0", "300"],
          "the total of a paper claim includes own money, whose part is shown")
    o.story.submit(OFFICE, CARE, "amend", id="rich", amount="200 EUR")
    path = o.story.folder / "own.csv"
    listed = o.recalculate("--client=rich", "--reason=A higher budget", "--csv", path)
    equal(parts(listed["changes"]), ["100", "200", "300", "200"], "so is a shift to the budget")
    equal(listed["total"], "100.00 EUR", "which the total counts")
    with path.open(encoding="utf-8-sig") as file:
        equal(next(csv.DictReader(file))["own money after (EUR)"], "200.00",
              "the CSV has the parts")
    check("budget 100.00 -> 200.00, own money 300.00 -> 200.00" in o.run(
        CITY_OFFICER, "confirm", "--total=100 EUR", "--checksum", listed["checksum"]).stdout,
          "the second officer sees and books the same")


def disowned_entry(o):
    claim = "denies/1/1"
    o.story.submit(CITY, REGISTERS, "appoint", who=CITY_COLLEAGUE, until=o.story.today() + YEAR)
    o.send(OFFICE, CARE, o.grant("denies", "denies"))
    o.send(OFFICE, DOCUMENTS, o.agreement("denies", "denies", caregiver="denies.carer"))
    o.send(OFFICER, CARE, o.claim("denies", 0))
    o.confirm("--claim", claim, "--total=400 EUR")
    allow = [{"day": o.months[0] + timedelta(DAYS[0]), "minutes": 600}]
    o.send(COLLEAGUE, CARE, ("object", dict(id=claim, received=o.story.today())),
           ("propose", dict(id=claim, allow=allow)))
    seen = o.confirm("--claim", claim, "--dry-run", officer=CITY_COLLEAGUE)
    equal(column(seen["entries"], "needs_recalculation", "overpaid"), {claim: (True, "0.00 EUR")},
          "a review that finds less due leaves nothing to ask back yet")
    said = o.run(CITY_COLLEAGUE, "confirm", "--claim", claim, "--checksum", seen["checksum"]).stdout
    check("NOT BOOKED by confirming" in said, "the list says so")
    check(f"not booked yet: 200.00 EUR less for claim {claim}" in said, "as do the closing lines")
    equal(column(o.recalculate("--claim", claim, "--dry-run", officer=COLLEAGUE)["changes"],
                 "difference"), {claim: "-200.00 EUR"}, "a recalculation finds that amount")
    check(o.story.query("care", "report", CARE, party=PAYER)["bank"]["reconciles"],
          "the payer's report counts the money that is stopped meanwhile")


def jobs(o, gateway):
    def run_and_sign(officer, job, **options):
        session = sign_in(SimpleNamespace(home=o.story.folder / f"as-{officer}"), gateway, officer)
        headers = session | {"content-type": "application/json"}
        answer = gateway.ask("POST", f"/desk/{job}", headers,
                             json.dumps({"options": {"contract": CARE, **options}})).json()
        assert answer["exit"] == 0, answer
        files = {file["name"]: base64.b64decode(file["content"]) for file in answer["files"]}
        for request in map(json.loads, files["requests.jsonl"].splitlines()):
            o.send(officer, CARE, *((one["action"], one["args"]) for one in request["events"]))
        return json.loads(answer["output"])

    listed = run_and_sign(OFFICER, "care-recalculate", reason="The rate is 18", client=NOOR)
    equal(column(listed["changes"], "client_name", "after"),
          dict.fromkeys(("noor/1/1", "noor/2/1"), ("Noor de Vries", "360.00 EUR")),
          "an officer's job lists with names")
    run_and_sign(CITY_OFFICER, "care-confirm", checksum=listed["checksum"])
    listed = o.recalculate("--client", NOOR)
    equal(listed["changes"] + listed["waiting"], [], "the requests of both jobs book the list")


def uploads(o, gateway):
    """Nobody is in this gateway's `managers`."""
    session = sign_in(SimpleNamespace(home=o.story.folder / f"as-{OFFICE}"), gateway, OFFICE)

    def upload(content):
        file = {"name": "s.yaml", "role": "settings", "content": base64.b64encode(content).decode()}
        return gateway.ask("POST", "/desk/care-apply",
                           session | {"content-type": "application/json"},
                           json.dumps({"files": [file]}))

    settings = (o.story.files / "scheme.yaml").read_text().replace(
        f"{OFFICER}: 2099-12-31", f"{OFFICER}: 2099-12-31, newcomer: 2099-12-31")
    missing = o.story.folder / "missing"
    settings = settings.replace("people.csv", f"{missing}.csv")
    answer = upload(f"{settings}parties: {{newcomer: {{key: {missing}.pub}}}}\n".encode()).json()
    equal([file["name"] for file in answer["files"]], ["requests.jsonl"],
          "the job of a settings file writes requests, and no keys")
    check("newcomer" in base64.b64decode(answer["files"][0]["content"]).decode(),
          "they appoint the funder's new officer")
    check(str(missing) not in answer["output"] + answer["messages"], "its paths are not used")
    refused = upload(b"#" * (3 << 20))
    check(refused.status == 413 and "over 4 MiB" in refused.json()["message"],
          "a person who is no manager has the lower size limit")


def advice(o):
    story = o.story
    story.submit(PAYER, CARE, "bank_order", batch="A", way="pay", due=story.today(), whom=[LINDE])
    story.run("letter", "write", "remittance", CARE, "A", "--out", story.folder / "advices",
              party=PAYER)
    text = subprocess.check_output(
        ["pdftotext", "-layout", story.folder / f"advices/A-{LINDE}.pdf", "-"], text=True)
    lines = text.splitlines()
    figures = {line.strip(): above.replace("€", "").split()[-2:]
               for above, line in zip(lines, lines[1:])}
    equal(figures["daan/1/1"], ["20:00", "320,00"], "the advice has a recalculated claim once")
    equal([figures[f"moves/{no}/1"] for no in (1, 2, 3)],
          [["10:00", "200,00"], ["20:00", "400,00"], ["10:00", "200,00"]],
          "and each part of a moved one")
    equal(re.findall(r"zie\s+ook\s+(moves/\d/1)", text), ["moves/3/1", "moves/1/1"],
          "the two parts of one month refer to each other")


def main(bench, _args):
    o = set_up(Story(Path(harness.ROOT, "apps/care/demo"), Path(bench.lab.folder),
                     Path(bench.build).resolve(), ["--no-pages"]))
    for scenario in paper_claims, lowered_rate, move, agreement_and_death, competing_claims:
        scenario(o)
    manual_correction(o)
    replaced_correction(o)
    stale_proposals(o, "stale")
    own_money(o)
    disowned_entry(o)
    with Gateway(bench, profile=bench.lab.profile, desk=bench.cli, pages="none",
                 directory=str(o.story.folder / "directory")) as gateway:
        jobs(o, gateway)
        uploads(o, gateway)
    advice(o)
    rejected_attempts(o)
    version_5(o)


if __name__ == "__main__":
    harness.main(main)
