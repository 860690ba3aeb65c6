"""`care import caseload` and `directory store --merge`, for two funders with their own keys."""
import copy
import csv
import datetime
import hashlib
import json
import os
import runpy
import time

import care_scheme
import harness
from care_setup import ZONE
from harness import check, equal

DEMO = runpy.run_path(os.path.join(harness.ROOT, "apps", "care", "demo", "caseload.py"))
TODAY = datetime.datetime.now(ZONE).date()
REASON = ("--reason", "Decision 17")


def day(later):
    return (TODAY + datetime.timedelta(days=later)).isoformat()


def month(later):
    return DEMO["month"](TODAY, later).isoformat()


def before(first):
    return str(datetime.date.fromisoformat(first) - datetime.timedelta(1))


def row_with(rows, heading, value):
    return next(row for row in rows if row.get(heading) == value)


def other_rows(rows, row):
    """The rest of that row's case."""
    return [one for one in rows if one["Cliëntnummer"] == row["Cliëntnummer"] and one is not row]


class Funder:
    """A funder and her spreadsheet."""

    def __init__(self, bench, scheme, party, clients):
        self.bench, self.scheme, self.party = bench, scheme, party
        self.profile = scheme.profile(party)
        self.rows = DEMO["caseload"](TODAY, clients)
        self.path = os.path.join(bench.folder, party + ".csv")
        self.people = os.path.join(bench.folder, party + "-people.csv")

    def run(self, *options, rows=None, code=0):
        DEMO["write"](self.path, rows or self.rows)
        return self.bench.run("care", "import", "caseload", self.scheme.care, self.path, *options,
                              code=code, profile=self.profile)

    def load(self, *options, **more):
        return json.loads(self.run("--json", *options, **more).stdout)

    def table(self, contract, table):
        return {tuple(r["key"]): r["row"]
                for r in self.bench.lines("row", "list", contract, table, profile=self.profile)}

    def agreement(self, number):
        return self.table(self.scheme.agreements, "agreement")[(f"{self.party}.{number}",)]

    def mandates(self, number):
        return [row for row in self.table(self.scheme.mandates, "attestation").values()
                if row["agent"] == f"{self.party}.r{number}"]

    def balance(self, account, number):
        place = f"{self.scheme.care}/{account}[{self.party}.{number}]"
        return self.bench.json("account", "show", place, profile=self.profile)["amount"]


def changed(result):
    return {(change["id"], field["field"]): (field["old"], field["new"])
            for change in result["changes"] for field in change["fields"]}


def of_the_past(result):
    return {change["id"]: change["past"] for change in result["changes"] if "past" in change}


def digest_of_client(path, number):
    with open(path, encoding="utf-8-sig", newline="") as f:
        headings, *rows = csv.reader(f, delimiter=";")
    kept = [headings, *(row for row in rows if row[headings.index("Cliëntnummer")] == number)]
    text = "".join("\x1f".join(row).rstrip("\x1f") + "\x1e" for row in kept)
    return hashlib.sha256(text.encode()).hexdigest()


def representative_as_caregiver(north):
    row = row_with(north.rows, "Nummer vertegenwoordiger", "3010")
    row = row_with(north.rows, "Cliëntnummer", row["Cliëntnummer"]) | row
    same = row | {"Zorgverlenernummer": "7777", "Naam zorgverlener": row["Naam vertegenwoordiger"]}
    check(f"write id:{north.party}.r3010" in north.run(rows=[same], code=2).stderr,
          "a representative does not become a second party as the caregiver")


def recorded_representative_as_caregiver(north):
    represented = row_with(north.rows, "Nummer vertegenwoordiger", "3010")
    row = row_with(north.rows, "Cliëntnummer", represented["Cliëntnummer"])
    first_name, _, rest = represented["Naam vertegenwoordiger"].partition(" ")
    row = {heading: value for heading, value in row.items()
           if "ertegenwoordiger" not in heading and heading != "Relatie"}
    same = row | {"Zorgverlenernummer": "7777", "Overeenkomstnummer": "7777",
                  "Naam zorgverlener": f"{first_name[0]}. {rest}"}
    check(f"write id:{north.party}.r3010" in north.run(rows=[same], code=2).stderr,
          "nor does one whom only the ledger has, under her initial")


def first_import(north):
    bench, scheme = north.bench, north.scheme
    size = bench.size()
    tried = north.load("--dry-run")
    check(not os.path.exists(north.people), "a dry run writes no file")
    faulty = [north.rows[0] | {"Betaald tot en met": day(3)}, *north.rows[1:]]
    *_, error, closing = north.run(rows=faulty, code=2).stderr.splitlines()
    check(error.startswith(f"concordat: {north.path}:2:"),
          "a row that the contract would reject is named as an error")
    equal(closing, "concordat: nothing was sent", "the last line says what that means")
    equal(bench.size(), size, "neither has sent anything")

    requests = os.path.join(bench.folder, "requests.jsonl")
    north.run("--out", requests, rows=north.rows[:2])
    bench.run("request", "sign", requests, "--as", north.party, profile=north.profile)
    bench.run("submit", requests, profile=north.profile)
    began = time.monotonic()
    done = north.load()
    harness.note(f"{done['clients']} clients in {time.monotonic() - began:.1f} s and "
                 f"{done['requests']} requests")
    equal(done["new"]["budgets"], tried["clients"] - 2, "an import goes on after a part of it")
    equal(done["left"], tried["left"], "the totals are those of the dry run")
    equal(north.balance("avail", "b1001"), "8931.00 EUR", "what was spent is not available")
    equal(north.table(scheme.care, "budget")[(f"{north.party}.b1001",)]["before"], month(6),
          "a budget includes its last day")
    agreement = north.agreement("z1003-2")
    equal([agreement[field] for field in ("caregiver", "kind", "rate", "functions", "minutes")],
          [f"{north.party}.z4003", "formal", "43.00 EUR/h", ["guidance", "nursing"], 960],
          "an agreement in a further row is the client's")
    equal([m["type"] for m in north.mandates(3009) + north.mandates(3010)], ["parent"] * 2,
          "both parents are attested")

    with open(north.people.replace("-people", "-salts"), encoding="utf-8") as f:
        _, _, salt, digest = next(line for line in f if "z1003-2" in line).strip().split(";")
    seal = north.table(scheme.agreements, "document")[(f"{north.party}.z1003-2", 1)]["seal"]
    equal(hashlib.sha256(b"concordat/caseload/v2\n" + bytes.fromhex(salt + digest)).hexdigest(),
          seal, "the kept salt opens the seal")
    equal(digest, digest_of_client(north.path, "1003"), "with no other client's rows")

    size = bench.size()
    again = north.load()
    equal((again["requests"], again["changes"], bench.size()), (0, [], size),
          "again, nothing is sent")
    equal(north.load(rows=north.rows[:1])["events"], 0, "missing clients change nothing")


def changes(north):
    old = copy.deepcopy(north.rows)
    rows, party = north.rows, north.party
    rows[0] |= {"Budgetbedrag (€)": "12.000,00", "Al besteed (€)": "2.800,00",
                "Uurtarief (€)": "19,75"}
    rows[1]["Einddatum overeenkomst"] = day(-1)
    rows[2]["Overlijdensdatum"] = day(-2)
    rows.append(rows[3] | {"Ingangsdatum overeenkomst": month(-1), "Uurtarief (€)": "44,00"})
    row_with(rows, "Nummer vertegenwoordiger", "3009")["Vertegenwoordiger tot en met"] = day(-1)
    row_with(rows, "Nummer vertegenwoordiger", "3010")["Vertegenwoordiger tot en met"] = month(48)
    row_with(rows, "Overeenkomstnummer", "Z1004-1")["Ingangsdatum overeenkomst"] = month(-7)
    size = north.bench.size()
    always = "--from", month(-6)
    refused = north.load(*always, code=1)
    shown = changed(refused)
    equal(shown[f"{party}.z1001-1", "rate"], ("19.50 EUR/h", "19.75 EUR/h"), "a change is shown")
    paid = f"this reaches claimed or paid days from {month(-6)} to {before(month(-2))}"
    equal(of_the_past(refused), {f"{party}.b1001": paid, f"{party}.z1001-1": paid},
          "only the changes of paid days need a reason, and name those days")
    equal(north.bench.size(), size, "without a reason, nothing changes")

    check("care recalculate" in north.run(*REASON, *always).stdout, "the recalculation is named")
    equal(north.balance("avail", "b1001"), "9200.00 EUR", "amount and opening are amended")
    equal(north.table(north.scheme.agreements, "correction")[(f"{party}.z1001-1", 1)]["reason"],
          "", "the row of a corrected rate keeps no text")
    equal(north.agreement("z1002-1")["until"], day(-1), "an agreement is closed")
    equal(north.agreement("z1004-1")["from"], month(-7), "a first day is corrected")
    earlier = north.table(north.scheme.agreements, "earlier")
    equal({key: row["rate"] for key, row in earlier.items()},
          {(f"{party}.z1003-2", month(-6)): "43.00 EUR/h"}, "a later rate keeps the earlier one")
    equal(north.mandates(3009)[0]["state"], "revoked", "a mandate that has ended is revoked")
    equal(north.mandates(3010)[0]["until"], month(48), "another is prolonged")
    equal(north.table(north.scheme.mandates, "death")[(f"{party}.c1003",)]["day"], day(-2),
          "a death is noted")
    equal(north.load()["events"], 0, "the changed file is recorded in full")

    equal(set(of_the_past(north.load(*always, rows=old, code=1))),
          {f"{party}.{name}" for name in ("b1001", "z1001-1", "z1002-1", "z1003-2", "r3009")},
          "an older file does not undo an amendment, a correction, an end, a raise or a revocation")
    north.run(*REASON, rows=old[1:2])
    check("until" not in north.agreement("z1002-1"), "a reason opens an agreement again")
    rows[1] = old[1]

    check("number" in north.run(rows=[rows[0] | {"Wet": "Wmo"}], code=2).stderr.splitlines()[-2],
          "another law is refused with the remedy")
    refusal = north.run(rows=[rows[0] | {"Cliëntnummer": "77"}], code=2).stderr
    check("holder cannot change" in refusal, "so is another holder")
    refusal = north.run(*REASON, rows=[rows[0] | {"Naam cliënt": "Piet Post"}], code=2).stderr
    check("ANOTHER NAME" in refusal, "another name for a number stops the import, despite a reason")


def corrected_raises(north):
    base = row_with(north.rows, "Overeenkomstnummer", "Z1006-1")
    base["Uurtarief (€)"] = "20,00"
    name = f"{north.party}.z1006-1"

    def load(*raises, options=(), code=0):
        rows = [base, *(base | {"Ingangsdatum overeenkomst": day(since), "Uurtarief (€)": rate}
                        for since, rate in raises)]
        return north.load(*options, rows=rows + other_rows(north.rows, base), code=code)

    def recorded():
        rates = {key[1]: row["rate"] for key, row
                 in north.table(north.scheme.agreements, "earlier").items() if key[0] == name}
        newest = north.agreement("z1006-1")
        return [(since, rate[:2]) for since, rate in sorted(rates.items())][1:] + [
            (newest["from"], newest["rate"][:2])]

    always = *REASON, "--from", month(-6)
    load((-16, "21,00"), options=always)
    load((-24, "22,00"))
    equal(recorded(), [(day(-24), "22")], "a raise gets another rate and an earlier day")
    load((-8, "23,00"))
    equal(recorded(), [(day(-8), "23")], "or a later one")
    equal(changed(load((-24, "22,00"), code=1))[name, "first day"], (day(-8), day(-24)),
          "an older file is refused, and names the recorded wording")
    north.bench.run("submit", north.scheme.agreements, "enter_agreement", "--as", north.party, *(
        f"--arg={key}={value}" for key, value in dict(
            id=name, no=2, holder=f"{north.party}.c1006", caregiver="other", kind="formal",
            rate="30 EUR/h", functions='["guidance"]', top_up="false", since=day(-4),
            seal="ab" * 32).items()), profile=north.profile)
    check(name in of_the_past(load((-8, "23,00"), (-2, "24,00"), code=1)),
          "only with a reason does a row replace a wording that has its own document")
    load(options=always)
    equal(recorded(), [(day(-4), "20")], "--from gives all days the file's terms")
    equal(load()["changes"], [], "and nothing differs then")


def move(north, south):
    south.run()
    equal(south.agreement("z1001-1")["rate"], "19.50 EUR/h", "equal numbers of two funders differ")
    row = row_with(north.rows, "Cliëntnummer", "1005")
    last = DEMO["last_day"](TODAY, -1)
    leaves = row | {"Einddatum budget": last, "Verhuist naar": south.party}
    typo = {"Cliëntnummer": f"id:{north.party}.c1005", "Budgetnummer": "B9", "Wet": row["Wet"],
            "Ingangsdatum budget": month(0), "Einddatum budget": row["Einddatum budget"],
            "Budgetbedrag (€)": "1"}
    check("check the client's id" in south.run(rows=[typo], code=2).stderr,
          "another funder's client gets no budget without a referral")
    rows = [leaves, *other_rows(north.rows, row)]
    done = north.load(rows=rows)
    equal(north.load(rows=rows)["requests"], 0, "a move is sent once")
    [moved] = done["moves"]
    [agreement] = moved["agreements"]
    unknown = ("Naam", "Adres", "Postcode", "Woonplaats", "IBAN", "Al besteed", "Betaald")
    theirs = {heading: value for heading, value in row.items() if not heading.startswith(unknown)}
    theirs |= {"Cliëntnummer": "id:" + moved["client"],
               "Overeenkomstnummer": "id:" + agreement["id"],
               "Zorgverlenernummer": "id:" + agreement["caregiver"], "Budgetnummer": "B7",
               "Nummer vertegenwoordiger": f"id:{north.party}.r3010",
               "Vertegenwoordiger tot en met": month(48),
               "Ingangsdatum budget": month(0), "Ingangsdatum overeenkomst": month(0)}
    equal(south.load(rows=[theirs])["accepted"], 1,
          "the new funder grants a budget, and keeps the agreement and the mandate")
    equal(south.load(rows=[theirs])["requests"], 0, "its import can be repeated too")


def clients_without_budget(north, south):
    entries = {
        "agreement": {"Overeenkomstnummer": "T2", "Zorgverlenernummer": "5001",
                      "Formal/informal": "informal", "Uurtarief (€)": "20",
                      "Kinds of care": "guidance", "Ingangsdatum overeenkomst": month(0)},
        "representative": {"Nummer vertegenwoordiger": "77", "Relation": "parent",
                           "Vertegenwoordiger tot en met": month(12)},
        "death": {"Overlijdensdatum": day(-1)}}

    def run(number, cells, code):
        path = os.path.join(south.bench.folder, "entry.csv")
        row = {"Cliëntnummer": f"id:{north.party}.c{number}"} | cells
        with open(path, "w", encoding="utf-8") as f:
            f.writelines(";".join(line) + "\n" for line in (row, row.values()))
        return south.bench.run("care", "import", "caseload", south.scheme.care, path, "--dry-run",
                               "--json", *REASON, code=code, profile=south.profile)

    for what, cells in entries.items():
        refused = run(1004, cells, 2)
        check("no budget for this client" in refused.stdout + refused.stderr,
              f"another funder's client gets no {what}")
        equal(json.loads(run(1005, cells, 0).stdout)["events"], 1,
              f"one who has moved here gets her {what}, and no other event")


def move_within_paid_days(north, south):
    row = row_with(north.rows, "Cliëntnummer", "1006")
    paid = row["Betaald tot en met"]
    last = datetime.datetime.strptime(paid, "%d-%m-%Y").date() - datetime.timedelta(10)
    leaves = row | {"Einddatum budget": last, "Verhuist naar": south.party}
    done = north.load(*REASON, rows=[leaves, *other_rows(north.rows, row)])
    equal(done["moves"][0]["paid_through"], str(last + datetime.timedelta(10)),
          "a budget can end before the last day that it has paid, which the handover names")


def people(north, south):
    bench, scheme = north.bench, north.scheme
    folder = ("--directory", os.path.join(bench.folder, "directory"))
    payer = scheme.profile(scheme.payer)

    def store(funder, *options):
        return bench.json("directory", "store", scheme.care, funder.people, "--merge", *folder,
                          "--owner", scheme.payer, *options, profile=payer)

    def names(party, *options):
        return bench.json("directory", "list-names", scheme.care, *folder, "--reader", party,
                          *options, profile=scheme.profile(party))["names"]

    def sign_up(party):
        home = os.path.dirname(scheme.profile(party))
        key = os.path.join(home, party + ".key")
        bench.run("party", "write-profile", party, "--dir", home)
        bench.run("key", "new", party, "--out", key)
        bench.run("party", "add", party, "--key", key + ".pub", "--as", "ville.officer")

    with open(north.people, encoding="utf-8-sig") as f:
        equal(f.readline().strip().replace('"', "").split(";"),
              ["party", "name", "address", "postcode", "city", "visible to", "email", "iban"],
              "the people file has no care data")
    first = store(north)
    check(f"{north.party}.c1012" in [person["party"] for person in first["people"]],
          "it has kept the people whom later imports lacked")
    second = store(south)
    equal((second["count"], second["removed"]), (first["count"] + second["added"], 0),
          "a merge keeps the other funder's people")
    sharing = [one["parties"] for one in second["shared"]]
    check([f"{north.party}.z5001", f"{south.party}.z5001"] in sharing,
          "an account under two parties is reported")
    waiting = bench.run("directory", "list-waiting", scheme.care, *folder, profile=payer).stdout
    check(f"{south.party}.z5001" in waiting, "a merged account waits")
    equal(store(south)["requests"], 0, "merging again signs nothing")

    officer = scheme.officers(south.party)[0]
    seen = names(officer)
    equal([seen.get(f"{south.party}.{who}") for who in ("c1001", "z5001")],
          ["Marit Hendriks", "Joost Amrani"],
          "an officer sees clients and caregivers before any claim")
    equal({party for party in seen if party.startswith(north.party)},
          {f"{north.party}.c1005", f"{north.party}.z5005"}, "of another funder, only who has moved")
    equal(set(names(officer, "--search", "5001")), {f"{south.party}.z5001"}, "a number is found")
    equal(set(names(officer, "--search", "Joost Amrani")), {f"{south.party}.z5001"},
          "a search finds only her own funder's caregiver")
    client, caregiver, parent = (f"{north.party}.{who}" for who in ("c1005", "z5005", "r3010"))
    sign_up(client)
    sign_up(caregiver)
    equal(set(names(client)), {client, caregiver, parent, f"{north.party}.r3009"},
          "a client sees her caregiver and representatives, and nobody else")
    equal(set(names(caregiver)), {client, caregiver}, "a caregiver sees her client")
    for party, words in (scheme.payer, "ask her funder"), (north.party, "has a running care"):
        said = bench.run("directory", "forget", caregiver, "--contract", scheme.care, *folder,
                         "--owner", scheme.payer, "--force", "--out", f"{north.people}.{party}",
                         profile=scheme.profile(party), code=(0, 1)).stderr
        check(words in said, f"{party} is warned of a running agreement before an erasure")


def stored_names(north, south):
    options = ("--dry-run", "--directory", os.path.join(north.bench.folder, "directory"),
               "--people-out", os.path.join(north.bench.folder, "none.csv"))
    renamed = [south.rows[0] | {"Naam cliënt": "Piet Post"}]
    check("ANOTHER NAME, Marit Hendriks" in south.run(*options, rows=renamed, code=2).stderr,
          "without an earlier people file, the stored list reveals a number that is used again")
    client = f"{south.party}.c1001"
    equal(changed(south.load(*options, "--same-person", client, rows=renamed)),
          {(client, "name"): ("Marit Hendriks", "Piet Post")}, "--same-person confirms it")
    stranger = [{"Cliëntnummer": f"id:{north.party}.c1001", "Naam cliënt": "Piet Post"}]
    check("Hendriks" not in south.run(*options, rows=stranger).stderr,
          "naming another funder's client does not reveal her name")


def hours(north, rows, *options, code=0):
    """A dry run of the first funder's officer."""
    path = os.path.join(north.bench.folder, "hours.csv")
    with open(path, "w", encoding="utf-8") as f:
        f.write("Cliëntnummer;Naam cliënt;Naam zorgverlener;Datum;Uren;Zorgsoort\n")
        f.writelines(f"{row};{month(-1)};1;{north.agreement('z1001-1')['functions'][0]}\n"
                     for row in rows)
    return north.bench.run("care", "import", "hours", north.scheme.care, path, "--dry-run",
                           "--directory", os.path.join(north.bench.folder, "directory"),
                           *options, code=code,
                           profile=north.scheme.profile(north.scheme.officers(north.party)[0]))


def names_in_hours(north, south):
    output = hours(north, ["1001;M. Hendriks;Amrani"]).stdout
    check("Marit Hendriks, care by Joost Amrani" in output,
          "the first officer sees whose hours she enters")
    for row, name in ("1001;Cornelissen;", "Marit Hendriks"), ("1001;;Carla Claes", "Joost Amrani"):
        check(f"whose name is {name}" in hours(north, [row], code=2).stderr,
              f"a row with another name than {name} is refused")
    ours, theirs = f"{north.party}.c1001;;", f"{south.party}.c1001;;"
    output = hours(north, [theirs, ours, theirs, theirs]).stdout
    check("1 would be sent" in output, "of an agency's file, she enters her own funder's rows")
    check("left out: 3; lines 2, 4-5" in output, "and the others are named")
    refusal = hours(north, [f"{north.party}.c9999;;"], code=2).stderr
    check("of this name" in refusal, "a mistyped name of her own funder is still refused")


def enter_hours(north, scheme, days, *options):
    """An hour of care for client 1008 on each day, entered by that scheme's first officer."""
    path = os.path.join(north.bench.folder, "moved-hours.csv")
    with open(path, "w", encoding="utf-8") as f:
        f.write("Cliëntnummer;Datum;Uren\n" + "".join(f"1008;{one};1\n" for one in days))
    return north.bench.run("care", "import", "hours", scheme.care, path, "--received", month(0),
                           *options, profile=scheme.profile(scheme.officers(north.party)[0]))


def usual_file(north):
    """Imports and returns it, with budgets that are exhausted, have ended, and begin later."""
    exhausted = row_with(north.rows, "Cliëntnummer", "1007")
    exhausted["Al besteed (€)"] = exhausted["Budgetbedrag (€)"]
    added = [*DEMO["client_rows"](DEMO["month"](TODAY, -12), 30000, "Wlz"),
             {"Cliëntnummer": "1011", "Budgetnummer": "B2", "Wet": "Wlz", "Budgetbedrag (€)": "90",
              "Ingangsdatum budget": month(6), "Einddatum budget": DEMO["last_day"](TODAY, 17)}]
    north.run(*REASON, rows=[exhausted, row_with(north.rows, "Cliëntnummer", "1011"), *added])
    return north.rows + added


def usual_file_after_move(north, other, rows, first):
    def budgets():
        return [north.table(other.care, table) for table in ("budget", "opening")]

    was, path = budgets(), os.path.join(north.bench.folder, "usual.csv")
    without_spending = [row | {"Al besteed (€)": "", "Betaald tot en met": ""} for row in rows]
    for version, options, code in (rows, (), 1), (without_spending, REASON, 0):
        DEMO["write"](path, version)
        done = north.bench.json("care", "import", "caseload", other.care, path, *options,
                                code=code, profile=north.profile)
        equal(budgets(), was, "the usual file reopens no day, and brings back no budget")
    equal([one for one in done["changes"] if one["what"] == "budget"], [],
          "without its spending, no budget differs")
    eve = datetime.date.fromisoformat(first) - datetime.timedelta(1)
    said = enter_hours(north, other, [month(-2), eve, first], "--dry-run")
    check("total: 1:00 h" in said.stdout and "LEFT OUT" in said.stderr,
          "the new scheme pays the day of the move, and no earlier one")
    equal(was[1][(f"{north.party}.b31001",)]["paid_through"],
          str(DEMO["month"](TODAY, -6) - datetime.timedelta(1)), "nor one of an ended budget")


def new_budgets_after_move(north, other, first):
    """The moved Wlz budget of client 1009 is paid until the day before `first`."""
    path = os.path.join(north.bench.folder, "new.csv")
    eve = str(datetime.date.fromisoformat(first) - datetime.timedelta(1))
    moved = row_with(north.rows, "Budgetnummer", "B1009") | {"Al besteed (€)": "",
                                                             "Betaald tot en met": ""}
    new = {"Cliëntnummer": "1009", "Budgetnummer": "B3", "Wet": "Wlz", "Budgetbedrag (€)": "90",
           "Ingangsdatum budget": month(-2), "Einddatum budget": DEMO["last_day"](TODAY, 5)}
    rest = [row_with(north.rows, "Overeenkomstnummer", "Z1009-2")]
    wmo, ended = new | {"Wet": "Wmo"}, moved | {"Einddatum budget": DEMO["last_day"](TODAY, -3)}

    def load(*rows, options=()):
        """The exit code, and whether the paid day is named."""
        DEMO["write"](path, [*rows, *rest] if ended in rows else [moved, *rows, *rest])
        said = north.bench.run("care", "import", "caseload", other.care, path, *options,
                               code=(0, 1, 2), profile=north.profile)
        why = f"has paid for days of this one, through {eve}"
        return said.returncode, why in said.stdout + said.stderr

    def paid(through):
        return {"Al besteed (€)": "0", "Betaald tot en met": through}

    sent, needs_reason, refused = (0, False), (1, True), (2, True)
    tried = "--dry-run", *REASON
    equal(load(new, options=REASON), refused, "a new budget beside a paid one is refused")
    equal(load(wmo), needs_reason, "under another law, it needs a reason")
    equal(load(new | paid(eve), options=tried), sent, "its own paid day allows it")
    equal(load(new | paid(month(-2))), refused, "but no earlier one")
    equal(load(new | {"Ingangsdatum budget": first}, options=tried), sent,
          "a budget for later days needs none")
    equal(load(new, ended, options=tried), sent, "nor one that follows, which the contract bars")
    equal(load(wmo, ended, options=tried), sent, "or that replaces it under another law")
    equal(load(new, wmo | {"Budgetnummer": "B4"}, ended), needs_reason, "only one of two follows")
    stranger = {"Cliëntnummer": "8"}
    equal(load(new | stranger | paid(eve), wmo | stranger | {"Budgetnummer": "B4"}), needs_reason,
          "budgets that arrive together are compared too")
    check((f"{north.party}.b3",) not in north.table(other.care, "budget"),
          "no refused file grants one")


def export(north):
    """Into a second scheme of the same funder in the middle of a month, and out of it again."""
    bench, first = north.bench, DEMO["month"](TODAY, -1).replace(day=16).isoformat()
    rows = usual_file(north)
    enter_hours(north, north.scheme, [month(-2)])
    other = care_scheme.Scheme(bench, "city", funders=())
    other.settings["funders"][north.party] = {"officers": {"city.o1": care_scheme.OFFICERS_UNTIL}}
    other.settings["rates"] = north.scheme.settings["rates"]
    other.apply()
    other.apply(profile=north.profile)

    def write(care, name, since=first, code=0, options=("--end-budgets",)):
        path = os.path.join(bench.folder, name)
        return path, bench.run("care", "export", "caseload", care, path, "--from", since, "--json",
                               *options, code=code, profile=north.profile)

    check("paid twice" in write(north.scheme.care, "early.csv", month(-12), 2)[1].stderr,
          "days that are paid are not exported")
    path, said = write(north.scheme.care, "export.csv", code=1, options=())
    check("--end-budgets" in said.stderr and not os.path.exists(path),
          "no file is written while both schemes would pay")
    officer = north.scheme.profile(north.scheme.officers(north.party)[0])
    check("the funder's own profile" in bench.run(
        "care", "export", "caseload", north.scheme.care, path, "--from", first, "--dry-run",
        "--as", north.party, profile=officer).stdout, "an officer is told what her file may lack")
    path, said = write(north.scheme.care, "export.csv")
    written = json.loads(said.stdout)
    done = bench.json("care", "import", "caseload", other.care, path, profile=north.profile)
    totals = "clients", "budgets", "agreements", "representatives", "left"
    equal([done[one] for one in totals], [written[one] for one in totals], "all of it is imported")
    check(written["representatives"] > 0, "with representatives")
    check("hidden" not in str(written["left_out"]), "none of which is hidden from the funder")
    terms = "holder", "caregiver", "kind", "rate", "functions", "minutes", "top_up", "until"
    old = north.table(north.scheme.agreements, "agreement")
    for key, new in north.table(other.agreements, "agreement").items():
        equal([new.get(one) for one in terms], [old[key].get(one) for one in terms],
              f"{key[0]} has its terms")
    usual_file_after_move(north, other, rows, first)
    new_budgets_after_move(north, other, first)
    for number in "b1001", "b1007", "b1008":
        place = f"{other.care}/avail[{north.party}.{number}]"
        equal(bench.json("account", "show", place, profile=north.profile)["amount"],
              north.balance("avail", number), f"{number} has what was left")
    check("exists" in write(other.care, "export.csv", code=2)[1].stderr, "no file is replaced")
    equal(json.loads(write(north.scheme.care, "ended.csv", options=())[1].stdout)["running"], 0,
          "the old scheme pays for no later day")
    north.run(*REASON, rows=rows)  # the later stories need its budgets

    write(other.care, "again.csv", month(2))
    said = bench.run("care", "export", "caseload", other.care, path + ".check.csv", "--from",
                     month(2), profile=north.profile)
    check(f"No budget of {north.party} runs on or after {month(2)}" in said.stdout
          and "warning" not in said.stderr,
          "it ends all budgets, also one that begins later")
    earlier = json.loads(write(other.care, "earlier.csv", options=["--dry-run"])[1].stdout)
    equal(earlier["running"], written["running"] - 1, "the others still pay for earlier days")


def typed_over_terms(north):
    """Client 1008 has a claim for the month before the last."""
    row, name = row_with(north.rows, "Cliëntnummer", "1008"), f"{north.party}.z1008-1"
    size = north.bench.size()
    for cells in {"Uurtarief (€)": "21,50"}, {"Zorgverlenernummer": "5999"}:
        check("give --from" in north.run(*REASON, rows=[row | cells], code=2).stderr,
              f"while a past month is open, the import asks from which day {cells} applies")
    renumbered = row | {"Overeenkomstnummer": "Z1008-9"}
    refusal = north.run(*REASON, f"--ended={name}={month(-7)}", rows=[renumbered], code=2).stderr
    check("could be paid twice" in refusal, "claimed days get no second agreement number")
    equal(list(of_the_past(north.load(rows=[row, renumbered], code=1))), [f"{north.party}.z1008-9"],
          "beside the first, it needs a reason")
    row |= {"Al besteed (€)": row["Budgetbedrag (€)"], "Betaald tot en met": before(month(-1))}
    equal(north.load(*REASON, rows=[row])["changes"], [], "a running 'Paid through' is no opening")
    equal(north.bench.size(), size, "none of this has recorded anything")

    enter_hours(north, north.scheme, [month(-1)])
    old = dict(row)
    rate = north.agreement("z1008-1")["rate"]
    row["Uurtarief (€)"] = "21,50"
    north.run(rows=[row])
    equal(north.agreement("z1008-1")["from"], month(0), "a rate applies from the first open day")
    equal(north.table(north.scheme.agreements, "earlier")[name, month(-6)]["rate"], rate,
          "and earlier days keep theirs")
    equal(north.load("--from", month(-6), rows=[row])["events"], 0, "that row is then as recorded")
    check(name in of_the_past(north.load(rows=[old], code=1)), "the older file needs a reason")
    row["Uurtarief (€)"] = "22,00"
    north.run("--from", month(1), rows=[row])
    north.run(rows=[row, row | {"Uurtarief (€)": "23,00", "Ingangsdatum overeenkomst": month(2)}])
    earlier = north.table(north.scheme.agreements, "earlier")
    equal([(since, one["rate"]) for (key, since), one in sorted(earlier.items()) if key == name],
          [(month(-6), rate), (month(0), "21.50 EUR/h"), (month(1), "22.00 EUR/h")],
          "later rates need no reason, and leave the earlier ones")


def typed_over_numbers(north):
    [row] = DEMO["client_rows"](TODAY, 1002, "Wlz")[:1]
    row |= DEMO["representative"](TODAY, 3050, "bewindvoerder")
    row |= {"Al besteed (€)": "", "Betaald tot en met": "", "Overlijdensdatum": ""}
    north.run(rows=[row])
    for cells, number, last in (
            (DEMO["representative"](TODAY, 3051, "bewindvoerder"), "r3050", day(-1)),
            ({"Budgetnummer": "B2003-2", "Budgetbedrag (€)": "9000,00"}, "b2003", month(-7)),
            (DEMO["agreement"](TODAY, 1003, False, 2000, 20), "z2003-1", day(-1))):
        row |= cells
        answer = f"--ended {north.party}.{number}="
        check(answer in north.run(*REASON, rows=[row], code=2).stderr,
              f"the import asks when {number} ended")
        if "Budgetnummer" in cells:
            check("keep its number" in north.run(*(answer + day(-1)).split(), rows=[row],
                                                 code=2).stderr, "both may not pay for a day")
        north.run(*(answer + last).split(), rows=[row])
        equal(north.load(rows=[row])["events"], 0, "and asks only once")
    equal([m["state"] for m in north.mandates(3050) + north.mandates(3051)], ["revoked", "active"],
          "the replaced administrator loses her mandate")
    equal([north.balance("avail", one) for one in ("b2003", "b2003-2")],
          ["0.00 EUR", "9000.00 EUR"], "a revised grant replaces the old one")
    equal(north.agreement("z2003-1")["until"], day(-1), "the former caregiver's agreement ends")
    following = {"Budgetnummer": "B2003-3", "Ingangsdatum budget": month(6),
                 "Einddatum budget": before(month(18))}
    row |= following
    equal(north.load(rows=[row])["accepted"], 1, "next year's budget needs no answer")

    north.run(rows=[row | {"Overlijdensdatum": day(-2)}])
    north.run(rows=[row], code=1)
    north.run(*REASON, rows=[row])
    check((f"{north.party}.c2003",) not in north.table(north.scheme.mandates, "death"),
          "with a reason, an emptied cell withdraws a death")


def mandate_periods(north):
    def load(*spans, code=0):
        rows = [{"Cliëntnummer": "1012", "Nummer vertegenwoordiger": "3099", "Relatie": "mentor",
                 "Vertegenwoordiger vanaf": "" if first is None else day(first),
                 "Vertegenwoordiger tot en met": day(last)} for first, last in spans]
        return north.run(*REASON, rows=rows + other_rows(north.rows, rows[0]), code=code).stderr

    def has_periods(spans, text):
        equal(sorted((m["from"], m["until"]) for m in north.mandates(3099)
                     if m["state"] == "active"),
              [(day(first), day(last)) for first, last in spans], text)

    load((-5, 60))
    check("first day is not changed" in load((10, 60), code=1), "another first day is named")
    check(f"to {day(60)} stays" in load((100, 200)), "so is a period that the file lacks")
    has_periods([(0, 60), (100, 200)], "a gap stays one")
    load((-5, 80))
    has_periods([(0, 80), (100, 200)], "a row changes only its own period")
    check("spans two" in load((-5, 150), code=1), "a row over two periods is left out")
    has_periods([(0, 80), (100, 200)], "and cuts neither")
    for _ in range(2):
        check("stays" not in load((-5, 80), (81, 99), (100, 220)),
              "a file may have several periods, as an export does")
        has_periods([(0, 80), (81, 99), (100, 200), (201, 220)],
                    "each row changes its own, once, also one that has not begun")
    load((None, 30))
    has_periods([(0, 30)], "a last day alone ends all her mandates")


def report_of_another(north, south):
    words = "care", "report", north.scheme.care, "--as", north.party
    check("owes the payer" in north.bench.run(*words, profile=north.profile).stdout,
          "a funder gets its report")
    check("reads no figures" in north.bench.run(*words, profile=south.profile, code=1).stderr,
          "a profile that cannot read them is not told that it owes nothing")


def merger(north, south):
    bench, scheme = north.bench, north.scheme
    board = scheme.settings["board"]
    bench.run("submit", scheme.registers, "merge_funders", f"--arg=who={south.party}",
              f"--arg=followed_by={north.party}", "--as", board, profile=scheme.profile(board))
    step = f"{scheme.agreements} end_entitlement"
    check(step in str(scheme.apply("--dry-run")["next"]), "`care apply` names what a merger leaves")
    check("after a merger" in hours(north, ["1001;;"], f"--funder={south.party}", code=2).stderr,
          "and an import of hours does not deny the agreement")
    bench.run("submit", scheme.agreements, "end_entitlement", "--arg=type=approval of agreements",
              f"--arg=who={south.party}", f"--arg=since={datetime.datetime.now(ZONE).date()}",
              f"--arg=followed_by={north.party}", "--as", board, profile=scheme.profile(board))
    check(step not in str(scheme.apply("--dry-run")["next"]), "until the successor is named")
    check("several funders" in hours(north, ["1001;;"], code=2).stderr,
          "after a merger, hours under a number that both have are refused")
    theirs = f"--funder={south.party}"
    check(f"{south.party}.z1001-1/" in hours(north, ["1001;;"], theirs).stdout,
          "--funder says whose they are")
    check("give --funder" in north.run("--dry-run", rows=south.rows, code=2).stderr,
          "the former funder's caseload does not change the successor's clients")
    equal(north.load("--dry-run", theirs, rows=south.rows)["changes"], [],
          "with --funder, it is as recorded")
    row = row_with(north.rows, "Cliëntnummer", "1012")
    equal(north.load("--dry-run", rows=[row, *other_rows(north.rows, row)])["events"], 0,
          "unique numbers need no option")
    check("give --funder" in north.run(rows=[row | {"Budgetnummer": "B99"}], code=2).stderr,
          "but a new one does")
    refusal = south.run(code=2).stderr
    check("as the successor" in refusal, "a merged funder is told who imports now")
    check(any("do not follow a merger" in text for text in scheme.apply("--dry-run")["warnings"]),
          "`care apply` names the step for the register of holds")


def main(bench, args):
    """A caseload is imported, changed, imported again, and passed to another funder."""
    bench.up(options=["--zone", "Europe/Amsterdam"])
    scheme = care_scheme.create(bench, funders=("north", "south"))
    north = Funder(bench, scheme, scheme.funders[0], args.clients)
    south = Funder(bench, scheme, scheme.funders[1], 2)
    representative_as_caregiver(north)
    first_import(north)
    recorded_representative_as_caregiver(north)
    changes(north)
    corrected_raises(north)
    export(north)
    typed_over_terms(north)
    typed_over_numbers(north)
    move(north, south)
    clients_without_budget(north, south)
    people(north, south)
    stored_names(north, south)
    names_in_hours(north, south)
    move_within_paid_days(north, south)
    mandate_periods(north)
    report_of_another(north, south)
    merger(north, south)


if __name__ == "__main__":
    harness.main(main, clients=12)
