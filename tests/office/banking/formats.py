"""Writes a download as camt.053, as MT940 in the German layout, or as a table."""
import csv
import io
from datetime import date, timedelta

import play_bank
from banking.downloads import (BATCH, CAMT, FEE, FULL_TABLE, IBAN_TABLE, MT940, ORDER, RETURN,
                               TEXT_TABLE, Download, Row, Source)

SUBFIELD_CHARS = 27
TEXT_KEYS = {"AC04": "902", "AC06": "903", "AM04": "906", "MD06": "912", "MD07": "913"}
# The import tells two tables apart by these.
HEADINGS = {FULL_TABLE: ("Booking date", "Amount"), IBAN_TABLE: ("Buchungstag", "Betrag"),
            TEXT_TABLE: ("Value date", "Amount")}
TYPES = {BATCH: "batch", ORDER: "order", RETURN: "return", FEE: "fee"}


def decimal(cents: int, mark: str = ".") -> str:
    return f"{'-' * (cents < 0)}{abs(cents) // 100}{mark}{abs(cents) % 100:02d}"


def camt(download: Download, account: str, style: str) -> str:
    bank = play_bank.Bank(account, style, download.opening)
    bank.entries = [row.entry for row in download.rows]
    return bank.document(bank.statement(download.first, download.last))


def mt940_balance(tag: str, day: date, cents: int) -> str:
    return f":{tag}:{'D' if cents < 0 else 'C'}{day:%y%m%d}EUR{decimal(abs(cents), ',')}"


def mt940_codes(row: Row) -> tuple[str, str]:
    """The type in :61:, and the transaction code in :86:."""
    incoming, outgoing = {BATCH: (("NDDT", "192"), ("NTRF", "191")),
                          RETURN: (("NRTI", "159"), ("NRTI", "109")),
                          FEE: (("NCHG", "805"), ("NCHG", "805"))
                          }.get(row.kind, (("NTRF", "166"), ("NTRF", "116")))
    return incoming if row.cents > 0 else outgoing


def mt940_entry(row: Row) -> list[str]:
    payment = row.payment
    kind, code = mt940_codes(row)
    text = payment.text if payment.reason in TEXT_KEYS else f"{payment.text} {payment.reason}"
    tagged = [tag + value for tag, value in (("MREF+", payment.mandate), ("SVWZ+", text.strip()))
              if value]
    parts = [value[start:start + SUBFIELD_CHARS] for value in tagged
             for start in range(0, len(value), SUBFIELD_CHARS)]
    subfields = {20 + n: part for n, part in enumerate(parts)}
    subfields |= {31: payment.iban, 32: payment.name, 34: TEXT_KEYS.get(payment.reason, "")}
    amount = ("C" if row.cents > 0 else "D") + decimal(abs(row.cents), ",")
    return [f":61:{row.day:%y%m%d}{amount}{kind}NONREF//{row.entry.ref}", f":86:{code}?00SEPA",
            *(f"?{number}{value}" for number, value in subfields.items() if value)]


def mt940(download: Download, account: str) -> str:
    lines = [":20:STARTUMS", f":25:{account}", ":28C:0",
             mt940_balance("60F", download.first - timedelta(1), download.opening),
             *(line for row in download.rows for line in mt940_entry(row)),
             mt940_balance("62F", download.last, download.closing), "-"]
    return "".join(f"{line}\r\n" for line in lines)


def table_row(row: Row, source: Source, balance: int) -> dict[str, str]:
    payment = row.payment
    day, amount = HEADINGS[source]
    cells = {day: str(row.day), amount: decimal(row.cents), "Text": payment.text,
             "Type": TYPES.get(row.kind, "transfer")}
    if source.has_reasons and payment.reason:
        cells["Type"] += f" {payment.reason}"
    if not source.has_accounts:
        words = payment.name, payment.text, (payment.id or payment.batch) * source.has_ids
        return cells | {"Text": " ".join(filter(None, words))}
    cells |= {"Counterparty": payment.name, "Counterparty IBAN": payment.iban,
              "Mandate": payment.mandate,
              "Original debit amount": decimal(-payment.cents) if payment.fee else ""}
    if source.has_ids:
        cells |= {"End to end": payment.id, "Batch": payment.batch}
    if source.has_balances:
        cells["Balance"] = decimal(balance)
    return cells


def table(download: Download) -> str:
    """The newest row first or, without balances, sorted by text."""
    rows, balance = [], download.opening
    for row in download.rows:
        balance += row.cents
        rows.insert(0, table_row(row, download.source, balance))
    if not download.source.has_balances:
        rows.sort(key=lambda cells: cells["Text"])
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]), delimiter=";")
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue()


def is_table(source: Source) -> bool:
    return source in HEADINGS


def text_of(download: Download, account: str, camt_style: str) -> str:
    """A table needs a row."""
    if download.source == CAMT:
        return camt(download, account, camt_style)
    return mt940(download, account) if download.source == MT940 else table(download)
