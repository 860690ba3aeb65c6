"""Seeded lines of an events file: made from a text's types, or recorded ones with changes."""

import random
from collections.abc import Iterator
from typing import Any

import civil
from host import Run
from machine import Event
from typesystem import Type

Line = dict[str, Any]
INTS = [0, 1, 2, 3, 5, 7, 10, 12, 31, 100, 250, 1000, 2026, 12345, -1, -2, -7, -250]
LARGE = [2**63 - 1, -(2**63), 2**62, 2**32, -(2**31), 10**12 + 5, 253402300799, -62135596801]
STRINGS = [
    *"a b ab abc é \U0001f600 \uffff 7 -12 +1 007 9223372036854775808 t T True tRUE 0".split(),
    *"1h30m -1.5s .5us 1.h 1 -0 1µs 2562048h 0.9ns0.9ns UTC +02:00 -00:30 02:00 +24:00".split(),
    *"2026-02-28 2026-02-30 0000-01-01 2026-2-3 Europe/Lisbon Paris".split(),
    *"2026-03-29t01:00:00.25+01:00 2026-01-01T00:00:60Z 2026-01-01T00:00:00z".split(),
    *"0001-01-01T00:00:00+01:00 0000-12-31T23:00:00-02:00 9999-12-31T23:59:59-00:01".split(),
    *["", 'a"\\\n\x00\x7f', "sixteen bytes ab", "more than thirty-two bytes of text"],
]
DAYS = "0001-01-01 1969-12-31 1996-12-31 1997-01-01 2024-02-29 2026-01-31 2026-03-29 2026-03-30"
DAYS += " 2026-10-25 2026-10-26 2026-12-31 2027-01-01 9999-12-31"
SPANS = [0, 1, -1, 59 * civil.SECOND, civil.MINUTE, civil.HOUR, -1500 * 10**6, 90061123456789]
WRONG: list[Any] = [None, True, 1.5, 2**63, -1, [], {}, [1], {"x": 1}, "Ann", "0A", "x" * 65]
WRONG += ["1 EUR", "1 kWh", "1.001 EUR", "0.0000001 kWh", "7 min", "1 USD", "1  EUR", "5 pct"]
WRONG += ["9223372036854775807 EUR", "9223372036854775808 Wh", "130 EUR/MWh", "-0 EUR", "1 h/h"]


class Inventor:
    """Sees the run that takes its lines, so that it can aim at rows, timers and refusals."""

    def __init__(self, run: Run, seed: str):
        self.run, self.header, self.random = run, run.header, random.Random(seed)
        self.now = run.effective * civil.DAY + 12 * civil.HOUR

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def known(self, of: Type) -> list[Any]:
        """The keys of this type that rows have."""
        return [
            part
            for table in self.header.tables.values()
            for key in list(self.run.state.rows[table])[:8]
            for part, field in zip(key, table.keys)
            if field.type == of
        ]

    def value(self, of: Type) -> Any:
        pick = self.random.choice
        if self.chance(0.4) and (known := self.known(of)):
            return pick(known)
        if of.kind == "record":
            given = [f for f in of.fields if not f.optional or self.chance(0.5)]
            return {f.name: self.value(f.type) for f in given}
        if of.kind == "list":
            items = [self.value(of.item) for _ in range(self.random.randint(0, min(of.most, 6)))]
            if of.name:
                items = [item for _, item in sorted({i[of.name]: i for i in items}.items())]
            return items
        if of.is_number:
            # The count of an amount must fit as it is written, too: 7.25 h counts 725.
            step = self.header.measures.declared[of][1] if of.kind == "amount" else 1
            return int(pick(LARGE)) // step + (step > 1) if self.chance(0.06) else pick(INTS)
        if of.kind in ("date", "timestamp"):
            near = self.now // civil.DAY + pick([-31, -1, 0, 0, 1, 2, 30])
            day = civil.parse_date(pick(DAYS.split())) if self.chance(0.3) else near
            clock = pick([0, 1, 2, 12, 21, 22, 23]) * civil.HOUR + pick([0, 0, civil.HOUR - 1])
            return day if of.kind == "date" else day * civil.DAY + clock
        return pick(self.choices(of))

    def choices(self, of: Type) -> list[Any]:
        if of.kind == "bytes":
            octets = [b"", b"\0", b"\xff", b"ab", b"\xed\xa0\x80", b"\xc3\xa9", b"\1" * of.most]
            return [value for value in octets if len(value) <= of.most]
        if of.kind == "string":
            return list(of.words) or [text for text in STRINGS if len(text.encode()) <= of.most]
        if of.kind == "party":
            return ["ann", "bob", "eve", "ann.b", *list(self.header.parties.values())[1:2]]
        return [True, False] if of.kind == "bool" else SPANS + LARGE[:2]

    def shown(self, of: Type) -> Any:
        return self.header.measures.show(self.value(of), of)

    def spoiled(self, value: Any) -> Any:
        """The value with one part replaced, left out, added or moved."""
        if isinstance(value, dict) and value and self.chance(0.9):
            name = self.random.choice(list(value))
            if self.chance(0.1):
                return {k: v for k, v in value.items() if k != name}
            return value | {name + "x" * self.chance(0.1): self.spoiled(value[name])}
        if isinstance(value, list) and value and self.chance(0.9):
            changed = [*value[:-1], self.spoiled(value[-1])]
            return self.random.choice([value[::-1], value * 3, changed])
        return self.random.choice(WRONG if self.chance(0.7) else STRINGS)

    def signers(self, event: Event) -> list[str]:
        anybody = [self.value(Type("party", 64)) for _ in range(2)]
        if self.chance(0.04):
            return self.random.sample(anybody + event.signers, self.random.randint(0, 2))
        return event.signers or anybody[:1]

    def event(self, event: Event) -> Line:
        line: Line = {"event": event.name + "x" * self.chance(0.01), "by": self.signers(event)}
        line |= {"now": civil.time_text(self.now), "args": self.shown(event.arguments)}
        if self.chance(0.08) and isinstance(spoiled := self.spoiled(line["args"]), dict):
            line["args"] = spoiled
        if self.chance(0.03):
            line["legal"] = civil.date_text(self.now // civil.DAY - self.random.randint(0, 1))
        return line

    def given(self) -> Line:
        owners: list[Any] = [*self.header.tables.values(), *self.header.families.values()]
        owner = self.random.choice(owners)
        line = {"given": owner.name, "key": [self.shown(key.type) for key in owner.keys]}
        if owner.name in self.header.tables:
            return line | {"row": self.shown(owner.fields)}
        count = self.random.choice([1, 500, 100000])
        return line | {"amount": self.header.measures.show(count, owner.type)}

    def tick(self) -> Line:
        times = [timer.time for timer in self.run.state.timers]
        near = [time for time in times if self.now < time < self.now + 400 * civil.DAY]
        self.now = min(near, default=self.now + civil.DAY) - self.chance(0.2)
        return {"tick": civil.time_text(self.now)}

    def line(self) -> Line:
        if self.run.refused and self.chance(0.1):
            return {"retry": self.random.choice(list(self.run.refused))}
        if self.chance(0.15) and (self.header.tables or self.header.families):
            return self.given()
        if self.chance(0.05) or not self.header.events:
            return self.tick()
        self.now += self.random.choice([0, 0, 1, civil.MINUTE, 5 * civil.HOUR])
        return self.event(self.random.choice(list(self.header.events.values())))

    def lines(self, count: int) -> Iterator[Line]:
        return (self.line() for _ in range(count))

    def varied(self, recorded: list[Line]) -> Iterator[Line]:
        """Some lines are left out, repeated, or preceded by a copy with one other argument."""
        for line in recorded:
            if "now" in line:
                self.now = min(civil.parse_time(line["now"]), self.now + 3650 * civil.DAY)
            event = self.header.events.get(line.get("event", ""))
            if event and event.arguments.fields and self.chance(0.25):
                name, of, _ = self.random.choice(event.arguments.fields)
                yield line | {"args": line.get("args", {}) | {name: self.shown(of)}}
            if "given" in line:
                yield line
            elif "retry" not in line:
                yield from [line] * self.random.choices([0, 1, 2], [1, 18, 1])[0]
                yield from self.lines(self.chance(0.05))
