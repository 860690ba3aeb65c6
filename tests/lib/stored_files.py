"""Part of compat.py: the files that users keep outside the nodes, since release 0.3.

tests/compat/make calls create() and record() with the released build; compat.py calls verify().
"""
import base64
import contextlib
import datetime
import hashlib
import json
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import zoneinfo
from pathlib import Path

import fixtures
import harness
import play_bank
from harness import check, equal

SOLAR, MANAGER, TRANSFER = "solar.roquefort", "pmo.roquefort", "transfer.roquefort"
AUTHORITIES = {"council": "city.example", "court": "office.example"}
SETTINGS = {"mandates": {"parties": AUTHORITIES},
            "documents": {"parties": AUTHORITIES, "uses": {"registry.mandates": "own.mandates"}}}
DEPLOYED = ("mandates", "documents", "solar", "community", "tax")
LISTS = f"directory/{SOLAR}"
PEOPLE = f"{LISTS}/{MANAGER}.csv"
SIGNED = ("--directory", "signed")
SPLIT = ("--directory", "split")
READINGS = ("community", "import", "readings", "portal.csv", "--print")
STATEMENT = ("bank", "import", SOLAR, "statement.csv", "--dry-run")


def submit(bench, signers, contract, event, **arguments):
    path = Path(bench.folder, "arguments.json")
    path.write_text(json.dumps(arguments, default=str))
    bench.run("submit", contract, event, "--args", str(path), *(f"--as={s}" for s in signers))


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def card_hash():
    secret = Path("card.txt").read_text().split(":")[2].partition("~")[0]
    return hashlib.sha256(base64.urlsafe_b64decode(secret + "==")).hexdigest()


def mirror(bench, source):
    """Updates ledger.db with the Python library of that source tree. Returns Lea's cents."""
    library = fixtures.python_library(bench, source)
    subprocess.run([sys.executable, "-m", "concordat", "mirror", "--profile", bench.lab.profile,
                    "--contract", TRANSFER], check=True, env={**os.environ, "PYTHONPATH": library})
    with contextlib.closing(sqlite3.connect("ledger.db")) as database:
        return database.execute(
            "select sum(quanta) from concordat_postings where keys like '%lea%'").fetchone()[0]


# ---- with the released build ----

def render_contracts(bench, source):
    for name in sorted(path.stem for path in Path(source).glob("contracts/*.rules")):
        Path(f"{name}.yaml").write_text(json.dumps({
            "name": "own." + name.replace("-", "."), "effective": "2026-01-01",
            **SETTINGS.get(name, {})}))
        bench.run("contract", "new", name, "--settings", f"{name}.yaml", "--out", f"{name}.rules")
    for name in DEPLOYED:
        bench.run("contract", "deploy", f"{name}.rules")
    key = "ville=" + bench.lab.path("ville", "keys", "governance.key")
    proposal = bench.json("proposal", "new", "contract", "local.rules", "--key", key)["proposal"]
    Path("proposal").write_text(str(proposal["number"]))


def make_card(bench, since, until):
    """Only the web UI writes cards, so this one follows docs/reference/credentials.md."""
    disclosures, digests = [], []
    for task in ("identify", "check"):
        submit(bench, AUTHORITIES.values(), "own.mandates", "appoint", task=task, who="grid2",
               until=until)
    for party, name in (("lea", "Léa Roux"), ("boss", "Anne Roux")):
        claim = [base64url(os.urandom(16)), "name", name]
        disclosures.append(base64url(json.dumps(claim, ensure_ascii=False).encode()))
        digests.append(base64url(hashlib.sha256(disclosures[-1].encode()).digest()))
        submit(bench, ["grid2"], "own.mandates", "identify", person=party, digests=digests[-1:])
    Path("card.txt").write_text(
        f"concordat-card:1:{base64url(os.urandom(16))}~{'~'.join(disclosures)}~")
    submit(bench, ["lea"], "own.mandates", "attest", id="m1", type="own", holder="lea",
           agent="boss", scope="view", since=since, until=until, may_pass_on=False,
           evidence="00" * 32)
    submit(bench, ["boss"], "own.mandates", "make_card", id="m1", hash=card_hash(),
           holder_digest=digests[0], agent_digest=digests[1])


def certify(bench, since, until):
    submit(bench, AUTHORITIES.values(), "own.documents", "entitle", type="permit", who="boss",
           since=since, until=until)
    Path("permit.txt").write_text("Garage, 20 m²\n")
    bench.run("document", "certify", "own.documents", "permit.txt", "--as=boss", "--type=permit",
              "--id=PC-1")


def save_tables(bench, day):
    """The gateway stores a people list as it was uploaded."""
    os.makedirs(LISTS)
    Path(PEOPLE).write_text("party;name;street;postcode;city;iban\r\n" + "".join(
        f"{party};{name};{i} rue Haute;12250;Roquefort;{play_bank.iban('FR', i)}\r\n"
        for i, (party, name) in enumerate(
            ((MANAGER, "Énergie citoyenne"), ("c01", "Léa Roux"), ("p01", "École")), 1)), "cp1252")
    Path("portal.csv").write_text("Czas;Pobór\n" + "".join(
        f"2026-07-05 12:{minute};0,2{minute}\n" for minute in ("00", "15", "30")))
    bench.run(*READINGS, "--column=time=Czas", "--column=consumption=Pobór", "--unit=kWh",
              "--zone=Europe/Warsaw", "--stamped=start", "--meter-id=c01", "--decimal=comma",
              "--save-mapping=portal.yaml")
    Path("statement.csv").write_text(f"Tag;Betrag;Wofür\n{day:%d.%m.%Y};5,00;c01\n")
    bench.run(*STATEMENT, "--people", PEOPLE, "--column=date=1", "--column=text=Wofür",
              "--save-mapping=bank.yaml")


def create(bench, source):
    """Everything that adds records to the ledger."""
    today = datetime.datetime.now(zoneinfo.ZoneInfo("Europe/Amsterdam")).date()  # the templates'
    next_year = today + datetime.timedelta(365)
    os.mkdir(bench.lab.path("stored"))
    with contextlib.chdir(bench.lab.path("stored")):
        render_contracts(bench, source)
        make_card(bench, today, next_year)
        certify(bench, today, next_year)
        save_tables(bench, today)


def store_list(bench, school_account):
    people = ((MANAGER, "Énergie citoyenne", 1), ("c01", "Léa Roux", 2),
              ("p01", "École", school_account))
    Path("members.csv").write_text("party;name;street;postcode;city;vat;register;iban\n" + "".join(
        f"{party};{name};{i} rue Haute;12250;Roquefort;FR0000000000{i};00000000{i};"
        f"{play_bank.iban('FR', account)}\n" for i, (party, name, account) in enumerate(people, 1)))
    bench.run("directory", "store", SOLAR, "members.csv", *SIGNED, f"--owner={MANAGER}")


def issue(bench):
    """Since release 0.4: a registered list, an account that waits, and issued documents."""
    with contextlib.chdir(bench.lab.path("stored")):
        store_list(bench, 3)
        bench.run("invoice", "write", SOLAR, "2026-07", *SIGNED, "--lang=fr",
                  "--member=c01", "--out", Path(bench.folder, "invoices"))
        check(pdf_hashes("signed"), "invoices are issued")
        store_list(bench, 4)


def edit_and_post(bench):
    """Since release 0.5: an edited list, a split archive with a posted letter, and the export of
    an open proposal. They have a directory of their own, so that `signed` keeps its form."""
    with contextlib.chdir(bench.lab.path("stored")):
        shutil.copytree("signed", "split")
        letter = bench.json("letter", "list-waiting", SOLAR, *SPLIT)["letters"][0]["document"]
        bench.run("letter", "mark-posted", SOLAR, letter, *SPLIT)
        bench.run("directory", "store", TRANSFER, "members.csv", *SPLIT, f"--owner={MANAGER}")
        bench.run("directory", "edit", TRANSFER, "c01", "--set=street=9 rue Basse", *SPLIT,
                  f"--owner={MANAGER}")
        bench.run("proposal", "export", Path("proposal").read_text(), "--out", "local.proposal")


def record(bench, source):
    """Copies the final ledger, and returns what the release reads from its own files."""
    with contextlib.chdir(bench.lab.path("stored")):
        Path("backup.key").touch(0o600)
        Path("backup.key").write_text(os.urandom(32).hex())
        bench.run("backup", "new", "backups", "--config=../ville/node.yaml", "--key=backup.key")
        bench.run("backup", "verify", "backups", "--key=backup.key")
        bench.run("backup", "new", "plain-backups", "--config=../ville/node.yaml")
        mirror(bench, source)
        people = SIGNED if Path("signed").exists() else ("--people", PEOPLE)
        booked = bench.json(*STATEMENT, *people, "--mapping=bank.yaml")["booked"]
    return read(bench) | {"bank mapping": booked}


# ---- with either build ----

def pdf_hashes(folder):
    return {hashlib.sha256(path.read_bytes()).hexdigest() for path in Path(folder).rglob("*.pdf")}


def read_signed(bench):
    if not Path("signed").exists():
        return {}
    return {"signed list and archive": bench.json("directory", "verify", SOLAR, *SIGNED),
            "waiting account": bench.lines("directory", "list-waiting", SOLAR, *SIGNED)}


def read_split(bench):
    if not Path("split").exists():
        return {}
    return {"split archive": bench.json("directory", "verify", SOLAR, *SPLIT),
            "letters to post": bench.json("letter", "list-waiting", SOLAR, *SPLIT),
            "edited list": bench.json("directory", "verify", TRANSFER, *SPLIT),
            "edited person": bench.json("directory", "show", TRANSFER, "c01", *SPLIT),
            "exported proposal": bench.json("proposal", "verify", "local.proposal",
                                            "--policy=../proofs/policy")}


def read(bench):
    with contextlib.chdir(bench.lab.path("stored")):
        proposal = bench.json("proposal", "show", Path("proposal").read_text())
        return {
            **read_signed(bench), **read_split(bench),
            "backup list": bench.json("backup", "list", "backups"),
            "people list": bench.json("directory", "list-names", SOLAR, "--lists", LISTS,
                                      "--reader", MANAGER),
            "meter mapping": bench.run(*READINGS, "--mapping=portal.yaml").stdout,
            "template of a proposal": proposal["difference"]["provenance"],
            "document certificate": json.loads(subprocess.check_output([
                os.path.join(bench.build, "verify", "concordat-verify"), "document", "permit.txt",
                "--policy=../proofs/policy", "--json"]))}


# ---- with this build ----

def upgrade_contracts(bench, said):
    effective = f"--effective={datetime.date.fromtimestamp(said['made']).year + 2}-01-01"
    rendered = [path for path in sorted(Path().glob("*.rules")) if not path.match("solar*")]
    Path("change.yaml").write_text("title: Next version\n")
    for path in rendered:
        subprocess.run([bench.cli, "contract", "new", path.stem, "--replaces", path.name, effective,
                        "--force", "--settings=change.yaml",
                        "--out", os.path.join(bench.folder, "next.rules")],
                       check=True, stdout=subprocess.DEVNULL)  # most are on no ledger
    check(len(rendered) > len(DEPLOYED), f"{len(rendered)} rendered contracts get a next version")
    for name in sorted(set(DEPLOYED) - {"solar"}):
        lines = bench.lines("proposal", "new", "upgrades", name, effective,
                            "--settings=change.yaml", f"--contract=own.{name}", "--dry-run")
        equal([line["state"] for line in lines], ["ready"], f"own.{name} can be upgraded")


def continue_backups(bench, said):
    for folder in (["backups", "--key=backup.key"], ["plain-backups"]):
        equal(bench.json("backup", "verify", *folder)["height"], said["head"]["height"],
              f"the release's backup in {folder[0]} is verified to its end")
        bench.run("backup", "new", *folder, "--config=../ville/node.yaml")
        check(bench.json("backup", "verify", *folder)["height"] > said["head"]["height"],
              "and so is the next one there")


def save_invoices(bench):
    out = tempfile.mkdtemp(dir=bench.folder)
    issued = pdf_hashes("signed")
    listed = bench.json("directory", "list-documents", SOLAR, "c01", *SIGNED, "--out", out)
    saved = pdf_hashes(out)
    check(saved and saved <= issued, f"{len(listed['documents'])} archived invoices are unchanged")
    refusal = bench.run("invoice", "write", SOLAR, "2026-07", *SIGNED, code=2).stderr
    check("Move from solar to community" in refusal, refusal)


def verify(bench, said):
    """What needs no upgrade continues, once the ledger has moved on."""
    with contextlib.chdir(bench.lab.path("stored")):
        if Path("signed").exists():
            save_invoices(bench)
        continue_backups(bench, said)


def work_on(bench, said, has_released_templates):
    """Work continues with each other file, at the newest level."""
    with contextlib.chdir(bench.lab.path("stored")):
        if has_released_templates:
            upgrade_contracts(bench, said)
        submit(bench, ["grid2"], "own.mandates", "check_card", hash=card_hash())
        Path("amended.txt").write_text("Garage, 24 m²\n")
        amended = bench.json("document", "certify", "own.documents", "amended.txt", "--as=boss",
                             "--replaces=permit.txt.certificate")
        equal((amended["id"], amended["version"]), ("PC-1", 2), "a certificate is superseded")
        balance = f"{mirror(bench, harness.ROOT) / 100:.2f} EUR"
        check(balance in bench.run("account", "show", f"{TRANSFER}/wallet[lea]").stdout,
              f"the SQL mirror catches up to {balance}")
