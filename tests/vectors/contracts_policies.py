#!/usr/bin/env python3
"""Every delivered contract has a read policy whose tests pass, also under other party names, and
fail without any one of its `allow` statements.

usage: contracts_policies.py CONCORDAT"""
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CONTRACTS = ROOT / "contracts"


def run_tests(contract, policy):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "own.rules").write_text(contract, encoding="utf-8")
        Path(folder, "own.access").write_text(policy, encoding="utf-8")
        return subprocess.run([sys.argv[1], "contract", "test", f"{folder}/own.access"],
                              capture_output=True, text=True, check=False)


def read(name):
    return (CONTRACTS / name).read_text(encoding="utf-8")


def check_policy(name, contract, policy):
    contract = re.sub(r'^((?:party \w+ *= ")|contract )', r"\1own.",
                      contract.split('\ntest "')[0], flags=re.M)
    done = run_tests(contract, policy)
    assert done.returncode == 0 and "does not read" in policy, f"{name}: {done.stderr}"
    for statement in re.findall(r"^allow .*\n(?:  .*\n)+", policy, re.M):
        done = run_tests(contract, policy.replace(statement, ""))
        assert done.returncode == 1 and "does not read" in done.stderr, \
            f"{name}: no test needs {statement}"


def mandate_definitions(name):
    return re.findall(r"^define (?:root|runs|lapsed|in_force)\(.*\n(?:  .*\n)*", read(name), re.M)


def main():
    paths = [*sorted(CONTRACTS.glob("*.rules")), CONTRACTS / "released/0.2/care.rules"]
    for path in paths:
        check_policy(path, read(path), read(path.with_suffix(".access")))
    guide = read(ROOT / "docs/how-to/govern/write-a-read-policy.md")
    check_policy("the guide", read("tax.rules"), re.search(r"```access\n(.*?)```", guide, re.S)[1])
    assert len(mandate_definitions("care.rules")) == 4
    for name in "care-recovery.rules", "care-office.access", "documents.access":
        assert mandate_definitions(name) == mandate_definitions("care.rules"), \
            f"{name} and care.rules differ on when a mandate is in force"
    print(f"contracts_policies: {len(paths)} policies pass")


if __name__ == "__main__":
    main()
