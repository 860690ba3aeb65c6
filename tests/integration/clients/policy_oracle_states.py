"""Random states for a delivered contract.

Its own events reach most rows only after long histories. So the ledger first gets a generated
version 1 with the same tables and accounts, whose events write whatever they are given. The
delivered source follows as version 2 and governs all reads; an early legal date selects version 1.
"""
import datetime
import re
from pathlib import Path

import harness

LEGAL_DATE = datetime.date(2001, 1, 1)
PEOPLE = [f"p{i}" for i in range(5)]
# Includes a party's name, which as a string must open nothing, and what needs escapes.
STRINGS = ["agreement", "p1", 'b"\\é', "3 kg"]
FORMER_TRUSTEE = "p0"  # of the directory's version 1, so that this party has a successor
APPROVALS = "approval of agreements"
# Values by event and argument, where the usual ones would leave no funder that works alone.
FUNDERS = ["p0", "p1", "p2"]
CHOICES = {
    ("table_seat", "a_who"): ["p4"],
    ("table_funder", "a_who"): [*FUNDERS, "p4"],
    ("table_officer", "a_of"): [*FUNDERS, "p4", "gemeente.dam"],
    ("table_awarded", "a_funder"): [*FUNDERS, "p4"],
    ("table_approval", "a_funder"): FUNDERS,
    ("table_recovery", "a_why"): ["free_amount", "error"],
    **{(f"table_{name}", "a_by"): ["p1", "p1", "p2", "p3"]
       for name in ("recovery", "legal_hold", "doubt", "own_doubt", "referral")},
    ("table_referral", "a_funder"): ["p1", "p2"],
    # A client whom nobody represents, and who has no recent budget.
    **{(f"table_{name}", "a_holder"): [*PEOPLE, *["client"] * 4]
       for name in ("referral", "timesheet")},
    ("table_timesheet", "a_agreement"): [*STRINGS, *["unshared"] * 3],
}
EMITTED_PARTIES = ("who debtor funder consumer owner issuer meter sensor contractor "
                   "archivist").split()


def fields_of(text):
    """Name, "?" or "", and type of each field in a declaration."""
    return re.findall(r"(\w+)(\??): ((?:<[^>]*>|[^,])+)", text)


def place(name, keys, prefix):
    return name + (f"[{', '.join(prefix + key[0] for key in keys)}]" if keys else "")


def declared(fields, prefix):
    return [f"{prefix}{name}{optional}: {kind}" for name, optional, kind in fields]


def event(name, arguments, *statements):
    parties = re.findall(r"(a_\w+): party", " ".join(arguments))
    return "\n".join([
        f'on {name}({", ".join(arguments)}) signed by anyone as me dated date("{LEGAL_DATE}") {{',
        'clause 1 "Anything goes"', f'require me in [{", ".join(["me", *parties])}] else "never"',
        *statements, "}"])


class Source:
    """The declarations of contracts/STEM.rules, and its policy."""

    def __init__(self, stem):
        self.stem, self.path = stem, Path(harness.ROOT, "contracts", stem + ".rules")
        text = self.path.read_text(encoding="utf-8").split('\ntest "')[0]
        self.text = re.sub(r"version \d+ (effective \S+).*", r"version 2 \1 replaces 1", text,
                           count=1)
        policy = self.path.with_suffix(".access").read_text(encoding="utf-8")
        self.policy = re.sub(r"for version \d+", "for version 2", policy, count=1)
        self.secret = {name for names in re.findall(r'(?m)^secret ".*"\s+on table (.*)', policy)
                       for name in names.split(", ")}
        flat = re.sub(r"\s*\n +| +", " ", re.sub(r"//.*", "", text))
        self.flat = re.sub(r"(?m)^parameter (\w+): (.+?) ?= .*",
                           r"table \1 [since: date] { value: \2 }", flat)
        self.name, = self.find(r"^contract (\S+)")
        self.header = dict(self.find(r'^party (\w+) = "(.*?)"'))
        self.tables = {name: (fields_of(keys), fields_of(fields)) for name, keys, fields in
                       self.find(r"^table (\w+) ?(?:\[(.*?)\])?[^{]*\{(.*?)\}")}
        self.record_types = {name: fields_of(fields) for name, fields in
                             self.find(r"^record (\w+) \{(.*?)\}")}
        self.accounts = {name: (fields_of(keys), measure) for name, keys, measure in
                         self.find(r"^account (\w+) ?(?:\[(.*?)\])?: (\S+)")}

    def find(self, pattern):
        return re.findall(pattern, self.flat, re.M)

    def fields_of_place(self, kind, name):
        return sum(self.tables[name], []) if kind == "table" else self.accounts[name][0]

    def party_fields(self, kind, name):
        return [field for field, _, text in self.fields_of_place(kind, name)
                if re.match("party|list<party", text)]

    def parties_in(self, fields, values):
        """Also those in lists and records."""
        for field, _, text in fields:
            kind, value = re.match(r"(?:list<)?(\w*)", text)[1], values.get(field, [])
            for item in value if isinstance(value, list) else [value]:
                if kind == "party":
                    yield item
                elif kind in self.record_types:
                    yield from self.parties_in(self.record_types[kind], item)

    def put(self, table):
        keys, fields = self.tables[table]
        row = place(table, keys, "a_")
        required = ", ".join(f"{name}: a_{name}" for name, optional, _ in fields if not optional)
        return (declared(keys + fields, "a_"), f"set {row} = {{ {required} }}",
                *(f"if has(a_{name}) {{ set {row}.{name} = a_{name} }}"
                  for name, optional, _ in fields if optional))

    def post(self, family):
        keys, measure = self.accounts[family]
        alike = [name for name, (_, other) in self.accounts.items() if other == measure]
        target = alike[alike.index(family) - 1]
        target_keys, account = self.accounts[target][0], place(family, keys, "a_")
        return (declared(keys, "a_") + declared(target_keys, "b_"),
                f"issue 3 {measure} into {account}",
                f"transfer 1 {measure} from {account} to {place(target, target_keys, 'b_')}")

    def generator(self, events):
        """Version 1. `events` keep their arguments, and post or write a row so that they show."""
        parts = ["rules 1", f"contract {self.name} version 1 effective {LEGAL_DATE}", '"States"',
                 *self.find(r"^(?:measure|record|table|account) .*")]
        if self.stem == "directory":
            parts.append(f'party trustee = "{FORMER_TRUSTEE}"')
        for table, (keys, _) in self.tables.items():
            if keys:
                parts += [event("table_" + table, *self.put(table)),
                          event("remove_" + table, declared(keys, "a_"),
                                "remove " + place(table, keys, "a_"))]
        if self.stem == "holds":  # whose only public table has no keys
            parts.append(event("table_hold_count", ["a_holds: int"],
                               "set hold_count.holds = a_holds"))
        if self.stem == "care-office":  # whose count decides which rules apply to officers
            parts.append(event("table_funder_count", ["a_admitted: bool"],
                               "set funder_count.funders = a_admitted ? 1 : 0"))
        parts += [event("account_" + family, *self.post(family)) for family in self.accounts]
        for name, body in dict(self.find(r"emit (\w+) \{(.*?)\}")).items():
            fields = [(field, "", "party" if field in EMITTED_PARTIES else "string(32)")
                      for field in re.findall(r"(\w+):", body)
                      if field in ("id", "ref", *EMITTED_PARTIES)]
            values = ", ".join(f"{field}: a_{field}" for field, _, _ in fields)
            parts.append(event("emit_" + name, declared(fields, "a_"),
                               f"emit {name} {{ {values or 'filler: 1'} }}"))
        for name in events:
            family = next((f for f in self.accounts if self.party_fields("account", f)), None)
            arguments, *statements = self.post(family) if family else self.put(min(self.tables))
            parts.append(event(name, self.find(rf"^on {name}\((.*?)\) signed") + arguments,
                               *statements))
        return "".join(part.replace("clause 1", f"clause {i}") + "\n"
                       for i, part in enumerate(parts))


class Values:
    """Draws arguments from few values, so that lookups often find a row."""

    def __init__(self, draw, schema, header, today):
        self.draw, self.today = draw, today
        self.records = {record.name: record.fields for record in schema.records}
        self.parties = PEOPLE * 4 + list(header.values())

    def fields(self, fields, event_name=""):
        if event_name == "table_funder" and self.draw.random() < 0.6:  # p0 has taken over p1
            return self.draw.choice(({"a_who": {"text": "p0"}},
                                     {"a_who": {"text": "p1"}, "a_followed_by": {"text": "p0"}}))
        return {field.name: {"text": self.draw.choice(CHOICES[event_name, field.name])}
                if (event_name, field.name) in CHOICES else self.value(field.name, field.type)
                for field in fields if not field.optional or self.draw.random() < 0.35}

    def value(self, name, kind):
        choice = self.draw.choice
        days = {"a_from": (-3, -1, 0, 0, 1), "a_until": (-1, 0, 0, 1, 3, 9)}.get(name, (-1, 0, 1))
        words = [*kind.words, *["active"] * 4 * ("active" in kind.words)]
        if name == "a_list_of":
            words = ["registry.directory", "unknown"]
        if name == "a_type" and not words:
            words = [APPROVALS, APPROVALS, "agreement", "agreement", "p1"]
        # Few issuers, so that they often have a successor.
        parties = PEOPLE[:2] if name in ("a_issuer", "a_former") else self.parties
        return {
            kind.BOOL: lambda: {"bool": choice((True, False))},
            kind.INT: lambda: {"int": choice(range(1, 8) if name == "a_role" else (1, 2))},
            kind.STRING: lambda: {"text": choice(
                words or [s for s in STRINGS if len(s.encode()) <= kind.max_bytes])},
            kind.BYTES: lambda: {"octets": choice(("00", "ff")) * kind.max_bytes},
            kind.DATE: lambda: {"date": str(self.today + datetime.timedelta(choice(days)))},
            kind.TIMESTAMP: lambda: {"time": f"2026-07-0{choice((1, 2))}T00:00:00Z"},
            kind.PARTY: lambda: {"text": choice(parties)},
            kind.AMOUNT: lambda: {"amount": f"1 {kind.measure}"},
            kind.LIST: lambda: {"list": [self.value(name, kind.item)]},
            kind.RECORD: lambda: {"record": self.fields(self.records[kind.record])},
        }[kind.kind]()
