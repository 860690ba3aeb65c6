"""Persons and auditors read by their keys: what they see, when their sessions end, and what they
are told of who looked. `--reads 100000` makes the long comparison with the rule."""
import json
import os
import pathlib
import random
import signal
import time

import harness
import person_reads_model
import persons_table
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from harness import check, equal
from person_home import Home, ends
from persons_town import GRANTS, MEALS, PAY, Reader, Town

WALLET = {"contract": PAY, "place": "wallet[lea]"}


def household(town, lea):
    paid = town.enter("pmo.roquefort", PAY, "pay",
                      {"debtor": "lea", "creditor": "eva", "amount": 777})
    town.enter("nurse", MEALS, "put_diet", {"child": "lea", "no": 2, "text": "no fish"},
               {"child": "tom", "no": 2, "text": "no eggs"})
    check("777.00" in lea.run("statement", "show", PAY + "/wallet[lea]"),
          "a household reads its statement")
    lea.run("ledger", "get-policy", "--out", "policy")
    lea.run("statement", "show", PAY + "/wallet[lea]", "--prove", "proof")
    said = lea.run("statement", "verify", "proof", "--policy", "policy")
    check("nothing followed" in said and "-77700" in said, "and proves it complete")
    said = lea.run("row", "list", MEALS, "diet") + lea.run("ledger", "watch", "--json")
    check(said.count("no fish") == 2 and "no eggs" not in said and '"tom"' not in said,
          "rows and records are its own alone")
    check("OTHERS_DATA" in lea.run("account", "show", PAY + "/wallet[eva]", code=1),
          "so are balances")
    Reader(town, "ville").open("eva").start("Ledger/Watch", until_now=True).next()
    equal(lea.looks(), [], "nobody has looked: not she, nor who reads a payment of his own")
    for _ in range(3):
        town.clerk.start("Query/Balance", account=WALLET)
    town.clerk.start("Query/Statement", account={"contract": PAY, "place": "wallet[tom]"})
    town.certified("ville", "energie", "client").ask("Query/Balance", account=WALLET)  # refused
    town.certified("energie", "energie", "officer").ask("Ledger/Watch", contract=PAY,
                                                        until_now=True)
    Reader(town, "social").open("nurse").start("Query/Rows", contract=MEALS, place="diet")
    court = Reader(town, "social").open("court", True)
    court.start("Contracts/Explain", position=paid.position)
    court.start("Archive/Blocks", from_height=1)
    too_much = town.body("pmo.roquefort", PAY, "pay",
                         {"debtor": "lea", "creditor": "eva", "amount": 999999})
    town.clerk.start("Contracts/Simulate", body=too_much.SerializeToString())
    looks = lea.looks()
    check(looks == [("energie", "energie/officer/chief", "records"),
                    ("social", "auditor/court", "blocks"),
                    ("social", "auditor/court", "explanation"), ("social", "person/nurse", "rows"),
                    ("ville", "ville/client/lab", "balance"),
                    ("ville", "ville/client/lab", "simulation")], f"it sees who looked: {looks}")
    check("person/nurse" in lea.run("access-log", "show"), "also as a table")


def low_disk(town, lea):
    """With equal thresholds, no space is kept for governance, so the access log gets no share."""
    bench, entry = town.bench, ("social", "person/pmo.roquefort", "balance")
    config = pathlib.Path(bench.lab.path("social", "node.yaml"))
    original = config.read_text()

    def reload(settings, logged):
        config.write_text(original + settings)
        os.kill(bench.lab.pid("social"), signal.SIGHUP)
        bench.wait_log("social", logged)

    reload("disk_low_mib: 1048576\ndisk_stop_mib: 1048576\n", "disk space is nearly gone")
    Reader(town, "social").open("pmo.roquefort").start("Query/Balance", account=WALLET)
    check(entry not in lea.looks(), "on a low disk, the access log does not grow beyond its share")
    reload("", "disk space is enough")
    check(entry in lea.looks(), "the entry is written once there is space")
    bench.wait_well()


def looks_of_filters(town, lea):
    """What a call shows of her is noted; not what it refuses, or filters away."""
    before, tom = lea.looks(), {"contract": PAY, "place": "wallet[tom]"}
    credit = {"contract": MEALS, "place": "credit", "keys": ["lea"]}
    office, kitchen, nurse = (Reader(town, "energie").open(name)
                              for name in ("pmo.roquefort", "kitchen", "nurse"))
    refused = (office.ask("Query/Balances", accounts=[WALLET, credit]),
               kitchen.ask("Ledger/Watch", accounts=[MEALS + "/credit[lea]", PAY + "/wallet[lea]"]))
    office.start("Query/Balances", accounts=[tom, credit], partial=True)
    nurse.start("Query/Rows", contract=MEALS, place="diet", from_place="diet[m]", descending=True)
    shown = nurse.ask("Ledger/Watch", parties=["tom"], until_now=True)
    check(refused == ("OTHERS_DATA",) * 2 and len(shown) == 1 and lea.looks() == before,
          "no look at her is noted of calls that were refused, or left her out")
    office.start("Query/Balances", accounts=[tom, WALLET])
    kitchen.ask("Ledger/Watch", accounts=[MEALS + "/credit[lea]"], until_now=True)
    nurse.start("Query/Rows", contract=MEALS, place="diet", before_place="diet[m]")
    nurse.ask("Ledger/Watch", parties=["lea"], until_now=True)
    kitchen.start("Query/Statement", account=credit, newest_first=True)
    looks = [look[1:] for look in lea.looks() if look not in before]
    check(looks == [("person/kitchen", "records"), ("person/kitchen", "statement"),
                    ("person/nurse", "records"), ("person/nurse", "rows"),
                    ("person/pmo.roquefort", "balance")], f"and each that showed her: {looks}")


def long_table(town):
    """Her rows stand hundreds of rows apart."""
    town.enter("kitchen", MEALS, "put_seat", *(
        {"no": no, "child": "lea.b", "mate": "lea" if no % 300 == 0 else "tom"}
        for no in range(1000, 2000)))
    for reader in (Reader(town, "ville").open("lea"), town.clerk):
        rows = reader.start("Query/Rows", contract=MEALS, place="seat", page_size=50).rows
        keys = [int(json.loads(row.json)["key"][0]) for row in rows]
        check([k for k in keys if k >= 1000] == [1200, 1500, 1800], "one page has all own rows")
        rows = reader.start("Query/Rows", contract=MEALS, place="seat", descending=True,
                            from_place="seat[1201]").rows
        equal([int(json.loads(row.json)["key"][0]) for row in rows], [1800, 1500], "backwards")
        page = reader.start("Query/Rows", contract=MEALS, place="diet", page_size=1)
        check(b"lea\0" in page.next_page_token, "a token names no row of others")


def opening(town):
    here, there = Reader(town, "ville"), Reader(town, "energie")
    relayed = here.signed("lea", node="energie/energie")
    for what, request, right in (
            ("another node's challenge", there.signed("lea"), "SESSION_ENDED"),
            ("signed for another node", relayed, "DENIED"),
            ("the same, renamed", {**relayed, "node": "ville/ville"}, "BAD_SIGNATURE"),
            ("for another node's key", here.signed("lea", node="key:" + "0" * 64), "DENIED"),
            ("for another ledger", here.signed("lea", ledger="0" * 64), "BAD_SIGNATURE"),
            ("for another role", {**here.signed("court"), "auditor": True}, "BAD_SIGNATURE"),
            ("another's key", here.signed("lea", key=town.key("tom")), "UNKNOWN_KEY"),
            ("nobody's name", here.signed("nobody", key=town.key("tom")), "UNKNOWN_KEY"),
            ("no name, and a new key", here.signed("", key=Ed25519PrivateKey.generate()),
             "UNKNOWN_KEY"),
            ("no name, and another's public key",
             {**here.signed("", key=town.key("tom")), "public_key": relayed["public_key"]},
             "BAD_SIGNATURE"),
            ("a name removed after signing", {**here.signed("lea"), "party": ""}, "BAD_SIGNATURE"),
            ("an auditor without a grant", here.signed("lea", True), "DENIED"),
            ("nothing", {}, "BAD_REQUEST"), ("too much", {"party": "x" * 2000}, "TOO_LARGE")):
        got = here.ask("Persons/Open", **request)
        check(got == right, f"{what}: {got}")
    found = here.ask("Persons/Open", **here.signed("", key=town.key("lea")))
    here.session = found.session
    check(found.party == "lea" and here.ask("Query/Balance", account=WALLET).postings > 0,
          "without a name, the node finds the party by its key")
    gateway = town.certified("ville", "ville", "officer")
    for session in ("", there.open("lea").session, relayed["challenge"]):
        gateway.session = session
        equal(gateway.ask("Query/Balance", account=WALLET), "SESSION_ENDED",
              "what is no session of this node does not fall back to the certificate")
    got = [gateway.open(name).ask("Query/Balance", account=WALLET) for name in ("lea", "tom")]
    check(got[0].postings > 0 and got[1] == "OTHERS_DATA", "one connection carries two persons")


def restart(town, lea):
    """The node comes back with sessions of two seconds."""
    bench = town.bench
    node = "social" if bench.leader() != "social" else "energie"
    before, reader = lea.looks(), Reader(town, node)
    reader.session = Reader(town, node).open("lea").session
    bench.kill(node)
    equal(lea.looks(code=3), [x for x in before if x[0] != node], "a node that is away is missed")
    with open(bench.lab.path(node, "node.yaml"), "a", encoding="utf-8") as f:
        f.write("session_s: 2\n")
    bench.start(node)
    equal(lea.looks(), before, "notes outlive a node's process")
    equal(reader.ask("Operator/Status"), "SESSION_ENDED", "sessions do not")
    with lea.start("ledger", "watch", "--follow", "--json", "--node", node) as watch:
        try:
            watch.stdout.readline()
            began = time.monotonic()
            ends(reader.open("lea"), "time is over", lambda: None)
            check(time.monotonic() - began > 1.9, "not before its time")
            lea.run("submit", MEALS, "give", "--as", "lea", "--arg", "creditor=eva", "--arg",
                    "amount=6543.21 EUR")
            check(any("6543.21" in line for line in watch.stdout), "the command opens the next one")
        finally:
            watch.kill()


def endings(town, lea):
    ends(Reader(town, "ville").open("inspector", True), "grant has ended",
         lambda: town.grant(*GRANTS[2], days=-2))
    town.agree("setting_change", name="closed_books", value="false")
    town.certified("ville", "energie", "client").start("Query/Balance", account=WALLET)
    check("OTHERS_DATA" in lea.run("account", "show", PAY + "/wallet[eva]", code=1)
          and "no eggs" not in lea.run("ledger", "watch", "--json")
          and "reads are not logged" in lea.run("access-log", "show"),
          "open books are not open to persons")
    ends(Reader(town, "ville").open("lea"), "revoked", lambda: town.bench.run(
        "key", "revoke", "lea", "--key", town.profile["parties"]["lea"] + ".pub", "--as",
        "ville.officer"))
    town.settle()
    check("KEY_REVOKED" in lea.run("account", "show", PAY + "/wallet[lea]", code=1),
          "and none opens again")


def main(bench, args):
    """Persons and auditors read by their keys."""
    print(f"seed {args.seed}")
    draw = random.Random(args.seed)
    bench.up(3)
    check("access     controlled" in bench.run("status", code=(0, 1)).stdout,
          "a new ledger has read access control")
    town = Town(bench)
    town.agree("setting_change", name="head_interval_ms", value="100")
    for grant in GRANTS:
        town.grant(*grant)
    lea = Home(town, "lea")
    household(town, lea)
    looks_of_filters(town, lea)
    low_disk(town, lea)
    person_reads_model.fill(town, draw)
    person_reads_model.compare(town, draw, args.reads)
    persons_table.check_table(town)
    Home(town, "court", "--auditor").run("ledger", "audit", "ville")
    long_table(town)
    opening(town)
    restart(town, lea)
    endings(town, lea)


if __name__ == "__main__":
    harness.main(main, strict_reads=False, reads=1500, seed=1)
