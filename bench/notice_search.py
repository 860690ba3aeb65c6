"""What a clerk's search by number or name costs as the number of tax notices grows tenfold."""
import argparse
import importlib
import json
import sys
from collections.abc import Callable, Iterator
from typing import Any

import harness  # type: ignore[import]
from facts import Trouble
from name_lookup import spent_ns
from tax_roll import CONTRACT, OFFICE, Bill, Office

SIZES = (20_000, 200_000)
EVENTS_PER_REQUEST = 2000
SEARCHES = 20


def name_of(bill: Bill) -> str:
    """Everybody has the same first name, which is the worst case for the index of words."""
    return f"Zoé {''.join('bcdfghklmn'[int(digit)] + 'a' for digit in f'{bill.number:06}')}"


class Clerk:
    def __init__(self, bench: Any) -> None:
        self.office = Office(bench, SIZES[-1])
        self.bench, self.count = bench, 0
        self.directory = f"--directory={bench.folder}/directory"
        self.office.deploy()
        sys.path.insert(0, f"{harness.ROOT}/tests/clients")
        sys.path.insert(0, importlib.import_module("python_package").wheel(bench.build))
        self.api = importlib.import_module("concordat")

    def grow_to(self, count: int) -> None:
        bills, day = self.office.bills[:count], self.office.new_year
        with self.api.Ledger(self.bench.role(OFFICE), as_=OFFICE, timeout=300) as ledger:
            for first in range(self.count, count, EVENTS_PER_REQUEST):
                ledger.prepare_many(self.api.Event(CONTRACT, "assess", {
                    "id": bill.id, "payer": f"town.p{bill.number}", "kind": "land", "base_day": day,
                    "base": f"{bill.base_cents // 100} EUR"})
                    for bill in bills[first:first + EVENTS_PER_REQUEST]).send()
        people = self.office.folder / "people.csv"
        people.write_text("party,name\n" + "".join(
            f"town.p{bill.number},{name_of(bill)}\n" for bill in bills), "utf-8")
        self.office.run("directory", "store", people, "--contract", CONTRACT, self.directory)
        self.count = count

    def rows(self, condition: str) -> Any:
        return self.bench.lines("rows", CONTRACT, "bill", "--where", condition,
                                profile=self.bench.role(OFFICE))

    def search(self, text: str) -> Any:
        """As the web UI does: the text may be a number or a name."""
        names = self.office.run("directory", "names", CONTRACT, "--search", text, self.directory)
        rows = self.rows(f"id={text}") + self.rows(f"payer={next(iter(names['names']), 'none')}")
        return names, rows

    def measure(self, text_of: Callable[[Bill], str]) -> tuple[int, int]:
        """The median CPU time, and the most bytes of JSON."""
        samples, sizes = [], []
        for bill in self.office.bills[self.count // SEARCHES - 1:self.count:self.count // SEARCHES]:
            before = spent_ns(self.bench)
            names, rows = self.search(text_of(bill))
            samples.append(spent_ns(self.bench) - before)
            sizes.append(len(json.dumps([names, rows])))
            if [row["row"]["id"] for row in rows] != [bill.id]:
                raise Trouble(f"the search for {text_of(bill)} gave {rows}")
        return sorted(samples)[SEARCHES // 2], max(sizes)


def suite_search(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    bench = harness.Bench(args.build, f"{outer.folder}/search")
    bench.level, bench.strict_reads = max(args.level, 3), True
    texts: dict[str, Callable[[Bill], str]] = {
        "number": lambda bill: bill.id,
        "name": lambda bill: f"{name_of(bill).split()[1].upper()} zoe"}
    first: dict[str, int] = {}
    try:
        bench.up(args.nodes, args.election_ms)
        clerk = Clerk(bench)
        for size in SIZES:
            clerk.grow_to(size)
            for kind, text_of in texts.items():
                ns, size_bytes = clerk.measure(text_of)
                yield {"figure": f"search by {kind}", "what": f"{size} notices", "ns": ns,
                       "summary": f"{ns / 1e6:.0f} ms of CPU, {size_bytes} bytes"}
                if ns > 2 * first.setdefault(kind, ns):
                    raise Trouble(f"a search by {kind} costs {ns / first[kind]:.1f} times as much")
    finally:
        bench.down()
