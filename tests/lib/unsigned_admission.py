"""A request that lacks the signature of the party that must sign it."""
import json
import os

CONTRACT = "solar.roquefort"


def admit_as(bench, party, *options, profile=None):
    """Submits `admit` without the organiser's signature. The command holds back a request whose
    events all lack the same signer, so a second event, which the contract rejects, goes with it."""
    path = os.path.join(bench.folder, "unsigned.jsonl")
    slot = {"start": "2022-10-04T00:00:00Z", "made": [{"meter": "nobody", "energy": "1 Wh"}],
            "used": []}
    with open(path, "w", encoding="utf-8") as f:
        for action, args in (("admit", {"meter": "c09"}), ("metering", slot)):
            f.write(json.dumps({"action": action, "args": args}) + "\n")
    return bench.run("submit", CONTRACT, "--events", path, "--as", party, *options, code=1,
                     profile=profile)
