"""Notes the position of each payment as it is recorded, forever.

usage: watcher.py PROFILE JOURNAL CHECKPOINT [POSITION]

POSITION  it kills itself when it is handed a record from there on, before it has noted it
"""
import json
import os
import signal
import sys

from concordat import Ledger

PROFILE, JOURNAL, CHECKPOINT, *FATAL = sys.argv[1:]

with Ledger(PROFILE, timeout=600) as ledger, open(JOURNAL, "a", 1, "utf-8") as journal:
    journal.write(json.dumps({"started": True}) + "\n")
    for entry in ledger.watch(contract="transfer.roquefort", checkpoint=CHECKPOINT):
        if FATAL and entry.position >= int(FATAL[0]):
            os.kill(os.getpid(), signal.SIGKILL)
        journal.write(json.dumps({"position": entry.position}) + "\n")
