"""Ranges, orders, filters and keys of any text, against a model: everything is read plainly once,
then filtered and sorted here. Who may see what of it is in person_reads_model.py, nodes of an older
release are in upgrade.py. `--reads 20000` makes the long comparison."""
import concurrent.futures
import datetime
import json
import os
import pathlib
import random
import shutil
import subprocess
from typing import Any, Callable, Iterator

import harness
from harness import check, equal
from persons_town import PAY, Town, grpc, lab_client, reason

HERE = os.path.dirname(os.path.abspath(__file__))
ODD = "odd.keys"
TEXTS = ("", " ", "a", "a ", " a", "ab", "a,b", "a, b", '"a"', 'a"b', "a\\", "a\\b", "[a]", "a]",
         "a/b", "a\nb", "a\0", "a\0b", "é", "日本", "😀", "\U0010ffff", "12", "x" * 399 + ",")
NUMBERS = (-2**63, -1, 0, 1, 255, 256, 2**63 - 1)
DAYS = ("1969-12-31", "2026-07-01", "2026-07-02")
PEOPLE = ("lea", "lea.b", "tom")
Key = tuple[Any, ...]


def place(*name_and_keys: Any) -> str:
    return json.dumps(name_and_keys)


def named(draw: random.Random, name: str, *keys: Any) -> dict[str, Any]:
    """In one of the ways that can name these keys."""
    words = [str(key) for key in keys]
    ways: list[dict[str, Any]] = [
        {"place": place(name, *keys)}, {"place": json.dumps([name, *words], ensure_ascii=False)}]
    if "\0" not in "".join(words):
        ways.append({"place": name, "keys": words})
    if keys and not set('\0"') & set("".join(words)):
        ways.append({"place": name + "[" + ", ".join(f'"{word}"' for word in words) + "]"})
    return draw.choice(ways)


def submit(town: Town, action: str, events: list[dict[str, Any]]) -> None:
    from concordat.v1 import rules_pb2  # made by the schema
    kinds = {"no": "int", "since": "date", "amount": "amount"}
    body = town.body("pmo.roquefort", ODD, action)
    for event in events:
        args = rules_pb2.Args()
        lab_client.stock.fill_fields(
            args.args, {name: {kinds.get(name, "text"): value} for name, value in event.items()})
        body.events.add(contract=ODD, action=action, args=args.SerializeToString())
    town.clerk.start("Ledger/Submit", envelope=town.envelope(body))


def fill(town: Town, draw: random.Random) -> None:
    """Many blocks; one purse has hundreds of postings, so that its links have three levels."""
    def name() -> str:
        return draw.choice(("a", draw.choice(TEXTS)))
    for text in TEXTS:
        submit(town, "mint", [{"name": text, "amount": "1.00 EUR"}])
        submit(town, "move", [{"name": name(), "other": draw.choice((text, name())),
                               "no": draw.choice((1, 1, 12, -1, 7, 13)),
                               "amount": f"{draw.randrange(9)}.00 EUR"} for _ in range(24)])
        submit(town, "enter", [{"name": text, "no": draw.choice(NUMBERS),
                                "since": draw.choice(DAYS), "who": draw.choice(PEOPLE)}
                               for _ in range(8)])
    submit(town, "share", [{"name": "a, b", "other": "c", "amount": "1.00 EUR"},
                           {"name": "a", "other": "b, c", "amount": "2.00 EUR"}] * 2)
    town.enter("pmo.roquefort", PAY, "pay", {"debtor": "lea", "creditor": "eva", "amount": 1},
               {"debtor": "tom", "creditor": "eva", "amount": 2})
    town.settle()


def posted(entry: Any) -> Iterator[tuple[Key, Key, int]]:
    """Account, the other one (empty: issued) and cents of each posting of a record."""
    for effect in json.loads(entry.effects or "[]"):
        if effect[0] in ("transfer", "issue"):
            cents = int(effect[-1].split()[0].replace(".", ""))
            one = (effect[3], *effect[4])
            other = (effect[5], *effect[6]) if effect[0] == "transfer" else ()
            yield one, other, -cents if other else cents
            if other:
                yield other, one, cents


class Model:
    """All records, rows and postings, as reads without any option give them."""

    def __init__(self, town: Town):
        self.ask: Callable[..., Any] = town.certified("ville", "ville", "officer").ask
        self.records = self.ask("Ledger/Watch", until_now=True)
        self.rows = [json.loads(row.json)
                     for row in self.ask("Query/Rows", contract=ODD, place="entry").rows]
        self.postings: dict[Key, list[Any]] = {}
        for entry in self.records:
            for own, other, cents in posted(entry) if entry.contract == ODD else ():
                self.postings.setdefault(own, []).append(
                    (entry.position, entry.time_ns, cents, other))
        self.accounts = [*self.postings, ("purse", "never used")]

    def pages(self, call: str, size: int, **fields: Any) -> list[Any]:
        """The items of all pages; only the last one is short, and only the first one empty."""
        items: list[Any] = []
        token = b""
        while True:
            page = self.ask(call, page_size=size, page_token=token, local=True, **fields)
            assert not isinstance(page, str) and page.revision == 4, (page, fields)
            found = page.rows if call == "Query/Rows" else page.postings
            assert len(found) == size or not page.next_page_token and (found or not token), fields
            items += found
            token = page.next_page_token
            if not token:
                return items


def order(key: list[Any]) -> list[Any]:
    return [int(part) if i == 1 else part.encode() for i, part in enumerate(key)]


def some_rows(model: Model, draw: random.Random) -> tuple[Any, Any]:
    def key() -> list[Any]:
        return draw.choice((draw.choice(model.rows)["key"],
                            [draw.choice(part) for part in (TEXTS, NUMBERS, DAYS)]))
    first = key()[:draw.choice((0, 0, 0, 1, 1, 2, 3))]
    bounds = {name: (first + key()[len(first):])[:draw.randint(len(first), 3)]
              for name in ("from", "through", "before") if draw.random() < 0.4}
    holds = {"from": list.__ge__, "through": list.__le__, "before": list.__lt__}
    right = [row for row in model.rows if order(row["key"][:len(first)]) == order(first) and all(
        holds[name](order(row["key"][:len(keys)]), order(keys)) for name, keys in bounds.items())]
    descending = draw.random() < 0.5
    right.sort(key=lambda row: order(row["key"]), reverse=descending)
    size = draw.choice((1, 2, 3) if len(right) < 20 else (17, 1000))
    rows = model.pages("Query/Rows", size, contract=ODD, descending=descending,
                       **named(draw, "entry", *first),
                       **{name + "_place": place("entry", *keys) for name, keys in bounds.items()})
    return [json.loads(row.json) for row in rows], right


def counter(posting: Any) -> Key:
    if posting.counter_place:
        return tuple(json.loads(posting.counter_place))
    name, _, keys = posting.counter.partition("[")
    return () if name.endswith(" (issued)") else (name, *(keys[:-1].split(", ") if keys else ()))


def some_postings(model: Model, draw: random.Random) -> tuple[Any, Any]:
    account = draw.choice((("purse", "a"), draw.choice(model.accounts)))
    postings = model.postings.get(account, [])
    near = postings or model.postings[("fund",)]
    asked = {name: draw.choice(near)[i // 2] + draw.choice((-1, 0, 0, 1)) for i, name in enumerate(
        ("from_position", "to_position", "from_time_ns", "until_time_ns")) if draw.random() < 0.35}
    right = [(number, position, cents, [str(part) for part in other])
             for number, (position, time_ns, cents, other) in enumerate(postings, 1)
             if asked.get("from_position", 0) <= position < asked.get("to_position", 2**64)
             and asked.get("from_time_ns", 0) <= time_ns < asked.get("until_time_ns", 2**64)]
    backwards = draw.random() < 0.5
    size = draw.choice((1, 2, 3) if len(right) < 20 else (47, 1000))
    found = model.pages("Query/Statement", size, newest_first=backwards, **asked,
                        account={"contract": ODD, **named(draw, *account)})
    return ([(p.number, p.position, p.quanta, [str(part) for part in counter(p)]) for p in found],
            right[::-1] if backwards else right)


def some_balances(model: Model, draw: random.Random) -> tuple[Any, Any]:
    accounts = draw.choices(model.accounts, k=draw.randrange(12))
    asked = [{"contract": ODD, **named(draw, *account)} for account in accounts]
    found = [*model.ask("Query/Balances", accounts=asked, local=True).balances,
             *(model.ask("Query/Balance", account=one, local=True) for one in asked[:1])]
    postings = [model.postings.get(account, []) for account in accounts + accounts[:1]]
    return ([(b.quanta, b.postings) for b in found],
            [(sum(p[2] for p in own), len(own)) for own in postings])


def touched(entry: Any) -> set[str]:
    """The accounts and parties of a record."""
    found = {f"{entry.contract}/{place(*own)}" for own, _, _ in posted(entry)}
    if entry.contract == PAY:
        found |= {own[1] for own, _, _ in posted(entry)}
    return found | {e[4]["who"] for e in json.loads(entry.effects or "[]") if e[0] == "put"}


def some_records(model: Model, draw: random.Random) -> tuple[Any, Any]:
    choices: dict[str, Any] = {
        "contracts": (ODD, PAY, "ledger"), "ends": (1, 2, 3), "parties": (*PEOPLE, "a"),
        "actions": ("move", "mint", "enter", "pay", "party_add"),
        "accounts": [f"{PAY}/{place('wallet', 'tom')}", f"{ODD}/{place('fund')}",
                     *(f"{ODD}/{place(*one)}" for one in draw.sample(model.accounts, 6))]}
    asked = {name: draw.sample(items, draw.randint(1, 2))
             for name, items in choices.items() if draw.random() < 0.35}
    one, start = draw.choice(("", "", "", PAY)), draw.randrange(len(model.records))
    contracts = asked.get("contracts", []) + [one] * bool(one)
    whose = {*asked.get("accounts", ()), *asked.get("parties", ())}
    right = [e for e in model.records[start:] if e.contract in (contracts or [e.contract])
             and e.action in asked.get("actions", [e.action])
             and e.end in asked.get("ends", [e.end]) and (not whose or whose & touched(e))]
    return model.ask("Ledger/Watch", from_position=start, until_now=True, contract=one,
                     **asked), right


def compare(model: Model, draw: random.Random, count: int) -> None:
    kinds = (some_rows, some_rows, some_postings, some_postings, some_balances, some_records)
    found = dict.fromkeys(kinds, 0)
    for number in range(count):
        kind = draw.choice(kinds)
        got, right = kind(model, draw)
        assert got == right, f"read {number}, {kind.__name__}: {got}, not {right}"
        found[kind] += bool(right)
    check(min(found.values()) > count // 25,
          f"{count} random reads agree with the model; {sum(found.values())} found something")


def refusals(model: Model) -> None:
    purse = {"contract": ODD, "place": "purse[a]"}
    tokens = [model.ask("Query/Statement", account=purse, page_size=1,
                        newest_first=backwards).next_page_token for backwards in (False, True)]
    wrong = ("[]", "[1]", '["purse"]', '["purse",null]', '["purse",1.5]', '["purse",["a"]]',
             '["purse","a"', '["purse","a"]x', '["purse","\\ud800"]', "[" * 9000,
             place("purse", *"123456789"), place("purse", "x" * 401))
    cases: list[tuple[str, dict[str, Any]]] = [
        *(("Query/Balance", {"account": {"contract": ODD, "place": text}}) for text in wrong),
        ("Query/Balance", {"account": {**purse, "keys": ["a"]}}),
        ("Query/Balance", {"account": {**purse, "place": "purse", "keys": ["\1"] * 5000}}),
        ("Query/Balances", {"accounts": [purse] * 257}),
        ("Query/Balances", {"accounts": [purse, {**purse, "place": "none"}]}),
        ("Query/Statement", {"account": purse, "page_token": tokens[0], "newest_first": True}),
        ("Query/Statement", {"account": purse, "page_token": tokens[1]}),
        ("Query/Rows", {"contract": ODD, "place": "entry[a]", "from_place": "entry[b]"}),
        ("Query/Rows", {"contract": ODD, "place": "entry", "before_place": "entry[a,b]"}),
        ("Query/Rows", {"contract": ODD, "place": "entry", "through_place": "purse"}),
        *(("Ledger/Watch", {"until_now": True, **fields}) for fields in (
            {"actions": ["a"] * 65}, {"parties": [""]}, {"contracts": ["x" * 65]}, {"ends": [0]},
            {"ends": [9]}, {"accounts": ["fund"]}, {"accounts": [ODD + "/purse"]},
            {"accounts": [ODD + "/fund"] * 65}, {"accounts": [ODD + "/" + "x" * 20000]}))]
    for call, fields in cases:
        got = model.ask(call, **fields)
        assert got == "BAD_REQUEST", f"{call} {str(fields)[:200]}: {got}"
    equal(model.ask("Query/Statement", account=purse, newest_first=True,
                    page_token=b"\1" * 8 + tokens[1][8:]), "BUSY",
          f"{len(cases)} wrong requests are refused, and a token of a later state waits")
    equal(len(model.ask("Query/Balances", accounts=[purse] * 256).balances), 256, "256 at once")
    cut = {"contract": ODD, "place": "box", "keys": ["a", "x" + "é" * 50]}
    told = model.ask("Query/Balances", accounts=[{"contract": "none"}, cut, purse], partial=True)
    equal([(b.refused, b.HasField("quanta")) for b in told.balances],
          [("NOT_FOUND", False), ("BAD_REQUEST", False), ("", True)], "a refusal is no zero")


def one_height(town: Town, model: Model) -> None:
    """Two accounts that only pay each other sum to zero, whenever they are read."""
    pair = [{"contract": PAY, "place": f"wallet[{name}]"} for name in ("left", "right")]
    payments = [{"debtor": "left", "creditor": "right", "amount": 1}] * 200
    sums = set()
    with concurrent.futures.ThreadPoolExecutor(1) as payer:
        paid = [payer.submit(town.clerk.start, "Ledger/Submit", envelope=town.envelope(
            town.body("pmo.roquefort", PAY, "pay", *payments))) for _ in range(8)]
        while not paid[-1].done():
            found = model.ask("Query/Balances", accounts=pair * 64, local=True).balances
            sums.add(sum(b.quanta for b in found))
    end = [b.quanta for b in model.ask("Query/Balances", accounts=pair).balances]
    check(sums <= {0} and end == [-160000, 160000],
          f"balances are of one state while blocks are applied: {sums}, then {end}")


def grant_ends(town: Town) -> None:
    """The watch of an account does not go on with only a part of its postings."""
    town.grant("inspector", ODD, "fund")
    stream = town.certified("ville", "energie", "client").start("Ledger/Watch",
                                                                accounts=[ODD + "/fund"])
    equal(next(e for reply in stream for e in reply.entries).action, "mint", "it was granted")
    town.grant("inspector", ODD, "fund", days=-2)
    try:
        end = list(stream)
    except grpc.RpcError as error:
        end = reason(error)
    check(end == "OTHERS_DATA", "a watch of an account ends with the right to see it")


def iso(time_ns: int) -> str:
    moment = datetime.datetime.fromtimestamp(time_ns // 10**9, datetime.timezone.utc)
    return f"{moment:%Y-%m-%dT%H:%M:%S}.{time_ns % 10**9:09}Z"


def statements(town: Town, model: Model) -> None:
    bench, postings = town.bench, model.postings[("purse", "a")]

    def numbers(*options: str) -> list[int]:
        return [p["number"] for p in bench.lines("statement", "show", ODD + "/purse[a]", *options)]
    every = list(range(1, len(postings) + 1))
    equal(numbers("--newest-first", "--limit", "3"), every[:-4:-1], "the last three postings")
    since, until = postings[len(every) // 3][1], postings[2 * len(every) // 3][1]
    span = ("--since", iso(since), "--until", iso(until))
    right = [n for n in every if since <= postings[n - 1][1] < until]
    equal(numbers("--all", *span), right, "from one time to another")
    equal(numbers("--all", "--to", str(postings[9][0])),
          [n for n in every if postings[n - 1][0] < postings[9][0]], "to a position")
    proof, policy = (os.path.join(bench.folder, name) for name in ("proof", "policy"))
    bench.run("statement", "show", ODD + "/purse", "--key", "a", *span, "--prove", proof)
    bench.run("ledger", "get-policy", "--out", policy)
    proved = bench.json("statement", "verify", proof, "--policy", policy)
    check((proved["first_position"], proved["last_position"]) ==
          (postings[right[0] - 2][0], postings[right[-1]][0]),
          "the proof of these times has one record more on each side")
    hours = 13 if datetime.datetime.fromisoformat(iso(since)[:19]).hour >= 11 else -11
    town.agree("setting_change", name="zone", value=f"{hours:+03}:00")  # where it is another day
    days = [iso(p[1] + hours * 3600 * 10**9)[:10] for p in postings]
    for day in {iso(since)[:10], days[0]}:
        equal(numbers("--all", "--since", day, "--until", day),
              [n for n in every if days[n - 1] == day], f"{day} is a day of the ledger's zone")
    for words in (("--since", "2026-07-01 08:30"), ("--until", "31.07.2026"), ("--key", "a"),
                  ("--since", "2026-07-02", "--until", "2026-07-01")):
        check(words[0] in bench.run("statement", "show", ODD + "/purse[a]", *words, code=2).stderr,
              f"refused: {' '.join(words)}")


def export(town: Town, model: Model) -> None:
    """It lists each account with the records that posted to it."""
    folder = os.path.join(town.bench.folder, "export")
    town.bench.run("ledger", "export", folder, "ville", profile=town.bench.officer())
    lines = [line for path in pathlib.Path(folder).rglob("*.js")
             for line in path.read_text(encoding="utf-8").splitlines()
             if line.startswith(f'A("{ODD}"')]
    equal(sorted(json.loads(line[line.rindex("["):-2]) for line in lines),
          sorted([p[0] for p in postings] for postings in model.postings.values()),
          f"an export has the postings of all {len(lines)} accounts")
    if shutil.which("node") is None:
        print("SKIP: the export's page: node is not installed")
        return
    shown = json.loads(subprocess.run(
        ["node", os.path.join(HERE, "range_reads_page.js"), ODD], cwd=folder, check=True,
        stdout=subprocess.PIPE).stdout)
    equal(sorted(shown), sorted([[p[0] for p in postings], sum(p[2] for p in postings)]
                                for postings in model.postings.values()),
          "its page proves the postings and the balance of each")


def commands(town: Town, model: Model) -> None:
    bench, rows = town.bench, model.rows
    own = [row for row in rows if row["key"][0] == 'a"b']
    for words, right in (
            (("entry", "--descending"), rows[::-1]),
            (("entry", "--from", "b", "--before", "a"), []),
            (("entry", "--from", json.dumps(rows[9]["key"]), "--through", '"a,b"'),
             [row for row in rows[9:] if row["key"][0] <= "a,b"]),
            (("entry", "--key", 'a"b', "--from", "{1},{2}".format(*own[2]["key"])), own[2:]),
            ((place("entry", 'a"b'), "--before", json.dumps(own[2]["key"][1:])), own[:2]),
            (("entry", "--key", ""), [row for row in rows if row["key"][0] == ""])):
        equal(bench.lines("row", "list", ODD, *words), right,
              f"rows {' '.join(words)}: {len(right)}")
    names = [f"{ODD}/{place('purse', text)}" for text in TEXTS]
    told = bench.json("account", "compare", *names, "school.meals/credit[tom]", code=1)["balances"]
    check([b.get("quanta") for b in told] ==
          [*(sum(p[2] for p in model.postings[("purse", text)]) for text in TEXTS), None]
          and told[-1]["refused"] == "OTHERS_DATA", "balances lists what is refused")
    equal(bench.run("account", "show", ODD + "/purse", "--key", " a").stdout.strip(),
          told[TEXTS.index(" a")]["amount"], "balance takes a key with a blank")
    shown = bench.lines("ledger", "watch", "--contract", ODD, "--contract", PAY, "--end", "fault")
    check([e["position"] for e in shown] == [e.position for e in model.records if e.end == 3] != [],
          "watch: the faults")
    shown = bench.lines("ledger", "watch", "--account", ODD + "/fund", "--party", "tom",
                        "--action", "pay", "--action", "mint")
    check([e["action"] for e in shown] == ["mint"] * len(TEXTS) + ["pay"], "an account or a party")
    said = bench.run("ledger", "watch", "--account", "school.meals/credit[tom]", code=1).stderr
    check("OTHERS_DATA" in said, "an account of others is refused")


def main(bench: harness.Bench, args: Any) -> None:
    """Reading as programs need it."""
    print(f"seed {args.seed}")
    draw = random.Random(args.seed)
    bench.up(3)
    town = Town(bench)
    bench.run("contract", "deploy", os.path.join(HERE, "range_reads.rules"))
    fill(town, draw)
    model = Model(town)
    refusals(model)
    compare(model, draw, args.reads)
    commands(town, model)
    one_height(town, model)
    grant_ends(town)
    statements(town, model)  # it changes the zone, and the contracts take no more events
    export(town, model)


if __name__ == "__main__":
    harness.main(main, strict_reads=False, reads=400, seed=1)
