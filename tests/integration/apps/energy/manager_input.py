"""What a community's manager types and imports, with nothing but her own key, on a ledger where
another institution serves another community."""
import datetime
import json
from pathlib import Path

import contract_versions
import harness
import meter_files
import play_bank
from harness import check, equal
from reading_gaps import excuse_all

OFFICE, HILL, MILL = "hill.office", "solar.hill", "solar.mill"
MEMBERS = "meter;price\nida.berg;\nhill.c02;\nhill.p01;0.12 EUR/kWh\n"

# At any time at least one of the two zones has another day than the ledger.
CLUB = f'''rules 1
contract hill.club version 1 effective 2026-01-01
"A club"
measure EUR to 0.01
measure Wh to 0.001
party office = "{OFFICE}"
record Part {{ fee: EUR }}
table member [who: party] {{ fee: EUR }}
on west(who: party, fee: EUR) signed by office dated day(now, "-12:00") {{
  clause 1 "Joining"
  set member[who] = {{ fee: fee }}
}}
on east(who: party, fee: EUR, energy?: Wh, parts?: list<Part, max 2>) signed by office
    dated day(now, "+14:00") {{
  clause 2 "Joining"
  set member[who] = {{ fee: fee }}
}}
'''
SIBLING = f'''rules 1
contract hill.rota version 1 effective 2026-01-01
"A rota of the community's members"
party office = "{OFFICE}"
uses member [meter: party] {{ since: date }} from {HILL}
party doctor = "pmo.roquefort"
table turn [who: party] {{ inside: bool }}
table excused [who: party] {{ ill: bool }}
on excuse(ill: party) signed by doctor dated day(now, "Europe/Paris") {{
  clause 2 "The office does not read this"
  set excused[ill] = {{ ill: true }}
}}
on enrol(who: party) signed by office dated day(now, "Europe/Paris") {{
  clause 1 "Enrolling"
  set turn[who] = {{ inside: who in member }}
}}
'''


class Town:
    def __init__(self, bench):
        self.bench, self.folder = bench, Path(bench.folder)
        self.month = meter_files.Files(bench.folder).month
        self.profile = self.person(OFFICE, "social.officer")
        self.grid = bench.role("enedis")
        meter_files.deploy(bench, "released/0.6/solar", "solar.vale", self.month)
        meter_files.deploy(bench, "released/0.6/solar", HILL, self.month,
                           **{"pmo.roquefort": OFFICE})
        for text in (CLUB, SIBLING):
            bench.run("contract", "deploy", self.write("own.rules", text))
        self.admit(HILL, MEMBERS)
        contract_versions.deploy(bench, "community", name=MILL, effective=str(self.month),
                                 parties={"organiser": OFFICE})
        self.admit(MILL, "owner;meter;price\nmill.ida;mill.c01;\nmill.bo;mill.c02;\n"
                   "mill.cy;mill.p01;0.12 EUR/kWh\n")

    def person(self, party, officer):
        home = self.folder / party
        self.bench.run("party", "write-profile", party, "--dir", str(home))
        self.bench.run("key", "new", party, "--out", f"{home}/{party}.key")
        self.bench.run("party", "add", party, "--key", f"{home}/{party}.key.pub", "--as", officer)
        return f"{home}/profile.json"

    def write(self, name, text):
        (self.folder / name).write_text(text, "utf-8")
        return str(self.folder / name)

    def run(self, *words, profile=None, code=0):
        return self.bench.run(*words, profile=profile or self.profile, code=code)

    def admit(self, contract, text, *more, **how):
        return self.run("community", "import", "members", contract, self.write("list.csv", text),
                        "--json", *more, **how)

    def readings(self, heading, day=0, signer="enedis", contract=HILL, **how):
        rows = [f"{self.month + datetime.timedelta(day)}T10:{q:02}:00Z" + ";2" * heading.count(";")
                for q in (0, 15, 30, 45)]
        return self.run("community", "import", "readings", contract,
                        self.write("r.csv", "\n".join([heading, *rows, ""])),
                        "--as", signer, "--unit", "kWh", "--plausible",
                        "--json", **{"profile": self.grid, **how})


def readings(town):
    heading = "Start;ida.berg;hill.c02;hill.p01"
    done = town.readings(heading + ";c99", code=1)
    check(json.loads(done.stdout)["stopped"] and "c99" in done.stderr, "an unknown meter: exit 1")
    check("begins on" in town.readings(heading, -3, code=1).stderr, "a day too early: exit 1")
    done = town.readings(heading, signer=OFFICE, profile=town.profile, code=1)
    check("signed by enedis" in done.stderr, "the wrong signer: exit 1")
    equal(json.loads(town.readings(heading).stdout)["readings"], 12, "admitted names are meters")


def allocation(town):
    """1 kWh is shared between consumers of 1 and 2 kWh."""
    days = [town.month + datetime.timedelta(n) for n in (3, 4)]

    def run(first, second, surplus, *more, **how):
        path = town.write("eda.csv", (
            "MeteringpointID;mill.c01;mill.c01;mill.c02;mill.c02;mill.p01;mill.p01\n"
            f"Energy direction{';CONSUMPTION' * 4}{';GENERATION' * 2}\n"
            f"Metercode{';Gesamtverbrauch;Eigendeckung' * 2};Restüberschuss;"
            "Gesamte gemeinschaftliche Erzeugung\n"
            f"{days[0]} 23:45;1;0.333;2;0.667;0;1\n"
            f"{days[1]} 00:00;1;{first};2;{second};{surplus};1\n"))
        done = town.run("community", "import", "readings", MILL, path,
                        "--json", "--reason=Late days", *more, profile=town.grid, **how)
        return json.loads(done.stdout).get("allocation"), done.stderr

    check(run(0.333, "", 0, "--dry-run")[0]["agrees"], "rounding and blanks are no difference")
    found, said = run(0.5, 0.5, 0, "--dry-run", code=2)
    equal([(m["member"], m["operator_wh"], m["contract_wh"], m["days"]) for m in found["members"]],
          [("mill.c01", 833, 667, [str(days[1])]), ("mill.c02", 1167, 1333, [str(days[1])])],
          "members differ although the totals agree")
    check(f"0.833 kWh, the contract 0.667 kWh; they differ on {days[1]}" in said, "both figures")
    found, _ = run(0.333, 0.667, 0.4, "--dry-run", code=2)
    check([m["operator_wh"] for m in found["members"]] == [1600], "a surplus is not allocated")
    check("--ignore-allocation" in run(0.5, 0.5, 0, "--as", "enedis", code=2)[1],
          "an import asks whose shares are billed")
    check(run(0.5, 0.5, 0, "--as", "enedis", "--ignore-allocation")[0] is None,
          "the contract's can be kept")


def bank_files(town):
    town.readings("Start;mill.c01;mill.c02;mill.p01", contract=MILL)
    town.run("community", "close", MILL, f"{town.month:%Y-%m}", *excuse_all(town.run, MILL))
    people = town.write("people.csv", (
        "Mitglied;Vorname;Name;Straße;Nr.;Ort;Land;IBAN;Mandat;Mandatsdatum;Gläubiger-ID\n"
        f"{OFFICE};;Hill eG;Markt;1;Au;DE;{play_bank.iban('FR', 1)};;;DE98ZZZ09999999999\n"
        f"mill.ida;Ida;Berg;Am Bach;4;Chur;CH;CH9300762011623852957;M-1;{town.month};\n"))
    bill = town.run("invoice", "write", MILL, f"{town.month:%Y-%m}", "--member", "mill.ida",
                    "--json")
    due = json.loads(bill.stdout)["bought"][0]["due"]
    export = ["bank", "export", MILL, "--only", "collect", "--json", "--out",
              str(town.folder), "--due"]
    store = ["directory", "store", MILL, people]
    text = Path(people).read_text("utf-8")
    town.write("people.csv", text.replace("Am Bach", "Am\0Bach"))
    check("control character" in town.run(*store, code=2).stderr,
          "a NUL must not cut an address short")
    town.write("people.csv", text.replace("-ID\n", "-ID;Hobby\n").replace(";\n", ";;a\0b\n"))
    town.run(*store)
    early = str(datetime.date.today() + datetime.timedelta(7))
    report = json.loads(town.run(*export, early).stdout)
    equal((report["batches"], [(one["cause"], one["payable"]) for one in report["left"]
                               if one["who"] == "mill.ida"]),
          ([], [("later", due)]), "she is not debited before the announced day, which is named")
    done = town.run(*export, due)
    check("warning" not in done.stderr, "a debit on the due date gets no warning")
    xml = Path(json.loads(done.stdout)["batches"][0]["file"]).read_text()
    check("<Nm>Ida Berg<" in xml and ">Am Bach 4<" in xml, "the bank gets name and street in full")
    check("--edition 2019" in town.run(*export, due, "--edition", "2009").stderr,
          "an unstructured address gets a warning")


def names(town):
    def taken(*words, **how):
        return json.loads(town.admit(*words, **how).stdout)["taken"]

    town.admit("solar.vale", "meter;price\nc01;\np01;0.1 EUR/kWh\n",
               profile=town.bench.role("pmo.roquefort"))
    refused = town.admit(HILL, "meter;price\nhill.p02;\n", code=2)
    check("produces" in refused.stdout + refused.stderr, "a prefixed producer needs its price")
    household = town.person("otto", "ville.officer")
    longer = MEMBERS + "C01;\nc0;\notto;\np01;0.1 EUR/kWh\n"
    town.bench.run("submit", "hill.rota", "excuse", "--as", "pmo.roquefort", "--arg", "ill=otto")
    equal(taken("hill.rota", "who\notto\n", code=1), ["otto"],
          "a table that the office may not read does not change the answer")
    height = town.bench.facts()["height"]
    requests = town.folder / "requests"
    for more in ([], ["--dry-run"], ["--out", str(requests)]):
        equal(taken(HILL, longer, *more, code=1), ["c01", "otto", "p01"], f"it stops {more[:1]}")
    said = town.admit(HILL, longer, "--same-person", "otto", code=1).stderr
    check("list.csv:5: the name c01" in said and "otto" not in said, "each name is confirmed alone")
    check("vale" not in said, "the other contract is not revealed")
    many = "meter\n" + "".join(f"{n:x>64}\n" for n in range(130)) + "c01\n"
    equal(taken(HILL, many, code=1), ["c01"], "a long list is checked to its end")
    check(town.bench.facts()["height"] == height and not requests.exists(), "nothing was sent")
    done = town.admit(HILL, longer, *[f"--same-person={n}" for n in ("c01", "otto", "p01")])
    equal(json.loads(done.stdout)["admitted"], 4, "confirmed names are admitted")
    done = town.admit(HILL, longer.replace("0.1 EUR", "0.2 EUR"))
    equal(json.loads(done.stdout)["admitted"], 1, "a new price needs no second confirmation")
    check(taken("hill.rota", "who\nida.berg\nc01\nhill.c09\n") == taken(HILL, "meter\nhill.c09\n")
          == [], "linked contracts share their members")
    for name in ("lea", "noor"):
        town.person(name, "social.officer")
    done = town.admit(HILL, "meter\nlea\n")
    check(json.loads(done.stdout)["admitted"] == 1 and "already registered lea" in done.stderr,
          "a party of the office's own institution is admitted, with a warning")
    town.run("submit", "hill.club", "west", "--as", OFFICE, "--arg=who=noor", "--arg=fee=1 EUR")
    check(taken(HILL, "meter\nnoor\n", code=1) == ["noor"], "unless another contract uses it")
    club = ["hill.club", "who;fee\nida.berg;1\n", "--event", "west"]
    equal(taken(*club, code=1), ["ida.berg"], "a common office alone is no link")
    check("OTHERS_DATA" in town.admit(*club, "--dry-run", profile=household, code=1).stderr,
          "a household cannot check names")


def legal_dates(town):
    args = ["--arg", "who=club.a", "--arg", "fee=1 EUR"]
    both = ["hill.club", "west", "--as", OFFICE, *args, "--and", "hill.club.east", *args]
    later = datetime.date.today() + datetime.timedelta(9)
    for words in (["submit"], ["submit", "--dry-run"],
                  ["submit", "--dry-run", "--time", f"{later}T03:00:00Z"]):
        equal(town.run(*words, *both, code=(0, 1)).returncode, 0, f"{words} dates each event")
    for event in ("west", "east"):
        done = town.admit("hill.club", f"who;fee\nclub.{event};1\n", "--event", event)
        equal(json.loads(done.stdout)["admitted"], 1, f"an import dates the event {event}")


def thousands(town):
    def said(command, *args, code=2):
        return town.run(*command.split(), "hill.club", "east", "--as", OFFICE, "--arg",
                        "who=club.b", *[f"--arg={a}" for a in args], code=code).stderr

    check("or else 2.50 EUR" in said("submit", "fee=2.500 EUR"), "three decimals are refused")
    check("or else 3.00 EUR" in said("submit --dry-run", "fee=1 EUR",
                                     'parts=[{"fee":"3.000 EUR"}]'),
          "also within a list")
    equal(said("submit", "fee=2.50 EUR", "energy=2.500 kWh", code=0), "", "not for a finer measure")
    events = town.write("e.jsonl", '\n{"args":{"who":"club.b","fee":"4.100 EUR"}}\n')
    done = town.run("submit", "hill.club", "east", "--as", OFFICE, "--events", events, code=2)
    check(f"{events}:2: " in done.stderr and "thousands" in done.stderr, "a file's line is named")
    done = town.admit("hill.club", "who;fee\nclub.c;1.200\n", "--event", "east", code=2)
    check("list.csv:2: '1.200'" in done.stderr and "--decimal" in done.stderr,
          "a list's is refused")


def main(bench, args):
    """Input that could be read as something else."""
    del args
    bench.up(3, election_ms=3000)
    town = Town(bench)
    for part in (readings, bank_files, allocation, names, legal_dates, thousands):
        part(town)


if __name__ == "__main__":
    harness.main(main)
