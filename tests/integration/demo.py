#!/usr/bin/python3
"""Runs deploy/demo, which generates, imports and bills last month's readings."""
import re
import subprocess
import sys

import harness
from harness import check


def main(bench, _args):
    done = subprocess.run([sys.executable, f"{harness.ROOT}/deploy/demo.py", "--no-build",
                           "--build", bench.build], stdout=subprocess.PIPE, text=True)
    print(done.stdout)
    check(done.returncode == 0, f"the demo exits with {done.returncode}")
    month = re.search(r"slots of 34 points, (\d{4}-\d\d)-01 00:00", done.stdout)[1]
    check(f"The bill of household c01 for {month}" in done.stdout, f"it closes and bills {month}")


if __name__ == "__main__":
    harness.main(main)
