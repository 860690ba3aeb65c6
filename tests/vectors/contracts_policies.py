#!/usr/bin/env python3
"""Every delivered contract has a read policy whose tests pass, also under other party names, and
fail without any one of its `allow` statements, and without any conjunct of a condition, except for
those in data/equivalent_conditions.tsv. Since a running sum reveals its steps, each one that an
`allow` opens must be in data/opened_sums.tsv.

A policy is deployed with its tests, and `proposal show` calls it custom unless it is the delivered
one byte for byte. So further tests of a released policy are in data/policy_tests/NAME.access.test.
Move them into the policy with the contract's next version, if it then still fits into
one deployment with its contract; that of `care` does not.

usage: contracts_policies.py CONCORDAT"""
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CONTRACTS = ROOT / "contracts"
FURTHER_TESTS = ROOT / "tests/vectors/data/policy_tests"
EQUIVALENT_CONDITIONS = ROOT / "tests/vectors/data/equivalent_conditions.tsv"
OPENED_SUMS = ROOT / "tests/vectors/data/opened_sums.tsv"
REFERENCES, SUMS_SECTION = ROOT / "docs/reference/contracts", "What sums reveal"
DEPLOYMENT_BYTES_MAX = 640 << 10  # DEPLOY_ARGS_BYTES_MAX
SETTINGS_BYTES = 2 << 10  # left for the request's frame, and for a scheme's names and settings
OPTIONAL = r"(?://\+\w* )"
# A line that names readers, and its continuation lines, which are indented further.
CONDITION = re.compile(rf"^{OPTIONAL}?  (?:to|from) (?:.|\n{OPTIONAL}?   )*?\bif "
                       rf"(?P<condition>.*(?:\n{OPTIONAL}?   .*)*)", re.M)
# Either a test fails, or the compiler asks for the has() that guards an optional field.
IS_NEEDED = re.compile(r': test "|may be absent here')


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
        needed = "does not read" in done.stderr or "between them shows both" in done.stderr
        assert done.returncode == 1 and needed, \
            f"{name}: no test needs {statement}"


def conjuncts(policy, start, end):
    """The spans of the parts that `&&` joins outside brackets, or else of the whole condition."""
    spans = []
    first, depth = start, 0
    for sign in re.compile(r"[][()?]|&&|\|\|").finditer(policy, start, end):
        depth += (sign[0] in "([") - (sign[0] in ")]")
        if depth == 0 and sign[0] in ("||", "?"):
            return [(start, end)]
        if depth == 0 and sign[0] == "&&":
            last = re.compile(rf"\s*(\n{OPTIONAL} *)?$").search(policy, first, sign.start()).start()
            spans.append((first, last))
            first = sign.end() + 1
    return [*spans, (first, end)]


def weakened(policy):
    """For each conjunct: its reader with » before it, and the policy without it."""
    lines = list(CONDITION.finditer(policy))
    code = re.sub(r'".*"|// .*', "", policy)
    assert len(lines) == len(re.findall(r"\bif\b", code)), f"CONDITION misses an `if` in {policy}"
    for line in lines:
        # The compiler refuses a condition for `anyone` that does not mention the reader.
        true = "who == who" if "anyone as who" in line[0] else "true"
        for start, end in conjuncts(policy, *line.span("condition")):
            marked = policy[line.start():start] + "»" + policy[start:line.end()]
            reader = " ".join(re.sub(OPTIONAL, "", marked).split())
            yield reader, policy[:start] + true + policy[end:]


def further_tests(path):
    further = FURTHER_TESTS / f"{path.name}.test"
    return "\n" + read(further) if further.exists() else ""


def untested_conjuncts(path):
    """Those that no test needs."""
    contract, policy = read(path.with_suffix(".rules")), read(path) + further_tests(path)
    done = run_tests(contract, policy)
    assert done.returncode == 0, f"{path.name}: {done.stderr}"
    found, needed = set(), set()
    for reader, mutant in weakened(policy):
        done = run_tests(contract, mutant)
        found.add(reader)
        if done.returncode != 0:
            assert IS_NEEDED.search(done.stderr), f"{path.name}: {reader}: {done.stderr}"
            needed.add(reader)
    return found - needed


def check_conditions():
    untested = {f"{path.stem}\t{reader}" for path in CONTRACTS.glob("*.access")
                for reader in untested_conjuncts(path)}
    equivalent = {row for row in read(EQUIVALENT_CONDITIONS).splitlines()
                  if row and not row.startswith("#")}
    assert untested <= equivalent, \
        "\n".join(["no test needs the conjunct at »:", *sorted(untested - equivalent)])
    assert equivalent <= untested, \
        "\n".join([f"remove from {EQUIVALENT_CONDITIONS}:", *sorted(equivalent - untested)])


def running_sums(contract: str) -> set[str]:
    """Its accounts, and the tables to which it adds or whose rows it sets to a sum."""
    code = re.sub(r'//(?!\+).*|"[^"\n]*"', "", contract.split('\ntest "')[0])
    accounts = re.findall(rf"^{OPTIONAL}?account (\w+)", code, re.M)
    added_to = re.findall(r"\badd\s[^{}]*?\sto (\w+)", code)
    summed = re.findall(r"\bset (\w+)\[[^=]*= \{[^}]*\w: \w+\.\w+ [+-] ", code)
    tables = re.findall(rf"^{OPTIONAL}?table (\w+)", code, re.M)
    return {*accounts, *set(added_to + summed).intersection(tables)}


def opened_by(policy: str) -> set[str]:
    """The tables and accounts in its `allow` statements."""
    text = re.sub(OPTIONAL, "", policy)
    opened, kind = set(), ""
    for data in re.findall(r"^allow .*\n  on ((?:.|\n   )*)", text, re.M):
        for *keyword, name in (item.split() for item in data.split(",")):
            kind = keyword[0] if keyword else kind
            if kind in ("table", "account"):
                opened.add(name)
    return opened


def check_page_warns(page: Path, sums: list[str]) -> None:
    section = read(page).partition(f"## {SUMS_SECTION}\n")[2].partition("\n##")[0]
    for name in sums:
        assert f"`{name}`" in section, f'{page.name} lacks {name} under "{SUMS_SECTION}"'


def check_sums() -> None:
    opened = {(path.stem, name) for path in CONTRACTS.glob("*.access")
              for name in opened_by(read(path)) & running_sums(read(path.with_suffix(".rules")))}
    rows = [row.split("\t") for row in read(OPENED_SUMS).splitlines() if not row.startswith("#")]
    reviewed = {(contract, name) for contracts, names, _steps in rows
                for contract in contracts.split() for name in names.split()}
    assert opened == reviewed, (f"{OPENED_SUMS} lacks {sorted(opened - reviewed)}, "
                                f"and has too many: {sorted(reviewed - opened)}")
    for _contracts, names, steps in rows:
        if SUMS_SECTION in steps:
            for page in re.findall(r"[\w./-]+\.md", steps):
                check_page_warns(REFERENCES / page, names.split())


def mandate_definitions(name):
    return re.findall(r"^define (?:root|runs|lapsed|in_force)\(.*\n(?:  .*\n)*", read(name), re.M)


def main():
    check_sums()
    paths = [*sorted(CONTRACTS.glob("*.rules")), CONTRACTS / "released/0.2/care.rules"]
    for path in paths:
        policy = path.with_suffix(".access")
        further = further_tests(policy) if path.parent == CONTRACTS else ""
        check_policy(path, read(path), read(policy) + further)
        size = path.stat().st_size + policy.stat().st_size + SETTINGS_BYTES
        assert size <= DEPLOYMENT_BYTES_MAX, \
            f"{path.name} with its policy is {size - DEPLOYMENT_BYTES_MAX} bytes too large"
    check_conditions()
    guide = read(ROOT / "docs/how-to/govern/create-a-contract.md")
    check_policy("the guide", read("tax.rules"), re.search(r"```access\n(.*?)```", guide, re.S)[1])
    assert len(mandate_definitions("care.rules")) == 4
    for name in "care-recovery.rules", "care-office.access", "documents.access":
        assert mandate_definitions(name) == mandate_definitions("care.rules"), \
            f"{name} and care.rules differ on when a mandate is in force"
    print(f"contracts_policies: {len(paths)} policies pass")


if __name__ == "__main__":
    main()
