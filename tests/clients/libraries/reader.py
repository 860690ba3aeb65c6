"""reader.py PROFILE JOB: does one read for library_reads.py and prints the result as JSON."""
import json
import sys
from pathlib import Path

from concordat import ConcordatError, Ledger


def watch(ledger, contract, actions=None, position=0, digest="", checkpoint=None, every=1):
    found = ledger.watch(contract, actions=actions, from_position=position, follow=False,
                         digest=bytes.fromhex(digest), checkpoint=checkpoint,
                         checkpoint_every=every)
    entries = [{"position": e.position, "digest": e.digest.hex(), "effects": e.effects,
                "sifted": e.sifted, "party": e.party, "request_id": e.request_id.hex(),
                "args": e.args, "request_sifted": e.request_sifted, "erased": e.erased,
                "named_effects": e.named_effects,
                "saved": checkpoint and json.loads(Path(checkpoint).read_text())["next_position"]}
               for e in found]
    return {"entries": entries, "sifted": found.sifted}


def rows(ledger, contract, table):
    found = ledger.rows(contract, table, page_size=1)
    return {"count": len(list(found)), "sifted": found.sifted}


def explain(ledger, contract, position):
    found = ledger.explain(position)
    return {"effects": found.effects, "sifted": found.sifted}


def balances(ledger, contract, keys):
    return [str(amount) for amount in ledger.balances((contract, "purse", key) for key in keys)]


def accounts(ledger, contract, family, keys):
    found = ledger.accounts(contract, family, *keys, page_size=1)
    return [[one.keys, str(one.balance)] for one in found]


def trial(ledger, contract):
    return {"sifted": ledger.call("Query/TrialBalance").sifted}


job = json.loads(sys.argv[2])
try:
    with Ledger(sys.argv[1], timeout=120) as opened:
        print(json.dumps(globals()[job.pop("read")](opened, **job)))
except ConcordatError as error:
    print(json.dumps({"error": getattr(error, "reason", type(error).__name__), "text": str(error)}))
