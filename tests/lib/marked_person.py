"""A person with a marked value in every column of two lists, and in unbooked bank entries. Her
export must have each value. After her erasure it is gone, or the command says where it is."""
import base64
import csv
import datetime
import json
import shutil
import zipfile
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import openpyxl  # type: ignore[import]

import harness
import play_bank
from bank_desk import OWN, SOLAR, admit
from directory_office import Office
from gateways import Gateway
from harness import check, equal
from invoice_office import sign_in

HER, NAME = f"{SOLAR}.m7", "Samira de Vries"
COINS, BOARD, GRID = "money.cigalon", "association.board", "enedis"
BANK = "bank.cooperative"
OWN_IBAN, JOINT_IBAN, UNLISTED_IBAN, NAMESAKE_IBAN = (play_bank.iban("NL", n) for n in range(4))
ORIGIN = f"""rules 1
contract solar.origin version 1 effective 2020-01-01
measure Wh to 0.001
party organiser = "{OWN}"
account origin [who: party]: Wh
on supply(who: party) signed by organiser dated day(now, "UTC") {{
  clause 1 "A member gets a certificate of origin"
  issue 1000 Wh into origin[who]
}}
"""

# Her rows in the community's workbook, one for each meter. Her husband shares the account.
METER_ROWS: list[dict[str, Any]] = [
    {"Member number": 7, "Name": NAME, "IBAN": JOINT_IBAN, "Meter": "09000000000417",
     "Born": datetime.date(1961, 3, 4), "Remarks": "mark of the house"},
    {"Member number": 7, "Meter": "09000000000418", "Remarks": "mark of the barn"}]
EDITED_METER = "09000000000419"
OWN_PAYMENT_ID = "REFUND-DEVRIES"

# Her row in the currency's list: every known column, then unknown, repeated and blank headings.
COIN_CELLS = [
    ("party", HER), ("name", NAME), ("iban", OWN_IBAN), ("bic", "MARKNL2A"),
    ("email", "mark@example.org"), ("signed", "2019-02-17"), ("country", "NL"), ("language", "nl"),
    ("creditor", "DE98ZZZ09999999999"),
    *((heading, f"mark-{n}-") for n, heading in enumerate([
        "address", "street", "postcode", "city", "vat", "register", "note", "visible to", "mandate",
        "account holder", "e-invoice address", "service code", "order number", "late penalty",
        "recovery fee", "early payment discount", "phone", "remarks", "remarks", ""]))]


def store_members(office: Office) -> None:
    book, headings = openpyxl.Workbook(), list(METER_ROWS[0])
    book.active.append(headings)
    for row in [{"Member number": "organiser", "Name": "Office", "IBAN": office.desk.ibans[OWN]},
                METER_ROWS[0],
                {"Member number": 8, "Name": "Joop Bakker", "IBAN": JOINT_IBAN,
                 "Meter": "09000000000555", "Remarks": "his own remark"},
                METER_ROWS[1]]:
        book.active.append([row.get(heading) for heading in headings])
    book.save(path := Path(office.desk.path("marked.xlsx")))
    office.store("--remove-missing", file=path)
    office.run("directory", "edit", SOLAR, HER, "--set", f"meter={EDITED_METER}")


def store_currency(office: Office) -> None:
    office.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/local.rules")
    office.enrol(BOARD, BANK)  # under strict reads, a profile must read as the board
    with open(office.desk.path("coins.csv"), "w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows(zip(*COIN_CELLS))
    office.run("directory", "store", COINS, file.name, "--owner", BOARD, by=BOARD)


def keep_entries(office: Office) -> dict[str, str]:
    """Returns the reference of each entry, by its text."""
    bank, day = office.desk.bank, office.desk.day
    entries = [bank.pay(day, 101, OWN_IBAN, "to her account in the other list"),
               bank.pay(day, 102, JOINT_IBAN, "to the joint account"),
               bank.receive(day, 103, UNLISTED_IBAN, "from a third account", "DE VRIES SAMIRA"),
               bank.receive(day, 104, NAMESAKE_IBAN, "from a namesake", NAME),
               bank.receive(day, 105, play_bank.iban("NL", 5), f"for {NAME}", "Paul Roux"),
               bank.receive(day, 106, play_bank.iban("NL", 6), "from a stranger", "Ada Bos"),
               bank.receive(day, 107, play_bank.iban("NL", 7), "with her in its id", "Paul Roux")]
    entries[0].payments[0].id = OWN_PAYMENT_ID
    entries[-1].payments[0].id = "SDEVRIES0127"
    office.run("bank", "import", SOLAR, office.desk.statement(), code=1)
    return {entry.payments[0].text: entry.ref for entry in entries}


def marks() -> set[str]:
    """Without the values that are too short to search for, or that others have too."""
    values = [*(value for row in METER_ROWS for value in row.values()), EDITED_METER,
              OWN_PAYMENT_ID, *(value for _, value in COIN_CELLS)]
    return {str(value) for value in values if len(str(value)) > 2} - {HER, JOINT_IBAN}


def export_in_web_ui(office: Office) -> str:
    bench = office.bench
    keys: Any = SimpleNamespace(home=Path(bench.lab.folder))
    with Gateway(bench, profile=bench.lab.profile, desk=bench.cli, pages="none",
                 directory=str(office.directory)) as gateway:
        headers = {"content-type": "application/json", **sign_in(keys, gateway, HER)}
        reply = gateway.ask("POST", "/desk/party-export", headers, "{}").json()
    return base64.b64decode(reply["files"][0]["content"]).decode()


def check_export(office: Office) -> None:
    out = Path(office.desk.path("marked.jsonl"))
    office.run("party", "export", "--no-access-log", "--out", out, by=HER)
    for way, text in ("command", out.read_text("utf-8")), ("web UI", export_in_web_ui(office)):
        lines = [json.loads(line) for line in text.splitlines()]
        equal({mark for mark in marks() if mark not in text}, set(),
              f"the {way} exports every column of every list")
        check("his own remark" not in text, "and no other person's row")
        equal([line["text"] for line in lines if line["type"] == "bank_entry"],
              ["to her account in the other list"], "and only the entry that is certainly hers")
        check("bank_entries" in [line["what"] for line in lines if line["type"] == "not_included"],
              "it says that others may be hers")


def stored_marks(folder: Path) -> set[str]:
    contents = [path.read_bytes() for path in folder.rglob("*") if path.is_file()]
    for path in filter(zipfile.is_zipfile, folder.glob("*.csv")):
        with zipfile.ZipFile(path) as workbook:
            contents += map(workbook.read, workbook.namelist())
    return {mark for mark in marks() if any(mark.encode() in content for content in contents)}


def check_balances_stop_erasure(office: Office) -> None:
    def submit(party: str, event: str, **args: str) -> None:
        office.bench.run("submit", COINS, event, "--as", party,
                         *(f"--arg={name}={value}" for name, value in args.items()),
                         profile=office.profiles[party])

    def refusal(by: str = BOARD) -> str:
        return str(office.run("directory", "forget", HER, "--contract", COINS, "--owner", BOARD,
                              by=by, code=1).stderr)

    submit(BOARD, "admit", who=HER, kind="private")
    submit(BANK, "buy", ref="1", who=HER, paid="84 EUR")
    check("84.00 CIG" in refusal(), "coins stop her erasure")
    check(f"does not read as {BOARD}" in refusal(by=OWN), "also if the profile cannot read them")
    submit(BANK, "own_funds", ref="2", amount="100 EUR")
    submit(BOARD, "give_voucher", who=HER, category="food", amount="12 EUR")
    check("12.00 CIG" in refusal(), "and so does a voucher, which has a further key")


def check_energy_stops_nothing(office: Office) -> None:
    """Her total never returns to zero."""
    rules = Path(office.desk.path("origin.rules"))
    rules.write_text(ORIGIN, "utf-8")
    office.bench.run("contract", "deploy", str(rules))
    office.run("directory", "store", "solar.origin",
               office.variant(f"party,name\n{HER},{NAME}\n".encode()))
    office.bench.run("submit", "solar.origin", "supply", "--as", OWN, f"--arg=who={HER}")
    total = office.bench.json("account", "show", f"solar.origin/origin[{HER}]")
    check(int(total["quanta"]) > 0, "she has received energy")
    office.run("directory", "forget", HER, "--contract", "solar.origin")


def check_other_owner(office: Office) -> None:
    """The grid operator has a list of its own, and may not read her wallet."""
    admit(office.desk, HER)
    office.profiles[GRID] = office.bench.role(GRID)
    office.run("directory", "store", SOLAR, office.variant(f"party,name\n{HER},{NAME}\n".encode()),
               by=GRID)
    done = office.run("directory", "forget", HER, "--contract", SOLAR, "--json", by=GRID)
    equal([one["owner"] for one in json.loads(done.stdout)["remains"]["lists"]], [BOARD, OWN],
          "other owners' lists are named too")
    check(f"{GRID} may not read all of wallet" in done.stderr,
          "an owner that has no right to her wallet is told that it was not checked")


def check_erasure(office: Office, refs: dict[str, str]) -> None:
    before = office.files()
    said = office.run("directory", "forget", HER, "--contract", SOLAR).stdout
    check(f"directory forget {HER} --contract {COINS} --owner {BOARD}" in said,
          "the erasure names the other list")
    equal({text for text, ref in refs.items() if ref not in said}, {"from a stranger"},
          "and each bank entry that may be hers")
    check(office.holds(NAMESAKE_IBAN.encode()) and office.holds(b"to the joint account"),
          "it erases none that may be somebody else's")
    office.restore(before)

    remains = office.json("directory", "forget", HER, "--contract", COINS, "--owner", BOARD,
                          "--force", by=BOARD)["remains"]
    equal(remains["lists"], [{"contract": SOLAR, "owner": OWN}], "in either order")
    equal({entry["ref"] for entry in remains["bank_entries"]},
          set(refs.values()) - {refs["from a stranger"]}, "also in another contract's folder")
    equal(stored_marks(office.directory / COINS), set(), "that list has lost every value")
    equal(office.json("directory", "forget", HER, "--contract", SOLAR)["remains"]["lists"], [],
          "no list is left")
    office.run("bank", "import", SOLAR,
               *(f"--skip={entry['ref']}" for entry in remains["bank_entries"]), code=1)
    equal(stored_marks(office.directory), set(), "once those entries are skipped, no value is left")
    check(office.holds(b"his own remark"), "and the others' rows are whole")


def check_export_and_erasure(office: Office) -> None:
    """It replaces the directory, and changes the ledger."""
    shutil.rmtree(office.directory)
    office.enrol(HER)
    store_members(office)
    store_currency(office)
    refs = keep_entries(office)
    check_export(office)
    check_balances_stop_erasure(office)
    check_energy_stops_nothing(office)
    check_other_owner(office)
    check_erasure(office, refs)
