"""The party that orders a community's payments is replaced as of a future day. The old one exports
until midnight and the new one afterwards, by command and through a gateway. Reads are strict, and
each party has only her own key."""
import base64
import datetime
import hashlib
import itertools
import json
import re
import subprocess
import time
from pathlib import Path
from typing import Any

import guide
import harness
import play_bank
from bank_desk import OWN, Desk, ordered
from contract_versions import ZONE, deploy, month, register, upgrade, write
from gateways import Gateway
from harness import check, equal, wait_for
from wall_clock import Clock

OLD, NEW = "pmo.old", "pmo.new"
ACCOUNTS = itertools.count(900)


FIRST_DAY = month(2)
MIDNIGHT = datetime.datetime.combine(FIRST_DAY, datetime.time(), ZONE)


class Community:
    """One contract and its bank account, managed by command."""

    def __init__(self, bench: Any, name: str, template: str = "community") -> None:
        self.bench, self.name = bench, name
        self.roof, self.home = f"{name}.roof", f"{name}.home"
        self.people = f"{bench.folder}/{name}.csv"
        self.ibans = play_bank.write_people(self.people, OLD, [self.roof, self.home],
                                            account=next(ACCOUNTS))
        self.bank = play_bank.Bank(self.ibans[OLD])
        self.paid: list[int] = []
        deploy(bench, template, name=name, effective=str(month(-1)),
               parties={"organiser": OLD, "grid": OLD},
               terms={"vat": "0 pct", "member_fee": "0 EUR/kWh", "energy_price": "0.10 EUR/kWh"})
        self.admit(OLD, self.roof, price="0.10 EUR/kWh")
        self.admit(OLD, self.home)

    def run(self, party: str, *arguments: str, code: Any = 0) -> Any:
        return self.bench.run(*arguments, profile=self.bench.lab.path(f"{party}.json"), code=code)

    def submit(self, party: str, event: str, code: Any = 0, **args: Any) -> Any:
        return self.run(party, "submit", self.name, event, "--as", party,
                        *(f"--arg={name}={value}" for name, value in args.items()), code=code)

    def admit(self, party: str, member: str, **args: str) -> None:
        self.submit(party, "admit", owner=member, meter=member, **args)

    def meter(self, party: str, first: datetime.date, kwh: int, code: Any = 0) -> Any:
        path = write(self.bench, "readings.csv",
                     f"start,{self.roof},{self.home}\n{first}T10:00:00Z,{kwh}000,{kwh}000\n"
                     f"{first}T10:15:00Z,0,0\n")
        return self.run(party, "community", "import", "readings", self.name, path,
                        "--as", party, "--unit=Wh", "--plausible", code=code)

    def bill(self, party: str, first: datetime.date, kwh: int) -> None:
        self.meter(party, first, kwh)
        self.run(party, "community", "close", self.name, f"{first:%Y-%m}",
                 f"--excuse={self.roof}", f"--excuse={self.home}")

    def reads(self, party: str) -> bool:
        return self.roof in self.run(party, "row", "list", self.name, "point",
                                     code=(0, 1)).stdout

    def bank_files(self, party: str, due: datetime.date) -> list[str]:
        export = ["bank", "export", self.name, f"--due={due}", "--out", self.people + ".out"]
        if party == NEW:
            check(f"predecessor {OLD}" in self.run(party, *export, code=2).stderr,
                  "her predecessor's account is not used unless it is named")
            export.append(f"--own={OLD}")
        report = json.loads(self.run(party, *export, "--json").stdout)
        harness.note(f"{party} orders {ordered(report)}")
        return [batch["file"] for batch in report["batches"]]

    def book(self, party: str, statement: str) -> None:
        self.run(party, "bank", "import", self.name, statement)

    def pay(self, party: str, days: int) -> None:
        for path in self.bank_files(party, FIRST_DAY + datetime.timedelta(days)):
            self.paid += [-p.cents for p in self.bank.take(path) if p.iban == self.ibans[self.roof]]

    def reconcile(self, party: str) -> None:
        self.book(party, self.bank.write(f"{self.people}.{len(self.paid)}.xml"))

    def balance(self, party: str, account: str) -> int:
        done = self.run(party, "account", "show", f"{self.name}/{account}", "--json")
        return int(json.loads(done.stdout)["quanta"])


class HostedCommunity(Community):
    """The same through a gateway's jobs. Only the old party ever stores a list."""

    def __init__(self, bench: Any, name: str, gateway: Gateway) -> None:
        super().__init__(bench, name)
        self.gateway = gateway
        with open(self.people, "a", encoding="utf-8", newline="") as f:
            f.write(f"{NEW},Successor,{self.ibans[OLD]},,,{play_bank.CREDITOR}\r\n")
        self.job(OLD, "directory-store", {}, list=self.people)

    def sign(self, party: str, *lines: str) -> bytes:
        path = write(self.bench, "signed", "\n".join([*lines, ""]))
        return subprocess.check_output(["openssl", "pkeyutl", "-sign", "-rawin", "-in", path,
                                        "-inkey", self.bench.lab.path(f"{party}.key")])

    def session(self, party: str) -> str:
        challenge = self.gateway.call("Persons/Challenge", {}).json()["challenge"]
        ledger = json.loads(Path(self.bench.lab.profile).read_text("utf-8"))["ledger_id"]
        signature = self.sign(party, "concordat/session/v1", ledger, "ville/ville", party, "person",
                              challenge)
        key = self.bench.lab.path(f"{party}.key")
        public = subprocess.check_output(["openssl", "pkey", "-in", key, "-pubout", "-outform=DER"])
        return str(self.gateway.call("Persons/Open", {
            "challenge": challenge, "node": "ville/ville", "party": party,
            "publicKey": base64.b64encode(public[-32:]).decode(),
            "signature": base64.b64encode(signature).decode()}).json()["session"])

    def job(self, party: str, job: str, options: dict[str, str], **files: str) -> dict[str, str]:
        """Signs the requests that the job prepares, and returns its other files."""
        headers = {"content-type": "application/json", "concordat-session": self.session(party)}
        self.gateway.ask("GET", f"/manager/{self.name}", headers)
        uploads = [
            {"role": role, "name": Path(path).name,
             "content": base64.b64encode(Path(path).read_bytes()).decode()}
            for role, path in files.items()]
        body = json.dumps({"options": {"contract": self.name, **options}, "files": uploads})
        headers["concordat-signature"] = self.sign(
            party, "concordat/job/v1", job, headers["concordat-session"],
            hashlib.sha256(body.encode()).hexdigest()).hex()
        answer = self.gateway.ask("POST", f"/desk/{job}", headers, body)
        assert answer.status == 200 and answer.json()["exit"] == 0, answer.body
        made = {f["name"]: base64.b64decode(f["content"]).decode() for f in answer.json()["files"]}
        for line in made.pop("requests.jsonl", "").splitlines():
            events = json.loads(line)["events"]
            path = write(self.bench, "events.jsonl", "\n".join(map(json.dumps, events)))
            self.run(party, "submit", events[0]["contract"], "--events", path, "--as", party)
        return made

    def bank_files(self, party: str, due: datetime.date) -> list[str]:
        before = self.job(party, "bank-export", {"due": str(due)})  # orders, once signed
        made = self.job(party, "bank-export", {"due": str(due)})
        return [write(self.bench, name, text) for name, text in made.items() if name not in before]

    def book(self, party: str, statement: str) -> None:
        self.job(party, "bank-import", {}, statement=statement)


def go(clock: Any, moment: datetime.datetime) -> None:
    clock.go((moment.timestamp() - time.time()) / 86400)


def await_ledger(c: Community, party: str, moment: datetime.datetime) -> None:
    """The time of blocks follows the clocks by a heartbeat."""
    def block_time() -> str:
        done = c.run(party, "submit", c.name, "bank_withdraw", "--as", party, "--arg=batch=none",
                     "--arg=who=none", "--json", code=1)
        return str(json.loads(done.stdout)["time"])

    goal = f"{moment.astimezone(datetime.timezone.utc):%Y-%m-%dT%H:%M}"
    wait_for(block_time, f"a block of {goal}", lambda now: now >= goal)


def cross_midnight(clock: Any, c: Community) -> None:
    bench = c.bench
    logs = {party: Path(bench.folder, f"{party}.watch") for party in (OLD, NEW)}
    watchers = []
    try:
        for party, log in logs.items():
            with log.open("w") as out:
                watchers.append(subprocess.Popen(
                    [bench.cli, "ledger", "watch", "--contract", c.name, "--follow", "--json",
                     "--profile", bench.lab.path(f"{party}.json")], stdout=out))
        c.admit(OLD, "before.midnight")
        wait_for(lambda: "before.midnight" in logs[OLD].read_text(), "the old party's watch")
        equal((c.reads(OLD), c.reads(NEW)), (True, False), "a pending version grants nothing")
        height = bench.facts()["height"]
        go(clock, MIDNIGHT + datetime.timedelta(seconds=5))
        equal((c.reads(OLD), c.reads(NEW), bench.facts()["height"]), (False, True, height),
              "rights change at midnight, without a block")
        await_ledger(c, NEW, MIDNIGHT)
        c.admit(NEW, "after.midnight")
        c.admit(NEW, OLD, price="0.27 EUR/kWh")
        for log in logs.values():
            wait_for(log.read_text, "a row of the old party", lambda text: '"0.27' in text)
        equal(["after.midnight" in log.read_text() for log in logs.values()], [False, True],
              "and so do open watches")
    finally:
        for watcher in watchers:
            watcher.terminate()
            watcher.wait()


def take_over_last_month(c: Community) -> None:
    change = {"name": c.name, "parties": {"organiser": NEW, "grid": NEW}}
    check("--repair" in c.meter(NEW, month(1), 400, code=1).stderr,
          "the last month's readings are the predecessor's, and the refusal names the remedy")
    check("--repair" in upgrade(c.bench, "community", month(1), change).stdout,
          "a version that has begun is replaced only on request")
    for _ in range(2):
        upgrade(c.bench, "community", month(1), change, "--repair")
    c.meter(NEW, month(1) + datetime.timedelta(1), 40)
    c.bill(NEW, month(1), 400)
    c.pay(NEW, 30)
    equal(c.paid[2:], [4400], "after a repair she imports, corrects, closes and pays that month")


def hand_over(clock: Any, communities: list[Community]) -> None:
    first = communities[0]
    upgrade(first.bench, "community", FIRST_DAY, {"parties": {"organiser": NEW, "grid": NEW}})
    evening = MIDNIGHT - datetime.timedelta(minutes=10)
    go(clock, evening)
    await_ledger(first, OLD, evening)
    for c in communities:
        c.bill(OLD, month(-1), 100)
        c.pay(OLD, 10)
        c.bill(OLD, month(0), 200)
        equal(c.paid, [1000], f"{c.name}: the old party exports on her last evening")
    register(first.bench, first.home)
    for party in OLD, first.home:
        bill = first.run(party, "invoice", "write", first.name, f"{month(0):%Y-%m}",
                         "--member", first.home)
        check("20.00" in bill.stdout, f"{party} reads a bill while a newer template is pending")
    first.meter(OLD, month(1), 300)
    cross_midnight(clock, communities[1])
    first.run(OLD, "bank", "export", first.name, f"--due={month(3)}",
              "--out", first.people + ".late", code=(1, 2))
    for _ in OLD, NEW:  # an import needs the lines in the version of each
        first.bench.run("proposal", "new", "upgrades", "community", "--contract", first.name,
                        "--repair", f"--effective={month(-1)}")
    for c in communities:
        c.pay(NEW, 20)
        equal(c.paid, [1000, 2000], f"{c.name}: the new party orders only what is left")
        c.reconcile(NEW)
        c.pay(NEW, 25)
        accounts = "under_way", f"wallet[{c.roof}]", f"wallet[{c.home}]"
        equal((c.paid, [c.balance(NEW, account) for account in accounts]), ([1000, 2000], [0] * 3),
              f"{c.name}: she books both batches, and no payment is missed or repeated")
    take_over_last_month(first)


def replace_list(c: HostedCommunity, folder: Path) -> None:
    rows = Path(c.people).read_text("utf-8").splitlines(keepends=True)
    Path(c.people).write_text("".join(row for row in rows if not row.startswith(OLD)), "utf-8")
    c.job(NEW, "directory-store", {}, list=c.people)
    for suffix in "csv", "db":
        (folder / f"{OLD}.{suffix}").unlink()
    check(NEW in "".join(c.job(NEW, "directory-get", {}).values()),
          "the successor stores her own list, and the old one can be deleted")
    c.run(NEW, "directory", "verify", c.name, "--directory", str(folder.parent))


def hand_over_margin(bench: Any, source: str, name: str) -> Desk:
    """The organiser has earned 12 EUR. Her row stays in the list, and her successor has another."""
    text = re.sub(r"(?m)^contract \S+", f"contract {name}",
                  Path(harness.ROOT, "contracts", source).read_text("utf-8"), count=1)
    bench.run("contract", "deploy", write(bench, "margin.rules", text))
    desk = Desk(bench, name, "enedis", [OWN])
    desk.submit(OWN, ("bank_received", {"ref": "margin", "who": OWN, "amount": "12.00 EUR",
                                        "booked": str(month(-1))}))
    text = re.sub(r"version (\d+) effective (\S+).*",
                  lambda m: f"version {int(m[1]) + 1} effective {m[2]} replaces {m[1]}",
                  text.replace(f'"{OWN}"', '"enedis"'), count=1)
    bench.run("contract", "deploy", write(bench, "margin.rules", text))
    return desk


def predecessors_margin(bench: Any) -> None:
    successor = {"profile": bench.role("enedis")}
    report = hand_over_margin(bench, "community.rules", "margin.community").export(**successor)
    equal((ordered(report), report["left"]), ({}, []), "the community keeps its margin")


class OldCommunity(Community):
    """Its first month was never billed, and lies before both floors. One member is held."""

    def __init__(self, bench: Any) -> None:
        self.bench, self.name, self.first = bench, "old.books", month(-30)
        deploy(bench, "community", name=self.name, effective=str(self.first),
               parties={"organiser": OLD, "grid": OLD},
               terms={"keep_readings_years": 2, "keep_invoices_years": 2})
        self.submit(OLD, "admit", owner="sun", meter="roof", price="0.10 EUR/kWh")
        for who in "free", "held":
            self.submit(OLD, "admit", owner=who, meter=who + ".flat")
        made, *used = ({"meter": meter, "energy": "200 kWh"}
                       for meter in ("roof", "free.flat", "held.flat"))
        self.submit(OLD, "metering", start=f"{self.first}T10:00:00Z", made=json.dumps([made]),
                    used=json.dumps(used))
        self.submit(OLD, "place_hold", who="held")
        for kind in "readings", "invoices":
            self.submit(OLD, "raise_floor", kind=kind, before=month(-29))

    def close(self, *options: str, code: int = 0) -> Any:
        return self.run(OLD, "community", "close", self.name, f"{self.first:%Y-%m}", *options,
                        code=code)


def bill_held_member(c: OldCommunity) -> None:
    for options in (), ("--member=free",):
        check("retains its invoices" in c.close(*options, code=1).stderr,
              f"a month before the floor is not billed {' '.join(options)}")
    check("15.00 EUR invoiced" in c.close("--member=held", "--dry-run").stdout,
          "a held member's invoice of that month is drafted")
    c.close("--member=held")
    equal(c.balance(OLD, "wallet[held]"), -1500, "and issued")
    check("nothing to bill" in c.close("--member=held").stdout, "only once")


def forget_after_handover(c: OldCommunity) -> None:
    def forget(meter: str, *options: str, code: int = 0) -> str:
        done = c.run(NEW, "submit", c.name, "forget_daily", "--as", NEW, f"--arg=period={c.first}",
                     f"--arg=meter={meter}", "--arg=side=used", f"--arg=day={c.first}", *options,
                     code=code)
        return str(done.stdout + done.stderr)

    change = {"name": c.name, "parties": {"organiser": NEW}}
    upgrade(c.bench, "community", month(0), change, "--repair")
    check("not a custodian" in forget("free.flat", "--dry-run", code=1),
          "the predecessor's readings stay")
    for _ in range(2):
        upgrade(c.bench, "community", c.first, change, "--repair")
    forget("free.flat")
    check("under a legal hold" in forget("held.flat", "--dry-run", code=1),
          "after a repair from their day, only the held member's stay")
    c.submit(NEW, "forget_interval", start=f"{c.first}T10:00:00Z")
    path = write(c.bench, "old.csv", "start,roof,free.flat,held.flat\n" + "".join(
        f"{c.first}T10:{minute}:00Z,200,200,200\n" for minute in ("00", "15")))
    said = c.run(OLD, "community", "import", "readings", c.name, path, "--as", OLD,
                 "--unit=kWh", "--plausible", "--dry-run", code=1).stdout
    check(f"retains its readings only from {month(-29)}" in said,
          "an old file's import names the floor")
    path = write(c.bench, "old.csv", "owner,meter\nenedis,new.flat\n")
    said = c.run(NEW, "community", "import", "members", c.name, path, code=1).stderr
    check("If `retention run` has deleted this former member" in said,
          "a name in use may be that of a deleted member")


def name_kept_roles(bench: Any) -> None:
    for name in "first", "second":
        deploy(bench, "community", name=name, effective=str(month(0)),
               parties={"organiser": "two.roles", "grid": "two.roles"})
    said = upgrade(bench, "community", month(3), {"name": "first", "parties": {"organiser": NEW}},
                   "--dry-run").stderr
    check("keeps in first: grid. " in said and f"parties: {{grid: {NEW}}}" in said,
          "a handover names the role that stays, and the setting that moves it")
    check("keeps in second: organiser, grid. " in said, "and her roles in other contracts")


def follow_guide(bench: Any) -> None:
    register(bench, "hill.office")
    deploy(bench, "community", name="solar.hill", effective=str(month(0)),
           parties={"organiser": OLD, "grid": OLD})
    guide.run(bench, "how-to/govern/hand-over-a-role.md", setup=f"""
export CONCORDAT_PROFILE={bench.lab.profile}
move_clock() {{ printf %-20s $(($(<"$CLOCK") + $(date -d "$1" +%s) - $(date +%s))) 1<>"$CLOCK"; }}
""")


def main(bench: Any, _options: Any) -> None:
    clock = Clock(bench.build, bench.folder)
    bench.up()
    predecessors_margin(bench)
    for party in OLD, NEW:
        register(bench, party)
    old = OldCommunity(bench)
    bill_held_member(old)
    forget_after_handover(old)
    lists = Path(bench.folder, "lists")
    lists.mkdir(0o700)
    profile = json.loads(Path(bench.lab.profile).read_text("utf-8"))
    profile["nodes"][0].update(institution="ville", gateway="http://127.0.0.1")  # only published
    public = write(bench, "lab/public.json", json.dumps(profile))
    with Gateway(bench, profile=public, desk=bench.cli, pages="none",
                 directory=str(lists)) as gateway:
        released = f"{harness.ROOT}/contracts/released/0.6/community.rules"  # upgraded by that vote
        office = Community(bench, "office", released)
        office.run(OLD, "directory", "store", office.name, office.people)
        hosted = HostedCommunity(bench, "hosted", gateway)  # these two lists stay unregistered
        bench.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
        signed = HostedCommunity(bench, "signed", gateway)
        hand_over(clock, [office, hosted, signed])
        replace_list(signed, lists / signed.name)
    name_kept_roles(bench)
    follow_guide(bench)


if __name__ == "__main__":
    harness.main(main)
