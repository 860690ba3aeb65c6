"""Turns an MQTT message into the arguments of an event. No I/O."""
from __future__ import annotations

import json
import re
from dataclasses import dataclass, replace
from datetime import datetime, tzinfo
from decimal import ROUND_HALF_UP, Context, Decimal
from typing import Any

from .errors import BadArgument
from .files import unique
from .schema import AMOUNT, BOOL, INT, PARTY, STRING, TIMESTAMP, Schema, nearest
from .values import NS_PER_S, Time, parse_time_ns, shown, to_time_ns

PAYLOAD_BYTES_MAX = 64 << 10
ITEMS_MAX = 1000  # of an array of readings
SHARED_PREFIX = re.compile(r"^\$share/[^/+#]+/(?=.)")  # MQTT 5.0, 4.8.2
ROUNDING = Context(prec=50, rounding=ROUND_HALF_UP)
NUMBER = re.compile(r"-?[0-9]{1,19}(\.[0-9]{1,30})?")
TIME = re.compile(r"(.{10})[Tt ]([0-9:.]{8,18}) ?(?:([Zz]|UTC)|([+-][0-9]{2}):?([0-9]{2})?)?")
# Between the years 2001 and 2286, the number of digits determines the unit of a Unix time.
EPOCH_UNITS_NS = {10: NS_PER_S, 13: 10**6, 16: 1000, 19: 1}
FIX = "correct the sender or the input's args"


@dataclass(frozen=True)
class Source:
    """Where one argument comes from. The defaults mean not set."""

    field: str = ""
    topic_level: int = 0
    value: str = ""
    prefix: str = ""
    unit: str = ""
    zone: tzinfo | None = None
    interval: int = 0
    zero_below: int = 0
    decimals: int | None = None


@dataclass(frozen=True)
class Input:
    topic: str
    event: str
    args: dict[str, Source]

    @property
    def filter(self) -> str:
        """Messages of a shared subscription arrive without its prefix."""
        return SHARED_PREFIX.sub("", self.topic)


def check_input(input_: Input, schema: Schema) -> None:
    """Raises BadArgument for a mapping that no message could satisfy."""
    declared = {arg.name: arg for arg in schema.find("event", input_.event).arguments}
    for name, source in input_.args.items():
        path = f"{input_.topic}: args.{name}"
        if name not in declared:
            raise schema.bad(path, f"not an argument of {input_.event}{nearest(name, declared)}")
        kind = declared[name].type.kind
        applies = {"prefix": kind in (PARTY, STRING), "unit": kind == AMOUNT,
                   "zone": kind == TIMESTAMP or source.interval > 0, "interval": kind == INT,
                   "zero_below": kind == INT,
                   "decimals": kind == AMOUNT or (kind == INT and not source.decimals)}
        for option, allowed in applies.items():
            if getattr(source, option) != getattr(Source, option) and not allowed:
                raise schema.bad(path, f"{option} does not apply to this argument's type")
    for name, arg in declared.items():
        if not arg.optional and name not in input_.args:
            raise schema.bad(f"{input_.topic}: args.{name}", "missing")


def parse(payload: bytes) -> Any:
    if len(payload) > PAYLOAD_BYTES_MAX:
        raise BadArgument("", f"larger than {PAYLOAD_BYTES_MAX} bytes", "send smaller messages")
    try:
        return json.loads(payload, parse_float=Decimal, object_pairs_hook=unique)
    except (ValueError, ArithmeticError, RecursionError) as error:
        raise BadArgument("", f"not JSON: {shown(str(error))}", "correct the sender") from None


def split(input_: Input, payload: bytes) -> list[bytes]:
    """The objects of an array, each as it was written, unless the input addresses them by index."""
    steps = [source.field.partition(".")[0] for source in input_.args.values() if source.field]
    items = parse(payload)
    if (not isinstance(items, list) or {type(item) for item in items} != {dict}
            or not steps or any(step.isdecimal() for step in steps)):
        return [payload]
    if len(items) > ITEMS_MAX:
        raise BadArgument("", f"an array of over {ITEMS_MAX} objects", "send smaller messages")
    text = payload.decode(json.detect_encoding(payload), "surrogatepass")
    decoder, parts, end = json.JSONDecoder(), [], 0
    for _ in items:
        start = text.index("{", end)
        _, end = decoder.raw_decode(text, start)
        parts.append(text[start:end].encode(errors="surrogatepass"))
    return parts


def look_up(value: Any, path: str) -> Any:
    """Follows a path such as "data.lanes.0". None: absent."""
    while path:
        if isinstance(value, dict) and path in value:
            return value[path]
        step, _, path = path.partition(".")
        if isinstance(value, list) and step.isdecimal() and int(step) < len(value):
            value = value[int(step)]
        elif isinstance(value, dict):
            value = value.get(step)
        else:
            return None
    return value


def to_number(value: object) -> Decimal | None:
    if isinstance(value, Decimal):  # expanding 1e999999999 would take hours
        return value if abs(value.adjusted()) < 20 else None
    text = str(value) if type(value) in (int, str) else ""
    return Decimal(text) if NUMBER.fullmatch(text) else None


def to_time(value: object, zone: tzinfo | None, path: str) -> Time:
    number = to_number(value)
    if number is not None and number > 0 and (unit := EPOCH_UNITS_NS.get(number.adjusted() + 1)):
        return Time.from_ns(int(number * unit))
    parts = TIME.fullmatch(value) if isinstance(value, str) else None
    offset = f"{parts[4]}:{parts[5] or '00'}" if parts and parts[4] else "Z"
    text = f"{parts[1]}T{parts[2]}{offset}" if parts else ""
    if not parts or parse_time_ns(text) is None:
        raise BadArgument(path, f"{shown(value)} is neither ISO 8601 nor a Unix time", FIX)
    time = Time.from_ns(to_time_ns(text, path))
    if parts[3] or parts[4]:
        return time
    if zone is None:
        raise BadArgument(path, f"{shown(value)} has no UTC offset", "set the argument's zone")
    local = datetime.combine(time.date(), time.time(), zone)
    if local.utcoffset() != local.replace(fold=1).utcoffset():
        raise BadArgument(path, f"{shown(value)} is repeated or skipped in {zone}",
                          "send times with their UTC offset")
    return Time.from_ns(to_time_ns(local, path))


def convert(value: object, source: Source, kind: int, path: str) -> object:
    """Leaves what it cannot convert for the schema to refuse."""
    if kind == TIMESTAMP:
        return to_time(value, source.zone, path)
    if source.interval:  # the nearest, because a device's timestamps jitter around the boundary
        step = source.interval * NS_PER_S
        return (to_time(value, source.zone, path).ns + step // 2) // step
    number = to_number(value)
    if number is not None and source.decimals is not None:
        number = ROUNDING.plus(ROUNDING.quantize(number, Decimal(10) ** -source.decimals))
    if kind == INT and number is not None:
        if number != int(number):
            raise BadArgument(path, f"{number:.30} is not a whole number", FIX)
        return 0 if 0 < number < source.zero_below else int(number)
    if kind == AMOUNT and number is not None:
        if not source.unit:
            raise BadArgument(path, "the number has no unit", "set the argument's unit")
        return f"{number:f} {source.unit}"
    if kind in (PARTY, STRING) and type(value) in (int, str):
        text = f"{source.prefix}{value}"
        return text.lower() if kind == PARTY and text.isascii() else text
    if kind == BOOL and value in ("true", "false"):
        return value == "true"
    return value


def least_count(schema: Schema) -> int:
    """The term `least` of the template `trigger`, or 0. Its highest value counts, because a
    request keeps what it was sent with."""
    return max((int(value.json) for term in schema.reply.terms for value in term.values
                if term.name == "least" and term.type.kind == INT), default=0)


def to_arguments(input_: Input, schema: Schema, topic: str, payload: bytes) -> dict[str, object]:
    """Raises BadArgument if the message is malformed."""
    message, args = parse(payload), {}
    for arg in schema.find("event", input_.event).arguments:
        if not (source := input_.args.get(arg.name)):
            continue
        if (input_.event, arg.name) == ("count", "value"):
            source = replace(source, zero_below=max(source.zero_below, least_count(schema)))
        path = f"field {source.field}" if source.field else f"args.{arg.name}"
        if source.topic_level:
            value = look_up(topic.split("/"), str(source.topic_level - 1))
        else:
            value = source.value or look_up(message, source.field)
        if value is not None:
            args[arg.name] = convert(value, source, arg.type.kind, path)
        elif not arg.optional:
            raise BadArgument(path, "missing", FIX)
    return args
