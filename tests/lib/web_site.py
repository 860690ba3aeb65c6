"""The web UI, built once for all tests."""
import fcntl
import glob
import hashlib
import os
import shutil
import subprocess

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
SOURCES = ["pages/*", "pages/src/**", "clients/typescript/*", "clients/typescript/src/**",
           "proto/**/*.proto", "pages/messages/*", "pages/words/*", "contracts/*.ui.json",
           "apps/energy/bill/words.tsv"]


def sources_hash() -> str:
    digest = hashlib.sha256()
    for pattern in SOURCES:
        for name in sorted(glob.glob(pattern, root_dir=ROOT, recursive=True)):
            if os.path.isfile(os.path.join(ROOT, name)):
                with open(os.path.join(ROOT, name), "rb") as f:
                    digest.update(name.encode() + hashlib.sha256(f.read()).digest())
    return digest.hexdigest()


def build(folder: str, check: bool = False) -> int:
    """Builds the site unless it is of these sources; the tests of a run share it."""
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, "built"), "a+", encoding="utf-8") as stamp:
        fcntl.flock(stamp, fcntl.LOCK_EX)
        stamp.seek(0)
        wanted = sources_hash()
        built = stamp.read() == wanted
        if built and not check:
            return 0
        code = subprocess.run([os.path.join(ROOT, "pages", "build"), folder, *["--check"] * check],
                              stdout=subprocess.DEVNULL).returncode
        if code == 0 and not built:
            # A copy, since the check writes the site again while other tests run.
            shutil.rmtree(os.path.join(folder, "served"), ignore_errors=True)
            shutil.copytree(os.path.join(folder, "site"), os.path.join(folder, "served"))
            stamp.truncate(0)
            stamp.write(wanted)
        return code
