"""What the product has recorded and issued. Reading it checks that nothing issued has changed."""
import collections
import hashlib
import re
from datetime import date
from decimal import Decimal

from energy.model import is_sale
from energy.names import CONTRACT, ledger_name, party_of
from story import Failure

Document = collections.namedtuple("Document", "period party side revision issued net tax nets")
Adjustment = collections.namedtuple("Adjustment", "party day kind reason owed tax rate")


def cents_of(amount):
    return int(Decimal(amount.removesuffix(" EUR")) * 100)


def percent_of(rate):
    return int(Decimal(rate.removesuffix(" pct")))


class Records:
    def __init__(self, manager):
        self.manager = manager
        self.documents = {}  # by number
        self.adjustments = []
        self.has_sales = False  # whether producers have ever been the sellers
        self.pdfs = {}       # the SHA-256 of each document as first printed

    def fail(self, check, details):
        raise Failure(check, details, self.manager.town.today)

    def rows(self, table):
        return [(line["key"], line["row"]) for line in self.manager.lines("row", "list", CONTRACT,
                                                                          table)]

    def balances(self, accounts):
        [reply] = self.manager.lines("account", "compare", *(f"{CONTRACT}/{a}" for a in accounts))
        return [cents_of(balance["amount"]) for balance in reply["balances"]]

    def wallets(self, parties):
        return self.balances(f"wallet[{ledger_name(party)}]" for party in parties)

    def read_documents(self):
        """Returns the numbers of the new ones."""
        nets = collections.defaultdict(collections.Counter)
        prefixes = ["", "sale_"] if self.has_sales else [""]
        for key, row in (item for prefix in prefixes for item in self.rows(f"{prefix}line")):
            nets[tuple(key[:4])][percent_of(row["rate"])] += cents_of(row["net"])
        found = {}
        for key, row in (item for prefix in prefixes for item in self.rows(f"{prefix}document")):
            if row["number"] in found:
                self.fail("a number is used once", row)
            found[row["number"]] = Document(
                date.fromisoformat(key[0]), party_of(key[1]),
                party_of(key[2]) if is_sale(key[2]) else key[2], int(key[3]),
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

    def file(self, document, folder):
        """Takes note of a printed document, given as `invoice write --json` describes it."""
        pdf = (folder / f"{document['file']}.pdf").read_bytes()
        self.pdfs.setdefault(document["number"], hashlib.sha256(pdf).digest())
        self.compare_reprint(document["number"], pdf)

    def check_request(self, document, xmls):
        """`xmls` has the e-invoice of each number that is paid with this document."""
        recorded = [self.documents[number] for number in xmls]
        owed = [(-1 if d.side == "made" else 1) * (d.net + d.tax) for d in recorded]
        in_xml = sum(cents_of(re.search("DuePayableAmount>(.*?)<", xml)[1])
                     for xml, cents in zip(xmls.values(), owed) if cents > 0)
        requested = max(document["payable_cents"], 0)
        if requested > max(sum(owed), 0) or (requested and requested != in_xml):
            self.fail("each amount is requested once, and PDF and XML agree",
                      f"{list(xmls)} add {owed} cents, but request {requested}; "
                      f"their XML has {in_xml}")

    def corrections(self, period):
        """Yields the side, the sign and the row of each adjustment of that period."""
        for a in self.adjustments:
            if a.reason.startswith(f"{period} at "):
                yield ("used", 1, a) if a.kind == "sale" else ("made", -1, a)

    def sales(self, period):
        """{(buyer, producer): gross cents} of the producers' documents and their adjustments."""
        gross = collections.Counter()
        for d in self.documents.values():
            if d.period == period and is_sale(d.side):
                gross[d.party, d.side] += d.net + d.tax
        for a in self.adjustments:
            if a.reason.startswith(f"{period} from "):
                gross[a.party, int(a.reason.split()[-1])] += a.owed
        return gross

    def nets(self, period):
        """{(party, side): {VAT rate: net cents}} of the latest documents and the adjustments."""
        nets = collections.defaultdict(collections.Counter)
        for document in sorted(self.documents.values(), key=lambda d: d.revision):
            if document.period == period:
                nets[document.party, document.side] = collections.Counter(document.nets)
        for side, sign, a in self.corrections(period):
            nets[a.party, side][a.rate] += sign * (a.owed - a.tax)
        return dict(nets)

    def postings(self, kinds=None):
        """Yields the day, party, net and VAT of all that changes a debt, apart from payments.
        `kinds` selects among the adjustments."""
        for d in self.documents.values():
            if is_sale(d.side):  # its VAT is not the community's
                yield d.issued, d.party, d.net + d.tax, 0
                yield d.issued, d.side, -d.net - d.tax, 0
            else:
                sign = 1 if d.side == "used" else -1
                yield d.issued, d.party, sign * d.net, sign * d.tax
        for a in self.adjustments:
            if kinds is None or a.kind in kinds:
                yield a.day, a.party, a.owed - a.tax, a.tax
