#!/usr/bin/env python3
"""A stranger's rejection is the same whomever she asks about.

A stranger is a party that no row names. For each event signed by `anyone`, she repeats requests
that others made in the contract's tests and scenarios. She does so in every state that those
reach, about random parties and rows. All outcomes of one request must be equal: clause, line,
reason, legal date and step count. The contracts of release 0.3 must fail this test.
"""
import argparse
import json
import random
import sys
from collections import defaultdict
from pathlib import Path

from contracts_moments import Text, accepted, leaves
from contracts_play import ROOT, Books, Line, read_lines, released_text
from contracts_streams import HERE, streams

STRANGER, UNKNOWN_PARTY = "a.stranger", "not.known"
REQUESTS_PER_EVENT = 3
COST_UNIT_BYTES = 16  # a longer argument costs more steps, whatever the state

# Whether an identifier is in use is not secret, so these arguments always name an existing row.
# By contract: the table, the arguments for its first keys, and the events.
IDENTIFIERS = {
    "care": [("claim", "id", "propose confirm withdraw object flag report_mistake forget_claim "
              "forget_overpaid"),
             ("agreement", "agreement_id", "submit hand_over send_back")],
    "care-recovery": [("recovery", "ref", "object")],
    "certificates": [("range", "lot_day id first", "move claim_for")],
    "documents": [("document", "id", "register"), ("document", "id no", "change verify")],
    "mandates": [("attestation", "id", "revoke suspend resume prolong enter_custody make_card"),
                 ("attestation", "parent", "pass_on"), ("card", "id hash", "cancel_card")],
    "tax": [("bill", "id", "spread object report_mistake")],
    "trigger": [("sensor", "id", "count")],
}
# Clients sign the first day of the claim as the legal date, so a rejection has it too.
DATED_BY_CLAIM = {"care.propose", "care.confirm", "care.withdraw", "care.object",
                  "care.forget_claim", "care.forget_overpaid"}
# These concern only the signer, and accept a stranger.
OWN_DATA = {"directory.open", "directory.seal", "requests.ask"}
# An outcome may depend on a table that everybody reads, and on the arguments that select its rows.
PUBLIC = {"directory": ("register", ["owner", "predecessor"]), "community": ("closed", ["period"])}
LEAKS_OF_RELEASE = {"documents.register", "documents.change", "mandates.give_consent",
                    "mandates.resume", "care.submit", "local.pay", "market.cancel"}


def choose_requests(text: Text, event: str, rng: random.Random) -> list[Line]:
    """A sample of the accepted requests, with each combination of optional arguments."""
    by_arguments = defaultdict(list)
    for history in text.histories:
        for step in history:
            if step.line.get("event") == event:
                by_arguments[frozenset(step.line["args"])].append(step.line)
    return [line for lines in by_arguments.values()
            for line in rng.sample(lines, min(len(lines), REQUESTS_PER_EVENT))]


def parties_in(text: Text, books: Books) -> list[str]:
    found = {UNKNOWN_PARTY}
    for table, key in books.rows:
        types = text.tables[table]["keys"].values()
        found.update(value for value, kind in zip(key, types) if kind == "party")
    return sorted(found)


def choose_row(contract: str, event: str, books: Books, rng: random.Random) -> Line | None:
    """The arguments that identify a row; None if the event needs one and there is none."""
    for table, arguments, events in IDENTIFIERS.get(contract, []):
        if event in events.split():
            # That two issuers use a document's id is stated on purpose, as AMBIGUOUS.
            keys = [key for name, key in books.rows if name == table
                    and ("alias", key[:1]) not in books.rows and not key[0].startswith("~")]
            return dict(zip(arguments.split(), rng.choice(keys))) if keys else None
    return {}


def find_leaks(contract: str, text: Text, rng: random.Random) -> dict[str, str]:
    """By event, two requests that a stranger can tell apart."""
    events = [name for name, event in text.events.items() if event["signed"] == "anyone"]
    requests = [line for event in events for line in choose_requests(text, event, rng)]
    first_seen: dict[str, tuple[Line, Line]] = {}
    compared, leaks = set(), {}
    for moment in text.moments():
        parties = parties_in(text, moment.books)
        public_table, selectors = PUBLIC.get(contract, ("", []))
        public = [row for row in moment.books.rows.items() if row[0][0] == public_table]
        for index, request in enumerate(requests):
            event = request["event"]
            name = f"{contract}.{event}"
            row = choose_row(contract, event, moment.books, rng)
            if row is None:
                continue
            types = text.events[event]["args"]
            subject = {arg: rng.choice(parties) for arg in request["args"] if types[arg] == "party"}
            subject.update(row)
            if "seal" in types:  # only those who have the document know its commitment
                subject["seal"] = rng.randbytes(32).hex()
            args = {**request["args"], **subject}
            result = text.what_if({**request, "by": [STRANGER], "args": args})
            outcome = result["outcome"]
            if outcome.get("clause") in ("0.1", "0.2"):
                continue  # decided by the request alone
            if accepted(result) and name not in OWN_DATA:
                leaks[name] = f"accepts {args}"
            if name in DATED_BY_CLAIM:
                del outcome["legal"]
            sizes = [len(str(value)) // COST_UNIT_BYTES for value in leaves(subject)]
            group = json.dumps([index, sizes, public, [args.get(arg) for arg in selectors]])
            if group not in first_seen:
                first_seen[group] = (subject, outcome)
                continue
            compared.add(event)
            other_subject, other_outcome = first_seen[group]
            if outcome != other_outcome:
                leaks[name] = f"\n    {other_subject}: {other_outcome}\n    {subject}: {outcome}"
    leaks.update({f"{contract}.{event}": "no test or scenario reaches it"
                  for event in events if event not in compared})
    return leaks


def leaks_of(options: argparse.Namespace, paths: dict[str, Path],
             contracts: set[str]) -> dict[str, str]:
    cases = streams(options.concordat, paths.__getitem__)
    leaks = {}
    for name in sorted(contracts):
        lives = [[line for _, line in read_lines(life)]
                 for life in HERE.glob(f"contracts_events/{name}.events.jsonl")]
        text = Text(options.probe, paths[name], lives + cases[name])
        leaks.update(find_leaks(name, text, random.Random(options.seed)))
        text.close()
    return leaks


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("probe", help="the program contracts_probe")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    delivered = {path.stem: path for path in (ROOT / "contracts").glob("*.rules")}
    failures = leaks_of(options, delivered,
                        {name for name, path in delivered.items() if "anyone" in path.read_text()})
    leaky = {name.split(".")[0] for name in LEAKS_OF_RELEASE}
    released = leaks_of(options, delivered | {name: released_text(name, "0.3") for name in leaky},
                        leaky)
    print("leaks of release 0.3:", *sorted(released))
    failures.update({name: "its leak in release 0.3 was not found"
                     for name in LEAKS_OF_RELEASE - released.keys()})
    for name, what in sorted(failures.items()):
        print(f"{name}: {what}")
    print(f"contracts_strangers: seed {options.seed}, {len(failures)} failures")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
