"""The results of a test run, and the summary that ends it."""
import re
from dataclasses import dataclass

import tiers

LAST_LINES = 15  # of a failed test's output, repeated in the summary
SLOWEST = 20
SKIP_LINE = re.compile(r"^[ \t]*SKIP\b:?[ \t]*(.*)$", re.M)
# How cmocka, TAP (node --test) and unittest report a skipped case.
FRAMEWORK_SKIP = re.compile(r"^(?:\[  SKIPPED \] \w+|[ \t]*ok .*# SKIP.*|OK \(skipped=.*)$", re.M)


@dataclass(frozen=True)
class Result:
    stage: str
    name: str
    status: str  # OK, SKIP, or the kind of failure
    output: str = ""
    seconds: float = 0.0
    cpu_seconds: float = 0.0
    part: str | None = None
    shown_lines: int = LAST_LINES

    @property
    def failed(self) -> bool:
        return self.status not in ("OK", "EXPECTEDFAIL", "SKIP")

    def skips(self) -> list[str]:
        """What the test did not run, and why."""
        found = SKIP_LINE.findall(self.output) or FRAMEWORK_SKIP.findall(self.output)
        if not found and self.status == "SKIP":
            return self.output.strip().splitlines()[-1:] or ["no reason given"]
        return list(dict.fromkeys(found))

    def undeclared_skips(self) -> list[str]:
        return [skip for skip in self.skips() if not tiers.is_declared(self.name, skip)]

    def is_accepted(self, strict: bool) -> bool:
        return not self.failed and not (strict and self.undeclared_skips())


def print_times(results: list[Result]) -> None:
    """A run fills the cores, so CPU time says what to shorten. The rest of a test is waiting."""
    if not results:
        return
    print("== slowest tests, by CPU time and elapsed time")
    for result in sorted(results, key=lambda r: -r.cpu_seconds)[:SLOWEST]:
        print(f"{result.cpu_seconds:7.1f} s {result.seconds:7.1f} s  {result.stage}: {result.name}")
    print("== CPU time of the tests, by part")
    for part in tiers.PARTS:
        if times := [result.cpu_seconds for result in results if result.part == part]:
            print(f"{sum(times) / 60:7.1f} minutes  {part}: {len(times)} tests")


def summarize(results: list[Result], strict: bool) -> int:
    """Prints the summary and returns the exit code. Each test counts once: one that left out a part
    counts as skipped, and as failed if strict is set and the skip is not declared."""
    print_times([result for result in results if result.seconds])
    failures = []
    passed = skipped = 0
    for result in results:
        title, skips = f"{result.stage}: {result.name}", result.skips()
        for skip in skips:
            print(f"SKIPPED {title}{'' if result.status == 'SKIP' else ' (in part)'}: {skip}")
        if result.failed:
            failures.append((f"{title} ({result.status})",
                             result.output.strip().splitlines()[-result.shown_lines:]))
        elif not result.is_accepted(strict):
            failures.append((f"{title} (skip not declared in tests/runner/tiers.py)",
                             result.undeclared_skips()))
        elif skips:
            skipped += 1
        else:
            passed += 1
    for title, lines in failures:
        print(f"FAILED {title}", *lines, sep="\n    | ")
    print(f"{passed} passed, {len(failures)} failed, {skipped} skipped", flush=True)
    return 1 if failures or all(result.status == "SKIP" for result in results) else 0
