"""Follows the runbook for a faulty contract. Each institution uses only its own governance key, and
payments of another contract go on throughout."""
import datetime
import json
import os
import shutil
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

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
GARDEN = f"""rules 1
contract garden.town HEADING
measure EUR to 0.01
party office = "{OFFICE}"
table member [who: party] max 20 {{ since: date }}
account dues [who: party]: EUR overdraft unlimited
account club: EUR
on admit(who: party) signed by office dated day(now, "Europe/Paris") {{
  set member[who] = {{ since: day(now, "Europe/Paris") }}
  schedule tick() at now + duration("24h")
}}
on tick() signed by clock {{
  for m in member {{
    transfer 2 EUR from dues[m.who] to club
  ENDING
}}
"""
AGAIN = 'schedule tick() at now + duration("24h")'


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


def garden(bench, heading, ending):
    text = GARDEN.replace("HEADING", heading).replace("ENDING", ending)
    return write(bench, "garden.rules", text)


def signers_see_a_moved_schedule(bench):
    first = garden(bench, "version 1 effective 2020-01-01", "}\n  " + AGAIN)
    bench.run("contract", "deploy", first)
    heading = "version 2 effective 2021-01-01 replaces 1"
    source = garden(bench, heading, f"  {AGAIN}\n  }}")
    request = os.path.join(bench.folder, "garden.request")
    bench.run("contract", "deploy", source, "--out", request)
    shown = bench.run("request", "sign", request)
    equal(json.loads(shown.stdout)["events"][0]["deploys"], f"contract garden.town {heading}",
          "a signer sees which version a file deploys")
    check("'tick' schedules itself inside a loop" in shown.stderr, "and is warned of the loop")
    with open(source, encoding="utf-8") as f:
        equal(bench.run("request", "sign", request, "--text").stdout, f.read(), "she can read it")
    check(f"+ {AGAIN}  // inside: for m in member" in
          bench.run("request", "sign", request, "--diff").stdout, "the difference shows the move")
    for ending, multiplies in ((f"}}\n{AGAIN}\n{AGAIN}", True),
                               (f"}}\nif now > now {{ {AGAIN} }} else {{ {AGAIN} }}", False)):
        warnings = bench.run("contract", "check", garden(bench, heading, ending)).stderr
        equal("can multiply" in warnings, multiplies, "two schedules multiply only on one path")


def hidden_postings_are_reported(bench):
    bench.run("submit", "garden.town", "admit", "--as", OFFICE, "--arg", "who=club.m1")
    postings = "ledger", "watch", "--contract", "garden.town", "--postings", "--version"
    check("may be incomplete" in bench.run(*postings, "1", code=1).stderr,
          "an office that cannot read what timers post gets no list that passes for complete")
    check(bench.run(*postings, "9", code=1).stdout == "", "an unknown version is an error")
    until = datetime.date.today() + datetime.timedelta(days=30)
    bench.run("proposal", "new", "action", "sight_grant", f"--arg=party={OFFICE}",
              "--arg=contract=garden.town", "--arg=place=*", f"--arg=until={until}")
    equal(bench.run(*postings, "1").stderr, "", "with a grant, its list is complete")
    own = Path(bench.folder, "own")
    bench.run("party", "write-profile", OFFICE, "--dir", own)
    shutil.copy(bench.lab.path("parties", f"{OFFICE}.key"), own)
    shown = subprocess.run([bench.cli, "status", own, "--json"], capture_output=True, check=False)
    equal(json.loads(shown.stdout)["ledgers"][0]["error"], None, "`status` takes a party's folder")


def decisions_are_previewed(bench, one_key):
    check("--propose" in bench.run("contract", "pause", "garden.town", *one_key, code=1).stderr,
          "a single institution is told how to ask the others")
    pause = os.path.join(bench.folder, "pause.request")
    bench.run("contract", "pause", "garden.town", "--out", pause)
    bench.run("submit", pause)
    said = bench.run("contract", "resume", "garden.town", "--grace", "0", "--dry-run").stderr
    check("0 overdue timers fire at once" in said, "a resume without grace counts overdue timers")
    check("rules that were paused apply again" in said, "it warns that nothing was corrected")

    resume = os.path.join(bench.folder, "resume.request")
    bench.run("contract", "resume", "garden.town", "--grace", "36h", "--out", resume)
    check("grace period of 1d 12h: if it begins now, 1 timers are postponed" in
          bench.run("request", "sign", resume).stderr, "a signer sees what a resume postpones")
    opened = bench.json("timer", "cancel", "garden.town", "--event", "tick", "--propose", *one_key)
    check("cancels 1 of 1 waiting timers" in
          bench.run("proposal", "show", str(opened["proposal"]["number"]), "--lang", "en").stdout,
          "a voter sees what a cancellation removes")
    bench.run("submit", resume)
    check("nothing was done now" in bench.run("submit", pause, code=1).stderr,
          "an old file does not seem to pause the contract again")
    bench.run("contract", "pause", "garden.town")
    said = bench.run("contract", "resume", "garden.town", "--grace", "0", "--dry-run").stderr
    check("grace period of 1d 1" in said,
          "a second resume previews the grace period that the first one announced")
    bench.run("contract", "resume", "garden.town", "--grace", "0")


def garden_version(bench, number, effective, ending):
    heading = f"version {number} effective {effective} replaces {number - 1}"
    return garden(bench, heading, "}\n" + ending)


def harmful_grace_is_refused(bench, one_key):
    resume = "contract", "resume", "garden.town"
    bench.run("contract", "pause", "garden.town")
    opened = bench.json(*resume, "--grace", "48h", "--propose", *one_key)
    bench.run("contract", "deploy", garden_version(
        bench, 2, "2021-01-01", 'schedule tick() at timestamp("2999-01-01T00:00:00Z")'))
    chain = "could break a chain of timers in garden.town: in version 2, line 16, the timer 'tick'"
    shown = bench.run("proposal", "show", str(opened["proposal"]["number"]), "--lang", "en").stdout
    check(chain in shown, "a voter is warned of a risk that came after the proposal")
    bench.run("contract", "deploy", garden_version(bench, 3, "2022-01-01", AGAIN))
    generic = "proposal", "new", "action", "contract_resume", "--arg=contract=garden.town", *one_key
    for command in ((*resume, "--grace", "48h"), (*resume, "--grace", "same", "--propose"),
                    (*resume, "--grace", "1s", "--out", os.path.join(bench.folder, "no.request")),
                    generic, (*generic, "--arg=grace=60")):
        check(chain in bench.run(*command, code=1).stderr,
              "a grace period is refused while some day has the version with the risk")
    bench.run(*generic, "--arg=grace=0")
    bench.run("contract", "deploy", garden_version(bench, 4, "2021-01-01", AGAIN))
    bench.run(*resume, "--grace", "48h", "--dry-run")
    by_hour = 'transfer 1 EUR * now.getHours("UTC") from dues[office] to club'
    bench.run("contract", "deploy", garden_version(bench, 5, "2022-01-01", by_hour))
    check("could change a price" in bench.run(*resume, "--grace", "48h", code=1).stderr,
          "so is one that could change a price")
    bench.run(*resume, "--grace", "0")


def recurring_timers_are_reviewed(bench, one_key):
    """One timer of version 5 is waiting."""
    fee = f"transfer fee from dues[office] to club\n{AGAIN}"
    source = Path(garden_version(bench, 6, "2999-01-01", fee))
    source.write_text(source.read_text("utf-8") + "term fee: EUR = 3 EUR\n", "utf-8")
    said = bench.run("proposal", "new", "contract", source, *one_key, code=1).stderr
    check("recurs without `dated`" in said, "a recurring timer with frozen terms is not proposed")
    meant = source.read_text("utf-8").replace("transfer fee", 'transfer fee[day(now, "UTC")]')
    source.write_text(meant, "utf-8")
    opened = bench.run("proposal", "new", "contract", source, "--json", *one_key)
    number = json.loads(opened.stdout.splitlines()[-1])["proposal"]["number"]
    shown = bench.run("proposal", "show", str(number), "--lang", "en").stdout
    for said in opened.stderr, shown:
        check("keeps the old terms permanently" in said,
              "proposer and voters learn that a recurring timer misses changed terms")
    source.write_text(source.read_text("utf-8").replace("2999", "2022").replace(
        "by clock", 'by clock dated day(now, "UTC")'), "utf-8")
    said = bench.run("contract", "deploy", source, "--dry-run", "--node", "ville",
                     profile=bench.officer()).stderr
    check("recurs" not in said and "1 waiting timers (tick) will be rejected unless" in said,
          "and that adding `dated` would reject the timers that wait")

    dated = GARDEN.replace("garden.town", "orchard.town").replace("ENDING", "}\n" + AGAIN).replace(
        "by clock", 'by clock dated day(now, "UTC")')
    first = dated.replace("HEADING", "version 1 effective 2020-01-01")
    second = dated.replace("HEADING", "version 2 effective 2999-01-01 replaces 1")
    bench.run("contract", "deploy", write(bench, "orchard.rules", first))
    bench.run("submit", "orchard.town", "admit", "--as", OFFICE, "--arg", f"who={OFFICE}")
    deploy = "contract", "deploy", write(bench, "orchard.rules", second), "--dry-run"
    of_officer = bench.run(*deploy, "--node", "ville", profile=bench.officer()).stderr
    for said, timers in (of_officer, "timers (tick)"), (bench.run(*deploy).stderr, "timers"):
        check(f"{timers} stay on version 1" in said and "permanently" not in said,
              "a chain with `dated` follows the new terms, and nobody is told otherwise")


def tables_are_paged(bench):
    """Not part of the runbook: `first` needs a ledger at level 5, and this is one."""
    with open(os.path.join(harness.ROOT, "tests/vectors/rules/pages.rules"), encoding="utf-8") as f:
        text = f.read().replace('= "office"', f'= "{OFFICE}"').replace('"office"', f'"{OFFICE}"')
    bench.run("contract", "deploy", write(bench, "pages.rules", text))

    def submit(events, *options):
        lines = "".join(json.dumps({"action": name, "args": args}) + "\n" for name, args in events)
        return bench.json("submit", "vectors.pages", "--events", write(bench, "events", lines),
                          "--as", OFFICE, *options)

    def left(decision):
        return next(effect[-1]["claims"] for effect in decision["effects"] if effect[0] == "emit")

    days = [f"2019-0{month}-01" for month in range(1, 6)]
    filed = submit([("file", {"who": "ann", "days": days[:2]}),
                    ("annotate", {"who": "ann", "no": 1})])["outcomes"]
    check(bench.json("request", "explain", str(filed[0]["position"]))["recomputed"],
          "a page under a leading key is explained from its inputs")
    sweeps = [("file", {"who": "bob", "days": days}), *3 * [("sweep", {"before": "2020-01-01"})]]
    equal([left(event) for event in submit(sweeps, "--dry-run")["events"][1:]], [5, 3, 2],
          "in a dry run, each page sees what earlier events wrote and removed")
    swept = submit(sweeps)["outcomes"]
    equal([row["key"][0] for row in bench.lines("row", "list", "vectors.pages", "claim")],
          ["ann", "ann"], "so it does in a block")
    check("pages through a whole table" in
          bench.run("request", "explain", str(swept[1]["position"]), code=1).stderr,
          "explain says why it cannot explain a sweep")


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
    signers_see_a_moved_schedule(bench)
    hidden_postings_are_reported(bench)
    for part in decisions_are_previewed, harmful_grace_is_refused, recurring_timers_are_reviewed:
        part(bench, key["ville"].split(" ", 1))
    tables_are_paged(bench)
    check(bench.json("ledger", "audit", profile=bench.officer())["ok"], "an audit replays it all")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
