#!/usr/bin/env python3
"""Runs a copy of the test runner, with real meson and ninja, on a project of a few small tests."""
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
FILES = {
    "meson.build": """project('toy', 'c')
sh = find_program('sh')
test('small', executable('small', 'small.c'), suite: 'unit')
test('long', executable('long', 'long.c'), suite: 'sim')
test('new', sh, args: ['-c', 'true'], suite: 'integration', is_parallel: false)
test('data', sh, args: ['-c', 'echo SKIP: no data; exit 77'], suite: 'vectors')
test('varies', sh, args: files('varies.sh'), suite: 'integration')
""",
    "meson_options.txt": "option('tests', type: 'boolean')\noption('quick', type: 'boolean')\n",
    "small.c": "int main(void) { return 0; }\n",
    "long.c": "int main(void) { return 0; }\n",
    "varies.sh": "echo 'SKIP: the proxy: no nginx' >&2\n",
    ".gitignore": "build*\ndetached\n__pycache__\n",
    "tests/last_passed.txt": "node 0000000\n",
    "tests/platforms/run": "#!/bin/sh\necho fresh root\n",
}
LISTS = """
STAGES = {"plain": STAGES["plain"],
          "asan": Stage("build-asan", "cc", (), ("unit", "sim", "sanitized"),
                        ("unit", "sanitized"), ("integration",))}
QUICK, FULL_ONLY, DECLARED_SKIPS = ["varies"], ["lo*"], [("data", "no data")]
NODES_UNDER_ASAN, SLOW_UNDER_ASAN, DATED, DATED_FOLDERS = [], [], [], []
PARTS = {"node": ["."], "apps": ["apps", "tests"], "sanitizers": []}
"""


def expect(root, arguments, code, last, *words):
    done = subprocess.run([sys.executable, "-B", root / "tests/run.py", *arguments.split()],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == code and done.stdout.endswith(last + "\n") and all(
        word in done.stdout for word in words), f"{arguments}: {done.returncode}\n{done.stdout}"
    print(f"ok: tests/run {arguments}")
    return done.stdout


def append(path, text):
    path.write_text(path.read_text() + text)


def tiers_and_skips(root):
    expect(root, "", 0, "1 passed, 0 failed, 1 skipped", "slowest tests", " s  plain: small",
           "SKIPPED plain: varies (in part): the proxy: no nginx")
    assert (root / "build/small").exists() and not (root / "build-test").exists()
    expect(root, "--ci", 1, "2 passed, 1 failed, 1 skipped", "SKIPPED plain: data: no data",
           "FAILED plain: varies (skip not declared", "| the proxy: no nginx", "asan: small")
    assert not list(root.glob("build*/long")), "only what a tier needs is built"
    expect(root, "--full --without-ci", 0, "4 passed, 0 failed, 0 skipped", "plain: long",
           "plain: small", "asan: long", "platforms | fresh root")
    output = expect(root, "--full small long", 0, "4 passed, 0 failed, 0 skipped")
    first, _, rest = output.partition("0 of 1 tests failed")
    assert "small" in first and "long" not in first and "long" in rest, output
    assert len(expect(root, "--full --list", 0, "platforms").splitlines()) == 8
    expect(root, "--stages asan --suites integration --list", 0, "varies", "new")
    expect(root, "small smal", 2, "", "no selected test matches 'smal'")
    for script, shown in (("exit 77", "no reason given"),
                          ("echo SKIP: no data", "no data"),  # declared for another test
                          ("echo '[  SKIPPED ] a_case'", "[  SKIPPED ] a_case"),
                          ("echo wrong sum; exit 1", "wrong sum")):
        (root / "varies.sh").write_text(script)
        expect(root, "--ci --stages plain varies", 1, f"| {shown}\n0 passed, 1 failed, 0 skipped")


def slow_tests_run_once(root):
    append(root / "tests/runner/tiers.py",
           "SLOW_UNDER_ASAN, NODES_UNDER_ASAN = ['small'], ['nodes']\n")
    append(root / "meson.build", "test('nodes', sh, suite: ['integration', 'sanitized'])\n")
    assert expect(root, "--ci --list small nodes", 0, "nodes").split()[::3] == ["plain", "asan"]
    assert len(expect(root, "--full --list small nodes", 0, "small").splitlines()) == 4


def parts(root):
    """The test in apps/ leaves a detached process behind, after it has computed for a while."""
    (root / "apps").mkdir()
    (root / "apps/detach.sh").write_text(
        f"setsid -f {sys.executable} -c 'import os, time\nwhile time.process_time() < 0.5: pass\n"
        f"print(os.getpid(), flush=True); time.sleep(600)' >{root}/detached 2>&1\n"
        f"until [ -s {root}/detached ]; do sleep 0.1; done\n")
    append(root / "meson.build", "test('app', sh, args: files('apps/detach.sh'), suite: 'sim')\n")
    listed = [line for part in ("node", "apps", "sanitizers")
              for line in expect(root, f"--ci --list --part {part}", 0, "").splitlines()]
    assert sorted(listed) == sorted(expect(root, "--ci --list", 0, "").splitlines()), listed
    output = expect(root, "--ci --part apps", 0, "1 passed, 0 failed, 0 skipped", "apps: 1 tests")
    assert float(re.search(r"([\d.]+) s +[\d.]+ s  plain: app", output)[1]) >= 0.5, output
    assert not pathlib.Path("/proc", (root / "detached").read_text().strip()).exists()


def commit_all(root):
    git = ["git", "-C", root, "-c", "user.name=test", "-c", "user.email=test@localhost",
           "-c", "commit.gpgsign=false"]
    for arguments in (["init", "-q"], ["add", "."], ["commit", "-qm", "test"]):
        subprocess.run([*git, *arguments], check=True, capture_output=True)
    return subprocess.check_output([*git, "rev-parse", "--short=8", "HEAD"], text=True).strip()


def changed_files(root):
    def selected(arguments):
        return expect(root, f"--list {arguments}", 0, "").split()[2::3]

    append(root / "tests/runner/changes.py", "RULES.insert(0, ('apps/*', ['apps', 'new']))\n")
    commit_all(root)
    expect(root, "--changed", 2, "", "no file has changed")
    expect(root, "--changed nowhere", 2, "", "git cannot compare with 'nowhere'")
    (root / "apps/untracked").touch()
    assert sorted(selected("--changed")) == ["app", "new"]
    commit_all(root)
    assert sorted(selected("--changed HEAD~1")) == ["app", "new"]
    append(root / "small.c", "/* No rule knows this file. */\n")
    assert sorted(selected("--changed")) == ["app", "data", "new", "nodes", "small", "varies"]


def record_of_passes(root):
    """Only a whole part that passes on a commit's own files is recorded."""
    def recorded():
        return (root / "tests/last_passed.txt").read_text().split("\n", 1)[1].split()

    (root / "varies.sh").write_text("exit 1")
    expect(root, "--full --part apps", 0, "0 skipped", "apps passed, but is not recorded")
    commit = commit_all(root)
    expect(root, "--full --part apps app", 0, "0 skipped")
    assert recorded() == ["node", "0000000"]
    expect(root, "--full --stages plain", 1, "1 skipped", f"{commit}  0 commits ago")
    assert recorded() == ["node", "0000000", "apps", commit]


def other_dates(root):
    (root / "tests/faulty").mkdir()
    shutil.copy(HERE.parent / "faulty/clock.c", root / "tests/faulty")
    (root / "tests/faulty/meson.build").write_text(
        "shared_module('wrong_clock', 'clock.c', name_prefix: '', c_args: '-D_GNU_SOURCE')\n")
    append(root / "meson.build", "subdir('tests/faulty')\n")
    append(root / "tests/runner/tiers.py", "DATED, FIXED_DATE = ['varies'], '2025-03-04'\n")
    (root / "varies.sh").write_text("date -u +%FT%H; exit 1")
    expect(root, "--ci varies", 1, "| 2025-03-04T12\n0 passed, 1 failed, 0 skipped")
    expect(root, "--date 2024-02-29", 1, "| 2024-02-29T12\n0 passed, 1 failed, 0 skipped",
           "FAILED plain@2024-02-29: varies")
    expect(root, "--date 2023-02-29", 2, "", "'2023-02-29' is not a day")
    expiry = int(time.time()) + 450 * 86400
    (root / "varies.sh").write_text(f"[ $(date +%s) -lt {expiry} ]")
    expect(root, "--full --stages plain varies new", 1, "2 passed, 1 failed, 0 skipped",
           "FAILED plain@")


def broken_projects(root):
    (root / "small.c").write_text("int main(void) { int spare; return 0; }\n")
    expect(root, "small", 0, "1 passed, 0 failed, 0 skipped")
    for _ in range(2):  # the second run has no reason of its own to compile the file
        output = expect(root, "--ci --stages plain", 1, "0 passed, 1 failed, 0 skipped")
        assert "-Wunused-variable" in output.partition("FAILED plain: build")[2], output
    append(root / "tests/runner/tiers.py", "QUICK += ['vareis']\ndel PARTS['apps']\n")
    append(root / "meson.build", "test('lost', sh, suite: 'uint', timeout: 0)\n")
    expect(root, "", 1, "0 passed, 1 failed, 0 skipped", "'vareis', which matches no test",
           "no stage runs the test 'lost'", "no part of CI runs the test 'app'",
           "the test 'lost' has no timeout")


def main():
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        shutil.copytree(HERE, root / "tests/runner", symlinks=True,
                        ignore=shutil.ignore_patterns("__pycache__"))
        shutil.copy(HERE.parent / "run.py", root / "tests")
        append(root / "tests/runner/tiers.py", LISTS)
        for name, text in FILES.items():
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).write_text(text)
        (root / "tests/platforms/run").chmod(0o755)
        tiers_and_skips(root)
        slow_tests_run_once(root)
        parts(root)
        changed_files(root)
        record_of_passes(root)
        other_dates(root)
        broken_projects(root)


if __name__ == "__main__":
    main()
