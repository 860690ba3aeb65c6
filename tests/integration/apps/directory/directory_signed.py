"""A registered people list: waiting accounts, edits on disk, restores, kills and a handover."""
import datetime
import hashlib
import json
import re
import shutil
import subprocess
import time
from pathlib import Path
from typing import Any

import harness
import play_bank
from bank_desk import OWN, SOLAR, deploy_community, hand_over
from directory_office import MEMBERS, Office, sign
from harness import check, equal
from wall_clock import Clock

REGISTRY, CHECKER, SUCCESSOR = "registry.directory", "audit", "next.organiser"


def unsigned(office: Office, *words: object) -> list[bytes]:
    path = Path(office.desk.path("requests.jsonl"))
    office.run(*words, "--out", path)
    return path.read_bytes().splitlines()


def confirm(office: Office, who: str, by: str, code: int = 0) -> None:
    office.run("directory", "confirm", SOLAR, who, "--iban", office.desk.ibans[who], "--as", by,
               by=by, code=code)


def advance(office: Office, clock: Clock, days: float) -> None:
    """An account's wait counts from the time of its block, so the ledger must have followed."""
    moment = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days)
    clock.go(days)
    office.bench.wait_for_time(f"{moment:%Y-%m-%dT%H:%M}", SOLAR, office.owner,
                               office.profiles[office.owner])


def problems(report: Any) -> list[tuple[str | None, str]]:
    return [(problem.get("party"), problem["problem"]) for problem in report["problems"]]


def first_load(office: Office) -> None:
    check("appoint --as" in office.run("directory", "store", SOLAR, office.file,
                                       "--dry-run").stderr,
          "registering without a checker says how to get one")
    city = office.with_residents(4000)
    requests = unsigned(office, "directory", "store", SOLAR, city, "--checker",
                        CHECKER)
    sign(office, requests[:1])
    check("partly signed" in office.export(code=1).stderr, "half a first load pays nobody")
    office.store(file=city)
    equal(office.store(file=city)["requests"], 0, "a repeated store signs nothing")
    equal(office.store("--remove-missing")["removed"], 4000, "removals are batched too")
    equal(sorted(office.paid()), MEMBERS, "the first load does not wait")
    check("appoint" in office.refusal(office.file, "--checker", "roof", code=1),
          "the owner cannot choose another checker")


def commitments(office: Office) -> None:
    """Ledgers hold these hashes, so the encoding must stay as it is."""
    proof, name = office.names("roof")["own"]["proof"], "Holder roof"
    account = [office.desk.ibans["roof"], "", name, "M-0003", "2020-01-15", ""]

    def digest(kind: str, values: list[str]) -> str:
        texts = [f"concordat directory {kind} 1", SOLAR, "roof", proof["salt"], *values]
        return hashlib.sha256("".join(text + "\0" for text in texts).encode()).hexdigest()

    entry, = office.bench.lines("row", "list", REGISTRY, f'entry["{OWN}","{SOLAR}","roof"]')
    equal((proof["values"], entry["row"]["iban"], entry["row"]["details"]),
          (account, digest("account", account), digest("details", [name, *[""] * 11, *account])),
          "the ledger has the documented commitments")


def seen_by_others(office: Office) -> None:
    """The home cannot read the entry of the roof, whose name is on her bill."""
    def seller() -> tuple[str, set[str]]:
        page = Path(office.desk.path("bill.html"))
        office.run("invoice", "write", SOLAR, "2026-07", "--member", "home", "--html", page,
                   by="home")
        printed = re.findall("Holder roof|Rosa Dach", page.read_text("utf-8"))
        return office.names("home")["names"]["roof"], set(printed)

    office.edit("Holder roof", "Rosa Dach")
    requests = unsigned(office, "directory", "store", SOLAR, office.file)
    equal(seller(), ("Holder roof", {"Holder roof"}), "others do not see an unsigned name")
    sign(office, requests)
    equal(seller(), ("Rosa Dach", {"Rosa Dach"}), "but they see a signed one")
    confirm(office, "roof", CHECKER)


def changed_account(office: Office) -> None:
    old, _ = office.move_account("roof", 1)
    unsigned(office, "directory", "store", SOLAR, office.file)
    equal((office.paid()["roof"], office.names("roof")["own"]["proof"]["values"][0]), (old, old),
          "an upload that is not signed changes no account")
    equal(office.verify()["unsigned"], ["roof"], "verify mentions it")
    _, new = office.move_account("roof", 2)
    requests = unsigned(office, "directory", "store", SOLAR, office.file)
    salt = office.names("roof")["own"]["proof"]["salt"]
    check(not re.search(f"Holder|Rosa|{new}|{salt}", requests[0].decode()),
          "requests have only hashes")
    sign(office, requests)
    equal(sorted(office.paid()), ["bakery", "home"], "once signed she waits, and others are paid")
    for reader, expected in ((CHECKER, [(old, new)]), ("roof", [(old, new)]), ("home", [])):
        accounts = office.json("directory", "list-waiting", SOLAR, by=reader)["accounts"]
        equal([(a["old_iban"], a["iban"]) for a in accounts], expected, f"what {reader} sees")
    confirm(office, "roof", OWN, code=1)
    confirm(office, "roof", "home", code=1)
    office.run("directory", "confirm", SOLAR, "roof", "--iban", old, by="roof", code=1)
    check("roof" not in office.paid(), "owner, stranger and another IBAN confirm nothing")
    confirm(office, "roof", "roof")
    check("roof" not in office.paid(), "her own key, which the owner may have, ends no wait")
    confirm(office, "roof", CHECKER)
    equal(office.paid()["roof"], new, "the checker's confirmation does")

    records = office.desk.records()
    office.stored.write_bytes(office.file.read_bytes().replace(
        new.encode(), play_bank.iban("DE", 666).encode()))
    check("of roof differ" in office.export(code=1).stderr,
          "an edit on disk stops the export and names her")
    equal(problems(office.verify(code=1)), [("roof", "edited")], "which verify finds")
    office.store()
    equal(office.desk.records(), records, "nothing was recorded")


def corrected_typo(office: Office) -> None:
    valid, _ = office.move_account("home", 56)
    office.store()
    office.run("directory", "dispute", SOLAR, "home", by="home")
    typo, new = office.move_account("home", 55)
    office.store()
    proof = office.json("directory", "list-waiting", SOLAR, "--reader", "home")
    equal([a["old_iban"] for a in proof["accounts"]], [valid], "a typo is no previous account")
    bill = office.run("invoice", "write", SOLAR, "2026-07", "--member", "bakery", "--html",
                      office.desk.path("bill.html"), code=1)  # the list has no addresses
    check(new not in bill.stderr, "another member's bill does not mention it")
    for iban, code in ((typo, 1), (new, 0)):
        file = office.variant(json.dumps(proof).replace(new, iban).encode())
        office.bench.run("directory", "confirm", SOLAR, "home", "--iban", iban, "--proof",
                         str(file), profile=office.profiles["home"], code=code)
    confirm(office, "home", CHECKER)
    equal(office.paid()["home"], new, "without the folder, only a true proof ends her dispute")


def seven_days(office: Office, clock: Clock) -> None:
    office.store("--remove-missing", file=office.variant(office.without("roof")))
    office.move_account("home", 3)
    office.store()
    office.run("directory", "dispute", SOLAR, "home", by="home")
    advance(office, clock, 6.9)
    equal(sorted(office.paid()), ["bakery"], "removing and adding her skips no wait")
    advance(office, clock, 7.1)
    equal(sorted(office.paid()), ["bakery", "roof"], "seven days release only the undisputed")
    office.run("directory", "dispute", SOLAR, "home", "--withdraw", by="home")
    equal(sorted(office.paid()), MEMBERS, "until she withdraws")


def restored(office: Office) -> None:
    residents = office.with_residents(1)
    office.store(file=residents)
    waiting, = office.json("directory", "list-waiting", SOLAR)["accounts"]
    traces = b"Resident 0", waiting["iban"].encode(), bytes.fromhex(waiting["proof"]["salt"])
    backup = office.files()
    office.restore({})
    equal(problems(office.verify(code=1)), [(None, "missing")], "a lost folder is reported")
    check("--lost" in office.refusal(office.file, code=1), "and is not replaced by accident")
    office.restore(backup)
    equal(problems(office.verify()), [], "the restored folder verifies")
    sign(office, unsigned(office, "directory", "forget", "r0000000", "--contract", SOLAR))
    check(all(map(office.holds, traces)), "an erasure waits for its signature")
    office.run("directory", "forget", "r0000000", "--contract", SOLAR)
    check(not office.holds(*traces), "and then removes name, account and salt")
    office.move_account("bakery", 4)
    office.store()
    confirm(office, "bakery", CHECKER)
    office.restore(backup)
    report = office.verify(code=1)
    equal((problems(report), report["erased"], office.holds(*traces)),
          ([("bakery", "outdated")], ["r0000000"], False),
          "after an older backup, verify names the later change and repeats the erasure")
    check("of bakery differ" in office.export(code=1).stderr, "nobody is paid from the stale row")
    office.store()
    equal(sorted(office.paid()), MEMBERS, "the current list repairs it without a new wait")
    check("r0000000 was erased" in office.refusal(office.with_residents(1), code=2),
          "an old spreadsheet does not undo the erasure")
    requests = unsigned(office, "directory", "store", SOLAR, office.with_residents(1), "--readmit")
    equal(office.verify()["erased"], [], "a person who returns is not erased again")
    sign(office, requests)


def killed(office: Office) -> None:
    city = office.with_residents(6000)
    before = office.desk.records()
    moments = {"while writing": lambda: any(office.stored.parent.glob(".tmp/*")),
               "while signing": lambda: office.desk.records() > before}
    for name, has_come in moments.items():
        with subprocess.Popen([office.bench.cli, "directory", "store", SOLAR, city,
                               "--directory", office.directory, "--profile", office.profiles[OWN]],
                              stdout=subprocess.DEVNULL) as store:
            while store.poll() is None and not has_come():
                time.sleep(0.001)
            store.kill()
        equal((problems(office.verify()), sorted(office.paid())), ([], MEMBERS),
              f"killed {name}, every row is verifiable")
    office.store(file=city)
    equal(office.verify()["people"], 6004, "the next run completes it")
    office.store("--remove-missing")


def handover(office: Office, clock: Clock) -> None:
    office.edit("bakery,H", f"{SUCCESSOR},Next,{play_bank.iban('FR', 9)},,,{play_bank.CREDITOR}"
                "\r\nbakery,H")
    office.store()
    day = datetime.date.today() + datetime.timedelta(12)
    hand_over(office.desk, SUCCESSOR, day)
    office.owner = SUCCESSOR
    advance(office, clock, 15)
    check(set(office.paid()) >= set(MEMBERS), "the successor pays from the inherited list")
    equal(office.names("roof")["owners"], [SUCCESSOR], "which now counts as hers")
    office.move_account("home", 5)
    stored = office.store()
    equal((stored["registered"], [c["party"] for c in stored["changes"]]), (True, ["home"]),
          "her first list is registered, and compared with the inherited one")
    equal(set(MEMBERS) - set(office.paid()), {"home"}, "only the changed account waits")
    confirm(office, "home", CHECKER)
    office.run("directory", "forget", "home", "--contract", SOLAR, "--force")
    check(not office.holds(b"Holder home"), "an erasure covers the predecessor's files")
    file = json.loads(office.export().stdout)["batches"][0]["file"]
    refused = office.run("directory", "forget", "bakery", "--contract", SOLAR, code=1)
    check("502.20" in refused.stderr, "an open debit stops an erasure")
    shutil.rmtree(office.stored.parent / "issued")
    office.run("directory", "verify", SOLAR, "--file", file)
    forged = re.sub(rb"DE\d{20}", play_bank.iban("DE", 666).encode(), Path(file).read_bytes())
    office.run("directory", "verify", SOLAR, "--file", office.variant(forged), code=1)


def imported_members(office: Office) -> None:
    contract = "solar.second"
    deploy_community(office.bench, contract)

    ida = f"{contract}.m1"

    def sheet(account: int, name: str = "Ida") -> Path:
        return office.variant(f"Member number,Meter,Name,IBAN\norganiser,,Club,\n1,14000000000001,"
                              f"{name},{play_bank.iban('FR', account)}\n".encode())

    def run(account: int, *options: object, name: str = "Ida") -> Any:
        return office.json("community", "import", "members", contract, sheet(account, name),
                           *options)

    def refusal(*words: object) -> str:
        before = office.files()
        said = str(office.run(*words, code=2).stderr)
        check(office.files() == before, "a refusal stores nothing")
        return said

    requests = Path(office.desk.path("import.jsonl"))
    equal(run(1, "--out", requests)["directory"]["count"], 2, "an import stores the list")
    sign(office, requests.read_bytes().splitlines())
    later = run(2)
    equal((later["there"], later["directory"]["changed"]), (1, 1), "and so does each later import")
    equal([a["party"] for a in office.json("directory", "list-waiting", contract)["accounts"]],
          [ida], "whose changed account waits")
    for words in (("community", "import", "members", contract, sheet(3, "Tom"), "--same-person=*"),
                  ("directory", "store", contract, sheet(3, "Tom")),
                  ("directory", "edit", contract, ida, "--set=name=Tom",
                   f"--set=iban={play_bank.iban('FR', 3)}")):
        check(f"{ida} is Ida" in refusal(*words), f"{words[1]}: a successor gets no old number")
    equal(run(2, name="Ida Roux")["directory"]["changed"], 1, "a new name alone is no question")
    equal(run(3, "--same-person", ida)["directory"]["changed"], 1, "and both can be confirmed")

    def kept_for(cause: str) -> None:
        for her_row in "", "1,14000000000001,\n":
            file = office.variant(f"Member number,Meter,Name\norganiser,,Club\n{her_row}"
                                  "2,14000000000002,Max\n".encode())
            for command in ("community", "import", "members"), ("directory", "store"):
                check(cause in refusal(*command, contract, file), f"{command[1]}: {cause}")
        check(cause in refusal("directory", "edit", contract, ida, "--remove"), f"edit: {cause}")

    kept_for(f"{ida} still has a meter")
    last_day = datetime.date.today() - datetime.timedelta(2)
    office.bench.run("submit", contract, "leave", "--as", OWN, f"--arg=who={ida}",
                     f"--arg=last_day={last_day}")
    kept_for(f"the bills of {ida} can be corrected until")
    office.bench.run("submit", contract, "adjust", "--as", OWN, f"--arg=who={ida}",
                     "--arg=kind=opening", "--arg=amount=26.84 EUR", f"--arg=day={last_day}",
                     "--arg=reason=Earlier bills")
    kept_for(f"{ida} still has a debt or a credit")


def main(bench: Any, _args: object) -> None:
    clock = Clock(bench.build, bench.folder)
    bench.up(3, 3000, options=["--directory"])
    office = Office(bench)
    office.enrol("roof", "home", CHECKER, SUCCESSOR)
    office.desk.day += datetime.timedelta(20)
    office.desk.next_day()
    first_load(office)
    commitments(office)
    seen_by_others(office)
    changed_account(office)
    corrected_typo(office)
    seven_days(office, clock)
    restored(office)
    killed(office)
    imported_members(office)
    handover(office, clock)


if __name__ == "__main__":
    harness.main(main)
