"""Producers' invoices over the years: long periods, seals, debts, closed books, legal holds and
retention. Everybody leaves; one buyer and one producer are held for a while."""
import datetime
import json
import time

import harness
import play_bank
from contract_versions import deploy
from harness import check, equal
from invoice_office import text_of
from managed_community import Community, meter_id
from reading_gaps import excuse_all
from wall_clock import Clock

TODAY = datetime.date(2024, 1, 10)
# A floor can then be 1 January 2025, and the lab's certificates have not yet expired.
RETENTION_DAY = datetime.date(2026, 4, 8)
YEAR = TODAY.year - 1
FIRST_DAY, QUARTER = f"{YEAR - 1}-10-01", f"{YEAR - 1}-Q4"
NAMES = {1: "Paule", 2: "Quentin", 3: "Beatrix", 4: "Cosima"}
P, Q, B, C = MEMBERS = [f"solar.lyon.m{n}" for n in NAMES]
TABLES = ("sale_document", "sale_line", "sale_standing", "sale_invoiced", "sales_billed", "supply",
          "sale_prefix", "sale_series", "meter_tax", "pair_price", "day_supply", "document",
          "member", "point", "tariff")


class Lyon(Community):
    def __init__(self, bench):
        super().__init__(bench, "lyon", None)
        self.clock = Clock(bench.build, bench.folder)
        self.set_clock(TODAY)

    def lines(self, *words, code=0):
        return [json.loads(line)
                for line in self.run(*words, "--json", code=code).stdout.splitlines()]

    def submit(self, event, **args):
        self.run("submit", self.contract, event, "--as", self.manager,
                 *(f"--arg={name}={value}" for name, value in args.items()))

    def rows(self, table):
        return self.lines("row", "list", self.contract, table)

    def set_clock(self, day):
        noon = datetime.datetime.combine(day, datetime.time(12), datetime.timezone.utc)
        self.clock.go((noon.timestamp() - time.time()) / 86400)

    def go(self, day):
        self.set_clock(day)
        self.bench.wait_for_clocks()

    def write_list(self, street="Weg"):
        rows = [("organiser", "Soleil", "ATU12345675", 99, "", ""),
                (1, NAMES[1], "ATU10223006", 1, meter_id("p01"), "0,13;20;;29,98;SUN-"),
                (2, NAMES[2], "", 2, meter_id("p02"), "0,11;0;Small plant;;"),
                (3, NAMES[3], "", 3, meter_id("c01"), ""),
                (4, NAMES[4], "", 4, meter_id("c02"), "")]
        self.list.write_text(
            "Member number;Name;Street;Postcode;City;Country;VAT number;IBAN;Meter;Price;VAT rate;"
            "VAT exemption;Excise (EUR/MWh);Invoice prefix\n" + "".join(
                f"{who};{name};{street} {n};4020;Linz;AT;{vat};{play_bank.iban('FR', n)};{meter};"
                f"{sale or ';;;;'}\n" for who, name, vat, n, meter, sale in rows), "utf-8")

    def set_up(self):
        self.bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        deploy(self.bench, "holds", name="registry.holds",
               parties={"custodian_1": self.manager, "archivist_1": self.manager})
        self.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
        (self.home / "lyon.yaml").write_text(
            f"name: {self.contract}\nuses: {{registry.holds: registry.holds}}\n"
            "terms: {window_months: 15, keep_readings_years: 1, keep_invoices_years: 1}\n")
        self.run("community", "new", self.name, "--dir", self.home, "--country=AT", "--fee=0,005",
                 "--seller=producers", f"--effective={FIRST_DAY}",
                 "--surplus-price=0")
        self.approve("ville")
        self.write_list()
        self.run("community", "import", "members", self.contract, self.list)
        meters = {row["row"]["owner"]: row["key"][1] for row in self.rows("point")}
        self.submit("set_pair_price", meter=meters[Q], who=C, since=FIRST_DAY, price="0.10 EUR/kWh",
                    reason="Agreed")

        def curves(*parties):
            return json.dumps([{"meter": meters[party], "energy": [10**6] * 96}
                               for party in parties])
        for day in (f"{YEAR - 1}-10-03", f"{YEAR - 1}-12-03", f"{YEAR}-01-03", f"{YEAR}-12-03"):
            self.submit("metering_day", day=day, no=1, made=curves(P, Q), used=curves(B, C))

    def write(self, period, *more):
        return {bill["party"]: bill for bill in self.lines(
            "invoice", "write", self.contract, period, "--lang=en",
            "--out", self.home / "bills", *more)}

    def text(self, document):
        return text_of((self.home / "bills" / f"{document['file']}.pdf").read_bytes())

    def books_agree(self, when):
        said = self.run("community", "report", self.contract).stdout
        check("agree with the ledger" in said, f"the books agree with the accounts {when}")

    def on_ledger(self):
        text = json.dumps([self.rows(table) for table in TABLES])
        return [party for party in MEMBERS if party in text]

    def in_directory(self):
        files = [path for path in (self.home / "directory").rglob("*") if path.is_file()]
        kept = b"".join(path.name.encode() + path.read_bytes() for path in files)
        return [party for party, name in zip(MEMBERS, NAMES.values())
                if name.encode() in kept or party.encode() in kept]


def long_periods(c):
    """Each buyer takes 96 kWh from each producer in each period."""
    c.run("community", "close", c.contract, QUARTER, *excuse_all(c.run, c.contract))
    c.submit("close_books", through=f"{YEAR}-12-31")
    c.run("community", "close", c.contract, YEAR, *excuse_all(c.run, c.contract))
    c.write(QUARTER, "--unsigned", c.home / "seals.jsonl")
    request, = map(json.loads, (c.home / "seals.jsonl").read_text("utf-8").splitlines())
    equal(sum(len(event["args"]["documents"]) for event in request["events"]), 6,
          "--unsigned has the seal of each seller's invoice")
    for period in QUARTER, YEAR:
        bills = c.write(period)
        equal([[d["gross_cents"] for d in bills[buyer]["bought"]] for buyer in (B, C)],
              [[1843, 1056, 115], [1843, 960, 115]], f"each seller bills {period} once")
    c.books_agree("after a year is billed into closed books")
    return bills[B]["bought"][0]


def reissue(c, invoice):
    c.write_list("Gasse")
    c.run("directory", "store", c.contract, c.list)
    c.write(YEAR, "--member", B)
    check("Paule, Weg 1" in c.text(invoice), "a reprint has the producer's old address")
    c.write(YEAR, "--member", B, "--reissue")
    check("Paule, Gasse 1" in c.text(invoice), "a reissue has the new one")
    check("Reissued on" in c.text(invoice), "and is marked")
    c.run("directory", "verify", c.contract)


def debts(c, invoice):
    bank = play_bank.Bank(play_bank.iban("FR", 99))
    bank.receive(TODAY, 2 * 3014, "", f"Facture {invoice['number']}")
    c.run("bank", "import", c.contract, bank.write(str(c.home / "bank.camt")))
    c.go(TODAY + datetime.timedelta(30))
    c.submit("remind", period=f"{YEAR}-01-01")
    equal([(row["key"][0], row["row"]["overdue"]) for row in c.rows("reminder")],
          [(C, "58.36 EUR")], "who has not paid is reminded of all sellers' invoices")
    c.run("letter", "write", "statement", c.contract, "--overdue", "--lang=en",
          "--pdf", c.home / "reminder.pdf")
    check("SUN-" in text_of((c.home / "reminder.pdf").read_bytes()),
          "the reminder cites the producer's numbers")
    c.submit("adjust", who=C, day=TODAY, kind="write_off", amount="58.36 EUR", reason="Insolvent")
    [loss] = (row["row"] for row in c.rows("adjustment"))
    equal([(part["amount"], part["vat"]) for part in loss["parts"]],
          [("56.06 EUR", "0.00 EUR"), ("2.30 EUR", "0.38 EUR")],
          "a write-off does not reclaim the producers' VAT for the community")
    for party, amount in (P, "73.72 EUR"), (Q, "40.32 EUR"):
        c.submit("bank_paid", ref=f"paid-{party}", who=party, amount=amount, booked=TODAY)
    c.books_agree("after a write-off")


def retention(c):
    def sales():
        return sorted({tuple(row["key"][1:3]) for row in c.rows("sale_document")})

    def archived():
        return len(list((c.home / "directory").rglob("invoice-*.pdf")))
    for party in MEMBERS:
        c.submit("leave", who=party, last_day=TODAY)
    for party in P, B:
        c.run("retention", "hold", party)
    c.go(RETENTION_DAY)
    c.run("retention", "run", "--yes", "--remove-listed")
    equal(sales(), [(B, P), (B, Q), (C, P)], "a hold of buyer or producer keeps their invoices")
    c.books_agree("while some are held")
    bills = c.write(YEAR, "--member", B)
    equal(len(bills[B]["bought"]), 3, "a held buyer's invoices are reprinted")
    sold = c.write(YEAR, "--member", P)[P]["sales"]
    equal(len(sold["documents"]), 2, "so are a held producer's")
    before = archived()
    folder = c.home / "directory" / c.contract
    c.run("letter", "mark-posted", c.contract, *(p.stem for p in folder.rglob("invoice-*.json")))
    mailed = folder.parent / "@mailed" / c.contract / "sent.json"
    mailed.parent.mkdir(parents=True)
    mailed.write_text((folder / "sent.json").read_text().replace('"post"', '"mail"'))

    c.run("retention", "lift", B)
    c.run("retention", "run", "--yes", "--remove-listed")
    equal(sales(), [(B, P), (C, P)], "then only the held producer's stay")
    equal(before - archived(), 6, "her other invoices and their reissues leave the archive")
    marks = json.loads((folder / "sent.json").read_bytes())["post"]
    equal(len(marks), archived(), "and so do their marks as posted")
    equal(json.loads(mailed.read_bytes())["mail"], marks, "and the mail service's")
    c.books_agree("after one hold is lifted")

    c.run("retention", "lift", P)
    c.run("retention", "run", "--yes", "--remove-listed")
    c.books_agree("when all is forgotten")
    equal(c.on_ledger(), [], "no row names a forgotten buyer or producer")
    equal(c.in_directory(), [], "nor does a file")


def main(bench, _):
    c = Lyon(bench)
    bench.up(3, election_ms=3000, parties=[c.manager])
    c.set_up()
    invoice = long_periods(c)
    reissue(c, invoice)
    debts(c, invoice)
    retention(c)


if __name__ == "__main__":
    harness.main(main)
