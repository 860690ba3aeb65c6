"""Contracts.Schema and `contract schema` say what the evaluator does: arguments made from a schema
alone are taken, one step past each bound is not, and the legal date is the one that it tells."""
import copy
import datetime
import json
import os
import re
from collections.abc import Iterator
from fractions import Fraction
from typing import Any

import harness
import read_calls
from harness import check, equal
from schema_samples import DELIVERED, EVERY, Json, command, named, sample, samples

NOW = "2031-07-01T23:30:00Z"  # another day in Paris, in Lisbon by summer time alone


def amount(quanta: Fraction, measure: Json, unit: Json) -> str | None:
    """None: it has no form with nine decimals."""
    nanos = (quanta * measure["step"] / 10 ** measure["decimals"] * 10 ** 9 *
             unit["denominator"] / unit["numerator"])
    if nanos.denominator != 1:
        return None
    number = f"{int(nanos) // 10 ** 9}.{int(nanos) % 10 ** 9:09}".rstrip("0").rstrip(".")
    return f"{number} {unit['name']}"


def edges(schema: Json, kind: Json) -> Iterator[tuple[Any, str]]:
    """Values at and past the bounds, with the words of the rejection; none: it is taken."""
    yield sample(schema, kind), ""
    if "words" in kind:
        yield from ((word, "") for word in kind["words"])
        yield "none of them", "not one of"
    elif "max_bytes" in kind:
        letter = "ab" if kind["kind"] == "bytes" else "a"
        yield letter * kind["max_bytes"], ""
        yield letter * (kind["max_bytes"] + 1), "party" if kind["min_bytes"] else "longer than"
    elif kind["kind"] == "amount":
        measure = named(schema["measures"], kind["measure"])
        for unit in measure["units"]:
            for quanta, why in ((Fraction(1), ""), (Fraction(1, 2), "finer than")):
                if text := amount(quanta, measure, unit):
                    yield text, why
    elif kind["kind"] == "record":
        yield from members(schema, named(schema["records"], kind["record"])["fields"])
    elif kind["kind"] == "list":
        yield from (([item], why) for item, why in edges(schema, kind["item"]))
        item = sample(schema, kind["item"])
        yield [item] * (kind["max_items"] + 1), f"more than {kind['max_items']} items"
        by = kind.get("ascending_by")
        if kind["max_items"] > 1:
            yield [item, item], f"ascending order of {by}" if by else ""


def members(schema: Json, fields: list[Json]) -> Iterator[tuple[Json, str]]:
    least = samples(schema, fields)
    yield least, ""
    for field in fields:
        name = field["name"]
        yield from (({**least, name: value}, why) for value, why in edges(schema, field["type"]))
        if not field["optional"]:
            yield {k: v for k, v in least.items() if k != name}, name + ": missing"


def legal_date(rule: Json, args: Json) -> str | None:
    if rule["kind"] == "argument":
        return str(args[rule["argument"]])
    if rule["kind"] not in ("today", "day_of_argument"):
        return None
    instant = datetime.datetime.fromisoformat(args[rule["argument"]] if "argument" in rule else NOW)
    ahead = rule["utc_offset_s"] + 3600 * rule["summer_time"]  # all instants here are in July
    return str((instant + datetime.timedelta(seconds=ahead)).date())


def against_evaluator(bench: harness.Bench, path: str) -> int:
    schema = json.loads(command(bench, "contract", "schema", path, "--json"))
    cases = [(event, args, why) for event in schema["events"] if event["signers"]["kind"] != "clock"
             for args, why in members(schema, event["arguments"])]
    lines = [json.dumps({"event": event["name"], "by": event["signers"]["parties"] or ["a"],
                         "now": NOW, "args": args}) for event, args, _ in cases]
    told = command(bench, "contract", "run", path, "-", given="\n".join(lines))
    clocks = [e["name"] for e in schema["events"] if e["signers"]["kind"] == "clock"]
    outcomes = [o for line in told.split("\n")[:-1]
                if (o := json.loads(line)["outcome"])["event"] not in clocks]
    for (event, args, why), outcome in zip(cases, outcomes, strict=True):
        where = f"{path}: {event['name']} {str(args)[:300]}: {outcome}"
        if why:
            assert outcome.get("clause") == "0.1" and why in outcome["why"], where
        else:
            assert outcome.get("clause") not in ("0.1", "0.2"), where
            assert legal_date(event["legal_date"], args) in (None, outcome["legal"]), where
    return len(cases)


def every_kind(bench: harness.Bench) -> None:
    s = json.loads(command(bench, "contract", "schema", EVERY, "--json"))
    dated = {e["name"]: e["legal_date"] for e in s["events"]}
    check([d["kind"] for d in dated.values()] ==
          ["today", "argument", "day_of_argument", "row", "expression", "today", "today",
           "inherited"] and dated["int"]["argument"] == "late" and
          dated["odd"]["expression"] == "add_days( d, -1)" and dated["constructor"] ==
          {"kind": "row", "expression": "begun(name, no)", "table": "case", "keys": ["name", "no"],
           "field": "from"}, "legal dates are found through definitions")
    check([(c["number"], c["title"][:9]) for c in s["events"][0]["clauses"]] ==
          [("1", "A case is"), ("1.1", "It may be"), ("1.2", "Or not")], "clauses, inner ones too")
    equal({m["name"]: " ".join(u["name"] for u in m["units"]) for m in s["measures"]},
          {"EUR": "EUR", "Wh": "Wh kWh MWh", "h": "h min", "EUR/kWh": "EUR/kWh EUR/Wh EUR/MWh"},
          "the units of each measure")
    check([(f["name"], len(f["keys"]), f["measure"], f["overdraft"]) for f in s["families"]] ==
          [("del", 2, "EUR", "limit"), ("bytes", 0, "EUR", "unlimited"),
           ("hours", 0, "h", "1.50 h")], "accounts")
    check([(t["name"], [k["name"] for k in t["keys"]], len(t["fields"]), t["max_rows"])
           for t in s["tables"]] ==
          [("mood", ["since"], 1, 0), ("case", ["id", "new"], 8, 50), ("list", [], 1, 0)], "tables")
    check([(t["parameter"], t["values"]) for t in s["terms"]] ==
          [(False, [{"value": "5.00 EUR"}, {"value": "6.00 EUR", "from_date": "2027-01-01"}]),
           (True, [{"value": "calm"}])], "terms and parameters")
    table = command(bench, "contract", "schema", EVERY)
    check("sorted          list<Promise by no, max 3>, optional\n" in table and
          "signed by pmo.roquefort and enedis\n" in table and "\u202e" not in table,
          "people get a table")
    for words, why in ((("--stubs", "cobol"), "python or typescript"), (("--version", "1"), "file"),
                       (("--stubs", "python", "--json"), "exclude"),
                       (("--legal-date", "1.2.2026"), "YYYY-MM-DD")):
        check(why in command(bench, "contract", "schema", EVERY, *words, code=2), " ".join(words))
    check("nowhere.rules" in command(bench, "contract", "schema", "nowhere.rules", code=2),
          "a file that is missing is not looked for in a ledger")


def as_printed(message: Any) -> Any:
    """A message of the wire in the form of --json, without what is empty."""
    def value(field: Any, v: Any) -> Any:
        if field.message_type:
            return as_printed(v)
        if field.enum_type:
            return field.enum_type.values_by_number[v].name.lower()
        if field.name.endswith("_date"):
            return str(datetime.date(1970, 1, 1) + datetime.timedelta(v))
        return v.hex() if isinstance(v, bytes) else v
    found = {f.name: [value(f, item) for item in v] if f.label == f.LABEL_REPEATED else value(f, v)
             for f, v in message.ListFields()}
    if "json" in found:
        found["value"] = json.loads(found.pop("json"))
    return found


def pruned(item: Any) -> Any:
    if isinstance(item, dict):
        return {k: pruned(v) for k, v in item.items() if v}
    return [pruned(v) for v in item] if isinstance(item, list) else item


class Node:
    """Contracts.Schema, asked by a stock client."""

    def __init__(self, bench: harness.Bench) -> None:
        self.bench = bench
        self.wire = read_calls.Schema(bench.folder)
        self.asker = read_calls.Asker(bench, self.wire, "social/client")

    def ask(self, contract: str, **fields: Any) -> Any:
        method = self.wire.calls["Contracts/Schema"]
        request = self.wire.message(method.input_type, contract=contract, **fields)
        reply = self.wire.message(method.output_type)
        call = self.asker.channel.unary_unary("/concordat.v1.Contracts/Schema")
        try:
            reply.ParseFromString(call(request.SerializeToString(), timeout=60))
        except read_calls.grpc.RpcError as e:
            return f"{e.code().name} {e.details()}"
        return as_printed(reply)

    def agrees(self, contract: str) -> Json:
        """What the node tells, which is what the command prints."""
        told: Json = self.ask(contract)
        same = copy.deepcopy(told)
        check("names" in told, "names are present even if empty, unlike with an older node")
        for name in ("at", "today", "until_date", "latest_version", "names"):
            same.pop(name, None)
        for name in ("height", "text_size", *(("text_hash", "code_hash") * (contract == "ledger"))):
            same["contract"].pop(name, None)
        equal(pruned(same), pruned(self.bench.json("contract", "schema", contract)),
              f"the node and the command tell the same of {contract}")
        return told

    def deploy(self, text: str) -> None:
        path = os.path.join(self.bench.folder, "next.rules")
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)
        self.bench.run("contract", "deploy", path)


def versions(node: Node) -> None:
    def day(text: str) -> int:
        return (datetime.date.fromisoformat(text) - datetime.date(1970, 1, 1)).days

    for number, since in ((1, "2020-01-01"), (2, "2021-01-01"), (3, "2021-01-01"),
                          (4, "2999-01-01")):
        node.deploy(f"rules 1\ncontract ages version {number} effective {since}" +
                    f" replaces {number - 1}" * (number > 1) + "\n")
    node.deploy("rules 1\ncontract coming version 1 effective 2999-01-01\n")
    for option, given, version, until in (
            ("", "", 3, "2999-01-01"), ("legal-date", "2020-12-31", 1, "2021-01-01"),
            ("legal-date", "2021-01-01", 3, "2999-01-01"), ("legal-date", "2999-01-01", 4, None),
            ("version", "2", 2, "2021-01-01")):
        fields = {option.replace("-", "_"): day(given) if "-" in given else int(given)
                  } if option else {}
        told = node.ask("ages", **fields)
        printed = node.bench.json("contract", "schema", "ages",
                                  *([f"--{option}={given}"] if option else []))
        equal((told["contract"]["version"], printed["contract"]["version"], told.get("until_date"),
               told["latest_version"]), (version, version, until, 4),
              f"{option or 'today'} {given}: version {version}")
    check(abs(told["today"] - day(str(datetime.date.today()))) <= 1, "the ledger's day is told")
    node.agrees("coming")
    for contract, asked, why in (
            ("nobody", {}, "NOT_FOUND .*no contract 'nobody'"),
            ("ages", {"version": 5}, "NOT_FOUND .*the latest is 4"),
            ("ledger", {"version": 2}, "NOT_FOUND"),
            ("ages", {"legal_date": 0}, "NOT_FOUND .*before 2020-01-01"),
            ("ages", {"legal_date": 2 ** 31 - 1}, "INVALID_ARGUMENT .*years 1 to 9999"),
            ("ages", {"legal_date": 0, "version": 1}, "INVALID_ARGUMENT .*exclude")):
        told = node.ask(contract, **asked)
        check(re.match(why, str(told)), f"{contract} {asked}: {told}")
    early = node.bench.run("contract", "schema", "ages", "--legal-date", "2019-12-31", code=1)
    check("before 2020-01-01" in early.stderr, "the command tells from when it holds")


def governance(node: Node) -> None:
    events = node.agrees("ledger")["events"]
    optional = ["from", "note", "trial"] + ["after"] * (node.bench.facts()["level"] >= 5)
    check(named(events, "party_add")["arguments"][1] ==
          {"name": "key", "type": {"kind": "bytes", "min_bytes": 32, "max_bytes": 32}} and
          [named(events, name)["signers"]["kind"] for name in
           ("party_add", "vote", "erase", "keys_restore", "level_raise")] ==
          ["officer", "institution", "majority", "vote", "decree"] and
          [a["name"] for a in named(events, "propose")["arguments"] if a.get("optional")] ==
          optional, f"{len(events)} actions of governance")


def too_large(node: Node) -> None:
    values = ", ".join(f"long() from {year}-01-01" for year in range(2000, 2600))
    node.deploy(f'rules 1\ncontract long version 1 effective 2020-01-01\ndefine long(): '
                f'string(4096) = "{"a" * 4096}"\nterm t: string(4096) = {values}\n')
    check("read its text" in node.ask("long"), "terms that fill more than a message are refused")


def main(bench: harness.Bench, _args: Any) -> None:
    """The schema of files against the evaluator, and that of a ledger against both."""
    cases = sum(against_evaluator(bench, path) for path in (EVERY, *DELIVERED))
    check(cases > 2000, f"{cases} events made from {len(DELIVERED) + 1} schemas end as these say")
    every_kind(bench)
    bench.up(3)
    node = Node(bench)
    if bench.level == 1:
        first = [e["name"] for e in node.agrees("ledger")["events"]]
        check("party_add" in first and "vote" not in first, "level 1 has no votes")
        bench.wait_well()
        bench.raise_level()
        bench.wait_migrated()
    governance(node)
    bench.run("contract", "deploy", EVERY)
    node.agrees("every.kind")
    versions(node)
    too_large(node)


if __name__ == "__main__":
    harness.main(main)
