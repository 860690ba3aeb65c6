#!/usr/bin/env python3
"""Twelve equal years of care, energy and tax, with two years of rows and of history, beside a twin
ledger that keeps everything. The care scheme begins a year earlier, with `care apply` and a
caseload; a funder, the tax and the community join it. Each year, a client dies and one leaves.
Legal holds are placed and lifted at random.

Both ledgers must give the same amounts, a held person must lose nothing, the others must go, and
only the twin may grow."""
import argparse
import collections
import random
import signal
from concurrent.futures import ProcessPoolExecutor
from datetime import date, timedelta
from pathlib import Path

import town
from retention import cases, copies, evidence, growth, holds, search, yearly_run
from retention.cast import (ALL_FUNDERS, CARE, COURT, ENERGY, FIRST_YEAR, HOLDS, INSTITUTIONS,
                            MANAGER, OFFICE, PAYER, TAX, VILLAGE, caseload_of, people_of)

harness = town.harness
check, equal = harness.check, harness.equal

HISTORY_DAYS = 720           # so that a run's pruning covers the run of two years ago
RENEWAL_OF_AUTHORITIES = 8   # they last ten years
QUIET_YEARS = 4              # at the end, without a change of holds, to show that nothing grows

Year = collections.namedtuple("Year", "amounts inventory size")


def horizon_of(args):
    last = FIRST_YEAR + args.years - 1
    if not args.history:
        return holds.Horizon(last, last, last)
    return holds.Horizon(last, last - QUIET_YEARS, last - QUIET_YEARS - holds.PASSED)


def rotate_authorities(office):
    place = office.town
    for name in place.bench.nodes:
        keys, new = (Path(place.bench.lab.path(name, folder)) for folder in ("keys", "next"))
        place.council.run("ca", "keygen", "--institution-dir", keys, "--dir", new)
        place.council.run("ca", "add", new / "ca.crt", "--as", name)
        for path in new.glob("ca.*"):
            path.replace(keys / path.name)
    place.renew_certificates()
    office.renew_certificates()


def join_later(office):
    """The commands propose the roles in the register of the funder and of the tax."""
    office.apply_scheme(ALL_FUNDERS)
    office.add_tax()
    office.town.council.run("proposal", "new", "contract",
                            office.town.folder / f"{TAX}-holds.rules")
    office.give_roles(custodian_6=MANAGER, custodian_7=COURT, archivist_3=MANAGER)
    office.found_community()


def delete_expired(office, draw, args):
    order = draw.sample([*INSTITUTIONS, VILLAGE], len(INSTITUTIONS) + 1)
    first_claims = office.town.today.year == FIRST_YEAR + holds.EXPIRED
    if first_claims:  # the second funder to agree deletes the claims
        order.sort(key="social".__eq__)
        equal([office.rows(party, CARE, "claim") for party in (OFFICE, PAYER)], [[], []],
              "neither the care office nor the payer reads a claim")
    deleted = yearly_run.run(office, order, prunes=args.history)
    if first_claims:
        check(deleted["social"][CARE, "claim"], "yet the office's run deletes claims")


def work(office, plan, args, deletes):
    """The short form rests after the last people who may be held. A year's revenue stays, so
    taxes always end then."""
    year, last = office.town.today.year, plan.people[-1].year
    if year <= last or args.history:
        office.begin_cases(taxes=year <= last)
        if deletes and year == FIRST_YEAR:
            send_mail(office)  # the first run only notes what exists
        office.settle_cases(args.quarter_hours, has_curves=True)
    if year == last and not args.history:
        office.empty_lists()
    office.go(date(year, 6, 1))
    for won in plan.won:
        if won.year == year:
            (office.reopen_claim if won.case == "claim" else office.reopen_bill)(won.person)


def send_mail(office):
    return [copies.send_mail(office, contract) for contract in (ENERGY, CARE)]


def run_services(office):
    copies.use_gateway(office, office.members[-1])
    check(all(send_mail(office)), "messages wait in both outboxes")


def change_holds(office, plan, inventory):
    year = office.town.today.year
    for hold in plan.holds:
        if hold.lifted == year:
            office.role(hold.custodian).run("retention", "lift", hold.person.name)
    for hold in plan.holds:
        if hold.placed == year:
            may_be_gone = year >= hold.person.year + holds.PASSED
            [held] = office.role(hold.custodian).lines(
                "retention", "hold", hold.person.name, "--as", hold.custodian,
                *["--force"] * may_be_gone)
            equal([one["contract"] for one in held["placed"]], [HOLDS],
                  f"{year}: {hold.custodian} holds {hold.person}, in the register alone")
    for dispute in plan.refused:
        if dispute.year == year:
            who = dispute.person
            if dispute.case == "claim":
                said = office.enter_correction(who, 2, 10, codes=(1,))
                row = evidence.Item(CARE, "claim", (cases.claim_of(who),))
            else:
                said = office.correct_bill(who.name, 1, codes=(1,))
                row = evidence.Item(TAX, "bill", (f"T-{who.name}",))
            reason = "retention floor" if row in inventory else "no such"
            check(reason in said.stdout, f"a late hold does not reopen {row.key[0]}: {reason}")


def people_until(year):
    return caseload_of(FIRST_YEAR - 1) + [person for one in range(FIRST_YEAR, year + 1)
                                          for person in people_of(one) + caseload_of(one)]


def take_stock(office, reader, plan, args, deletes):
    year = office.town.today.year
    return Year(office.amounts() if args.history or year == plan.horizon.run else None,
                reader.inventory(people_until(year) if deletes else plan.people),
                growth.measure(office.town) if args.history else None)


def check_files(office, reader, plan, args):
    """Records name a person until they are pruned, so without a pruning only the places that hold
    no records are searched."""
    place, last = office.town, plan.horizon.run
    if args.history:
        for name in place.bench.nodes:  # RocksDB's MANIFEST names deleted keys until it is reopened
            place.bench.kill(name, signal.SIGTERM)
            place.bench.start(name)
            place.bench.wait_well()
        # Copies of the MANIFEST, in snapshots and backups, go when later ones replace them.
        for _ in range(2):
            office.go(place.today + timedelta(300))
            place.propose_pruning()
            office.go(place.today + timedelta(15))
            growth.measure(place)
            reader.follow()
            copies.follow_as_funder(office)
        last -= 2  # the records of later runs were not pruned before the restart
    else:
        send_mail(office)
    gone = [person.name for person in people_until(last) if plan.gone_by(person) <= last]
    marks = [name.encode() for name in gone] + search.marked_keys(office)
    for name, paths in search.places(office, args.history).items():
        equal(search.holders(paths, marks), [], f"{name}: no trace of {len(gone)} people")


def live(args, plan, deletes):
    years, draw = {}, random.Random(args.seed)
    with town.founded(date(FIRST_YEAR - 1, 2, 1), args) as place:
        office = cases.Office(place, counts_records=args.history)
        office.begin_scheme()
        office.go(date(FIRST_YEAR, 1, 4))
        join_later(office)
        reader = evidence.Reader(office)
        if deletes and args.history:
            place.keep_history(HISTORY_DAYS)
        for year in range(FIRST_YEAR, plan.horizon.run + 1):
            office.go(date(year, 1, 5))
            if year == FIRST_YEAR + RENEWAL_OF_AUTHORITIES:
                rotate_authorities(office)
            if deletes and year >= FIRST_YEAR + holds.PASSED:
                delete_expired(office, draw, args)
            elif deletes and args.history and year == FIRST_YEAR + holds.PASSED - 1:
                place.propose_pruning()  # the scheme's first records are due before any row
            work(office, plan, args, deletes)
            if deletes and (args.history or year == FIRST_YEAR):
                run_services(office)
            if deletes and args.history:
                copies.follow_as_funder(office)
            if args.history or year >= FIRST_YEAR + holds.PASSED:
                years[year] = take_stock(office, reader, plan, args, deletes)
            if deletes and year == FIRST_YEAR:
                search.check_found(office, args.history)
            if deletes and year in years:
                check_gone(people_until(year), plan, year, years[year].inventory)
            if deletes:
                change_holds(office, plan, years[year].inventory if year in years else None)
        if deletes:
            office.repeat_first_year([person.name for person in people_until(FIRST_YEAR)
                                      if plan.gone_by(person) <= year])
            equal(office.amounts(), years[year].amounts,
                  "the first year's files book nothing again")
            check_files(office, reader, plan, args)
        print("deleting:" if deletes else "twin:", place.cost(), flush=True)
    return years


def check_gone(people, plan, year, inventory):
    gone = [person for person in people if plan.gone_by(person) <= year]
    left = {person: evidence.tables(items) for person in gone
            if (items := evidence.mentioning(person.name, inventory))}
    if gone:
        equal(left, {}, f"{year}: no row, list, archive or party has any of {len(gone)} people")


def check_kept(plan, ours, twin):
    """What was deleted before her hold began is no longer her case."""
    compared = set()
    for year in ours:
        for person in plan.people:
            if since := plan.held_since(person.name, year):
                too_late = (twin[since].inventory.keys() - ours[since].inventory.keys()
                            if since >= FIRST_YEAR + holds.PASSED else set())
                expected = {item: content for item, content in twin[year].inventory.items()
                            if item not in too_late}
                equal(evidence.losses(person.name, expected, ours[year].inventory), {},
                      f"{year}: {person}, held since {since}, has lost nothing")
                if year >= person.year + holds.PASSED:
                    compared |= {item.table for item in evidence.case_of(person.name, expected)}
    equal(evidence.PROOFS - compared, set(), "each kind of proof was compared below a floor")


def discount_permanent_rows(year):
    """Each floor that was ever raised stays, for the holds. So do the funders' monthly accounts,
    each of which has an entry in the row index."""
    tables = collections.Counter(item.table for item in year.inventory)
    accounts = tables["cost"] + tables["charge"]
    year.size.entries["rows"] -= tables["former_floor"] + accounts
    year.size.entries["local"] -= accounts


def main():
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--seed", type=int, default=1, help="of the holds and the order of runs")
    options.add_argument("--years", type=int, default=12)
    options.add_argument("--rows-only", dest="history", action="store_false",
                         help="prune no history; five years are then enough")
    options.add_argument("--quarter-hours", type=int, default=960, help="read in a year")
    options.add_argument("--verbose", action="store_true", help="print each command")
    options.add_argument("--keep", action="store_true", help="leave the ledgers and the files")
    args = options.parse_args(namespace=argparse.Namespace(prune=False, level=None))
    if args.years < (12 if args.history else 5):
        options.error("too few years for every kind of hold")
    plan = holds.invent(args.seed, horizon_of(args))
    print(f"seed {args.seed}:\n{plan}", flush=True)
    with ProcessPoolExecutor(2) as pool:  # each town's calendar is in the environment
        ours, twin = pool.map(live, (args, args), (plan, plan), (True, False))
    for year in ours:
        if ours[year].amounts:
            equal(ours[year].amounts, twin[year].amounts, f"{year} gives the twin's amounts")
    check_kept(plan, ours, twin)
    if args.history:
        for year in ours.values():
            discount_permanent_rows(year)
        sizes = [[year.size for year in years.values()] for years in (ours, twin)]
        growth.report(*sizes)
        growth.check(*sizes, settled=plan.horizon.lift - FIRST_YEAR + 1)


if __name__ == "__main__":
    main()
