#!/usr/bin/env python3
"""Years of care with its mandates and recoveries, told late, twice and wrongly."""
import os
import subprocess
import tempfile
from pathlib import Path

import story
import town
from care_scheme import checks, facts, ledger
from care_scheme.facts import START, months_after
from care_scheme.nodes import Nodes
from care_scheme.office import Office
from care_scheme.offline import Offline


def live(place, told, args):
    office = Office(place, told)
    office.found()
    months, step = told.setting.months, 3 if args.sparse else 1
    for n in [*range(step, months, step), *range(months, months + facts.QUIET_MONTHS)]:
        place.go(months_after(START, n).replace(day=facts.VISIT_DAY))
        office.visit()
    place.go(told.setting.end)
    office.money.import_statement()
    checks.no_case_is_stuck(place, office.registers)
    checks.no_money_is_stuck(place, office.money)
    checks.payments_equal_the_model(place, office.money)
    checks.budgets_equal_the_model(place, office.registers, office.money)
    return (f"{sum(len(claims.all) for claims in office.families)} claims, "
            f"{office.corrections()} corrections, "
            f"{sum(map(len, office.money.recoveries.values()))} recoveries, {place.events} events")


def play(told, args):
    if args.nodes:
        with town.founded(START, args) as place:
            summary = live(Nodes(place, args.contracts.resolve(), args.rendered), told, args)
            return f"{summary}, {place.commands} commands, {place.killed} killed"
    program = [os.path.join(town.BUILD, "tests/vectors/contracts_ledger"), f"{START}T00:00:00Z"]
    with (tempfile.TemporaryDirectory() as folder,
          subprocess.Popen(program, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                           text=True) as process):
        return live(Offline(process, args.rendered, Path(folder), args.verbose), told, args)


def main():
    options = story.parser(__doc__)
    options.add_argument("--years", type=int, default=10, choices=range(2, 11), metavar="N",
                         help="of the ledger; its last months have no new care")
    options.add_argument("--sparse", action="store_true",
                         help="leave out most uneventful months, and work once a quarter")
    options.add_argument("--nodes", action="store_true", help="use real nodes and bank files")
    options.add_argument("--contracts", type=Path, default=Path(town.harness.ROOT, "contracts"),
                         metavar="DIR", help="another folder of templates, to try a change")
    args = options.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        args.rendered = Path(folder)
        if not args.show:
            ledger.render(os.path.join(town.BUILD, "cli/concordat"), args.contracts, args.rendered)
        story.main(facts.invent, play, args)


if __name__ == "__main__":
    main()
