"""Edits of single people: at once, unsigned, before uploads, in member lists, and erased."""
import csv
import datetime
import io
import json
import random
import shutil
import sqlite3
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

import harness
import play_bank
from bank_desk import OWN, SOLAR, deploy_community
from directory_office import Office, sign
from harness import check, equal

CLUB, NEW, CHECKER = "solar.club", "solar.new", "audit"


def words(cells: dict[str, str], option: str = "--set") -> list[str]:
    return [word for column, value in cells.items() for word in (option, f"{column}={value}")]


def edit(office: Office, party: str, *options: object, code: int = 0, of: str = SOLAR,
         **cells: str) -> Any:
    done = office.run("directory", "edit", of, party, *words(cells), *options, "--json", code=code)
    return json.loads(done.stdout) if done.stdout else done.stderr


def begin(office: Office, party: str, *options: object, **cells: str) -> list[bytes]:
    """As a browser does: stores the edit, and returns what is to be signed."""
    edit(office, party, *options, "--out", path := Path(office.desk.path("edit.jsonl")), **cells)
    return path.read_bytes().splitlines()


def show(office: Office, party: str, *options: str, code: int = 0, of: str = SOLAR) -> Any:
    return office.json("directory", "show", of, party, *options, code=code)


def download(office: Office, of: str = SOLAR) -> bytes:
    with tempfile.TemporaryDirectory(dir=office.bench.folder) as folder:
        office.bench.run("directory", "check", of, str(office.directory / of / f"{OWN}.csv"),
                         "--copy-to", folder)
        return Path(folder, f"{OWN}.csv").read_bytes()


def rows(content: bytes) -> list[dict[str, str]]:
    text = content.decode("utf-8-sig")
    return list(csv.DictReader(io.StringIO(text), delimiter=";" if '";' in text else ","))


def unregistered(office: Office) -> None:
    edit(office, "home", "--new", name="First One")
    equal(office.names(OWN)["names"], {"home": "First One"}, "an edit can begin a list")
    office.store("--overwrite", "--same-person=home")
    before = office.files()
    edit(office, "home", "--dry-run", city="Millau")
    equal(office.files(), before, "a dry run stores nothing")
    edit(office, "home", city="Millau", street="Flat 2\\n4 rue Basse")
    equal([path.suffix for path, content in office.files().items() if before.get(path) != content],
          [".changes"], "an edit rewrites neither the file nor the index")
    equal(show(office, "home")["fields"]["street"], "Flat 2\n4 rue Basse", "and counts at once")
    equal(edit(office, "home", "--was", "city=Rodez", city="Albi", code=1),
          {"party": "home", "column": "city", "current": "Millau"}, "a stale value is refused")
    for column, value in (("iban", "DE00123"), ("language", "xx"), ("name", ""),
                          ("signed", "1/2/3"), ("signed", "0026-12-01"),
                          ("email", "no-at"), ("country", "Atlantis")):
        equal(edit(office, "home", code=2, **{column: value})["column"], column,
              f"an invalid {column} is named")
    for cells in {"address": "1 Ring, Wien"}, {"street": "2 Gasse", "city": "Graz"}:
        edit(office, "home", **cells)
        equal({column: value for column, value in show(office, "home")["fields"].items()
               if column in ("address", "street", "city")}, cells,
              "an address in the other form replaces the whole one")
    check("not in the list" in edit(office, "mistyped", city="Albi", code=1), "--new is needed")
    check("already" in edit(office, "home", "--new", name="Other", code=1), "and replaces nobody")
    shared = edit(office, "roof", iban=office.desk.ibans["home"])["shared"]
    equal(sorted(shared[0]["parties"]), ["home", "roof"], "a shared account is reported")
    edit(office, "roof", iban=(iban := play_bank.iban("DE", 77)))
    equal(office.paid()["roof"], iban, "an edited account is paid")
    office.stored.write_bytes(office.file.read_bytes())
    equal(office.paid()["roof"], iban, "the edit outlasts a file that an operator puts back")
    office.store("--overwrite")
    edit(office, "roof", holder="First Holder")
    office.store(file=office.variant(download(office)))
    edit(office, "roof", iban=iban, holder="Second Holder")
    office.store()
    equal(office.paid()["roof"], iban, "a sheet with another holder does not restore the old IBAN")
    office.store("--overwrite")
    equal(download(office), office.file.read_bytes(), "--overwrite leaves only the file")


def merged_address(office: Office) -> None:
    def merge(street: str) -> list[str | None]:
        sheet = f"party,name,street,postcode,city\nhome,Holder home,{street},,Millau\n"
        office.store("--merge", file=office.variant(sheet.encode()))
        fields = show(office, "home")["fields"]
        return [fields.get(column) for column in ("street", "postcode", "city", "country")]

    merge("1 rue Haute")
    edit(office, "home", postcode="12100")
    equal(merge("1 rue Haute"), ["1 rue Haute", "12100", "Millau", None],
          "merging the same address again keeps the postcode that an edit has added")
    edit(office, "home", street="2 Gasse", postcode="8010", city="Graz", country="AT")
    equal(merge("1 rue Haute"), ["2 Gasse", "8010", "Graz", "AT"], "and all of an edited move")
    equal(merge("3 rue Neuve"), ["3 rue Neuve", None, "Millau", None],
          "a new address replaces the whole one")
    office.store("--overwrite")


def propose(office: Office, prefix: str) -> str:
    return str(office.json("directory", "propose-party", SOLAR, "--prefix", prefix)["party"])


def numbers(office: Office) -> None:
    def add(name: str) -> str:
        for _ in range(4):
            party = propose(office, "p")
            if office.run("directory", "edit", SOLAR, party, "--new", "--set", f"name={name}",
                          code=(0, 1)).returncode == 0:
                return party
        raise AssertionError(f"{name} got no number")

    with ThreadPoolExecutor(4) as pool:
        parties = sorted(pool.map(add, (f"Nora {letter}" for letter in "ABCD")))
    equal(parties, ["p1", "p2", "p3", "p4"], "four who add at once get four numbers")
    check("admitted" not in edit(office, "p4", "--remove"), "she has no meter to warn of")
    for party in parties:
        office.run("directory", "forget", party, "--contract", SOLAR)
    check(not office.holds(b"Nora", b"nora"), "erasure leaves no trace of added people")
    equal(propose(office, "p"), "p5", "and their numbers are not used again")


def first_edit(office: Office) -> None:
    """A community that has no file yet."""
    deploy_community(office.bench, NEW)
    first, second = f"{NEW}.m1", f"{NEW}.m2"
    begin(office, first, "--new", of=NEW, name="Never Signed", meter="AT100")
    requests = begin(office, first, "--new", of=NEW, name="Ida",
                     iban=play_bank.iban("DE", 81))
    equal(len(requests), 1, "one request registers the list, also after an unsigned attempt")
    sign(office, requests)
    edit(office, second, "--new", of=NEW, name="Max", iban=play_bank.iban("DE", 82))
    equal([show(office, party, of=NEW)["account"]["state"] for party in (first, second)],
          ["payable", "waiting"], "the first load ends with the first person")
    for meter in "AT101", "AT110":
        edit(office, first, of=NEW, meter=meter)
    edit(office, first, "--remove-meter", of=NEW, meter="AT110")
    equal(show(office, first, "--meters", of=NEW)["meters"], [{"meter": "AT101"}],
          "she has neither a removed meter, nor that of the unsigned attempt")
    office.run("directory", "verify", NEW)


def signing(office: Office) -> None:
    def seen_by_roof() -> str:
        return str(office.names("roof")["names"]["bakery"])

    edit(office, "bakery", "--set", "visible to=everybody", "--set", "account holder=Roux")
    never = begin(office, "bakery", name="Never Signed")
    first, second = begin(office, "home", city="Albi"), begin(office, "roof", city="Rodez")
    sign(office, second + first)
    edit(office, "home")
    equal([show(office, party)["fields"]["city"] for party in ("home", "roof")], ["Albi", "Rodez"],
          "edits can be signed in any order")
    equal((seen_by_roof(), b"Never" in download(office)), ("Holder bakery", False),
          "one that is not signed counts nowhere")
    sign(office, begin(office, "bakery", email="b@example.org"))
    sign(office, never, code=1)
    edit(office, "bakery", "--was", "name=Holder bakery", name="Signed Later")
    equal((seen_by_roof(), show(office, "bakery")["fields"]["email"]),
          ("Signed Later", "b@example.org"), "the later of two edits of a person can be repeated")
    late = begin(office, "bakery", name="During Upload")
    office.store()
    sign(office, late)
    equal(office.verify()["unsigned"], [], "verify finishes an edit whose browser was closed")
    equal(seen_by_roof(), "During Upload", "also one that was signed after an upload")
    equal([[field["field"] for field in version["fields"]]
           for version in show(office, "bakery")["versions"][:3]], [["name"], ["name"], ["email"]],
          "her versions are the signed ones")


def accounts(office: Office) -> None:
    backup, old = office.files(), office.desk.ibans["roof"]
    edit(office, "roof", iban=(iban := play_bank.iban("DE", 78)))
    account = show(office, "roof")["account"]
    equal((account["state"], account["old_iban"]), ("waiting", old), "an edited account waits")
    check("roof" not in office.paid(), "and is left out of bank files")
    due = office.json("bank", "list-due", SOLAR)["pay"]
    equal((due["blocked"], due["blocked_sum"]), (1, due["left_sum"]), "and is reported as blocked")
    office.run("directory", "confirm", SOLAR, "roof", "--iban", iban, by=CHECKER)
    equal(office.paid()["roof"], iban, "until the checker confirms it")
    edit(office, "home", street="Later 3")
    edit(office, "late", "--new", name="Added Later")
    office.restore(backup)
    restored(office, old, iban)


def unusable_rows(office: Office) -> None:
    """Each value is valid by itself."""
    taken = show(office, "home")["fields"]["mandate"]
    iban, far = play_bank.iban("DE", 79), datetime.date.today() + datetime.timedelta(3650)
    before = office.files()
    for cause, account, mandate, signed in [
            ("needs the day on which it was signed", iban, "M-79", ""),
            ("more than a year ahead", iban, "M-79", str(far)),
            ("home has this mandate reference", iban, taken.lower(), "2020-01-15"),
            ("city and country", play_bank.iban("CH", 79), "", "")]:
        check(cause in edit(office, "nina", "--new", code=2, name="Nina", iban=account,
                            mandate=mandate, signed=signed), f"a form refuses: {cause}")
        row = f"nina,Nina,{account},{mandate},{signed},\r\n".encode()
        check(cause in office.refusal(office.variant(office.file.read_bytes() + row), code=2),
              "and so does an upload")
    check(office.files() == before, "nothing was stored")


def restored(office: Office, old: str, iban: str) -> None:
    """The folder lacks the account of roof, the street of home, and all of late."""
    check("are lost" in office.export(code=1).stderr, "a backup from before the edits pays nobody")
    equal({one["party"]: one["concerns"] for one in office.verify(code=1)["problems"]},
          {"roof": "account", "home": "details", "late": "all"}, "verify says what is lost")
    person = show(office, "roof", code=1)
    equal((person["fields"]["iban"], "account_changed" in person["lost"]), (old, True),
          "show gives her last known row, and when the account changed")
    equal(edit(office, "late", name="Added Later")["requests"], 1, "a lost salt needs a signature")
    edit(office, "late", "--remove")
    sheet = office.variant(download(office))
    check("--revert-account" in office.refusal(sheet, code=1), "an upload revives no old account")
    for option in "--revert-account", "--lost":
        changes = office.store(option, "--dry-run", file=sheet)["changes"]
        equal([(one["party"], one["account"], one["lost"], one["fields"]) for one in changes],
              [("roof", True, True, []), ("home", False, True, [])],
              f"except with {option}, which compares with the last known rows")
    check(edit(office, "roof", code=1, name="Renamed")["needs_revert_account"], "nor does an edit")
    check(edit(office, "roof", "--revert-account", "--dry-run", iban=old)["changes"][0]["account"],
          "unless it asks for that")
    equal([edit(office, "roof", iban=iban)["requests"],
           edit(office, "home", street="Later 3")["requests"]], [0, 0],
          "the lost values need no signature")
    equal((office.verify()["unsigned"], office.paid()["roof"]), ([], iban),
          "and her confirmed account is paid at once")


def uploads(office: Office) -> None:
    edit(office, "newcomer", "--new", name="Nina Neu")
    report = office.store()
    equal((report["changes"], sorted(kept["party"] for kept in report["kept"])),
          ([], ["bakery", "home", "newcomer", "roof"]), "an old sheet undoes no edit")
    equal(office.store("--merge")["changes"], [], "nor does it with --merge")
    equal(office.store()["changes"], [], "nor a second time")
    clash = office.variant(office.file.read_bytes() + b"newcomer,Otto Other,,,,\r\n")
    check("somebody else was added" in office.refusal(clash, code=2), "two people never mix")
    report = office.store(file=office.variant(download(office)))
    equal((report["changes"], "kept" in report), ([], False), "a download has all edits")
    edit(office, "home", city="Secretville")
    begin(office, "home", city="Unsignedville")
    done = office.run("directory", "forget", "home", "--contract", SOLAR, "--force")
    check("running meter" in done.stderr, "erasing an active member gives a warning")
    check(not office.holds(b"Secretville", b"Unsignedville", b"Albi", b"Holder home"),
          "erasure leaves no trace of edits")
    check("erased" in edit(office, "home", "--new", name="Back", code=1), "and is not undone")


def model(office: Office, seed: int) -> None:
    """A clerk edits, and a colleague uploads a sheet that she downloaded at some time."""
    draw, base = random.Random(seed), rows(download(office))
    expected: dict[str, str] = {}
    sheet = download(office)
    for step in range(40):
        party, action = f"q{draw.randrange(4)}", draw.randrange(8)
        if action == 0:
            sheet = download(office)
        elif action == 1:
            report = office.store("--remove-missing", file=office.variant(sheet))
            equal(report["changes"], [], f"seed {seed}, step {step}: an upload changes nothing")
        elif action == 2:
            begin(office, party, *([] if party in expected else ["--new"]), name=f"Unsigned {step}")
        elif action == 3 and party in expected:
            edit(office, party, "--remove")
            del expected[party]
        else:
            options = [] if party in expected else ["--new"]
            expected[party] = f"Name {step}"
            sign(office, begin(office, party, *options, name=expected[party]))
            edit(office, party)
    listed = {row["party"]: row["name"] for row in rows(download(office))[len(base):]}
    equal(listed, expected, f"seed {seed}: the list has exactly the signed edits")
    for selection in [], ["--search", "name"]:
        names = office.json("directory", "list-names", SOLAR, "--reader", OWN, *selection)["names"]
        equal({party: name for party, name in names.items() if party[0] == "q"}, expected,
              "and so have the names")
    equal(office.verify()["people"], len(base) + len(expected), "and the ledger")


def absorbed(office: Office) -> None:
    """Hundreds of edits would take too long, so one person gets the versions of them all."""
    edit(office, "roof", city="Before")
    changes = office.stored.with_suffix(".changes")
    with closing(sqlite3.connect(changes)) as db, db:
        db.execute("CREATE TEMP TABLE one AS SELECT * FROM person WHERE party = 'roof' LIMIT 1")
        for version in range(-1000, 0):
            db.execute("UPDATE one SET version = ?, line = 0, abandoned = 1", (version,))
            db.execute("INSERT INTO person SELECT * FROM one")
    full = changes.read_bytes()
    sign(office, begin(office, "bakery", city="After"))
    check(len(changes.read_bytes()) < len(full) / 2, "a full file of edits moves into the index")
    changes.write_bytes(full)
    edit(office, "bakery")
    equal([row["city"] for row in rows(download(office)) if row["party"] in ("bakery", "roof")],
          ["After", "Before"], "a crash before it is emptied loses nothing")


def member_list(office: Office) -> None:
    deploy_community(office.bench, CLUB)
    sheet = Path(office.desk.path("members.csv"))
    sheet.write_text("Mitgliedsnummer;Vorname;Name;Straße;Nr;Zählpunkt;Preis;Farbe\n"
                     "organiser;;Club;;;;;\n1;Ida;Alt;Weg;3;AT001;;rot\n"
                     "1;Ida;Alt;Weg;3;AT002;0,10;blau\n2;Max;Bleibt;Ring;9;AT003;;grün\n", "utf-8")
    office.json("community", "import", "members", CLUB, sheet)
    edit(office, f"{CLUB}.m1", of=CLUB, name="Ida Neu", street="Gasse 5")
    edit(office, OWN, of=CLUB, email="club@example.org")
    added = edit(office, f"{CLUB}.m3", "--new", of=CLUB, name="Eva", meter="AT004")
    edit(office, added["party"], of=CLUB, meter="AT005", price="0.12")
    table = [["organiser", "", "Club", "", "", "", "", "", "club@example.org"],
             ["1", "", "Ida Neu", "Gasse 5", "", "AT001", "", "rot", ""],
             ["1", "", "Ida Neu", "Gasse 5", "", "AT002", "0,10", "blau", ""],
             ["2", "Max", "Bleibt", "Ring", "9", "AT003", "", "grün", ""],
             ["3", "", "Eva", "", "", "AT004", "", "", ""],
             ["3", "", "", "", "", "AT005", "0.12", "", ""]]
    equal([list(row.values()) for row in rows(download(office, CLUB))], table,
          "a member list keeps its rows and columns")
    for spelling in "AT004", "at004", "AT 004", "AT-004":
        check("has the meter" in office.run("directory", "edit", CLUB, f"{CLUB}.m2", "--set",
                                            f"meter={spelling}", code=1).stderr,
              f"a meter has one holder, also as {spelling}")
    check("member numbers" in edit(office, "eva", "--new", of=CLUB, name="Eva", code=2),
          "and a member has a number")
    report = office.json("community", "import", "members", CLUB, sheet)["directory"]
    equal((report["changes"], [list(row.values()) for row in rows(download(office, CLUB))]),
          ([], table), "importing the old member list keeps the edits")
    equal(show(office, added["party"], "--meters", of=CLUB)["meters"],
          [{"meter": "AT004"}, {"meter": "AT005", "price": "0.12"}], "show finds her meters")
    office.json("community", "import", "members", CLUB, office.variant(download(office, CLUB)))
    edit(office, added["party"], of=CLUB, meter="AT006")
    readings = office.variant(b"meter,start,kWh\nAT006,2026-07-01T10:00:00+02:00,0.5\n"
                              b"AT006,2026-07-01T10:15:00+02:00,0.5\n")
    done = office.bench.run("community", "import", "readings", CLUB, str(readings), "--dry-run",
                            "--points", str(office.directory / CLUB / f"{OWN}.csv"), "--json",
                            profile=office.profiles[OWN], code=(0, 1, 2))
    check(added["party"] in done.stdout + done.stderr, "--points knows an added meter")
    meters_change_hands(office)


def meters_change_hands(office: Office) -> None:
    def held() -> list[list[str]]:
        table = [list(row.values()) for row in rows(download(office, CLUB))]
        return [[row[0], row[2], row[5]] for row in table if row[0] in ("1", "2")]

    ida, max_ = f"{CLUB}.m1", f"{CLUB}.m2"
    edit(office, max_, "--set", "last day=2026-08-31", of=CLUB, meter="AT003")
    edit(office, ida, of=CLUB, meter="AT003", since="2026-08-31", code=1)
    edit(office, ida, of=CLUB, meter="AT003", since="2026-09-01")
    check("last day" in show(office, ida, "--meters", of=CLUB)["meter_columns"],
          "show names the list's columns")
    before = office.variant(download(office, CLUB))
    for party, meter in (ida, "AT001"), (ida, "AT002"), (max_, "AT003"):
        edit(office, party, "--remove-meter", of=CLUB, meter=meter)
    left = [["2", "Bleibt", ""], ["1", "Ida Neu", "AT003"]]
    equal(held(), left, "a removed meter's row goes, and her name stays")
    office.json("directory", "store", CLUB, before)
    equal(held(), left, "an older file does not bring it back")
    edit(office, max_, of=CLUB, meter="AT003", since="2026-01-01", code=1)
    edit(office, max_, of=CLUB, meter="AT001")
    equal(held()[0], ["2", "Bleibt", "AT001"], "another member can have it")


def meter_returns(office: Office) -> None:
    """It then has a row for each span."""
    def store(*spans: str) -> None:
        sheet = "member number;name;meter;since;last day\norganiser;Club;;;\n" + "".join(
            f"2;Max;AT003;{span}\n" for span in spans)
        office.json("directory", "store", CLUB, office.variant(sheet.encode()), "--remove-missing",
                    *["--overwrite"] * (len(spans) == 1))

    def leave(day: str) -> None:
        edit(office, max_, "--set", f"last day={day}", "--was", "last day=", of=CLUB, meter="AT003")

    def last_days() -> list[str | None]:
        return [row.get("last day") for row in show(office, max_, "--meters", of=CLUB)["meters"]]

    max_ = f"{CLUB}.m2"
    store("2026-01-01;")
    leave("2026-03-31")
    store("2026-01-01;2026-03-31", "2026-09-01;")
    equal(last_days(), ["2026-03-31", None], "an edited last day does not end a later span")
    leave("2026-10-31")
    store("2026-01-01;2026-03-31", "2026-09-01;")
    equal(last_days(), ["2026-03-31", "2026-10-31"], "an edit of the last span stays in it")


def main(bench: Any, _args: object) -> None:
    bench.up(3, 3000, options=["--directory"])
    office = Office(bench)
    office.enrol("roof", CHECKER)
    office.desk.day += datetime.timedelta(20)
    office.desk.next_day()
    unregistered(office)
    merged_address(office)
    numbers(office)
    shutil.rmtree(office.directory)
    office.store("--checker", CHECKER)
    unusable_rows(office)
    signing(office)
    accounts(office)
    uploads(office)
    model(office, seed=1)
    absorbed(office)
    member_list(office)
    meter_returns(office)
    first_edit(office)


if __name__ == "__main__":
    harness.main(main)
