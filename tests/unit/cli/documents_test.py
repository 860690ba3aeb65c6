#!/usr/bin/python3
"""documents_test.py CONCORDAT INVOICE_DRIVER MODULE [DIR]: invoices and letters, read back with
Poppler, ZBar and Python's parsers. DIR keeps the files, for the official validators."""
import base64
import csv
import ctypes
import ctypes.util
import email
import email.header
import email.policy
import gzip
import html
import json
import os
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import unittest
import zlib
from collections import Counter
from datetime import date
from decimal import Decimal
from pathlib import Path
from xml.etree import ElementTree

import openpyxl

CONCORDAT, DRIVER, MODULE = (Path(path).resolve() for path in sys.argv[1:4])
IBAN, MEMBER_IBAN, CREDITOR = "AT611904300234573201", "DE89370400440532013000", "DE98ZZZ09999999999"
OFFICE = dict(party="office", name="Energiegemeinschaft Grüntal", street="Hauptplatz 1",
              postcode="8010", city="Graz", country="Österreich", vat="ATU 1234 5678", iban=IBAN,
              creditor=CREDITOR, email="buero@gruental.example", register="ZVR 123456789",
              note="Mitgliedsbeiträge unterliegen nicht der Umsatzsteuer.")
NAMES = ['<b>A &amp; "B"</b> ]]>', "Eve\r\nBcc: x@example.org", "=1+1", "@SUM(A1) {1} %s (\\",
         "Ελένη Иванова Łukasz Nguyễn", "王小明 김민준", "=?UTF-8?B?eA==?=", "Müller-" * 30 + "X"]
CODE = "ABCDE-FGHJK-MNPQR-STVWX-YZ012-34567"


def person(party, name, **more):
    return dict(party=party, name=name, street="Feldweg 27", postcode="8020", city="Graz",
                email=f"{party}@example.org") | more


PEOPLE = [OFFICE, person("ann", "Anna Huber", iban=MEMBER_IBAN, mandate="M-017", language="de"),
          person("bob", "Bob Baker"), person("lea", "Léa Martin", language="fr", email="a@b.fr, c"),
          person("roof", "Jan de Vries", iban=MEMBER_IBAN, language="nl"),
          person("farm", "Hill Farm Ltd", vat="DE123456789", country="DE", iban=MEMBER_IBAN),
          *(person(f"odd{i}", name) for i, name in enumerate(NAMES))]


def day(text):
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


def energy(kwh, vat=20, **more):
    return dict(energy=kwh * 10**6, price=12000, net=kwh * 12, rate=vat * 10**4) | more


def charge(cents, vat=20, **more):
    return dict(item=4, net=cents, rate=vat * 10**4) | more


def invoice(number, party, tax, *lines, **more):
    return dict(number=f"G-2026-{number}", party=party, lines=lines, tax=tax,
                net=sum(line["net"] for line in lines), first=day("2026-07-01"),
                last=day("2026-07-31"), issued=day("2026-08-02"), due=day("2026-08-16")) | more


USUAL = [energy(84, meter="AT0080000802000000000000000123456", total=212_400_000),
         energy(84, item=2, price=1000, net=84), charge(200, 0, item=3)]
INVOICES = [
    invoice(1, "ann", 218, *USUAL, carried=300),
    invoice(2, "bob", 218, *USUAL, carried=-100),
    # VAT on the difference would be -0.02; the invoice had 0.05, and 0.02 is right.
    invoice(3, "lea", -3, energy(1), energy(-2, billed_before=True), corrects="G-2026-0",
            keeps_credit=True),
    invoice(4, "bob", 24, energy(20), energy(-10, billed_before=True), corrects="G-2026-2",
            settled_with="G-2026-8"),
    invoice(5, "roof", 0, energy(500, 0, meter="871687120000000011", total=900_000_000),
            energy(100, 0, meter="871687120000000028", total=150_000_000), self_billed=True),
    invoice(6, "farm", 0, energy(900, 0, reverse=True), self_billed=True),
    invoice(7, "farm", -156, energy(800, 13), energy(-900, 13, billed_before=True),
            self_billed=True, corrects="G-2026-6"),
    invoice(8, "bob", 1780, *(charge(100, text=f"Item {i}.") for i in range(90)), charge(-100)),
    *(invoice(10 + i, f"odd{i}", 20, charge(100, text=name)) for i, name in enumerate(NAMES))]
PAYMENTS = [dict(party="bob", reference="B1", day=day("2026-07-20"), cents=700),
            dict(party="tax", reference="B2", day=day("2026-07-15"), cents=-50, is_vat=True)]


def run(*argv, code=0, **env):
    done = subprocess.run(argv, capture_output=True, encoding="utf-8", check=False,
                          env=os.environ | {"LC_ALL": "C.UTF-8"} | env)
    assert done.returncode == code, done
    return done


def write_list(path, rows):
    with open(path, "w", encoding="utf-8", newline="") as file:
        writer = csv.DictWriter(file, list({key: 0 for row in rows for key in row}))
        writer.writeheader()
        writer.writerows(rows)
    return path


def read_list(path):
    with open(path, encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def bill(invoices, *options, people=PEOPLE, **more):
    Path("invoices.json").write_text(json.dumps(invoices), "utf-8")
    return run("bin/driver", "invoice", "write", "invoices.json", "2026-07",
               write_list("people.csv", people), *options, **more)


def file_of(number, extension="pdf", folder="out"):
    [path] = Path(folder).glob(f"*-G-2026-{number}.{extension}")
    return path


def pages(path):
    text = run("pdftotext", "-raw", path, "-").stdout
    return [" ".join(page.split()) for page in text.split("\f")[:-1]]


def qr_code(path, code=0):
    run("pdftoppm", "-gray", "-r", "150", "-singlefile", path, "page")
    return run("zbarimg", "-q", "--nodbus", "--raw", "--oneshot", "-Sbinary", "page.pgm",
               code=code).stdout


def values(number, path, folder="xml"):
    tree = ElementTree.parse(file_of(number, "xml", folder))
    return [node.text for node in tree.iterfind(".//{*}" + path.replace("/", "/{*}"))]


def message(number, policy=email.policy.strict):
    return email.message_from_bytes(file_of(number, "eml", "mail").read_bytes(), policy=policy)


class Documents(unittest.TestCase):
    def has(self, text, *parts):
        for part in parts:
            self.assertIn(part, text)


class Invoices(Documents):
    @classmethod
    def setUpClass(cls):
        cls.done = bill(INVOICES + PAYMENTS, "--out", "out", "--xml", "xml", "--mail", "mail",
                        "--pdf", "all.pdf", "--account", "sales=4000")

    def test_debit_is_announced_for_a_business_day(self):
        [page] = pages(file_of(1))
        for text in page, " ".join(message(1).get_body().get_content().split()):
            self.has(text, "Rechnung G-2026-1", "12,10 € am 17. August 2026", "M-017", CREDITOR)
            self.assertNotIn(MEMBER_IBAN, text.replace(" ", ""))
        self.assertEqual(values(1, "DirectDebitMandateID"), ["M-017"])

    def test_qr_code_includes_the_earlier_debt(self):
        self.assertEqual(len(pages(file_of(2))), 1)
        self.assertEqual(qr_code(file_of(2)).split("\n"), [
            "BCD", "002", "1", "SCT", "", OFFICE["name"], IBAN, "EUR16.10", "", "", "bob G-2026-2"])

    def test_qr_code_needs_a_bic_outside_the_eea(self):
        swiss = OFFICE | dict(iban="CH9300762011623852957")
        bill(INVOICES[1:2], "--pdf", "bic.pdf", people=[swiss | dict(bic="UBSWCHZH"), *PEOPLE[1:]])
        self.assertEqual(qr_code("bic.pdf").split("\n")[4], "UBSWCHZH")
        bill(INVOICES[1:2], "--pdf", "no-bic.pdf", people=[swiss, *PEOPLE[1:]])
        self.has(pages("no-bic.pdf")[0], "Please transfer", "CH93 0076")
        self.assertEqual(qr_code("no-bic.pdf", code=4), "")  # zbarimg found none

    def test_creditor_reference_has_its_own_field(self):
        for given, fields in [("RF18 5390 0754 7034", ["RF18539007547034"]),
                              ("RF19 5390\n0754 7034", ["", "RF19 5390 0754 7034"])]:
            bill([INVOICES[1] | dict(reference=given)], "--pdf", "rf.pdf")
            self.assertEqual(qr_code("rf.pdf").split("\n")[9:], fields)

    def test_a_correction_is_sent_alone(self):
        bill([INVOICES[1], INVOICES[3] | dict(issued=day("2026-09-01"))], "--mail", "notes",
             "--issued-since", "2026-09-01")
        self.assertEqual(os.listdir("notes"), ["2026-07-bob-G-2026-4.eml"])

    def test_address_in_one_cell(self):
        bob = person("bob", "Bob", street="1 rue Haute 12250 Roquefort", postcode="", city="")
        self.assertEqual(bill(INVOICES[1:2], people=[OFFICE, bob]).stderr, "")

    def test_other_settlements(self):
        self.has(pages(file_of(3))[0], "Avoir G-2026-3", "G-2026-0", "0,15 € est reporté")
        self.has(pages(file_of(4))[0], "Debit note", "together with document G-2026-8")
        self.has(pages(file_of(5))[0], "uitgereikt door afnemer", "72,00 aan u over", "Geen btw")
        self.has(pages(file_of(6))[0], "Self-billing", "Reverse charge", "DE123456789")
        self.has(pages(file_of(7))[0], "Please transfer €13.56")

    def test_a_correction_lowers_a_producers_credit(self):
        bill([INVOICES[6] | dict(carried=1356, earlier=5000)], "--pdf", "lower.pdf")
        [page] = pages("lower.pdf")
        self.has(page, "Deducted from your credit", "€13.56 is deducted from your credit")
        self.assertNotIn("Credit on your account", page)

    def test_a_debit_is_announced_with_the_earlier_debt(self):
        bill([INVOICES[0] | dict(earlier=-1313)], "--pdf", "both.pdf")
        self.has(pages("both.pdf")[0], "insgesamt 25,23 €")

    def test_e_invoices(self):
        fields = ["ExchangedDocument/TypeCode", "SellerTradeParty/ID", "GrandTotalAmount",
                  "DuePayableAmount", "SpecifiedTradeSettlementPaymentMeans/TypeCode",
                  "ApplicableHeaderTradeSettlement/ApplicableTradeTax/CategoryCode"]
        for number, expected in enumerate([
                "380 office 15.10 12.10 59 S E", "380 office 15.10 15.10 58 S E",
                "381 office 0.15 0.15 97 S", "383 office 1.44 0.00 97 S",
                "389 roof 72.00 72.00 58 O", "389 farm 108.00 108.00 58 AE",
                "261 farm 13.56 13.56 58 S", "380 office 106.80 106.80 58 S"], 1):
            self.assertEqual([v for f in fields for v in values(number, f)], expected.split())
            *nets, total = map(Decimal, values(number, "LineTotalAmount"))
            factors = zip(values(number, "BilledQuantity"), values(number, "ChargeAmount"))
            self.assertEqual([Decimal(a) * abs(Decimal(b)) for a, b in factors], nets)
            self.assertEqual(sum(nets), total)
        self.assertEqual(values(1, "CountryID"), ["AT", "AT"])
        self.assertEqual(values(5, "SpecifiedTaxRegistration"), [])

    def test_no_debit_below_the_minimum(self):
        bill([INVOICES[0] | dict(number=f"G-2026-{least}", smallest_debit=least)
              for least in (1210, 1211)], "--xml", "small")
        means = "SpecifiedTradeSettlementPaymentMeans/TypeCode"
        self.assertEqual(values(1210, means, "small"), ["59"])
        self.assertEqual(values(1211, means, "small"), ["97"])
        self.assertEqual(values(1211, "DirectDebitMandateID", "small"), [])
        self.has(values(1211, "SpecifiedTradePaymentTerms/Description", "small")[0], "späteren")

    def test_archive_format(self):
        run("pdfdetach", "-saveall", file_of(1))
        self.assertEqual(Path("factur-x.xml").read_bytes(), file_of(1, "xml", "xml").read_bytes())
        self.has(file_of(14).read_bytes(), b"<pdfaid:part>3<", b"/GTS_PDFA1", b"/AFRelationship",
                 b"/CIDToGIDMap /Identity", b">EN 16931<")
        self.assertNotIn(b"factur-x", Path("all.pdf").read_bytes())

    def test_a_copy_is_identical(self):
        bill(INVOICES[1:2], "--out", "copy", "--member", "bob", TZ="Asia/Tokyo")
        self.assertEqual(file_of(2, folder="copy").read_bytes(), file_of(2).read_bytes())
        self.assertEqual(len(os.listdir("copy")), 2)

    def test_all_cores_write_the_same_bytes_as_one(self) -> None:
        many = [invoice(100 + n, "bob", 20, charge(100)) for n in range(60)]  # enough for workers
        cores, written = os.sched_getaffinity(0), []
        self.addCleanup(os.sched_setaffinity, 0, cores)
        for folder, allowed in ("alone", {min(cores)}), ("together", cores):
            os.sched_setaffinity(0, allowed)
            bill(many, "--out", folder, "--xml", folder, "--pdf", f"{folder}/all.pdf")
            written.append({path.name: path.read_bytes() for path in Path(folder).iterdir()
                            if path.suffix in (".pdf", ".html", ".xml")})
        self.assertEqual(len(written[0]), 3 * len(many) + 1)
        self.assertEqual(written[0], written[1])

    def test_long_table(self):
        all_pages = pages(file_of(8))
        self.assertEqual(re.findall(r"Item (\d+)", "".join(all_pages)), list(map(str, range(90))))
        self.has(all_pages[1], "Description", "Bob Baker", "ATU 1234 5678")
        self.has(all_pages[1].replace(" ", ""), f"2/{len(all_pages)}")

    def test_names_stay_text(self):
        book = openpyxl.load_workbook("out/2026-07.xlsx")
        cells = [cell for sheet in book for row in sheet.iter_rows() for cell in row]
        self.assertNotIn("f", {cell.data_type for cell in cells})
        for number, given in enumerate(NAMES, 10):
            name = given.replace("\r\n", " ")
            self.has("".join(pages(file_of(number))).replace(" ", ""), name.replace(" ", ""))
            self.has(file_of(number, "html").read_text("utf-8"), html.escape(name))
            self.assertEqual(values(number, "BuyerTradeParty/Name"), [name])
            self.assertIn(name, [cell.value for cell in cells])
            address = f"odd{number - 10}@example.org"
            self.assertEqual([to.addr_spec for to in message(number)["To"].addresses], [address])
            self.assertEqual(message(number).keys(), message(2).keys())
            words = email.header.decode_header(message(number, email.policy.compat32)["To"])
            self.assertEqual(words[0][0].decode(), name)
        for row in read_list("out/2026-07.csv") + read_list("out/2026-07-journal.csv"):
            self.assertFalse([cell for cell in row.values() if cell.startswith(("=", "@"))])

    def test_mail(self):
        [attachment] = message(2).iter_attachments()
        self.assertEqual(attachment.get_content(), file_of(2).read_bytes())
        self.assertEqual(attachment.get_filename(), file_of(2).name)
        self.assertEqual(message(2)["From"], f"{OFFICE['name']} <{OFFICE['email']}>")
        self.assertEqual(message(2)["Subject"], "Invoice G-2026-2")
        self.assertEqual(list(Path("mail").glob("*lea*")), [file_of(3, folder="mail")])
        [warning] = self.done.stderr.splitlines()
        self.has(warning, "without a valid e-mail address: 1, the first for lea")
        for path in [*Path("mail").iterdir(), *Path("out").iterdir()]:
            self.assertEqual(path.stat().st_mode & 0o077, 0)

    def test_journal_balances(self):
        rows = read_list("out/2026-07-journal.csv")
        entries, accounts = Counter(), Counter()
        for row in rows:
            cents = (Decimal(row["Debit (EUR)"]) - Decimal(row["Credit (EUR)"])) * 100
            entries[row["Entry"]] += cents
            accounts[row["Account"]] += cents
        self.assertEqual(list(entries.values()), [0] * len(INVOICES + PAYMENTS))
        self.assertEqual([row["Date"] for row in rows], sorted(row["Date"] for row in rows))
        self.assertEqual(dict(accounts), {
            "bank": 650, "vat-paid": 50, "4000": -2124, "fees": -568, "charges": -9700,
            "output-vat": -2397, "purchases": 16800, "input-vat": -156, "members": -2555})

    def test_draft(self):
        draft = INVOICES[1] | dict(draft=True, number=None, carried=0)
        bill([draft], "--pdf", "draft.pdf", "--journal", "draft.csv")
        self.has(pages("draft.pdf")[0], "Draft: Invoice", "do not pay")
        self.assertNotIn("transfer", pages("draft.pdf")[0])
        self.assertNotIn(b"factur-x", Path("draft.pdf").read_bytes())
        self.assertEqual(read_list("draft.csv"), [])
        self.has(bill([draft], "--mail", "none", code=1).stderr, "drafts cannot be sent")

    def test_an_unlawful_invoice_is_left_out(self):
        people = [OFFICE, PEOPLE[1] | dict(city=""), PEOPLE[2]]
        done = bill(INVOICES[:2], "--out", "some", people=people, code=1)
        self.has(done.stderr, "ann: left out", "address")
        self.assertEqual(list(Path("some").glob("*.pdf")), [file_of(2, folder="some")])

    def test_refusals(self):
        for change, problem in [(dict(vat=""), "seller's VAT number"), (dict(note=""), "no VAT"),
                                (dict(iban=IBAN[:-1] + "2"), "IBAN"), (dict(city=""), "address"),
                                (dict(creditor=""), "creditor"), (dict(country="Oz."), "country")]:
            done = bill(INVOICES[:1], "--xml", "none", people=[OFFICE | change, PEOPLE[1]], code=1)
            self.has(done.stderr, problem, ": office\n", "nothing is written")
        self.has(bill([INVOICES[0] | dict(tax=219)], "--xml", "none", code=1).stderr, "ann: An")
        self.has(bill([], "--out", "none", "--account", "sale=1", code=2).stderr, "sales")
        self.assertFalse(Path("none").exists())
        for option in "--pdf", "--html", "--journal":
            self.has(bill(INVOICES[:1], option, "people.csv", code=2).stderr, "list of people")


def french(party, **more):
    return person(party, party.title(), country="FR", language="fr", iban=MEMBER_IBAN) | more


class FrenchInvoices(Documents):
    PEOPLE = [
        french("office", vat="FR11999001001", register="RCS Lyon 999 001 001", iban=IBAN,
               creditor=CREDITOR, note="Exonération de TVA, article 261 du CGI"),
        french("home", mandate="M-1"), french("private"), french("shop", vat="FR22999000029"),
        french("school", register="219 990 017 00028", **{
            "Code service": "ECOLES", "N° d’engagement": "EJ-2026-7"}),
        french("small", register="999000201", note="TVA non applicable, art. 293 B du CGI", **{
            "Pénalités de retard": "12 % par an", "Escompte": "1 % à 8 jours",
            "Indemnité de recouvrement": "40 euros, plus les frais justifiés",
            "Adresse de facturation électronique": "999000201_SOLAIRE"}),
        french("roof", vat="FR33999000508", register="99900050800013"),
        french("abroad", country="DE", vat="DE123456789"),
        french("club", register="W691234567"), french("offline", email=""),
        french("town", register="219990025"),
        french("swapped", register="999000092"),
        french("rounded", register="9,99001E+13"),
        french("short", vat="FR33999000508", register="9990005080001"),
        french("typo", register="999000011", **{"Adresse de facturation électronique": "9990 X"})]
    NOTE = dict(corrects="G-2026-2", corrects_issued=day("2026-08-01"))
    INVOICES = [
        invoice(1, "home", 218, *USUAL),
        invoice(2, "shop", 3, energy(0, energy=1_237_123, net=15)),
        invoice(3, "shop", -3, energy(1), energy(-2, billed_before=True), **NOTE),
        invoice(4, "shop", 24, energy(20), energy(-10, billed_before=True), **NOTE),
        invoice(5, "school", 960, energy(300, price=13000, net=3900),
                energy(300, item=5, price=2998, net=899), seller="roof"),
        invoice(6, "shop", 0, energy(100, 0), seller="small"),
        invoice(7, "small", 0, energy(100, 0), self_billed=True),
        invoice(8, "roof", -240, energy(800), energy(-900, billed_before=True), self_billed=True,
                **NOTE),
        invoice(9, "roof", 0, energy(900, 0, reverse=True), self_billed=True),
        invoice(10, "abroad", 40, charge(200)),
        # The exact average is 0.123454 EUR/kWh.
        invoice(11, "shop", 49382, energy(20000, average=True, price=12345, net=246908)),
        invoice(12, "home", 0, energy(100, 0), seller="small")]

    @classmethod
    def setUpClass(cls):
        cls.done = bill(cls.INVOICES, "--out", "fr", "--xml", "fr", people=cls.PEOPLE)

    def field(self, number, path):
        return values(number, path, "fr")

    def notes(self, number, folder="fr"):
        tree = ElementTree.parse(file_of(number, "xml", folder))
        return {note.findtext("{*}SubjectCode"): " ".join(note.findtext("{*}Content").split())
                for note in tree.iterfind(".//{*}IncludedNote")}

    def test_complete_details_get_no_warning(self):
        self.assertEqual(self.done.stderr, "")

    def test_a_no_break_space_embeds_no_second_font(self) -> None:
        path = file_of(11, folder="fr")
        self.assertIn("\u00a0€", file_of(11, "html", "fr").read_text("utf-8"))
        self.has(pages(path)[0], "493,82 €")
        fonts = re.findall(r"(?m)^[A-Z]{6}\+(\S+)", run("pdffonts", path).stdout)
        self.assertEqual(set(Counter(fonts).values()), {1}, fonts)

    def test_type_mode_and_treatment(self):
        for number, expected in enumerate([
                "380 M1 B2C", "380 B1 B2B", "381 B1 B2B", "380 B1 B2B", "380 B1 B2B", "380 B1 B2B",
                "389 B1 B2B", "261 B1 B2B", "389 B1 B2B", "380 S1 B2BINT"], 1):
            mode = self.field(number, "BusinessProcessSpecifiedDocumentContextParameter/ID")
            self.assertEqual([*self.field(number, "ExchangedDocument/TypeCode"), *mode,
                              self.notes(number)["BAR"]], expected.split())

    def test_terms_between_businesses_are_printed(self):
        for number, terms in [(2, ["40 €", "10 points", "néant"]),
                              (5, ["40 €", "8 points", "néant"]),
                              (6, ["frais justifiés", "12 % par an", "1 % à 8 jours"])]:
            for subject, term in zip(["PMT", "PMD", "AAB"], terms):
                self.has(self.notes(number)[subject], term)
                self.has(" ".join(pages(file_of(number, folder="fr"))), self.notes(number)[subject])

    def test_a_consumer_owes_no_recovery_fee(self):
        for number in 1, 12:
            self.has(self.notes(number)["PMT"], "non applicable")
            self.has(self.notes(number)["PMD"], "taux légal")
            self.assertNotIn("recouvrement", " ".join(pages(file_of(number, folder="fr"))))

    def test_addresses(self):
        self.assertEqual(self.field(1, "URIID"), ["999001001", "home@example.org"])
        self.assertEqual(self.field(7, "URIID"), ["999000201_SOLAIRE", "999001001"])
        self.has(file_of(2, "xml", "fr").read_text("utf-8"),
                 '"0225">999000029<', '"0002">999000029<')

    def test_public_buyer(self):
        self.assertEqual([self.field(5, path) for path in (
            "BuyerTradeParty/GlobalID", "BuyerTradeParty/URIUniversalCommunication/URIID",
            "BuyerReference", "BuyerOrderReferencedDocument/IssuerAssignedID")],
            [["21999001700028"], ["219990017_21999001700028_ECOLES"], ["ECOLES"], ["EJ-2026-7"]])
        self.has(pages(file_of(5, folder="fr"))[0], "ECOLES", "EJ-2026-7")

    def test_agent_is_payee(self):
        self.assertEqual(self.field(5, "PayeeTradeParty/SpecifiedLegalOrganization/ID"),
                         ["999001001"])
        self.assertEqual(self.field(5, "PayeePartyCreditorFinancialAccount/IBANID"), [IBAN])
        self.has(self.notes(5)["DCL"], "émis par Office")

    def test_quantities_stay_exact(self):
        factors = ["BilledQuantity", "ChargeAmount", "BasisQuantity"]
        self.assertEqual([self.field(2, f) for f in factors], [["1237.123"], ["0.12"], ["1000"]])
        self.assertEqual(file_of(2, "xml", "fr").read_text("utf-8").count('unitCode="WHR"'), 2)
        self.assertEqual([self.field(11, f) for f in factors],
                         [["20000.000"], ["2469.08"], ["20000.000"]])

    def test_corrections_date_what_they_cite(self):
        for number in 3, 4, 8:
            self.assertEqual(self.field(number, "FormattedIssueDateTime/DateTimeString"),
                             ["20260801"])

    def test_exemption_codes(self):
        self.assertEqual([self.field(number, "ExemptionReasonCode") for number in (1, 6, 9)],
                         [[], ["VATEX-FR-FRANCHISE"], ["VATEX-EU-AE"]])

    def test_gaps_name_the_cell(self):
        gaps = {"club": "SIREN or SIRET in the column 'register'", "offline": "column 'email'",
                "town": "14 digits", "typo": "column 'e-invoice address'",
                "short": "no readable SIREN", "swapped": "check digit"}
        done = bill([*(invoice(party, party, 40, charge(200)) for party in gaps),
                     invoice(1, "private", 0, energy(5, 0), self_billed=True),
                     invoice(2.1, "shop", 40, charge(200)), invoice(3, "shop", -40, charge(-200))],
                    "--xml", "gaps", people=self.PEOPLE)
        gaps |= {"private": "private person", "G-2026-2.1": "prefix", "G-2026-3": "must cite"}
        said = {line.rpartition(": ")[2]: line for line in done.stderr.splitlines()}
        self.assertEqual(said.keys(), gaps.keys())
        for where, remedy in gaps.items():
            self.has(said[where], remedy)
        self.assertEqual(self.notes(1, "gaps")["BAR"], "OUTOFSCOPE")

    def test_refuses_a_rounded_number(self):
        done = bill([invoice(1, "rounded", 40, charge(200))], "--xml", "refused",
                    people=self.PEOPLE, code=1)
        self.has(done.stderr, "spreadsheet", "nothing is written")

    def test_writes_what_only_a_platform_would_reject(self):
        done = bill([invoice(1, "offline", 40, charge(200))], "--xml", "posted",
                    people=self.PEOPLE)
        self.has(done.stderr, "column 'email'")

    def test_a_rounded_number_is_not_printed(self):
        bill([invoice(1, "rounded", 40, charge(200), draft=True)], "--pdf", "lost.pdf",
             people=self.PEOPLE)
        self.assertNotIn("E+13", " ".join(pages("lost.pdf")))


class Invitations(Documents):
    def write(self, parties, *options, link=None, **more):
        codes = write_list("codes.csv", [
            dict(party=party, code=CODE, address=f"https://a.example/#/join/{link or party}/{CODE}")
            for party in parties])
        return run(CONCORDAT, "letter", "write", "invitation", codes, *options, **more)

    def test_four_languages(self):
        self.write(["ann", "bob", "lea", "roof"], "--people", write_list("list.csv", PEOPLE),
                   "--from", "Town <&> Hall", "--from", "1 Main St", "--pdf", "four.pdf")
        titles = ["Ihr Online-Zugang", "Your online access", "Votre accès", "Uw online toegang"]
        for page, title, who in zip(pages("four.pdf"), titles, PEOPLE[1:5], strict=True):
            self.has(page, title, f"{who['name']} Feldweg 27 8020 Graz", CODE, "1 Main St")
        self.assertEqual(qr_code("four.pdf"), f"https://a.example/#/join/ann/{CODE}")
        self.assertNotIn(b"/Interpolate true", Path("four.pdf").read_bytes())
        metadata = ElementTree.fromstring(run("pdfinfo", "-meta", "four.pdf").stdout)
        self.assertIn("Town <&> Hall", list(metadata.itertext()))

    def test_volumes(self):
        codes = write_list("many.csv", [dict(party=f"p{i}", code=CODE) for i in range(1001)])
        done = run(CONCORDAT, "letter", "write", "invitation", codes, "--pdf", "many.pdf", "--json")
        self.assertEqual(json.loads(done.stdout)["files"], ["many.pdf", "many-2.pdf"])
        self.assertRegex(run("pdfinfo", "many.pdf").stdout, r"Pages: +1000\n")
        self.has(pages("many-2.pdf")[0], "p1000")
        codes = write_list("few.csv", [dict(party="p0", code=CODE)])
        done = run(CONCORDAT, "letter", "write", "invitation", codes, "--pdf", "many.pdf")
        self.assertIn("many-2.pdf is left from an earlier run", done.stderr)

    def test_mistakes(self):
        done = self.write(["ann", "bob"], "--pdf", "no.pdf", link="ann", code=2)
        self.has(done.stderr, "codes.csv:3", "do not belong together")
        self.assertFalse(Path("no.pdf").exists())
        self.write(["../up"], "--out", "each")
        self.assertEqual(os.listdir("each"), ["%2E.%2Fup.pdf"])
        self.has(self.write(["ann"], "--from", "\U000d0000", "--pdf", "font.pdf").stderr,
                 "no installed font has: 1, the first for ann")

    def test_other_commands_do_not_load_the_renderer(self):
        self.assertNotRegex(run("ldd", CONCORDAT).stdout, "pango|cairo|qpdf|fontconfig")

    def test_commands_start_without_rocksdb(self):
        libraries = run("ldd", CONCORDAT).stdout
        self.assertIn("libcrypto", libraries)
        self.assertNotIn("rocksdb", libraries)


def svg(content: str) -> bytes:
    return ('<svg xmlns="http://www.w3.org/2000/svg" xmlns:xlink="http://www.w3.org/1999/xlink" '
            f'viewBox="0 0 20 10">{content}</svg>').encode()


def embedded(media_type: str, file: bytes) -> str:
    return ('<image width="20" height="10" preserveAspectRatio="none" '
            f'xlink:href="data:{media_type};base64,{base64.encodebytes(file).decode()}"/>')


def png(width: int, height: int, rows: bytes) -> bytes:
    """With alpha."""
    chunks = (b"IHDR" + struct.pack(">IIBBBBB", width, height, 8, 6, 0, 0, 0),
              b"IDAT" + zlib.compress(rows), b"IEND")
    return b"\x89PNG\r\n\x1a\n" + b"".join(
        struct.pack(">I", len(one) - 4) + one + struct.pack(">I", zlib.crc32(one))
        for one in chunks)


def webp(pixel: bytes) -> bytes:
    file = ctypes.c_void_p()
    size = ctypes.CDLL(ctypes.util.find_library("webp")).WebPEncodeLosslessRGB(
        pixel * 4, 2, 2, 6, ctypes.byref(file))
    return ctypes.string_at(file, size)


class Letterheads(Documents):
    RED = png(2, 1, b"\0" + b"\xff\0\0\xff" * 2)

    def write(self, logo: bytes, **members: str) -> str:
        """Two letters in head.pdf and head.html. Returns the warnings."""
        Path("head").mkdir(exist_ok=True)
        Path("head/logo").write_bytes(logo)
        Path("head/letterhead.json").write_text(json.dumps(
            {"name": "Town <b>", "address": "1 Main St", "website": "https://town.example",
             "color": "#0055a4", "logo": "logo"} | members))
        codes = write_list("two.csv", [dict(party=party, code=CODE) for party in "ab"])
        return str(run(CONCORDAT, "letter", "write", "invitation", codes, "--lang=en", "--pdf",
                       "head.pdf", "--html", "head.html", CONCORDAT_LETTERHEAD="head").stderr)

    def assert_logo(self, *colour: int) -> None:
        """As printed near its left edge."""
        pixel = subprocess.check_output(
            "pdftoppm -r 25.4 -x 28 -y 24 -W 1 -H 1 -singlefile head.pdf".split())[-3:]
        self.assertLess(max(abs(a - b) for a, b in zip(pixel, colour)), 8, tuple(pixel))

    def red_jpeg(self) -> bytes:
        self.write(self.RED)
        run("pdftoppm", *"-jpeg -x 170 -y 120 -W 16 -H 16 -singlefile head.pdf red".split())
        return Path("red.jpg").read_bytes()

    def test_formats(self) -> None:
        for logo, colour in (
                (self.RED, (255, 0, 0)), (self.red_jpeg() + b"trailer", (255, 0, 0)),
                (webp(b"\0\x80\0"), (0, 128, 0)),
                (svg('<rect width="20" height="10" fill="blue" opacity=".5"/>'), (127, 127, 255)),
                (svg('<rect x="10" width="5" height="10" fill="white"/>'), (0, 0x55, 0xa4))):
            self.assertEqual(self.write(logo), "")
            self.assert_logo(*colour)
            self.assertNotRegex(Path("head.pdf").read_bytes(), b"/SMask|/Interpolate true|CMYK")

    def test_an_svg_is_drawn_whole(self) -> None:
        red = '<rect width="20" height="10" fill="red"/>'
        shadow = ('<filter id="s" x="-2" width="4"><feDropShadow dx="-10" dy="0" stdDeviation=".1" '
                  'flood-color="red"/></filter>'
                  '<rect x="10" width="10" height="10" filter="url(#s)"/>')
        unseen = ('<style>.unused{fill:var(--a)} .old{display:none}</style>'
                  '<image class="old" width="20" height="10" xlink:href="draft.png"/>'
                  '<switch><foreignObject requiredExtensions="x" width="20" height="10"/>'
                  '<g/></switch>')
        for logo in (svg(embedded("img/png", self.RED)),
                     svg(embedded("image/jpg", self.red_jpeg())),
                     svg(embedded("image/webp", webp(b"\xff\0\0"))),
                     svg(embedded("image/svg+xml", svg(red))), svg(shadow),
                     svg(shadow.replace('x="10"', 'fill="red"')), svg(red + unseen),
                     gzip.compress(svg(red)),
                     b'<!DOCTYPE svg [<!ENTITY c "red">]>' + svg(red.replace("red", "&c;")),
                     b'<?xml version="1.0" encoding="windows-1252"?><!-- \x80 -->' + svg(red)):
            with self.subTest(logo=logo):
                self.assertEqual(self.write(logo), "")
                self.assert_logo(255, 0, 0)

    def test_a_logo_that_would_lack_a_part_is_left_out(self) -> None:
        jpeg, box = self.red_jpeg(), '<rect width="9" height="9" {}/>'.format
        thumbnail = b"\xff\xe1" + struct.pack(">H", len(jpeg) + 2) + jpeg
        large = embedded("image/png", png(4000, 4000, bytes(4000 * 16001)))
        for part, cause in (
                ("<style>:root{--a:red} rect{fill:var(--a)}</style>" + box(""), "CSS variable"),
                (box('fill="rgb(var(--a))"'), "CSS variable"),
                (box('style="opacity:var(--a, calc(1/2))"'), "CSS variable"),
                (box('fill="oklch(60% .2 30)"'), "color function"),
                ('<image width="9" height="9" href="arms.png"/>', "links to an image"),
                ('<use xlink:href="arms.svg#a"/>', "links to an image"),
                ('<foreignObject width="9" height="9"><p>A</p></foreignObject>', "HTML"),
                (embedded("image/svg+xml", svg(box('fill="var(--a)"'))), "CSS variable"),
                (embedded("image/png", b"text"), "an image in it is not a valid"),
                (embedded("image/jpeg", jpeg[:-4]), "its end is missing"),
                (embedded("image/png", png(10000, 7500, b"\0")), "10000 x 7500 pixels"),
                (large * 2, "more than 25 million pixels")):
            with self.subTest(part=part[:80]):
                self.has(self.write(svg(part + '<circle cx="15" cy="5" r="3"/>')), cause)
        for cut in jpeg[:-4], jpeg[:2] + thumbnail + jpeg[2:-4]:
            self.has(self.write(cut), "is left out", "its end is missing")

    def test_once_in_a_file_and_reproducible(self) -> None:
        noise = b"".join(b"\0" + os.urandom(4 * 600) for _ in range(200))
        self.write(png(600, 200, noise))
        first, page = Path("head.pdf").read_bytes(), Path("head.html").read_text("utf-8")
        self.assertEqual((first.count(b"/Subtype /Image"), page.count(";base64,")), (1, 1))
        self.assertLess(len(first), 80_000)
        self.has(pages("head.pdf")[1], "Town <b> · 1 Main St · https://town.example",
                 "Website https://town.example")
        self.has(page, "Town &lt;b&gt;", "--accent:#0055a4")
        self.write(png(600, 200, noise))
        self.assertEqual(Path("head.pdf").read_bytes(), first)

    def test_a_pale_colour_is_darkened_for_text(self) -> None:
        self.write(self.RED, color="#ffff00")
        self.has(Path("head.html").read_text("utf-8"), "--band:#ffff00;--accent:#737300")

    def test_an_unusable_logo_stops_no_letter(self) -> None:
        Path("red.png").write_bytes(self.RED)
        links = "".join(f'<image width="20" height="10" xlink:href="{url}"/>'
                        for url in ("../red.png", Path("red.png").resolve().as_uri()))
        for logo, cause in ((b"", "it is empty"), (b"GIF89a", "not a valid SVG, PNG"),
                            (self.RED[:-20], "damaged"), (b"RIFF0000WEBP", "damaged"),
                            (b"\xff\xd8\xff", "damaged"), (svg(links), "links to an image"),
                            (svg(""), "it is blank"),
                            (png(30000, 30000, b"\0"), "30000 x 30000 pixels"),
                            (bytes(9 << 20), "larger than 8 MiB")):
            self.has(self.write(logo), "the logo head/logo is left out", cause)
            self.assertNotIn(b"/Subtype /Image", Path("head.pdf").read_bytes())
            self.has(pages("head.pdf")[0], CODE, "1 Main St")
        self.has(run(CONCORDAT, "letter", "show-letterhead", "head", code=1).stderr, "8 MiB")
        self.has(self.write(self.RED, colour="red"), "'colour' is left out")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        os.chdir(sys.argv[4] if len(sys.argv) > 4 else temporary)
        os.makedirs("bin")
        os.makedirs("apps/formats/document")
        shutil.copy(DRIVER, "bin/driver")
        shutil.copy(MODULE, "apps/formats/document")
        unittest.main(argv=sys.argv[:1])
