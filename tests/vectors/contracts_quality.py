#!/usr/bin/env python3
"""Every contract that is delivered: it compiles, its own tests pass, it is in the common layout, and
its tests notice at least 90 of 100 small changes to it. --no-mutations leaves the last out.

usage: contracts_quality.py [--no-mutations] CONCORDAT CONTRACT..."""
import glob
import os
import subprocess
import sys

LEAST = "90"


def has_retention(path):
    with open(path, encoding="utf-8") as file:
        return "\n// Module: retention " in file.read()


def main():
    mutates = "--no-mutations" not in sys.argv
    if not mutates:
        sys.argv.remove("--no-mutations")
    if len(sys.argv) < 3:
        raise SystemExit(__doc__)
    failures = 0
    for path in sys.argv[2:]:
        test_files = sorted(glob.glob(path.removesuffix(".rules") + ".tests/*.test"))
        folder, name = os.path.split(path)
        source = os.path.join(folder, "src", name)
        written = [source, *glob.glob(folder + "/modules/*")] if os.path.exists(source) else [path]
        # Most of these expansions is copies and generated sweeps; the source has each rule once.
        as_written = name == "tax.rules" or has_retention(path)
        mutation = ("mutate", "--least", LEAST, source if as_written else path)
        for words in (("check", path),
                      *(("fmt", "--check", file) for file in [*written, *test_files]),
                      ("test", path), *[mutation] * mutates):
            done = subprocess.run([sys.argv[1], "contract", *words], capture_output=True,
                                  text=True, timeout=1200, check=False)
            if done.returncode != 0:
                failures += 1
                print(f"{path}: contract {' '.join(words)}: exit {done.returncode}\n{done.stdout}{done.stderr}")
        print(f"{path}: {done.stdout.strip().splitlines()[-1]}")
    print(f"contracts_quality: {len(sys.argv) - 2} contracts, {failures} failures")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
