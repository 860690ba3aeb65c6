"""Unpacks the ledgers of earlier releases in tests/compat."""
import json
import os
import shutil
import socket
import subprocess
import tarfile
import time
from pathlib import Path

import harness
import process_clock

PLACE = ("127.77.144.1", 7100)
# The commands of said.json, as they are called today.
RENAMED = {"balance": "account show", "explain": "request explain", "rows": "row list",
           "statement": "statement show", "trial-balance": "account check", "watch": "ledger watch"}


def alone():
    """Addresses stand in the ledger, so one at a time opens it on this machine."""
    place = socket.socket()
    while True:
        try:
            place.bind(PLACE)
            return place
        except OSError:
            time.sleep(0.1)


def extract(bench, path, folder):
    """The files as they were left, at the hour at which they were: keys and certificates hold."""
    with tarfile.open(path) as tar:
        tar.extraction_filter = lambda member, _: member  # modes as they were: keys are private
        tar.extractall(folder)
    said = json.loads(read(os.path.join(folder, "said.json")))
    for command in (asked["command"] for asked in said.get("asked", ())):
        if command[1:2] != ["show"]:
            command[:1] = RENAMED.get(command[0], command[0]).split()
    for question in list(said.get("lasting", ())):
        name, _, rest = question.partition(" ")
        said["lasting"][f"{RENAMED.get(name, name)} {rest}"] = said["lasting"].pop(question)
    clock = process_clock.Clock(bench, 0)
    clock.ahead = said["made"] + 60 - int(time.time())
    clock.set(clock.ahead)
    os.environ.update(word.split("=", 1) for word in clock.within[1:])  # for all that is started
    return said, clock


def unpack(bench, path):
    """Makes the ledger of a fixture the bench's lab."""
    said, clock = extract(bench, path, bench.lab.folder)
    # A fixture keeps no file times, and the list of letters to post skips files that look old.
    for file in Path(bench.lab.folder).glob("stored/*/*/issued/**/*"):
        os.utime(file, (said["made"], said["made"]))
    daemon = harness.lab_module.binary(bench.build, "concordatd")
    names = [n["name"] for n in json.loads(read(bench.lab.profile))["nodes"]]
    bench.lab.facts = {"concordat": bench.cli, "concordatd": daemon,
                       "nodes": {name: {} for name in names}}
    bench.lab.save()
    return said, clock


def python_library(bench, source):
    """The Python library of that source tree, as a folder for PYTHONPATH."""
    library = os.path.join(bench.folder, "python")
    wheel = subprocess.check_output([os.path.join(source, "clients/python/build"), bench.folder],
                                    text=True).strip()
    shutil.unpack_archive(wheel, library, "zip")
    return library


def read(path):
    with open(path, encoding="utf-8") as f:
        return f.read()


def crc32c(data):
    crc = 0xffffffff
    for octet in data:
        crc ^= octet
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return (crc ^ 0xffffffff).to_bytes(4, "big")
