"""Pays bills 0, 1, ... up to each number on standard input, each exactly once.

usage: payer.py PROFILE NAME JOURNAL WAY [MOMENT]

WAY     bytes: the request is saved before it is sent; id: the bill's name is its id; careless:
        neither, which is the mistake
MOMENT  prepared, saved or sent: it kills itself there, at its second bill
"""
import json
import os
import signal
import sys

from concordat import Ledger, Options, OutcomeUnknown, Unavailable

PROFILE, NAME, JOURNAL, WAY, *MOMENT = sys.argv[1:]


def note(**facts):
    with open(JOURNAL, "a", encoding="utf-8") as f:
        f.write(json.dumps(facts) + "\n")


def patiently(call):
    while True:
        try:
            return call()
        except (OutcomeUnknown, Unavailable):
            pass


def pay(ledger, bill, saved, crash):
    if saved:
        request = ledger.restore(bytes.fromhex(saved))
    else:
        request = patiently(lambda: ledger.prepare(
            "transfer.roquefort", "pay", Options(id=f"{NAME}/{bill}") if WAY == "id" else None,
            debtor=NAME, creditor=f"bill.{bill}", amount=f"1.{bill % 100:02} EUR"))
        crash("prepared")
        if WAY == "bytes":
            note(bill=bill, bytes=request.bytes.hex())
        crash("saved")
    done = patiently(request.send)
    crash("sent")
    note(bill=bill, position=done.position, duplicate=done.duplicate)


def main():
    with open(JOURNAL, encoding="utf-8") as f:
        notes = [json.loads(line) for line in f]
    saved = {n["bill"]: n["bytes"] for n in notes if "bytes" in n}
    first = bill = sum("position" in n for n in notes)

    def crash(moment):
        if [moment] == MOMENT and bill == first + 1:
            os.kill(os.getpid(), signal.SIGKILL)

    with Ledger(PROFILE, as_="pmo.roquefort", timeout=2) as ledger:
        for line in sys.stdin:
            while bill < int(line):
                pay(ledger, bill, saved.get(bill), crash)
                bill += 1


main()
