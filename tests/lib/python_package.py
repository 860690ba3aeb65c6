"""The wheel of the Python library, built once for all tests. It can be put on sys.path as it is."""
import fcntl
import glob
import hashlib
import os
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
