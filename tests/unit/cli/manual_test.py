#!/usr/bin/env python3
"""The manual pages say all that --help says and are well made; aliases work.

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
    overview = say(concordat, "--help")
    commands = re.findall(r"^  ([a-z][a-z-]*(?: [a-z-]+)?)  +\S", overview, re.M)
    check("the overview begins with a title",
          re.search(r"\n\n[a-z].*:\n  found keys ", overview) is not None, True)
    check("there are commands", len(commands) > 50, True)
    for command in commands:
        said = say(concordat, *command.split(), "--help")
        check(f"help {command}", say(concordat, "help", *command.split()), said)
        line = re.search(rf"^  {command}  .*", overview, re.M).group(0)
        check(f"the summary of {command} fits in 80 columns", line[80:], "")
        page = read(f"{folder}/man1/concordat-{command.replace(' ', '-')}.1")
        words = re.findall(r"^  (--.*?)(?:  |$)", said, re.M)
        examples = said.partition("\nexamples:\n")[2]
        words += [" ".join(line.split()) for line in examples.splitlines()]
        for word in words:
            check(f"'{word}' is in the page of {command}", word in page, True)


def check_aliases(concordat):
    """An alias is the same command or option as the original name, and the help shows it."""
    def error(words):
        return subprocess.run([concordat, *words.split()], capture_output=True, text=True).stderr

    for alias, name in (("ca add", "authority add"), ("ca end", "authority end"),
                        ("ca list", "authority list"), ("keygen ca", "keygen authority"),
                        ("access-log", "looks")):
        said = say(concordat, *name.split(), "--help")
        check(f"{alias} --help", say(concordat, *alias.split(), "--help"), said)
        check(f"help {alias}", say(concordat, "help", *alias.split()), said)
        check(f"the help shows {alias}", f"`concordat {alias}`" in said, True)
        check(f"the overview shows {alias}", f"(alias: {alias})" in say(concordat, "help"), True)
    check("ca alone lists its commands", "concordat ca list" in error("ca"), True)
    for command, alias, name in (("propose contract", "--backtest", "--trial"),
                                 ("proposal show", "--backtest", "--trial"),
                                 ("proposal show", "--no-backtest", "--no-trial"),
                                 ("institution add", "--ca", "--authority")):
        check(f"{command} {alias}", error(f"{command} {alias} 1 {name} 1"),
              f"concordat: {name} is given too often\n")
        check(f"the help shows {alias}",
              f"(alias: {alias})" in say(concordat, "help", *command.split()), True)
    check("a test ledger is no backtest", "unknown option" in error("found keys --backtest"), True)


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
    check_aliases(concordat)
    check("the default level, as deploy/lab of release 0.2 parses it",
          re.findall(r"--level N\s.*?default (\d+)", say(concordat, "help", "genesis", "create")),
          ["3"])
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
