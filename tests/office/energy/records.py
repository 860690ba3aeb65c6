"""What the product has recorded and issued. Reading it checks that nothing issued has changed."""
import collections
import hashlib
import re
from datetime import date
from decimal import Decimal

from energy.model import SUPPLIER
from energy.payers import ORGANISER, TAX_OFFICE
from story import Failure

CONTRACT, MANAGER = "solar.au", "au.office"
ROLE_NAMES = {ORGANISER: MANAGER, SUPPLIER: "au.supplier", TAX_OFFICE: "au.tax"}

Document = collections.namedtuple("Document", "period party side revision issued net tax nets")
Adjustment = collections.namedtuple("Adjustment", "party day kind reason owed tax rate")


def ledger_name(party):
    return ROLE_NAMES.get(party, f"{CONTRACT}.m{party}")


def party_of(name):
    roles = {ledger: role for role, ledger in ROLE_NAMES.items()}
    return roles[name] if name in roles else int(name.removeprefix(f"{CONTRACT}.m"))


def cents_of(amount):
    return int(Decimal(amount.removesuffix(" EUR")) * 100)


def percent_of(rate):
    return int(Decimal(rate.removesuffix(" pct")))


class Records:
    def __init__(self, manager):
        self.manager = manager
        self.documents = {}  # by number
        self.adjustments = []
        self.pdfs = {}       # the SHA-256 of each document as first printed

    def fail(self, check, details):
        raise Failure(check, details, self.manager.town.today)

    def rows(self, table):
        return [(line["key"], line["row"]) for line in self.manager.lines("rows", CONTRACT, table)]

    def balances(self, accounts):
        [reply] = self.manager.lines("account", "compare", *(f"{CONTRACT}/{a}" for a in accounts))
        return [cents_of(balance["amount"]) for balance in reply["balances"]]

    def wallets(self, parties):
        return self.balances(f"wallet[{ledger_name(party)}]" for party in parties)

    def read_documents(self):
        """Returns the numbers of the new ones."""
        nets = collections.defaultdict(collections.Counter)
        for key, row in self.rows("line"):
            nets[tuple(key[:4])][percent_of(row["rate"])] += cents_of(row["net"])
        found = {}
        for key, row in self.rows("document"):
            if row["number"] in found:
                self.fail("a number is used once", row)
            found[row["number"]] = Document(
                date.fromisoformat(key[0]), party_of(key[1]), key[2], int(key[3]),
                date.fromisoformat(row["issued"]), cents_of(row["net"]), cents_of(row["tax"]),
                nets[tuple(key)])
        for number, document in self.documents.items():
            if found.get(number) != document:
                self.fail("an issued document never changes", f"{document}\n{found.get(number)}")
        new = found.keys() - self.documents.keys()
        self.documents = found
        return new

    def read_adjustments(self):
        self.adjustments = [
            Adjustment(party_of(key[0]), date.fromisoformat(key[1]), key[2], key[3],
                       cents_of(row["owed"]), cents_of(row["tax"]), percent_of(row["rate"]))
            for key, row in self.rows("adjustment")]

    def compare_reprint(self, number, pdf):
        if self.pdfs.get(number) != hashlib.sha256(pdf).digest():
            self.fail("an issued PDF never changes", number)

    def file(self, document, folder, xml):
        """Takes note of a printed document, given as `bill --json` describes it."""
        pdf = (folder / f"{document['file']}.pdf").read_bytes()
        self.pdfs.setdefault(document["number"], hashlib.sha256(pdf).digest())
        self.compare_reprint(document["number"], pdf)
        recorded = self.documents[document["number"]]
        owed = (1 if recorded.side == "used" else -1) * (recorded.net + recorded.tax)
        in_xml = cents_of(re.search("DuePayableAmount>(.*?)<", xml)[1])
        requested = max(document["payable_cents"], 0)
        if requested > max(owed, 0) or (requested and requested != in_xml):
            self.fail("each amount is requested once, and PDF and XML agree",
                      f"{document['number']} adds {owed} cents, but requests {requested}; "
                      f"its XML has {in_xml}")

    def corrections(self, period):
        """Yields the side, the sign and the row of each adjustment of that period."""
        for a in self.adjustments:
            if a.kind in ("sale", "purchase") and a.reason.startswith(str(period)):
                yield ("used", 1, a) if a.kind == "sale" else ("made", -1, a)

    def nets(self, period):
        """{(party, side): {VAT rate: net cents}} of the latest documents and the adjustments."""
        nets = collections.defaultdict(collections.Counter)
        for document in sorted(self.documents.values(), key=lambda d: d.revision):
            if document.period == period:
                nets[document.party, document.side] = collections.Counter(document.nets)
        for side, sign, a in self.corrections(period):
            nets[a.party, side][a.rate] += sign * (a.owed - a.tax)
        return dict(nets)

    def postings(self):
        """Yields the day, party, net and VAT of all that changes a debt, apart from payments."""
        for d in self.documents.values():
            sign = 1 if d.side == "used" else -1
            yield d.issued, d.party, sign * d.net, sign * d.tax
        for a in self.adjustments:
            yield a.day, a.party, a.owed - a.tax, a.tax
