#!/usr/bin/env python3
"""Random events through the product's evaluator and the reference: both must answer the same.

The texts are the delivered contracts, those of the vectors and of released ledgers, every
construct of the language (tests/second/forms.txt), overlay.rules and pages.rules.
"""

import argparse
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
FOLDERS = ["contracts", "tests/vectors/rules", "tests/compat"]
OVERLAY_SHARES = 6  # they alone mix all kinds of reads and writes in one event


def write_forms(folder: Path) -> list[Path]:
    sys.path.insert(0, str(ROOT / "tests/second"))
    from corpus import form_texts

    paths = []
    for number, text in enumerate(form_texts().values()):
        paths.append(folder / f"forms-{number}.rules")
        paths[-1].write_text(text)
    return paths


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="rules_differ of a build")
    parser.add_argument("--count", type=int, default=100_000, help="of events (default 100000)")
    parser.add_argument("--seed", type=int, default=int(time.time()), help="repeats a run")
    args = parser.parse_args()
    print(f"--seed {args.seed}", flush=True)
    with tempfile.TemporaryDirectory() as folder:
        texts = [path for name in FOLDERS for path in sorted((ROOT / name).glob("*.rules"))
                 if path.name != "metered.rules"]  # it needs measures that a vote adds
        texts.append(ROOT / "contracts/released/0.6/solar.rules")  # for its full quarter-hours
        texts += 2 * write_forms(Path(folder))
        texts += OVERLAY_SHARES * [HERE / "overlay.rules", HERE / "pages.rules"]
        command = [args.program, str(args.seed), str(args.count), *map(str, texts)]
        return 0 if subprocess.run(command).returncode == 0 else 1


if __name__ == "__main__":
    sys.exit(main())
