"""The calls and roles in docs/reference/permissions.md, cell by cell, at each of three nodes.

Columns: no certificate | lea, by her key | the city's client | its officer | the court, appointed
for payments and blocks | a node's certificate | another ledger's client.
Letters: x told; - refused; 0 answered without the data; h, H: told at the city's node, else - or 0.
"""
import shutil

from harness import check
from persons_town import MEALS, NODES, PAY, Reader

REFUSALS = ("DENIED", "OTHERS_DATA")
FOR_ALL = {"Ledger/GetPolicy": {}, "Ledger/GetConsistency": {"old_size": 1}, "Archive/Genesis": {},
           "Archive/Heads": {}, "Archive/History": {},
           "Contracts/List": {}, "Contracts/Get": {"name": PAY},
           "Contracts/Schema": {"contract": PAY}, "Contracts/Schemas": {},
           "Contracts/Measures": {}, "Proposals/List": {}, "Operator/Status": {},
           "Operator/Nodes": {}, "Operator/Institutions": {}, "Operator/Charter": {}}


def columns(town, node):
    return [Reader(town, node), Reader(town, node).open("lea"),
            town.certified(node, "ville", "client"), town.certified(node, "ville", "officer"),
            Reader(town, node).open("court", True), Reader(town, node, "ville/node/node"),
            Reader(town, node, "foreign/client")]


def reads(paid, given, diet):
    """Call, fields, what only the data have, letters."""
    for call in ("Query/Balance", "Query/Statement", "Query/ProveStatement"):
        for contract, place, letters in (
                (PAY, "wallet[lea]", "-xxxx--"), (PAY, "wallet[tom]", "--xxx--"),
                (MEALS, "credit[lea]", "-xxx---"), (MEALS, "credit[tom]", "---h---")):
            yield call, {"account": {"contract": contract, "place": place}}, "", letters
    credits = [{"contract": MEALS, "place": "credit", "keys": [name]} for name in ("lea", "tom")]
    yield "Query/Balances", {"accounts": credits[:1]}, "EUR", "-xxx---"
    yield "Query/Balances", {"accounts": credits}, "EUR", "---h---"
    yield "Query/Balances", {"accounts": credits[1:], "partial": True}, "quanta", "-00H0--"
    for name, letters in (("lea", "-xxx0--"), ("tom", "-00H0--")):
        yield "Query/Accounts", {"contract": MEALS, "family": "credit"}, f"[{name}]", letters
    yield "Query/Rows", {"contract": MEALS, "place": "diet"}, "no nuts", "-xxx---"
    yield "Query/Rows", {"contract": MEALS, "place": "diet"}, "no milk", "-00H---"
    yield "Query/Rows", {"contract": MEALS, "place": "meeting"}, "keyless", "---h---"
    diets = {"requests": [{"contract": MEALS, "place": "diet"}]}
    yield "Query/RowsBatch", diets, "no nuts", "-xxx0--"  # a refused query has an empty reply
    yield "Query/RowsBatch", diets, "no milk", "-00H0--"
    for secret, letters in (("no nuts", "-xxx0--"), ("no milk", "-00H0--"), ("4813.00", "-0xxx--")):
        yield "Ledger/Watch", {"until_now": True}, secret, letters
    for call in ("Contracts/Explain", "Ledger/GetOutcome", "Ledger/GetReceipt"):
        for event, letters in ((paid, "--xxx--"), (given, "-xxx---"), (diet, "---h---")):
            yield call, {"party": event.signer, "request_id": event.request_id}, "", letters
    yield "Archive/Blocks", {"from_height": 1}, "no milk", "---hx--"
    yield "Query/TrialBalance", {}, "wallet", "--xxx--"
    yield "Query/TrialBalance", {}, "school.meals", "--0H0--"
    yield "Query/Timers", {}, "", "--xx---"
    yield "Persons/Looks", {}, "", "-x-----"
    yield "Persons/Keys", {"party": "lea"}, "added_ns", "-xxx---"
    yield "Persons/Keys", {"party": "tom"}, "added_ns", "---h---"
    yield "Persons/Parties", {}, "", "--xx---"
    yield "Persons/Departed", {}, "", "--xx---"
    yield "Persons/Classify", {"party": "lea"}, "", "-xxx---"
    yield ("Persons/CheckNames", {"contract": PAY, "action": "pay", "names": ["enedis"]}, "enedis",
           "--xx---")
    for call, fields in FOR_ALL.items():
        yield call, fields, "", "-xxxx--"


def requests(town):
    gift = {"creditor": "eva", "amount": 1}
    own, other = (town.body(name, MEALS, "give", gift) for name in ("lea", "tom"))
    office = town.body("pmo.roquefort", PAY, "pay", {"debtor": "tom", **gift})
    call = "Contracts/Simulate"
    yield call, {"body": own.SerializeToString()}, "accepted: true", "-xxx---"
    yield call, {"body": own.SerializeToString()}, "trace:", "-00H---"
    yield call, {"body": office.SerializeToString()}, "trace:", "--xx---"
    yield call, {"body": other.SerializeToString()}, "", "---h---"
    yield call, {"body": own.SerializeToString(), "signers": [{"party": "tom"}]}, "", "---h---"
    yield call, {"envelope": town.envelope(own, "tom")}, "", "---h---"
    yield "Ledger/Submit", {"envelope": town.envelope(own)}, "END_ACCEPTED", "-xxx---"
    yield "Ledger/SubmitSequence", {"envelopes": [town.envelope(own)]}, "END_ACCEPTED", "-xxx---"


def letter(answer, secret):
    if isinstance(answer, str):
        return "-" if answer in REFUSALS else f"({answer})"
    return "x" if secret in str(answer) else "0"


def check_row(readers, call, fields, secret, letters):
    for node, row in readers.items():
        right = letters.translate(str.maketrans("hH", "xx" if node == "ville" else "-0"))
        got = "".join(letter(reader.ask(call, **fields), secret) for reader in row)
        assert got == right, f"{call} {fields} {secret} at {node}: {got}, not {right}"


def check_pages(readers, letters):
    got = {"".join({"200": "x", "403": "-"}.get(reader.page(), "?") for reader in row)
           for row in readers.values()}
    check(got == {letters}, f"pages of the tree: {got}")


def certify_foreigner(bench):
    """The city takes part in another ledger, with the same authority."""
    keys = bench.lab.path("foreign-keys")
    bench.run("institution", "keygen", "ville", "--origin", "another.example/ledger", "--dir", keys)
    for name in ("ca.crt", "ca.key"):
        shutil.copy(bench.lab.path("ville", "keys", name), keys)
    bench.run("certificate", "new", "visitor", "--institution-dir", keys, "--dir",
              bench.lab.path("foreign"))


def check_calls(town, readers):
    """readers: the columns at each node."""
    paid = town.enter("pmo.roquefort", PAY, "pay",
                      {"debtor": "lea", "creditor": "eva", "amount": 1873},
                      {"debtor": "tom", "creditor": "eva", "amount": 4813})
    given = town.enter("lea", MEALS, "give", {"creditor": "tom", "amount": 2})
    diet = town.enter("nurse", MEALS, "put_diet", {"child": "lea", "no": 1, "text": "no nuts"},
                      {"child": "tom", "no": 1, "text": "no milk"})
    town.settle()
    rows = [*reads(paid, given, diet), *requests(town)]
    for row in rows:
        check_row(readers, *row)
    for node, row in readers.items():
        town.bench.wait_well()
        check_row({node: row}, "Operator/Transfer", {}, "", "---x---")
        town.settle()
    print(f"ok: {len(rows) + 1} rows of the table hold for 7 callers at {len(readers)} nodes")


def check_table(town):
    certify_foreigner(town.bench)
    readers = {node: columns(town, node) for node in NODES}
    check_calls(town, readers)
    check_pages(readers, "--xxx--")
    town.agree("setting_change", name="public_reading", value="true")
    check_pages(readers, "xxxxxxx")
