"""The yearly run, as the guide says: each institution repeats `retention run` while it reports
that something waits. Whoever has registered the people runs last, to close their parties. One
institution proposes the pruning, and the others vote."""
import collections

import harness
from retention.cast import MEMBERS, PAYER, REGISTRAR

COMMANDS_MAX = 3


def deleted_rows(report):
    return collections.Counter({(contract["contract"], table["table"]): table["due"]
                                for contract in report["contracts"]
                                for table in contract["tables"]})


def propose_pruning(office, proposer, before):
    number = office.role(proposer).lines("history", "prune",
                                         f"--before={before}")[-1]["proposal"]["number"]
    for voter in MEMBERS.keys() - {proposer}:
        office.role(voter).run("proposal", "vote", number, "yes")


def run(office, order, prunes=False):
    """Returns how many rows of each table each institution has deleted."""
    commands, reports = collections.Counter(), {}
    deleted = collections.defaultdict(collections.Counter)
    waiting = order
    for _ in range(COMMANDS_MAX):
        for name in waiting:
            # The payer reads no agreements, so she takes the funders' word on caregivers.
            options = ["--caregivers-checked"] if name == PAYER else []
            [reports[name]] = office.role(name).lines("retention", "run", "--yes", *options)
            commands[name] += 1
            deleted[name] += deleted_rows(reports[name])
        is_last = waiting[-1] == REGISTRAR
        waiting = [name for name in order if not reports[name]["complete"]]
        if is_last and not waiting:
            break
        waiting = [*(name for name in waiting if name != REGISTRAR), REGISTRAR]
    year = office.town.today.year
    harness.equal({name: report["waits"] for name, report in reports.items()
                   if not report["complete"]}, {}, f"{year}: nothing waits")
    if prunes:
        proposer = min(MEMBERS, key=commands.get)
        propose_pruning(office, proposer, reports[proposer]["history"]["before"])
        commands[proposer] += 1
    harness.check(max(commands.values()) <= COMMANDS_MAX,
                  f"{year}: at most three commands each, beside the votes: {dict(commands)}")
    return deleted
