"""Who sees what once the institutions have closed the books: each call of the schema, asked at the
city's node by clients and officers, with grpcio. A call without a row here fails the test.

Anna's admission was noted by the care office, of the social services; the city may note such things
too. Household c01 has paid c07 through the community's office, of the city.
"""
import datetime
import os

import gateways
import harness
from harness import check
from read_calls import Asker, GatewayAsker, Schema, agree, party


PAY, CARE = "transfer.roquefort", "care.office"
ROLES = ("ville/client", "ville/officer", "energie/client", "energie/officer", "social/client")
OPEN = ("Archive/Erasure", "Archive/History", "Contracts/Schema", "Contracts/Schemas",
        "Archive/Genesis", "Archive/Heads", "Contracts/List", "Contracts/Get", "Contracts/Measures",
        "Ledger/Submit", "Ledger/GetConsistency", "Ledger/GetPolicy", "Operator/Status",
        "Operator/Nodes", "Operator/Institutions", "Operator/Charter", "Operator/Transfer",
        "Operator/Clocks", "Operator/ConfirmTime",  # in clocks.py
        "Proposals/List", "Proposals/Trial", "Ledger/SubmitSequence",
        "Persons/Challenge", "Persons/Open", "Persons/Looks", "Persons/Keys",  # in person_reads.py
        "Persons/CheckNames", "Persons/Classify",  # likewise
        "Persons/Close",  # in person_protections.py
        "Persons/Parties",  # in key_changes.py
        "Persons/Departed",  # in person_reads.py
        "Query/Timers")  # and timers.py this one


def fill(bench):
    """The two requests."""
    party(bench, "zorgkantoor.midden", "social")
    party(bench, "gemeente.dam", "ville")
    for name in ("transfer", "care-office"):
        bench.run("contract", "deploy", "--no-policy",
                  os.path.join(harness.ROOT, "contracts/released/0.2", name + ".rules"))
    for name in ("ville", "energie"):
        bench.run("certificate", "new", "chief", "--officer", "--institution-dir",
                  bench.lab.path(name, "keys"), "--dir", bench.lab.path(name, "officer"))
    paid = bench.json("submit", PAY, "pay", "--as", "pmo.roquefort", "--arg", "debtor=c01", "--arg",
                      "creditor=c07", "--arg", "amount=48.13 EUR")
    noted = bench.json("submit", CARE, "note", "--as", "zorgkantoor.midden", "--arg",
                       "holder=anna.jansen", "--arg", "what=admission", "--arg", "since=2026-12-20")
    return paid, noted


def table(paid, noted):
    """Call, fields, what only the data have, and who of ROLES is told it."""
    wallet = {"account": {"contract": PAY, "place": "wallet[c01]"}}
    by_keys = {"contract": PAY, "place": "wallet", "keys": ["c01"]}
    in_json = {"contract": PAY, "place": '["wallet","c01"]'}
    payment = {"party": paid["party"], "request_id": bytes.fromhex(paid["request_id"])}
    note = {"party": noted["party"], "request_id": bytes.fromhex(noted["request_id"])}
    admission = noted["outcomes"][0]["position"]
    return [
        ("Query/Balance", wallet, b"48.13", "xx---"),
        ("Query/Balances", {"accounts": [wallet["account"], by_keys]}, b"48.13", "xx---"),
        ("Query/Balances", {"accounts": [by_keys], "partial": True}, b"EUR", "xx---"),
        ("Query/Accounts", {"contract": wallet["account"]["contract"], "family": "wallet"},
         b"48.13", "xx---"),
        ("Query/Statement", wallet, b"48.13", "xx---"),
        ("Query/Statement", {"account": in_json, "newest_first": True, "from_time_ns": 1},
         b"48.13", "xx---"),
        ("Query/ProveStatement", {"account": by_keys}, b"", "xx---"),
        ("Query/ProveStatement", wallet, b"", "xx---"),
        ("Query/Rows", {"contract": CARE, "place": "status"}, b"anna", "xx--x"),
        ("Query/RowsBatch", {"requests": [{"contract": CARE, "place": "status"}]},
         b"anna", "xx--x"),
        ("Query/Rows", {"contract": CARE, "place": "status", "descending": True,
                        "through_place": "status[anna.jansen]"}, b"anna", "xx--x"),
        ("Query/TrialBalance", {}, b"wallet", "xx---"),
        ("Ledger/Watch", {"contract": CARE, "until_now": True}, b"anna", "xx--x"),
        ("Ledger/Watch", {"contract": PAY, "until_now": True}, b"48.13", "xx---"),
        ("Ledger/Watch", {"parties": ["anna.jansen"], "until_now": True}, b"note", "xx--x"),
        ("Ledger/Watch", {"actions": ["pay"], "ends": [1], "until_now": True}, b"pay", "xx---"),
        ("Ledger/Watch", {"accounts": [PAY + "/wallet[c01]"], "until_now": True}, b"", "xx---"),
        ("Ledger/GetOutcome", payment, PAY.encode(), "xx---"),
        ("Ledger/GetOutcome", note, CARE.encode(), "-x--x"),
        ("Ledger/GetReceipt", payment, b"", "xx---"),
        ("Ledger/GetReceipt", {"position": admission}, b"", "xx--x"),
        ("Contracts/Explain", payment, b"48.13", "xx---"),
        ("Contracts/Explain", {"position": admission}, b"anna", "xx--x"),
        ("Archive/Blocks", {"from_height": 1}, b"anna", "-x---"),
    ]


def simulate(bench, roles):
    """Whoever tries a payment by the office learns what c01 has."""
    for role in roles:
        path = os.path.join(bench.folder, role.replace("/", "-") + ".json")
        with open(bench.lab.profile, encoding="utf-8") as f:
            text = f.read().replace("ville/client/client", f"{role}/{role.split('/')[1]}")
        path = os.path.join(bench.lab.folder, os.path.basename(path))
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)
        done = harness.subprocess.run(
            [bench.cli, "submit", "--dry-run", PAY, "pay", "--as", "pmo.roquefort", "--arg",
             "debtor=c01",
             "--arg", "creditor=c07", "--arg", "amount=99951.87 EUR", "--node", "ville",
             "--deadline", "3", "--profile", path], capture_output=True, text=True, timeout=60)
        yield "x" if "accepted" in done.stdout else "-"


def ask_all(askers, call, fields, secret, letters):
    told = [a.ask(call, fields) for a in askers]
    got = "".join("x" if isinstance(t, bytes) and secret in t else "-" for t in told)
    reasons = sorted({t for t in told if isinstance(t, str)})
    check(got == letters and set(reasons) <= {"OTHERS_DATA"},
          f"{call}: {got}, {letters} expected {' '.join(reasons)[:200]}".strip())


def grant(bench, askers, rows):
    """An office of the supplier may read of admissions until a day, and take blocks."""
    party(bench, "an.auditor", "energie")
    until = (datetime.date.today() + datetime.timedelta(days=30)).isoformat()
    agree(bench, 2, "sight_grant", party="an.auditor", contract=CARE, place="status", until=until)
    agree(bench, 3, "sight_grant", party="an.auditor", contract="ledger", place="blocks",
          until=until)
    for call, fields, secret, _ in rows:
        if call == "Query/Rows":
            ask_all(askers, call, fields, secret, "xxxxx")
        if call == "Archive/Blocks":
            ask_all(askers, call, fields, secret, "-xxx-")
    agree(bench, 4, "sight_grant", party="an.auditor", contract=CARE, place="status",
          until="2020-01-01")
    ask_all(askers, "Query/Rows", {"contract": CARE, "place": "status"}, b"anna", "xx--x")


def main(bench, args):
    """All calls by all roles; --gateway: again through a gateway."""
    bench.up(3)
    check("access     open" in bench.run("status", code=(0, 1)).stdout,
          "level 1 has no read access control")
    bench.raise_level()
    bench.wait_migrated()
    check("access     open" in bench.run("status", code=(0, 1)).stdout,
          "nor does it after the level is raised")
    paid, noted = fill(bench)
    rows = table(paid, noted)
    schema = Schema(bench.folder)
    without = set(schema.calls) - set(OPEN) - {row[0] for row in rows} - {"Contracts/Simulate"}
    check(not without, f"each call has its rule {' '.join(sorted(without))}".strip())
    bench.run("receipt", "get", noted["party"], noted["request_id"], "--node", "ville",
              "--out", os.path.join(bench.folder, "r"), "--deadline", "30")
    agree(bench, 1, "setting_change", name="closed_books", value="true")
    check("access     controlled" in bench.run("status", code=(0, 1)).stdout,
          "`status` says that it is on")
    askers = [Asker(bench, schema, role) for role in ROLES]
    for row in rows:
        ask_all(askers, *row)
    if args.gateway:
        tokens = {role: f"{role}/{role.split('/')[1]}" for role in ROLES}
        with gateways.Gateway(bench, tokens=tokens) as gateway:
            for row in rows:
                ask_all([GatewayAsker(gateway, schema, role) for role in ROLES], *row)
    got = "".join(simulate(bench, ROLES))
    check(got == "xx---", f"Contracts/Simulate: {got}")
    grant(bench, askers, rows)


if __name__ == "__main__":
    # Level 1: open books are closed by a vote.
    harness.main(main, level=1, gateway=False)
