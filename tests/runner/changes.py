"""Which tests a change is likely to affect. This is for daily work; CI runs every test."""
import argparse
import subprocess
from fnmatch import fnmatchcase

import tiers
from builds import ROOT

# The lists below select tests by name or by folder.
ALWAYS = ["tidy", "lint"]
APPLICATIONS = ["tests/unit/apps*", "tests/integration/apps*", "tests/office", "tests/pages",
                "cli_*", "docs_reference", "personal_data", "legal_holds", "gateway_jobs"]
PAGES = ["tests/pages"]
# The first pattern that matches a changed file decides. A file that matches none selects all tests.
RULES = [
    ("*.md", ["docs_*", "guide_*", "tutorial_*", "client_docs", "contract_tutorial", "founding"]),
    ("pages/*", PAGES),
    ("contracts/*.ui.json", PAGES),
    ("contracts/*", [*APPLICATIONS, "contracts_*", "rules_*", "ledger_replay", "templates",
                     "policy_*"]),
    ("apps/*", APPLICATIONS),
    ("clients/python/*", ["tests/clients*", "tests/integration/clients",
                          "tests/integration/apps/city", "mail_*"]),
    ("clients/typescript/*", ["tests/clients", *PAGES, "stubs", "client_docs"]),
    ("gateway/*", ["tests/unit/gateway*", "tests/integration/clients", "tests/clients", *PAGES,
                   "systemd_gateway", "public_checks", "secret_ballot"]),
    ("tests/runner/*", ["runner_selftest"]),
    ("tests/run.py", ["runner_selftest"]),
    ("tests/tidy/*", ["tests/tidy"]),
    ("tests/sim/*", ["tests/sim*"]),
    ("tests/pages/unit/*", ["pages_unit"]),
    ("tests/pages/*", PAGES),
    ("tests/clients/*", ["tests/clients*"]),
    ("tests/office/*", ["tests/office"]),
    ("tests/vectors/*", ["tests/vectors", "rules_reference", "tests/office"]),
    ("tests/unit/*", ["tests/unit*", "tests/sim*", "tests/vectors"]),  # they share helpers
]


def changed_files(commit: str) -> list[str]:
    """Those that differ from the commit, including uncommitted and untracked ones."""
    names = []
    for command in (["diff", "-z", "--name-only", "--no-renames", commit, "--"],
                    ["ls-files", "-z", "--others", "--exclude-standard"]):
        done = subprocess.run(["git", "-C", ROOT, *command], capture_output=True, text=True)
        if done.returncode != 0:
            reason = done.stderr.strip().partition("\n")[0]
            raise argparse.ArgumentTypeError(f"git cannot compare with '{commit}': {reason}")
        names += filter(None, done.stdout.split("\0"))
    return names


def affects(path: str, test: tiers.Test) -> bool:
    if tiers.matches(test.name, ALWAYS):
        return True
    if path.startswith("tests/integration/"):  # helpers that tests share are in tests/lib
        return test.folder.startswith(path.rpartition("/")[0]) or path.startswith(test.folder + "/")
    if path.startswith("tests/unit/") and path.endswith(("_test.c", "_test.py")):
        return path.startswith(test.folder + "/")
    for pattern, selected in RULES:
        if fnmatchcase(path, pattern):
            return tiers.matches(test.name, selected) or tiers.matches(test.folder, selected)
    return True
