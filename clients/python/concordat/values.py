"""Amounts, days, times and durations: exact, and read from texts as the ledger reads them."""
from __future__ import annotations

import functools
import re
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from fractions import Fraction
from typing import Any, SupportsIndex, overload

from .errors import BadArgument, BadUnit
from .typecheck import typechecked

INT64 = range(-2**63, 2**63)
NS_PER_S = 10**9
EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
MICROSECOND = timedelta(microseconds=1)
TIMES_NS = range(-62135596800 * NS_PER_S, 253402300800 * NS_PER_S)  # years 1 to 9999
# Any name, not only today's units: a ledger may register one that is newer than this library.
UNIT_WORD = r"[A-Za-z][A-Za-z0-9_]*"
UNIT = rf"{UNIT_WORD}(?:/{UNIT_WORD})?"
AMOUNT = re.compile(rf"(-?[0-9]{{1,19}})(?:\.([0-9]{{1,9}}))? ({UNIT})")
DATE = re.compile(r"([0-9]{4})-([0-9]{2})-([0-9]{2})")
TIME = re.compile(DATE.pattern + r"[Tt]([0-9]{2}):([0-9]{2}):([0-9]{2})(?:\.([0-9]{1,9}))?"
                  r"(?:Z|([+-])([01][0-9]|2[0-3]):([0-5][0-9]))")
SPAN = re.compile(r"([0-9]{1,40}(?:\.[0-9]{0,40})?|\.[0-9]{1,40})(h|ms|us|ns|m|s)")
ISO_SPAN = re.compile(r"([+-]?)PT((?:[0-9]+H)?(?:[0-9]+M)?(?:[0-9]+(?:\.[0-9]+)?S)?)")
SPAN_NS = {"h": 3600 * NS_PER_S, "m": 60 * NS_PER_S, "s": NS_PER_S, "ms": 10**6, "us": 1000,
           "ns": 1}


def shown(value: object) -> str:
    """A value in a message, of whatever size it is."""
    if isinstance(value, int) and value.bit_length() > 200:
        return "a huge number"
    text = repr(value)
    return text if len(text) <= 80 else text[:77] + "..."


@typechecked
@functools.total_ordering
class Amount:
    """count / 10^decimals of a unit: Amount("12.50 EUR") is Amount(1250, 2, "EUR")."""

    __slots__ = ("_count", "_decimals", "_unit")
    _count: int
    _decimals: int
    _unit: str

    @overload
    def __init__(self, text: str, /) -> None: ...

    @overload
    def __init__(self, count: int, decimals: int, unit: str, /) -> None: ...

    def __init__(self, count: Any, decimals: Any = None, unit: Any = None, /) -> None:
        parts = AMOUNT.fullmatch(count) if isinstance(count, str) and decimals is None else None
        if parts and int(parts[1] + (parts[2] or "")) in INT64:
            count, decimals, unit = int(parts[1] + (parts[2] or "")), len(parts[2] or ""), parts[3]
        if not (type(count) is int and type(decimals) is int and 0 <= decimals <= 9
                and isinstance(unit, str) and re.fullmatch(UNIT, unit)):
            raise BadArgument("", f"{shown(count)} is no amount", 'write Amount("12.50 EUR") or '
                              'Amount(1250, 2, "EUR"): at most 9 decimals, never a float')
        self._count, self._decimals, self._unit = count, decimals, unit

    @property
    def count(self) -> int:
        return self._count

    @property
    def decimals(self) -> int:
        return self._decimals

    @property
    def unit(self) -> str:
        return self._unit

    @property
    def value(self) -> Decimal:
        return Decimal(f"{self._count}e-{self._decimals}")

    def __str__(self) -> str:
        return f"{self.value:f} {self._unit}"

    def __format__(self, spec: str) -> str:
        """Alignment and width, as of a text; a precision would cut digits off."""
        if not re.fullmatch(r"(.?[<>^])?([1-9][0-9]*)?", spec):
            raise BadArgument("", f"an Amount has no format {spec!r}", "format its .value")
        return format(str(self), spec)

    def __repr__(self) -> str:
        return f'Amount("{self}")'

    def __hash__(self) -> int:
        return hash((self.value, self._unit))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Amount) and (self.value, self._unit) == (other.value, other.unit)

    def __lt__(self, other: Amount) -> bool:
        return (self - other).count < 0 if isinstance(other, Amount) else NotImplemented

    def __neg__(self) -> Amount:
        return Amount(-self._count, self._decimals, self._unit)

    def __add__(self, other: Amount) -> Amount:
        if not isinstance(other, Amount):
            return NotImplemented
        if other.unit != self._unit:
            raise BadUnit("", f"{self} and {other} differ in unit", f"give both in {self._unit}")
        decimals = max(self._decimals, other.decimals)
        return Amount(sum(a.count * 10**(decimals - a.decimals) for a in (self, other)),
                      decimals, self._unit)

    def __sub__(self, other: Amount) -> Amount:
        return self + -other if isinstance(other, Amount) else NotImplemented


def told_amount(text: str) -> Amount:
    """As a node writes it: many quanta of 0.25 h have more digits than an argument may."""
    number, _, unit = text.partition(" ")
    whole, _, fraction = number.partition(".")
    return Amount(int(whole + fraction), len(fraction), unit)


@typechecked
class Time(datetime):
    """A datetime in UTC that also keeps the nanoseconds; comparing and arithmetic drop them."""

    _rest_ns = 0

    @classmethod
    def from_ns(cls, ns: int) -> Time:
        t = EPOCH + ns // 1000 * MICROSECOND
        made = cls(t.year, t.month, t.day, t.hour, t.minute, t.second, t.microsecond, t.tzinfo)
        made._rest_ns = ns % 1000
        return made

    @property
    def ns(self) -> int:
        """Since 1970 UTC."""
        return datetime.__sub__(self, EPOCH) // MICROSECOND * 1000 + self._rest_ns

    def __reduce_ex__(self, protocol: SupportsIndex) -> tuple[Any, ...]:
        return (*super().__reduce_ex__(protocol), self.__dict__)


@typechecked
class Duration(timedelta):
    """A timedelta that also keeps the nanoseconds; comparing and arithmetic drop them."""

    _rest_ns = 0

    @classmethod
    def from_ns(cls, ns: int) -> Duration:
        made = cls(microseconds=ns // 1000)
        made._rest_ns = ns % 1000
        return made

    @property
    def ns(self) -> int:
        return self // MICROSECOND * 1000 + self._rest_ns

    def __reduce_ex__(self, protocol: SupportsIndex) -> tuple[Any, ...]:
        return (*super().__reduce_ex__(protocol), self.__dict__)


def day_of(days: int) -> date:
    return date.fromordinal(EPOCH.toordinal() + days)


def to_days(value: object, path: str) -> int:
    """Days since 1970. A datetime is not taken: its day depends on a zone."""
    day = value
    if isinstance(value, str) and (parts := DATE.fullmatch(value)):
        try:
            day = date(*map(int, parts.groups()))
        except ValueError:
            pass
    if not isinstance(day, date) or isinstance(day, datetime):
        raise BadArgument(path, f"date expected, not {shown(value)}",
                          'give a datetime.date, or a text like "2026-07-01"')
    return day.toordinal() - EPOCH.toordinal()


def parse_time_ns(text: str) -> int | None:
    parts = TIME.fullmatch(text)
    if not parts:
        return None
    year, month, day, hour, minute, second = map(int, parts.groups()[:6])
    try:
        local = datetime(year, month, day, hour, minute, second, tzinfo=timezone.utc)
    except ValueError:
        return None
    ahead_s = int(parts[8] + "1") * (int(parts[9]) * 3600 + int(parts[10]) * 60) if parts[8] else 0
    seconds = (local - EPOCH) // timedelta(seconds=1) - ahead_s
    return seconds * NS_PER_S + int((parts[7] or "").ljust(9, "0"))


def to_time_ns(value: object, path: str) -> int:
    ns = parse_time_ns(value) if isinstance(value, str) else None
    if isinstance(value, datetime) and value.utcoffset() is not None:
        ns = value.ns if isinstance(value, Time) else (value - EPOCH) // MICROSECOND * 1000
    if ns is None or ns not in TIMES_NS:
        raise BadArgument(path, f"timestamp expected, not {shown(value)}",
                          'give a datetime with a zone, or a text like "2026-07-01T10:00:00Z"')
    return ns


def parse_duration_ns(text: str) -> int | None:
    if iso := ISO_SPAN.fullmatch(text):
        text = iso[1] + iso[2].lower()
    rest = text[1:] if text.startswith(("+", "-")) else text
    parts = SPAN.findall(rest)
    if rest != "0" and (not parts or "".join(map("".join, parts)) != rest):
        return None
    ns = int(sum(Fraction(number) * SPAN_NS[unit] for number, unit in parts))
    return -ns if text.startswith("-") else ns


def to_duration_ns(value: object, path: str) -> int:
    ns = parse_duration_ns(value) if isinstance(value, str) else None
    if isinstance(value, timedelta):
        ns = value.ns if isinstance(value, Duration) else value // MICROSECOND * 1000
    if ns is None or ns not in INT64:
        raise BadArgument(path, f"duration expected, not {shown(value)}",
                          'give a timedelta, or a text like "1h30m", of at most 292 years')
    return ns


def fraction_text(ns: int) -> str:
    return f".{ns % NS_PER_S:09}".rstrip("0").rstrip(".")


def time_text(ns: int) -> str:
    return f"{Time.from_ns(ns).isoformat()[:19]}{fraction_text(ns)}Z"


def duration_text(ns: int) -> str:
    return f"{'-' if ns < 0 else ''}{abs(ns) // NS_PER_S}{fraction_text(abs(ns))}s"


def to_count(value: object, path: str, bits: int = 63) -> int:
    """A position or size."""
    if not isinstance(value, int) or isinstance(value, bool) or not 0 <= value < 2**bits:
        raise BadArgument(path, f"{shown(value)} is out of range", "give a whole number from 0")
    return value


def check_flags(**flags: object) -> None:
    """A text such as "false", as settings have it, would count as true."""
    for name, value in flags.items():
        if not isinstance(value, bool):
            raise BadArgument(name, f"bool expected, not {shown(value)}", "give True or False")


def to_utf8(value: object, path: str) -> bytes:
    if not isinstance(value, str):
        raise BadArgument(path, f"string expected, not {shown(value)}", "give a str")
    try:
        return value.encode()
    except UnicodeEncodeError:
        raise BadArgument(path, "it has a lone surrogate", "give a text of Unicode") from None


def to_name(value: object, path: str) -> str:
    """Of a contract, an event or a party."""
    data = to_utf8(value, path)
    if not 1 <= len(data) <= 64 or 0 in data:
        raise BadArgument(path, f"{shown(value)} is no name", "a name has 1 to 64 bytes")
    return data.decode()
