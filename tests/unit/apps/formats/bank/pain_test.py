#!/usr/bin/env python3
"""Orders for a bank against the table of rules, and against ISO's own schemas.

usage: pain_test.py rules|schemas PAIN_SAMPLE FOLDER

The schemas are those of a Debian package, which is unpacked into FOLDER, not installed: it would
bring a server with it.
"""
import datetime
import glob
import importlib
import os
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../../lib"))
pain_rules = importlib.import_module("pain_rules")
play_bank = importlib.import_module("play_bank")

PACKAGE = "tryton-modules-account-payment-sepa"
# Each makes a good order one that a bank refuses.
DAMAGE = [
    (rb"<NbOfTxs>3", b"<NbOfTxs>4"), (rb">12\.50<", b">12.51<"), (rb">0\.01<", b">0.00<"),
    (rb'Ccy="EUR"', b'Ccy="CHF"'), (rb"DE8937", b"DE8837"), (rb"B-3", b"B-1"),
    (rb"<MsgId>B", b"<MsgId>/B"), (rb"<MsgId>B", b"<MsgId>" + b"B" * 36), (rb"xx<", b"xxx<"),
    (rb"Kiosk", "Küosk".encode()), (rb"2026-08-17", b"2026-08-16"), (rb"SLEV", b"DEBT"),
    (rb"<(BIC|BICFI)>(\w+)</\w+>", rb"<BIK>\2</BIK>"), (rb"<Ctry>CH</Ctry>", b""),
    (rb"(<PmtMtd>.*\n)(.*\n)", rb"\2\1"), (rb"<PmtId>.*\n", b""), (rb"(<ChrgBr>.*\n)", rb"\1\1"),
]


def check(fact: object, text: str) -> None:
    if not fact:
        sys.exit(f"FAILED: {text}")
    print(f"ok: {text}")


def sample(program: str, name: str) -> bytes:
    return subprocess.run([program, name], check=True, capture_output=True).stdout


def is_taken(data: bytes) -> bool:
    try:
        return bool(pain_rules.read(data))
    except pain_rules.Refused:
        return False


def by_rules(program: str) -> None:
    for name in pain_rules.MESSAGES:
        data = sample(program, name)
        kind, message = pain_rules.read(data)
        check(kind == name and message.findtext("GrpHdr/CtrlSum") == "1000000012.50", name)
        check("Backerei Muller + Sohne" in [e.text for e in message.iter("Nm")]
              and [e.text for e in message.iter("Ustrd")] == ["ete 2026 + co", "x" * 140],
              "names and texts are in the SEPA character set")
        amended = [debit.findtext("PmtId/EndToEndId") for debit in message.iter("DrctDbtTxInf")
                   if debit.findtext(".//AmdmntInd") == "true"
                   and debit.findtext(".//OrgnlDbtrAcct/Id/Othr/Id") == "SMNDA"]
        check(amended == (["B-2"] if name.startswith("pain.008") else []),
              "only the debit from a new account amends its mandate")
        originals = [[e.text for e in old.iter() if e.text]
                     for old in message.iter("OrgnlCdtrSchmeId")]
        check(originals == ([["Old Name", "DE79ZZZ01234567890", "SEPA"], ["Old Name"]]
                            if name.startswith("pain.008") else []),
              "an amendment has only what the creditor has changed")
        own = message.find("PmtInf/Cdtr/PstlAdr"), message.find("PmtInf/Dbtr/PstlAdr")
        check([address is not None for address in own] == [False, name.startswith("pain.001")],
              "a transfer to Switzerland has the payer's address, and a debit not the creditor's")
        unseen = [old for old, new in DAMAGE if is_taken(re.sub(old, new, data, count=1))]
        check(not unseen, f"the rules refuse {len(DAMAGE)} kinds of damage {unseen or ''}")
        for other in pain_rules.MESSAGES:
            check(is_taken(data.replace(name.encode(), other.encode())) == (other == name),
                  f"as {other}: only under its own name")
    days = (datetime.date(2000, 1, 1) + datetime.timedelta(n) for n in range(73049))
    check(sample(program, "days").decode().split()
          == [str(d) for d in days if d.weekday() < 5 and not pain_rules.is_business_day(d)],
          "two computations of Easter close TARGET on the same days, 2000 to 2199")


def fetch_schemas(folder: str) -> dict[str, str]:
    pattern = os.path.join(folder, "*.xsd")
    if not glob.glob(pattern) and shutil.which("apt-get"):
        with tempfile.TemporaryDirectory() as scratch:
            subprocess.run(["apt-get", "download", PACKAGE], cwd=scratch, capture_output=True)
            for package in glob.glob(os.path.join(scratch, "*.deb")):
                subprocess.run(["dpkg-deb", "-x", package, scratch], check=True)
            for path in glob.glob(os.path.join(scratch, "**", "*.xsd"), recursive=True):
                shutil.copy(path, folder)
            if os.listdir(scratch) and not glob.glob(pattern):
                print(f"SKIP: this release's {PACKAGE} has no ISO 20022 schemas")
                sys.exit(77)
    return {os.path.basename(path)[:-4]: path for path in glob.glob(pattern)}


def faults(schema: str, data: bytes) -> str:
    done = subprocess.run(["xmllint", "--nonet", "--noout", "--schema", schema, "-"], input=data,
                          capture_output=True)
    return done.stderr.decode() if done.returncode != 0 else ""


def notice_of_test_bank(program: str, style: str) -> bytes:
    """The entries of camt.053.001.02 are those of camt.054.001.02, whose schema is at hand."""
    bank = play_bank.Bank("FR1420041010050500013M02606", style)
    day = datetime.date(2026, 8, 17)
    with tempfile.NamedTemporaryFile() as f:
        f.write(sample(program, "pain.008.001.02"))
        f.flush()
        bank.give_back(bank.take(f.name)[0], day, fee=300)
    bank.receive(day, 1, play_bank.iban("NL", 1), "a & b", "Name", pending=True)
    text = re.sub(r"<Bal>.*?</Bal>", "", bank.document(bank.statement(day, day)))
    text = text.replace("camt.053", "camt.054").replace("BkToCstmrStmt", "BkToCstmrDbtCdtNtfctn")
    return text.replace("Stmt>", "Ntfctn>").encode()


def by_schemas(program: str, folder: str) -> None:
    schemas = fetch_schemas(folder) if shutil.which("xmllint") else {}
    if not schemas:
        print(f"SKIP: this needs xmllint, and apt-get download {PACKAGE}")
        sys.exit(77)
    for name in ("pain.008.001.02", "pain.001.001.03"):
        data = sample(program, name)
        found = faults(schemas[name], data)
        check(not found, f"{name} is valid by ISO's schema {found}")
        check(faults(schemas[name], data.replace(b"BIC>", b"BICFI>")), "and a damaged one is not")
    for style in ("fr", "nl", "bare"):
        found = faults(schemas["camt.054.001.02"], notice_of_test_bank(program, style))
        check(not found, f"the test bank's entries in the style {style} are valid {found}")


if __name__ == "__main__":
    if sys.argv[1] == "rules":
        by_rules(sys.argv[2])
    else:
        by_schemas(sys.argv[2], sys.argv[3])
