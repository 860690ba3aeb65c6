"""The commit at which each part of the full tier last passed.

That tier takes hours, so it runs in parts and on different days. The record shows which part is the
most overdue. It is a file of the repository, which whoever ran a part commits.
"""
import subprocess
from pathlib import Path

from builds import ROOT, say
from results import Result

RECORD = "tests/last_passed.txt"
HEADING = ("# The commit at which each part of the full tier last passed. "
           "`tests/run --full` updates it.\n")


def git(*arguments: str) -> str | None:
    """None if git fails, as it does outside a repository."""
    done = subprocess.run(["git", "-C", ROOT, *arguments], capture_output=True, text=True)
    return done.stdout.strip() if done.returncode == 0 else None


def tested_commit() -> str | None:
    """HEAD, unless the tree differs from it in more than the record."""
    if git("status", "--porcelain", "--", ".", f":!{RECORD}") != "":
        return None
    return git("rev-parse", "--short=8", "HEAD")


def read() -> dict[str, str]:
    lines = Path(ROOT, RECORD).read_text(encoding="utf-8").splitlines()
    return dict(line.split() for line in lines if not line.startswith("#"))


def write(commits: dict[str, str]) -> None:
    lines = [f"{part:12}{commit}\n" for part, commit in commits.items()]
    Path(ROOT, RECORD).write_text(HEADING + "".join(lines), encoding="utf-8")


def update(commit: str | None, parts: list[str], results: list[Result]) -> None:
    """`commit` is tested_commit() from before the run, and `parts` are those that ran whole."""
    commits = read()
    for part in parts:
        # A result without a part is that of a build or of meson, on which every part depends.
        own = [result for result in results if result.part in (part, None)]
        if not own or not all(result.is_accepted(strict=True) for result in own):
            continue
        if commit and commit == tested_commit():
            commits[part] = commit
        else:
            say(f"== {part} passed, but is not recorded: the files differ from the commit")
    write(commits)
    say(f"== the full tier last passed at these commits ({RECORD})")
    for part, passed_at in commits.items():
        say(f"{part:12}{passed_at}  {git('rev-list', '--count', f'{passed_at}..HEAD') or '?'} "
            "commits ago")
