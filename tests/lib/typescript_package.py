"""The npm package of clients/typescript for tests: built and installed once for all of a run."""
import fcntl
import glob
import hashlib
import os
import re
import shutil
import subprocess

import harness
from harness import ROOT

SOURCE = os.path.join(ROOT, "clients", "typescript")


def sources_hash():
    digest = hashlib.sha256()
    names = glob.glob("clients/typescript/**", root_dir=ROOT, recursive=True)
    for name in sorted(names + glob.glob("proto/**/*.proto", root_dir=ROOT, recursive=True)):
        if "/node_modules/" not in name and os.path.isfile(os.path.join(ROOT, name)):
            with open(os.path.join(ROOT, name), "rb") as f:
                digest.update(name.encode() + hashlib.sha256(f.read()).digest())
    return digest.hexdigest()[:16]


def npm_install(package, folder):
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, "package.json"), "w", encoding="utf-8") as f:
        f.write('{"private": true, "type": "module"}\n')
    done = subprocess.run(["npm", "install", "--prefer-offline", "--ignore-scripts", "--no-audit",
                           "--no-fund", package], cwd=folder, capture_output=True, text=True)
    offline = re.search(r"code (ENOTFOUND|EAI_AGAIN|ECONN\w+|ETIMEDOUT)", done.stderr)
    if done.returncode != 0 and offline:
        raise harness.Skip(f"npm install: {offline.group(1)}")
    if done.returncode != 0:
        raise AssertionError(f"npm install {package}: {done.stdout}{done.stderr}")


def built(build):
    """The folder with the tarball, source/ (with the tools) and installed/."""
    home = os.path.join(os.path.abspath(build), "typescript")
    folder = os.path.join(home, sources_hash())
    os.makedirs(home, exist_ok=True)
    with open(os.path.join(home, "lock"), "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(os.path.join(folder, "done")):
            done = subprocess.run([os.path.join(SOURCE, "build"), folder], capture_output=True,
                                  text=True)
            if done.returncode == 77:
                raise harness.Skip(done.stderr.strip().removeprefix("SKIP: "))
            if done.returncode != 0:
                raise AssertionError(f"clients/typescript/build: {done.stdout}{done.stderr}")
            shutil.rmtree(os.path.join(folder, "installed"), ignore_errors=True)
            npm_install(done.stdout.strip(), os.path.join(folder, "installed"))
            open(os.path.join(folder, "done"), "wb").close()
    return folder


def tarball(build):
    return glob.glob(os.path.join(built(build), "concordat-*.tgz"))[0]


def installed(build):
    """A folder whose node_modules has the package."""
    return os.path.join(built(build), "installed")


def install(build, folder):
    npm_install(tarball(build), folder)
