#!/usr/bin/python3
"""Simulates a tax office that makes mistakes and corrects them; see README.md."""
from pathlib import Path

import story
from banking.clerk import BUGS
from taxes.facts import invent
from taxes.office import play

if __name__ == "__main__":
    parser = story.parser(__doc__, BUGS)
    parser.add_argument("--years", type=int, default=3, help="how many years are assessed")
    parser.add_argument("--brief", action="store_true",
                        help="fewer payers and instalments, and quick corrections")
    parser.add_argument("--nodes", action="store_true",
                        help="use real nodes and commands; default: `concordat contract run`")
    parser.add_argument("--contract", type=lambda path: Path(path).resolve(),
                        default=Path(__file__).resolve().parents[2] / "contracts/tax.rules")
    story.main(invent, play, parser.parse_args(), BUGS)
