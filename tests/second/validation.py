"""From the JSON form of arguments to values (docs/reference/language/, 11.2, 11.3)."""

import re
from typing import Any

import civil
from canonical import Measures
from faults import Fault, Rejection, fits
from typesystem import UNITS, Type, quantity

AMOUNT = re.compile(r"(-?[0-9]{1,19}(?:\.[0-9]{1,9})?) ([A-Za-z]+(?:/[A-Za-z]+)?)")
TIMES = {"date": civil.parse_date, "timestamp": civil.parse_time, "duration": civil.parse_duration}
FORMS = {"bool": bool, "int": int, "list": list, "record": dict}
REGISTRY = {"Wh", "h", "g", "EUR", "CIG", *UNITS}


def need(condition: object, path: str, message: str) -> None:
    if not condition:
        raise Rejection("0.1", f"{path}: {message}")


def amount(text: str, of: Type, path: str, unit: str) -> int:
    found = AMOUNT.fullmatch(text)
    need(found and REGISTRY.issuperset(found[2].split("/")), path, f"{unit} expected")
    count, written = quantity(*text.split(" "))
    need(written.dimension == of.dimension, path, f"{unit} expected")
    need(fits(count, 64), path, "out of range")
    quanta = count * written.scale / of.scale
    need(quanta.denominator == 1, path, f"finer than {unit} is measured")
    need(fits(int(quanta), 64), path, "out of range")
    return int(quanta)


def record(given: dict[str, Any], of: Type, path: str, measures: Measures) -> dict[str, Any]:
    result = {}
    for name, field_type, optional in of.fields:
        need(optional or name in given, f"{path}.{name}", "missing")
        if name in given:
            result[name] = validate(given[name], field_type, f"{path}.{name}", measures)
    for name in given:
        need(name in result, f"{path}.{name}", "not declared")
    return result


def items(given: list[Any], of: Type, path: str, measures: Measures) -> list[Any]:
    need(len(given) <= of.most, path, f"more than {of.most} items")
    result = []
    for i, item in enumerate(given):
        result.append(validate(item, of.item, f"{path}[{i}]", measures))
        rises = not of.name or i == 0 or result[-2][of.name] < result[-1][of.name]
        need(rises, f"{path}[{i}]", f"not in ascending order of {of.name}")
    return result


def validate(given: Any, of: Type, path: str, measures: Measures) -> Any:
    name = of.name if of.kind == "record" else of.kind
    if of.kind == "amount":
        name = measures.declared[of][0]
    need(type(given) is FORMS.get(of.kind, str), path, f"{name} expected")
    if of.kind == "amount":
        return amount(given, of, path, name)
    if of.kind == "record":
        return record(given, of, path, measures)
    if of.kind == "list":
        return items(given, of, path, measures)
    if of.kind in TIMES:
        try:
            return TIMES[of.kind](given)
        except Fault:
            need(False, path, f"{name} expected")
    if of.kind == "int":
        need(fits(given, 64), path, "out of range")
    elif of.kind == "party":
        need(re.fullmatch(r"[a-z0-9._:-]{1,64}", given), path, "not a party name")
    elif of.words:
        need(given in of.words, path, "not one of " + ", ".join(of.words))
    elif of.kind == "string":
        need(len(given.encode()) <= of.most, path, f"longer than {of.most} bytes")
    elif of.kind == "bytes":
        need(re.fullmatch(r"([0-9a-f]{2})*", given), path, "bytes expected")
        need(len(given) <= 2 * of.most, path, f"longer than {of.most} bytes")
        return bytes.fromhex(given)
    return given
