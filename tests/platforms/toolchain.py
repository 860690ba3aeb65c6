"""Copies the host's GCC and Node.js into a root, because Debian 12 and 13 have older ones."""
import os
import shutil
import subprocess
from pathlib import Path

import roots

PROGRAMS = ("cc", "gcc", "node", "npm")


def installed_folders():
    # PREFIX/lib/gcc/TARGET/VERSION/libgcc.a
    gcc = Path(roots.output("gcc", "-print-libgcc-file-name")).resolve().parents[4]
    npm = Path(shutil.which("npm")).resolve().parents[1]  # PACKAGE/bin/npm-cli.js
    assert gcc != Path("/usr"), "the host's GCC must have another prefix than /usr"
    return gcc, npm


def copy(path, root):
    folder = root.path(path.parent.relative_to("/"))
    os.makedirs(folder, exist_ok=True)
    subprocess.run(["cp", "-a", path, folder], check=True)


def install(root):
    """The programs go to /usr/local/bin; what they need keeps its path."""
    for folder in installed_folders():
        copy(folder, root)
    for name in PROGRAMS:
        program, link = Path(shutil.which(name)).resolve(), root.path(f"usr/local/bin/{name}")
        copy(program, root)
        if not os.path.lexists(link):
            os.symlink(program, link)
    root.run("apt-get update -qq; apt-get install -y -qq libatomic1 >/dev/null")  # for Node.js
