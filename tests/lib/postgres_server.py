"""A PostgreSQL server of a test's own."""
import contextlib
import glob
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import psycopg

from harness import wait_for


@contextlib.contextmanager
def postgresql():
    """A server on a private socket. Yields the URL for a role that owns one database."""
    programs = glob.glob("/usr/lib/postgresql/*/bin/initdb")
    assert programs, "PostgreSQL is not installed; run deploy/setup"
    # Not in TMPDIR: the server refuses to run as root, and nobody else may be able to enter that.
    with tempfile.TemporaryDirectory(prefix="concordat-pg-", dir="/tmp") as folder:
        options = {"cwd": folder, "stdout": subprocess.DEVNULL}
        if os.geteuid() == 0:
            shutil.chown(folder, "nobody")
            options.update(user="nobody", group="nogroup", extra_groups=[])
        subprocess.run([programs[0], "-Ddata", "-Uadmin", "-Atrust", "-Eutf8", "--no-sync"],
                       check=True, **options)
        tools = Path(programs[0]).parent
        with subprocess.Popen([tools / "postgres", "-Ddata", "-F", "-h", "", "-k", folder,
                               "--log_min_messages=panic"], **options) as server:
            try:
                wait_for(lambda: not subprocess.call([tools / "pg_isready", "-qh", folder]),
                         "postgres")
                with psycopg.connect(host=folder, user="admin", dbname="postgres",
                                     autocommit=True) as db:
                    db.execute("create role reports login")
                    db.execute("create database ledger owner reports")
                yield f"postgresql://reports@/ledger?host={folder}"
            finally:
                server.send_signal(signal.SIGINT)
