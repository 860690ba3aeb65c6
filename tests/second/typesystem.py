"""Types and units (docs/reference/language/, 3, 4).

Values are Python's own: an amount is its count, a ratio a pair, a record a dict without its absent
fields.
"""

import math
from collections import Counter
from dataclasses import dataclass, replace
from fractions import Fraction
from typing import NamedTuple

Dimension = tuple[tuple[str, int], ...]
UNITS = {
    "kWh": ("Wh", Fraction(1000)),
    "MWh": ("Wh", Fraction(10**6)),
    "min": ("h", Fraction(1, 60)),
    "kg": ("g", Fraction(1000)),
    "pct": ("", Fraction(1, 100)),
}


class Field(NamedTuple):
    name: str
    type: "Type"
    optional: bool = False


@dataclass(frozen=True)
class Type:
    kind: str
    most: int = 0  # bytes of a string, bytes or party; items of a list
    words: tuple[str, ...] = ()
    dimension: Dimension = ()
    scale: Fraction = Fraction(1)
    fields: tuple[Field, ...] = ()
    name: str = ""  # of a record; of the field by which a list rises

    @property
    def item(self) -> "Type":
        return self.fields[0].type

    @property
    def is_text(self) -> bool:
        return self.kind in ("string", "bytes", "party")

    @property
    def is_number(self) -> bool:
        return self.kind in ("int", "amount")

    @property
    def bits(self) -> int:
        return 128 if self.kind == "amount" else 64

    @property
    def memory(self) -> int:
        if self.kind == "list":
            return 16 + self.most * self.item.memory
        return 16 + self.most + sum(field.type.memory for field in self.fields)

    def field(self, name: str) -> Field:
        return next(field for field in self.fields if field.name == name)


BOOL, INT, DATE = Type("bool"), Type("int"), Type("date")
TIMESTAMP, DURATION, PARTY = Type("timestamp"), Type("duration"), Type("party", 64)
NOTHING = Type("nothing")  # the item of []
PLAIN = {t.kind: t for t in (BOOL, INT, DATE, TIMESTAMP, DURATION, PARTY)}
PLAIN |= {"string": Type("string", 64), "bytes": Type("bytes", 32)}


def list_of(item: Type, most: int, by: str = "") -> Type:
    return Type("list", most, fields=(Field("", item),), name=by)


def product(kind: str, a: Type, b: Type, power: int) -> Type:
    powers = Counter(dict(a.dimension))
    powers.update({base: n * power for base, n in b.dimension})
    dimension = tuple(sorted((base, n) for base, n in powers.items() if n))
    return Type(kind, dimension=dimension, scale=a.scale * b.scale**power)


def unit_type(unit: str, count: Fraction = Fraction(1)) -> Type:
    """The type of amounts that are kept in steps of `count` `unit`."""
    result = Type("amount", scale=count)
    for name, power in zip(unit.split("/"), (1, -1)):
        base, scale = UNITS.get(name, (name, Fraction(1)))
        factor = Type("amount", dimension=((base, 1),) if base else (), scale=scale)
        result = product("amount", result, factor, power)
    return result


def quantity(number: str, unit: str) -> tuple[int, Type]:
    whole, _, decimals = number.partition(".")
    return int(whole + decimals), unit_type(unit, Fraction(1, 10 ** len(decimals)))


def common(a: Type, b: Type) -> Type:
    """The narrowest type that holds the values of both."""
    if NOTHING in (a, b):
        return b if a == NOTHING else a
    if "amount" in (a.kind, b.kind):
        numerator = math.gcd(a.scale.numerator, b.scale.numerator)
        denominator = math.lcm(a.scale.denominator, b.scale.denominator)
        return Type("amount", dimension=a.dimension, scale=Fraction(numerator, denominator))
    if a.kind == "list":
        return list_of(common(a.item, b.item), max(a.most, b.most))
    return replace(a, most=max(a.most, b.most), words=())
