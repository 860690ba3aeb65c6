#!/usr/bin/python3
"""Runs deploy/demo, which generates, imports and bills last month's readings."""
import re
import shutil
import subprocess
import sys
from datetime import date, timedelta
from pathlib import Path

import harness
from harness import check, equal


def check_results(bench, lab, done):
    month = re.search(r"slots of 34 points, (\d{4}-\d\d)-01 00:00", done.stdout)[1]
    check(f"The bill of household c01 for {month}" in done.stdout, f"it closes and bills {month}")
    people = f"--people={lab}/ville/gateway/directory/solar.roquefort/pmo.roquefort.csv"
    profile = f"{lab}/profile.json"
    bench.run("bill", "solar.roquefort", month, people, "--strict", profile=profile)
    export = bench.json("bank", "export", "solar.roquefort", people, "--dry-run", "--only=collect",
                        f"--due={date.today() + timedelta(30)}", profile=profile)
    equal(len(export["batches"][0]["orders"]), 29,
          "the stored list suffices for compliant bills, and to debit households and supplier")


def main(bench, _args):
    done = subprocess.run([sys.executable, f"{harness.ROOT}/deploy/demo.py", "--no-build",
                           "--build", bench.build, "--keep"], stdout=subprocess.PIPE, text=True)
    print(done.stdout)
    check(done.returncode == 0, f"the demo exits with {done.returncode}")
    lab = Path(re.search(r"lab down --dir (\S+) &&", done.stdout)[1])
    try:
        check_results(bench, lab, done)
    finally:
        subprocess.run([f"{harness.ROOT}/deploy/lab", "down", "--dir", lab], check=True)
        shutil.rmtree(lab.parent)


if __name__ == "__main__":
    harness.main(main)
