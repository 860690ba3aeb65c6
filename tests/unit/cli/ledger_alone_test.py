"""The command of the ledger alone: it links no application, and says which build has one.

usage: ledger_alone_test.py CONCORDAT CONCORDAT_ALONE
"""
import re
import subprocess
import sys
from pathlib import Path

FULL, ALONE = sys.argv[1:3]
CONTRACT = Path(__file__).parents[3] / "contracts/transfer.rules"
ELSEWHERE = "belongs to the applications, and this is a build of the ledger alone"


def run(*line):
    return subprocess.run(line, capture_output=True, text=True, check=False)


def commands(program):
    listing = run(program, "help", "all").stdout.split("\noptions of all commands")[0]
    return re.findall(r"^  (\S+(?: \S+)*)  ", listing, re.M)


def check_is_refused(name, *line):
    done = run(ALONE, *line)
    assert (done.returncode, done.stdout) == (2, ""), (line, done)
    assert f"`{name}` {ELSEWHERE}" in done.stderr, (line, done.stderr)


def main():
    everything, kept = commands(FULL), commands(ALONE)
    assert kept == [name for name in everything if name in kept], "the order is the same"
    assert {"status", "submit", "founding join", "contract deploy", "row list"} <= set(kept)
    left_out = [name for name in everything if name not in kept]
    assert {"bank export", "care apply", "retention run"} <= set(left_out)
    for name in left_out:
        check_is_refused(name, *name.split())
    check_is_refused("care new", "help", "care", "new")
    check_is_refused("community import readings", "community", "import", "readings", "--help")
    check_is_refused("contract show --text", "contract", "show", CONTRACT, "--text")
    assert run(ALONE, "contract", "show", CONTRACT).returncode == 0

    overview = run(ALONE, "help").stdout
    assert "\n  party " in overview and "\n  bank " not in overview, overview
    assert "invite" not in run(ALONE, "completion", "--next", "party", "").stdout

    libraries = run("readelf", "--dynamic", ALONE).stdout
    assert "libsodium" in libraries, libraries
    assert not re.search("sqlite|libzip|expat|qrencode|utf8proc", libraries), libraries


if __name__ == "__main__":
    main()
