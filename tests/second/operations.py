"""Operators and functions on operands that are compiled already
(docs/reference/language/, 4.3, 5, 12.1)."""

import operator
import re
from collections.abc import Callable, Sequence
from dataclasses import replace
from fractions import Fraction
from math import ceil, floor, trunc
from typing import Any

import civil
from faults import Fault, checked
from machine import Code, Cost, Machine, total
from tokens import Invalid
from typesystem import BOOL, DATE, DURATION, INT, TIMESTAMP, Type, common, list_of, product

COMPARISONS = {"==": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le}
COMPARISONS |= {">": operator.gt, ">=": operator.ge}
TRUTHS = dict.fromkeys(["1", "t", "true", "True", "TRUE"], True)
TRUTHS |= dict.fromkeys(["0", "f", "false", "False", "FALSE"], False)
STRING_LENGTHS = {"bool": 5, "int": 20, "duration": 22, "timestamp": 30}
MODES: dict[str, Callable[[Fraction], int]] = {
    "half_up": lambda x: trunc(x + Fraction(1 if x > 0 else -1, 2)),
    "half_even": round,
    "down": trunc,
    "up": lambda x: ceil(x) if x > 0 else floor(x),
    "floor": floor,
    "ceiling": ceil,
}


def length(value: Any) -> int:
    if isinstance(value, str):
        return len(value.encode())
    return len(value) if isinstance(value, (bytes, list)) else 0


def sorting_steps(n: int) -> int:
    return n * (8 + max(n - 1, 0).bit_length())


def literal(value: Any, of: Type) -> Code:
    def run(m: Machine) -> Any:
        m.spent += 1
        return value

    return Code(run, Cost(1), of, value)


def apply(
    work: Callable[..., Any],
    of: Type,
    operands: Sequence[Code],
    charge: Callable[..., int] | None = None,
    arena: int = 0,
) -> Code:
    """One node. `charge` gives its extra steps by the lengths of the operands."""

    def run(m: Machine) -> Any:
        m.spent += 1
        values = [operand.run(m) for operand in operands]
        if charge:
            m.spent += charge(*map(length, values))
        return work(*values)

    extra = charge(*(operand.type.most for operand in operands)) if charge else 0
    return Code(run, total(operands) + Cost(1 + extra, arena=arena), of)


def convert(code: Code, to: Type, bits: int) -> Code:
    factor = code.type.scale / to.scale
    if code.literal is not None:
        return literal(int(code.literal * factor), to)
    if factor.denominator != 1 or code.type.dimension != to.dimension:
        raise Invalid("an amount does not fit its place")
    return apply(lambda count: checked(count * factor.numerator, bits), to, [code])


def aligner(a: Type, b: Type) -> Callable[[Any, Any], tuple[Any, Any]]:
    """Brings two values to the gcd of their scales."""
    if a.scale == b.scale:
        return lambda x, y: (x, y)
    scale = common(a, b).scale
    p, q = int(a.scale / scale), int(b.scale / scale)
    return lambda x, y: (checked(x * p, 128), checked(y * q, 128))


def compare(sign: str, a: Code, b: Code) -> Code:
    holds, align = COMPARISONS[sign], aligner(a.type, b.type)

    def charge(x: int, y: int) -> int:
        return 1 + min(x, y) // 16 if a.type.is_text else 4 * min(x, y)

    def run(m: Machine) -> Any:
        m.spent += 1
        x, y = a.run(m), b.run(m)
        m.spent += charge(length(x), length(y))
        m.sides = x, a.type, y, b.type
        return holds(*align(x, y))

    return Code(run, a.cost + b.cost + Cost(1 + charge(a.type.most, b.type.most)), BOOL)


def member_of(a: Code, b: Code) -> Code:
    def charge(x: int, n: int) -> int:
        return n * (1 + x // 16 if a.type.is_text else 1)

    return apply(lambda x, items: x in items, BOOL, [a, b], charge)


def concatenate(a: Code, b: Code) -> Code:
    most = a.type.most + b.type.most
    if a.type.kind == "list":
        of = list_of(common(a.type.item, b.type.item), most)
        return apply(operator.add, of, [a, b], operator.add, of.memory)

    def charge(x: int, y: int) -> int:
        return x // 16 + y // 16

    of = Type(a.type.kind, most)
    return apply(operator.add, of, [a, b], charge, of.memory)


def add(sign: int, a: Code, b: Code) -> Code:
    if a.type.is_text or a.type.kind == "list":
        return concatenate(a, b)
    if {a.type, b.type} == {TIMESTAMP, DURATION}:
        return apply(lambda x, y: civil.valid_time(x + sign * y), TIMESTAMP, [a, b])
    of = DURATION if a.type == TIMESTAMP else common(a.type, b.type)
    align = aligner(a.type, b.type)

    def work(x: int, y: int) -> int:
        p, q = align(x, y)
        return checked(p + sign * q, of.bits)

    return apply(work, of, [a, b])


def quotient(x: int, y: int) -> int:
    if y == 0:
        raise Fault("divide")
    return checked(trunc(Fraction(x, y)))


def multiply(sign: str, a: Code, b: Code) -> Code:
    if a.type == b.type == INT:
        works = {
            "*": lambda x, y: checked(x * y),
            "/": quotient,
            "%": lambda x, y: x - y * quotient(x, y),
        }
        return apply(works[sign], INT, [a, b])
    if sign == "*" and "ratio" not in (a.type.kind, b.type.kind):
        return apply(lambda x, y: checked(x * y, 128), product("amount", a.type, b.type, 1), [a, b])

    def work(x: Any, y: Any) -> tuple[int, int]:
        (n, d), (p, q) = (v if isinstance(v, tuple) else (v, 1) for v in (x, y))
        if sign == "/":
            p, q = q, p
        ratio = checked(n * p, 128), checked(d * q, 128)
        if ratio[1] == 0:
            raise Fault("divide")
        return ratio

    return apply(work, product("ratio", a.type, b.type, 1 if sign == "*" else -1), [a, b])


def binary(sign: str, a: Code, b: Code) -> Code:
    if sign in COMPARISONS:
        return compare(sign, a, b)
    if sign == "in":
        return member_of(a, b)
    if sign in "+-":
        return add(1 if sign == "+" else -1, a, b)
    return multiply(sign, a, b)


def logical(sign: str, a: Code, b: Code) -> Code:
    def run(m: Machine) -> Any:
        m.spent += 1
        return (a.run(m) and b.run(m)) if sign == "&&" else (a.run(m) or b.run(m))

    return Code(run, a.cost + b.cost + Cost(1), BOOL)


def negate(a: Code) -> Code:
    return apply(lambda x: checked(-x, a.type.bits), a.type, [a])


def rounded(value: Any, factor: Fraction, mode: str) -> int:
    n, d = value if isinstance(value, tuple) else (value, 1)
    exact = Fraction(checked(n * factor.numerator, 128), checked(d * factor.denominator, 128))
    return checked(MODES[mode](exact))


def item_at(items: list[Any], index: int) -> Any:
    if not 0 <= index < len(items):
        raise Fault("item")
    return items[index]


def extreme(name: str, operands: list[Code]) -> Code:
    end = 0 if name == "min" else -1
    if len(operands) == 1:
        item = operands[0].type.item
        return apply(lambda items: item_at(sorted(items)[end:], 0), item, operands, int)
    of = operands[0].type
    for operand in operands:
        of = common(of, operand.type)
    operands = [o if o.type.scale == of.scale else convert(o, of, 128) for o in operands]
    return apply(lambda *values: sorted(values)[end], of, operands, lambda *each: len(each))


def parse_int(text: str) -> int:
    if not re.fullmatch(r"-?[0-9]+", text):
        raise Fault("form")
    return checked(int(text))


def parse_bool(text: str) -> bool:
    if text not in TRUTHS:
        raise Fault("form")
    return TRUTHS[text]


def decode(octets: bytes) -> str:
    try:
        return octets.decode()
    except UnicodeDecodeError:
        raise Fault("form") from None


CONVERSIONS: dict[tuple[str, str], Callable[[Any], Any]] = {
    ("int", "string"): parse_int,
    ("int", "timestamp"): lambda time: time // civil.SECOND,
    ("bool", "string"): parse_bool,
    ("bytes", "string"): str.encode,
    ("string", "bytes"): decode,
    ("string", "int"): str,
    ("string", "bool"): lambda truth: str(truth).lower(),
    ("string", "timestamp"): civil.time_text,
    ("string", "duration"): civil.duration_text,
    ("timestamp", "string"): civil.parse_time,
    ("timestamp", "int"): lambda seconds: civil.valid_time(seconds * civil.SECOND),
    ("duration", "string"): civil.parse_duration,
    ("date", "string"): civil.parse_date,
}
FUNCTIONS: dict[str, tuple[Type, Callable[..., Any]]] = {
    "size": (INT, len),
    "startsWith": (BOOL, str.startswith),
    "endsWith": (BOOL, str.endswith),
    "contains": (BOOL, operator.contains),
    "day": (DATE, civil.day),
    "midnight": (TIMESTAMP, civil.midnight),
    "month": (DATE, lambda d: d - civil.date_of(d).day + 1),
    "monday": (DATE, lambda d: d - civil.weekday(d) + 1),
    "year": (INT, lambda d: civil.date_of(d).year),
    "weekday": (INT, civil.weekday),
    "days": (INT, lambda a, b: b - a),
    "add_days": (DATE, lambda d, n: civil.valid_date(d + n)),
    "add_months": (DATE, civil.add_months),
}
GETTERS: dict[str, Callable[[int], int]] = {
    "getFullYear": lambda t: civil.date_of(t // civil.DAY).year,
    "getMonth": lambda t: civil.date_of(t // civil.DAY).month - 1,
    "getDate": lambda t: civil.date_of(t // civil.DAY).day,
    "getDayOfMonth": lambda t: civil.date_of(t // civil.DAY).day - 1,
    "getDayOfWeek": lambda t: civil.weekday(t // civil.DAY) % 7,
    "getDayOfYear": lambda t: civil.date_of(t // civil.DAY).timetuple().tm_yday - 1,
    "getHours": lambda t: t // civil.HOUR % 24,
    "getMinutes": lambda t: t // civil.MINUTE % 60,
    "getSeconds": lambda t: t // civil.SECOND % 60,
    "getMilliseconds": lambda t: t // 10**6 % 1000,
}
DURATION_GETTERS: dict[str, Callable[[int], int]] = {
    "getHours": lambda d: quotient(d, civil.HOUR),
    "getMinutes": lambda d: quotient(d, civil.MINUTE),
    "getSeconds": lambda d: quotient(d, civil.SECOND),
    "getMilliseconds": lambda d: quotient(d, 10**6) - 1000 * quotient(d, civil.SECOND),
}


def function(name: str, first: Type) -> tuple[Type, Callable[..., Any]]:
    if name in FUNCTIONS:
        return FUNCTIONS[name]
    if name in GETTERS and first == DURATION:
        return INT, DURATION_GETTERS[name]
    if name in GETTERS:
        return INT, lambda *time_and_zone: GETTERS[name](civil.local(*time_and_zone))
    if name == first.kind:
        return replace(first, words=()), lambda value: value
    most = STRING_LENGTHS.get(first.kind, first.most) if name in ("string", "bytes") else 0
    return Type(name, most), CONVERSIONS[name, first.kind]


def call(name: str, operands: list[Code]) -> Code:
    if name in ("min", "max"):
        return extreme(name, operands)

    def charge(*lengths: int) -> int:
        steps = sum(1 + n // 16 for n, o in zip(lengths, operands) if o.type.is_text)
        return steps + ((1 + lengths[0] // 16) * lengths[1] if name == "contains" else 0)

    of, work = function(name, operands[0].type)
    return apply(work, of, operands, charge, of.memory if of.is_text else 0)
