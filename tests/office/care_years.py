#!/usr/bin/env python3
"""Years of care with its mandates and recoveries, told late, twice and wrongly."""
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import story
import town
from banking import clerk
from care_scheme import checks, facts, ledger, money
from care_scheme.facts import START, months_after
from care_scheme.nodes import Nodes
from care_scheme.office import Office
from care_scheme.offline import Offline

SENT_BACK = "repayment-sent-back"
BUGS = clerk.BUGS | {SENT_BACK: [money.NOT_SENT_BACK]}


def plant_in_contracts(templates, copy):
    """Money for a recovery that is not final yet counts as paid too much, and is not withheld."""
    shutil.copytree(templates, copy, ignore=shutil.ignore_patterns("care-recovery.tests"))
    path = copy / "care-recovery.rules"
    text = path.read_text("utf-8")
    for name, body in ("surplus", "max(balance(receivable[who]), 0 EUR)"), (
            "bank_contested", "0 EUR"):
        text, count = re.subn(rf"(?m)^(define {name}\(who: party\): EUR =).*(\n +.*)*",
                              rf"\1 {body}", text)
        assert count == 1, f"{path} no longer defines {name}"
    path.write_text(text, "utf-8")
    return copy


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
    return (f"{sum(len(claims.all) for claims in office.families)} claims, "
            f"{office.corrections()} corrections, "
            f"{sum(map(len, office.money.recoveries.values()))} recoveries, {place.events} events"
            ), office.money.bank.counts


def play(told, args):
    if args.nodes:
        with town.founded(START, args) as place:
            clerk.plant(place, args.bug)
            nodes = Nodes(place, args.contracts.resolve(), args.rendered)
            summary, counts = live(nodes, told, args)
            return f"{summary}, {place.cost()}", counts
    program = [os.path.join(town.BUILD, "tests/vectors/contracts_ledger"), f"{START}T00:00:00Z"]
    with (tempfile.TemporaryDirectory() as folder,
          subprocess.Popen(program, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                           text=True) as process):
        return live(Offline(process, args.rendered, Path(folder), args.verbose), told, args)


def main():
    options = story.parser(__doc__, BUGS)
    options.add_argument("--years", type=int, default=10, choices=range(2, 11), metavar="N",
                         help="of the ledger; its last months have no new care")
    options.add_argument("--months", type=int, choices=range(6, 109), metavar="N",
                         help="of care, in place of --years")
    options.add_argument("--sparse", action="store_true",
                         help="leave out most uneventful months, and work once a quarter")
    options.add_argument("--nodes", action="store_true", help="use real nodes and bank files")
    options.add_argument("--contracts", type=Path, default=Path(town.harness.ROOT, "contracts"),
                         metavar="DIR", help="another folder of templates, to try a change")
    args = options.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        args.rendered = Path(folder)
        if args.bug == SENT_BACK:
            args.contracts = plant_in_contracts(args.contracts, args.rendered / "planted")
        if not args.show:
            ledger.render(os.path.join(town.BUILD, "cli/concordat"), args.contracts, args.rendered)
        story.main(facts.invent, play, args, BUGS)


if __name__ == "__main__":
    main()
