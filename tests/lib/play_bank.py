"""A bank for tests: it takes pain files, keeps one account, and writes statements and pain.002.

    bank = Bank(iban("FR", 1), style="de")
    orders = bank.take("DD260817-1-3FA9C1.xml")   # checks it, and books it on its day
    bank.give_back(orders[0], day, fee=300)
    bank.receive(day, 1250, iban("FR", 7), "c07")
    bank.write("august.xml")                      # all that is on no statement yet

Amounts are cents, above zero for money that comes in; days are datetime.date. The styles gather
what banks do differently; none is a copy of one bank's files.
"""
import csv
import dataclasses
import datetime
import re
from collections.abc import Container, Iterable, Mapping, Sequence
from xml.sax.saxutils import escape

import pain_rules

Day = datetime.date
CREDITOR = "DE98ZZZ09999999999"  # the identifier that is set aside for tests
BBAN = {"FR": "{:023d}", "DE": "{:018d}", "AT": "{:016d}", "NL": "TEST{:010d}", "CH": "{:017d}"}

# The export of German savings banks.
TABLE_HEADINGS = ["Buchungstag", "Buchungstext", "Verwendungszweck", "Mandatsreferenz",
                  "Kundenreferenz (End-to-End)", "Lastschrift Ursprungsbetrag",
                  "Beguenstigter/Zahlungspflichtiger", "Kontonummer/IBAN", "Betrag"]


@dataclasses.dataclass
class Style:
    version: str      # of camt.053.001
    details: bool     # a batch lists its payments
    batch_id: bool    # a batch names its order
    references: bool  # entries have a reference of the bank
    fee_inside: bool  # the fee of a return is part of its amount, else an entry of its own
    opening: str


STYLES = {
    "fr": Style("02", False, True, True, False, "OPBD"),
    "nl": Style("02", True, True, False, False, "OPBD"),
    "de": Style("08", False, True, True, True, "PRCD"),
    "at": Style("08", True, True, True, True, "OPBD"),
    "bare": Style("02", False, False, False, False, "OPBD"),
}


@dataclasses.dataclass
class Payment:
    cents: int
    iban: str = ""
    name: str = ""
    text: str = ""
    id: str = ""
    mandate: str = ""
    batch: str = ""
    reason: str = ""
    fee: int = 0


@dataclasses.dataclass
class Batch:
    day: Day  # on which it is due
    payments: list[Payment]
    message: str = ""  # the id of its file
    edition: str = ""  # of its file, such as pain.008.001.08

    @property
    def name(self) -> str:
        return self.payments[0].batch


@dataclasses.dataclass
class Entry:
    day: Day
    code: str  # domain, family, subfamily
    payments: list[Payment]
    ref: str
    batch: str = ""
    pending: bool = False

    @property
    def cents(self) -> int:
        return sum(p.cents - p.fee for p in self.payments)


def iban(country: str, number: int) -> str:
    """An account that nobody has, with right check digits."""
    bban = BBAN[country].format(number)
    return f"{country}{98 - pain_rules.remainder(bban + country + '00'):02d}{bban}"


def write_people(path: str, own: str, parties: Iterable[str],
                 signed: str = "2020-01-15", account: int = 1) -> dict[str, str]:
    """A list in which everybody has an account and a mandate; returns the IBANs by party.
    `account` is the number of the office's."""
    ibans = {party: iban("FR", n) for n, party in enumerate(parties, 2)}
    ibans = {own: iban("FR", account)} | ibans
    with open(path, "w", encoding="utf-8", newline="") as f:
        rows = csv.writer(f)
        rows.writerow(["party", "name", "iban", "mandate", "signed", "creditor"])
        rows.writerow([own, f"Holder {own}", ibans[own], "", "", CREDITOR])
        for n, party in enumerate(parties, 1):
            rows.writerow([party, f"Holder {party}", ibans[party], f"M-{n:04d}", signed, ""])
    return ibans


def tag(path: str, *content: str) -> str:
    """Elements in each other; none without content."""
    text = "".join(content)
    for name in reversed(path.split("/")) if text else ():
        text = f"<{name}>{text}</{name}>"
    return text


def amount(cents: int) -> str:
    return f'<Amt Ccy="EUR">{abs(cents) // 100}.{abs(cents) % 100:02d}</Amt>'


def table_row(day: Day, p: Payment) -> list[str]:
    def figure(cents: int) -> str:
        return f"{cents / 100:.2f}".replace(".", ",")

    kind = ("LS RUECKBELASTUNG" if p.reason else
            "EINZELLASTSCHRIFTEINZUG" if p.mandate else "GUTSCHR. UEBERWEISUNG")
    return [f"{day:%d.%m.%Y}", kind, f"RUECKLASTSCHRIFT {p.reason}" if p.reason else p.text,
            p.mandate, p.id, figure(abs(p.cents)) if p.fee else "", p.name, p.iban,
            figure(p.cents - p.fee)]


def write_table(path: str, entries: Iterable[Entry]) -> str:
    """It has no balances, and the newest row comes first."""
    with open(path, "w", encoding="utf-8", newline="") as f:
        rows = csv.writer(f, delimiter=";")
        rows.writerow(TABLE_HEADINGS)
        for e in sorted(entries, key=lambda e: e.day, reverse=True):
            rows.writerows(table_row(e.day, p) for p in e.payments)
    return path


def direction(cents: int) -> str:
    return tag("CdtDbtInd", "DBIT" if cents < 0 else "CRDT")


def status(element: str, said: Sequence[str]) -> str:
    """`said` is a status and then its reasons, or empty."""
    return tag(element, *said[:1]) + "".join(tag("StsRsnInf/Rsn/Cd", code) for code in said[1:])


def report_of(batch: Batch, version: str, created: str, group: Sequence[str],
              block: Sequence[str] = (), lines: Mapping[str, Sequence[str]] | None = None) -> str:
    """A pain.002.001.VERSION with a status() for the file, its batch, and these orders by id."""
    total = sum(abs(p.cents) for p in batch.payments)
    body = tag("OrgnlGrpInfAndSts", tag("OrgnlMsgId", batch.message),
               tag("OrgnlMsgNmId", batch.edition), tag("OrgnlNbOfTxs", str(len(batch.payments))),
               tag("OrgnlCtrlSum", f"{total // 100}.{total % 100:02d}"), status("GrpSts", group))
    if block or lines:
        body += tag("OrgnlPmtInfAndSts", tag("OrgnlPmtInfId", batch.name),
                    status("PmtInfSts", block),
                    *(tag("TxInfAndSts", tag("OrgnlEndToEndId", p.id), status("TxSts", lines[p.id]),
                          tag("OrgnlTxRef/Amt", amount(p.cents).replace("Amt", "InstdAmt")))
                      for p in batch.payments if lines and p.id in lines))
    header = tag("GrpHdr", tag("MsgId", f"R-{batch.message}"), tag("CreDtTm", created))
    return ('<?xml version="1.0" encoding="UTF-8"?>\n'
            f'<Document xmlns="{pain_rules.NAMESPACE}pain.002.001.{version}">'
            + tag("CstmrPmtStsRpt", header, body) + "</Document>\n")


def status_report(batch: Batch, version: str, reasons: str | dict[str, str],
                  created: str = "") -> str:
    """A report that rejects the whole file for one reason, or these orders by id."""
    created = created or f"{batch.day}T06:00:00Z"
    if isinstance(reasons, str):
        return report_of(batch, version, created, ["RJCT", reasons])
    overall = ["PART" if len(reasons) < len(batch.payments) else "RJCT"]
    return report_of(batch, version, created, overall, overall,
                     {order: ["RJCT", reason] for order, reason in reasons.items()})


class Bank:
    def __init__(self, account: str, style: str = "fr", opening: int = 0) -> None:
        self.iban, self.style, self.opening = account, STYLES[style], opening
        self.entries: list[Entry] = []
        self.messages: set[str] = set()
        self.told: Day | None = None  # the last day of the last statement

    def book(self, day: Day, code: str, payments: list[Payment], batch: str = "",
             pending: bool = False) -> Entry:
        ref = f"{day:%Y%m%d}{len(self.entries) + 1:06d}"
        self.entries.append(Entry(day, code, payments, ref, batch, pending))
        return self.entries[-1]

    def read(self, path: str) -> list[Batch]:
        """Checks a pain file, and does nothing with it yet."""
        with open(path, "rb") as f:
            text = f.read()
        _, message = pain_rules.read(text)
        edition = re.findall(r"pain\.\d{3}\.001\.\d\d", text.decode())[0]
        batches = []
        for batch in message.iter("PmtInf"):
            debits = batch.findtext("PmtMtd") == "DD"
            own, other = ("Cdtr", "Dbtr") if debits else ("Dbtr", "Cdtr")
            pain_rules.need(batch.findtext(own + "Acct/Id/IBAN") == self.iban, "another account")
            day = "".join(next(batch.iter("ReqdColltnDt" if debits else "ReqdExctnDt")).itertext())
            fields = (other + "Acct/Id/IBAN", other + "/Nm", "RmtInf/Ustrd", "PmtId/EndToEndId",
                      ".//MndtId")
            payments = []
            for t in batch.iter("DrctDbtTxInf" if debits else "CdtTrfTxInf"):
                cents = int(t.findtext(".//InstdAmt", "").replace(".", ""))
                account, holder, remittance, end_to_end, mandate = (t.findtext(f, "")
                                                                    for f in fields)
                payments.append(Payment(cents if debits else -cents, account, holder, remittance,
                                        end_to_end, mandate, batch.findtext("PmtInfId", "")))
            batches.append(Batch(Day.fromisoformat(day.strip()), payments,
                                 message.findtext("GrpHdr/MsgId", ""), edition))
        return batches

    def book_batch(self, day: Day, payments: list[Payment]) -> None:
        if payments:
            self.book(day, "PMNT IDDT ESDD" if payments[0].cents > 0 else "PMNT ICDT ESCT",
                      payments, batch=payments[0].batch)

    def take(self, path: str, refuse: Container[str] = (), again: bool = False) -> list[Payment]:
        """Carries out an order but for the IBANs in refuse; returns its payments.
        again: though it had this file before."""
        batches = self.read(path)
        name = batches[0].message
        pain_rules.need(again or name not in self.messages, f"{name} was sent before")
        self.messages.add(name)
        done = []
        for batch in batches:
            payments = [p for p in batch.payments if p.iban not in refuse]
            self.book_batch(batch.day, payments)
            done += payments
        return done

    def give_back(self, payment: Payment, day: Day, reason: str = "AM04", fee: int = 0) -> Entry:
        """A direct debit or a transfer of take() comes back."""
        back = dataclasses.replace(payment, cents=-payment.cents, reason=reason,
                                   fee=fee if self.style.fee_inside else 0)
        entry = self.book(day, "PMNT IDDT UPDD" if back.cents < 0 else "PMNT ICDT RRTN", [back])
        if fee and not self.style.fee_inside:
            self.charge(day, fee)
        return entry

    def receive(self, day: Day, cents: int, account: str, text: str = "", name: str = "",
                pending: bool = False) -> Entry:
        """Somebody's own transfer."""
        return self.book(day, "PMNT RCDT ESCT", [Payment(cents, account, name, text)],
                         pending=pending)

    def pay(self, day: Day, cents: int, account: str, text: str = "") -> Entry:
        """A transfer that the manager made by hand."""
        return self.book(day, "PMNT ICDT ESCT", [Payment(-cents, account, "", text)])

    def charge(self, day: Day, cents: int) -> Entry:
        return self.book(day, "ACMT MDOP CHRG", [Payment(-cents)])

    def balance(self, day: Day = Day.max) -> int:
        return self.opening + sum(e.cents for e in self.entries if e.day <= day and not e.pending)

    def detail(self, p: Payment) -> str:
        new = self.style.version != "02"
        role = "Dbtr" if (p.cents > 0) != bool(p.reason) else "Cdtr"
        total = p.cents - p.fee
        return tag("TxDtls",
                   tag("Refs", tag("PmtInfId", p.batch), tag("EndToEndId", p.id or "NOTPROVIDED"),
                       tag("MndtId", p.mandate)),
                   amount(total) + direction(total) if new else "",
                   tag("AmtDtls", tag("InstdAmt", amount(p.cents)), tag("TxAmt", amount(total))),
                   tag("Chrgs/Rcrd" if new else "Chrgs", amount(p.fee) if p.fee else ""),
                   tag("RltdPties", tag(role + ("/Pty/Nm" if new else "/Nm"), escape(p.name)),
                       tag(role + "Acct/Id/IBAN", p.iban)),
                   tag("RmtInf/Ustrd", escape(p.text)), tag("RtrInf/Rsn/Cd", p.reason))

    def entry(self, e: Entry) -> str:
        style = self.style
        domain, family, sub = e.code.split()
        batch = e.batch and tag("Btch", tag("PmtInfId", e.batch if style.batch_id else ""),
                                tag("NbOfTxs", str(len(e.payments))))
        listed = domain == "PMNT" and (style.details or not e.batch)
        return tag("Ntry", amount(e.cents), direction(e.cents),
                   tag("Sts" if style.version == "02" else "Sts/Cd",
                       "PDNG" if e.pending else "BOOK"),
                   tag("BookgDt/Dt", str(e.day)), tag("ValDt/Dt", str(e.day)),
                   tag("AcctSvcrRef", e.ref if style.references else ""),
                   tag("BkTxCd/Domn", tag("Cd", domain),
                       tag("Fmly", tag("Cd", family), tag("SubFmlyCd", sub))),
                   tag("NtryDtls", batch, *(self.detail(p) for p in e.payments if listed))) + "\n"

    def statement(self, first: Day, last: Day) -> str:
        before = first - datetime.timedelta(1)
        balances = [(self.style.opening, before, before if self.style.opening == "PRCD" else first),
                    ("CLBD", last, last)]
        return tag("Stmt", tag("Id", f"{first}/{last}"), tag("CreDtTm", f"{last}T23:00:00Z"),
                   tag("Acct", tag("Id/IBAN", self.iban), tag("Ccy", "EUR")), "\n",
                   *(tag("Bal", tag("Tp/CdOrPrtry/Cd", kind), amount(self.balance(at)),
                         direction(self.balance(at)), tag("Dt/Dt", str(day))) + "\n"
                     for kind, at, day in balances),
                   *(self.entry(e) for e in sorted(self.entries, key=lambda e: e.day)
                     if first <= e.day <= last))

    def document(self, *statements: str) -> str:
        return ('<?xml version="1.0" encoding="UTF-8"?>\n'
                f'<Document xmlns="{pain_rules.NAMESPACE}camt.053.001.{self.style.version}">\n'
                + tag("BkToCstmrStmt", tag("GrpHdr", tag("MsgId", "1"),
                                           tag("CreDtTm", "2026-01-01T00:00:00Z")), *statements)
                + "</Document>\n")

    def notify(self, path: str, entry: Entry) -> str:
        """A camt.054 with the entry's payments."""
        listed = self.entry(dataclasses.replace(entry, batch=""))
        with open(path, "w", encoding="utf-8") as f:
            f.write(tag("Document/BkToCstmrDbtCdtNtfctn/Ntfctn", tag("Acct/Id/IBAN", self.iban),
                        listed))
        return path

    def write(self, path: str, first: Day | None = None, last: Day | None = None) -> str:
        """One statement; by default from the end of the one before to the last entry."""
        days = [e.day for e in self.entries]
        if first is None:
            first = (self.told + datetime.timedelta(1) if self.told
                     else min([last or Day.max, *days]))
        self.told = last or max([first, *days])
        with open(path, "w", encoding="utf-8") as f:
            f.write(self.document(self.statement(first, self.told)))
        return path
