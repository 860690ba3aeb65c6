#!/usr/bin/env python3
"""Years of care with its mandates and recoveries, told late, twice and wrongly."""
import contextlib
import os
import subprocess
import tempfile
from pathlib import Path

import story
import town
from banking import clerk
from care_office import checks, facts, ledger, planted
from care_office.caseload import commands, desk
from care_office.caseload import facts as caseload_facts
from care_office.caseload import office as caseload_office
from care_office.facts import START, months_after
from care_office.nodes import Nodes
from care_office.office import Office
from care_office.offline import Offline

IMPORT_BUGS = {"corrected-list-paid": [commands.PAID_ONCE]}
BUGS = clerk.BUGS | IMPORT_BUGS | {name: [bug.check] for name, bug in planted.BUGS.items()}
LEVEL = 6  # of the ledgers without nodes


def live(place, told, args):
    office = Office(place, told)
    office.found()
    months, step = told.setting.months, 3 if args.sparse else 1
    for n in [*range(step, months, step), *range(months, months + facts.QUIET_MONTHS)]:
        place.go(months_after(START, n).replace(day=facts.VISIT_DAY))
        office.visit()
    place.go(told.setting.end)
    office.money.import_files(last=True)
    checks.no_case_is_stuck(place, office.registers)
    checks.no_money_is_stuck(place, office.money)
    checks.payments_equal_the_model(place, office.money)
    checks.budgets_equal_the_model(place, office.registers, office.money)
    counts = office.money.bank.counts
    for claims in office.families:
        counts.update(claims.counts)
    return (f"{sum(len(claims.all) for claims in office.families)} claims, "
            f"{office.corrections()} corrections, "
            f"{sum(map(len, office.money.recoveries.values()))} recoveries, {place.events} events"
            ), counts


@contextlib.contextmanager
def offline(rendered, args):
    program = [os.path.join(town.BUILD, "tests/vectors/contracts_ledger"), f"{START}T00:00:00Z"]
    with (tempfile.TemporaryDirectory() as folder,
          subprocess.Popen(program, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                           text=True) as process):
        yield Offline(process, rendered, Path(folder), LEVEL, args.verbose)


def play(told, args):
    if args.nodes:
        with town.founded(START, args) as place:
            clerk.plant(place, args.bug)
            nodes = Nodes(place, args.contracts.resolve())
            nodes.deploy(args.rendered)
            summary, counts = live(nodes, told, args)
            return f"{summary}, {place.cost()}", counts
    with offline(args.rendered, args) as place:
        return live(place, told, args)


def live_caseload(at_desk, told):
    office = caseload_office.Office(at_desk, told)
    office.live()
    counts = office.counts
    return (f"funders: {told.setting.arrangement}, {counts['paper claims']} paper claims, "
            f"{counts['late facts']} late facts, {at_desk.ledger.events} events"), counts


def play_imported(told, args):
    with tempfile.TemporaryDirectory() as folder:
        with town.founded(START, args) as place:
            at_desk = commands.Commands(Nodes(place, args.contracts), told.setting)
            records = at_desk.record_start(Path(folder))
            cost = place.cost()
        with offline(Path(folder), args) as place:
            summary, counts = live_caseload(commands.Replay(place, told.setting, records), told)
            return f"{summary}; the start took {cost}", counts


def play_caseload(told, args):
    if args.imported:
        return play_imported(told, args)
    if args.nodes:
        with town.founded(START, args) as place:
            if args.bug in IMPORT_BUGS:
                place.plant(args.bug, "request", "import")
            at_desk = commands.Commands(Nodes(place, args.contracts), told.setting)
            summary, counts = live_caseload(at_desk, told)
            return f"{summary}, {place.cost()}", counts
    with offline(args.rendered / told.setting.arrangement, args) as place:
        return live_caseload(desk.Desk(place, told.setting), told)


def render(args):
    """`care apply` needs none of this: it has the templates that were built in."""
    command = os.path.join(town.BUILD, "cli/concordat")
    if not args.caseload:
        ledger.render(command, args.contracts, args.rendered, ledger.SETTINGS)
    elif not args.nodes and not args.imported:
        for name in [args.funders] if args.funders else caseload_facts.ARRANGEMENTS:
            ledger.render(command, args.contracts, args.rendered / name,
                          desk.contract_settings(name))


def main():
    options = story.parser(__doc__, BUGS)
    options.add_argument("--years", type=int, default=10, choices=range(2, 11), metavar="N",
                         help="of the ledger; its last months have no new care")
    options.add_argument("--months", type=int, choices=range(3, 109), metavar="N",
                         help="of care, in place of --years; two families need at least 6")
    options.add_argument("--sparse", action="store_true",
                         help="leave out most uneventful months, and work once a quarter")
    options.add_argument("--nodes", action="store_true", help="use real nodes and bank files")
    options.add_argument("--caseload", action="store_true",
                         help="play the caseloads of funders, in place of two families")
    options.add_argument("--imported", action="store_true",
                         help="import a caseload on real nodes, and go on without nodes")
    options.add_argument("--funders", choices=caseload_facts.ARRANGEMENTS,
                         help="of a caseload, in place of the seed's choice")
    options.add_argument("--contracts", type=Path, default=Path(town.harness.ROOT, "contracts"),
                         metavar="DIR", help="another folder of templates, to try a change")
    args = options.parse_args()
    args.caseload |= args.imported
    if args.caseload and (args.nodes or args.imported) and (
            args.bug not in (None, *IMPORT_BUGS)
            or args.contracts != options.get_default("contracts")):
        options.error("`care apply` uses the built-in templates; leave out --bug and --contracts")
    if not args.caseload and args.months and args.months < 6:
        options.error("two families need at least 6 months")
    with tempfile.TemporaryDirectory() as folder:
        args.rendered = Path(folder)
        if args.bug in planted.BUGS:
            args.contracts = planted.plant(planted.BUGS[args.bug], args.contracts,
                                           args.rendered / "planted")
        if not args.show:
            render(args)
        if args.caseload:
            story.main(caseload_facts.invent, play_caseload, args, BUGS)
        else:
            story.main(facts.invent, play, args, BUGS)


if __name__ == "__main__":
    main()
