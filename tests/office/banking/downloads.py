"""What the bank's entries truly are, and the rows by which each of its formats shows them."""
import random
from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta

from banking.bank import Bank
from play_bank import Entry, Payment

OPENING = 100000
PAYMENT, ORDER, RETURN, FEE, UNRELATED = "payment", "order", "return", "fee", "unrelated"
BATCH = "batch"  # a row with orders


@dataclass(frozen=True)
class Source:
    name: str
    has_balances: bool = False
    has_ids: bool = False       # of orders and batches
    has_accounts: bool = False  # IBANs and mandates
    has_reasons: bool = False
    splits_batches: bool = False  # into a row for each order
    splits_fees: bool = False     # off their returns
    is_value_dated: bool = False  # so some rows are up to two days earlier or later


CAMT = Source("camt", has_balances=True, has_ids=True, has_accounts=True, has_reasons=True)
MT940 = Source("MT940", has_balances=True, has_accounts=True, has_reasons=True, splits_fees=True,
               is_value_dated=True)
FULL_TABLE = Source("a table with balances", has_balances=True, has_ids=True, has_accounts=True,
                    has_reasons=True, splits_batches=True)
IBAN_TABLE = Source("a table with IBANs", has_accounts=True)
TEXT_TABLE = Source("a table with texts only", has_ids=True, splits_fees=True, is_value_dated=True)
SOURCES = {source.name: source for source in (CAMT, MT940, FULL_TABLE, IBAN_TABLE, TEXT_TABLE)}


@dataclass(frozen=True)
class Share:
    """A movement of money. It is the same in every format."""

    id: str
    kind: str
    who: str  # as the import names her; empty for unrelated money
    cents: int
    order: str = ""


@dataclass(frozen=True)
class Row:
    kind: str
    booked: datetime  # from then on, downloads have it
    entry: Entry      # as it is shown
    shares: tuple[Share, ...]

    @property
    def day(self) -> date:
        return self.entry.day

    @property
    def cents(self) -> int:
        return self.entry.cents

    @property
    def payment(self) -> Payment:
        """A batch names nobody."""
        first = self.entry.payments[0]
        return Payment(self.cents, batch=first.batch) if self.kind == BATCH else first


def total(rows: Iterable[Row]) -> int:
    return sum(row.cents for row in rows)


@dataclass(frozen=True)
class Download:
    source: Source
    first: date
    last: date
    opening: int
    rows: tuple[Row, ...]

    @property
    def closing(self) -> int:
        return self.opening + total(self.rows)


class Movements:
    """The bank's fees are those of `fee_party`. The bank must book them inside their returns."""

    def __init__(self, bank: Bank, fee_party: str) -> None:
        assert bank.style.fee_inside
        self.bank, self.fee_party = bank, fee_party
        self.ordered_for: dict[str, str] = {}       # by the order's id
        self.meant: dict[str, dict[str, int]] = {}  # cents by party, by the reference of a transfer

    def shares_of(self, entry: Entry) -> list[Share]:
        first = entry.payments[0]
        if entry.batch:
            return [Share(one.id, ORDER, self.ordered_for[one.id], one.cents, one.id)
                    for one in entry.payments]
        if first.reason:
            back = Share(entry.ref, RETURN, self.ordered_for[first.id], first.cents, first.id)
            fee = Share(f"{entry.ref} fee", FEE, self.fee_party, -first.fee)
            return [back, fee] if first.fee else [back]
        if entry.code.endswith("CHRG"):
            return [Share(entry.ref, FEE, self.fee_party, entry.cents)]
        if entry.ref not in self.meant:
            return [Share(entry.ref, UNRELATED, "", entry.cents)]
        return [Share(f"{entry.ref} {who}", PAYMENT, who, cents)
                for who, cents in self.meant[entry.ref].items()]

    def all_shares(self) -> list[Share]:
        return [share for entry in self.bank.entries for share in self.shares_of(entry)]

    def rows_of(self, entry: Entry, source: Source, now: datetime) -> list[Row]:
        shares, first = self.shares_of(entry), entry.payments[0]
        draw = random.Random(f"{self.bank.habits.seed} {entry.ref}")
        booked = datetime.combine(entry.day, time()) + timedelta(draw.random())
        is_shifted = draw.random() < (0.6 if first.reason else 0.1)
        shift = timedelta(draw.choice([-2, -1, 1, 2]) * is_shifted * source.is_value_dated)
        if entry.day == now.date() and draw.random() < 0.5 and not entry.batch:  # until tonight
            first = replace(first, text=f"{first.text} details follow")
            entry = replace(entry, ref=f"V{entry.ref}", payments=[first])
        entry = replace(entry, day=entry.day + shift)

        if entry.batch and source.splits_batches:
            return [Row(ORDER, booked, replace(entry, payments=[one]), (share,))
                    for one, share in zip(entry.payments, shares, strict=True)]
        if first.fee and source.splits_fees:
            back = replace(entry, payments=[replace(first, fee=0)])
            fee = replace(entry, ref=f"{entry.ref}F", payments=[Payment(-first.fee)])
            return [Row(RETURN, booked, back, (shares[0],)), Row(FEE, booked, fee, (shares[1],))]
        return [Row(BATCH if entry.batch else shares[0].kind, booked, entry, tuple(shares))]

    def rows(self, source: Source, now: datetime) -> list[Row]:
        rows = (row for entry in self.bank.entries for row in self.rows_of(entry, source, now))
        return sorted((row for row in rows if row.booked < now and row.day <= now.date()),
                      key=lambda row: (row.day, row.booked))

    def download(self, source: Source, now: datetime, first: date, last: date | None = None,
                 after: datetime = datetime.min) -> Download:
        """Of its first day, it has only what was booked `after` that time."""
        last = last or now.date()
        so_far = [row for row in self.rows(source, now) if row.day <= last]
        rows = [row for row in so_far if (row.day, row.booked) > (first, after)]
        return Download(source, first, last, OPENING + total(so_far) - total(rows), tuple(rows))
