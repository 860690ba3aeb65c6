"""Runs the commands of a documentation page, in order, in one bash that stops at the first failure.

    ```sh                    is run; blocks in other languages, such as console, are not
    ```text output           each line must occur in the output of the last sh block; ... is a gap
    ```LANGUAGE file=NAME    is written to that file
    <!-- test: COMMAND -->   is run but not shown: what the reader does by hand, or a further check

A block that prints a warning fails, unless its output on the page shows one.
A hidden command finds the last sh block in $BLOCK, and its output in the file $OUTPUT.
"""
import contextlib
import os
import re
import shlex
import signal
import subprocess
import textwrap
from pathlib import Path

import harness

STEP = re.compile(r"^ *```([^\n]*)\n(.*?)^ *```$|<!-- test: (.*?) -->", re.M | re.S)
PRELUDE = r"""
set -eo pipefail
expect() {
    tr -s ' \n' ' ' <"$OUTPUT" | grep -cP -- "$1" >/dev/null || { echo "missing: $1"; false; }
}
no_warning() {
    ! grep '^concordat: warning: ' "$OUTPUT" || { echo "the page shows no warning here"; false; }
}
eventually() {
    local deadline=$((SECONDS + 60))
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $deadline ] || { "$@"; return; }
        sleep 0.2
    done
}
"""


def script(page, text):
    """The page as lines of shell."""
    steps = list(STEP.finditer(text))
    for step, following in zip(steps, [*steps[1:], None]):
        info, body = step[1], textwrap.dedent(step[2] or "")
        line = text.count("\n", 0, step.start()) + 1
        yield f"echo '--- {page}:{line}'"
        if info is None:
            yield step[3]
        elif info == "sh":
            yield f'BLOCK={shlex.quote(body)}; eval "$BLOCK" >"$OUTPUT" 2>&1; cat "$OUTPUT"'
            if not (following and following[1] == "text output" and "warning: " in following[2]):
                yield "no_warning"
        elif info == "text output":
            for wanted in body.splitlines():
                parts = " ".join(wanted.split()).split("...")
                yield "expect " + shlex.quote(".*".join(re.escape(p.strip()) for p in parts))
        elif " file=" in info:
            yield f"printf %s {shlex.quote(body)} >{info.partition(' file=')[2]}"


def run(bench, page, replace=(), setup="", seconds=600):
    """Runs docs/PAGE in bench.folder, with the built programs on PATH.

    replace holds pairs of a regular expression and its replacement, for the page's paths, hosts
    and ports. setup is shell that runs first. Background jobs end with the page."""
    with open(os.path.join(harness.ROOT, "docs", page), encoding="utf-8") as f:
        text = f.read()
    for pattern, replacement in replace:
        text = re.sub(pattern, replacement, text)
    lines = list(script(page, text))
    blocks = sum(line.startswith("BLOCK=") for line in lines)
    harness.check(blocks > 0, f"{page} has {blocks} blocks of commands")
    programs = [os.path.join(os.path.abspath(bench.build), folder)
                for folder in ("cli", "server", "gateway", "verify")]
    output = os.path.join(bench.folder, ".output")
    environment = dict(os.environ, PATH=":".join([*programs, os.environ["PATH"]]), OUTPUT=output,
                       ROOT=harness.ROOT, TMPDIR=bench.folder)
    environment.pop("CONCORDAT_PROFILE", None)
    with subprocess.Popen(["bash", "-c", "\n".join([PRELUDE, setup, *lines])], cwd=bench.folder,
                          env=environment, stdin=subprocess.DEVNULL,
                          start_new_session=True) as shell:
        try:
            shell.wait(seconds)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)
            if shell.returncode != 0 and os.path.exists(output):
                with open(output, encoding="utf-8", errors="replace") as f:
                    print(f"--- output of the last block\n{f.read()}", flush=True)
    harness.check(shell.returncode == 0, f"every command of {page} succeeds")


def run_in_checkout(bench, page, setup=""):
    """Runs a page in a folder that stands in for a built checkout."""
    for name in ("apps", "clients", "contracts", "deploy", "proto", "meson.build", "LICENSE"):
        Path(bench.folder, name).symlink_to(Path(harness.ROOT, name))
    Path(bench.folder, "build").symlink_to(os.path.abspath(bench.build))
    run(bench, page, [("deploy/lab up", r"\g<0> --base-port 0 --no-pages")],
        f"unset PYTHONPATH; export PIP_NO_INDEX=1\n{setup}")
