#!/usr/bin/python3
"""Follows one page of the manual in a folder that stands in for a built checkout."""
import os
from pathlib import Path

import guide
import harness


def main(bench, args):
    for name in ("apps", "clients", "contracts", "deploy", "proto", "meson.build", "LICENSE"):
        Path(bench.folder, name).symlink_to(Path(harness.ROOT, name))
    Path(bench.folder, "build").symlink_to(os.path.abspath(bench.build))
    guide.run(bench, f"{args.section}/{args.page}.md",
              [("deploy/lab up", r"\g<0> --base-port 0 --no-pages")],
              "unset PYTHONPATH; export PIP_NO_INDEX=1")


if __name__ == "__main__":
    harness.main(main, section="tutorials", page="quickstart")
