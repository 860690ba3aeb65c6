"""The Python library, built and installed once for all tests."""
import compileall
import fcntl
import glob
import hashlib
import os
import shutil
import subprocess

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
SOURCES = ("clients/python/*", "clients/python/concordat/*", "proto/*/**/*.proto", "meson.build")


def wheel(build: str) -> str:
    """Its path, in a folder of the build that is named after what it is made of."""
    digest = hashlib.sha256()
    for pattern in SOURCES:
        for name in sorted(glob.glob(pattern, root_dir=ROOT, recursive=True)):
            if os.path.isfile(os.path.join(ROOT, name)):
                with open(os.path.join(ROOT, name), "rb") as f:
                    digest.update(name.encode() + hashlib.sha256(f.read()).digest())
    folder = os.path.abspath(os.path.join(build, "python", digest.hexdigest()[:16]))
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, "lock"), "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not glob.glob("*.whl", root_dir=folder):
            subprocess.run([os.path.join(ROOT, "clients", "python", "build"), folder], check=True,
                           stdout=subprocess.DEVNULL)
        return os.path.join(folder, glob.glob("*.whl", root_dir=folder)[0])


def installed(build: str) -> str:
    """A folder for sys.path, with the wheel's files and their bytecode, as pip leaves them.

    The wheel can be put there too, but Python then compiles all its modules at each start."""
    archive = wheel(build)
    folder = os.path.dirname(archive)
    site, unfinished = os.path.join(folder, "site"), os.path.join(folder, "unfinished")
    with open(os.path.join(folder, "lock"), "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(site):
            shutil.unpack_archive(archive, unfinished, "zip")
            compileall.compile_dir(unfinished, quiet=1)
            os.rename(unfinished, site)
    return site
