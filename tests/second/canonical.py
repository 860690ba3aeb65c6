"""Canonical JSON of values
(docs/reference/language/, 13.1, 13.2) and its greatest length (12.2)."""

from fractions import Fraction
from typing import Any

import civil
from faults import checked
from typesystem import Type, unit_type

ESCAPES = {code: f"\\u{code:04x}" for code in range(32)} | {34: '\\"', 92: "\\\\"}
WIDTHS = {"bool": 5, "int": 20, "date": 12, "timestamp": 32, "duration": 24, "party": 66}
TIMES = {"date": civil.date_text, "timestamp": civil.time_text, "duration": civil.duration_text}


def encode(value: Any) -> str:
    if isinstance(value, str):
        return f'"{value.translate(ESCAPES)}"'
    if isinstance(value, list):
        return f"[{','.join(map(encode, value))}]"
    if isinstance(value, dict):
        return "{" + ",".join(f"{encode(k)}:{encode(v)}" for k, v in value.items()) + "}"
    return "null" if value is None else str(value).lower()


def dimension_text(of: Type) -> str:
    def side(sign: int) -> str:
        powers = [(base, n * sign) for base, n in of.dimension if n * sign > 0]
        return "*".join(base if n == 1 else f"{base}^{n}" for base, n in powers)

    if not of.dimension:
        return ""
    return " " + (side(1) or "1") + ("/" + side(-1) if side(-1) else "")


class Measures:
    """The measures that a text declares, which decide how amounts print."""

    def __init__(self) -> None:
        self.types: dict[str, Type] = {}
        self.declared: dict[Type, tuple[str, int, int]] = {}

    def declare(self, unit: str, quantum: str) -> None:
        step = Fraction(quantum)
        decimals = len(quantum.partition(".")[2].rstrip("0"))
        self.types[unit] = unit_type(unit, step)
        self.declared[self.types[unit]] = unit, int(step * 10**decimals), decimals

    def suffix(self, of: Type) -> str:
        if of in self.declared:
            return " " + self.declared[of][0]
        return ("" if of.scale == 1 else f"*{of.scale}") + dimension_text(of)

    def amount(self, count: int, of: Type) -> str:
        if of not in self.declared:
            return f"{count}{self.suffix(of)}"
        unit, step, decimals = self.declared[of]
        whole, rest = divmod(abs(count) * step, 10**decimals)
        fraction = f".{rest:0{decimals}}" if decimals else ""
        return f"{'-' * (count < 0)}{whole}{fraction} {unit}"

    def check_counts(self, value: Any, of: Type) -> None:
        """An amount travels as the digits that it prints with (11.1)."""
        if of.kind == "amount":
            checked(value * self.declared[of][1])
        elif of.kind == "list":
            for item in value:
                self.check_counts(item, of.item)
        elif of.kind == "record":
            for name, part in value.items():
                self.check_counts(part, of.field(name).type)

    def show(self, value: Any, of: Type) -> Any:
        if of.kind == "amount":
            return self.amount(value, of)
        if of.kind == "ratio":
            return f"({value[0]}/{value[1]}){self.suffix(of)}"
        if of.kind == "list":
            return [self.show(item, of.item) for item in value]
        if of.kind == "record":
            return {f.name: self.show(value[f.name], f.type) for f in of.fields if f.name in value}
        if of.kind in TIMES:
            return TIMES[of.kind](value)
        return value.hex() if of.kind == "bytes" else value

    def width(self, of: Type) -> int:
        if of.kind in ("amount", "ratio"):
            return (64 if of.kind == "amount" else 96) + len(self.suffix(of))
        if of.kind in ("string", "bytes"):
            return 2 + (6 if of.kind == "string" else 2) * of.most
        if of.kind == "list":
            return 2 + of.most * (self.width(of.item) + 1)
        if of.kind == "record":
            return 2 + sum(len(f.name) + 4 + self.width(f.type) for f in of.fields)
        return WIDTHS.get(of.kind, 0)
