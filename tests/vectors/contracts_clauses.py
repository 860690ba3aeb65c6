#!/usr/bin/env python3
"""Clause texts name the conditions that their code applies.

People are shown a clause's text as the reason for a decision. The contracts' own tests fix what
the code does; this table fixes the words without which the text would promise something else.
Each row must fail on release 0.2, whose texts lacked them.
"""
import re
import sys
from pathlib import Path

CONTRACTS = Path(__file__).resolve().parents[2] / "contracts"
CONDITIONS = {
    "care": {"11.2": "as far as it reaches", "25": "suspended"},
    "care-office": {"5": "filed afterwards"},
    "care-recovery": {"1": "up to {first_days} + {second_days} + {third_days} days",
                      "8": "unless small"},
    "certificates": {"7": "needs no consent", "12": "change of owner", "14": "its devices"},
    "documents": {"1": "one period", "7": "only if given"},
    "local": {"2": "as a business", "4": "other members", "7": "once a month", "11": "funded"},
    "mandates": {"4": "custody first"},
    "market": {"5": "delivery is not checked", "7": "partly filled"},
    "tax": {"3": "What is open", "6": "shortfall is small", "22": "booking date"},
    "trigger": {"10": "Two intervals"},
    "vote": {"1.1": "chair voted yes"},
}


def missing(folder):
    for name, conditions in CONDITIONS.items():
        source = (folder / f"{name}.rules").read_text(encoding="utf-8")
        clauses = re.findall(r'^\s*clause ([\d.]+) "(.*)"', source, re.M)
        for number, words in conditions.items():
            if not any(found == number and words in text for found, text in clauses):
                yield f"{name}.rules: clause {number} does not say '{words}'"


def main():
    count = sum(map(len, CONDITIONS.values()))
    failures = list(missing(CONTRACTS))
    before = len(list(missing(CONTRACTS / "released" / "0.2")))
    print(*failures, f"{count} clauses, {len(failures)} failures; {before} fail in 0.2", sep="\n")
    return bool(failures) or before != count


if __name__ == "__main__":
    sys.exit(main())
