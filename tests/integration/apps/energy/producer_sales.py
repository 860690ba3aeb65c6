"""A community whose producers are the sellers: their invoices, the one amount that a member pays,
corrections, exemptions and the books. The first month is a school that buys 300 kWh from a producer
with excise and VAT, and 100 kWh from an exempt one."""
import csv
import datetime
import email
import html
import json
import re

import harness
import play_bank
from harness import check, equal
from managed_community import Community, meter_id
from reading_gaps import excuse_all

OCTOBER, NOVEMBER = "2022-10-01", "2022-11-01"
LONG_DAY = "2022-10-30"  # it has 100 quarter-hours
DUE = datetime.date.today() + datetime.timedelta(30)
P, Q, SCHOOL = (f"solar.lyon.m{n}" for n in (1, 2, 3))
SMALL_BUSINESS = "TVA non applicable, art. 293 B du CGI"
LEGAL_FORM = "Association loi 1901"


class Lyon(Community):
    def __init__(self, bench):
        super().__init__(bench, "lyon", None)
        self.meters, self.events = {}, {}

    def lines(self, *words, code=0):
        return [json.loads(line)
                for line in self.run(*words, "--json", code=code).stdout.splitlines()]

    def lines_as(self, party, *words):
        return self.bench.lines(*words, "--directory", str(self.home / "directory"),
                                profile=f"{self.bench.folder}/{party}/profile.json")

    def submit(self, event, **args):
        self.run("submit", self.contract, event, "--as", self.manager,
                 *(f"--arg={name}={value}" for name, value in args.items()))

    def set_up(self):
        self.bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        (self.home / "lyon.yaml").write_text(
            f"name: {self.contract}\nterms: {{window_months: 120, keep_readings_years: 10}}\n")
        self.run("community", "new", self.name, "--dir", self.home, "--country=AT", "--fee=0,005",
                 f"--effective={OCTOBER}", "--price=0,12", "--surplus-price=0")
        self.approve("ville")
        rows = [("organiser", "Soleil", "ATU12345675", f"{SMALL_BUSINESS}. {LEGAL_FORM}", 99, "",
                 "DE98ZZZ09999999999", "", ""),
                (1, "Paule", "ATU10223006", "", 1, "", "", meter_id("p01"), "0,13"),
                (2, "Quentin", "", "", 2, "", "", meter_id("p02"), "0,11"),
                (3, "Ecole Jaures", "", "", 3, "M-3", "", meter_id("c01"), "")]
        self.list.write_text(
            "Member number;Name;Street;Postcode;City;Country;Email;VAT number;Note;IBAN;Mandate;"
            "Mandate date;Creditor;Meter;Price\n" + "".join(
                f"{who};{name};Weg {n};4020;Linz;AT;m{n}@example.org;{vat};{note};"
                f"{play_bank.iban('FR', n)};{mandate};{mandate and '15.09.2022'};{creditor};"
                f"{meter};{price}\n"
                for who, name, vat, note, n, mandate, creditor, meter, price in rows), "utf-8")
        self.run("community", "import", "members", self.contract, self.list)
        self.store()
        self.meters = {row["row"]["owner"]: row["key"][1]
                       for row in self.lines("row", "list", self.contract, "point")}
        self.submit("allocate", day="2022-12-01", side="made", meters=json.dumps([{
            "meter": self.meters[Q], "energy": "9 Wh", "local": "9 Wh", "slots": 96,
            "values": ""}]))
        self.submit("set_seller", since=OCTOBER, who_sells="producers", reason="Statutes")
        self.tax(P, OCTOBER, rate="20 pct", excise="0.02998 EUR/kWh")
        self.tax(Q, OCTOBER, why_exempt="Small plant")

    def tax(self, producer, since, **args):
        self.submit("set_meter_tax", meter=self.meters[producer], since=since, reason="Tax", **args)

    def read(self, day, wh):
        """The same energy in each quarter-hour."""
        def curves(parties):
            return json.dumps(sorted(
                ({"meter": self.meters[party], "energy": [wh[party] * 1000] * slots}
                 for party in parties), key=lambda curve: curve["meter"]))
        slots = 100 if day == LONG_DAY else 96
        self.events[day] = self.events.get(day, 0) + 1
        self.submit("metering_day", day=day, no=self.events[day], made=curves([P, Q]),
                    used=curves([SCHOOL]))

    def close(self, period, *more, code=0):
        return self.lines("community", "close", self.contract, period, *more,
                          *excuse_all(self.run, self.contract), code=code)[0]

    def bills(self, period, *more, code=0):
        return {bill["party"]: bill for bill in self.lines(
            "invoice", "write", self.contract, period, "--lang=en", *more,
            code=code)}

    def write(self, period):
        return self.bills(period, "--out", self.home / "bills")

    def text(self, document):
        page = (self.home / "bills" / f"{document['file']}.html").read_text("utf-8")
        return " ".join(html.unescape(re.sub("<[^>]*>", " ", page.partition("<body")[2])).split())


def amounts(documents, field="gross_cents"):
    return [d[field] for d in documents]


def closing(c):
    c.read(LONG_DAY, {P: 3000, Q: 1000, SCHOOL: 5000})
    for command in (("community", "close", c.contract, "2022-10", "--dry-run"),
                    ("invoice", "write", c.contract, "2022-10", "--draft")):
        check("community settle" in c.run(*command, code=1).stderr,
              f"{command[-1]} on an unsettled day says what to run")
    result = c.close("2022-10")
    equal((result["documents"], result["producer_invoiced_cents"], result["invoiced_cents"]),
          (3, 6859, 240), "closing settles the day, and bills for all three sellers")
    equal(c.close("2022-10")["documents"], 0, "closing again issues nothing")


def documents(c):
    bills = c.bills("2022-10", "--out", c.home / "bills", "--mail", c.home / "mail",
                    "--xml", c.home / "xml")
    of_p, of_q, fee = bought = bills[SCHOOL]["bought"]
    equal([(d["seller"], d["gross_cents"]) for d in bought], [(P, 5759), (Q, 1100), (None, 240)],
          "the school has an invoice of each seller")
    equal([(line["kind"], line["net_cents"]) for line in of_p["lines"]],
          [("local", 3900), ("excise", 899)], "the excise has its own line")
    equal(amounts(bought, "payable_cents"), [0, 0, 7099], "the last one requests all")
    for detail in "Paule, Weg 1", "ATU10223006", meter_id("c01"), "in the seller's name":
        check(detail in c.text(of_p), f"a producer's invoice has {detail}")
    check(all("€70.99" in c.text(d) for d in bought), "each document names the one amount")
    equal(["direct debit" in c.text(d) for d in bought], [False, False, True],
          "only one announces the debit")
    equal([re.findall("DuePayableAmount>([0-9.]+)", (c.home / f"xml/{d['file']}.xml").read_text())
           for d in bought], [["57.59"], ["11.00"], ["2.40"]], "each e-invoice has its own part")
    xml = (c.home / f"xml/{of_p['file']}.xml").read_text()
    check(f"{fee['number']}</ram:PaymentReference>" in xml, "and the one payment's reference")
    check(f"ShipToTradeParty><ram:ID>{meter_id('c01')}<" in xml, "it names the buyer's meter")
    mail, = (c.home / "mail").glob(f"*{SCHOOL}*")
    equal({part.get_filename() for part in email.message_from_bytes(mail.read_bytes()).walk()},
          {None, *(f"{d['file']}.pdf" for d in bought)}, "one e-mail carries all three")

    check("Small plant" in c.text(of_q), "an exempt producer's invoice has the ledger's reason")
    check(SMALL_BUSINESS not in c.text(fee), "an invoice with VAT claims no exemption")
    check(LEGAL_FORM in c.text(fee), "it keeps the rest of the note")

    equal([[(v["vat_pct"], v["net_cents"], v["vat_cents"]) for v in d["vat"]] for d in bought],
          [[("20", 4799, 960)], [("0", 1100, 0)], [("20", 200, 40)]], "each has its VAT by rate")

    sales = bills[P]["sales"]
    equal(sales["rates"], [{"vat_pct": "20", "mwh": 300 * 10**6, "energy_cents": 3900,
                            "excise_cents": 899, "vat_cents": 960, "gross_cents": 5759}],
          "a producer sees what she declares")
    equal(sales["payout_cents"], 5759, "she is paid the gross amount")
    check("Copy for the seller" in c.text(sales), "her overview is followed by copies")
    check("70.99" not in c.text(sales), "they say nothing about the buyer's payment")
    return bought


def mixed_note(c):
    def warnings(people):
        elsewhere = "--directory", c.home / "no-archive"
        c.run("directory", "store", c.contract, people, *elsewhere)
        return c.run("invoice", "write", c.contract, "2022-10",
                     *elsewhere).stderr.count("put a semicolon")

    mixed = c.home / "mixed.csv"
    mixed.write_text(c.list.read_text("utf-8").replace(f". {LEGAL_FORM}", f", {LEGAL_FORM}"),
                     "utf-8")
    equal([warnings(c.list), warnings(mixed)], [0, 1],
          "a legal form in the sentence of an exemption is reported once")


def own_profiles(c):
    for party in SCHOOL, P:
        home = f"{c.bench.folder}/{party}"
        c.bench.run("party", "write-profile", party, "--dir", home)
        c.bench.run("key", "new", party, "--out", f"{home}/{party}.key")
        c.bench.run("party", "add", party, "--key", f"{home}/{party}.key.pub",
                    "--as", "ville.officer")
        c.lines_as(party, "letter", "write", "statement", c.contract,
                   "--html", f"{home}/account.html")
        with open(f"{home}/account.html", encoding="utf-8") as f:
            statement = f.read()
        check("57.59" in statement, f"the own statement of {party} lists the sale")
        check(party == P or "seller: Paule" in statement, "a buyer's names the seller")
    own, = c.lines_as(SCHOOL, "invoice", "write", c.contract, "2022-10", "--draft")
    equal(amounts(own["bought"], "payable_cents"), [0, 0, 7099], "a buyer gets her own documents")
    equal(own["bought"][1]["lines"][0]["exemption"], "Small plant", "she reads the seller's reason")
    own, = c.lines_as(P, "invoice", "write", c.contract, "2022-10", "--draft")
    equal(amounts(own["sales"]["documents"]), [5759], "a producer gets her own sales")


def debit(c, bought):
    batch, = c.lines("bank", "export", c.contract, "--only=collect",
                     "--due", DUE, "--out", c.home)[0]["batches"]
    equal([(o["who"], o["amount"]) for o in batch["orders"]], [(SCHOOL, "70.99 EUR")],
          "one debit collects all")
    with open(batch["file"], encoding="utf-8") as f:
        text, = re.findall("<Ustrd>(.*?)<", f.read())
    equal(text.split()[-3:], [d["number"] for d in reversed(bought)], "its text cites all three")
    c.bank = play_bank.Bank(play_bank.iban("FR", 99))
    c.bank.take(batch["file"])
    c.bank.receive(DUE, 100, "", f"Facture {bought[0]['number']}")
    c.run("bank", "import", c.contract, c.bank.write(str(c.home / "bank.camt")))
    equal(c.bills("2022-10")[SCHOOL]["credit_cents"], 100,
          "a transfer that quotes a producer's number is the buyer's")


def books(c):
    report, = c.lines("community", "report", c.contract, "--out", c.home / "books", "--lang=en")
    equal([(v["net_cents"], v["vat_cents"]) for v in report["vat"]], [(200, 40)],
          "the community declares only the VAT of its fee")
    equal({a["account"]: a["cents"] for a in report["accounts"]},
          {"members": 240, "fees": -200, "output-vat": -40}, "sales pass through the accounts")
    equal([(p["party"], p["energy_cents"], p["excise_cents"], p["vat_cents"])
           for p in report["producers"]], [(P, 3900, 899, 960), (Q, 1100, 0, 0)],
          "each producer has her totals")
    table, = (c.home / "books").glob("*-producers.csv")
    equal([row[-1] for row in csv.reader(table.read_text("utf-8-sig").splitlines())][1:],
          ["57.59", "11.00"], "so does the accountant's table")


def correction(c, bought):
    """Q has become liable for VAT since, and her meter was wrong."""
    c.tax(Q, NOVEMBER, rate="20 pct")
    c.read(LONG_DAY, {P: 2000, Q: 2000, SCHOOL: 5000})
    c.run("community", "settle", c.contract)
    equal(amounts(c.bills("2022-10", "--draft", "--member", Q)[Q]["sales"]["documents"]),
          [1100, 1100], "a producer's draft has her note")
    c.bills("2022-10", "--draft", "--member", Q, "--mail", c.home / "mail", code=1)
    equal(c.close("2022-10", "--member", SCHOOL)["documents"], 2, "the fee needs no note")
    after = c.write("2022-10")[SCHOOL]["bought"]
    equal(amounts(after[:3], "payable_cents"), [0, 0, 7099], "the invoices request what they did")
    equal([(d["kind"], d["cites"], d["gross_cents"]) for d in after[3:]],
          [("credit_note", bought[0]["number"], -1919), ("debit_note", bought[1]["number"], 1100)],
          "each producer issues a note")
    equal(amounts(after[3:], "payable_cents"), [0, -919], "the last one has her whole credit")
    check("Small plant" in c.text(after[4]), "a note of an earlier month has the old reason")
    c.bank.receive(c.bank.told + datetime.timedelta(1), 1919, "",
                   f"{after[3]['number']} {bought[0]['number']}")
    said = c.run("bank", "import", c.contract, c.bank.write(str(c.home / "repayment.camt")),
                 "--dry-run", code=1)
    check("seller or the buyer" in said.stdout, "money that quotes a producer's credit note waits")


def prices_by_time(c):
    """The first 48 quarter-hours have one price, and the others two."""
    day = "2022-11-15"
    c.list.write_text(c.list.read_text("utf-8").replace(
        "m2@example.org;;", "m2@example.org;ATU13585627;"), "utf-8")  # she is liable for VAT now
    c.store()
    prices = ["0.09000 EUR/kWh"] * 48 + ["0.15000 EUR/kWh"] * 47 + ["0.16000 EUR/kWh"]
    c.submit("set_schedule", name="hours", period=NOVEMBER, bands='["Night", "Day"]',
             days=json.dumps([{"day": day, "prices": prices, "bands": [0] * 48 + [1] * 48}]))
    c.submit("set_time_price", meter=c.meters[Q], since=NOVEMBER, prices="hours", reason="Agreed")
    c.read(day, {P: 1000, Q: 500000, SCHOOL: 501000})
    c.run("community", "settle", c.contract)
    own, = c.lines_as(P, "invoice", "write", c.contract, "2022-11", "--draft")
    check("open" in [notice["code"] for notice in own["notices"]] and not own["sold"],
          "a producer, who reads no buyer's energy, is told that her month is open")
    c.submit("close_sale", period=NOVEMBER, months=1, who=SCHOOL, producer=P)
    equal(amounts(c.bills("2022-11")[SCHOOL]["bought"], "payable_cents"), [0],
          "an interrupted closing requests nothing")
    said = c.run("invoice", "write", c.contract, "2022-11", "--member", SCHOOL,
                 "--out", c.home / "part", code=1).stderr
    check("billed only in part" in said and "not billed yet" not in said
          and "missing details" not in said, "and that is given as the cause")
    c.close("2022-11")
    bill = c.bills("2022-11", "--out", c.home / "bills")[SCHOOL]
    equal(amounts(bill["bought"], "settled_with")[:2], [bill["bought"][2]["number"]] * 2,
          "closing again completes it")
    of_q = bill["bought"][1]
    equal([(line["band"], line["average_price"], line["net_cents"]) for line in of_q["lines"]],
          [("Night", False, 216000), ("Day", True, 360500)], "only a varying price is an average")
    check("Local energy: Day (average price)" in c.text(of_q), "the invoice says so")
    check("Small plant" not in c.text(of_q), "a producer who is liable claims no exemption")


def second_debit(c):
    """All was issued on one day: October, which is collected, its correction, and November."""
    batch, = c.lines("bank", "export", c.contract, "--only=collect",
                     "--due", DUE, "--out", c.home)[0]["batches"]
    with open(batch["file"], encoding="utf-8") as f:
        cited = re.findall("<Ustrd>(.*?)<", f.read())[0].split()
    october, november = ([d["number"] for d in c.bills(month)[SCHOOL]["bought"]]
                         for month in ("2022-10", "2022-11"))
    equal({number for number in october + november if number in cited},
          {*october[3:], *november}, "a debit cites no invoice that an earlier one has collected")


def backdated_departure(c):
    c.run("directory", "store", c.contract, c.list, "--readmit")
    c.read("2022-11-15", {P: 1000, Q: 500000, SCHOOL: 0})
    c.submit("leave", who=SCHOOL, last_day="2022-10-31")
    said = c.run("invoice", "write", c.contract, "2022-11", "--member", SCHOOL,
                 "--reissue", "--out", c.home / "bills").stderr
    check("nothing was reissued" in said, "issued invoices keep their delivery point: " + said)


def erased_buyer(c):
    """She has left, and a price of her last month is corrected after she was erased."""
    c.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
    c.run("directory", "store", c.contract, c.list)
    c.run("letter", "write", "statement", c.contract, "--to", SCHOOL, "--lang=en",
          "--html", c.home / "hers.html")
    check("seller: Paule" in (c.home / "hers.html").read_text("utf-8"),
          "a statement from the stored list names her sellers")
    c.submit("leave", who=SCHOOL, last_day="2022-12-02")
    said = c.run("directory", "forget", SCHOOL, "--contract", c.contract, "--force").stderr
    check("not billed yet" in said and "can be corrected until 2032-12-31" in said,
          "erasing her warns of her final invoice and of corrections: " + said)
    c.submit("correct_price", meter=c.meters[P], since=NOVEMBER, price="0.2 EUR/kWh", reason="Typo")
    c.run("community", "settle", c.contract)
    equal(c.close("2022-11", "--dry-run", code=1)["erased"], [SCHOOL],
          "a correction's preview lists her")
    c.submit("charge", who=SCHOOL, period="2023-01-01", text="Fee", amount="10 EUR")
    before = c.lines("row", "list", c.contract, "document")
    said = c.run("community", "close", c.contract, "2023-01", "--member", SCHOOL,
                 code=1).stderr
    check("--readmit" in said and "not billed" in said, "closing names the remedy: " + said)
    equal(c.lines("row", "list", c.contract, "document"), before, "and numbers nothing")
    rows = c.list.read_text("utf-8").splitlines(keepends=True)
    c.run("directory", "store", c.contract, c.list, "--readmit")
    equal(c.close("2022-11", "--dry-run")["erased"], [], "listed again, she has a name")
    shorter = c.home / "shorter.csv"
    shorter.write_text("".join(row for row in rows if not row.startswith("3;")), "utf-8")
    check("1 removed" in c.run("directory", "store", c.contract, shorter,
                               "--remove-missing").stdout, "her row goes")
    said = c.run("community", "close", c.contract, "2023-01", "--member", SCHOOL).stderr
    check("without a name" in said and "before you run `concordat invoice write`" in said,
          "a missing row gets the warning, with a remedy that is still possible: " + said)
    check(c.lines("row", "list", c.contract, "document") != before,
          "but she is billed")


def only_sums(c):
    """Q's first of December has only the grid operator's sums."""
    c.read("2022-12-02", {P: 1000, Q: 0, SCHOOL: 1000})
    for only in (), ("--member", SCHOOL):
        refusal = c.run("community", "close", c.contract, "2022-12", *only, code=1).stderr
        check(f"cannot bill {Q}" in refusal, f"a day without quarter-hours stops close {only}")
    equal({row["key"][0] for row in c.lines("row", "list", c.contract, "sale_document")},
          {OCTOBER, NOVEMBER}, "not even the other producer has billed")


def change_of_seller(c):
    """The community was the seller in October after all, and then exempt."""
    c.submit("set_seller", since=NOVEMBER, who_sells="producers", reason="Statutes")
    c.submit("set_seller", since=OCTOBER, who_sells="community", reason="Mistake")
    c.submit("set_prices", since=OCTOBER, vat_rate="0 pct", reason="Mistake")
    c.close("2022-10")
    bills = c.write("2022-10")
    equal([bills[party]["sales"]["gross_cents"] for party in (P, Q)], [0, 0],
          "a corrected seller takes the producers' invoices back")
    equal(bills[P]["sales"]["rates"], [], "a rate that is taken back has no row")
    last = bills[SCHOOL]["bought"][-1]
    check(SMALL_BUSINESS in c.text(last), "without a reason in the ledger, the note gives it")
    c.submit("set_prices", since=OCTOBER, why_exempt="Article 261", fee="0 EUR/kWh", reason="Law")
    c.close("2022-10")
    newest = c.write("2022-10")[SCHOOL]["bought"][-1]
    check("Article 261" in c.text(newest), "the ledger's reason comes first")
    check("Article 261" not in c.text(last), "a reprint keeps its reason")
    check("agree with the ledger" in c.run("community", "report", c.contract).stdout,
          "the books still agree with the accounts")


def main(bench, _):
    bench.up(3, election_ms=3000)
    c = Lyon(bench)
    c.set_up()
    closing(c)
    bought = documents(c)
    mixed_note(c)
    books(c)
    own_profiles(c)
    debit(c, bought)
    correction(c, bought)
    prices_by_time(c)
    second_debit(c)
    only_sums(c)
    change_of_seller(c)
    erased_buyer(c)
    backdated_departure(c)


if __name__ == "__main__":
    harness.main(main)
