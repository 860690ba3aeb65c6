"""The errors that the operator reads, and the programs whose failures become such errors."""
import subprocess
from typing import Any

EXIT_FAILED, EXIT_USAGE, EXIT_WAITING = 1, 2, 3


class Failure(Exception):
    """`section` names the part of the settings that a program has refused."""

    def __init__(self, text: str, code: int = EXIT_FAILED, section: str = "") -> None:
        super().__init__(text)
        self.code = code
        self.section = section


def attempt(*command: object, **options: Any) -> "subprocess.CompletedProcess[str]":
    words = [str(word) for word in command]
    if "input" not in options:
        options["stdin"] = subprocess.DEVNULL
    try:
        return subprocess.run(words, capture_output=True, encoding="utf-8", errors="replace",
                              check=False, **options)
    except FileNotFoundError:
        raise Failure(f"{words[0]} is not installed; install its package") from None


def run(*command: object, **options: Any) -> str:
    done = attempt(*command, **options)
    if done.returncode != 0:
        raise Failure(f"`{' '.join(map(str, command[:3]))}` failed: "
                      f"{(done.stderr or done.stdout).strip()}")
    return done.stdout
