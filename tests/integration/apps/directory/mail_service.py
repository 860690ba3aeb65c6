"""The mail service against a real SMTP server with STARTTLS and a login, under strict reads."""
import collections
import contextlib
import email
import email.policy
import json
import logging
import os
import shutil
import sqlite3
import subprocess
import sys
from collections.abc import Callable, Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import harness
import play_bank
import python_package
from harness import check, equal, wait_for
from smtp_relay import Relay

from apps.care import story as care
from apps.common.demo import Story
from apps.tax import story as tax

SOLAR, MANAGER, MAILER, REQUESTS = "solar.roq", "roq.office", "mailer", "registry.requests"
GATEWAY, MEMBERS = "https://ledger.ville.example", 40
BEFORE_KILL = 12  # messages that arrive before the service is killed
LANGUAGES = ["en", "Français", "nl-BE", "de"]


class Mail:
    def __init__(self, story: Story) -> None:
        self.story, self.relay = story, Relay(story.folder)
        self.log = story.folder / "mail.log"
        self.environment = {**os.environ, "PYTHONPATH": python_package.installed(str(story.build)),
                            "PATH": f"{story.cli.parent}:{os.environ['PATH']}"}
        story.write("password", "secret\n").chmod(0o600)
        self.settings: dict[str, Any] = {
            "relay": {"host": "127.0.0.1", "port": self.relay.port, "ca_file": "relay.crt",
                      "username": "ledger", "password_file": "password"},
            "from": "office@ville.example", "name": "Ville", "gateway": GATEWAY,
            "profile": "mail.json", "contracts": [SOLAR, care.CARE, care.REGISTERS, REQUESTS],
            "mailboxes": {"city": "city@ville.example", "office": "care@ville.example"},
            "directory": "directory", "delivered": f"{harness.ROOT}/contracts", "state": "mail",
            "interval_s": 1}

    def command(self, *options: str, **changes: object) -> list[str]:
        config = self.story.write("mail.yaml", json.dumps(self.settings | changes, indent=1))
        return [sys.executable, "-m", "concordat", "mail", str(config), *options]

    def run(self, *options: str, code: int = 0, **changes: object) -> str:
        done = subprocess.run(self.command(*options, **changes), env=self.environment, text=True,
                              capture_output=True, timeout=300)
        assert done.returncode == code, (done.returncode, done.stdout, done.stderr)
        return done.stderr if code else done.stdout

    def once(self, **changes: object) -> list[Any]:
        self.run("--once", code=0, **changes)
        return self.relay.take()

    def by_post(self) -> list[Any]:
        return [json.loads(line) for line in self.run("--post", "--json").splitlines()]

    def doctor(self, **changes: object) -> list[Any]:
        path = f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}"
        done = subprocess.run([f"{self.story.build}/cli/concordat", "doctor", "--mail-config",
                               self.command(**changes)[-1], "--json"],
                              env=self.environment | {"PATH": path}, capture_output=True)
        return [one for one in json.loads(done.stdout)["findings"] if one["part"] == "mail"]

    def status(self) -> Any:
        return json.loads((self.story.folder / "mail/status.json").read_text())

    def unsent(self) -> list[str]:
        """After a whole round: a service that was killed may not have stored its marks."""
        self.once()
        report = self.story.query("letter", "list-waiting", SOLAR, party=MANAGER)
        return [letter["document"] for letter in report["letters"]]

    @contextlib.contextmanager
    def service(self) -> Iterator[None]:
        """It ends by SIGKILL."""
        with self.log.open("w") as log:
            process = subprocess.Popen(self.command(), env=self.environment, stderr=log)
        try:
            self.wait_log("messages waiting")
            yield
        except AssertionError:
            print(self.log.read_text()[-2000:])
            raise
        finally:
            process.kill()
            process.wait()

    def wait_log(self, words: str) -> None:
        wait_for(self.log.read_text, f"the log says: {words}", lambda text: words in text, 240)


def recipients(messages: list[Any]) -> list[str]:
    return sorted(str(message["To"]) for message in messages)


def attachment(message: Any) -> bytes:
    return bytes(next(message.iter_attachments()).get_content())


def text_of(message: Any, form: str = "plain") -> str:
    return " ".join(message.get_body((form,)).get_content().split())


def images(message: Any) -> list[Any]:
    return [part for part in message.walk() if part.get_content_type() == "image/png"]


def members(story: Story) -> Path:
    address = "1 rue  Haute;12250;Roquefort;FR;FR40303265045;303265045"
    since = care.month(story, -1)
    # The commitment has another version for a row with any of these.
    added = "e-invoice address;service code;order number;late penalty;recovery fee;discount"
    cells = {2: "303265045_A;B;C;D;E;F", 4: ";ECOLES;;;;"}
    return story.write("members.csv", "\n".join([
        "member number;name;street;postcode;city;country;vat;register;iban;email;language;meter;"
        f"since;{added}",
        f"organiser;Soleil;{address};{play_bank.iban('FR', 999)};a@soleil.example;;;;;;;;;",
        f"supplier;Courant;{address};;;;;;;;;;;",
        *(f"{n};Zoe\u0308 {n};{address};{play_bank.iban('FR', n)};m{n}@members.example;"
          f"{LANGUAGES[n % 4]};{10**13 + n};{since};{cells.get(n, ';;;;;')}"
          for n in range(1, MEMBERS + 1))]) + "\n")


def mail_profile(story: Story) -> None:
    """It has no party's key. The certificate names the lists' owners, and a party with grants."""
    story.run("certificate", "new", "mail", "--dir", story.folder / "mailer", "--institution-dir",
              story.folder / "ville/keys", *(f"--party={p}" for p in (MANAGER, care.PAYER, MAILER)))
    story.write("mail.json", json.dumps(story.profile() | {
        "cert": "mailer/client.crt", "key": "mailer/client.key", "parties": {}, "governance": {},
        "officers": {}}))
    grant(story, care.CARE, "timesheet")
    grant(story, REQUESTS, "waiting")


def grant(story: Story, contract: str, *tables: str) -> None:
    first, second = (f"--key={name}={story.folder}/{name}/keys/governance.key"
                     for name in ("ville", "energie"))
    for table in tables:
        proposal = story.query("proposal", "new", "action", "sight_grant", f"--arg=party={MAILER}",
                               f"--arg=contract={contract}", f"--arg=place={table}",
                               f"--arg=until={story.today() + timedelta(30)}", first)["proposal"]
        story.run("proposal", "vote", str(proposal["number"]), "yes", second)


def set_up(story: Story) -> None:
    care.set_up(story)  # Noor has a timesheet that waits
    heading, *rows = (story.files / "people.csv").read_text("utf-8").splitlines()
    addresses = {care.NOOR: "parent@home.example", care.DAAN: "holder@home.example",
                 care.ELS: "caregiver@home.example"}
    story.store_list(care.CARE, care.PAYER, story.write("clients.csv", "\n".join([
        f"{heading},email", *(f"{row},{addresses.get(row.split(',')[0], '')}" for row in rows)])))
    story.register(MANAGER, MAILER)
    story.deploy("community", Path(harness.ROOT, "apps/energy/demo/community.yaml"),
                 effective=care.month(story, -1))
    story.run("community", "import", "members", SOLAR, members(story),
              party=MANAGER)
    mail_profile(story)


def configuration(mail: Mail) -> None:
    relay = mail.settings["relay"]
    untrusting = {key: value for key, value in relay.items() if key != "ca_file"}
    for key, wrong in ("ca_file", untrusting), ("username", relay | {"username": "other"}):
        said = mail.run("--test", "you@ville.example", code=1, relay=wrong)
        check(f"relay.{key}" in said and not mail.relay.take(), said.strip())
    for settings, level in (relay, "ok"), (relay | {"username": "other"}, "problem"):
        [finding] = mail.doctor(relay=settings)
        check(finding["level"] == level and not mail.relay.take(), f"doctor: {finding['text']}")
    said = mail.run("--post", code=2, relay={"host": "relay.invalid", "tls": "none"})
    check("tls: none would send" in said, "plain SMTP is only for the loopback interface")
    mail.run("--test", "you@ville.example", name='É", <x@y.example>\nBcc: =?utf-8?q?=0AX:_1?=')
    [message] = mail.relay.take()
    check([one.addr_spec for one in message["From"].addresses] == ["office@ville.example"]
          and not {"Bcc", "X"} & set(message.keys()), "a name stays text in a header")
    report = mail.run("--check")
    check(f"{MEMBERS + 2} entries" in report and "task approve: 1 rows now\n" in report
          and "only a part of claim" in report, "--check shows what the profile reads")
    equal(mail.once(), [], "the first run announces no old rows")


def excuses(story: Story) -> list[str]:
    rows = story.run("row", "list", SOLAR, "member", "--json", party=MANAGER).splitlines()
    return [f"--excuse={json.loads(row)['key'][0]}" for row in rows]


def issue_invoices(story: Story) -> dict[str, bytes]:
    """Their files, by address."""
    month, out = care.month(story, -1), story.folder / "bills"
    fees = story.write("fees.csv", "member number;text;amount\n" + "".join(
        f"{n};Fee;30.00\n" for n in range(1, MEMBERS + 1)))
    story.run("request", "import", SOLAR, fees, "--event=charge",
              f"--arg=period={month}", party=MANAGER)
    story.run("community", "close", SOLAR, f"{month:%Y-%m}", *excuses(story), party=MANAGER)
    write = ["invoice", "write", SOLAR, f"{month:%Y-%m}", "--out", out, "--json"]
    story.run("contract", "pause", SOLAR)
    profile = story.folder / f"as-{MANAGER}/profile.json"
    refused = subprocess.run([story.cli, *write, "--profile", profile], capture_output=True,
                             text=True, timeout=300)
    check(refused.returncode == 1 and "is paused" in refused.stderr, "a pause stops invoicing")
    equal(list(out.glob("*.pdf")), [], "no invoice is written")
    story.run("contract", "resume", SOLAR, "--grace", "0")
    lines = story.run(*write, party=MANAGER)
    return {f"{bill['party'].rpartition('.')[2]}@members.example":
            (out / f"{invoice['file']}.pdf").read_bytes()
            for bill in map(json.loads, lines.splitlines()) for invoice in bill["bought"]}


def posted_by_office(mail: Mail, name: str) -> None:
    check(not (mail.story.folder / "directory" / SOLAR / "sent.json").exists(),
          "the service writes nothing beside the lists and the archive")
    mail.story.run("letter", "mark-posted", SOLAR, name, party=MANAGER)
    equal(mail.by_post(), [], "--post leaves out what the office has posted")
    mail.story.run("letter", "mark-posted", SOLAR, name, "--undo", party=MANAGER)
    equal(len(mail.by_post()), 1, "until it undoes that")


def same_as_the_managers(mail: Mail, sent: Any) -> None:
    story = mail.story
    story.run("invoice", "write", SOLAR, f"{care.month(story, -1):%Y-%m}", "--member",
              f"{SOLAR}.m4", "--mail", story.folder / "drafts", party=MANAGER)
    [path] = (story.folder / "drafts").glob("*.eml")
    draft = email.message_from_bytes(path.read_bytes(), policy=email.policy.default)
    words, _, signature = text_of(draft).partition(" -- ")
    check(sent["Subject"] == draft["Subject"] and text_of(sent).startswith(words)
          and "Dear Zo" in words and "Please transfer €36.00 by" in words,
          f"the service says what the manager's file says: {words}")
    for message in sent, draft:
        [logo], page = images(message), text_of(message, "html")
        check(f'src="cid:{logo["Content-ID"][1:-1]}"' in page and page.count("src=") == 1
              and "€36.00" in page and "#5b3a8e" in page and "Voorbeeldstraat 1" in page
              and "Voorbeeldstraat 1" in signature and text_of(message).endswith(signature),
              "it has the logo, colour and address, and loads nothing")


def invoices(mail: Mail) -> None:
    relay, marker = mail.relay, mail.story.folder / "directory/.backup"
    marker.touch()
    os.utime(marker, (0, 0))  # as `concordat-directory-backup init` leaves it
    relay.hang_at = BEFORE_KILL
    with contextlib.ExitStack() as later:
        with mail.service():
            issued = issue_invoices(mail.story)
            mail.wait_log("no backup has the document yet")
            marker.touch()
            mail.wait_log("that the relay is running")
            stuck = wait_for(mail.status, "the status file has the queue",
                             lambda status: status["waiting"] == MEMBERS)
            check(stuck["oldest_queued"] <= stuck["round_ended"], "and its oldest message")
            check(stuck["failing_since"] <= stuck["alive"], "and since when it fails")
            later.enter_context(relay.running())
            wait_for(lambda: len(relay.received) == BEFORE_KILL, "they arrive after the outage")
        with mail.service():
            wait_for(lambda: mail.log.read_text().count("sent document") == MEMBERS - BEFORE_KILL,
                     "the rest is sent after SIGKILL")
        messages, relay.hang_at = relay.take(), 0
        got = {message["To"]: attachment(message) for message in messages}
        refused = issued.pop("m7@members.example")
        check(len(got) == MEMBERS - 1 and got == issued, "the others get their archived invoice")
        ids = collections.Counter((message["To"], message["Message-ID"]) for message in messages)
        check(sorted(ids.values()) == [1] * (MEMBERS - 2) + [2]
              and len({id_ for _, id_ in ids}) == MEMBERS - 1,
              "the one repeat has the same Message-ID, and all others differ")
        equal({message["Subject"].split()[0] for message in messages},
              {"Invoice", "Facture", "Factuur", "Rechnung"}, "each is in its member's language")
        same_as_the_managers(mail, next(m for m in messages if m["To"] == "m4@members.example"))
        [item] = mail.by_post()
        equal((item["party"], item["reason"]), (f"{SOLAR}.m7", "the relay answered 550 5.1.1"),
              "the refused one is listed")
        equal(mail.unsent(), [item["name"]], "only that one is among the office's letters to post")
        posted_by_office(mail, item["name"])
        mail.run("--retry", item["id"])
        marks = mail.story.folder / "directory/@mailed"
        kept = marks.rename(marks.with_name("kept"))
        marks.touch()  # unlike permissions, this also stops root
        [message] = mail.once()
        check(attachment(message) == refused, "--retry sends it, although it cannot be marked")
        marks.unlink()
        kept.rename(marks)
        equal([mail.status()[key] for key in ("waiting", "by_post", "failing_since", "interval_s")],
              [0, 0, None, 1], "the status file then reports nothing")
        equal(mail.unsent(), [], "it is then no letter to post either")
        file = marks / SOLAR / "sent.json"
        own = file.read_text()
        file.write_text(json.dumps(json.loads(own) | {"ledger": "00" * 32}))
        equal(len(mail.unsent()), MEMBERS, "the marks of another ledger hide no letter")
        file.write_text(own)


def paid_together(mail: Mail) -> None:
    """Member 2 buys from member 1, and pays the community's fee on that energy."""
    story, buyer, roof = mail.story, f"{SOLAR}.m2", f"{SOLAR}.m1.roof"
    month = care.month(story, -1)
    points = story.run("row", "list", SOLAR, "point", "--json", party=MANAGER).splitlines()
    [flat] = [row["key"][1] for row in map(json.loads, points) if row["row"]["owner"] == buyer]
    made, used = ([{"meter": meter, "energy": [10**6] * 96}] for meter in (roof, flat))
    events: dict[str, dict[str, object]] = {
        "admit": {"owner": f"{SOLAR}.m1", "meter": roof, "price": "0.1 EUR/kWh",
                  "vat_rate": "20 pct"},
        "set_seller": {"since": month, "who_sells": "producers", "reason": "Statutes"},
        "metering_day": {"day": month, "no": 1, "made": json.dumps(made), "used": json.dumps(used)}}
    for event, args in events.items():
        story.run("submit", SOLAR, event, "--as", MANAGER,
                  *(f"--arg={name}={value}" for name, value in args.items()), party=MANAGER)
    story.run("community", "close", SOLAR, f"{month:%Y-%m}", "--member", buyer, *excuses(story),
              party=MANAGER)
    story.run("invoice", "write", SOLAR, f"{month:%Y-%m}", "--member", buyer,
              "--out", story.folder / "bills", party=MANAGER)
    (story.folder / "directory/.backup").touch()
    [message] = mail.once()
    equal(sorted(b"/ColorSpace /DeviceRGB" in part.get_content()
                 for part in message.iter_attachments()), [False, True],
          "two invoices that are paid together go in one message, the producer's without a logo")
    check("IBAN" in text_of(message), "its text is that of the one that requests the money")
    equal(mail.once(), [], "neither is sent again")


def ask(story: Story, sender: str, who: str) -> None:
    story.submit(sender, REQUESTS, "ask", who=who, hash="11" * 32, of=care.REGISTERS,
                 action="set_cap", from_position=0, until=story.today() + timedelta(9),
                 key="22" * 32, envelope=["00"])


def notices(mail: Mail) -> None:
    story = mail.story
    agreement = care.agree(story, care.DAAN, care.DAAN, care.ELS, "Maandagen")
    with mail.service():
        care.hand_over(story, care.ELS, agreement, -2, {1})
        mail.wait_log("sent notice")
    ask(story, care.ELS, care.OFFICE)
    care.hand_over(story, care.ELS, agreement, -1, {1})
    [notice] = mail.once()
    equal((notice["To"], notice["Subject"], text_of(notice).partition(" -- ")[0]),
          ("holder@home.example", "Ville: nieuw in uw online account",
           "Goedendag, Er staat een document, besluit of taak in uw online account. Om uw privacy "
           "te beschermen staan er geen details in deze e-mail. U leest het op onze website, waar "
           f"u inlogt zoals u gewend bent: {GATEWAY} Wij vragen nooit per e-mail om een code of uw "
           "bankgegevens. Met vriendelijke groet, Ville"),
          "two timesheets in a day cause one neutral notice, and a stranger's request none")
    ask(story, care.OFFICE, care.CITY)
    equal(recipients(mail.once()), ["city@ville.example"], "a signer's request goes to a mailbox")
    story.run("contract", "pause", care.CARE)
    days = 28 + 7  # the holder has four weeks, and a term that ends on a day off is extended
    check(not mail.once(remind_days=days), "a paused service reminds nobody")
    story.run("contract", "resume", care.CARE, "--grace", "0")
    equal(recipients(mail.once(remind_days=days)), ["parent@home.example"],
          "a near deadline of an old row causes a notice, to the child's parent")


def sensitive_document(mail: Mail) -> None:
    story = mail.story
    story.submit(care.PAYER, care.CARE, "bank_order", batch="A", way="pay", due=story.today(),
                 whom=[care.ELS])
    story.run("letter", "write", "remittance", care.CARE, "A", "--out", story.folder / "advices",
              party=care.PAYER)
    mail.run("--once", code=1, give_up_days=0, relay=mail.settings["relay"] | {"username": "other"})
    equal([item["reason"] for item in mail.by_post()], ["the relay was unavailable"], "retries end")
    mail.run("--retry", "all")
    [notice] = mail.once()
    check(notice["To"] == "caregiver@home.example" and not [*notice.iter_attachments()]
          and notice["Subject"] == "Ville: nieuw in uw online account" and images(notice),
          "a care document is not attached")


def funders(mail: Mail) -> None:
    """Each step has its own outbox, since an address gets one notice a day."""
    story, village, officer = mail.story, "village", "village.officer"
    until = story.today() + timedelta(30)
    mailboxes = mail.settings["mailboxes"] | {village: "care@village.example"}

    def after(state: str, action: Callable[[], object]) -> Callable[[], list[str]]:
        def run() -> list[str]:
            return recipients(mail.once(state=state, mailboxes=mailboxes, contracts=[care.CARE]))
        run()
        action()
        return run

    def enter(by: str, budget: str, label: str) -> None:
        since = care.month(story, -1)
        day = since + timedelta(["Een", "Twee", "Drie"].index(label))  # a day is paid once
        story.submit(by, care.CARE, "submit", budget_id=budget, no=1, attempt=1, since=since,
                     agreement_id=care.agree(story, care.DAAN, care.DAAN, care.ELS, label),
                     before=care.month(story, 0), handed_over=story.today(), received=story.today(),
                     lines=[{"day": day, "minutes": 60, "rate": "22.50 EUR/h",
                             "care": "guidance"}])

    grant(story, care.CARE, "claim")
    equal(after("old", lambda: enter(care.OFFICER, "B-1042", "Een"))(), ["care@ville.example"],
          "a profile without the tables of paper claims still tells the office")
    story.register(village, officer)
    story.submit([care.OFFICE, care.CITY], care.REGISTERS, "admit_funder", who=village)
    story.submit(village, care.REGISTERS, "appoint", who=officer, until=until)
    story.submit(care.OFFICE, care.CARE, "refer", holder=care.DAAN, to_funder=village,
                 referred=True)
    story.submit(village, care.CARE, "grant", id="V-1", holder=care.DAAN, law="Wlz",
                 amount="900 EUR", since=care.month(story, -2), before=care.month(story, 2),
                 any_period=False, short="partial", late="hold", hours="cut")
    run = after("village", lambda: enter(officer, "V-1", "Twee"))
    equal(run(), [], "the office is not told of a claim whose funder the profile cannot read")
    check("only a part of awarded" in mail.run("--check"), "--check names the missing table")
    grant(story, care.CARE, "awarded")
    equal(run(), ["care@village.example"], "after the grant, only the claim's funder is told")
    grant(story, care.CARE, "filing", "paper")
    equal(after("paper", lambda: enter(care.OFFICER, "B-1042", "Drie"))(),
          ["care@ville.example", "holder@home.example"],
          "a paper claim of the office's goes to it and to the client")


@contextlib.contextmanager
def failing_command(mail: Mail) -> Iterator[Path]:
    """The service finds a `concordat` that fails. Yields the file of its arguments."""
    folder, path = mail.story.folder / "failing", mail.environment["PATH"]
    folder.mkdir(exist_ok=True)
    mail.story.write("failing/concordat", f'#!/bin/sh\necho "$@" >>{folder}/calls\nexit 3\n')
    (folder / "concordat").chmod(0o700)
    mail.environment["PATH"] = f"{folder}:{path}"
    yield mail.story.write("failing/calls", "")
    mail.environment["PATH"] = path


def taxes(mail: Mail) -> None:
    """Omar, the second taxpayer, is on direct debit."""
    story, demo = mail.story, Path(harness.ROOT, "apps/tax/demo")
    story.register(tax.OFFICE, tax.COUNCIL, tax.CONTROLLER)
    story.deploy("tax", demo / "tax.yaml")
    heading, *rows = (demo / "people.csv").read_text("utf-8").splitlines()
    story.store_list(tax.CONTRACT, tax.OFFICE, story.write("payers.csv", "\n".join([
        f"{heading},email", *(f"{row},{row.split(',')[0][-4:]}@home.example" for row in rows)])))
    new_year = story.today().replace(month=1, day=1)
    story.submit([tax.COUNCIL, tax.OFFICE], tax.CONTRACT, "set_rate", kind="land", since=new_year,
                 part="31 pct", free="200 EUR")
    task = {"name": "pay", "table": "bill", "to": "payer", "due": "due", "dues": True}
    (story.folder / "paying").mkdir()
    story.write("paying/tax.ui.json",
                json.dumps({"match": {"contracts": [tax.CONTRACT]}, "tasks": [task]}))

    def run(state: str, code: int = 0, **changes: object) -> dict[str, Any]:
        (story.folder / "directory/.backup").touch()
        mail.run("--once", code=code, state=state, contracts=[tax.CONTRACT], presentations="paying",
                 profile=f"as-{tax.OFFICE}/profile.json", **changes)
        messages = mail.relay.take()
        assert len(set(recipients(messages))) == len(messages), recipients(messages)
        return {message["To"][:4]: message for message in messages}

    def write_notices() -> None:
        story.run("letter", "write", "tax-notice", tax.CONTRACT, "--lang=en", "--out",
                  story.folder / "notices", party=tax.OFFICE)

    def relieve(bill: str) -> None:
        story.submit([tax.OFFICE, tax.CONTROLLER], tax.CONTRACT, "relieve", id=bill,
                     amount="20 EUR", reason="Cave")

    run("payers")
    for bill in "1001", "1002":
        story.submit(tax.OFFICE, tax.CONTRACT, "assess", id=f"TF-{bill}", payer=f"annecy.c{bill}",
                     kind="land", base="2200 EUR", base_day=new_year, object="AB 104")
    with failing_command(mail):
        equal([*run("payers", code=1)], [], "while `dues show` fails, nobody is told to pay")
    with contextlib.closing(sqlite3.connect(story.folder / "payers/outbox.db")) as db, db:
        db.execute("UPDATE item SET next_try = 0")
    equal([*run("payers")], ["1001"], "only she who must transfer is told of a task")
    equal([*run("deadlines", remind_days=60, documents=["none"])], [], "a first run is silent")
    with contextlib.closing(sqlite3.connect(story.folder / "deadlines/outbox.db")) as db, db:
        equal(len(db.execute("SELECT 1 FROM item WHERE source LIKE '% task pay'").fetchall()), 5,
              "it has noted two bills, that it has asked about both, and the deadline of only one")
    with failing_command(mail) as calls:
        check(not run("deadlines", remind_days=60, documents=["none"]) and not calls.read_text(),
              "it asks once a day, also after a restart")
    write_notices()
    relieve("TF-1001")
    write_notices()
    relieve("TF-1002")
    lea, omar = (text_of(message) for _, message in sorted(run("payers").items()))
    check("Please transfer €600.00" in lea and "620" not in lea, "a superseded notice is not sent")
    check("has changed since" in omar and "€" not in omar, "nor an outdated amount stated")
    bank = story.folder / "tax-debits"
    story.run("bank", "export", tax.CONTRACT, "--due", story.today() + timedelta(60),
              "--only=collect", "--out", bank, party=tax.OFFICE)
    [order] = bank.glob("*.xml")
    story.run("bank", "withdraw", tax.CONTRACT, order.stem, "TF-1002", "--reason=AC04",
              party=tax.OFFICE)
    equal([*run("payers")], ["1002"], "he whose debit has failed for good is told of his task")


def own_presentation(mail: Mail) -> None:
    task = {"name": "approve", "table": "timesheet", "to": "timesheet.caregiver",
            "match": {"claim": None, "of_a_later_version": None}}
    (mail.story.folder / "own").mkdir()
    mail.story.write("own/care.ui.json",
                     json.dumps({"match": {"contracts": [care.CARE]}, "tasks": [task]}))
    check(not mail.once(presentations="own")
          and [item["party"] for item in mail.by_post()] == [care.LINDE],
          "an operator's task counts first, and finds its party by TABLE.FIELD")


def another_ledger(mail: Mail) -> None:
    """Its profile names the lab's nodes, so the service starts but reads nothing."""
    profile = json.loads((mail.story.folder / "mail.json").read_text()) | {"ledger_id": "ab" * 32}
    mail.story.write("other.json", json.dumps(profile))
    subprocess.run(mail.command("--once", "--deadline=1", profile="other.json"),
                   env=mail.environment, capture_output=True, timeout=300)
    equal(mail.run("--post", "--json", profile="other.json"), "",
          "another ledger with the same state folder does not inherit the outbox")
    equal(len(mail.by_post()), 1, "the first ledger keeps its own")


def stuck_queue(mail: Mail) -> None:
    """The warning for member 12 is on the list, and the relay delays one for member 20."""
    story = mail.story
    mail.relay.answers["m20@members.example"] = ["554 5.7.1 not today"]
    story.run("directory", "edit", SOLAR, f"{SOLAR}.m20", "--set", "email=", party=MANAGER)
    mail.run("--once", code=1)
    with contextlib.closing(sqlite3.connect(story.folder / "mail/outbox.db")) as db, db:
        db.execute("UPDATE item SET queued = queued - 3 * 3600, next_try = next_try + 3600 "
                   "WHERE party = ?", (f"{SOLAR}.m20",))
    mail.once()
    oldest = json.loads(mail.run("--queue", "--json").splitlines()[0])
    equal(oldest["reason"], "the relay answered 554 5.7.1", "--queue says why a message waits")
    [finding] = mail.doctor()
    check(finding["level"] == "problem" and "the oldest for 3 h; unsent warnings: 2"
          in finding["text"], f"doctor: {finding['text']}")
    report = story.query("letter", "list-waiting", SOLAR, party=MANAGER)
    [warning] = report["warnings"]
    equal((report["mail"]["stuck"], warning["who"]), (True, f"{SOLAR}.m12"),
          "the office learns of the queue, and whom to warn")
    story.run("letter", "mark-posted", SOLAR, warning["document"], party=MANAGER)
    equal(mail.by_post(), [], "a warning that it has passed on leaves the list")
    story.run("letter", "mark-posted", SOLAR, warning["document"], "--undo", party=MANAGER)
    with contextlib.closing(sqlite3.connect(story.folder / "mail/outbox.db")) as db, db:
        db.execute("UPDATE item SET next_try = 0 WHERE party = ?", (f"{SOLAR}.m20",))
    equal(recipients(mail.once()), ["m20@members.example"], "the delayed warning arrives")
    equal([one["level"] for one in mail.doctor()], ["ok"], "and the doctor is content")


def warnings(mail: Mail) -> None:
    story, path = mail.story, mail.story.folder / "members.csv"
    text = path.read_text("utf-8")
    for old, new in ((play_bank.iban("FR", 4), play_bank.iban("DE", 4)), (";m4@", ";new4@"),
                     (play_bank.iban("FR", 12), play_bank.iban("DE", 12)),
                     ("m12@members.example", ""), ("16;1 rue", "16;2 rue")):
        text = text.replace(old, new)
    path.write_text(text, "utf-8")
    story.store_list(SOLAR, MANAGER, path)
    story.run("directory", "edit", SOLAR, f"{SOLAR}.m8", "--set", "email=new8@members.example",
              party=MANAGER)
    story.run("directory", "edit", SOLAR, f"{SOLAR}.m900", "--new", "--set", "name=New Member",
              "--set", "email=m900@members.example", "--set", "iban=DE89370400440532013000",
              party=MANAGER)
    bank = "Ville: your bank details were changed"
    address = "Ville: your e-mail address was changed"
    equal(sorted((message["To"].split("@")[0], message["Subject"]) for message in mail.once()),
          [("m12", bank), ("m4", bank), ("m8", address),
           ("m900", "Ville: your bank details were recorded"), ("new4", bank), ("new8", address)],
          "a changed account or address causes a warning, also to the previous address")
    [item] = mail.by_post()
    equal((item["party"], item["reason"]), (f"{SOLAR}.m12", "no e-mail address"), "one is listed")
    stuck_queue(mail)
    another_ledger(mail)
    mail.run("--posted", "all")
    check(not mail.once() and not mail.by_post(), "nothing is sent or listed twice")
    check(b"example" not in (story.folder / "mail/outbox.db").read_bytes(), "no address is stored")


def prune_member(story: Story, number: int) -> None:
    """Leaves what `retention run` does, which needs years: no version, and no erasure mark."""
    party = f"{SOLAR}.m{number}"
    story.run("directory", "forget", party, "--contract", SOLAR, "--force", party=MANAGER)
    story.submit(MANAGER, "registry.directory", "forget", list_of=SOLAR, people=[party])


def retention(mail: Mail) -> None:
    story, outbox = mail.story, mail.story.folder / "mail/outbox.db"
    folder, marker = story.folder / "directory" / SOLAR, story.folder / "directory/.backup"
    index, away = folder / f"{MANAGER}.db", story.folder / "away"
    records = {path.stem: path for path in folder.glob("issued/*/*.json")}
    lost, archived = sorted(records)[:2]
    records[lost].unlink()
    with contextlib.closing(sqlite3.connect(outbox)) as db, db:
        for name, number in ("invoice-pruned", 1), (lost, 2), (archived, 30):
            db.execute("INSERT INTO item VALUES (?, ?, 'post', 'document', ?, ?, ?, 0, 0, '')",
                       (name, f"{SOLAR} documents", SOLAR, f"{SOLAR}.m{number}",
                        json.dumps({"name": name})))
    prune_member(story, 30)
    # SQLite stores a commitment right after its party, so m3's row could spell "m30" or "m31".
    prune_member(story, 3)

    def after_a_run() -> list[Any]:
        subprocess.run(mail.command("--once", contracts=[SOLAR]), env=mail.environment,
                       capture_output=True, timeout=300)
        with contextlib.closing(sqlite3.connect(outbox)) as db:
            return [db.execute(query, (f"{SOLAR}%",)).fetchall() for query in (
                "SELECT count(*) FROM person WHERE source LIKE ?",
                "SELECT id FROM item WHERE contract LIKE ? ORDER BY rowid")]

    untouched = [[(MEMBERS + 3,)], [("invoice-pruned",), (lost,), (archived,)]]
    for path, problem in (folder, "is missing"), (marker, "is being restored"):
        path.rename(away)
        equal(after_a_run(), untouched, f"nothing is deleted while the directory {problem}")
        away.rename(path)
    shutil.copy(index, away)
    with contextlib.closing(sqlite3.connect(index)) as db, db:
        db.execute("DELETE FROM person WHERE party = ?", (f"{SOLAR}.m2",))
    equal(after_a_run(), untouched, "nor while the list lacks somebody who is on the ledger")
    away.replace(index)
    equal(after_a_run(), [[(MEMBERS + 1,)], [(lost,)]],
          "pruned people and documents go, and a document that was only lost stays")
    check(f"{SOLAR}.m30".encode() not in outbox.read_bytes(), "she has left the file")
    with mail.service():
        prune_member(story, 31)
        wait_for(lambda: f"{SOLAR}.m31".encode() not in outbox.read_bytes(),
                 "a running service follows too")
    equal(mail.relay.take(), [], "nothing is sent again")


def succession(mail: Mail) -> None:
    """The organiser of another community hands over, and her successor stores her own list."""
    story, name, successor = mail.story, "solar.next", "roq.successor"
    since, people = care.month(story, -1), members(story)
    settings: dict[str, Any] = {"contracts": [name], "state": "succession"}
    terms = Path(harness.ROOT, "apps/energy/demo/community.yaml").read_text("utf-8")
    story.deploy("community", story.write("next.yaml", terms.replace(SOLAR, name)), effective=since)
    story.run("community", "import", "members", name, people,
              party=MANAGER)
    mail.once(**settings)
    story.register(successor)
    keys = [f"--key={name}={story.folder}/{name}/keys/governance.key"
            for name in ("ville", "energie")]
    lines = story.run("proposal", "new", "upgrades", "community", "--repair", "--json", keys[0],
                      f"--contract={name}", f"--effective={since}", "--settings",
                      story.write("handover.yaml", f"parties: {{organiser: {successor}}}"))
    story.run("proposal", "vote", *(str(line["proposal"]["number"]) for line in map(
        json.loads, lines.splitlines()) if "proposal" in line), "yes", keys[1])
    people.write_text(people.read_text("utf-8").replace(
        play_bank.iban("FR", 5), play_bank.iban("DE", 5)), "utf-8")
    story.store_list(name, successor, people)
    said = mail.run("--once", code=1, **settings)
    check(f"names {successor}" in said, f"the service names the party that it lacks: {said}")
    story.run("certificate", "new", "mail", "--dir", story.folder / "mailer", "--force",
              "--institution-dir", story.folder / "ville/keys", f"--party={successor}",
              f"--party={MAILER}")
    equal(recipients(mail.once(**settings)), ["a@soleil.example", "m5@members.example"],
          "after a succession, only the successor's own account and a changed one cause a message")


def main(bench: Any, _args: Any) -> None:
    try:
        import aiosmtpd  # noqa: F401
    except ImportError:
        raise harness.Skip("python3-aiosmtpd is not installed") from None
    logging.getLogger("mail.log").disabled = True
    story = Story(Path(harness.ROOT, "apps/care/demo"), Path(bench.lab.folder),
                  Path(bench.build).resolve(), ["--no-pages"])
    set_up(story)
    mail = Mail(story)
    with mail.relay.running():
        configuration(mail)
    invoices(mail)
    with mail.relay.running():
        paid_together(mail)
        notices(mail)
        warnings(mail)
        sensitive_document(mail)
        own_presentation(mail)
        retention(mail)
        funders(mail)
        taxes(mail)
        succession(mail)


if __name__ == "__main__":
    harness.main(main)
