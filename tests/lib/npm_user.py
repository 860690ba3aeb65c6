"""Runs JavaScript tests against the npm package, installed as a user installs it."""
import os
import re
import shutil
import subprocess

import typescript_package as package


def run(what, command, folder, **environment):
    done = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=600, env=dict(os.environ, **environment))
    if done.returncode != 0:
        raise AssertionError(f"{what}:\n{done.stdout}")
    passed = re.search(r"^\S+ pass (\d+)", done.stdout, re.M)
    print(f"ok: {what}" + (f" ({passed.group(1)} tests)" if passed else ""), flush=True)


def as_a_user(bench):
    """A folder outside of the checkout with the tests, in which the package is installed."""
    folder = os.path.join(bench.folder, "user")
    shutil.copytree(os.path.join(package.SOURCE, "test"), folder)
    shutil.copytree(os.path.join(package.installed(bench.build), "node_modules"),
                    os.path.join(folder, "node_modules"))
    return folder
