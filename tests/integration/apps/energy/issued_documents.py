"""An issued invoice never changes: by command, with seals on the ledger, and at a gateway."""
import base64
import datetime
import fcntl
import functools
import hashlib
import importlib
import json
import os
import re
import shutil
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import harness
import play_bank
import python_package
from gateways import Gateway, Headers
from harness import check, equal
from invoice_office import Files, Office, only_pdf, sign_in, text_of
from seller_community import DUE

OCTOBER, NOVEMBER, DECEMBER = "2022-10", "2022-11", "2022-12"
ACCOUNT, OTHER_ACCOUNT = play_bank.iban("FR", 99), play_bank.iban("FR", 77)
LOGO, ADDRESS = f"{harness.ROOT}/apps/city/demo/logo.svg", "1 place de la Mairie"


def closing(c: Office) -> None:
    c.write(NOVEMBER, "--draft")
    done = c.run("community", "close", c.contract, OCTOBER, "--json", f"--excuse={c.party(1)}",
                 code=1)
    report = json.loads(done.stdout)
    check(c.party(3) in report["incomplete"] and c.member not in report["incomplete"]
          and "--excuse" in done.stderr, "closing names who lacks readings")
    equal(report["left_out"], [c.party(n) for n in (1, 3, 5)], "and whose amounts they change")
    c.close(OCTOBER)
    c.close(NOVEMBER)
    c.close(DECEMBER)
    c.bills(NOVEMBER, "--xlsx", c.home / "table.xlsx")
    c.edit("Huber 4;Feldweg 1", "Huber 4;")
    check(not c.write(NOVEMBER, code=1), "an invoice without an address is not written")
    check(not c.issued.exists(), "nor is it archived, and neither are drafts and tables")
    c.edit()
    c.write(NOVEMBER, "--directory", c.list / "folder", code=1)
    check("directory store" in c.messages, "without a stored list, the names are missing")


def amounts(c: Office) -> None:
    out = c.home / "quarter"
    unsigned = c.home / "no-mandates.csv"
    unsigned.write_text(re.sub(r"M-\d;15.09.2022", ";", c.listed), "utf-8")
    c.run("directory", "store", c.contract, unsigned, "--directory", out)
    bills = c.bills("2022-Q4", "--out", out, "--xml", out, "--lang=en", "--directory", out)
    equal({party: sum(d["payable_cents"] for d in bill["bought"] + bill["sold"])
           for party, bill in bills.items()},
          {party: bill["owed_cents"] - bill["credit_cents"] for party, bill in bills.items()},
          "three months that are closed on one day request or announce each amount once")
    for bill in bills.values():
        for d in bill["bought"] + bill["sold"]:
            amount = f"{abs(d['payable_cents']) / 100:.2f}"
            text = text_of((out / f"{d['file']}.pdf").read_bytes())
            xml = (out / f"{d['file']}.xml").read_text("utf-8")
            assert f"DuePayableAmount>{amount}<" in xml, d
            if bill["credit_cents"] > 0 and d["settled_with"] is None:
                amount = f"{bill['credit_cents'] / 100:.2f}"  # one payout is for all of them
            stated = re.findall(r"transfer €(\d+\.\d\d)", text)
            assert stated == [amount] * (amount != "0.00"), text


def reprints(c: Office) -> Files:
    both = ("--xml", c.home / "out")
    sent = c.write(NOVEMBER, *both, "--lang=de")
    c.debits, = c.export("collect")["batches"]
    for change in ("", ""), (ACCOUNT, OTHER_ACCOUNT), (r"\n4;.*", ""), ("Huber 4", "Gruber"):
        c.edit(*change, by_hand=True)
        check(c.write(NOVEMBER, *both) == sent, f"PDF, HTML and XML survive a debit and {change}")
    check("--reissue" in c.messages, "the manager is told that the list differs")
    french = text_of(only_pdf(c.write(NOVEMBER, "--lang=fr", "--csv", c.home / "lines.csv")))
    check("Facture" in french and "Huber 4" in french
          and "Huber 4" in (c.home / "lines.csv").read_text("utf-8"),
          "a translation and the tables have the archived name")
    [path] = (c.home / "out").glob("*.pdf")
    said = c.run("invoice", "write", c.contract, NOVEMBER, "--member", c.member,
                 "--out", path.parent).stderr
    check(path.read_bytes() == only_pdf(sent), "a reprint is in the language of its issue")
    check(text_of(Path(f"{path}.old1").read_bytes()) == french and ".old1" in said,
          "a different file of the same name is kept")
    return sent


def dues(c: Office) -> list[dict[str, Any]]:
    """The member's payments. Her own profile, which sees no other order, must give the same."""
    [answer] = c.lines("dues", "show", c.contract, c.member)
    home, key = c.home / c.member, c.home / f"{c.member}.key"
    if key.exists():
        if not home.exists():
            c.bench.run("party", "write-profile", c.member, "--dir", str(home))
            shutil.copy(key, home)
        equal(c.bench.json("dues", "show", c.contract, c.member, "--directory", str(c.directory),
                           profile=f"{home}/profile.json"), answer, "she gets the office's answer")
    payments: list[dict[str, Any]] = answer["cases"][0]["payments"]
    return payments


def reissue(c: Office, sent: Files) -> None:
    again = c.write(NOVEMBER, "--reissue")
    text = text_of(only_pdf(again))
    check("Gruber" in text and "Neu ausgestellt am" in text, "a reissue is marked")
    [order] = dues(c)
    check(order["ordered"] and "überweisen Sie diesen Betrag nicht" in text
          and f"Wir ziehen {order['cents'] / 100:.2f} €".replace(".", ",") in text,
          "it announces the ordered debit, and requests nothing again")
    check(c.write(NOVEMBER, "--reissue") == c.write(NOVEMBER) == again, "it is made once")
    check({path.read_bytes() for path in c.issued.rglob("*.pdf")}
          == {only_pdf(sent), only_pdf(again)}, "the original stays")
    for suffix in "pdf", "json":
        [path] = c.issued.rglob(f"*+2*.{suffix}")
        intact = path.read_bytes()
        path.write_bytes(intact.replace(b"1", b"2", 1))
        check(not c.write(NOVEMBER, code=1) and "damaged" in c.messages,
              f"one altered byte of the {suffix} file is noticed")
        path.write_bytes(intact)


def unsent(c: Office, *more: str) -> list[str]:
    [report] = c.lines("letter", "list-waiting", c.contract, *more)
    return [letter["document"] for letter in report["letters"]]


def is_mailed_as_outdated(c: Office, record: dict[str, Any]) -> bool:
    sys.path.insert(0, python_package.installed(c.bench.build))
    is_outdated = importlib.import_module("concordat.mail_letters").is_outdated
    os.environ["PATH"] = f"{Path(c.bench.cli).resolve().parent}:{os.environ['PATH']}"
    config = SimpleNamespace(profile=c.home / "profile.json", directory=c.directory)
    return bool(is_outdated(config, SimpleNamespace(name=c.contract), record))


def to_post(c: Office) -> None:
    [record], marks = c.issued.rglob("*+2.json"), c.issued.with_name("sent.json")
    latest, first = record.stem, record.stem.removesuffix("+2")
    equal(unsent(c), [latest], "only an invoice's latest version waits, and no bank file")
    [report] = c.lines("letter", "list-waiting", c.contract, first, "invoice-FA 9/9")
    equal(report["unwritten"], ["invoice-FA 9/9"], "a number that the archive lacks is unwritten")
    pdf = c.home / "post.pdf"
    c.run("letter", "print", c.contract, latest, "--pdf", pdf)
    equal(text_of(pdf.read_bytes()), text_of(next(c.issued.rglob("*+2*.pdf")).read_bytes()),
          "the printed pages are the archived ones")
    said = c.run("letter", "print", c.contract, first, "--pdf", pdf, code=1).stderr
    check("newer version" in said, "a version that was replaced is not printed")
    c.run("letter", "mark-posted", c.contract, latest, "--dry-run")
    c.run("letter", "mark-posted", c.contract, latest, "invoice-none", code=(1, 2))
    check(not marks.exists(), "a dry run marks nothing, and nor does a list with a wrong name")
    c.run("letter", "mark-posted", c.contract, latest)
    equal(unsent(c), [], "a posted letter no longer waits")
    c.run("letter", "mark-posted", c.contract, latest, "--undo")
    equal(unsent(c), [latest], "--undo brings it back")
    intact = json.loads(marks.read_bytes())
    marks.write_text(json.dumps(intact | {"since": "9999-01-01"}))
    equal(unsent(c), [], "a document from before the office's first marks does not wait")
    marks.write_text(json.dumps(intact)[:-1])
    said = c.run("letter", "list-waiting", c.contract, code=(1, 2)).stderr
    check("sent.json is damaged" in said, "damaged marks are not taken for none")
    marks.unlink()


def listed(c: Office, party: str, *more: object) -> Any:
    return c.lines("directory", "list-documents", c.contract, party, *more)[0]


def in_large_archive(c: Office, count: int, what: str) -> None:
    others = [c.issued / f"invoice-other-{number}.json" for number in range(1001)]
    for path in others:
        path.touch()
    quick, whole = listed(c, c.member), listed(c, c.member, "--all")
    equal((len(quick["documents"]), quick["complete"]), (count, False), what)
    equal((quick["unreadable"], whole["unreadable"]), (0, len(others)),
          "only --all opens the other records")
    equal((len(whole["documents"]), whole["complete"]), (2, True), "--all finds both versions")
    for path in others:
        path.unlink()


def her_documents(c: Office) -> None:
    out = c.home / "copies"
    first, _ = sorted(listed(c, c.member, "--out", out)["documents"], key=lambda d: d["revision"])
    equal({path.read_bytes() for path in out.iterdir()},
          {path.read_bytes() for path in c.issued.rglob("*.pdf")}, "the issuer saves her documents")
    equal(listed(c, c.party(1))["documents"], [], "another member has none")
    for party, key in (c.party(1), first["key"]), (c.member, f"../issued/{first['key']}"):
        done = c.run("directory", "list-documents", c.contract, party, "--document", key, code=2)
        check("has no intact" in done.stderr, f"{key} is no document of {party}")
    in_large_archive(c, 0, "without seals, a large archive says that the list is incomplete")


def same_number(c: Office) -> None:
    """Intact records, as another ledger or this one before a recovery would have left them."""
    [path] = c.issued.rglob("*+2.json")
    intact = path.read_bytes()
    record = json.loads(intact)["record"]
    for change, cause in (({"ledger": "0" * 64}, "another ledger"),
                          ({"who": c.party(1)}, "recovery"),
                          ({"facts": record["facts"].replace("net=", "net=1")}, "recovery")):
        text = json.dumps(record | change, separators=(",", ":"), ensure_ascii=False)
        seal = hashlib.sha256(f"concordat/archive/v1\n{text}".encode()).hexdigest()
        path.write_text(f'{{"seal":"{seal}","record":{text}}}\n', "utf-8")
        check(not c.write(NOVEMBER, code=1) and cause in c.messages, f"not served: {[*change]}")
        equal("--reissue" in c.messages, cause == "recovery", "only a void one is to be reissued")
    path.write_bytes(intact)


def sealed(c: Office) -> None:
    c.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
    c.run("directory", "store", c.contract, c.list)
    c.write(NOVEMBER, "--unsigned", c.home / "seals.jsonl")
    [event] = json.loads((c.home / "seals.jsonl").read_text("utf-8"))["events"]
    equal((len(event["args"]["documents"]), c.seals()), (2, 0), "--unsigned records nothing")
    c.write(NOVEMBER)
    equal(c.seals(), 2, "both versions are sealed once the list is registered")
    c.run("directory", "verify", c.contract)
    c.run("directory", "verify", c.contract, "--file", *(c.home / "out").glob("*.pdf"))
    in_large_archive(c, 2, "a large archive gives her sealed documents")
    for path in c.issued.rglob("invoice-*"):  # the bank file stays, to tell a changed account
        path.unlink()
    equal(listed(c, c.member)["unreadable"], 2, "her list counts what is sealed but lost")
    check(not c.write(NOVEMBER, code=1) and f"--reissue --member {c.member}" in c.messages,
          "a sealed invoice that is lost is not made again")
    c.run("directory", "verify", c.contract, code=1)


def run_job(c: Office, gateway: Gateway, name: str, caller: Headers, month: str,
            **options: str) -> Files:
    options = {key.replace("_", "-"): value for key, value in options.items()}
    options |= {"month": month} if month else {}
    body = {"options": {"contract": c.contract, "lang": "en", **options}}
    reply = gateway.ask("POST", f"/desk/{name}", {"content-type": "application/json", **caller},
                        json.dumps(body)).json()
    assert reply.get("exit") == 0, reply
    return {file["name"]: base64.b64decode(file["content"]) for file in reply["files"]}


def replaced_by_operator(c: Office, gateway: Gateway) -> None:
    stored = c.directory / c.contract / f"{c.manager}.csv"
    stored.write_text(c.listed.replace("Huber 4", "Berger"), "utf-8")
    files = run_job(c, gateway, "bills", sign_in(c, gateway, c.manager), NOVEMBER, member=c.member)
    check("Gruber" in text_of(only_pdf(files)) and "requests.jsonl" not in files,
          "a job with an unregistered list reprints, and has nothing to sign")


def subfolders(c: Office) -> None:
    files = sorted(path for path in c.issued.rglob("*") if path.is_file())
    check(files and files == sorted(c.issued.glob("??/*")), "every document is in a subfolder")


def mailed(c: Office, gateway: Gateway) -> None:
    def waiting() -> list[str]:
        headers = {"content-type": "application/json", **sign_in(c, gateway, c.manager)}
        reply = gateway.ask("POST", "/desk/directory-unsent", headers,
                            json.dumps({"options": {"contract": c.contract}})).json()
        return [letter["document"] for letter in json.loads(reply["output"])["letters"]]

    first, *others = waiting()
    folder = c.directory / "@mailed" / c.contract
    folder.mkdir()  # the gateway has made its parent
    ledger = c.issued.with_name(".ledger").read_text().strip()
    marks = {"format": 1, "ledger": ledger, "mail": {first: "2026-01-01T00:00:00.000Z"}}
    (folder / "sent.json").write_text(json.dumps(marks))
    equal(waiting(), others, "a job sees what the mail service has marked in its own folder")
    shutil.rmtree(folder)


def downloads(c: Office, gateway: Gateway) -> None:
    job = functools.partial(run_job, c, gateway)
    member, manager = sign_in(c, gateway, c.member), sign_in(c, gateway, c.manager)
    text = text_of(only_pdf(job("bill", member, NOVEMBER)))
    check("no payment instructions" in text and not re.search("transfer|collect|IBAN", text),
          "with a lost original, her copy asks for no payment")
    first = only_pdf(job("bill", member, DECEMBER))
    check(ADDRESS in text_of(first) and b"/ColorSpace /DeviceRGB" in first,
          "a job prints the gateway's address and logo")
    [invoice] = unsent(c)
    job("statement", member, "")
    equal(len([*c.issued.rglob("statement-*.json")]), 1, "her statement is archived")
    equal(unsent(c), [invoice], "the invoice that she downloads waits, but not her statement")
    subfolders(c)
    c.edit("Huber 4", "Moser")
    printed = job("invoices", manager, DECEMBER, member=c.member)
    check("Gruber" in text_of(first) and only_pdf(printed) == first
          and b'"seal"' in printed["requests.jsonl"],
          "her first download issues the invoice, and the manager's run seals it")
    check(only_pdf(job("bill", member, DECEMBER)) == first, "so later downloads are the same")
    check(only_pdf(job("bills", gateway.bearer("office"), DECEMBER, member=c.member)) == first,
          "also with a token that reads as the issuer")
    text = text_of(only_pdf(job("invoices", manager, NOVEMBER, member=c.member, reissue="true")))
    check("Reissued on" in text and "Moser" in text, "a lost invoice can be reissued")
    equal([*c.issued.glob("invoice-*")], [], "a job's new files go into the subfolders too")


def letterheads(c: Office) -> None:
    """The gateway has stored the city's. The community then gets its own."""
    def pdfs(month: str, *more: str) -> list[bytes]:
        files = c.write(month, *more)
        names = sorted(name for name in files if name.endswith(".pdf"))
        assert names, files
        return [files[name] for name in names]

    c.member, member = c.party(1), c.member
    own = c.issued.with_name(f"{c.manager}.letterhead")
    first = pdfs(NOVEMBER)
    check(all(ADDRESS in text_of(pdf) and b"/ColorSpace /DeviceRGB" in pdf for pdf in first),
          "a command on the gateway's directory uses its letterhead")
    own.mkdir()
    (own / "letterhead.json").write_text('{"name": "Sonnental", "logo": "lost.png"}')
    check(pdfs(NOVEMBER, "--reissue") == first and "lost.png is left out" in c.messages,
          "another letterhead reissues nothing")
    check(all("Sonnental" in text and ADDRESS not in text for text in map(text_of, pdfs(DECEMBER))),
          "her own replaces the institution's")
    shutil.rmtree(own)
    c.member = member


def written_off(c: Office) -> None:
    def verify(*more: str, code: int = 0) -> tuple[int, int]:
        [result] = c.lines("directory", "verify", c.contract, *more, code=code)[0]["lists"]
        return result["lost"], len(result["problems"])
    equal([verify(code=1), verify("--accept-lost"), verify()], [(1, 1), (2, 0), (2, 0)],
          "a reissue writes off the version that it replaces, and --accept-lost any other")


def closed_account(c: Office) -> None:
    sent = c.write(DECEMBER, "--reissue")
    bank = play_bank.Bank(ACCOUNT)
    [debit] = (p for p in bank.take(c.debits["file"]) if p.iban == play_bank.iban("FR", 4))
    bank.give_back(debit, DUE + datetime.timedelta(7), "AC04")
    c.run("bank", "import", c.contract, bank.write(str(c.home / "bank.camt")))
    c.run("letter", "write", "statement", c.contract, "--member", c.member, "--lang=en", "--pdf",
          c.home / "returned.pdf")
    check(f"returned our direct debit of €{debit.cents / 100:,.2f}"
          in text_of((c.home / "returned.pdf").read_bytes()), "her statement names the return")
    text = text_of((c.home / "returned.pdf").read_bytes())
    check(0 < text.find("the account is closed") < text.find("Please transfer")
          < text.find("Balance on"), "its reason and her payment come before the entries")
    check("your new IBAN" in text, "it asks for her new account")
    check(c.write(DECEMBER) == sent and "--reissue" not in c.messages,
          "a return makes no earlier invoice wrong")
    c.submit("charge", who=c.member, period="2023-01-01", text="Fee", amount="10 EUR")
    c.close("2023-01")
    text = text_of(only_pdf(c.write("2023-01", "--lang=en")))
    check("Please transfer €12.00" in text and "We will collect" not in text
          and "on hold" in c.messages, "a member whose account is closed is asked for a transfer")
    check("It will not be debited" in text, "also for the earlier amount, which was to be debited")
    equal({(one["method"], one["reason"]) for one in dues(c)}, {("transfer", "returned")},
          "her dues say why")
    c.run("submit", c.contract, "bank_received", "--as", c.manager, f"--arg=who={c.member}",
          "--arg=ref=cash", f"--arg=amount={debit.cents / 100:.2f} EUR", "--arg=booked=2023-02-01")
    c.edit("Huber 4", "Lechner")
    check("Nothing remains to be paid" in text_of(only_pdf(c.write(DECEMBER, "--reissue"))),
          "a paid invoice is reissued as paid, although a later one is open")
    c.edit()  # her name first, since a row that changes both may be a successor's
    c.edit(debit.iban, play_bank.iban("FR", 44))
    [failed] = c.lines("bank", "list-waiting", c.contract)[0]["rejections"]
    equal(failed["obstacle"]["cause"], "waiting", "the return says that her new account waits")
    equal([(one["method"], one["reason"]) for one in dues(c)], [("debit", "waiting")],
          "the new account ends the hold, so she need not transfer")
    [report] = c.lines("letter", "list-waiting", c.contract, "--mark-outdated")
    [invoice] = [one for one in report["letters"] if "change" in one]
    equal((invoice["kind"], invoice["change"]), ("invoice", "debit"),
          "the unposted invoice that asks for a transfer is marked")
    said = c.run("letter", "print", c.contract, invoice["document"], "--pdf", c.home / "p.pdf")
    check("post it with a new statement" in said.stderr, "and is printed with a warning")
    record = json.loads(next(c.issued.rglob(f"{invoice['document']}.json")).read_bytes())["record"]
    check(is_mailed_as_outdated(c, record), "its e-mail says that the way of paying has changed")
    record["details"]["mail"]["payment"]["transfer"] = False
    check(not is_mailed_as_outdated(c, record), "unlike that of an invoice with a debit")


def early_debit(c: Office) -> None:
    """It is dated before the invoice is due, and is rejected."""
    who, day = c.party(5), datetime.date.today() + datetime.timedelta(4)
    for month in "2023-02", "2023-03":
        c.submit("charge", who=who, period=f"{month}-01", text="Fee", amount="10 EUR")
        c.close(month, "--member", who)
        if month == "2023-02":
            c.submit("bank_order", batch="early", way="collect", due=day, whom=json.dumps([who]))
            c.submit("bank_withdraw", batch="early", who=who, return_code="AM04")
        [payment] = c.lines("dues", "show", c.contract, who)[0]["cases"][0]["payments"]
        equal((payment.get("reason"), payment.get("return_code")), ("returned", "AM04"),
              f"her dues give the reason after the invoice of {month}")


def waiting_account(c: Office) -> None:
    c.edit(ACCOUNT, OTHER_ACCOUNT)
    c.member = c.party(3)
    check(not c.write(DECEMBER, code=1) and "waiting or disputed" in c.messages,
          "no invoice is issued while the issuer's changed account waits")
    c.run("submit", c.contract, "bank_received", "--as", c.manager, f"--arg=who={c.member}",
          "--arg=ref=advance", "--arg=amount=9000 EUR", "--arg=booked=2023-02-01")
    c.run("letter", "write", "statement", c.contract, "--member", c.member, "--lang=en", "--pdf",
          c.home / "statement.pdf")
    text = text_of((c.home / "statement.pdf").read_bytes())
    check("nothing to pay" in text and OTHER_ACCOUNT not in text.replace(" ", ""),
          "a letter that requests no money does not state that account")


def another_ledger(first: Office) -> None:
    """A second ledger bills the same community, and its profile has the same `directory`."""
    bench = harness.Bench(first.bench.build, str(Path(first.bench.folder, "second")))
    Path(bench.folder).mkdir()
    try:
        bench.up(3, election_ms=3000, parties=[first.manager])
        second = Office(bench)
        shutil.rmtree(second.directory)
        second.directory.symlink_to(first.directory)
        second.close(NOVEMBER)
        separate_folders(first, second)
    finally:
        bench.down()


def separate_folders(first: Office, second: Office) -> None:
    def files(folder: Path) -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}

    def stored(c: Office) -> bool:
        done = c.run("directory", "list-names", c.contract, "--reader", c.manager, code=(0, 2))
        return "Huber 1" in done.stdout

    folder = first.directory / first.contract
    mark = folder / ".ledger"
    ledger = json.loads((second.home / "profile.json").read_bytes())["ledger_id"]
    own = first.directory / f"@{ledger[:16]}" / first.contract
    before = files(folder)
    check(not stored(second), "the second ledger does not read the first one's list")
    said = second.run("directory", "store", second.contract, second.list).stderr
    sent = second.write(NOVEMBER, "--lang=en")
    check("Reissued" not in text_of(only_pdf(sent)), "its invoice of that number is an original")
    check(only_pdf(sent) in files(own).values(), "and is archived in a folder of its own")
    check(str(own.relative_to(first.home)) in said, "which the first command names")
    check(files(folder) == before, "the first ledger's folder is untouched")
    check(second.write(NOVEMBER, "--directory", first.directory) == sent,
          "naming the directory finds the same folder")
    (first.directory / ".backup").touch()
    check(second.lines("directory", "verify", second.contract)[0]["backup"]["configured"],
          "the directory's backup counts for it")

    shutil.rmtree(own.parent)
    said = second.run("directory", "verify", second.contract, "--directory", first.directory,
                      code=1)
    check("--accept-lost" not in said.stdout + said.stderr,
          "nobody is told to write off documents because of another ledger's folder")
    mark.unlink()  # as release 0.4 left the folder
    check(not stored(second), "without a mark, the archive tells whose folder it is")
    first.run("directory", "verify", first.contract)
    for kept, pattern in ("lists", "issued"), ("archive", f"{first.manager}.*"):
        mark.unlink(missing_ok=True)
        hidden = {path: path.rename(first.home / f"hidden-{path.name}")
                  for path in list(folder.glob(pattern))}
        if kept == "lists":
            check(stored(first), "a folder with only lists opens")
            mark.write_text(f"{ledger}\n")
            check(stored(first), "a registered list stays in force if another ledger came first")
        else:
            second.store()
            check(own.exists(), "a folder with only an archive stays with its ledger")
        for path, moved in hidden.items():
            moved.rename(path)

    shutil.rmtree(first.directory)
    first.directory.mkdir()
    folder.mkdir()
    lock = os.open(folder, os.O_RDONLY)
    fcntl.flock(lock, fcntl.LOCK_EX)
    with ThreadPoolExecutor() as pool:
        try:
            racing = pool.submit(second.store)
            waiter = rf"-> FLOCK .*:{folder.stat().st_ino} "
            harness.wait_for(lambda: re.search(waiter, Path("/proc/locks").read_text()),
                             "the command waits for the unmarked folder")
            mark.write_bytes(before[mark])
        finally:
            os.close(lock)
        racing.result()
    check((own / f"{second.manager}.csv").exists(),
          "a command that loses the race for a folder stores in its own")
    equal([*files(folder)], [mark], "and leaves nothing in the winner's")


def main(bench: Any, _args: Any) -> None:
    bench.up(3, election_ms=3000, options=["--gateways", "--no-pages"], parties=["vale.office"])
    c = Office(bench)
    closing(c)
    amounts(c)
    reissue(c, reprints(c))
    to_post(c)
    her_documents(c)
    same_number(c)
    with Gateway(bench, profile=bench.lab.profile, desk=bench.cli, pages="none",
                 directory=str(c.directory), managers=[c.manager],
                 institution_logo=LOGO, institution_address=ADDRESS,
                 tokens={"office": "ville/client/client"}) as gateway:
        replaced_by_operator(c, gateway)
        sealed(c)
        downloads(c, gateway)
        mailed(c, gateway)
    written_off(c)
    letterheads(c)
    closed_account(c)
    early_debit(c)
    waiting_account(c)
    another_ledger(c)


if __name__ == "__main__":
    harness.main(main)
