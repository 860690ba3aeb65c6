"""The order of builds and tests.

Tests with real nodes mostly wait for elections, timers and disks. The later builds run beside them,
and then the tests of applications, the unit tests and those that only compute. Tests that measure
time run last, alone.
"""
import os
import time
from concurrent.futures import ThreadPoolExecutor

import tiers
from builds import ROOT, Build, execute
from results import Result

CORES = len(os.sched_getaffinity(0))
BUILD_NICENESS = 15
# group: tests at once, niceness, factor for meson's timeouts
GROUPS = {
    "unit": (CORES, 0, 6),
    "nodes": (CORES + 1, 0, 1),
    "dated": (CORES + 1, 0, 1),
    "compute": (CORES, 5, 10),
    "alone": (1, 0, 1),
}


def group_of(test: tiers.Test) -> str:
    if not test.parallel:
        return "alone"
    if tiers.is_dated(test):
        return "dated"
    if test.suites & {"integration", "sanitized"}:
        return "nodes"
    return "compute" if test.suites & {"tidy", "vectors", "sim"} else "unit"


def run_builds(builds: list[Build], results: list[Result]) -> None:
    """Appends to results as it goes, so that an interrupted run has a summary too."""
    builds = [build for build in builds if build.selected]

    def make(build: Build) -> bool:
        failure = build.compile(0 if build is builds[0] else BUILD_NICENESS)
        if failure:
            results.append(failure)
        return failure is None

    def run(build: Build, group: str) -> None:
        tests = [test for test in build.selected if group_of(test) == group]
        if built[build].result() and tests:
            results.extend(build.run(tests, group, *GROUPS[group]))

    background = ThreadPoolExecutor(1)
    built = {build: background.submit(make, build) for build in builds}
    computing = [background.submit(run, build, group)
                 for group in ("dated", "unit", "compute") for build in builds]
    for build in builds:
        run(build, "nodes")
    for job in computing:
        job.result()
    for build in builds:
        run(build, "alone")


def run_script(stage: str) -> Result:
    began = time.monotonic()
    code, output = execute([os.path.join(ROOT, tiers.SCRIPTS[stage])], stage)
    status = {0: "OK", 77: "SKIP"}.get(code, f"exit {code}")
    return Result(stage, stage, status, output, time.monotonic() - began, part=stage)
