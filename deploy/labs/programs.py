"""Finds and runs the programs of a build."""
import os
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
