"""Bills from real nodes with closed books, for both kinds of contract under other names: a month
that is open, billed, paid, corrected and billed again, as the organiser and a household see it.
openpyxl reads the workbook back, and chromium prints a page. `--members 150 --producers 20
--days 31 --every 96` measures a large community, with one quarter-hour a day."""
import collections
import csv
import datetime
import email
import html.parser
import json
import os
import random
import re
import shutil
import subprocess
import tempfile
import time
import zoneinfo
from decimal import Decimal
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import harness
import read_calls
from harness import check, equal, note

try:
    import openpyxl
except ImportError:
    openpyxl = None

Json = dict[str, Any]
ZONE = zoneinfo.ZoneInfo("Europe/Paris")
OFFICE, GRID, SUPPLIER = "pmo.roquefort", "enedis", "supplier.surplus"
SOLAR, KEYS, SHARES, PAIR = "sun.one", "sun.keys", "sun.shares", "sun.bill"
RELEASED = "144274c555e06aa4674c2a91a243688be3b4f308"
IBAN = "FR1420041010050500013M02606"
ODD_NAME = '=1+1 <script>alert("&")</script> _x0041_ Müller'


class Page(html.parser.HTMLParser):
    """The tags of a page, and its text with plain blanks."""

    def __init__(self, path: str) -> None:
        super().__init__()
        self.tags: collections.Counter[str] = collections.Counter()
        self.text = ""
        with open(path, encoding="utf-8") as f:
            self.feed(f.read())

    def handle_starttag(self, tag: str, attrs: list[tuple[str, Any]]) -> None:
        self.tags[tag] += 1
        assert not {"src", "href"} & dict(attrs).keys(), "a page needs no other file"

    def handle_data(self, data: str) -> None:
        self.text += re.sub("[\u00a0\u202f]", " ", data) + " "


class Community:
    """The last whole month, with generated readings in mWh."""

    def __init__(self, bench: Any, args: Any) -> None:
        self.bench = bench
        first = datetime.datetime.now(ZONE).date().replace(day=1)
        self.first = (first - datetime.timedelta(days=1)).replace(day=1)
        self.month = str(self.first)[:7]
        self.members = [f"c{i + 1:02d}" for i in range(args.members)]
        self.producers = [f"p{i + 1:02d}" for i in range(args.producers)]
        begin = int(datetime.datetime.combine(self.first, datetime.time(), ZONE).timestamp())
        end = int(datetime.datetime.combine(first, datetime.time(), ZONE).timestamp())
        rng, self.readings = random.Random(1), {}
        step = 900 * args.every
        for start in range(begin + 43200 % step, min(end, begin + args.days * 86400 + 43200), step):
            sun = max(0, 24 - abs((start - begin) // 900 % 96 - 52))
            power = 40_000 * args.members // args.producers * (1 + (start - begin) // 86400 * 7 % 5)
            self.readings[start] = {
                **{c: rng.randrange(20_000, 400_000) for c in self.members},
                **{p: sun * rng.randrange(power // 8, power // 4) for p in self.producers}}
        self.noon = begin + 12 * 3600  # it is corrected, by more than a cent
        self.readings[self.noon].update(c01=4_000_000, p01=3_000_000 * args.members)
        self.people = self.write_people()

    def path(self, name: str) -> str:
        return os.path.join(self.bench.folder, name)

    def write_people(self) -> str:
        """As a French spreadsheet saves it."""
        with open(self.path("people.csv"), "w", encoding="cp1252", newline="") as f:
            out = csv.writer(f, delimiter=";")
            out.writerow(["Membre", "Nom", "Rue", "Code postal", "Ville", "N° TVA", "SIREN",
                          "Langue", "IBAN", "Mention", "RUM", "ICS", "E-mail"])
            for party in [*self.members, *self.producers, OFFICE, SUPPLIER]:
                sells = party.startswith("p")
                out.writerow([party.upper(), ODD_NAME if party == "c02" else f"Société {party}",
                              "1 rue de l'Église", "12250", "Roquefort",
                              "FR00000000000" * (sells or party == SUPPLIER), "000000000" * sells,
                              {"c02": "Deutsch", "c03": "nl"}.get(party, ""),
                              IBAN * (party in (OFFICE, "c03")), "Sans escompte" * sells,
                              "M-c03" * (party == "c03"), "FR72ZZZ123456" * (party == OFFICE),
                              party + "@example.org"])
        return f.name

    def deploy(self, shipped: str, name: str, version: int = 1, words: Any = ()) -> None:
        with open(os.path.join(harness.ROOT, "contracts", shipped), encoding="utf-8") as f:
            text = f.read().partition('\ntest "')[0]
        head = f"contract {name} version {version} effective {self.first}"
        text = re.sub(r"(?m)^contract .*", head + " replaces 1" * (version > 1), text)
        text = re.sub(r", [\d.]+ EUR/kWh from 2027-01-01", "", text)
        for old, new in {"grid.operator": GRID, "pmo.bourg": OFFICE, "solar.keys": KEYS,
                         "solar.shares": SHARES, **dict(words)}.items():
            text = text.replace(old, new)
        with open(self.path(name + ".rules"), "w", encoding="utf-8") as f:
            f.write(text)
        self.bench.run("contract", "deploy", f.name)

    def enter(self, contract: str, action: str, party: str, *events: Json) -> None:
        with open(self.path("events.jsonl"), "w", encoding="utf-8") as f:
            f.writelines(json.dumps({"args": event}, default=str) + "\n" for event in events)
        self.bench.run("submit", contract, action, "--as", party, "--events", f.name, timeout=1800)

    def slot(self, start: int, **more: int) -> Json:
        def side(meters: list[str]) -> list[Json]:
            return [{"meter": m, "energy": f"{Decimal(self.readings[start][m]) / 1000} Wh"}
                    for m in sorted(meters)]
        stamp = datetime.datetime.fromtimestamp(start, datetime.timezone.utc)
        return {"start": stamp.strftime("%Y-%m-%dT%H:%M:%SZ"), "made": side(self.producers),
                "used": side(self.members), **more}

    def by_day(self, meter: str) -> dict[str, int]:
        days: collections.Counter[str] = collections.Counter()
        for start, readings in self.readings.items():
            days[str(datetime.datetime.fromtimestamp(start, ZONE).date())] += readings[meter]
        return dict(days)

    def run(self, contract: str, *options: str, **how: Any) -> Any:
        return self.bench.run("invoice", "write", contract, self.month, "--lang", "fr", *options,
                              **how)

    def bills(self, contract: str, *options: str, **how: Any) -> Json:
        said = self.run(contract, "--json", "--people", self.people, *options, **how).stdout
        return {bill["party"]: bill for bill in map(json.loads, said.splitlines())}

    def cents(self, account: str) -> Any:
        return self.bench.json("account", "show", account)["quanta"]

    def client(self, institution: str) -> str:
        with open(self.bench.lab.profile, encoding="utf-8") as f:
            profile = json.load(f)
        stem = self.bench.lab.path(institution, "client", "client")
        with open(self.bench.lab.path(institution + ".json"), "w", encoding="utf-8") as f:
            json.dump({**profile, "cert": stem + ".crt", "key": stem + ".key"}, f)
        return f.name

    def profile(self, party: str) -> str:
        """Of a person, who has nothing but her key."""
        said = self.bench.json("party", "write-profile", party, "--dir", self.path(party))
        with open(self.bench.lab.profile, encoding="utf-8") as f:
            shutil.copy(self.bench.lab.path(json.load(f)["parties"][party]), said["key"])
        return os.path.join(self.path(party), "profile.json")


def codes(bill: Json) -> set[str]:
    return {notice["code"] for notice in bill["notices"]} - {"gaps"}


def check_energy(town: Community, bills: Json) -> None:
    for meter in town.members + town.producers:
        energy = bills[meter]["used" if meter in town.members else "made"]
        assert {d["day"]: d["mwh"] for d in energy["days"]} == town.by_day(meter), meter
    shared = sum(min(sum(r[c] for c in town.members), sum(r[p] for p in town.producers))
                 for r in town.readings.values())
    check(shared == sum(d["local_mwh"] for c in town.members for d in bills[c]["used"]["days"])
          == sum(bills[p]["made"]["local_mwh"] for p in town.producers),
          "the days are the readings, and their local parts all that could be shared")


def check_numbers(bills: Json) -> None:
    for bill in bills.values():
        numbers = [d["number"] for d in bill["sold"]]
        assert numbers == list(range(1, len(numbers) + 1)), (bill["party"], numbers)
        assert all(d["holds"] and not d["missing"] for d in bill["sold"]), bill["sold"]
    note("each seller numbers its documents without a gap, and none lacks anything")


def check_tables(town: Community, bills: Json, stem: str) -> None:
    book = openpyxl.load_workbook(stem + ".xlsx")
    sheets = {}
    for sheet in book:
        head, *rows = sheet.iter_rows()
        sheets[sheet.title] = [dict(zip([c.value for c in head], row)) for row in rows]
    gross = Decimal(sum(bill["bought_gross_cents"] for bill in bills.values())) / 100
    for name, column in (("Membres", "Achats TTC (EUR)"), ("Documents", "Montant TTC (EUR)"),
                         ("Lignes", "Montant TTC (EUR)")):
        cells = [row[column] for row in sheets[name] if row[column].value is not None]
        assert all(c.data_type == "n" and c.number_format == "#,##0.00" for c in cells), name
        assert sum(Decimal(str(c.value)) for c in cells) == gross, name
    days = {str(row["Jour"].value.date()): round(row["Consommation (kWh)"].value * 1e6)
            for row in sheets["Jours"] if row["Identifiant"].value == "c01"}
    check(days == town.by_day("c01") and 0.2 in {r["Taux de TVA"].value for r in sheets["Lignes"]},
          "the workbook has numbers and dates, and three sheets add up to the same")
    odd = next(row["Nom"] for row in sheets["Membres"] if row["Identifiant"].value == "c02")
    check(odd.data_type == "s" and openpyxl.utils.escape.unescape(odd.value) == ODD_NAME,
          "a name is no formula")
    with open(stem + ".csv", encoding="utf-8-sig", newline="") as f:
        lines = list(csv.DictReader(f, delimiter=";"))
    check(sum(Decimal(line["Montant TTC (EUR)"].replace(",", ".")) for line in lines) == gross and
          "'" + ODD_NAME in {line["Acheteur"] for line in lines}, "so it is in the CSV")


def check_files(town: Community, contract: str, bills: Json) -> None:
    began = time.monotonic()
    town.run(contract, "--people", town.people, "--strict", "--out", town.path(contract))
    print(f"{len(bills)} bills of {contract} in {time.monotonic() - began:.2f} s")
    stem = os.path.join(town.path(contract), town.month)
    check_tables(town, bills, stem)
    equal(len(os.listdir(town.path(contract))), len(bills) + 2, "--out has pages and two tables")
    page, owed = Page(stem + "-c02.html"), bills["c02"]["owed_cents"]
    check(ODD_NAME in page.text and not page.tags["script"], "a name is no markup")
    check(f"Zu zahlen {owed // 100},{owed % 100:02d} €" in page.text and "Klausel" in page.text
          and "Te betalen" in Page(stem + "-c03.html").text
          and "Vos ventes" in Page(stem + "-p01.html").text, "each reads its own language")
    check("Société c01" not in page.text and os.stat(stem + "-c02.html").st_mode & 0o77 == 0,
          "a page has nothing of a neighbour, and is its owner's alone")
    town.run(contract, "--html", town.path("all.html"))
    equal(Page(town.path("all.html")).tags["article"], len(bills), "one page can have them all")
    table = town.run(contract, "--people", town.people).stdout
    row = next(line.split() for line in table.splitlines() if line.startswith("c02 "))
    check(Decimal(row[6]) * 100 == -owed and len(table.splitlines()) == len(bills) + 1,
          "and so can the terminal:\n" + table[:900])


def to_cents(text: str) -> int:
    return int(Decimal(text.replace(",", ".")) * 100)


def xml_text(file: Path, path: str) -> str:
    return ElementTree.parse(file).findtext(".//{*}" + path.replace("/", "/{*}"), "")


def check_invoice(file: Path, contract: str, document: Json) -> int:
    """Compares an e-invoice with the ledger's document, and returns the cents that it requests."""
    seller, gross = document["seller"], document["gross_cents"]
    series = f"{contract}/{seller}".replace(".", "-")  # as French sellers must
    expected = {
        "ExchangedDocument/ID": f"{series}/{document['number']}",
        "SellerTradeParty/ID": seller, "BuyerTradeParty/ID": document["payer"],
        "IssuerAssignedID": contract,
        "InvoiceReferencedDocument/IssuerAssignedID":
            f"{series}/{document['cites']}" if document["cites"] else "",
        "GrandTotalAmount": f"{abs(gross) / 100:.2f}",
        "CalculatedAmount": f"{abs(document['vat_cents']) / 100:.2f}",
        "PayeeTradeParty/Name": f"Société {OFFICE}" if seller != OFFICE and gross >= 0 else ""}
    assert bool(xml_text(file, "FormattedIssueDateTime/DateTimeString")) == bool(document["cites"])
    found = {path: xml_text(file, path) for path in expected}
    assert found == expected, (found, expected)
    return to_cents(xml_text(file, "DuePayableAmount")) if gross > 0 else 0


def check_journal(file: Path, bills: Json) -> None:
    entries: collections.Counter[str] = collections.Counter()
    members: collections.Counter[str] = collections.Counter()
    with open(file, encoding="utf-8-sig", newline="") as f:
        _, *rows = csv.reader(f, delimiter=";")
    for entry, _, _, account, _, party, _, _, debit, credit, _ in rows:
        cents = to_cents(credit) - to_cents(debit)
        entries[entry] += cents
        if account in ("members", "fees"):
            members[OFFICE if account == "fees" else party] += cents
    check("Lokale Energie" not in {row[7] for row in rows}, "the journal has one language")
    equal(set(entries.values()), {0}, "each journal entry balances")
    equal(dict(members), {p: b["credit_cents"] - b["owed_cents"] for p, b in bills.items()},
          "the journal gives each party's balance in the ledger")


def check_invoices(town: Community, contract: str, bills: Json) -> None:
    out = Path(tempfile.mkdtemp(prefix="invoices-", dir=town.bench.folder))
    town.run(contract, "--people", town.people, "--strict", f"--out={out}", f"--pdf={out}/all.pdf",
             f"--xml={out}", f"--mail={out}/mail", f"--journal={out}/journal.csv", timeout=1800)
    equal({party: sum(check_invoice(out / f"{town.month}-{party}-{d['seller']}-{d['number']}.xml",
                                    contract, d) for d in bill["bought"])
           for party, bill in bills.items()},
          {p: max(0, b["owed_cents"] - b["being_collected_cents"]) for p, b in bills.items()},
          "the e-invoices of all sellers request a buyer's debt once")
    text = " ".join(word for pdf in out.glob("*-c01-*.pdf") for word in
                    subprocess.check_output(["pdftotext", "-raw", pdf, "-"], text=True).split())
    equal(sum(map(to_cents, re.findall(r"virer (\d+,\d\d) €", text))), bills["c01"]["owed_cents"],
          "so do the PDFs")
    check("Vendeur Société p01, 1 rue" in text, "a PDF names its seller")
    mails = [email.message_from_bytes(path.read_bytes()) for path in out.glob("mail/*-c01-*.eml")]
    equal(["c01@example.org" in mail["To"] for mail in mails], [True] * len(bills["c01"]["bought"]),
          "each invoice has an e-mail to its buyer")
    check_journal(out / "journal.csv", bills)


def check_reprint(town: Community, contract: str, profiles: Json) -> None:
    def write(people: str, *options: str, **how: Any) -> tuple[str, set[bytes]]:
        out = Path(tempfile.mkdtemp(dir=town.bench.folder))
        town.run(contract, "--people", people, "--member=c01", f"--out={out}",
                 f"--pdf={out}/all.pdf", f"--directory={town.bench.lab.path('directory')}",
                 *options, **how)
        return (Page(f"{out}/{town.month}-c01.html").text,
                {path.read_bytes() for path in out.glob("*.pdf")})
    changed = Path(town.path("changed.csv"))
    changed.write_bytes(Path(town.people).read_bytes().replace(b"Roquefort", b"Millau"))
    _, sent = write(town.people)
    page, again = write(str(changed), profile=profiles["c01"])
    check(again == sent and "Millau" not in page, "bill and invoices keep their addresses")
    page, _ = write(str(changed), profile=town.bench.auditor(contract))
    check("12250 Roquefort" not in page, "a third party who reads the rows gets none of them")
    page, again = write(str(changed), "--reissue")
    check(not again & sent and "Millau" in page and "Réédité le" in page, "a reissue is marked")


def check_sight(town: Community, contract: str, bills: Json, profiles: Json) -> None:
    equal(town.bills(contract, profile=profiles[OFFICE]), bills, "the organiser's key sees all")
    for party in ("c01", "p01"):
        equal(town.bills(contract, profile=profiles[party]), {party: bills[party]},
              f"{party} gets the same bill with its own profile, and no other")
    began = time.monotonic()
    others = town.bills(contract, profile=profiles["energie"], code=(0, 1))
    print(f"another institution's client in {time.monotonic() - began:.2f} s")
    check(others == {p: bills[p] for p in bills if p == SUPPLIER}, "a client gets its parties'")
    equal(["partial view" in town.run(contract, profile=profiles[party]).stderr
           for party in ("c01", OFFICE)], [True, False], "only a partial list has a notice")
    said = town.run(contract, "--member", "c02", profile=profiles["c01"], code=1)
    check("OTHERS_DATA" in said.stderr and not said.stdout, "a neighbour's is refused")


def check_hidden_supply(town: Community, bills: Json, profiles: Json) -> None:
    """With the statements of the manual, a producer no longer follows her buyers."""
    def watched(party: str) -> str:
        return str(town.bench.run("ledger", "watch", "--contract", SOLAR, "--json",
                                  profile=profiles[party]).stdout)

    check('"supply"' in watched("p01"), "by default, a producer's watch has each buyer's steps")
    manual = Path(harness.ROOT, "docs/reference/older-ledgers.md").read_text("utf-8")
    [statements] = re.findall(r"(?m)^    secret .*\n(?:    .*\n)+", manual)
    policy = Path(town.path(SOLAR + ".access"))
    policy.write_text("access 3 for version 1\n" + statements, "utf-8")
    town.bench.run("contract", "set-policy", SOLAR, str(policy))
    check('"supply"' not in watched("p01") and '"daily"' in watched("p01"),
          "under the manual's policy, it has only her own energy")
    equal(town.bills(SOLAR, profile=profiles["p01"])["p01"]["sold"], bills["p01"]["sold"],
          "she still has her invoices")
    equal(town.bills(SOLAR, profile=profiles["c01"]), {"c01": bills["c01"]}, "a buyer her bill")
    equal(town.bills(SOLAR, profile=profiles[OFFICE]), bills, "and the organiser all of them")


def check_print(town: Community, page: str) -> None:
    if shutil.which("chromium-headless-shell") is None:
        harness.skip_part("printing the bill", "chromium-headless-shell is not installed")
        return
    subprocess.run(["chromium-headless-shell", "--no-sandbox", "--disable-gpu",
                    "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND",
                    "--user-data-dir=" + town.path("browser"),
                    "--print-to-pdf=" + town.path("page.pdf"), page],
                   check=True, capture_output=True, timeout=600)
    with open(town.path("page.pdf"), "rb") as f:
        boxes = re.findall(rb"/MediaBox \[0 0 ([\d.]+) ([\d.]+)\]", f.read())
    check(len(boxes) > 1 and all(abs(float(w) - 595) < 2 and abs(float(h) - 842) < 2
                                 for w, h in boxes), f"it prints on {len(boxes)} sheets of A4")


def solar(town: Community, profiles: Json) -> None:
    town.deploy("solar.rules", SOLAR)
    town.enter(SOLAR, "admit", OFFICE, *({"meter": c} for c in town.members),
               *({"meter": p, "price": f"0.{120 + i} EUR/kWh"}
                 for i, p in enumerate(town.producers)))
    check("no energy and no bill" in town.run(SOLAR, code=1).stderr, "an empty month has no bills")
    town.enter(SOLAR, "metering", GRID, *map(town.slot, town.readings))
    bills = town.bills(SOLAR)
    check(all(codes(b) == {"open"} and not b["bought"] for b in bills.values()), "it is open")
    town.enter(SOLAR, "close", OFFICE, {"period": town.first})
    first = town.bills(SOLAR)
    check_energy(town, first)
    check(all(b["sold_net_cents"] - b["bought_gross_cents"] == b["credit_cents"] - b["owed_cents"]
              == town.cents(f"{SOLAR}/wallet[{party}]") and not codes(b)
              for party, b in first.items()), "the documents add up to each wallet")

    town.enter(SOLAR, "bank_received", OFFICE,
               {"ref": "r1", "who": "c01", "amount": "0.50 EUR", "booked": town.first})
    town.enter(SOLAR, "bank_order", OFFICE,
               {"batch": "b1", "way": "collect", "due": "2099-01-05", "whom": ["c03"]})
    town.readings[town.noon]["c01"] = 0
    town.readings[town.noon]["c02"] += 3_000_000
    town.enter(SOLAR, "correct", GRID, town.slot(town.noon, no=1))
    bills = town.bills(SOLAR)
    check(codes(bills["c01"]) == {"corrected"} and bills["c01"]["bought"] == first["c01"]["bought"],
          "a correction is said, and changes no document")
    town.run(SOLAR, "--people", town.people, "--strict", "--out", town.path("early"), code=1)
    check(not os.path.exists(town.path("early")), "--strict writes nothing then")
    said = town.bench.run("invoice", "write", SOLAR, "2099-01", code=1).stderr
    check(f"submit {SOLAR} close --arg period={town.first}" in said, "also for another month")
    town.enter(SOLAR, "close", OFFICE, {"period": town.first})
    bills = town.bills(SOLAR)
    check_energy(town, bills)
    check_numbers(bills)
    for party, kind in (("c01", "credit_note"), ("c02", "debit_note")):
        invoice, note = (d for d in bills[party]["bought"] if d["seller"] == "p01")
        check(invoice in first[party]["bought"] and note["kind"] == kind and not codes(bills[party])
              and note["cites"] == invoice["number"], f"{party} gets a {kind} for its invoice")
    moves = bills["c01"]["accounts"][0]["moves"]
    check(bills["c01"]["owed_cents"] == bills["c01"]["bought_gross_cents"] - 50 ==
          -town.cents(SOLAR + "/wallet[c01]") and
          [m["cents"] for m in moves if m["cause"] == "received"] == [50], "a payment counts")
    check(bills["c03"]["being_collected_cents"] == first["c03"]["owed_cents"], "a debit is named")
    check_files(town, SOLAR, bills)
    text = Page(os.path.join(town.path(SOLAR), town.month + "-c03.html")).text
    check(all(part in text for part in ("op 5 januari 2099", "M-c03", "FR72ZZZ123456")),
          "the bill is a SEPA pre-notification")
    check("sun-one/p01" in text, "it shows the series of the invoice")
    check_invoices(town, SOLAR, bills)
    check_sight(town, SOLAR, bills, profiles)
    check_reprint(town, SOLAR, profiles)
    check_hidden_supply(town, bills, profiles)
    check_print(town, os.path.join(town.path(SOLAR), town.month + "-c01.html"))
    town.enter(SOLAR, "correct_price", OFFICE,
               {"meter": "p01", "period": town.first, "price": "0.25 EUR/kWh", "reason": "typo"})
    equal(codes(town.bills(SOLAR)["c01"]), {"repriced"}, "so is a corrected price")


def set_prices(town: Community, contract: str) -> None:
    for seller, price, rate in (("p01", {"code": "day", "price": "0.13 EUR/kWh"}, "20 pct"),
                                ("p02", {"code": "day", "price": "0.12 EUR/kWh"}, "0 pct"),
                                (OFFICE, {"code": "fee", "fixed": "2.00 EUR"}, "5.5 pct")):
        town.enter(contract, "set_tariff", seller, {"since": town.first, **price})
        town.enter(contract, "set_vat", seller,
                   {"code": "vat", "since": town.first, "rate": rate, "reverse": False})
    town.enter(contract, "set_vat", "p01",
               {"code": "back", "since": town.first, "rate": "20 pct", "reverse": True})


def settle(town: Community, contract: str, revision: int, sellers: tuple[str, ...]) -> None:
    """From the second revision on, the fee of c03 is taken back."""
    lines: list[Json] = []
    for row in town.bench.lines("row", "list", SHARES, "supply"):
        _, producer, member = row["key"]
        lines += [{"kind": "local", "payer": member, "payee": producer, "tariff": "day",
                   "vat": "vat", "energy": row["row"]["energy"]}]
    lines += [{"kind": "fee", "payer": c, "payee": OFFICE, "tariff": "fee", "vat": "vat",
               **({"cancelled": True} if revision > 1 and c == "c03" else {})}
              for c in town.members]
    lines += [{"kind": "surplus", "payer": SUPPLIER, "payee": "p01", "tariff": "day",
               "vat": "back", "energy": "10 kWh"}]
    town.enter(contract, "settle", OFFICE, {"period": town.first, "revision": revision, "lines": [
        {"no": i + 1, **line} for i, line in enumerate(lines) if line["payee"] in sellers]})


def pair(town: Community, profiles: Json) -> None:
    town.deploy("solar-keys.rules", KEYS, words={"since > today()": "true"})  # it is past
    town.deploy("solar-shares.rules", SHARES)
    town.deploy("solar-bill.rules", PAIR, words={"rate: EUR/kWh = 0 ": "rate: EUR/kWh = 0.021 "})
    town.enter(KEYS, "join", OFFICE, *(
        {"side": "used" if m in town.members else "made", "meter": m, "since": town.first}
        for m in town.members + town.producers))
    set_prices(town, PAIR)
    slots = [town.slot(start, revision=1) for start in town.readings]
    slots[40]["used"][0]["substitute"] = True
    town.enter(SHARES, "metering", GRID, *slots)
    settle(town, PAIR, 1, ("p01", OFFICE))
    check("unbilled" in codes(town.bills(PAIR)["c02"]), "a seller who has not billed yet is said")
    settle(town, PAIR, 1, ("p02",))
    town.readings[town.noon]["c01"] += 2_000_000
    town.enter(SHARES, "metering", GRID, town.slot(town.noon, revision=2))
    check("corrected" in codes(town.bills(PAIR)["c01"]), "so is a correction in the other contract")
    settle(town, PAIR, 2, ("p01", "p02", OFFICE))
    bills = town.bills(PAIR)
    check_energy(town, bills)
    check_numbers(bills)
    check(codes(bills["c01"]) == {"substitutes", "substitutes_around"} and
          codes(bills["c02"]) == {"substitutes_around"}, "a substitute is on each bill it touches")
    check(all(bills[c]["bought_gross_cents"] == bills[c]["owed_cents"] ==
              -town.cents(f"{PAIR}/ar[{c}]") for c in town.members), "documents add up to debts")
    check([d["gross_cents"] for d in bills["c03"]["bought"] if d["seller"] == OFFICE] ==
          [211, -211], "a cancelled fee comes back")
    check(all(m["cause"] == "this_month" for b in bills.values() for a in b["accounts"]
              for m in a["moves"]), "each posting is found in the documents")
    check_files(town, PAIR, bills)
    check_invoices(town, PAIR, bills)
    page = Page(os.path.join(town.path(PAIR), f"{town.month}-{SUPPLIER}.html"))
    check("Autoliquidation" in page.text and "Total TTC 1,30 €" in page.text, "reverse charge")
    check_sight(town, PAIR, bills, profiles)
    town.enter(PAIR, "write_off", OFFICE,
               {"ref": "1", "who": "c02", "amount": "0.40 EUR", "grounds": "small"})
    equal([m["cents"] for a in town.bills(PAIR)["c02"]["accounts"] for m in a["moves"]
           if m["cause"] == "written_off"], [40], "a write-off is named on her bill")


def small_month(town: Community, contract: str, energy: str) -> None:
    town.enter(contract, "admit", OFFICE,
               {"meter": "c01"}, {"meter": "p01", "price": "0.10 EUR/kWh"})
    town.enter(contract, "metering", GRID, town.slot(town.noon) | {
        "made": [{"meter": "p01", "energy": "200 kWh"}],
        "used": [{"meter": "c01", "energy": energy}]})
    town.enter(contract, "close", OFFICE, {"period": town.first})


def other_months(town: Community) -> None:
    later = str(town.first + datetime.timedelta(days=100))[:7]
    bills = town.bench.lines("invoice", "write", SOLAR, later, "--member", "c01", "--member", "c02")
    equal([(b["accounts"][0]["opening_cents"], b["accounts"][0]["moves"]) for b in bills],
          [(town.cents(f"{SOLAR}/wallet[{c}]"), []) for c in ("c01", "c02")],
          "what was posted before a month is its opening balance")
    town.deploy("solar.rules", "sun.past", words={str(town.first): "2024-03-01"})
    town.enter("sun.past", "admit", OFFICE, {"meter": "c01"})
    midnight = datetime.datetime(2024, 3, 30, 23)  # in UTC, of a day of 23 hours
    town.enter("sun.past", "metering", GRID, *(
        {"start": (midnight + datetime.timedelta(minutes=15 * i)).isoformat() + "Z", "made": [],
         "used": [{"meter": "c01", "energy": "1 Wh"}]} for i in range(-92, 92)))
    days = town.bench.json("invoice", "write", "sun.past", "2024-03")["used"]["days"]
    check([(d["day"], d["gaps"]) for d in days] == [("2024-03-30", 4), ("2024-03-31", 0)],
          "92 quarter-hours are all of the day on which summer time begins")


def two_months(town: Community) -> None:
    """Each month costs 12.60 EUR, and the household has paid 10 EUR."""
    name = "sun.two"
    before = (town.first - datetime.timedelta(days=1)).replace(day=1)
    town.deploy("solar.rules", name, words={str(town.first): str(before)})
    town.enter(name, "admit", OFFICE, {"meter": "c01"}, {"meter": "p01", "price": "0.10 EUR/kWh"})
    town.enter(name, "metering", GRID, *(
        {"start": f"{month}T12:00:00Z", "made": [{"meter": "p01", "energy": "100 kWh"}],
         "used": [{"meter": "c01", "energy": "100 kWh"}]} for month in (before, town.first)))
    for month in (before, town.first):
        town.enter(name, "close", OFFICE, {"period": month})
    town.enter(name, "bank_received", OFFICE,
               {"ref": "r1", "who": "c01", "amount": "10 EUR", "booked": town.first})
    requested = []
    for month in (before, town.first):
        folder = town.path(f"two-{month}")
        town.bench.run("invoice", "write", name, str(month), "--people", town.people,
                       "--xml", folder)
        requested.append(sum(to_cents(xml_text(path, "DuePayableAmount"))
                             for path in Path(folder).glob("*-c01-*")))
    equal(requested, [260, 1260], "no month requests the debt of another")
    accounts, today = Path(town.path("accounts.csv")), datetime.datetime.now(ZONE).date()
    accounts.write_text("party,name,iban,mandate,signed,creditor\n"
                        f"{OFFICE},A,{IBAN},,,FR72ZZZ123456\n"
                        f"c01,B,DE89370400440532013000,M-1,{before},\n", "utf-8")
    town.bench.run("bank", "export", name, f"--due={today + datetime.timedelta(7)}",
                   "--only=collect", f"--people={accounts}", "--out", town.path("bank"),
                   code=(0, 1))  # the supplier has no account
    [debits] = Path(town.path("bank")).iterdir()
    check(" sun-two/p01/" in xml_text(debits, "Ustrd"), "a debit cites the archived numbers")


def released_solar(town: Community, text: str) -> None:
    """A month that the released text closed, and that today's closes again."""
    name = "sun.old"
    town.deploy(text, name)
    small_month(town, name, "100 kWh")
    for upgraded in (False, True):
        if upgraded:
            town.deploy("solar.rules", name, 2)
        bills = town.bills(name)
        check(bills["c01"]["bought_gross_cents"] == bills["c01"]["owed_cents"] == 1260 and
              bills["c01"]["bought"][0]["missing"] == ["number", "prices"] and
              bills["p01"]["sold_net_cents"] == 1600, "an old month has amounts and no numbers")
    town.enter(name, "correct", GRID, town.slot(town.noon, no=1) | {
        "made": [{"meter": "p01", "energy": "200 kWh"}],
        "used": [{"meter": "c01", "energy": "80 kWh"}]})
    town.enter(name, "close", OFFICE, {"period": town.first})
    bill = town.bills(name)["c01"]
    check([(d["kind"], d["earlier_cents"], d["gross_cents"]) for d in bill["bought"]] ==
          [("credit_note", 1200, -240), ("credit_note", 60, -12)] and not codes(bill) and
          bill["bought_gross_cents"] == bill["owed_cents"] == 1008, "its notes say what it had")
    check("use --html" in town.run(name, "--pdf", town.path("old.pdf"), code=2).stderr,
          "a month without VAT rates has no PDF")


def released_pair(town: Community, text: str) -> None:
    name = "sun.old.bill"
    town.deploy(text, name,
                words={'since > day(now, "Europe/Paris")': "true"})
    set_prices(town, name)
    settle(town, name, 1, ("p01", "p02", OFFICE))
    bill = town.bills(name)["c03"]
    check(bill["bought_gross_cents"] == bill["owed_cents"] > 0 and not codes(bill) - {"substitutes"}
          and all(d["missing"] == ["number", "prices"] for d in bill["bought"]),
          "one document of several sellers is shown by seller, without numbers")
    town.deploy("solar-bill.rules", name, 2)
    settle(town, name, 2, ("p01", "p02", OFFICE))
    notes = [d for d in town.bills(name)["c03"]["bought"] if d["number"]]
    check([(d["kind"], d["cites"], d["gross_cents"]) for d in notes] == [("credit_note", 3, -211)],
          "a note cites it")


def released(town: Community) -> None:
    for shipped, play in (("solar.rules", released_solar), ("solar-bill.rules", released_pair)):
        with open(town.path(shipped), "wb") as f:
            if not shutil.which("git") or subprocess.run(
                    ["git", "-C", harness.ROOT, "show", f"{RELEASED}:contracts/{shipped}"],
                    stdout=f, check=False).returncode != 0:
                harness.skip_part("months of the released contracts", "no git history here")
                return
        play(town, f.name)


def mistakes(town: Community) -> None:
    with open(town.path("few.csv"), "w", encoding="utf-8") as f:
        f.write("party,name,address\nc01,A,B\np01,C,\n")
    unissued = "--directory=" + town.path("empty")
    said = town.run(SOLAR, "--people", f.name, "--member", "c01", "--html", town.path("one.html"),
                    unissued)
    check("the seller's VAT number (column 'vat'): p01" in said.stderr and
          "buyer" not in said.stderr and "Il manque" in Page(town.path("one.html")).text,
          "what an invoice lacks is said to the manager and on the page")
    town.run(SOLAR, "--people", f.name, "--mail", town.path("unsent"), unissued,
             "--html", town.path("unsent.html"), code=1)
    equal(list(Path(town.bench.folder).glob("unsent*")), [], "incomplete invoices are not sent")
    for words, code, options in (("list of people", 2, ("--people", f.name, "--csv", f.name)),
                                 ("nothing of 'c1'", 1, ("--member", "c1")),
                                 ("cannot write", 2, ("--xlsx", town.path("no/such.xlsx"))),
                                 ("no.csv", 2, ("--people", town.path("no.csv")))):
        check(words in town.run(SOLAR, *options, code=code).stderr, words)
    check("2026-07" in town.bench.run("invoice", "write", SOLAR, "07/2026", code=2).stderr,
          "a month's form")
    check("keeps no bills" in town.run(SHARES, code=2).stderr, "shares alone are no bills")
    town.deploy("solar.rules", "sun.odd", words={"price, EUR, half_up": "price, EUR, up"})
    small_month(town, "sun.odd", "1.01 kWh")
    bill = town.bills("sun.odd", code=1)["c01"]
    check(codes(bill) == {"wrong"} and bill["bought"][0]["net_cents"] == 11,
          "an amount that its figures do not give is shown as the ledger has it, and said")
    said = town.run("sun.odd", "--people", town.people, "--xml", town.path("odd"), code=1)
    check("nothing is written" in said.stderr, "it gets no e-invoice")


def test(bench: Any, args: Any) -> None:
    if openpyxl is None:
        raise harness.Skip("python3-openpyxl is not installed; deploy/setup installs it")
    bench.up(nodes=3)
    town = Community(bench, args)
    for party in ("c01", "p01", "p02"):
        read_calls.party(bench, party, "ville")
    profiles = {party: town.profile(party) for party in ("c01", "p01", OFFICE)}
    profiles["energie"] = town.client("energie")
    solar(town, profiles)
    if args.producers == 2:
        pair(town, profiles)
        other_months(town)
        two_months(town)
        released(town)
        mistakes(town)


if __name__ == "__main__":
    harness.main(test, members=3, producers=2, days=2, every=1)
