#!/usr/bin/python3
"""Runs one test of the pages, tests/pages/NAME.mjs, in Chromium against a lab of three nodes.

NAME `check` runs `pages/build --check` instead. Other options go to the test: --lab DIR uses the
lab there, or makes it, and leaves it running; --shots DIR saves a screenshot of each screen.
"""
import argparse
import glob
import os
import shutil
import signal
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
sys.path.append(os.path.join(ROOT, "tests", "lib"))
from web_site import build  # noqa: E402

SKIP = 77


def play(script: str, options: list[str], programs: str, pages: str) -> int:
    """The scripts run from a copy beside node_modules, where Node finds their imports."""
    with tempfile.TemporaryDirectory(prefix="concordat-pages-") as scratch:
        shutil.copytree(HERE, os.path.join(scratch, "tests"))
        os.symlink(os.path.join(pages, "source", "node_modules"),
                   os.path.join(scratch, "node_modules"))
        env = dict(os.environ, CONCORDAT_ROOT=ROOT, CONCORDAT_BUILD=programs, CONCORDAT_PAGES=pages,
                   TMPDIR=scratch)
        node = subprocess.Popen(["node", os.path.join(scratch, "tests", script), *options], env=env,
                                stdin=subprocess.DEVNULL, start_new_session=True)
        try:
            return node.wait()
        finally:
            if node.poll() is None:
                os.killpg(node.pid, signal.SIGKILL)  # Chromium ends with its pipe
                node.wait()
            for facts in glob.glob(os.path.join(scratch, "lab*", "lab.json")):
                lab = os.path.dirname(facts)
                subprocess.run([os.path.join(ROOT, "deploy", "lab"), "down", "--dir", lab],
                               stdout=subprocess.DEVNULL)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--build", default=os.path.join(ROOT, "build"), metavar="DIR",
                        help="the build directory with the programs")
    parser.add_argument("--pages", metavar="DIR", help="where to build the site; BUILD/pages")
    parser.add_argument("name", metavar="NAME")
    args, options = parser.parse_known_args()
    programs = os.path.abspath(args.build)
    pages = os.path.abspath(args.pages or os.path.join(programs, "pages"))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    if args.name == "check":
        return build(pages, check=True)
    if not os.path.exists(os.path.join(HERE, args.name + ".mjs")):
        parser.error(f"there is no tests/pages/{args.name}.mjs")
    if args.name != "unit" and shutil.which("chromium-headless-shell") is None:
        print("SKIP: chromium-headless-shell is not installed; deploy/setup installs it")
        return SKIP
    return build(pages) or play(args.name + ".mjs", options, programs, pages)


if __name__ == "__main__":
    sys.exit(main())
