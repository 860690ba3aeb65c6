"""What a clerk's search by number or name costs as the number of tax notices grows tenfold."""
import argparse
import importlib
import json
import sys
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import harness  # type: ignore[import]
from case_reads import cpu_ns
from facts import Trouble
from name_lookup import spent_ns
from tax_roll import CONTRACT, OFFICE, Bill, Office

SIZES = (20_000, 200_000)
EVENTS_PER_REQUEST = 2000
SEARCHES = 20


def name_of(bill: Bill) -> str:
    """Everybody has the same first name, which is the worst case for the index of words."""
    return f"Zoé {''.join('bcdfghklmn'[int(digit)] + 'a' for digit in f'{bill.number:06}')}"


class Cost(NamedTuple):
    nodes_ns: int
    job_ns: int
    json_bytes: int


class Clerk:
    def __init__(self, bench: Any) -> None:
        self.office = Office(bench, SIZES[-1])
        self.bench, self.count = bench, 0
        self.directory = f"--directory={bench.folder}/directory"
        self.office.deploy()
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
        self.office.run("directory", "store", CONTRACT, people, self.directory)
        self.count = count

    def rows(self, condition: str) -> Any:
        return self.bench.lines("row", "list", CONTRACT, "bill", "--where", condition,
                                profile=self.bench.role(OFFICE))

    def nodes_ns(self) -> int:
        return sum(cpu_ns(self.bench.lab.pid(node)) for node in self.bench.nodes)

    def search(self, text: str, bill: Bill) -> Cost:
        """As the web UI does: a gateway's job looks the name up, and the node finds the rows."""
        began, began_nodes = spent_ns(self.bench), self.nodes_ns()
        names = self.office.run("directory", "list-names", CONTRACT, "--search", text,
                                self.directory)
        job_ns = spent_ns(self.bench) - began - (self.nodes_ns() - began_nodes)
        rows = self.rows(f"id={text}") + self.rows(f"payer={next(iter(names['names']), 'none')}")
        if [row["key"][0] for row in rows] != [bill.id]:
            raise Trouble(f"the search for {text} gave {rows}")
        return Cost(self.nodes_ns() - began_nodes, job_ns, len(json.dumps([names, rows])))

    def measure(self, text_of: Callable[[Bill], str]) -> Cost:
        """The medians."""
        step = self.count // SEARCHES
        costs = [self.search(text_of(bill), bill)
                 for bill in self.office.bills[step - 1:self.count:step]]
        return Cost(*(sorted(samples)[SEARCHES // 2] for samples in zip(*costs)))


def suite_search(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    bench = harness.Bench(args.build, f"{outer.folder}/search")
    bench.strict_reads = True
    texts: dict[str, Callable[[Bill], str]] = {
        "number": lambda bill: bill.id,
        "name": lambda bill: f"{name_of(bill).split()[1].upper()} zoe"}
    first: dict[str, Cost] = {}
    try:
        bench.up(args.nodes, args.election_ms)
        clerk = Clerk(bench)
        for size in SIZES:
            clerk.grow_to(size)
            for kind, text_of in texts.items():
                cost = clerk.measure(text_of)
                yield {"figure": f"search by {kind}", "what": f"{size} notices", **cost._asdict(),
                       "summary": f"nodes {cost.nodes_ns / 1e6:.1f} ms, name lookup "
                                  f"{cost.job_ns / 1e6:.1f} ms, {cost.json_bytes} bytes"}
                small = first.setdefault(kind, cost)
                if cost.nodes_ns + cost.job_ns > 2 * (small.nodes_ns + small.job_ns):
                    raise Trouble(f"a search by {kind} costs more than twice as much")
    finally:
        bench.down()
