#!/usr/bin/env python3
"""The examples of the delivered contracts notice small changes to them, called mutants.

sample    Each mutant in data/mutant_sample.tsv makes an example fail. The file names a mutant by
          the text of its line, so an edit elsewhere does not change what is tried. A mutant whose
          line was edited is left out, until so many are that the sample must be drawn again.
rounding  Each rounding with another mode makes an example fail.
draw      Writes a new sample, and checks it.

Mutants that no example can tell from the contract are in data/equivalent_mutants.tsv.

usage: contracts_mutants.py sample|rounding|draw CONTRACTS_MUTATOR"""
import hashlib
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
CONTRACTS = sorted((HERE.parents[1] / "contracts").glob("*.rules"))
SAMPLE = HERE / "data/mutant_sample.tsv"
EQUIVALENT = HERE / "data/equivalent_mutants.tsv"
SEED = 1
DRAWN_PER_CONTRACT = 3
MUTANTS_PER_FURTHER_DRAW = 40
EDITED_PERCENT_MAX = 25
# A mutant on such a line probably changes an amount, and is drawn more often.
AMOUNT = re.compile(r"\b(EUR|CIG|Wh|transfer|issue|retire|apportion|balance|amount|price|rate)\b")
AMOUNT_WEIGHT = 4
# These differ from `down` and `up` only below zero, and take their place where a contract has them.
SIGNED_MODES = {"floor": "down", "ceiling": "up"}


class Mutant(NamedTuple):
    contract: str
    kind: str
    replacement: str
    occurrence: str  # among the equal lines of the contract, from 1
    line: str  # without indentation; » marks the change


def list_mutants(contract):
    lines = contract.read_text("utf-8").split("\n")
    listed = subprocess.check_output([sys.argv[2], contract], text=True)
    seen = Counter()
    mutants = []
    for row in listed.splitlines():
        number, column, kind, replacement = row.split("\t")
        line, start = lines[int(number) - 1], int(column) - 1
        marked = f"{line[:start]}»{line[start:]}".strip()
        change = kind, replacement.strip() or "nothing"
        seen[change, marked] += 1
        mutants.append(Mutant(contract.stem, *change, str(seen[change, marked]), marked))
    return mutants


def try_mutants(choose):
    """The fate of each mutant that `choose` returns when it is given those of a contract."""
    fates = {}
    for contract in CONTRACTS:
        mutants = list_mutants(contract)
        chosen = set(choose(mutants))
        indexes = [i for i, mutant in enumerate(mutants) if mutant in chosen]
        if indexes:
            command = [sys.argv[2], contract, *map(str, indexes)]
            printed = subprocess.check_output(command, text=True)
            fates.update(zip((mutants[i] for i in indexes), printed.split(), strict=True))
    return fates


def read_mutants(path):
    rows = path.read_text("utf-8").splitlines()
    return {Mutant(*row.split("\t")) for row in rows if row and not row.startswith("#")}


def report(title, mutants):
    if mutants:
        print(title, *("\t".join(mutant) for mutant in sorted(mutants)), sep="\n")


def check_survivors(fates, equivalent):
    survivors = {mutant for mutant, fate in fates.items() if fate == "survived"}
    report("No example notices these changes:", survivors - equivalent)
    report(f"Remove these from {EQUIVALENT}:", equivalent - survivors)
    print(f"{len(fates)} mutants: {dict(Counter(fates.values()))}")
    return "killed" in fates.values() and survivors == equivalent


def check_sample():
    sample = read_mutants(SAMPLE)
    fates = try_mutants(sample.intersection)
    edited = len(sample) - len(fates)
    assert edited * 100 <= len(sample) * EDITED_PERCENT_MAX, \
        f"{edited} sampled lines were edited; run: {sys.argv[0]} draw {sys.argv[2]}"
    return check_survivors(fates, {m for m in read_mutants(EQUIVALENT) if m.kind != "rounding"})


def is_other_rounding(mutant):
    present = re.search(r"»(\w*)", mutant.line)[1]
    return (mutant.kind == "rounding" and mutant.replacement not in SIGNED_MODES
            and mutant.replacement != SIGNED_MODES.get(present))


def check_rounding():
    fates = try_mutants(lambda mutants: filter(is_other_rounding, mutants))
    return check_survivors(fates, {m for m in read_mutants(EQUIVALENT) if m.kind == "rounding"})


def rank(mutant):
    """It depends only on the mutant, so that a new sample keeps most of the old one."""
    number = int.from_bytes(hashlib.sha256(f"{SEED} {tuple(mutant)}".encode()).digest()[:8], "big")
    return number // AMOUNT_WEIGHT if AMOUNT.search(mutant.line) else number


def draw_from(mutants):
    others = [mutant for mutant in mutants if mutant.kind != "rounding"]
    return sorted(others, key=rank)[:DRAWN_PER_CONTRACT + len(others) // MUTANTS_PER_FURTHER_DRAW]


def draw():
    fates = try_mutants(draw_from)
    # A guarded mutant does not compile, so it says nothing about the examples.
    rows = ["\t".join(mutant) for mutant, fate in fates.items() if fate != "guarded"]
    header = "# Written by `contracts_mutants.py draw`. Columns: " + ", ".join(Mutant._fields)
    SAMPLE.write_text("\n".join([header, *rows]) + "\n", "utf-8")
    return check_sample()


if __name__ == "__main__":
    MODES = {"sample": check_sample, "rounding": check_rounding, "draw": draw}
    if len(sys.argv) != 3 or sys.argv[1] not in MODES:
        sys.exit(__doc__)
    sys.exit(0 if MODES[sys.argv[1]]() else 1)
