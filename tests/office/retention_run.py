#!/usr/bin/env python3
"""`retention run` on a ledger with strict reads, where each institution has only its own keys."""
import datetime
import hashlib
import json
import os
import pty
import sqlite3
import subprocess
import sys
from datetime import date

import play_bank
import python_package
import town
from sample_settings import with_samples

harness = town.harness
check, equal = harness.check, harness.equal

FIRST_DAY, FLOOR = "2027-01-01", "2029-01-01"
MANDATES, DOCUMENTS, REGISTERS = "t.mandates", "t.documents", "t.registers"
CARE, RECOVERY, ENERGY, HOLDS = "t.care", "t.recovery", "solar.t", "registry.holds"
# Each role's institution, and the parties of its profile.
ROLES = {"office": ("social", ["office"]), "city": ("ville", ["city", "court", "auditor"]),
         "payer": ("energie", ["payer"]), "founder": ("energie", ["founder", "grid"]),
         "manager": ("energie", ["manager"]), "keeper": ("social", ["keeper"])}
# Each client's caregiver. The claim of `late` waits for a review, so the payer never reads it.
CAREGIVERS = {"gone": "els", "held": "bram", "saver": "bram", "late": "els"}
IBANS = {who: play_bank.iban("NL", n) for n, who in enumerate(
    ["payer", "els", "bram", *CAREGIVERS, "manager", "member", "producer", "applicant", "mum",
     "mentor", "newcomer"], 1)}
WARDS = {"mum": "held", "mentor": "late"}
OFFICER = "office"  # has an officer's certificate, and has registered the people
OFFICERS = OFFICER, "keeper"  # the keeper's only role is that of an archivist
QUARTER_HOURS = 400
LIBRARY, OLD = "t.library", "old.mandates"
LIBRARY_TEXT = """rules 1
contract t.library version {} "Loans"
party desk = "founder"
define today(): date = day(now, "UTC")
table fine [id: int] {{ day: date }}
table loan [id: int] {{ day: date }}
on lend(id: int, on_day: date) signed by desk dated on_day {{
  clause 1 "A loan is recorded with its fine"
  set loan[id] = {{ day: on_day }}
  set fine[id] = {{ day: on_day }}
}}
"""
LIBRARY_RETENTION = """define may_forget(who: party): bool = who == desk
define retention_years(kind: "cases"): int = 1
define retention_least_days(): int = 0
include retention(signers: desk, deciders: [desk], holders: [desk]) with holds
keep fine[id] {
  clause 53 "The deletion of the second fine faults, because it reads a loan that does not exist"
  since loan[id + 100].day
  page 1
}
keep loan[id] {
  clause 54 "A loan is forgotten"
  dated this.day
  since this.day
}
table card [id: int] { day: date }
on forget_card(id: int) signed by desk dated today() {
  clause 55 "A card is forgotten by hand"
  remove card[id]
}
"""
LIBRARY_POLICY = """access 1 for version 2
allow "Floors and counts are public"
  on table retention_floor, floor_consent, hold_count, retention_count, retention_sweep
  to everybody
"""


class Scene:
    def __init__(self, place):
        self.town, self.council, self.roles = place, place.council, {}
        for name, (institution, parties) in ROLES.items():
            self.roles |= dict.fromkeys(parties, self.enrol(name, institution, parties))
        for party in "els", "bram", "newcomer", *CAREGIVERS:
            self.roles[party] = place.enrol(party, "social")
        self.certify()
        self.directory = self.roles["payer"].home / "directory" / CARE

    def enrol(self, name, institution, parties):
        role = town.Role(self.town, name, self.town.folder / name)
        self.council.run("party", "write-profile", name, "--dir", role.home)
        for party in parties:
            self.council.run("key", "new", party, "--out", role.home / f"{party}.key")
            self.council.run("party", "add", party, "--key", role.home / f"{party}.key.pub", "--as",
                             f"{institution}.officer")
        keys = self.town.bench.lab.path(institution, "keys")
        profile = json.loads((role.home / "profile.json").read_text())
        del profile["person"]
        stem = "tls/officer" if name in OFFICERS else "tls/client"
        (role.home / "profile.json").write_text(json.dumps(profile | {
            "cert": f"{stem}.crt", "key": f"{stem}.key",
            "parties": {party: f"{party}.key" for party in parties},
            "officers": {f"{institution}.officer": f"{keys}/officer-officer.key"}}))
        return role

    def certify(self, only=None, parties=None):
        for name in [only] if only else ROLES:
            institution, own = ROLES[name]
            self.council.run(
                "certificate", "new", "desk", "--force", "--dir", self.roles[name].home / "tls",
                "--institution-dir", self.town.bench.lab.path(institution, "keys"),
                *["--officer"] * (name in OFFICERS),
                *(f"--party={party}" for party in (own if parties is None else parties)))

    def go(self, day):
        self.town.go(day)
        self.certify()
        self.roles["payer"].wait_for_today(CARE)

    def settings(self, **values):
        path = self.town.folder / f"{values['name']}.yaml"
        path.write_text(json.dumps(values))
        return path

    def deploy(self, name, template, release="", **settings):
        settings = with_samples(f"{harness.ROOT}/contracts/{release}{template}.rules", settings)
        path = self.settings(name=name, effective=FIRST_DAY, **settings)
        source = path.with_suffix(".rules")
        self.council.run("contract", "new", f"{harness.ROOT}/contracts/{release}{template}.rules",
                         "--settings", path, "--out", source,
                         codes=(0, 1) if release else (0,))  # it may not read the holds
        self.council.run("proposal", "new", "contract", source)

    def send(self, signer, contract, events, codes=(0,)):
        role = self.roles[signer]
        (role.home / "events.jsonl").write_text("".join(
            json.dumps({"action": action, "args": args}, default=str) + "\n"
            for action, args in events))
        return role.run("submit", contract, "--events=events.jsonl", f"--as={signer}", codes=codes)

    def tell(self, signer, contract, event, /, codes=(0,), **args):
        return self.send(signer, contract, [(event, args)], codes)

    def keys(self, reader, contract, table):
        return [row["key"] for row in self.roles[reader].lines("row", "list", contract, table)]

    def store(self, owner, contract, people):
        role = self.roles[owner]
        (role.home / "people.csv").write_text("party,name,address,iban,visible to\n" + "".join(
            f'{who},Name {who},"Weg 1, 1011 AB Dam",{IBANS[who]},{WARDS.get(who, "")}\n'
            for who in [owner, *people]))
        role.run("directory", "store", contract, "people.csv", "--remove-missing")

    def run(self, role, *words, codes=(0,)):
        [report] = self.roles[role].lines("retention", "run", *words, codes=codes)
        return report

    def mirrored_budgets(self):
        """By the officer's profile, which may not read every table."""
        home = self.roles[OFFICER].home
        subprocess.run([sys.executable, "-B", "-m", "concordat", "mirror", "care.db", "--partial",
                        "--contract", CARE, "--profile", "profile.json"], cwd=home, check=True,
                       env=os.environ | {
                           "PYTHONPATH": python_package.installed(self.town.bench.build)})
        rows = sqlite3.connect(home / "care.db").execute("select id from partial_t_care_budget")
        return sorted(name for name, in rows)

    def archived(self):
        records = [json.loads(path.read_text())["record"]
                   for path in (self.directory / "issued").rglob("*.json")]
        return sorted((record["kind"], record["who"]) for record in records)

    def files_naming(self, who):
        return [path.name for path in self.directory.rglob("*")
                if path.is_file() and f"Name {who}".encode() in path.read_bytes()]

    def has_keys(self, who):
        return bool(self.roles["office"].lines("key", "list", who)[0]["keys"])


def of(report, contract):
    return next(one for one in report["contracts"] if one["contract"] == contract)


def due(report, contract, table):
    return next(one["due"] for one in of(report, contract)["tables"] if one["table"] == table)


def waits(report, contract):
    return " ".join(one["text"] for one in report["waits"] if contract in one["contracts"])


def notes(report):
    return " ".join(one["text"] for one in report["notes"])


def check_hold_without_retention(scene):
    said = scene.roles["payer"].run("retention", "hold", "gone", codes=(1,)).stderr
    check("nothing on this ledger deletes data" in said, f"a needless hold says why: {said}")


def deploy_all(scene):
    funders = {"office": "office", "city": "city"}
    mandates = {HOLDS: HOLDS, "registry.mandates": MANDATES}
    registers = mandates | {"care.office": REGISTERS}
    terms = {"keep_years": 1}
    scene.deploy(HOLDS, "holds", parties={"custodian_1": "office", "custodian_2": "city",
                                          "archivist_1": "payer", "archivist_2": "office",
                                          "archivist_4": "keeper"})
    scene.council.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
    scene.deploy(MANDATES, "mandates", parties={"council": "city", "court": "court"},
                 uses={HOLDS: HOLDS}, terms=terms | {"longest_years": 1})
    scene.deploy(DOCUMENTS, "documents", uses=mandates, terms=terms,
                 parties={"council": "city", "court": "court", "office": "office"})
    scene.deploy(REGISTERS, "care-office", parties=funders | {"auditor": "auditor"}, uses=mandates,
                 terms=terms)
    scene.deploy(CARE, "care", parties=funders | {"payer": "payer"}, terms=terms,
                 uses=registers | {"documents.care": DOCUMENTS})
    scene.deploy(RECOVERY, "care-recovery", parties=funders | {"payer": "payer"}, terms=terms,
                 uses=registers | {"care.pgb": CARE})
    scene.deploy("t.wallets", "transfer", parties={"office": "city"})
    scene.deploy(ENERGY, "community", parties={"organiser": "founder", "grid": "grid"},
                 terms={"keep_readings_years": 2, "keep_invoices_years": 2})


def set_highest_rate(scene):
    office, city = scene.roles["office"], scene.roles["city"]
    request = office.home / "rate.request"
    office.run("submit", REGISTERS, "set_cap", "--as=office", "--out", request, "--arg=law=Wlz",
               "--arg=kind=formal", f"--arg=since={FIRST_DAY}", "--arg=rate=20 EUR/h", codes=(1,))
    city.run("request", "sign", request, "--as=city")
    office.run("submit", request)


def claim(scene, who, hours):
    since, before = date(2027, 1, 1), date(2027, 2, 1)
    scene.tell(who, DOCUMENTS, "register", id=f"A-{who}", no=1, type="agreement", since=since,
               seal=hashlib.sha256(who.encode()).hexdigest())
    scene.tell("office", DOCUMENTS, "agree", id=f"A-{who}", no=1, holder=who, kind="formal",
               caregiver=CAREGIVERS[who], rate="20 EUR/h", functions=["care"], top_up=False,
               since=since, until=before - datetime.timedelta(1))
    scene.tell("office", CARE, "grant", id=f"B-{who}", holder=who, law="Wlz", since=since,
               before=before, amount="900 EUR", any_period=False, short="full",
               late="hold", hours="cut", review_above="100 EUR")
    scene.tell(who, CARE, "submit", agreement_id=f"A-{who}", budget_id=f"B-{who}", no=1, attempt=1,
               since=since, before=before, handed_over=scene.town.today,
               lines=[{"day": since, "minutes": 60 * hours, "rate": "20 EUR/h", "care": "care"}])


def check_missing_addresses(scene):
    payer = scene.roles["payer"]
    header, own, *others = (payer.home / "people.csv").read_text().splitlines(True)
    (payer.home / "bare.csv").write_text(
        header + own + "".join(others).replace('"Weg 1, 1011 AB Dam"', ""))
    payer.run("directory", "store", CARE, "bare.csv")
    said = payer.run("letter", "write", "remittance", CARE, "--html=bare.html").stderr
    check("has none for bram, els" in said, f"all who lack an address are named: {said}")
    payer.run("directory", "store", CARE, "people.csv")


def work_in_care(scene):
    payer, today = scene.roles["payer"], scene.town.today
    scene.store("payer", CARE, ["els", "bram", "mum", "mentor", *CAREGIVERS])
    set_highest_rate(scene)
    for who in "gone", "held", "saver":
        claim(scene, who, 1)
    claim(scene, "late", 20)
    scene.tell("office", RECOVERY, "account_free", ref="F", holder="gone", annual="20000 EUR",
               since=FIRST_DAY, before="2027-02-01", drawn="5 EUR")
    scene.tell("city", "t.wallets", "pay", debtor="saver", creditor="mill", amount="1 EUR")
    [export] = payer.lines("bank", "export", CARE, "--out", "bank", "--due",
                           today + datetime.timedelta(3))
    [batch] = export["batches"]
    check_missing_addresses(scene)
    payer.run("letter", "write", "remittance", CARE, "--out", "advices")
    scene.send("payer", CARE, [
        ("bank_paid", {"ref": order["id"], "who": order["who"], "amount": order["amount"],
                       "booked": today, "batch": order["id"].rpartition("-")[0]})
        for order in batch["orders"]])
    (payer.home / "bank.csv").write_text("date;amount;name;text\n" + "".join(
        f"{today};-1.0{n};Name {who};Unknown\n" for n, who in enumerate(["held", "nobody"])))
    payer.run("bank", "import", CARE, "bank.csv", "--save-mapping=bank.yaml", codes=(1,))
    (scene.directory / "bank-rejections.json").write_text(json.dumps(
        {"version": 1, "orders": {batch["orders"][0]["id"]: "AC04", "FORGOTTEN-1": "AC04"}}))
    scene.tell("office", CARE, "place_hold", who="held")
    for funder, officer in ("office", "founder"), ("city", "grid"):
        scene.tell(funder, REGISTERS, "appoint", who=officer, until="2027-12-31")
    scene.tell("founder", CARE, "correct_claim", id="A-gone/1/1", no=1, grounds="Half", lines=[
        {"day": FIRST_DAY, "minutes": 30, "rate": "20 EUR/h", "care": "care"}])
    scene.tell("grid", CARE, "confirm_correction", id="A-gone/1/1", no=1, proposal=1,
               after="10 EUR")
    scene.tell("founder", RECOVERY, "propose", ref="R", debtor="els", amount="10 EUR", why="error",
               matter="A-gone/1/1")
    scene.tell("grid", RECOVERY, "decide", ref="R", yes=True)
    scene.tell("payer", RECOVERY, "bank_received", ref="back", who="els", amount="10 EUR",
               booked=today)
    scene.store("payer", RECOVERY, ["bram", "mum", "gone", "saver", "newcomer"])
    scene.store("payer", RECOVERY, ["bram", "mum"])
    scene.roles["gone"].run("party", "export", "--no-access-log")


def work_in_energy(scene):
    start = datetime.datetime(2027, 1, 5, tzinfo=datetime.timezone.utc)
    scene.send("founder", ENERGY, [
        ("admit", {"owner": "producer", "meter": "roof", "price": "0.10 EUR/kWh",
                   "since": FIRST_DAY}),
        ("admit", {"owner": "member", "meter": "flat", "since": FIRST_DAY})])
    readings = [("metering", {"start": f"{start + datetime.timedelta(minutes=15 * n):%FT%TZ}",
                              "made": [{"meter": "roof", "energy": "1 kWh"}],
                              "used": [{"meter": "flat", "energy": "1 kWh"}]})
                for n in range(QUARTER_HOURS)]
    for first in range(0, QUARTER_HOURS, 50):
        scene.send("grid", ENERGY, readings[first:first + 50])
    scene.roles["founder"].run("community", "close", ENERGY, "2027-01", "--excuse=roof",
                               "--excuse=flat")


def hand_over_energy(scene):
    scene.council.run("proposal", "new", "upgrades", "community", "--effective=2028-01-01",
                      "--settings", scene.settings(name=ENERGY, parties={"organiser": "manager"}))


def deploy_older_texts(scene):
    """The library's first version has no retention, and governs 2027."""
    scene.deploy(OLD, "mandates", release="released/0.4/",
                 parties={"council": "founder", "court": "grid"},
                 terms={"keep_years": 1, "longest_years": 1})
    source = scene.town.folder / "library.rules"
    source.write_text(LIBRARY_TEXT.format(f"1 effective {FIRST_DAY}"))
    scene.council.run("contract", "deploy", source)
    source.write_text(LIBRARY_TEXT.format("2 effective 2028-01-01 replaces 1") + LIBRARY_RETENTION)
    source.with_suffix(".access").write_text(LIBRARY_POLICY.replace(" hold_count,", ""))
    deployed = scene.council.run("contract", "deploy", source)
    check("on table hold_count to everybody" in deployed.stderr,
          "a deployment warns of a count that its policy does not publish")


def check_hidden_count(scene):
    said = waits(scene.run("city", MANDATES, "--dry-run"), MANDATES)
    check(f"cannot read {LIBRARY}/hold_count" in said, f"a run names a hidden count: {said}")
    check("on table hold_count to everybody" in said, "and the statement that publishes it")
    check(f"{LIBRARY} has legal holds" not in said, "it claims no hold there")
    policy = scene.town.folder / "library.access"
    policy.write_text(LIBRARY_POLICY)
    scene.council.run("contract", "set-policy", LIBRARY, policy)


def check_older_texts(scene):
    scene.send("founder", LIBRARY, [("lend", {"id": n, "on_day": f"{2026 + n % 100}-06-01"})
                                    for n in (1, 2, 101)])
    scene.tell("founder", OLD, "place_hold", who="somebody")
    check(f"{OLD} has legal holds (1), which cannot be copied"
          in waits(scene.run("founder", LIBRARY, "--yes"), LIBRARY),
          "a hold in a contract of 0.4 stops the others, and the run names its upgrade")
    scene.roles["founder"].run("retention", "lift", "somebody")
    report = scene.run("founder", OLD, LIBRARY, "--yes", "--before", "2028-07-01", codes=(1,))
    equal(of(report, LIBRARY)["floors"][0]["floor"], "2028-07-01", "--before limits a floor")
    check(f"--contract {OLD} --uses" in waits(report, OLD) and not of(report, OLD)["floors"],
          "a text of 0.4 is left alone, and its upgrade is named")
    [problem] = report["problems"]
    check("the sweep of fine stopped" in problem["text"], "a fault is reported, with exit code 1")
    check(f"submit {LIBRARY} forget_fine --dry-run" in problem["text"],
          "with the way to find the row")
    again = scene.run("founder", LIBRARY, "--yes", "--keep-floors", codes=(1,))
    equal((due(report, LIBRARY, "fine"), due(again, LIBRARY, "fine")), (1, 0),
          "a resumed pass does not count an earlier run's deletions")
    printed = scene.roles["founder"].run("retention", "run", LIBRARY, "--dry-run", codes=(1,))
    check("fine: its sweep stopped" in printed.stdout, "a table that faulted is not shown as done")
    check("the table card has no sweep" in waits(report, LIBRARY), "nor is one without a sweep")
    equal(scene.keys("founder", LIBRARY, "loan"), [[1], [101]],
          "the other tables go on, and keep the rows of a version without retention")
    check(f"its source that says `effective {FIRST_DAY}`" in waits(report, LIBRARY),
          "the run names the repair of a contract that has no template")


def check_guards(scene):
    office = scene.roles["office"]
    refused = office.run("retention", "run", REGISTERS, codes=(1,))
    check("give --yes" in refused.stderr, "without a terminal, a run needs --yes")
    check("cannot be lowered" in refused.stdout, "the preview warns that a floor is final")
    equal(scene.keys("office", REGISTERS, "floor_consent"), [], "a preview agrees to nothing")
    clock = scene.town.folder / "own-clock"
    clock.write_text(f"{int((scene.town.folder / 'clock').read_text()) - 86400:<20}")
    behind = subprocess.run([scene.town.bench.cli, "retention", "run", "--yes", "--profile",
                             office.home / "profile.json"], text=True, capture_output=True,
                            env=os.environ | {"CLOCK": str(clock)})
    check("but this machine's is" in behind.stderr, "a run refuses a ledger that is a day ahead")


def check_without_register(scene):
    manager = scene.roles["manager"]
    scene.tell("manager", ENERGY, "place_hold", who="member")
    report = scene.run("manager", "--yes")
    check(f"--uses registry.holds={HOLDS} --repair --effective {FIRST_DAY}"
          in waits(report, ENERGY), f"a run names the upgrade: {waits(report, ENERGY)}")
    check("where it is no custodian" in waits(report, ENERGY),
          "a placer that is no custodian of the register is told how to become one")
    equal(scene.keys("manager", ENERGY, "retention_floor"), [],
          "no floor rises in a contract that does not read the register")
    manager.run("retention", "lift", "member")


def check_floors_and_holds(scene):
    first = scene.run("city", "--yes", "--caregivers-checked")
    check("not in registry.holds" in waits(first, MANDATES),
          "another funder's hold in one contract stops the others, whatever is said of caregivers")
    equal(of(first, MANDATES)["floors"][0]["floor"], None, "no floor passes an unshared hold")
    equal(of(first, CARE)["floors"][0]["waits_for"], ["office"], "the run says who must agree")

    preview = scene.run("office", "--dry-run")
    equal((preview["holds_copied"], due(preview, CARE, "claim")), (1, 1),
          "a preview counts before the floor rises, without the held and the overpaid claim")
    check("forget_TABLE --dry-run" in notes(preview), "it says how to find an open case")
    check("stays behind --before 2029-06-01"
          in notes(scene.run("office", REGISTERS, "--dry-run", "--before=2029-06-01")),
          "a day that the period does not allow is not lowered silently")
    check("B-gone" in scene.mirrored_budgets(), "an officer's mirror has the old cases")
    equal(len(scene.keys("payer", CARE, "credit")), 3, "a preview deletes nothing")
    equal(scene.run("office", "--yes", "--keep-floors")["holds_copied"], 1,
          "the placer's run copies her hold into the register")
    equal(scene.keys("office", CARE, "retention_floor"), [], "--keep-floors raises none")
    scene.tell("office", CARE, "agree_floor", kind="cases", before=FLOOR)


def check_unread_rows(scene):
    """The payer reads no claim."""
    report = scene.run("payer", "--yes")
    check("t.recovery reads it" in waits(report, CARE), "a contract waits for its reader")
    scene.tell("office", RECOVERY, "agree_floor", kind="cases", before=FLOOR)
    scene.certify("payer", parties=[])
    report = scene.run("payer", "--yes", codes=(1,))
    equal((due(report, RECOVERY, "free"), due(report, CARE, "claim")), (1, 2),
          "a profile that reads nothing deletes all expired rows")
    equal(due(report, RECOVERY, "recovery"), 1,
          "a repaid recovery goes in the same run as the claim for which it has waited")
    check("does not read the rows of payer" in report["problems"][0]["text"],
          "but no file, since it cannot tell that their rows are gone")
    equal(len(scene.archived()), 3, "so the archive is whole")
    scene.certify("payer")

    report = scene.run("payer", "--yes")
    check("may be theirs" in waits(report, CARE),
          "an open claim that she cannot read is anybody's")
    check(scene.files_naming("late") != [], "so its client is not erased")
    equal(of(report, RECOVERY)["directories"][0]["people"], [],
          "nor is anybody erased from the list for recoveries while care needs her")
    scene.tell("city", HOLDS, "place", who="late")


def check_caregivers(scene):
    """The payer reads whom she has paid for, but no agreement."""
    def refusal(contract, who, *words):
        return scene.roles["payer"].run("directory", "forget", who, "--contract", contract, *words,
                                        codes=(1,)).stderr

    for contract in CARE, RECOVERY:
        check("held is under a legal hold" in refusal(contract, "bram", "--force"),
              f"a held client keeps her paid caregiver in {contract}")
    check("whose caregiver" in refusal(CARE, "els"), "anybody may be her unpaid caregiver")
    report = scene.run("payer", "--dry-run")
    check("whose caregiver" in waits(report, CARE), "so the run asks for the funders' word")
    equal(of(report, CARE)["directories"][0]["people"], [], "and erases nobody without it")


def check_files(scene):
    check_caregivers(scene)
    payer = scene.roles["payer"]
    (payer.home / "bank.csv").write_text(
        f"date;amount;name;text\n{scene.town.today};-1.05;MME SAVER NAME;Unknown\n")
    payer.run("bank", "import", CARE, "bank.csv", "--mapping=bank.yaml", codes=(1,))
    report = scene.run("payer", "--yes", "--caregivers-checked")
    [directory] = of(report, CARE)["directories"]
    check("your own spreadsheets" in notes(report), "the run says where else to delete them")
    equal(directory["listed_without_rows"], [], "the representative of a client has not left")
    equal(of(report, RECOVERY)["directories"][0]["listed_without_rows"], [],
          "nor have those who owe nothing, while the care contract needs them")
    equal(directory["people"], ["els", "gone", "saver"],
          "former people are erased, apart from one whom only the register holds, and her mentor")
    equal(of(report, RECOVERY)["directories"][0]["people"], ["gone", "saver"],
          "they leave the list for recoveries in the same run")
    equal(directory["still_named"], ["els", "saver"],
          "the report says whom the kept bank file and advice still name")
    equal(scene.mirrored_budgets(), ["B-held", "B-late"], "an officer's mirror follows")
    equal(scene.archived(), [("bank", "payer"), ("remittance", "bram")],
          "H2: the advice and the bank file of the held client's claim stay; the other advice goes")
    equal(len(scene.keys("bram", CARE, "bank_item")), 1, "H2: so does the order that paid it")
    equal(scene.files_naming("gone"), [], "E1: no file names the client who left")
    kept = (scene.directory / "bank-kept.json").read_text()
    equal(("Name held" in kept, "Name nobody" in kept), (True, True),
          "entries that were never booked stay")
    equal(([entry["name"] for entry in directory["doubtful_entries"]], "MME SAVER NAME" in kept),
          (["MME SAVER NAME"], True), "a later entry with an erased person's name is only listed")
    rejections = json.loads((scene.directory / "bank-rejections.json").read_text())["orders"]
    check(len(rejections) == 1 and "FORGOTTEN-1" not in rejections,
          "a rejection goes with its batch")
    scene.roles["payer"].run("directory", "verify", CARE)


def check_old_spreadsheet(scene):
    payer = scene.roles["payer"]
    (payer.home / "old.csv").write_text("party,name\ngone,Name gone\nsaver,Name saver\n")
    said = payer.run("directory", "store", CARE, "old.csv", "--merge", codes=(2,)).stderr
    check("gone was erased" in said and "saver was erased" in said, f"it is refused: {said}")
    equal(scene.files_naming("gone"), [], "an old file does not bring erased people back")
    check("gone" not in (scene.directory / "pruned.json").read_text(), "nor is her party kept")
    (payer.home / "old.csv").write_text("party,name\nsaver,Name saver\n")
    payer.run("directory", "store", CARE, "old.csv", "--merge", "--readmit")
    payer.run("directory", "store", CARE, "old.csv", "--merge")


def check_old_advice(scene):
    """One of its two claims has gone."""
    payer = scene.roles["payer"]
    [(batch, _)] = scene.keys("bram", CARE, "bank_item")
    payer.run("letter", "write", "remittance", CARE, batch, "--html=advice.html", "--lang=en")
    advice = (payer.home / "advice.html").read_text()
    check("no longer kept" in advice and "advances" not in advice,
          "an advice does not call a deleted claim an advance")


def plan_erasure(scene):
    office = scene.roles["office"]
    return office.lines("erasure", "new", "party", "gone", scene.roles["gone"].home / "gone.jsonl",
                        "--dry-run")[0]


def check_recalculation(scene):
    """A dry run shows no effects for a claim that only a hold keeps correctable."""
    scene.tell("office", REGISTERS, "appoint", who="founder", until="2030-12-31")
    [listed] = scene.roles["founder"].lines("care", "recalculate", CARE, "--as=founder",
                                            "--dry-run")
    equal((listed["judged"], listed["below_floor"]), (0, 1),
          "a held claim stops no recalculation, and counts like any from before the floor")
    check("A-held" not in json.dumps(listed), "the list does not name it")


def check_rest_of_the_year(scene):
    leader, follower = pty.openpty()
    os.write(leader, b"yes\n")
    asked = subprocess.run([scene.town.bench.cli, "retention", "run", "--profile", "profile.json"],
                           cwd=scene.roles["office"].home, stdin=follower, text=True,
                           capture_output=True)
    check("raised to " + FLOOR in asked.stdout, "a run goes on when it is confirmed on a terminal")
    check(scene.has_keys("gone"), "her party stays open while an agreement names her")
    report = scene.run("city", "--yes")
    equal((report["complete"], due(report, DOCUMENTS, "document")), (True, 2),
          "the second run of the last institution ends the year")
    equal(report["history"]["before"], str(scene.town.today - datetime.timedelta(400)),
          "it names the day for `history prune`")
    scene.council.run("history", "prune", "--before", report["history"]["before"], "--dry-run")


def check_late_hold(scene):
    """`late` was held after the floor had risen, and `held` before."""
    refused = scene.tell("office", CARE, "amend", id="B-late", amount="950 EUR", codes=(1,))
    check("before the retention floor" in refused.stdout, "a later hold reopens nothing")
    scene.tell("office", CARE, "amend", id="B-held", amount="950 EUR")


def check_parties(scene):
    """The payer has erased them, and another institution has registered them."""
    scene.tell("city", HOLDS, "place", who="gone")
    parties = scene.run("office", "--yes")["parties"]
    equal((parties["closed"], parties["in_doubt"]), ([], ["gone"]),
          "a held party stays open, although her rows are gone")
    scene.tell("city", HOLDS, "lift", who="gone")
    equal(scene.run("keeper", "--yes")["parties"]["closed"], ["gone"],
          "of all parties, only the one is closed whose rows have expired and who has no balance")
    equal([who for who in ("gone", "saver", "newcomer") if scene.has_keys(who)],
          ["saver", "newcomer"], "her keys are revoked")
    key = scene.town.folder / "again.key"
    scene.council.run("key", "new", "gone", "--out", key)
    scene.council.run("key", "add", "gone", "--key", f"{key}.pub", "--as", "social.officer")
    equal(scene.run("office", "--yes")["parties"]["closed"], [], "a reopened party stays open")
    check("officer's certificate" in notes(scene.run("city", "--yes")),
          "under strict reads, only an officer learns who has left")


def check_interrupted_sweep(scene):
    manager = scene.roles["manager"]
    for kind in "readings", "invoices":
        scene.tell("manager", ENERGY, "agree_floor", kind=kind, before="2028-01-01")
    check("does not read registry.holds" in waits(scene.run("manager", "--yes"), ENERGY)
          and scene.keys("manager", ENERGY, "interval"),
          "a contract that ignores the register keeps its expired rows")
    scene.council.run("proposal", "new", "upgrades", "community", "--uses", HOLDS, "--effective",
                      scene.town.today + datetime.timedelta(1))
    scene.go(scene.town.today + datetime.timedelta(1))

    def pages():
        rows = manager.lines("row", "list", ENERGY, "retention_sweep")
        return next(row["row"]["pages"] for row in rows if row["key"] == ["interval"])

    # An unfinished pass, wherever the signal happens to stop the next one.
    scene.tell("manager", ENERGY, "sweep_interval", kind="readings", before="2028-01-01",
               deletes=True, governed_from="0001-01-01", restart=True)
    stopped = manager.start(["retention", "run", "--yes"])
    harness.wait_for(lambda: pages() > 1 or stopped.poll() is not None, "the pass is resumed")
    stopped.kill()
    stopped.communicate()
    both = [manager.start(["retention", "run", "--yes"]) for _ in range(2)]
    for run in both:
        run.communicate()
    equal([run.returncode for run in both], [0, 0],
          "after a SIGKILL, two runs at once do no harm")
    equal(scene.keys("manager", ENERGY, "interval"), [],
          "H4: a sweep deletes the predecessor's readings without a repair")
    check(scene.run("manager", "--yes")["complete"], "and a further run finds nothing that waits")


def check_listed_people(scene):
    """The manager reads all rows that her list serves."""
    manager = scene.roles["manager"]
    scene.store("manager", ENERGY, ["member", "producer", "applicant"])
    scene.tell("grid", ENERGY, "metering", start="2030-01-07T00:00:00Z",
               made=[{"meter": "roof", "energy": "1 kWh"}],
               used=[{"meter": "flat", "energy": "1 kWh"}])
    scene.tell("city", HOLDS, "place", who="member")
    for year in 2031, 2032, 2033:
        scene.go(date(year, 1, 7))
    report = scene.run("manager", "--yes", "--remove-listed")
    equal([floor["floor"] for floor in of(report, ENERGY)["floors"]], ["2031-01-01"] * 2,
          "a community's two floors rise in one run")
    equal({one["table"]: one["in_part"] for one in of(report, ENERGY)["tables"] if one["in_part"]},
          {"interval": 1}, "a quarter-hour is reported of which only a held member's reading stays")
    check("only its archivists" in waits(report, ENERGY),
          "no file goes unless the register allows")
    scene.council.run("proposal", "new", "upgrades", "holds", "--effective", scene.town.today,
                      "--settings", scene.settings(name=HOLDS, parties={"archivist_3": "manager"}))
    [directory] = of(scene.run("manager", "--yes"), ENERGY)["directories"]
    equal((directory["people"], directory["listed_without_rows"]), ([], ["applicant"]),
          "a listed person without rows is only reported")
    [directory] = of(scene.run("manager", "--yes", "--remove-listed"), ENERGY)["directories"]
    equal(directory["people"], ["applicant"], "--remove-listed erases her, but not the members")
    manager.run("directory", "verify", ENERGY)


def main():
    args = town.option_parser(__doc__, level=None).parse_args()
    with town.founded(date(2027, 2, 3), args) as place:
        scene = Scene(place)
        check_hold_without_retention(scene)
        deploy_all(scene)
        deploy_older_texts(scene)
        place.keep_history(400)
        work_in_energy(scene)
        hand_over_energy(scene)
        work_in_care(scene)
        for year in 2028, 2029, 2030:
            scene.go(date(year, 1, 7))
        scene.store("payer", CARE, ["bram", "mum", "newcomer"])  # too recent to be erased
        scene.store("payer", CARE, ["bram", "mum"])
        erasure = plan_erasure(scene)
        check(erasure["erase"] != [], "a client has requests of her own")
        check_hidden_count(scene)
        check_guards(scene)
        check_without_register(scene)
        check_floors_and_holds(scene)
        check_older_texts(scene)
        check_unread_rows(scene)
        check_files(scene)
        equal(plan_erasure(scene), erasure, "they are still hers once her rows have gone")
        check_old_spreadsheet(scene)
        check_recalculation(scene)
        check_rest_of_the_year(scene)
        check_late_hold(scene)
        check_old_advice(scene)
        check_parties(scene)
        check_interrupted_sweep(scene)
        check_listed_people(scene)


if __name__ == "__main__":
    main()
