"""Follows the runbook for a faulty contract. Each institution uses only its own governance key, and
payments of another contract go on throughout."""
import os
import threading
from concurrent.futures import ThreadPoolExecutor

import guide
import harness
from harness import check, equal

OFFICE, MEMBERS = "pmo.roquefort", [f"club.m{i}" for i in range(100)]
CLUB = f"""rules 1
contract club.town HEADING
measure EUR to 0.01
party office = "{OFFICE}"
account dues [who: party]: EUR overdraft unlimited
account club: EUR
on charge(who: party) signed by office dated day(now, "Europe/Paris") {{
  clause 1 "The yearly fee"
  transfer FEE from dues[who] to club
  schedule remind(who: who) at now + duration("24h")
}}
on remind(who: party) signed by clock {{ emit reminded {{ who: who }} }}
"""


def write(bench, name, text):
    with open(os.path.join(bench.folder, name), "w", encoding="utf-8") as f:
        f.write(text)
    return f.name


def overcharge(bench):
    first = CLUB.replace("HEADING", "version 1 effective 2020-01-01").replace("FEE", "12 EUR")
    second = CLUB.replace("HEADING", "version 2 effective 2021-01-01 replaces 1")
    second = second.replace("FEE", "1200 EUR") + "table late [who: party] { since: date }\n"
    bench.run("contract", "deploy", write(bench, "1.rules", first))
    bench.run("contract", "deploy", write(bench, "2.rules", second))
    members = write(bench, "members.csv", "\n".join(["who", *MEMBERS, ""]))
    bench.run("request", "import", "club.town", members, "--event", "charge", "--as", OFFICE)


def pay_until(bench, stop):
    paid = 0
    while not stop.wait(0.2):
        bench.run("submit", "transfer.roquefort", "pay", "--as", OFFICE, "--arg=debtor=lea",
                  "--arg=creditor=mill", "--arg=amount=1.00 EUR")
        paid += 1
    return paid


def balances(bench, family):
    return {line["account"]: line["amount"]
            for line in bench.lines("account", "list", family, profile=bench.officer())}


def main(bench, _args):
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    overcharge(bench)
    key = {name: f"--key {name}={bench.lab.path(name, 'keys', 'governance.key')}"
           for name in bench.nodes}
    own_keys = [("(?m)^concordat (.* --propose|proposal new)\\b.*", rf"\g<0> {key['ville']}"),
                ("(?m)^concordat proposal vote .*", rf"\g<0> {key['energie']}")]
    stop = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        payments = pool.submit(pay_until, bench, stop)
        try:
            guide.run(bench, "how-to/govern/stop-a-faulty-contract.md", own_keys,
                      f"export CONCORDAT_PROFILE={bench.lab.profile}")
        finally:
            stop.set()
    check(payments.result() > 0, "payments of another contract were made meanwhile")
    equal(balances(bench, "transfer.roquefort/wallet")["wallet[mill]"],
          f"{payments.result()}.00 EUR", "each of them is booked")
    equal(balances(bench, "club.town/dues"),
          {f"dues[{member}]": "-12.00 EUR" for member in MEMBERS},
          "every member has paid 12 EUR")

    said = bench.run("timer", "cancel", "club.town", "--event", "remind").stdout
    check("timers cancelled: 100; still waiting: 0" in said, "one request cancels their timers")
    check(bench.json("ledger", "audit", profile=bench.officer())["ok"], "an audit replays it all")


if __name__ == "__main__":
    harness.main(main, level=5, strict_reads=False)
