#!/usr/bin/env python3
"""Eleven kinds of faults that contracts have in real life, each a property of every delivered text.

The histories of a text are its own tests, its cases and its life in contracts_events/. At their
moments the properties try what else might have happened. A text that deviates on purpose says so in
a comment on the declaration, which begins with fixed words (docs/reference/contracts/).
"""
import argparse
import re
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from datetime import date, timedelta
from decimal import Decimal
from itertools import product
from pathlib import Path
from typing import Any

from contracts_moments import (AMOUNT, DATE, TIME, Moment, Posting, Step, Text, accepted, day_of,
                               days_in, later, leaves, like, mapped, moved, postings, scaled,
                               with_args, written)
from contracts_play import RELEASED, ROOT, Line, Place, number, read_lines, released_text
from contracts_streams import HERE, streams

OUTSIDE = {"at_bank", "bank", "bank_in", "outside"}
COUNTERS = ("no", "revision", "attempt")  # arguments that number the versions of one thing
COUNTED_KEY = re.compile("date|timestamp|int$|string|bytes")  # a roll has parties and words only
STRANGER = "stranger"
MONEY = re.compile(r"\d+(\.\d+)?(?= (EUR|CIG|pct)\b)")  # the number of an amount, price or rate

# The ledger is measured with this text, so it stays as it is and cannot say it itself: it
# meets no bank, and equal transfers each count.
EXCUSED = {"transfer": {"A", "D"}}
# It calculates a penalty again, and posts the difference to the one that is recorded.
RECALCULATES = {"correct_penalty"}

# What each property must find in the released texts: that shows that it can fail.
KNOWN = [
    ("A", "tax", "excess"), ("A", "solar", "wallet"), ("A", "care", "deposit"),
    ("B", "solar", "close"), ("B", "market", "one signer fills"),
    ("C", "tax", "grow"), ("C", "tax", "another charge"),
    ("D", "local", "gift"), ("D", "market", "pay_in"), ("D", "tax", "assess: counts again under"),
    ("E", "solar", "admit"),
    ("F", "trigger", "gateway"),
    ("G", "care-office", "related"),
    ("H", "care", "object"), ("H", "care-recovery", "recovery"),
    ("J", "solar", "odd"), ("J", "trigger", "ahead"),
]
# Release 0.1 has few reversals, so K is shown on a later text.
KNOWN_REVERSAL = ("0.5", "trigger", "reopen")
# No released text lets a stranger act by mistake, so that fault is planted.
PLANTED = ("I", "tax", "spread", "bill[id].payer == who", "(bill[id].payer == who || true)")
PLANTED_FINAL = '// Final: it is undone; see test "gone".\ntest "another" {}'


def events(text: Text) -> Iterator[Moment]:
    return (m for m in text.moments() if "event" in m.line)


def parties_of(declared: Line, place: Place) -> set[str]:
    kinds = declared[place[0]]["keys"].values()
    return {key for key, kind in zip(place[1], kinds) if kind == "party"}


def args_of(text: Text, line: Line, kind: str) -> list[str]:
    declared = text.events[line["event"]]["args"]
    return [name for name in line["args"] if declared[name].startswith(kind)]


def numbered_on(line: Line) -> list[Line]:
    """The event as it is, and as the next version of what it is about."""
    more = {name: line["args"][name] + 1 for name in COUNTERS if name in line["args"]}
    return [line, with_args(line, **more)] if more else [line]


def beginning(line: Line, first: date, now: str) -> Line:
    """The event sent at `now`, its days moved so that the earliest is `first`."""
    days = (first - min(days_in(line["args"]), default=first)).days
    return {**line, "now": now, "args": mapped(line["args"], lambda v: moved(v, days))}


def give(text: Text, place: Place, amount: Decimal) -> Line:
    unit = text.families[place[0]]["overdraft"].split()[1]
    return {"given": place[0], "key": list(place[1]), "amount": f"{amount:f} {unit}"}


def reach(edges: set[tuple[str, str]]) -> set[str]:
    found = set(OUTSIDE)
    while more := {to for source, to in edges if source in found} - found:
        found |= more
    return found


def kind_a(text: Text) -> Iterator[str]:
    """Money that is there can be taken out, and money that is owed can be paid in."""
    edges = {(debit[0], credit[0]) for history in text.histories for step in history
             for result in step.results for debit, credit, amount in postings(result)
             if debit and credit and amount.endswith(" EUR")}
    used = {place[0] for history in text.histories for step in history for result in step.results
            for move in postings(result) for place in (move[0], move[1]) if place}
    yield from (f"{name}: no history posts to it" for name in text.families.keys() - used)
    leaves_by = reach({(to, source) for source, to in edges})
    for name, family in text.families.items():
        if name in OUTSIDE or text.says(family, "Stays"):
            continue
        may_owe = family["unlimited"] or number(family["overdraft"]) > 0
        if name not in leaves_by and any(to == name for _, to in edges):
            yield f"{name}: what it holds never reaches the bank"
        if may_owe and name not in reach(edges) and any(source == name for source, _ in edges):
            yield f"{name}: what it owes can never be paid in"
        if any((bank, name) in edges and (name, bank) not in edges for bank in OUTSIDE):
            yield f"{name}: what the bank paid in can never go back"


def short_of_money(text: Text, m: Moment) -> Iterator[str]:
    named = set(m.line.get("by", [])) | {str(v) for v in m.line.get("args", {}).values()}
    for result in m.history[m.index].results:
        name = result["outcome"]["event"]
        moves = postings(result)
        concerned = {party for move in moves for place in move[:2] if place
                     for party in parties_of(text.families, place)}
        for place in sorted({debit for debit, _, _ in moves if debit}):
            family, own = text.families[place[0]], parties_of(text.families, place)
            if (family["unlimited"] or text.says(family, "Covered")
                    or text.says(text.events[name], "All or nothing")
                    or "event" in m.line and not (own - named and concerned - own)):
                continue
            with text.trial():
                text.send(give(text, place,
                               -m.books.balances.get(place, 0) - number(family["overdraft"])))
                if any(r["outcome"].get("clause") == "0.4" for r in text.do(m.line)):
                    yield f"{name}: is refused for all when one {place[0]} is short"


def fills(text: Text, m: Moment, place: Place) -> bool:
    """Whether the signer alone, with money enough, fills the rows under this first key."""
    least = {name: f"1 {value.split()[1]}" for name, value in m.line["args"].items()
             if like(AMOUNT, value) and "/" not in value}
    rows = {row for row in m.books.rows if row[0] == place[0] and row[1][0] == place[1][0]}
    with text.trial():
        for debit in {debit for debit, _, _ in postings(m.result) if debit}:
            text.send(give(text, debit, Decimal(1000000)))
        while len(rows) < text.tables[place[0]]["max"]:
            new = {row for row in written(text.send(with_args(m.line, **least))[-1])
                   if row[0] == place[0]} - rows
            if not new:
                return False
            rows |= new
    return True


def kind_b(text: Text) -> Iterator[str]:
    """One party's limit stops no timer and no event of many, and nobody takes all the room."""
    writers = defaultdict(set)
    for m in text.moments():
        yield from short_of_money(text, m)
        with text.trial():
            text.do(m.line)
            timers = m.history[m.index].results + text.tick(moved(m.time, 1000))
        yield from (f"{r['outcome']['event']}: a timer is refused" for r in timers
                    if not accepted(r))
        if "event" not in m.line or text.events[m.line["event"]]["signed"] != "anyone":
            continue
        for place in written(m.result).keys() - m.books.rows.keys():
            if len(place[1]) > 1 and text.tables[place[0]]["max"]:
                signers = writers[id(m.history), place[0], place[1][0]]
                second = len(signers) == 1 and m.line["by"][0] not in signers
                signers.add(m.line["by"][0])
                if second and fills(text, m, place):
                    yield f"{m.line['event']}: one signer fills {place[0]} for all"


def charges(text: Text, results: list[Line]) -> list[tuple[str, Place, Place, Decimal]]:
    """What timers add to somebody's debt."""
    return [(name, debit, credit, number(amount)) for result in results
            if (event := text.events[name := result["outcome"]["event"]])["signed"] == "clock"
            and not text.says(event, "Compounds")
            for debit, credit, amount in postings(result)
            if debit and credit and debit[1] and text.families[debit[0]]["unlimited"]
            and amount.endswith(" EUR")]


def kind_c(text: Text) -> Iterator[str]:
    """A debt that is left alone does not snowball, and no charge is the cause of another."""
    for m in text.moments():
        amounts = defaultdict(list)
        with text.trial():
            text.do(m.line)
            alone = text.tick(moved(m.time, 1000))
        for name, debit, _, amount in charges(text, alone):
            amounts[name, debit].append(amount)
        for (name, _), row in amounts.items():
            if any(a < b < c for a, b, c in zip(row, row[1:], row[2:])):
                yield f"{name}: its charges grow while nothing happens"
        rest = m.history[m.index + 1:]
        for name, debit, credit, amount in charges(text, m.history[m.index].results)[:1]:
            with text.trial():
                text.do(m.line)
                text.send(give(text, debit, amount))
                without = [result for step in rest for result in text.do(step.line)]
            if (all(map(accepted, without)) and charges(text, without)
                    != charges(text, [result for step in rest for result in step.results])):
                yield f"{name}: its charge causes another charge"


def kind_d(text: Text) -> Iterator[str]:
    """What is sent again posts nothing, nor does it under another number."""
    for m in events(text):
        name, event = m.line["event"], text.events[m.line["event"]]
        if not postings(m.result) or text.says(event, "Repeats"):
            continue
        if any(postings(text.what_if(m.line, later(m.line, days))) for days in (0, 1)):
            yield f"{name}: counts again when it is sent again"
        # The bank's reference is all that tells two equal payments apart.
        if (name.startswith("bank_") or m.line["by"][0].startswith("bank")
                or text.says(event, "Told apart")):
            continue
        for arg in {"id", "ref"} & set(args_of(text, m.line, "string")):
            if postings(text.what_if(m.line, with_args(m.line, **{arg: "another"}))):
                yield f"{name}: counts again under another {arg}"


def settings(text: Text, m: Moment) -> Iterator[Line]:
    """Events of this history that post nothing, with other amounts and parties, from now on."""
    today = day_of(m.line["now"])
    next_month = (today.replace(day=1) + timedelta(31)).replace(day=1)
    last: dict[Any, Step] = {}
    for step in m.history:
        if ("event" in step.line and step.line["event"] != m.line["event"]
                and not postings(step.results[0])
                and not written(step.results[0]).keys() & written(m.result).keys()
                and not text.says(text.events[step.line["event"]], "Acts at once")):
            last[step.line["event"], frozenset(step.line["args"])] = step
    for step in last.values():
        keys = {key for place in written(step.results[0]) for key in place[1]}
        others = {name: STRANGER for name in args_of(text, step.line, "party")
                  if step.line["args"][name] not in keys}
        firsts = {today + timedelta(1), next_month} if days_in(step.line["args"]) else {today}
        for factor, first in product(("0.5", "2"), firsts):
            line = with_args(step.line, **{**scaled(step.line["args"], factor), **others})
            if line != step.line:
                yield from numbered_on(beginning(line, first, m.line["now"]))


def kind_e(text: Text) -> Iterator[str]:
    """What is set today changes no posting for earlier days or earlier business."""
    for m in events(text):
        days, today = days_in(m.line["args"]), day_of(m.line["now"])
        if "period" in m.line["args"]:
            days.append(day_of(m.line["args"]["period"]) + timedelta(27))
        earlier = max(days) < today if days else written(m.result).keys() & m.books.rows.keys()
        if not earlier or not postings(m.result):
            continue
        for setting in settings(text, m):
            if postings(text.what_if(setting, m.line)) != postings(m.result):
                yield f"{setting['event']}: changes what {m.line['event']} posts for the past"


def kind_f(text: Text) -> Iterator[str]:
    """An amount, a day or a party that was entered can be changed, or its row removed."""
    entered, changed = set(), set()
    for m in events(text):
        parties = args_of(text, m.line, "party")
        by_chance = {0, m.line["now"][:10], moved(m.line["now"], 0, 7200)[:10]}  # 0 and today
        values = {m.line["args"][name] for name in parties} | {
            number(v) if like(AMOUNT, v) else v for v in leaves(m.line["args"])
            if like(AMOUNT, v) or like(DATE, v)} - by_chance
        rows, new = written(m.result), set()
        for place, row in rows.items():
            before = m.books.rows.get(place, {})
            changed |= {(place[0], f) for f in before if (row or {}).get(f) != before[f]}
            new |= {(place[0], f) for f, v in (row or {}).items() if not before
                    and isinstance(v, str) and (number(v) if like(AMOUNT, v) else v) in values}
        entered |= new
        if not new - changed:
            continue
        for name, value in m.line["args"].items():
            other = STRANGER if name in parties else mapped(scaled(value, "2"),
                                                            lambda v: moved(v, 1))
            for line in numbered_on(with_args(m.line, **{name: other})) if other != value else []:
                for place, row in written(text.what_if(m.line, line)).items():
                    changed |= {(place[0], f) for f, v in (rows.get(place) or {}).items()
                                if (row or {}).get(f) != v}
    for table, name in entered - changed:
        if not table.startswith("bank_") and not text.says(text.tables[table], "Final( by law)?"):
            yield f"{table}: a wrong {name} can never be put right"


def unfounded_finals(source: str) -> Iterator[str]:
    """A comment that switches off F names a test of the contract, or a law."""
    tests = re.findall(r'(?m)^test "(.*?)"', source)
    for found in re.finditer(r"// (Final\b.*(?:\n *// (?!Final\b).*)*)", source):
        comment = re.sub(r"\n *//", "", found[1])
        line = source.count("\n", 0, found.start()) + 1
        if named := re.match(r'Final: \w.*?; see test "(.*?)"\.', comment):
            if named[1] not in tests:
                yield f'F line {line}: there is no test "{named[1]}"'
        elif not re.match(r"Final by law: \w.*\.", comment):
            yield (f'F line {line}: write `Final: WHY; see test "NAME".`'
                   " or `Final by law: WHICH, AND WHY.`")


def rolls_joined(text: Text, m: Moment) -> Iterator[tuple[str, str]]:
    """The tables in which the event enters a party that it names, for no set time."""
    named = {m.line["args"][name] for name in args_of(text, m.line, "party")}
    for place, row in written(m.result).items():
        table = text.tables[place[0]]
        if (row is not None and place not in m.books.rows and not postings(m.result)
                and "until" not in row and not text.says(table, "For good")
                and not any(map(COUNTED_KEY.match, table["keys"].values()))):
            yield from ((place[0], who) for who in parties_of(text.tables, place) & named)


def kind_g(text: Text) -> Iterator[str]:
    """Who was entered in a roll can leave it, and come back."""
    rolls, left = set(), set()
    joined: dict[tuple[int, str, str], Line] = {}
    for m in events(text):
        then = moved(m.line["now"], 400)
        for (history, table, who), join in joined.items():
            leaving = m.line["event"] in ("leave", "dismiss")
            if (history != id(m.history) or who not in m.line["args"].values()
                    or table in left and not leaving):
                continue
            again = beginning(join, day_of(then) + timedelta(1), then)
            back = text.what_if(m.line, again)
            newcomer = mapped(again, lambda v: STRANGER if v == who else v)
            if leaving and not accepted(back) and accepted(text.what_if(m.line, newcomer)):
                yield f"{table}: after {m.line['event']} nobody can {join['event']} again"
            removed = any(place[0] == table and row is None
                          for place, row in written(m.result).items())
            if written(back) and (leaving or removed
                                  or written(back) != written(text.what_if(again))):
                left.add(table)
        for table, who in rolls_joined(text, m):
            rolls.add(table)
            joined[id(m.history), table, who] = m.line
    yield from (f"{table}: nobody ever leaves it and comes back" for table in rolls - left)


def last_day(text: Text, line: Line) -> date | None:
    """The last day on which the event is accepted, if that is some days or months away."""
    noon = {**line, "now": line["now"][:10] + "T12:00:00Z"}
    low, high = 1, 256
    if accepted(text.what_if(later(noon, high))) or not accepted(text.what_if(later(noon, low))):
        return None
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if accepted(text.what_if(later(noon, middle))) else (low, middle)
    return day_of(noon["now"]) + timedelta(low)


def kind_h(text: Text) -> Iterator[str]:
    """A term ends on no Saturday or Sunday, on whichever day of the week it begins."""
    limited = {(id(m.history), m.index) for m in events(text)
               if (event := text.events[m.line["event"]])["signed"] == "anyone"
               and not text.says(event, "Any day") and last_day(text, m.line)}
    for history in text.histories:
        ends: dict[tuple[Any, ...], set[date]] = defaultdict(set)
        stored = any(like(DATE, value) and value > result["outcome"]["now"]
                     and value not in leaves(step.line) for step in history
                     for result in step.results for value in leaves([*written(result).values()]))
        for days in range(7) if stored or any(h == id(history) for h, _ in limited) else ():
            with text.trial(empty=True):
                for index, line in enumerate(later(step.line, days) for step in history):
                    if (id(history), index) in limited and (last := last_day(text, line)):
                        ends[line["event"], index].add(last)
                    for result in text.do(line):
                        for what, key, end in days_ahead(text, result):
                            ends[what, index, key].add(end)
        for (what, *_), seen in ends.items():
            if len(seen) > 2 and any(day.weekday() >= 5 for day in seen):
                yield f"{what}: its term can end on a Saturday or Sunday"


def days_ahead(text: Text, result: Line) -> Iterator[tuple[str, Any, date]]:
    soon = day_of(result["outcome"]["now"]) + timedelta(2)
    for (table, key), row in written(result).items():
        for name, value in (row or {}).items():
            if (like(DATE, value) and soon < day_of(value) < soon + timedelta(256)
                    and not text.says(text.tables[table], "Any day")):
                yield f"{table}.{name}", key, day_of(value)


def kind_i(text: Text) -> Iterator[str]:
    """What a party may do, a stranger may not."""
    for m in events(text):
        if (not text.says(text.events[m.line["event"]], "Open to all")
                and accepted(text.what_if({**m.line, "by": [STRANGER]}))):
            yield f"{m.line['event']}: a stranger can do it"


def kind_j(text: Text) -> Iterator[str]:
    """Energy is read of whole quarter-hours that are over; a device's clock may be a bit fast."""
    for m in events(text):
        name, now = m.line["event"], m.line["now"]
        energy = any(like(AMOUNT, v) and v.endswith("Wh") and "/" not in v
                     for v in leaves(m.line["args"]))
        for arg, time in m.line["args"].items():
            if not like(TIME, time) or time > now:
                continue
            # A correction is not tried: it cannot come before what it corrects.
            first = m.line["args"].keys().isdisjoint(COUNTERS) or not any(
                time in leaves(step.line) for step in m.history[:m.index])
            begun = {**m.line, "now": moved(time, seconds=899)}
            if energy and first and accepted(text.what_if(begun)):
                yield f"{name}: takes energy of a quarter-hour that has only begun"
            if energy and accepted(text.what_if(with_args(m.line, **{arg: moved(time, 0, -7)}))):
                yield f"{name}: takes energy of an odd quarter-hour"
            if not energy and time == now:
                fast, wrong = (with_args(m.line, **{arg: moved(now, 0, s)}) for s in (1, 600))
                if not accepted(text.what_if(fast)) or accepted(text.what_if(wrong)):
                    yield f"{name}: a second ahead must count, and ten minutes must not"


def with_other_terms(text: Text, folder: str) -> Text:
    """As after an upgrade that has doubled the terms' amounts and rates, for all days. Minimums
    stay, since they decide whether something is pursued at all. Kind E changes parameters."""
    path = Path(folder) / "upgraded.rules"
    path.write_text("\n".join(MONEY.sub(lambda found: str(2 * Decimal(found[0])), line)
                              if re.match("term (?!smallest)", line) else line
                              for line in text.source))
    return Text(text.probe, path, [], with_tests=False)


def reversals(result: Line, earlier: list[Step]) -> list[Posting]:
    """Its postings that go the opposite way of an earlier one."""
    ways = {(debit, credit) for step in earlier for before in step.results
            for debit, credit, _ in postings(before)}
    return [move for move in postings(result) if (move[1], move[0]) in ways]


def kind_k(text: Text) -> Iterator[str]:
    """A reversal takes back what was posted, whatever the terms have become since."""
    with tempfile.TemporaryDirectory() as folder:
        upgraded = with_other_terms(text, folder)
    for m in events(text):
        name, earlier = m.line["event"], m.history[:m.index]
        changes_a_row = written(m.result).keys() & m.books.rows.keys()
        if (not changes_a_row or not reversals(m.result, earlier) or name in RECALCULATES
                or text.says(text.events[name], "Recalculates")):
            continue
        rows = [{"given": table, "key": list(key), "row": row}
                for (table, key), row in m.books.rows.items()]
        balances = [give(text, place, amount) for place, amount in m.books.balances.items()]
        with upgraded.trial(empty=True):
            result = upgraded.what_if(*rows, *balances, m.line)
        if accepted(result) and reversals(result, earlier) != reversals(m.result, earlier):
            yield f"{name}: takes back another amount once the terms have changed"
    upgraded.close()


KINDS = dict(zip("ABCDEFGHIJK", (kind_a, kind_b, kind_c, kind_d, kind_e, kind_f, kind_g, kind_h,
                                 kind_i, kind_j, kind_k)))


def findings(text: Text, kinds: str) -> list[str]:
    found = {f"{kind} {what}" for kind in kinds for what in KINDS[kind](text)}
    text.close()
    return sorted(found)


def check_delivered(options: argparse.Namespace) -> int:
    failures = 0
    cases = streams(options.concordat, lambda name: ROOT / "contracts" / f"{name}.rules")
    for path in options.texts or sorted((ROOT / "contracts").glob("*.rules")):
        lives = [[line for _, line in read_lines(life)]
                 for life in HERE.glob(f"contracts_events/{path.stem}.events.jsonl")]
        text = Text(options.probe, path, lives + cases[path.stem])
        kinds = "".join(k for k in options.kinds if k not in EXCUSED.get(path.stem, ()))
        found = findings(text, kinds)
        if "F" in kinds:
            tests = [subprocess.check_output([options.concordat, "contract", "expand", file],
                                             text=True)
                     for file in path.with_suffix(".tests").glob("*.test")]
            found += unfounded_finals("".join([path.read_text(), *tests]))
        failures += len(found)
        print(f"{path.name}: {sum(map(len, text.histories))} steps", *found, sep="\n    ")
    return failures


def check_released(options: argparse.Namespace, folder: Path) -> int:
    failures = 0
    # These are about contracts that only contracts/released has.
    retired = (ROOT / "tests/vectors/cases/released").glob("*.jsonl")
    cases = streams(options.concordat, released_text, *retired)
    for name in sorted({name for _, name, _ in KNOWN}):
        known = [(kind, words) for kind, where, words in KNOWN + [PLANTED[:3]] if where == name]
        path = released_text(name)
        if name == PLANTED[1]:
            path = folder / path.name
            path.write_text(released_text(name).read_text().replace(*PLANTED[3:]))
        found = findings(Text(options.probe, path, cases[name]),
                         "".join({kind for kind, _ in known}))
        print(f"{name} of {RELEASED}:", *found, sep="\n    ")
        for kind, words in known:
            if not any(what.startswith(kind) and words in what for what in found):
                failures += 1
                print(f"    NOT FOUND: {kind} {words}")
    release, name, event = KNOWN_REVERSAL
    case = read_lines(HERE / "succession" / release / "reversals-trigger.jsonl")
    history = [line for _, line in case if "event" in line]
    found = findings(Text(options.probe, released_text(name, release), [history]), "K")
    print(f"{name} of {release}:", *found, sep="\n    ")
    if not any(event in what for what in found):
        failures += 1
        print(f"    NOT FOUND: K {event}")
    for source in (released_text("mandates", "0.3").read_text(), PLANTED_FINAL):
        if not any(unfounded_finals(source)):
            failures += 1
            print("NOT FOUND: F a final table without a test")
    return failures


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("probe", help="the program contracts_probe")
    parser.add_argument("texts", nargs="*", type=Path, help="default: all that are delivered")
    parser.add_argument("--kinds", default="".join(KINDS), help="such as DE")
    parser.add_argument("--released", action="store_true",
                        help=f"every property must find the known faults of {RELEASED}")
    options = parser.parse_intermixed_args()
    with tempfile.TemporaryDirectory() as folder:
        failures = (check_released(options, Path(folder)) if options.released
                    else check_delivered(options))
    print(f"contracts_kinds: {failures} failures")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
