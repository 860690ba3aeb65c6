"""Finds and runs the programs of a build, which may be that of an earlier release."""
import os
import re
import shutil
import subprocess
from collections.abc import Sequence

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))


class Failure(Exception):
    """Something a person must read; ends the program with code 1."""


def run(command: Sequence[str]) -> str:
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0:
        raise Failure(f"{' '.join(command[:4])}...: {(done.stderr or done.stdout).strip()}")
    return done.stdout


def binary(build: str, name: str) -> str:
    folder = {"concordat": "cli", "concordatd": "server", "concordat-gateway": "gateway"}[name]
    for path in (os.path.join(build, folder, name), shutil.which(name) or ""):
        if path and os.access(path, os.X_OK):
            return os.path.abspath(path)
    raise Failure(f"{name} is not built in {build}; run `meson setup {build} && ninja -C {build}`")


def knows_levels(cli: str) -> bool:
    """The first release does not: it founds at level 1, and refuses a description that says so."""
    return "--level" in run([cli, "genesis", "new", "--help"])


def default_level(cli: str) -> int:
    """The level at which this command founds a ledger unless it is told otherwise."""
    options = run([cli, "genesis", "new", "--help"])
    stated = re.search(r"--level N\s.*?default:?\s+(\d+)", options, re.S)
    if "--level" in options and not stated:
        raise Failure("`concordat genesis new --help` names no default level; pass --level")
    return int(stated.group(1)) if stated else 1
