#!/usr/bin/env python3
"""Runs a command, and every process that it starts, with the wall clock set to another date."""
import argparse
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from datetime import date, datetime, timedelta, timezone
from pathlib import Path

LIBRARY = "tests/faulty/wrong_clock.so"  # in the build directory
HELP = "a day (2028-02-29, at noon UTC) or a time in UTC (2027-12-31T22:59)"


def start_time(text: str) -> datetime:
    try:
        start = datetime.fromisoformat(text if ":" in text else f"{text}T12:00")
    except ValueError:
        raise argparse.ArgumentTypeError(f"'{text}' is not {HELP}") from None
    return start if start.tzinfo else start.replace(tzinfo=timezone.utc)


def months_after(day: date, months: int) -> date:
    """Days that the month lacks carry over to the next one, as in date(1)."""
    year, month = divmod(12 * day.year + day.month - 1 + months, 12)
    return date(year, month + 1, 1) + timedelta(days=day.day - 1)


def write_wrapper(path: Path, program: str, variables: dict[str, str]) -> None:
    words = ["/usr/bin/env", *(f"{name}={value}" for name, value in variables.items()), program]
    path.write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n', encoding="utf-8")
    path.chmod(0o755)


def prepended(name: str, value: object) -> str:
    return f"{value}:{os.environ[name]}" if os.environ.get(name) else str(value)


def environment(build: Path, start: datetime, wrappers: Path) -> dict[str, str]:
    real_now = int(time.time()) - int(os.environ.get("CLOCK_OFFSET", "0"))
    clock = {"LD_PRELOAD": str(build / LIBRARY),
             "CLOCK_OFFSET": str(int(start.timestamp()) - real_now)}
    # Gateway jobs do not inherit these variables.
    write_wrapper(wrappers / "desk", str(build / "cli/concordat"), clock)
    if npm := shutil.which("npm"):  # the registry's certificate is valid on the real date
        write_wrapper(wrappers / "npm", npm, {"CLOCK_OFFSET": "0"})
    return os.environ | clock | {
        "CONCORDAT_LAB_DESK": str(wrappers / "desk"),
        "PATH": prepended("PATH", wrappers),
        # A confined job may read this path, and its wrapper needs the library and the command.
        "LD_LIBRARY_PATH": prepended("LD_LIBRARY_PATH", build),
        "ASAN_OPTIONS": prepended("ASAN_OPTIONS", "verify_asan_link_order=0"),
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the build directory")
    parser.add_argument("date", type=start_time, help=HELP)
    parser.add_argument("program")
    parser.add_argument("arguments", nargs=argparse.REMAINDER)
    args = parser.parse_args()
    if not (args.build / LIBRARY).exists():  # the loader would only warn
        parser.error(f"the clock is not built; run `ninja -C {args.build} {LIBRARY}`")
    # Meson and terminals signal the whole process group. Wait until the command has cleaned up.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: None)
    with tempfile.TemporaryDirectory(prefix="concordat-date-") as wrappers:
        variables = environment(args.build.resolve(), args.date, Path(wrappers))
        code = subprocess.call([args.program, *args.arguments], env=variables)
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(main())
