"""Meter files into contracts: nothing is sent that should not be, corrections end where the right
file would have ended, a second run changes nothing, and every delivered contract is served.

Each question has a contract of its own on one ledger, so that two of them can be compared. The
solar contracts of release 0.6 stand for a user's own, whose events the import has to find.
"""
import datetime
import json
import os
import pty
import random
import re
import shutil
import subprocess

import day_import_checks
import harness
import read_calls
from harness import check, equal
from meter_files import ZONE, Files, deploy

MEMBERS, PRODUCERS = ["c01", "c02", "c03", "c04"], ["p01", "p02"]

# An event that depends on something else than members, under names that no importer can know.
GATE = '''rules 1
contract test.gate version 1 effective %s
"A gate"
measure Wh to 0.001
party grid = "enedis"
record Ablesung { zaehler: party, menge: Wh }
table offen [was: "tor"] { seit: date }
table kunde [wer: party] { seit: date }
table wert [beginn: timestamp, wer: party] max 9 { menge: Wh }
on oeffnen(was: "tor") signed by grid dated day(now, "Europe/Paris") {
  clause 1 "The gate opens"
  set offen[was] = { seit: day(now, "Europe/Paris") }
}
on aufnehmen(wer: party) signed by grid dated day(now, "Europe/Paris") {
  clause 2 "Who is read"
  set kunde[wer] = { seit: day(now, "Europe/Paris") }
}
on ablesung(beginn: timestamp, alle: list<Ablesung by zaehler, max 9>) signed by grid
    dated day(beginn, "Europe/Paris") {
  clause 3 "Readings pass an open gate"
  require has(offen["tor"]) else "the gate is shut"
  require alle.all(a, a.zaehler in kunde) else "unknown"
  for a in alle { set wert[beginn, a.zaehler] = { menge: a.menge } }
}
'''


def submit(bench, contract, action, party, **args):
    bench.run("submit", contract, action, "--as", party,
              *[f"--arg={k}={v}" for k, v in args.items()])


def load(bench, contract, path, *options, code=0):
    """One import; its report, and what it said to people."""
    done = bench.run("community", "import", "readings", contract, path,
                     "--as", "enedis", "--json", *options, code=code, timeout=300,
                     profile=bench.role("enedis"))
    return json.loads(done.stdout.splitlines()[-1]) if done.stdout else None, done.stderr


def admit(bench, name):
    path = os.path.join(bench.folder, "admit.csv")
    with open(path, "w", encoding="utf-8") as f:
        f.write("meter,price\n" + "".join(f"{c},\n" for c in MEMBERS) +
                "".join(f"{p},0.12 EUR/kWh\n" for p in PRODUCERS))
    bench.run("community", "import", "members", name, path, "--same-person", "*")


def solar(bench, name, month):
    deploy(bench, "released/0.6/solar", name, month)
    admit(bench, name)


def height(bench):
    return bench.facts()["height"]


def state(bench, contract, tables, accounts):
    """As an auditor sees it: no party reads all of these."""
    auditor = bench.auditor(contract)
    found = {t: bench.lines("row", "list", contract, t, profile=auditor) for t in tables}
    for account in accounts:
        found[account] = bench.json("account", "show", f"{contract}/{account}",
                                    profile=auditor)["quanta"]
    return found


def unchanged(bench, contract, path, *options, code=0, what="a second run"):
    before = height(bench)
    report, _ = load(bench, contract, path, *options, code=code)
    check(report["accepted"] == report["rejected"] == 0 and height(bench) == before,
          f"{what} changes nothing")
    return report


def same_requests(bench, files):
    """Two slots make the request that they made when files were first imported."""
    del files
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    submit(bench, "solar.roquefort", "admit", "pmo.roquefort", meter="c01")
    submit(bench, "solar.roquefort", "admit", "pmo.roquefort", meter="p01", price="0.12 EUR/kWh")
    path = os.path.join(bench.folder, "two.csv")
    with open(path, "w", encoding="utf-8") as f:
        f.write("ts,c01,p01\n1664834400,235,12.5\n1664835300,20.25,\n")
    load(bench, "solar.roquefort", path)
    answer = bench.json("request", "show", "enedis", "a61d652e035292b19e2301f862ed343b",
                        profile=bench.role("enedis"))
    check([o["end"] for o in answer["outcomes"]] == ["accepted"] * 2, "the request id is the same")
    names = ["event=metering", "start=start", "made=made", "used=used", "meter=meter",
             "energy=energy"]
    unchanged(bench, "solar.roquefort", path, *["--" + name for name in names],
              what="the same with every name given")


def part_sight(bench, files):
    """Who sees only her own rows is told that the comparison with the ledger lacks the others."""
    del files
    for party, tables in (("pmo.roquefort", ["reading"]), ("enedis", []),
                          ("supplier.surplus", ["member", "producer"])):
        folder = os.path.join(bench.folder, party)
        bench.run("party", "write-profile", party, "--dir", folder)
        shutil.copy(bench.lab.path("parties", party + ".key"), folder)
        said = bench.run("community", "import", "readings", "solar.roquefort",
                         os.path.join(bench.folder, "two.csv"), "--dry-run", code=(0, 1, 2),
                         profile=os.path.join(folder, "profile.json")).stderr
        equal(sorted(re.findall(r"sees only some rows of '(\w+)'", said)), tables,
              f"{party} is warned of {tables}")


def corrections(bench, files):
    """Ten wrong readings, billed, then the right file: as if it had been right at once."""
    right = files.readings(range(3), MEMBERS + PRODUCERS)
    wrong = dict(right)
    for key in random.Random(2).sample(sorted(right), 10):
        wrong[key] += 123_456
    right_path, wrong_path = files.write("right.csv", right), files.write("wrong.csv", wrong)
    for name, path in (("test.revised", wrong_path), ("test.once", right_path)):
        solar(bench, name, files.month)
        report, _ = load(bench, name, path)
        check(report["accepted"] == report["slots"] == 288, f"{name}: all slots are accepted")
    unchanged(bench, "test.once", right_path)
    submit(bench, "test.revised", "close", "pmo.roquefort", period=files.month)
    slots = {ts for (ts, _), v in wrong.items() if v != right[ts, _]}
    shown = bench.run("community", "import", "readings", "test.revised", right_path,
                      "--dry-run", profile=bench.role("enedis"))
    check("10 readings differ from what is settled" in shown.stdout, "the differences are shown")
    report, _ = load(bench, "test.revised", right_path)
    check(report["differ"] == 10 and report["corrected"] == report["accepted"] == len(slots),
          f"ten readings are corrected in {len(slots)} slots")
    unchanged(bench, "test.revised", right_path)
    for name in ("test.revised", "test.once"):
        submit(bench, name, "close", "pmo.roquefort", period=files.month)
    tables = ("interval", "reading", "daily", "supply", "surplus", "invoiced", "bought")
    accounts = [f"{kind}[{m}]" for kind in ("wallet", "origin") for m in MEMBERS + PRODUCERS]
    accounts += ["vat_due", "wallet[pmo.roquefort]", "wallet[supplier.surplus]"]
    revised, once = [state(bench, n, tables, accounts) for n in ("test.revised", "test.once")]
    wrong = [k for k in once if revised[k] != once[k]]
    check(not wrong and any(once[a] for a in accounts),
          f"shares, balances and bills are those of the right file {wrong}")
    load(bench, "test.revised", wrong_path)
    report, _ = load(bench, "test.revised", right_path)
    check(report["corrected"] == len(slots), "corrections of corrections number themselves")


def members(bench, files):
    """Who is missing or unknown is named; nothing is sent before somebody says it is right."""
    # The ledger's first version may be a later one.
    first = f"effective {files.month}"
    deploy(bench, "released/0.6/solar", "test.members", files.month,
           **{f"version 1 {first}": f"version 3 {first} replaces 2"})
    admit(bench, "test.members")
    short = files.readings([0], ["c01", "c02", "c04", *PRODUCERS])
    path = files.write("short.csv", short)
    before = height(bench)
    _, said = load(bench, "test.members", path, code=2)
    check("--without c03" in said and height(bench) == before,
          "a missing member is named, nothing sent")
    done = bench.run("community", "import", "readings", "test.members", path,
                     "--dry-run", code=2, profile=bench.role("enedis"))
    check("--without c03" in done.stderr and "c04" in done.stdout,
          "--dry-run says the same, with the table")
    report, _ = load(bench, "test.members", path, "--without", "c03")
    check(report["accepted"] == 96, "--without sends it")
    _, said = load(bench, "test.members", path, "--without", "c33", code=2)
    check("--without c33" in said and "--without c03" in said, "all faults are told at once")
    stranger = files.write("stranger.csv", files.readings([1], [*MEMBERS, *PRODUCERS, "c09"]))
    _, said = load(bench, "test.members", stranger, code=1)
    check("--leave-out 09" in said or "--leave-out c09" in said, "a stranger is named")
    report, _ = load(bench, "test.members", stranger, "--leave-out", "c09")
    check(report["accepted"] == 96, "--leave-out sends the others")
    whole = files.write("whole.csv", {**files.readings([0], MEMBERS + PRODUCERS, seed=3), **short})
    report, _ = load(bench, "test.members", whole)
    check(report["corrected"] == 96 and bench.json("account", "show", "test.members/origin[c03]",
                                                   profile=bench.role("enedis"))["quanta"],
          "a meter that was forgotten is sent as a correction, and gets its share")
    unchanged(bench, "test.members", whole)
    deploy(bench, "released/0.6/solar", "test.sides", files.month,
           **{"made: list<Reading by meter, max 20>": "made: list<Reading by meter, max 30>",
              "used: list<Reading by meter, max 150>": "used: list<Reading by meter, max 25>"})
    admit(bench, "test.sides")
    report, _ = load(bench, "test.sides", whole)
    check(report["accepted"] == 96, "which list is the producers' follows from who is in it")
    early = files.write("early.csv", files.readings([-1], MEMBERS + PRODUCERS))
    _, said = load(bench, "test.members", early, code=1)
    check(str(files.month) in said, "readings from before the contract are told with its first day")


def stays(bench, files):
    """A member who leaves and comes back counts on its days, and is missed only on those."""
    solar(bench, "test.stays", files.month)
    day = [files.month + datetime.timedelta(days=n) for n in range(3)]
    submit(bench, "test.stays", "leave", "pmo.roquefort", meter="c02", last_day=day[0])
    admit(bench, "test.stays")  # the list still names it
    submit(bench, "test.stays", "admit", "pmo.roquefort", meter="c02", since=day[2])
    readings = files.readings(range(3), MEMBERS + PRODUCERS)
    away = {k: v for k, v in readings.items() if k[0] in files.slots(1) and k[1] != "c02"}
    report, _ = load(bench, "test.stays", files.write("away.csv", away))
    check(report["accepted"] == 96, "who has left is not missed")
    report, said = load(bench, "test.stays", files.write("stays.csv", readings))
    days = [r["key"][3] for r in bench.lines("row", "list", "test.stays",
                                             f"daily[{files.month},c02]")]
    check(report["accepted"] == 192 and "96 readings are from before or after" in said and
          days == [str(day[0]), str(day[2])], "its readings of the day between are left out")


def lists(bench, files):
    """Members and producers from a list; the same list again, and a longer one."""
    deploy(bench, "released/0.6/solar", "test.lists", files.month)
    path = os.path.join(bench.folder, "members.csv")

    def read(text, *options, code=0):
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)
        done = bench.run("community", "import", "members", "test.lists", path,
                         "--json", *options, "--same-person", "*", code=code)
        return json.loads(done.stdout) if done.stdout else done.stderr

    text = "meter;price\nC01;\nc02;\np01;0,12 \u20ac/kWh\n"
    before = height(bench)
    check(read(text, "--dry-run")["there"] == 0 and height(bench) == before,
          "--dry-run sends nothing")
    equal(read(text)["admitted"], 3, "members and a producer are admitted")
    before = height(bench)
    again = read(text)
    check(again["there"] == 3 and height(bench) == before, "a second run changes nothing")
    equal(read(text + "c03;\np01;0.13 EUR/kWh\n")["admitted"], 2, "what is new is added")
    rows = {r["key"][0]: r["row"] for t in ("member", "producer")
            for r in bench.lines("row", "list", "test.lists", t)}
    check(sorted(rows) == ["c01", "c02", "c03", "p01"] and
          [r["row"]["price"] for r in bench.lines("row", "list", "test.lists", "tariff")] ==
          ["0.13000 EUR/kWh"], "each is where it belongs")
    said = read("meter,price\np02,\np03,9\nc 4,\nc05,\n", code=2)
    check(all(f"members.csv:{line}: " in said for line in (2, 3, 4)) and ":5:" not in said,
          "every wrong row is told, and nothing is sent")
    check("admit(meter: party" in read("thing,colour\nc01,red\n", code=2),
          "columns are explained")
    deploy(bench, "released/0.6/solar-keys", "test.join", files.month)
    tomorrow = datetime.date.today() + datetime.timedelta(days=3)
    listed = os.path.join(bench.folder, "join.csv")
    with open(listed, "w", encoding="utf-8") as f:
        f.write(f"id,point,side,since\nAT1,c01,used,{tomorrow}\nAT2,p01,made,{tomorrow}\n")
    for count in (2, 0):
        done = bench.json("community", "import", "members", "test.join", listed,
                          "--same-person=*")
        check(done["admitted"] == count and done["there"] == 2 - count,
              f"another contract's event: {count} join")


def questions(bench, files):
    """On a terminal it asks; a script gets the refusal."""
    solar(bench, "test.asks", files.month)
    path = files.write("asks.csv", files.readings([0], [*MEMBERS[1:], *PRODUCERS]))
    command = [bench.cli, "community", "import", "readings", "test.asks", path,
               "--as", "enedis", "--profile", bench.role("enedis")]
    for answer, code in (("n", 2), ("y", 0)):
        ours, theirs = pty.openpty()
        os.write(ours, f"{answer}\n".encode())
        with subprocess.Popen(command, stdin=theirs, stderr=theirs, stdout=subprocess.PIPE) as p:
            out = p.communicate(timeout=60)[0].decode()
        said = os.read(ours, 65536).decode()
        os.close(ours)
        os.close(theirs)
        check(p.returncode == code and "[y/N]" in said and "Missing in the files: c01" in out,
              f"the answer {answer} counts")


def both_ways(bench, files):
    """A meter that consumes and produces is in both lists, each by the direction in the file."""
    solar(bench, "test.both", files.month)
    submit(bench, "test.both", "admit", "pmo.roquefort", meter="at77")
    submit(bench, "test.both", "admit", "pmo.roquefort", meter="at77", price="0.1 EUR/kWh")
    path = os.path.join(bench.folder, "both.csv")
    with open(path, "w", encoding="utf-8") as f:
        f.write("ts;meter;direction;Wh\n")
        for ts in files.slots(0):
            f.writelines(f"{ts};{m};consumption;{200 + n}\n" for n, m in enumerate(MEMBERS))
            f.writelines(f"{ts};{m};production;300\n" for m in PRODUCERS)
            f.write(f"{ts};AT77;consumption;50\n{ts};AT77;production;70\n")
    report, _ = load(bench, "test.both", path)
    row = bench.lines("row", "list", "test.both", "interval",
                      profile=bench.role("enedis"))[0]["row"]
    check(report["accepted"] == 96 and row["made"] == "670.000 Wh" and row["used"] == "856.000 Wh",
          "both directions count")
    unchanged(bench, "test.both", path)


def real_ids(bench, files):
    """Real ids stay with the organiser: a list says which point each is, the contract its side."""
    solar(bench, "test.ids", files.month)
    points = {f"AT009999012340000000000000000{i:04d}": p for i, p in enumerate(MEMBERS + PRODUCERS)}
    readings = files.readings([0], MEMBERS + PRODUCERS)
    table, listed = os.path.join(bench.folder, "ids.csv"), os.path.join(bench.folder, "list.csv")
    with open(table, "w", encoding="utf-8") as f:
        f.write("Start;Meter;Energy (kWh)\n")
        for (ts, point), mwh in readings.items():
            when = datetime.datetime.fromtimestamp(ts, ZONE).strftime("%d.%m.%Y %H:%M")
            meter = next(i for i, p in points.items() if p == point)
            f.write(f"{when};{meter};{mwh // 1000000},{mwh % 1000000:06d}\n")
    with open(listed, "w", encoding="utf-8") as f:
        f.writelines(f"{i.lower()},{p}\n" for i, p in points.items())
    before = height(bench)
    _, said = load(bench, "test.ids", table, code=2)
    check("--points" in said and height(bench) == before, "without the list it is asked for")
    report, _ = load(bench, "test.ids", table, "--points", listed)
    check(report["accepted"] == 96, "with it all slots are accepted")
    unchanged(bench, "test.ids", files.write("own.csv", readings),
              what="the same in Concordat's form")


def unsigned(bench, contract, path, code=0):
    """The requests that an import would send."""
    kept = os.path.join(bench.folder, "unsigned.jsonl")
    before = height(bench)
    load(bench, contract, path, "--out", kept, code=code)
    equal(height(bench), before, "--out records nothing")
    with open(kept, encoding="utf-8") as f:
        return [json.loads(line) for line in f]


def refused(bench, files):
    """What was refused is settled once the cause is gone; its request keeps its old answer."""
    path = os.path.join(bench.folder, "gate.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(GATE % files.month)
    bench.run("contract", "deploy", path)
    for c in MEMBERS:
        submit(bench, "test.gate", "aufnehmen", "enedis", wer=c)
    path = files.write("gate.csv", files.readings([0], MEMBERS))
    [first] = unsigned(bench, "test.gate", path)
    report, _ = load(bench, "test.gate", path, code=1)
    check(report["rejected"] == 96 and report["reasons"][0]["why"] == "the gate is shut",
          "the ledger refuses, with its reason")
    report = unchanged(bench, "test.gate", path, code=1,
                       what="while the cause stands, a second run")
    check(report["skipped"] == 96 and report["reasons"][0]["clause"] == "3", "it says why again")
    equal(unsigned(bench, "test.gate", path, code=1), [], "and gives nothing to sign")
    submit(bench, "test.gate", "oeffnen", "enedis", was="tor")
    [second] = unsigned(bench, "test.gate", path)
    check(second["events"] == first["events"] and second["id"] != first["id"],
          "what was refused is given to sign under a new id")
    report, _ = load(bench, "test.gate", path)
    check(report["accepted"] == 96, "once the gate is open, the same command settles all")
    unchanged(bench, "test.gate", path)


def shares(bench, files):
    """solar-shares: the members of another contract, from their day on; numbers from the first."""
    deploy(bench, "released/0.6/solar-keys", "test.keys", files.month,
           **{"since > today()": "true", "require until > today() &&": "require"})
    deploy(bench, "released/0.6/solar-shares", "test.shares", files.month,
           **{"solar.keys": "test.keys"})
    for side, names in (("used", MEMBERS), ("made", PRODUCERS)):
        for name in names:
            since = files.month + datetime.timedelta(days=1 if name == "c04" else 0)
            submit(bench, "test.keys", "join", "pmo.roquefort", side=side, meter=name, since=since)
    first = files.readings([0, 1], MEMBERS + PRODUCERS)
    path = files.write("shares.csv", first)
    _, said = load(bench, "test.shares", path, code=1)
    check("sight_grant" in said, "a grid operator that cannot read the meters is told the remedy")
    # Under strict reads, the grant is on the contract that owns the tables.
    number = len(bench.lines("proposal", "list", "--all")) + 1
    read_calls.agree(bench, number, "sight_grant", party="enedis", contract="test.keys", place="*",
                     until=str(datetime.date.today() + datetime.timedelta(days=30)))
    bench.wait_level()
    report, said = load(bench, "test.shares", path)
    check(report["accepted"] == 192 and "96 readings are from before" in said,
          "a member counts from its day on")
    unchanged(bench, "test.shares", path)
    first[files.slots(1)[40], "c02"] += 1
    report, _ = load(bench, "test.shares", files.write("shares2.csv", first))
    check(report["corrected"] == report["accepted"] == 1, "a restatement is the next revision")
    gap = files.readings([2], MEMBERS + PRODUCERS)
    del gap[files.slots(2)[7], "c03"]
    report, _ = load(bench, "test.shares", files.write("gap.csv", gap), code=1)
    check(report["accepted"] == 95 and report["waiting"][0]["why"] == "no reading of c03",
          "a slot waits for the reading that it lacks")
    report, _ = load(bench, "test.shares", files.write(
        "full.csv", {**files.readings([2], MEMBERS + PRODUCERS), **gap}))
    check(report["accepted"] == 1, "and is settled when it has come")


def substitutes(bench, files):
    """What a file marks as estimated stays marked in solar-shares, until a reading comes."""
    start = files.slots(3)[40]

    def send(status, wh=100):
        path = os.path.join(bench.folder, "status.csv")
        with open(path, "w", encoding="utf-8") as f:
            f.write("ts,point,wh,status\n")
            f.writelines(f"{ts},{m},{wh},{s if ts == start else 'validated'}\n"
                         for ts in files.slots(3) for m, s in status.items())
        without = [f"--without={m}" for m in MEMBERS + PRODUCERS if m not in status]
        report, _ = load(bench, "test.shares", path, *without)
        rows = bench.lines("row", "list", "test.shares", "substituted",
                           profile=bench.role("enedis"))
        return report["accepted"], {r["key"][1]: r["row"]["readings"] for r in rows}

    status = {**dict.fromkeys(MEMBERS + PRODUCERS, "validated"), "c02": "estimated"}
    equal(send(status), (96, {"c02": 1}), "an estimate is marked")
    equal(send(status), (0, {"c02": 1}), "the same file again changes nothing")
    equal(send({"c01": "validated"}, 200), (96, {"c02": 1}), "another's correction keeps it")
    equal(send({"c02": "validated"}), (1, {"c02": 0}), "a reading of the same amount ends it")


def rejoined(bench, files):
    """In solar-shares, the days of an earlier stay are read after a meter has come back."""
    day = [files.month + datetime.timedelta(days=n) for n in range(7)]
    submit(bench, "test.keys", "leave", "pmo.roquefort", side="used", meter="c02", until=day[5])
    submit(bench, "test.keys", "join", "pmo.roquefort", side="used", meter="c02", since=day[6])
    path = files.write("rejoined.csv", files.readings([4, 5, 6], MEMBERS + PRODUCERS))
    report, _ = load(bench, "test.shares", path)
    days = [r["key"][3] for r in bench.lines("row", "list", "test.shares",
                                             f"daily[{files.month},c02]")]
    check(report["accepted"] == 288 and days[-2:] == [str(day[4]), str(day[6])],
          "it counts before and after the day between")


def certificates(bench, files):
    """Two events of one text: consumers together, each device by itself."""
    deploy(bench, "certificates", "test.certificates", files.month)
    for p in PRODUCERS:
        submit(bench, "test.certificates", "register", "enedis", id=p, fuel="solar", zone="north",
               owner="school")
    path = files.write("certificates.csv", files.readings([0], MEMBERS + PRODUCERS))
    _, said = load(bench, "test.certificates", path, code=2)
    check("--arg zone=" in said and "--arg shares=[]" in said,
          "what the events want besides is named")
    options = ["--arg", "zone=north", "--arg", "shares=[]"]
    report, _ = load(bench, "test.certificates", path, *options)
    check(report["accepted"] == 96 * 3, "a consumption and two issues a slot are accepted")
    unchanged(bench, "test.certificates", path, *options)
    revised = files.readings([0], MEMBERS + PRODUCERS)
    revised[files.slots(0)[40], "c02"] += 1
    revised = {key: mwh for key, mwh in revised.items() if key[1] in MEMBERS}
    report, _ = load(bench, "test.certificates", files.write("revised.csv", revised), *options)
    check(report["corrected"] == report["accepted"] == 1, "a revised consumption is corrected")


def hours(bench, files):
    """Each delivered contract gets hours as quarter-hours, and any other as they are."""
    solar(bench, "test.hours", files.month)
    admitted = 'clause 1 "The operator admits members, also those who had left"'
    deploy(bench, "market", "test.market", files.month, **{
        "market.quartier": "enedis", "audit.quartier": "pmo.roquefort",
        admitted: admitted + "\n  set producer[who] = { since: today() }"})
    deploy(bench, "released/0.6/solar", "test.own", files.month,
           **{'duration("15m")': 'duration("60m")'})
    admit(bench, "test.own")
    for p in PRODUCERS:
        submit(bench, "test.market", "admit", "enedis", who=p)

    def write(day, names):
        return files.write("hours.csv", {(ts, name): 400_000 for ts in files.slots(day)[::4]
                                         for name in names})

    path = write(1, MEMBERS + PRODUCERS)
    equal(load(bench, "test.own", path)[0]["accepted"], 24, "a contract of hours gets hours")
    equal(load(bench, "test.hours", path)[0]["accepted"], 96, "`solar` gets quarter-hours")
    quarters = dict.fromkeys(files.readings([1], MEMBERS + PRODUCERS), 100_000)
    unchanged(bench, "test.hours", files.write("quarters.csv", quarters), what="a shorter step")
    for contract, options in (("test.market", []), ("test.certificates", ["--arg=shares=[]"])):
        report, _ = load(bench, contract, write(1, PRODUCERS), *options)
        equal(report["accepted"], 2 * 96, f"{contract} gets quarter-hours")
        # Each hour whole in its first quarter-hour, as release 0.5 recorded it.
        path = write(2, PRODUCERS)
        load(bench, contract, path, "--step=15", *options)
        unchanged(bench, contract, path, *options, code=1, what="a file of undivided hours")


def by_day(bench, files):
    """The community template records days as curves."""
    del files
    day_import_checks.check_usual_days(bench)


def main(bench, args):
    """Meter files into every delivered contract that takes readings."""
    files = Files(bench.folder)
    bench.up(3)
    if args.rare:
        day_import_checks.check_rare_days(bench)
        return
    for part in (same_requests, part_sight, corrections, members, stays, lists, questions,
                 both_ways, real_ids, refused, shares, substitutes, rejoined, certificates,
                 hours, by_day):
        print(f"-- {part.__doc__.splitlines()[0]}")
        part(bench, files)


if __name__ == "__main__":
    harness.main(main, rare=False)
