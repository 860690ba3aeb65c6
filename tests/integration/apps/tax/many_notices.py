"""Notices that several processes render are those of one, and a lost worker fails the command."""
import hashlib
import os
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import harness
from harness import check, equal

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "bench"))
import tax_roll  # noqa: E402

ROWS = 60  # enough for workers, and for two groups of synced files
CORES = os.sched_getaffinity(0)


def start(office: Any, name: str, cores: set[int], archive: str = "") -> "subprocess.Popen[str]":
    out = office.folder / name
    out.mkdir(exist_ok=True)
    directory = office.folder / f"{archive or name}.archive"
    if not directory.exists():
        office.run("directory", "store", tax_roll.CONTRACT, office.folder / "people.csv",
                   "--directory", directory)
    return subprocess.Popen(
        [office.bench.cli, "letter", "write", "tax-notice", tax_roll.CONTRACT,
         "--json", "--lang=en", f"--date={office.new_year}", "--pdf=all.pdf", "--html=all.html",
         "--out=each", f"--directory={directory}",
         f"--profile={office.bench.role(tax_roll.OFFICE)}"],
        cwd=out, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        preexec_fn=lambda: os.sched_setaffinity(0, cores))


def written(office: Any, name: str, cores: set[int], archive: str = "") -> dict[str, str]:
    command = start(office, name, cores, archive)
    _, said = command.communicate(timeout=600)
    equal(command.returncode, 0, f"the notices are written as '{name}': {said}")
    out = office.folder / name
    return {str(path.relative_to(out)): hashlib.sha256(path.read_bytes()).hexdigest()
            for path in out.rglob("*") if path.is_file()}


def archived(office: Any, name: str) -> set[str]:
    return {hashlib.sha256(path.read_bytes()).hexdigest()
            for path in (office.folder / f"{name}.archive").rglob("notice-*.pdf")}


def kill_a_worker(command: "subprocess.Popen[str]") -> None:
    """The first is that of the print file, which is needed last."""
    children = Path(f"/proc/{command.pid}/task/{command.pid}/children")
    while not (workers := children.read_text("ascii").split()):
        assert command.poll() is None, "the command has started no worker"
        time.sleep(0.002)
    os.kill(int(workers[0]), signal.SIGKILL)


def scenario(bench: Any, _args: Any) -> None:
    if len(CORES) < 2:
        raise harness.Skip("one core starts no workers")
    bench.up(3, 3000)
    office = tax_roll.Office(bench, ROWS)
    office.deploy()
    office.write_lists()
    office.assess()
    alone = written(office, "alone", {min(CORES)})
    equal(len(alone), ROWS + 2, "one core writes each notice, the print file and the HTML file")
    equal(written(office, "together", CORES), alone, "all cores write the same bytes")
    each = {digest for name, digest in alone.items() if name.startswith("each/")}
    equal(archived(office, "together"), each, "and archive them")

    command = start(office, "lost", CORES)
    kill_a_worker(command)
    _, said = command.communicate(timeout=600)
    check(command.returncode > 0 and "renders PDF files has ended early" in said,
          f"a killed worker fails the command: {said}")
    check(not (office.folder / "lost/all.pdf").exists(), "without a print file")
    equal(written(office, "lost", CORES), alone, "the next run reprints the same")

    (office.folder / "blocked/each" / f"notice-{office.bills[2].id}.pdf").mkdir(parents=True)
    command = start(office, "blocked", CORES)
    _, said = command.communicate(timeout=600)
    check(command.returncode > 0 and "cannot write" in said, f"a blocked file fails it: {said}")
    check(f"documents issued before the failure: {len(archived(office, 'blocked'))};" in said,
          f"and it says what it has issued: {said}")


if __name__ == "__main__":
    harness.main(scenario)
