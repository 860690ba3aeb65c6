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
    assert gcc != Path("/usr"), "the host's GCC must have a prefix of its own, such as /opt/gcc"
    return gcc, npm


def install(root):
    """The programs go to /usr/local/bin; what they need keeps its path."""
    for folder in installed_folders():
        subprocess.run(["cp", "-a", "--parents", folder, root.folder], check=True)
    for name in PROGRAMS:
        program, link = Path(shutil.which(name)).resolve(), Path("/usr/local/bin", name)
        subprocess.run(["cp", "-a", "--parents", program, root.folder], check=True)
        in_root = root.path(link.relative_to("/"))
        if not os.path.lexists(in_root):
            os.symlink(program, in_root)
    root.run("apt-get update -qq; apt-get install -y -qq libatomic1 >/dev/null")  # for Node.js
