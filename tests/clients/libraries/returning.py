"""Submits, explains record 1 and verifies its receipt. Arguments: profile, timeout."""
import sys

from concordat import Ledger, verify_receipt

with Ledger(sys.argv[1], as_="pmo.roquefort", timeout=float(sys.argv[2])) as ledger:
    ledger.submit("transfer.roquefort", "pay", debtor="lea", creditor="tom", amount="1 EUR")
    ledger.explain(1)
    assert verify_receipt(ledger.receipt(1), ledger.policy()).position == 1
