"""A timer is refused for lack of money: operators are told, it is fired again, and the ledger can
still be audited, exported, erased in, backed up and recovered. A timer waits a minute at least, and
so does this test. Then a faulty upgrade of another contract is undone."""
import csv
import json
import os
import urllib.request

import backups
import epochs
import harness
from harness import check, equal, wait_for
from party_keys import register

BONUS = "test.bonus"
AT_HOME = ("--node", "ville")
TEXT = os.path.join(harness.ROOT, "tests", "unit", "ledger", "bonus.rules")
CLUB = """rules 1
contract test.club HEADING
measure EUR to 0.01
party teller = "teller"
account dues [who: party]: EUR overdraft unlimited
account club: EUR
on charge(who: party) signed by teller dated day(now, "UTC") {
  transfer FEE from dues[who] to club
  schedule remind(who: who) at now + duration("720h")
}
on remind(who: party) signed by clock { emit reminded { who: who } }
"""


def tell(bench, event, *arguments):
    words = [word for argument in arguments for word in ("--arg", argument)]
    return bench.json("submit", BONUS, event, "--as", "teller", *words)["outcomes"][0]["position"]


def wait_timers(bench, states):
    return wait_for(lambda: bench.lines("timer", "list"), f"the timers become {states}",
                    lambda timers: [t["state"] for t in timers] == states, 180)


def profile_of(bench, institution):
    with open(bench.lab.profile, encoding="utf-8") as f:
        text = f.read().replace("ville/client/", f"{institution}/client/")
    with open(bench.lab.path(institution + ".json"), "w", encoding="utf-8") as f:
        f.write(text)
    return f.name


def deploy_club(bench, version, effective, fee, more="", *options):
    path = os.path.join(bench.folder, f"club-{version}.rules")
    heading = f"version {version} effective {effective}"
    heading += f" replaces {version - 1}" if version > 1 else ""
    with open(path, "w", encoding="utf-8") as f:
        f.write(CLUB.replace("HEADING", heading).replace("FEE", fee) + more)
    return bench.run("contract", "deploy", path, *options)


def charge(bench, officer, who):
    bench.run("submit", "test.club", "charge", "--as", "teller", "--arg", f"who={who}")
    return bench.json("account", "show", f"test.club/dues[{who}]", profile=officer)["amount"]


def faulty_upgrade_is_undone(bench, officer):
    late = "table late [who: party] { since: date }\n"
    deploy_club(bench, 1, "2020-01-01", "12 EUR")
    charge(bench, officer, "ann")
    deploy_club(bench, 2, "2021-01-01", "1200 EUR", late)
    equal(charge(bench, officer, "bob"), "-1200.00 EUR", "version 2 overcharges")
    check("version 3 will not apply today: version 2" in
          deploy_club(bench, 3, "2020-01-01", "12 EUR", late, "--dry-run").stderr,
          "a correction with the old date is deployed with a warning")
    check("2 waiting timers (remind) stay on version 2, because their legal date is before 2999" in
          deploy_club(bench, 3, "2999-01-01", "1300 EUR", late).stderr,
          "signers learn which timers a version does not reach")

    opened = bench.lines("contract", "restore", "test.club", "1", "--propose", "--key",
                         "ville=" + bench.lab.path("ville", "keys", "governance.key"))
    equal(opened[0]["remaining"], ["2999-01-01"], "a proposal names the date that it leaves")
    number = str(opened[1]["proposal"]["number"])
    shown = bench.run("proposal", "show", number, "--lang", "en").stdout
    check("version 4 has the rules and the read policy of version 1" in shown,
          "voters see whose rules these are")
    bench.run("proposal", "withdraw", number)

    request = os.path.join(bench.folder, "restore.request")
    plan = bench.lines("contract", "restore", "test.club", "1", "--out", request)[0]
    equal([(step["effective"], step["adapted"]) for step in plan["restores"]],
          [("2021-01-01", "table late"), ("2999-01-01", "table late")],
          "one request replaces the current and the planned version")
    check("version 5 has the rules and the read policy of version 1" in
          bench.run("request", "sign", request).stderr, "a signer of the file is told the same")
    bench.run("submit", request)
    equal(charge(bench, officer, "eve"), "-12.00 EUR", "the first version's fee applies again")
    equal(bench.json("contract", "restore", "test.club", "1")["restores"], [],
          "repeating the command deploys nothing")
    listed = bench.run("ledger", "watch", "--contract", "test.club", "--version", "2", "--postings",
                       *AT_HOME, profile=officer).stdout
    equal([(row["from_key"], row["amount"]) for row in csv.DictReader(listed.splitlines())],
          [("bob", "1200.00 EUR")], "the faulty version's postings are listed")

    path = os.path.join(bench.folder, "renamed.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(CLUB.replace("HEADING", "version 6 effective 2021-01-01 replaces 5")
                .replace("FEE", "12 EUR").replace("remind", "warn") + late)
    check("3 waiting timers (remind) will be rejected" in
          bench.run("contract", "deploy", path, "--dry-run").stderr,
          "signers learn which timers a version breaks")
    check("3 waiting timers may be rejected" in bench.run(
        "contract", "deploy", path, "--dry-run", profile=profile_of(bench, "energie")).stderr,
          "a signer who may not see their events gets their number")


def operators_are_told(bench, officer):
    facts = bench.wait_alarm("ville", "timer-refused")
    alarm = next(a for a in facts["alarms"] if a["code"] == "timer-refused")
    check(f"2 timers of {BONUS}" in alarm["text"] and "timer retry" in alarm["remedy"],
          f"status: {alarm['text']}")
    url = f"http://{bench.lab.node('ville')['metrics']}/metrics"
    with urllib.request.urlopen(url, timeout=60) as page:
        lines = page.read().decode().splitlines()
    check(any('alarm="timer-refused"' in line and line.endswith(" 1") for line in lines),
          "Prometheus is told")
    said = bench.run("timer", "list", BONUS, "--refused", *AT_HOME, profile=officer).stdout
    check('"whom":["ann","bob"]' in said and "budget would fall below its limit" in said,
          f"an officer at home reads why:\n{said}")
    told = bench.lines("timer", "list", profile=profile_of(bench, "energie"))
    check(len(told) == 2 and not any({"event", "args", "outcome"} & set(t) for t in told) and
          "ann" not in json.dumps(told), "whom it does not concern learns that, and when")


def outlives_the_nodes(bench, officer):
    kept = bench.lines("timer", "list", *AT_HOME, profile=officer)
    folder = os.path.join(bench.folder, "backups")
    check(backups.verify(bench, backups.take(bench, "ville", folder)["backup"])["proved"],
          "a backup with a kept timer is proved")
    bench.wait_level()
    for name in bench.nodes:
        bench.kill(name)
    epoch = epochs.Epoch(bench, 2, bench.lab.path("ville", "data"))
    epoch.propose()
    epoch.sign("energie")
    for name in bench.nodes:
        epoch.begin(name)
    epoch.start()
    bench.wait_alarm("ville", "timer-refused", 120)
    found = bench.lines("timer", "list", *AT_HOME, profile=officer)
    check(found == kept, "a recovered ledger has it, too")


def test(bench, _args):
    bench.up(3, options=["--metrics", "--zone", "UTC"])  # as the contract has it
    officer = bench.officer()
    register(bench, "teller", "ville")
    bench.run("contract", "deploy", TEXT)
    tell(bench, "fill", "amount=4 EUR")
    promised = tell(bench, "promise", "name=july", 'whom=["ann","bob"]')
    tell(bench, "promise", "name=mistake", 'whom=["x","y","z"]')
    equal(len(bench.lines("timer", "list", BONUS)), 2, "two timers are listed")
    bench.run("timer", "list", "no.such", code=1)
    july, mistake = (str(t["position"]) for t in wait_timers(bench, ["refused"] * 2))
    operators_are_told(bench, officer)

    bench.run("erasure", "new", "request", str(promised))
    retry = ["timer", "retry", BONUS, july, "--as"]
    bench.run(*retry, "ville.officer", "--dry-run", code=1)
    tell(bench, "fill", "amount=1 EUR")
    bench.run(*retry, "ville.officer", "--dry-run")
    check("officer of ville" in bench.run(*retry, "energie.officer", code=1).stdout,
          "an institution without a party in the contract does not fire it")
    fired = bench.json(*retry, "ville.officer")["outcomes"][0]["position"] + 1
    equal(wait_timers(bench, ["refused"])[0]["position"], int(mistake), "it fires by itself")
    bench.run(*retry, "ville.officer", code=1)
    for who in ("ann", "bob"):
        equal(bench.json("account", "show", f"{BONUS}/bonus[{who}]", profile=officer)["amount"],
              "2.50 EUR", f"{who} has 2.50 EUR, although the promise was erased meanwhile")
    check(bench.json("request", "explain", str(fired), profile=officer)["recomputed"],
          "it is explained")
    check(bench.json("ledger", "audit", profile=officer)["ok"],
          "an audit holds while one is still kept")
    outlives_the_nodes(bench, officer)

    bench.run("timer", "abandon", BONUS, "--all")
    bench.wait_well()
    equal(bench.lines("timer", "list"), [], "the other one is given up, and the alarm ends")
    faulty_upgrade_is_undone(bench, officer)
    exported = os.path.join(bench.folder, "exported")
    bench.run("ledger", "export", exported, profile=officer)
    check(bench.json("ledger", "audit", exported)["ok"], "so does that of an export")
    bench.wait_level()
    bench.kill("social", 15)
    check(bench.json("ledger", "audit", bench.lab.path("social", "data2"))["ok"],
          "and that of a node's disk")


if __name__ == "__main__":
    harness.main(test, strict_reads=False)
