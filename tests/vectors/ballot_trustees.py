"""ballot_trustees.py CONCORDAT: with four trustees, a result needs three equal reports."""
import subprocess
import sys
import tempfile
from pathlib import Path

CONTRACT = Path(__file__).resolve().parents[2] / "contracts/ballot.rules"


def by_each(event):
    return [f'when {event} by "{trustee}"' for trustee in "abcd"]


def posts(step):
    return by_each(f'post(id: "e", step: {step}, tool: "3.0", parts: [b"p"])')


REPORTS = by_each('report(id: "e", votes: [5], counted: 5, shares: 7, archive: b"h")')
STEPS = [
    '''when create(id: "e", uuid: "u", title: "t", least: 0, most: 1, budget: 1, currency: "",
        rule: "skip", min_votes: 1, min_turnout: 5, opens: timestamp("2026-01-02T08:00:00Z"),
        closes: timestamp("2026-01-02T18:00:00Z"), meeting: false, start: 0,
        options: [Option{no: 0, name: "o", cost: 1}], trustees: ["a", "b", "c", "d"],
        boxes: ["x"]) by "clerk.ballot"''',
    'when enrol(id: "e", credentials: [b"0", b"1", b"2", b"3", b"4"]) by "registrar.ballot"',
    'when freeze(id: "e", total: 5) by "registrar.ballot"',
    *posts(1), *posts(2), *posts(3), *posts(4),
    *by_each('confirm(id: "e", key: b"k", fingerprint: b"f", setup: b"s")'),
    'wait timestamp("2026-01-02T08:00:00Z")',
    *(f'when cast(id: "e", box: "x", credential: b"{voter}", tracker: b"t", parts: []) by "x"'
      for voter in range(5)),
    'wait timestamp("2026-01-02T18:00:00Z")',
    *posts(5),
    *REPORTS[:2], 'then election["e"].status == "closed"',
    REPORTS[2], 'then election["e"].status == "counted"']

with tempfile.TemporaryDirectory() as folder:
    path = Path(folder, "ballot.rules")
    clauses = CONTRACT.read_text("utf-8").partition('\ntest "')[0]
    example = "\n  ".join(['test "four trustees" from 2026-01-01 {', *STEPS])
    path.write_text(f"{clauses}\n{example}\n}}\n", "utf-8")
    sys.exit(subprocess.call([sys.argv[1], "contract", "test", path]))
