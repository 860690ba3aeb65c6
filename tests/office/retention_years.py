#!/usr/bin/env python3
"""Twelve equal years of care and energy, with two years of history and three of rows, beside a twin
ledger that keeps everything. Both must give the same amounts, and only the twin may grow.

Taxes are assessed in the first year, or with --rows-only in each: a year's revenue stays."""
import argparse
import collections
import json
import signal
from concurrent.futures import ProcessPoolExecutor
from datetime import date, timedelta
from pathlib import Path

import town
from retention import cases, search
from retention.cases import CARE, ENERGY, HELD, MARKED, YEARS_KEPT

harness = town.harness
check, equal = harness.check, harness.equal

FIRST_YEAR = 2027
HISTORY_DAYS = 730
STEADY_YEAR = 7
PERMANENT = {"tree", "requests", "heads", "meta"}
# These vary by a few entries, with the calendar, elections and the rotation of the authorities.
VARYING = {"blocks", "records"}
RENEWAL_OF_AUTHORITIES = 8  # they last ten years

Year = collections.namedtuple("Year", "amounts entries data_bytes backup_bytes")


def yearly_run(office, history):
    """As the guides say: raise the floors, forget, prune the directory, and propose the pruning."""
    today = office.town.today
    floor = date(today.year - YEARS_KEPT, 1, 1)
    if floor.year > FIRST_YEAR:
        office.raise_floors(floor)
        if floor.year == FIRST_YEAR + 1:
            check_guards(office)
        office.forget()
        office.close_forgotten_parties()
    if history and today.year - FIRST_YEAR > HISTORY_DAYS / 365:
        office.go(today + timedelta(7))  # so that the cut is after the run of two years ago
        office.town.propose_pruning()


def check_guards(office):
    manager, size = office.role(cases.MANAGER), office.ledger_size()
    [preview] = manager.lines("row", "forget", ENERGY, "--dry-run")
    tables = {table["table"]: table for table in preview["tables"]}
    equal((tables["document"]["forgotten"], tables["document"]["kept"][0]["reason"],
           office.ledger_size()), (4, "under a legal hold", size),
          "a preview counts, says what stays, and submits nothing")
    check("under a legal hold" in manager.run("directory", "forget", HELD, "--contract", ENERGY,
                                              "--force", codes=(1,)).stderr,
          "a held person is not erased from the people list")
    office.tell(cases.MANAGER, ENERGY, "place_hold", who="mistyped")
    warnings = manager.run("row", "forget", ENERGY, "--dry-run").stderr
    check("mistyped is under" in warnings and HELD not in warnings, "a mistyped hold is noticed")
    office.tell(cases.MANAGER, ENERGY, "lift_hold", who="mistyped")
    office.tell(cases.OFFICE, CARE, "place_hold", who="only.in.care")
    for party, contract, words in ((cases.OFFICE, cases.DOCUMENTS, "only.in.care is under a legal"),
                                   (cases.COURT, cases.MANDATES, "cannot read (2)")):
        check(words in office.role(party).run("row", "forget", contract, codes=(1,)).stderr,
              f"{contract} waits while a contract that reads it may have another hold")
    office.tell(cases.OFFICE, CARE, "lift_hold", who="only.in.care")


def measure(office, amounts):
    place = office.town
    bench = place.bench
    bench.wait_level()
    harness.wait_for(lambda: not place.pruned_records() or all(
        place.council.lines("history", "show", "--node", name)[0]["purged"]
        for name in bench.nodes), "the nodes have rewritten their files")
    backups = place.folder / "backups"
    made = place.council.lines("backup", "new", backups, "--keep=1", "--rate=4096", "--config",
                               bench.lab.path("ville", "node.yaml"))[-1]["backup"]
    place.council.run("backup", "verify", made, "--from", place.folder / "audit")
    data = Path(bench.lab.path("ville", "data"))
    bench.kill("ville", signal.SIGTERM)  # a running node has entries that are in no file yet
    year = Year(amounts, search.entries(data), search.size_of(data), search.size_of(Path(made)))
    bench.start("ville")
    bench.wait_well()
    return year


def rotate_authorities(office):
    place = office.town
    for name in place.bench.nodes:
        keys, new = (Path(place.bench.lab.path(name, folder)) for folder in ("keys", "next"))
        place.council.run("ca", "keygen", "--institution-dir", keys, "--dir", new)
        place.council.run("ca", "add", new / "ca.crt", "--as", name)
        for path in new.glob("ca.*"):
            path.replace(keys / path.name)
    place.renew_certificates()


def check_nothing_is_left(office):
    place = office.town
    bench = place.bench
    for name in bench.nodes:  # RocksDB's MANIFEST names deleted keys until it is reopened
        bench.kill(name, signal.SIGTERM)
        bench.start(name)
        bench.wait_well()
    office.follow_with_mirror()
    # Copies of RocksDB's MANIFEST, in snapshots and backups, go when later ones replace them.
    for _ in range(2):
        office.go(place.today + timedelta(300))
        place.propose_pruning()
        office.go(place.today + timedelta(15))
        measure(office, None)
    equal(search.holders(office.places(), office.marks), [],
          f"no node, mirror, backup, audit or directory has {MARKED}")


def live(args, prunes):
    years = []
    with town.founded(date(FIRST_YEAR, 1, 4), args) as place:
        office = cases.Office(place, counts_entries=args.history)
        if prunes and args.history:
            place.keep_history(HISTORY_DAYS)
        for n in range(args.years):
            office.go(date(FIRST_YEAR + n, 1, 5))
            if n == RENEWAL_OF_AUTHORITIES:
                rotate_authorities(office)
            if prunes:
                yearly_run(office, args.history)
            amounts = office.work_a_year(args.quarter_hours)
            years.append(measure(office, amounts) if args.history else Year(amounts, {}, 0, 0))
            if prunes:
                office.follow_with_mirror()
            if n == 0 and prunes:
                found = {Path(path).relative_to(place.folder).parts[0]
                         for path in search.holders(office.places(), office.marks)}
                check(found >= {"lab", "mirror", cases.MANAGER}, "at first, the search finds her")
        if prunes:
            office.repeat_first_year()
            equal(office.amounts(), years[-1].amounts, "the first year's files book nothing again")
            rows = office.rows_naming(HELD), office.rows_naming(MARKED)
            equal(rows, (office.rows_of_held, []), "the held person's rows stay, and only hers")
            if args.history:
                check_nothing_is_left(office)
    return years


def compare_growth(pruned, twin):
    for n, year in enumerate(pruned, 1):
        print(json.dumps({"year": n, **year.entries, "data_bytes": year.data_bytes,
                          "backup_bytes": year.backup_bytes, "twin": twin[n - 1][2:]}))
    for what in "data_bytes", "backup_bytes":
        ours, theirs = (getattr(years[-1], what) - getattr(years[STEADY_YEAR - 1], what)
                        for years in (pruned, twin))
        check(ours < theirs / 10, f"{what} grow by {ours}, and the twin's by {theirs}")
    for family in sorted(pruned[-1].entries.keys() - PERMANENT):
        counts = [year.entries[family] for year in pruned[STEADY_YEAR - 1:]]
        half = len(counts) // 2
        gains = (min(counts[half:]) > max(counts[:half]) if family in VARYING
                 else max(counts) > counts[0])
        check(not gains, f"{family} does not grow: {counts}; the twin has "
                         f"{twin[-1].entries[family]}")


def main():
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--years", type=int, default=12)
    options.add_argument("--rows-only", dest="history", action="store_false",
                         help="prune no history; six years are then enough")
    options.add_argument("--quarter-hours", type=int, default=960, help="read in a year")
    options.add_argument("--verbose", action="store_true", help="print each command")
    options.add_argument("--keep", action="store_true", help="leave the ledgers and the files")
    args = options.parse_args(namespace=argparse.Namespace(prune=False, level=4))
    with ProcessPoolExecutor(2) as pool:  # each town's calendar is in the environment
        pruned, twin = pool.map(live, (args, args), (True, False))
    for n, (ours, theirs) in enumerate(zip(pruned, twin), 1):
        equal(ours.amounts, theirs.amounts, f"year {n} gives the twin's amounts")
    if args.history:
        compare_growth(pruned, twin)


if __name__ == "__main__":
    main()
