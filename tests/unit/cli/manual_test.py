#!/usr/bin/env python3
"""The manual pages say all that --help says and are well made.

usage: manual_test.py CONCORDAT CONCORDATD CONCORDAT_VERIFY
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../..")
PAGES = os.path.join(ROOT, "docs", "man", "pages.py")
failures = []


def check(what, got, expected):
    if got != expected:
        failures.append(what)
        print(f"{what}: got {got!r}, expected {expected!r}")


def say(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def read(page):
    """A page as a person reads it, in one line, without bold letters."""
    text = say("mandoc", "-Tascii", "-Owidth=1000", page)
    return " ".join(re.sub(".\b", "", text).split())


def check_commands(concordat, folder):
    """Each command of the overview has its page, with each of its options and examples."""
    overview = say(concordat, "help", "all")
    commands = re.findall(r"^  ([a-z][a-z-]*(?: [a-z-]+){0,2})  +\S", overview, re.M)
    check("the overview begins with a title",
          re.search(r"\n\n[a-z].*:\n  submit ", overview) is not None, True)
    check("there are commands", len(commands) > 50, True)
    for command in commands:
        said = say(concordat, *command.split(), "--help")
        check(f"help {command}", say(concordat, "help", *command.split()), said)
        line = re.search(rf"^  {command}  .*", overview, re.M).group(0)
        check(f"the summary of {command} fits in 90 columns", line[90:], "")
        page = read(f"{folder}/man1/concordat-{command.replace(' ', '-')}.1")
        words = re.findall(r"^  (--.*?)(?:  |$)", said, re.M)
        examples = said.partition("\nexamples:\n")[2]
        words += [" ".join(line.split()) for line in examples.splitlines()]
        for word in words:
            check(f"'{word}' is in the page of {command}", word in page, True)


def main():
    concordat = sys.argv[1]
    if shutil.which("mandoc") is None:
        print("SKIP: there is no mandoc here; deploy/setup installs it")
        return 77
    with tempfile.TemporaryDirectory() as folder:
        say(sys.executable, PAGES, "--version", "1.2.3", "--out", folder, *sys.argv[1:])
        pages = [os.path.join(path, name) for path, _, names in os.walk(folder) for name in names]
        run = subprocess.run(["mandoc", "-Tlint", *pages], capture_output=True, text=True)
        check("mandoc -Tlint", (run.returncode, run.stdout + run.stderr), (0, ""))
        check_commands(concordat, folder)
        for page, word in (("man8/concordatd.8", "--check"),
                           ("man8/concordat-gateway.8", "--check"),
                           ("man5/concordat-gateway.yaml.5", "stall_s (default: 120)"),
                           ("man1/concordat-verify.1", "--policy"),
                           ("man5/concordat-node.yaml.5", "election_timeout_ms (default: 1000)"),
                           ("man1/concordat.1", "CONCORDAT_PROFILE")):
            check(f"'{word}' is in {page}", word in read(os.path.join(folder, page)), True)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
