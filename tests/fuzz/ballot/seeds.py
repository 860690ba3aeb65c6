#!/usr/bin/env python3
"""seeds.py ballot FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "lib"))
from ballot_voter import IDENTITY, OF_ORDER_TWO, ORDER, Voter, compact, text, times  # noqa: E402

election = {"uuid": "u", "public_key": text(times(1)), "questions": [{"min": 0, "max": 1}]}
voter = Voter(compact(election), "code")
for number, values in enumerate(([0, 0], [1, 0], [1, 1], [2, -1])):
    Path(sys.argv[2], str(number)).write_text(voter.fingerprint + voter.vote(values))
EDGES = [n.to_bytes(32, "little") for n in (0, 1, 2**252 - 1, ORDER - 1)]
for pair in (a + b for a in EDGES for b in EDGES):
    Path(sys.argv[2], pair.hex()).write_bytes(pair)
words = text(IDENTITY), text(OF_ORDER_TWO), ORDER, ORDER - 1, 2**256
Path(sys.argv[2] + ".dict").write_text("".join(f'"{word}"\n' for word in words))
