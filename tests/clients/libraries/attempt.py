"""Submits what each line of standard input says, and prints how it ended: JSON both ways.

With "prepare" the request is only kept; {"prepared": SECONDS} sends that one.
"""
import json
import sys

from concordat import ConcordatError, Ledger, Options

ledgers, kept = {}, []


def attempt(step):
    if "prepared" in step:
        return kept[0].send(timeout=step["prepared"]).position
    who = (step["profile"], step["as"], step["timeout"])
    if who not in ledgers:
        ledgers[who] = Ledger(step["profile"], as_=step["as"], timeout=step["timeout"])
    what = step["contract"], step["event"], Options(id=step.get("id"), not_after=step.get("until"))
    if "prepare" in step:
        return kept.append(ledgers[who].prepare(*what, **step["args"]))
    return ledgers[who].submit(*what, **step["args"]).position


for line in sys.stdin:
    try:
        told = {"position": attempt(json.loads(line))}
    except ConcordatError as error:
        told = {"class": type(error).__name__, "message": str(error), "remedy": error.remedy}
    print(json.dumps(told), flush=True)
