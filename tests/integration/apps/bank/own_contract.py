"""A city's own contract gets invoices, letters and bank files: the tutorial, then its edges."""
import csv
import json
import os
import re
import shlex
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import guide
import harness
from harness import check, equal

# What the page asks the reader to do by hand, and what her bank does.
SETUP = r"""
register() {
    for party in nord.manager nord.utility ann bob; do
        concordat key new $party --out lab/parties/$party.key
        concordat party add $party --key lab/parties/$party.key.pub --as ville.officer
        sed -i "s|\"parties\": {|&\"$party\": \"parties/$party.key\",|" lab/profile.json
    done
}
statement() {
    local day=$(date +%y%m%d) order=$(grep -oP '(?<=<EndToEndId>)[^<]+' bank/*.xml)
    printf '%s\n' :20:1 :25:DE89370400440532013000 :28C:1 :60F:C${day}EUR0,00 \
        :61:${day}C594,70NDDTNONREF//BANK00000001 ":86:171?20EREF+${order:0:20}?21${order:20}" \
        :62F:C${day}EUR594,70 - >statement.sta
}
"""
SUBSIDY = """rules 1
contract city.mobility version 1 effective 2025-01-01
measure EUR to 0.01
measure pct to 0.0001
measure km to 0.1
measure EUR/km to 0.001
party ann = "ann"
party issuer = "nord.manager"
table doc_head [number: string(35)] {
  who: party, kind: "decision" | "invoice" | "credit_note", issued: date, net?: EUR, tax?: EUR,
  paid?: EUR, outcome?: "granted" | "refused", reason?: string(100), distance?: km
}
table doc_line [number: string(35), no: int]
    { who: party, item: "trip", quantity: km, price: EUR/km, net: EUR, rate: pct }
on decide(number: string(35), who: party, distance: km, reason?: string(100))
    signed by issuer dated date("2025-03-04") {
  clause 1 "Decisions"
  set doc_head[number] = { who: who, kind: "decision", issued: date("2025-03-04"),
      outcome: has(reason) ? "refused" : "granted", distance: distance }
  if has(reason) { set doc_head[number].reason = reason }
}
on enter(number: string(35), kind: "invoice" | "credit_note", day: date, reader: party, line: EUR,
    net: EUR, tax: EUR, paid: EUR) signed by issuer dated day {
  clause 2 "Any invoice of 100 km"
  set doc_head[number] = { who: ann, kind: kind, issued: day, net: net, tax: tax, paid: paid }
  set doc_line[number, 1] =
      { who: reader, item: "trip", quantity: 100 km, price: 0.235 EUR/km, net: line, rate: 7 pct }
}
"""
LABELS = {"letter.decision": {"en": "Decision {number}", "de": "Bescheid {number}"},
          "letter.decision.text": {"en": "Dear {name},\n"
                                         "Your {distance} of {issued} are {outcome}.\n"
                                         "The reason: {reason}"},
          "choice.outcome.granted": {"en": "paid for"}, "item.trip": {"en": "Trips"}}


def text_of(pdf):
    return " ".join(subprocess.run(["pdftotext", "-raw", pdf, "-"], capture_output=True, text=True,
                                   check=True).stdout.split())


def values(xml, path):
    return [" ".join([node.text, *node.attrib.values()])
            for node in ElementTree.parse(xml).iterfind(".//{*}" + path.replace("/", "/{*}"))]


def write_labels(**more):
    Path("mobility.ui.json").write_text(json.dumps(
        {"match": {"events": ["decide.distance"]}, "labels": LABELS | more}), encoding="utf-8-sig")


def heating(bench):
    stem = "invoices/2025-ann-HK-2025-1"
    said = text_of(f"{stem}.pdf")
    for words in ("Share of the base cost 50 m² 19% €100.00", "3,000 kWh 19% €300.00",
                  "Hot water 10.5 m³ €9.50/m³ 19% €99.75", "collect €594.70 by SEPA direct debit"):
        check(words.replace("19%", "19") in said.replace(" %", "").replace("%", ""), words)
    check("energy" not in said.lower(), "the invoice says nothing about energy")
    equal(values(f"{stem}.xml", "BilledQuantity"), ["1 C62", "1 C62", "10.500 MTQ"],
          "its quantities")
    equal(values(f"{stem}.xml", "DuePayableAmount"), ["594.70"], "its amount")
    note = "invoices/2025-bob-HK-2025-2-G1.xml"
    equal([values(note, path) for path in ("ExchangedDocument/TypeCode", "GrandTotalAmount",
                                           "InvoiceReferencedDocument/IssuerAssignedID")],
          [["381"], ["22.61"], ["HK-2025-2"]], "the credit note cites its invoice")
    check("HK-2025-1" in next(Path("bank").glob("*.xml")).read_text(),
          "the debit cites the invoice")
    equal([path.suffix for path in sorted(Path("outbox").iterdir())], [".eml", ".pdf"], "the mail")
    with open("invoices/2025-journal.csv", encoding="utf-8-sig") as file:
        rows = list(csv.reader(file))
    equal(sum("output-vat" in row for row in rows), 3, "the journal has each document's VAT")
    bench.run("invoice", "write", "heat.nord", "--number=HK-2025-1", "--presentation=heat.ui.json",
              "--out=again", "--lang=en")
    equal(text_of("again/invoice-ann-HK-2025-1.pdf"), said,
          "one invoice is reprinted by its number")
    said = bench.run("invoice", "write", "heat.nord", "2025", "--out=bare", code=2).stderr
    check("label item.base" in said and not Path("bare").exists(), "no invoice has an unnamed line")


def local_times(bench):
    for taken in ("25.10.2026 02:30", "29.03.2026 02:30"):
        Path("late.csv").write_text(f"no;taken;heat (kWh);water (m3)\n1;{taken};1;1\n")
        said = bench.run("request", "import", "heat.nord", "late.csv", "--event=read",
                         "--as=nord.utility", code=2).stderr
        check("skip or repeat" in said, f"{taken} is refused")
    Path("late.csv").write_text("no;taken;heat (kWh);water (m3)\n1;01.01.2026 00:30;1;1\n")
    bench.run("request", "import", "heat.nord", "late.csv", "--event=read", "--as=nord.utility")
    equal(len(bench.lines("row", "list", "heat.nord/usage[2026]")), 1, "00:30 is in the new year")


def long_family(bench):
    Path("advances.csv").write_text("ref;who;amount (EUR);booked\n" + "".join(
        f"r{i};t{i:03};{i + 1};2026-01-05\n" for i in range(300)))
    bench.run("request", "import", "heat.nord", "advances.csv", "--event=bank_received",
              "--as=nord.manager")
    listed = bench.lines("account", "list", "heat.nord/wallet", "--positive")
    equal([(one["account"], one["quanta"]) for one in listed],
          [(f"wallet[t{i:03}]", 100 * (i + 1)) for i in range(300)], "a family of several pages")
    equal([one["account"] for one in bench.lines("account", "list", "heat.nord/wallet[t007]")],
          ["wallet[t007]"], "the first keys narrow the list")
    check("has no account 'wall'" in bench.run("account", "list", "heat.nord/wall", code=2).stderr,
          "the start of a family's name lists nothing")


def added_bank(bench):
    before = Path("heat.rules").read_text(encoding="utf-8")
    expanded = bench.run("contract", "expand", "heat.rules", "--ledger").stdout
    equal(sorted(map(int, re.findall(r'clause (\d+) "', expanded)))[5:11], [6, 10, 11, 12, 13, 14],
          "the bank's clauses follow the author's")
    for signer, account, words in (("manager", "wallet", "declares 'bank_item'"),
                                   ("clerk", "wallet", "party clerk"),
                                   ("manager", "income", "account income [who: party]")):
        said = bench.run("contract", "new", "heat.rules", "--add=bank", f"--signer={signer}",
                         f"--account={account}", "--ledger", code=2).stderr
        check(words in said, f"refused: {said.strip()}")
    equal(Path("heat.rules").read_text(encoding="utf-8"), before, "the source stays")


def letters(bench):
    bench.run("proposal", "new", "action", "measure_add", "--arg=line=measure km to 0.1")
    Path("mobility.rules").write_text(SUBSIDY)
    bench.run("contract", "deploy", "mobility.rules")
    bench.run("directory", "store", "city.mobility", "people.csv", "--owner=nord.manager")
    for number, who, more in (("B-1", "ann", []), ("B-2", "bob", ["--arg=reason=too {short}"])):
        bench.run("submit", "city.mobility", "decide", "--as=nord.manager",
                  f"--arg=number={number}",
                  f"--arg=who={who}", "--arg=distance=1234.5 km", *more)
    command = ["letter", "write", "decision", "city.mobility", "--presentation=mobility.ui.json",
               "--out=letters", "--lang=en"]
    write_labels(**{"letter.decision.text": {"en": "{distanse}"}})
    check("{distanse}" in bench.run(*command, code=2).stderr, "a misspelt field is named")
    write_labels()
    equal(bench.json(*command, "2025")["issued"], 2, "both decisions are issued")
    said = text_of("letters/B-1-ann.pdf")
    check("Decision B-1 Dear Ann Berg, Your 1,234.5 km of 4 March 2025 are paid for." in said
          and "reason" not in said and "Wohnbau Nord" in said, "a paragraph needs all its fields")
    check("The reason: too {short}" in text_of("letters/B-2-bob.pdf"), "a value stays text")
    equal([bench.json(*command, which)["reprinted"] for which in ("B-2", "2026", "2025-03-04")],
          [1, 0, 2], "by number, year and first day")
    check("unknown kind" in bench.run("letter", "write", "warning", "city.mobility", code=2).stderr,
          "a kind that the contract lacks")


def wrong_invoices(bench):
    right = {"kind": "invoice", "reader": "ann", "line": "23.50 EUR", "net": "23.50 EUR",
             "tax": "1.65 EUR", "paid": "20 EUR"}
    for month, (change, words) in enumerate((
            ({"tax": "1.64 EUR"}, "add up to 23.50 EUR and 1.65 EUR of VAT"),
            ({"line": "23.51 EUR", "net": "23.51 EUR"}, "not quantity times price"),
            ({"kind": "credit_note"}, "are negative"),
            ({"reader": "bob"}, "could not read it"),
            ({}, "")), 1):
        fields = right | change | {"number": f"R-{month}", "day": f"2025-{month:02}-15"}
        bench.run("submit", "city.mobility", "enter", "--as=nord.manager",
                  *(f"--arg={name}={value}" for name, value in fields.items()))
        done = bench.run("invoice", "write", "city.mobility", f"2025-{month:02}", "--xml=trips",
                         "--presentation=mobility.ui.json", code=(1, 2) if change else 0)
        check(words in done.stderr and Path("trips").exists() != bool(change), f"{change}: {words}")
    equal([values("trips/2025-05-ann-R-5.xml", path)
           for path in ("BilledQuantity", "TotalPrepaidAmount", "DuePayableAmount")],
          [["100.000 KMT"], ["20.00"], ["5.15"]], "an advance is deducted")


def main(bench, _args):
    up = '"$ROOT"/deploy/lab up --build ' + shlex.quote(os.path.abspath(bench.build))
    guide.run(bench, "tutorials/invoice-and-collect.md", [("deploy/lab up", up)], SETUP)
    bench.lab.load()
    os.chdir(bench.folder)
    for part in (heating, local_times, long_family, added_bank, letters, wrong_invoices):
        part(bench)


if __name__ == "__main__":
    harness.main(main)
