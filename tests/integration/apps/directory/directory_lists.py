"""Unregistered people lists on a ledger without registry.directory."""
import base64
import datetime
import hashlib
import json
import os
import shutil
import subprocess
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import openpyxl  # type: ignore[import]

import harness
import marked_person
import play_bank
from bank_desk import OWN, SOLAR, deploy_community
from directory_office import MEMBERS, Office
from gateways import Gateway
from harness import check, equal
from invoice_office import sign_in


def without_index(office: Office) -> None:
    office.stored.parent.mkdir(parents=True)
    shutil.copy(office.file, office.stored)
    seen = office.names("home")
    equal((seen["owners"], sorted(seen["names"]), sorted(seen["own"])),
          ([OWN], ["home", OWN, "roof"], ["address", "iban", "name"]),
          "a list of 0.3.0 names her, the organiser and her supplier")
    equal(sorted(office.paid()), MEMBERS, "and accounts")
    office.edit("M-0003", "M-0033")
    shown = office.store("--dry-run")["changes"]
    equal([(c["party"], c["account"], c["fields"]) for c in shown],
          [("roof", True, [{"field": "mandate", "old": "M-0003", "new": "M-0033"}])],
          "a change is shown")
    equal(list(office.files()), [office.stored], "lookups and previews write nothing")
    equal(office.store()["changes"], shown, "storing shows the same")
    equal(office.stored.read_bytes(), office.file.read_bytes(), "the file is stored unchanged")
    old, new = office.desk.ibans["roof"], play_bank.iban("DE", 1)
    changed = office.variant(office.file.read_bytes().replace(old.encode(), new.encode()))
    check("deploy" in office.refusal(changed, code=2), "an IBAN that cannot wait is not changed")
    check("deploy" in office.run("directory", "edit", SOLAR, "roof", f"--set=iban={new}",
                                 code=1).stderr, "nor by an edit")
    equal(office.paid()["roof"], old, "so her account stays")


def replaced_by_operator(office: Office) -> None:
    office.edit("Holder roof", "Rosé Dachs")
    shutil.copy(office.file, office.stored)
    equal(office.names("roof")["own"]["name"], "Rosé Dachs", "a file of the same size is noticed")
    equal(office.verify()["people"], 4, "verify indexes it")
    intact = office.files()
    os.truncate(office.stored.with_suffix(".db"), 5000)
    equal(sorted(office.paid()), MEMBERS, "a damaged index stops no payment")
    equal([p["problem"] for p in office.verify(code=1)["problems"]], ["damaged"], "verify finds it")
    office.restore(intact)


def searched(office: Office) -> None:
    def found(reader: str, text: str) -> list[str]:
        reply = office.json("directory", "list-names", SOLAR, "--search", text, by=reader)
        return sorted(reply["names"])

    for text in ("dachs rose", "ROSÉ", "ros, da", "Rose\u0301"):
        equal(found(OWN, text), ["roof"], f"the owner finds her by '{text}'")
    equal(found(OWN, "holder"), sorted(["bakery", "home", OWN]), "a word finds all who have it")
    equal([found(OWN, text) for text in ("achs", "rose holder", "%", "")], [[]] * 4,
          "every word must begin a word of the name")
    equal((found("home", "dachs"), found("home", "bakery")), (["roof"], []),
          "a member finds her supplier, but not a stranger")
    asked = office.json("directory", "list-names", SOLAR, "--party=bakery", "--party=roof",
                        by="home")
    equal(sorted(asked["names"]), ["home", OWN, "roof"], "nor by the stranger's party name")


def filtered(office: Office) -> None:
    def members(*conditions: str, by: str = OWN) -> list[str]:
        rows = office.bench.lines("row", "list", SOLAR, "point",
                                  *(f"--where={c}" for c in conditions),
                                  profile=office.profiles[by])
        return [row["row"]["owner"] for row in rows]

    equal(members("meter=home", "meter = bakery", "meter=nobody"), ["bakery", "home"], "any value")
    equal(members("meter>bakery", "meter<roof", "since is not null"), ["home"], "all must hold")
    equal(members("meter=bakery", by="home"), [], "a filter shows no hidden row")
    for condition, cause in (("meter==roof", "is no condition"), ("metre=roof", "metre"),
                             ("since>soon", "since")):
        done = office.bench.run("row", "list", SOLAR, "point", "--where", condition, code=(1, 2),
                                profile=office.profiles[OWN])
        check(cause in done.stderr, f"{condition} is refused")


def saved_again(office: Office) -> None:
    heading, *rows = office.file.read_text("utf-8").splitlines()
    text = "\n".join([heading, *reversed(rows)]).replace(",", ";").replace(" ", "\u00a0 ")
    iban = office.desk.ibans["home"]
    text = text.replace(iban, f"{iban[:4].lower()} {iban[4:]}").replace("é", "e\u0301")
    equal(office.store("--dry-run", file=office.variant(text.encode("utf-16")))["changes"], [],
          "order, encoding, accents, separators and spacing are no changes")
    twice = office.file.read_bytes() + f"lodger,Lodger,{iban},,,\r\n".encode()
    equal(office.store("--dry-run", file=office.variant(twice))["shared"],
          [{"iban": iban, "parties": ["home", "lodger"]}], "a shared account is named")
    original = office.file.read_text("utf-8")
    czech = office.variant(original.replace("é", "ř").encode("cp1250"))
    check("--encoding" in office.refusal(czech, code=2), "no encoding is guessed")
    office.store("--encoding=windows-1250", file=czech)
    equal(office.stored.read_text("utf-8-sig"), original.replace("é", "ř"), "it is stored as UTF-8")
    office.store()


def bad_files(office: Office) -> None:
    said = office.bench.run("directory", "check", str(office.variant(b"")),
                            "--copy-to", office.bench.folder, code=2).stderr
    check("no row has the headings" in said, "an empty file is refused, also for a copy")
    whole = office.file.read_bytes()
    cases = [("cut off", 2, whole[:-25]),
             ("cut off", 2, whole[:whole.index(b"roof,") + 2]),
             ("cut off", 2, whole[:whole.index(b"roof,")] + bytes(20)),
             ("home still has a meter", 2, whole[:whole.index(b"bakery,")]),
             ("4 of 4 accounts", 1, whole.replace(b"iban", b"bank")),
             ("never ends", 2, whole + b'x,"open'),
             ("twice", 2, whole + b"roof,Again\n"),
             ("headings", 2, b""),
             ("more than 1000000 people", 2, b"party\n" + b"a\n" * 1_000_001)]
    for cause, code, content in cases:
        check(cause in office.refusal(office.variant(content), code=code), f"refused: {cause}")
    os.truncate(huge := office.variant(whole), 513 << 20)
    check("512 MiB" in office.refusal(huge, code=2), "refused: too large")
    few = office.variant(whole[:whole.index(b"bakery,")])
    equal(office.store("--dry-run", "--remove-missing", file=few)["removed"], 3,
          "unless it is meant")


def foreign_list(office: Office) -> None:
    office.store("--owner", "enedis")
    foreign, before = office.stored.with_name("enedis.csv"), office.files()
    office.restore({path: content for path, content in before.items() if path.stem != OWN})
    check(f"`concordat directory store {SOLAR} FILE`" in office.export(code=2).stderr,
          "another party's list supplies no bank file, and the refusal names the remedy")
    office.restore(before)
    foreign.unlink()
    foreign.with_suffix(".db").unlink()
    check("only a party" in office.refusal(office.file, "--owner", "roof", code=1),
          "a member stores no list")


def personal_export(office: Office) -> None:
    before = office.files()
    office.store(file=office.with_addresses())
    bills, out = Path(office.desk.path("bills")), Path(office.desk.path("export.jsonl"))
    office.run("invoice", "write", SOLAR, "2026-07", "--out", bills,
               "--pdf", office.desk.path("all.pdf"))
    office.run("party", "export", "--no-access-log", "--out", out, by="home")
    exported = [json.loads(line) for line in out.read_bytes().splitlines()]
    equal([line["details"].get("city") for line in exported if line["type"] == "list_row"],
          ["Roquefort", None], "her export has each version of her row")
    documents = [line for line in exported if line["type"] == "document"]
    equal({line["who"] for line in documents}, {"home"}, "and only her documents")
    document = base64.b64decode(documents[0]["content"])
    check(document in [path.read_bytes() for path in bills.glob("*.pdf")], "as issued")
    found = office.json("directory", "verify", SOLAR, "--file", office.variant(document))
    equal(found["who"], "home", "verify identifies that file")
    office.run("directory", "verify", SOLAR, "--file", office.variant(document + b" "), code=1)
    archived = next(path for path, content in office.files().items() if content == document)
    archived.write_bytes(document[:-1] + b"x")
    equal([p["problem"] for p in office.verify(code=1)["problems"]], ["damaged"],
          "one altered byte in the archive fails verify")
    office.restore(before)


def sign_job(key: Path, name: str, session: str, body: str) -> str:
    signed = key.with_name("signed-job")
    signed.write_text(f"concordat/job/v1\n{name}\n{session}\n"
                      f"{hashlib.sha256(body.encode()).hexdigest()}\n")
    return subprocess.check_output(["openssl", "pkeyutl", "-sign", "-rawin", "-in", signed,
                                    "-inkey", key]).hex()


def jobs_without_index(office: Office) -> None:
    """With a list as release 0.3.0 left it."""
    before, whole, bench = office.files(), office.with_addresses().read_bytes(), office.bench
    office.restore({office.stored: whole})
    keys: Any = SimpleNamespace(home=Path(bench.lab.folder))
    shutil.copy(bench.lab.path("parties", f"{OWN}.key"), keys.home)
    with Gateway(bench, profile=bench.lab.profile, desk=bench.cli, pages="none", managers=[OWN],
                 directory=str(office.directory)) as gateway:
        headers = {"content-type": "application/json", **sign_in(keys, gateway, OWN)}

        def job(name: str, upload: bytes = b"", **options: str) -> Any:
            file = {"role": "list", "name": "a.csv", "content": base64.b64encode(upload).decode()}
            body = {"options": {"contract": SOLAR, **options}, "files": [file] if upload else []}
            text = json.dumps(body)
            signature = sign_job(keys.home / f"{OWN}.key", name, headers["concordat-session"], text)
            reply = gateway.ask("POST", f"/desk/{name}",
                                {**headers, "concordat-signature": signature}, text).json()
            assert "exit" in reply, reply
            return reply

        equal(job("bills", month="2026-07", lang="en")["exit"], 0, "a job bills without an index")
        few = whole[:whole.index(b"bakery,")]
        equal((job("directory-store", few + b"bakery,Hol")["exit"],
               job("directory-store", few)["exit"], office.stored.read_bytes()),
              (2, 2, whole), "a cut-off upload is refused, and so is a short one")
        stored = job("directory-store", few, **{"remove-missing": "true"})
        equal((json.loads(stored["output"])["people"], stored["files"], office.stored.read_bytes()),
              ([{"party": OWN, "name": f"Holder {OWN}", "role": False}], [], few),
              "unless it is meant")
        job("directory-forget", who="home", force="true")
        index = office.stored.with_suffix(".db").read_bytes()
        check(b"Holder bakery" in index and b"Holder home" not in index,
              "the old file is kept as a version, from which a job erases")
    office.restore(before)


def erased_from_workbook(office: Office) -> None:
    book = openpyxl.Workbook()
    for row in (["Member number", "Name", "Meter", "Signed", "VAT rate", "Born"],
                [1, "Erika Weg", "AT001"], [1, None, "AT002"],
                [2, '+Max "Bleibt"; Sohn', "AT003", datetime.date(2024, 3, 4), 0.055,
                 datetime.date(1961, 5, 6)]):
        book.active.append(row)
    book.active["E4"].number_format = "0.0%"
    book.save(path := Path(office.desk.path("members.xlsx")))
    office.store("--remove-missing", file=path)
    office.run("directory", "forget", f"{SOLAR}.m1", "--contract", SOLAR)
    equal(office.stored.read_text("utf-8-sig").splitlines()[1:],
          ['"2";"\'+Max ""Bleibt""; Sohn";"AT003";2024-03-04;5.5%;1961-05-06'],
          "the other rows remain")
    check("--readmit" in office.refusal(path, code=2), "the old file does not restore her")
    equal([c["kind"] for c in office.store("--dry-run", "--readmit", file=path)["changes"]],
          ["added"], "and the other rows read the same")
    check(office.holds(b"Holder home"), "whoever is only left out keeps her versions")
    check("-1.62" in office.run("directory", "forget", "home", "--contract", SOLAR, code=1).stderr,
          "a debt stops an erasure")
    office.run("directory", "forget", "home", "--contract", SOLAR, "--force")
    check(not office.holds(b"Erika", b"AT002", b"Holder home"), "forget leaves no trace")
    office.run("directory", "forget", "mistyped", "--contract", SOLAR, code=1)


def registered_later(office: Office) -> None:
    contract = "solar.later"
    deploy_community(office.bench, contract)
    office.run("directory", "store", contract, office.file)
    office.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
    office.move_account("roof", 1)
    check(office.json("directory", "store", contract, office.file)["registered"],
          "once the ledger has the registry, storing registers")
    equal([a["party"] for a in office.json("directory", "list-waiting", contract)["accounts"]],
          ["roof"], "and the IBAN that this first load changes waits")


def main(bench: Any, _args: object) -> None:
    bench.up(3, 3000, ["--gateways", "--no-pages"])
    office = Office(bench)
    office.enrol("roof", "home")
    for part in (without_index, replaced_by_operator, searched, filtered, saved_again, bad_files,
                 foreign_list, personal_export, jobs_without_index, erased_from_workbook,
                 marked_person.check_export_and_erasure, registered_later):
        part(office)


if __name__ == "__main__":
    harness.main(main)
