"""Files as a released commit had them, from this repository's history."""
import glob
import os
import subprocess

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
FIRST = "144274c"


def commits():
    """Each release has left a ledger in tests/compat."""
    found = glob.glob(os.path.join(ROOT, "tests", "compat", "*.tar.xz"))
    return sorted(os.path.basename(path).partition(".")[0] for path in found)


def unpack(commit, folder, *paths):
    """False: this checkout lacks the history."""
    try:
        done = subprocess.run(["git", "-C", ROOT, "archive", commit, *paths], capture_output=True)
    except FileNotFoundError:
        return False
    if done.returncode != 0:
        return False
    os.makedirs(folder)
    subprocess.run(["tar", "-x", "-C", folder], input=done.stdout, check=True)
    return True
