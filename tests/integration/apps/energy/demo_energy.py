"""Runs `deploy/demo energy`. --data chooses the readings:

generated  the demo's own; the guide to bank files then continues on its ledger
day        one day of more households than a batch of debits holds, with real meter IDs
lyon       those of the French operation of --lyon
real       a real community, whose shares must equal those that the test computes
"""
import collections
import csv
import json
import re
import subprocess
import sys
from datetime import datetime
from pathlib import Path
from xml.etree import ElementTree
from zoneinfo import ZoneInfo

import guide
import harness
from harness import check, equal
from invoice_office import text_of

SCREEN_LINES = 32
QUARTER_HOURS_PER_MONTH = 31 * 96
# For the guide: the bank carries out the demo's debits and the files that it is given.
BANK = """bank_executes() {
concordat bank list-waiting solar.roq --json | PYTHONPATH=$ROOT/tests/lib python3 -B -c '
import bank_desk, json, sys, play_bank
[account] = json.load(sys.stdin)["accounts"]
bank = play_bank.Bank(account["account"], opening=bank_desk.cents(account["bank"]))
for path in sys.argv[1:]:
    bank.take(path)
bank.write("statement.xml")' DD*.xml "$@"; }
no_warning() { ! grep '^concordat: warning: ' "$OUTPUT"; }
"""


def energy(bench, *options):
    done = subprocess.run([sys.executable, f"{harness.ROOT}/deploy/run_story.py", "energy",
                           "--no-build",
                           "--build", bench.build, "--keep", "--dir", bench.lab.folder,
                           "--lab-option=--no-pages", *options], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    output = done.stdout
    check(done.returncode == 0, f"the demo succeeds:\n{output[-4000:]}")
    check(len(output.splitlines()) <= SCREEN_LINES, "the output fits one screen")
    return output


def bills(bench, month, contract="solar.roq", profile=None):
    profile = profile or f"{bench.lab.folder}/as-roq.office/profile.json"
    lines = bench.run("invoice", "write", contract, month,
                      "--json", profile=profile).stdout.splitlines()
    return {bill["party"]: bill for bill in map(json.loads, lines)}


def uncollected(bench, month):
    """The debts for which no direct debit is under way."""
    return {party: cents for party, bill in bills(bench, month).items()
            if (cents := bill["owed_cents"] - bill["being_collected_cents"])}


def balances_agree(bench, party):
    """The web UI shows the report under Books, and the wallets under Members."""
    def run(*words):
        return bench.run(*words, profile=f"{bench.lab.folder}/as-roq.office/profile.json").stdout

    report = json.loads(run("community", "report", "solar.roq", "--json"))
    books = {one["party"]: one["closing_cents"] for one in report["parties"]}
    wallets = {who: -int(json.loads(run("account", "show", f"solar.roq/wallet[{who}]",
                                        "--json"))["quanta"]) for who in books}
    equal(books, wallets, "today's books show each member's wallet")
    out = Path(bench.folder, "statements")
    run("letter", "write", "statement", "solar.roq", "--member", party, "--lang=en", "--out", out)
    [pdf] = out.glob("*.pdf")
    equal(re.findall(r"Balance on [\w ]+ €([\d.]+)", text_of(pdf.read_bytes())),
          [f"{books[party] / 100:.2f}"], "her statement has that one balance")


def generated(bench):
    output = energy(bench)
    story = json.loads(Path(bench.lab.folder, "story.json").read_text())
    check("kill -9" in output, "the leader is killed during the import")
    check(all(role["address"] in output and role["hint"] in output
              for role in story["roles"].values()), "it prints each role's link")
    equal([Path(name).is_file() for name in re.findall(r"\S+\.(?:pdf|xml)", output)], [True] * 4,
          "it names two invoices, a debit file and a statement")
    month = story["months"][-1][:7]
    equal(len(list(Path(story["documents"], month).glob("*.pdf"))), 34, "each member has a PDF")
    invoiced = {party: bill["bought_gross_cents"] for party, bill in bills(bench, month).items()
                if bill["bought"]}
    equal(uncollected(bench, month), invoiced, "only the second month is left to collect")
    check("3 invoices are paid" in output, "three households have paid the first")
    check("Order 25 direct debits" in output, "and the others are debited")
    balances_agree(bench, "solar.roq.m101")
    guide.run(bench, "how-to/use/bank-files.md",
              [(r"(?m)^deploy/demo .*", ""), (r"(?m)^month=.*", f"month={month}-01")], BANK)
    equal([party for party, bill in bills(bench, month).items()
           if bill["owed_cents"] or bill["being_collected_cents"]], [],
          "after the guide, nobody owes anything")


def day(bench):
    """Each of 205 households gets 500 Wh eight times: 4 kWh at 0.145 EUR, with 20 % VAT."""
    rows = ["time,meter,consumption (Wh),production (Wh)"]
    for time in (f"2024-02-29T{12 + n // 4}:{n % 4 * 15:02d}:00+01:00" for n in range(8)):
        rows += [f"{time},0990000000{n:04d},1000,{10250 if n < 10 else ''}" for n in range(205)]
    path = Path(bench.folder, "one day.csv")
    path.write_text("\n".join(rows) + "\n")
    output = energy(bench, "--data", path, "--stamped", "start")
    check("205 invoices for 143.50 EUR" in output, "all are billed")
    check("Order 201 direct debits" in output, "the debits exceed one batch")
    equal(uncollected(bench, "2024-02"), {"solar.roq.m101": 70}, "one is left for the manager")


def shares(all_bills, points):
    return {points[party]: bill[side]["local_mwh"] for party, bill in all_bills.items()
            for side in ("used", "made") if party in points and bill[side]}


def exact_shares(data, month):
    """Each meter's unrounded share in mWh: in proportion to its reading, on its side."""
    totals = collections.defaultdict(float)
    with open(data, encoding="utf-8") as file:
        for row in csv.DictReader(file):
            if f"{datetime.fromtimestamp(int(row['ts']), ZoneInfo('Europe/Paris')):%Y-%m}" != month:
                continue
            sides = [{point: float(wh) for point, wh in row.items()
                      if re.fullmatch(prefix + r"\d\d", point) and wh and float(wh)}
                     for prefix in "cp"]
            shared = min(sum(side.values()) for side in sides)
            for side in sides:
                for point, wh in side.items():
                    totals[point] += 1000 * shared * wh / sum(side.values())
    return totals


def real(bench):
    data = harness.real_readings()
    output = energy(bench, "--data", data)
    equal(re.findall(r"(\d+) invoices for (\S+) EUR", output),
          [("25", "152.23"), ("27", "58.53"), ("26", "23.11")], "the totals are those of 0.4.0")
    with open(f"{bench.lab.folder}/documents/members.csv", encoding="utf-8") as file:
        points = {f"solar.roq.m{row['member number']}": row["meter"]
                  for row in csv.DictReader(file) if row["meter"]}
    billed = 0
    for month in ("2022-10", "2022-11", "2022-12"):
        ours = bills(bench, month)
        recorded = shares(ours, points)
        exact = exact_shares(data, month)
        check(all(abs(recorded.get(point, 0) - exact[point]) < QUARTER_HOURS_PER_MONTH
                  for point in points.values()),
              f"in {month}, each meter's share is exact to 1 mWh per quarter-hour")
        billed += sum(line["mwh"] for bill in ours.values() for invoice in bill["bought"]
                      for line in invoice["lines"] if line["kind"] == "local")
        small = [bill["used"]["local_mwh"] for bill in ours.values()
                 if bill["used"] and not bill["bought"]]
        check(all(mwh * 14 < 500_000 for mwh in small),
              "only shares below half a cent, at 14 cents per kWh, get no invoice")
        billed += sum(small)
    equal(billed, 1_344_526_500, "the shares add up to all energy that could be shared")


def fields(invoice, path):
    return [found.text for found in invoice.iterfind(".//{*}" + path.replace("/", "/{*}"))]


def notes(invoice):
    return {fields(note, "SubjectCode")[0]: fields(note, "Content")[0]
            for note in invoice.iterfind(".//{*}IncludedNote") if fields(note, "SubjectCode")}


def french_fields(out):
    def of(member, prefix):
        return [ElementTree.parse(path) for path in sorted(out.glob(f"xml/*.m{member}-{prefix}-*"))]

    every = [ElementTree.parse(path) for path in out.glob("xml/*.xml")]
    equal(len(every), 33, "each invoice and note has an e-invoice")
    equal({siren for one in every
           for siren in fields(one, "SellerTradeParty/SpecifiedLegalOrganization/ID") or [None]},
          {"000069005", "000069070", "000069088", "000069096"}, "every seller has her SIREN")
    check(all({"PMD", "PMT", "AAB", "BAR"} <= notes(one).keys() for one in every),
          "all have the terms of payment and a treatment")
    [school], [household] = of(6, "TOITS"), of(1, "VERNHET")
    invoice, note = of(5, "TOITS")
    for document, path, wanted in (
            (school, "BusinessProcessSpecifiedDocumentContextParameter/ID", ["B1"]),
            (school, "BuyerTradeParty/GlobalID", ["21990069300017"]),
            (school, "BuyerTradeParty/URIUniversalCommunication/URIID",
             ["219900693_21990069300017_ECOLES"]),
            (school, "BuyerReference", ["ECOLES"]),
            (school, "BuyerOrderReferencedDocument/IssuerAssignedID", ["EJ-0042"]),
            (school, "ShipToTradeParty/ID", ["09900000000006"]),
            (school, "PayeeTradeParty/Name", ["Soleil des Tisseurs"]),
            (school, "ChargeAmount", ["0.15", "0.09", "0.02998"]),
            (household, "BuyerTradeParty/URIUniversalCommunication/URIID", ["lea@lyon.example"]),
            (household, "ExemptionReasonCode", ["VATEX-FR-FRANCHISE"]),
            (note, "ExchangedDocument/TypeCode", ["381"]),
            (note, "InvoiceReferencedDocument/IssuerAssignedID",
             fields(invoice, "ExchangedDocument/ID"))):
        equal(fields(document, path), wanted, path)
    equal([notes(one)["BAR"] for one in (school, household)], ["B2B", "B2C"], "the treatments")
    equal(of(9, "ROUX"), [], "energy from one's own roof has no invoice")


def french_wording(folder):
    def last(pattern):
        return text_of(max(folder.glob(f"*.{pattern}-*.pdf")).read_bytes())

    school = last("m6-TOITS")
    for wanted in ("SIRET 219 900 693 00017", "SIREN 000 069 070", "SIREN : 000 069 005",
                   "Toits des Tisseurs SAS : SAS au capital", "pour le compte du vendeur"):
        check(wanted in school, f"the school's invoice says {wanted}")
    check(re.search(r"rectifie le document TOITS-\S+ du \d\d/", last("m5-TOITS")),
          "a note gives the day of its invoice")
    check("en votre faveur par ailleurs" in last("m9-FA"),
          "this month's sales are not called an earlier credit")


def lyon(bench):
    output = energy(bench, "--lyon")
    story = json.loads(Path(bench.lab.folder, "story.json").read_text())
    out, month = Path(story["documents"]), story["months"][0][:7]
    equal([Path(name).exists() for name in re.findall(rf"{re.escape(str(out))}\S*", output)],
          [True] * 10, "the files that it names exist")
    check("4 credit notes" in output, "each of the bakery's sellers corrects her invoice")
    french_fields(out)
    french_wording(out / month)
    written = bills(bench, month, "solar.lyon", f"{bench.lab.folder}/as-lyon.office/profile.json")
    [debits] = map(ElementTree.parse, out.glob("DD*.xml"))
    equal(sorted(round(float(amount) * 100) for amount in fields(debits, "InstdAmt")),
          sorted(sum(one["gross_cents"] for one in written[f"solar.lyon.m{member}"]["bought"]
                     if not one["cites"]) for member in range(1, 7)),
          "one debit collects all of a consumer's invoices")


def main(bench, args):
    {"generated": generated, "day": day, "real": real, "lyon": lyon}[args.data](bench)


if __name__ == "__main__":
    harness.main(main, data="generated")
