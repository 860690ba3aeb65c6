"""Money meets the bank, on real nodes: the delivered contracts, and a bank that checks each order
and writes statements in the styles of several countries."""
import datetime
import json
import os
import re
import zipfile
from typing import Any

import bank_orders
import harness
import pain_rules
import play_bank
from bank_desk import (OWN, SOLAR, SUPPLIER, Desk, Payments, balances_agree, cents, ordered,
                       read, wallets)
from bank_files import open_desk, sign, warnings
from harness import check, equal


def lists(desk: Desk) -> None:
    """Lists as people save them order the same, or are refused before anything is recorded."""
    before = desk.records()
    clean = desk.export("--dry-run")
    check(ordered(clean) == {"bakery": 50220, "home": 162, "roof": -45770}
          and [(x["who"], x["amount"]) for x in clean["left"]] == [(SUPPLIER, "64.08 EUR")],
          "a preview has what is due, and names who has no account in the list")
    text = read(desk.people).decode()
    french = ("Membres 2026\r\n\r\nMembre;Nom;IBAN;RUM;Date de signature;ICS\r\n"
              + text.partition("\n")[2].replace(",", ";").replace("2020-01-15", "04/11/2025")
              .replace("FR", "fr ").replace("\nhome", "\nHome") + ";;;;;\r\nété;Été\r\n")
    other = desk.path("other.csv")
    for number, (content, said) in enumerate([
            (french.replace("été;Été\r\n", "").encode("utf-16"), None),
            (french.replace("été;", "ete;").encode("cp1252"), "name its encoding"),
            (text.replace("00000002,", "00000020,").encode(), ".csv:3: 'FR"),
            (text.replace("2020-01-15", "04/11/2025").encode(), "as 2026-07-31"),
            (text.replace(play_bank.CREDITOR, "").encode(), "creditor identifier"),
            (text.replace("\nhome", "\nbakery").encode(), "in the list twice"),
            (text.replace("\nhome", "\nmy home").encode(), "no name of a party"),
            (text.replace("creditor", "IBAN").encode(), "another column means the same"),
            (text.replace(desk.ibans["home"], play_bank.iban("CH", 1)).encode(), "city"),
            (text.replace("\n" + OWN, "\nother").encode(), "--own PARTY")]):
        with open(other, "wb") as f:
            f.write(content)
        directory = ("--directory", desk.path(f"list-{number}"))
        done = desk.bench.run("directory", "store", SOLAR, other, "--owner", OWN, *directory,
                              code=(0, 2))
        if done.returncode == 0:
            done = desk.bench.run("bank", "export", SOLAR, "--due", str(desk.day), "--json",
                                  "--out", desk.path("out"), *directory,
                                  *([] if said else ["--dry-run"]), code=2 if said else 0)
        if said is None:
            equal(json.loads(done.stdout), clean, "a French list gives the same")
        else:
            check(said in done.stderr, done.stderr.strip())
    directory = desk.list_in("other-script", re.sub("(?m)^home,[^,]*", "home,Nguyễn 紅", text))
    check("bank files have only 'Nguyen' for home" in warnings(desk, *directory),
          "an incomplete name is reported")
    check("bank files have only" not in warnings(desk, "--except=home", *directory),
          "but only for a file that has her")
    for arguments, said in [(["--due", "2026-07-01"], "the first day for"),
                            (["--due", str(desk.day), "--except", "hmoe"], "knows it"),
                            (["--due", str(desk.day), "--out", desk.people], "Not a directory")]:
        check(said in desk.run("export", *arguments, code=2).stderr, f"refused: {said}")
    check(desk.records() == before and not os.path.exists(desk.path("out")),
          "none of this recorded or wrote anything")


def unsigned(desk: Desk) -> None:
    before = desk.records()
    shown = desk.export("--unsigned", desk.path("requests"), out="unsigned")
    [request] = [json.loads(line) for line in read(desk.path("requests")).splitlines()]
    check(shown == desk.export("--dry-run") and desk.records() == before
          and not os.listdir(desk.path("unsigned")),
          "--unsigned shows the preview, and orders nothing")
    check(request["as"] == OWN and [event["args"] for event in request["events"]] == [
        {"batch": b["batch"], "way": b["way"], "due": b["due"],
         "whom": [order["who"] for order in b["orders"]],
         "amounts": [order["amount"] for order in b["orders"]]} for b in shown["batches"]],
        "its request has the orders of the preview")


def partial_view(desk: Desk) -> None:
    words = ("export", "--due", str(desk.day), "--out", desk.path("partial"), "--dry-run")
    said = desk.run(*words, profile=desk.bench.role("enedis"), code=1).stderr
    check("only some rows" in said, "no bank file is made from some of the orders")
    check("partial view" not in desk.run(*words, profile=desk.bench.role(OWN)).stderr,
          "the organiser has the whole view")


def file_later(desk: Desk) -> None:
    def state() -> str:
        listed = desk.bench.json("bank", "list-files", SOLAR, name)
        return str(listed["batches"][0]["file"])

    def written(out: str) -> bytes:
        desk.run("export", "--batch", name, "--out", desk.path(out))
        equal(os.listdir(desk.path(out)), [f"{name}.xml"], "--batch writes one file")
        return read(os.path.join(desk.path(out), f"{name}.xml"))

    due = str(desk.day + datetime.timedelta(21))
    said = desk.run("export", "--due", due, "--orders-only", "--edition=2009",
                    "--text=July", "--out", desk.path("no-files"), "--json").stdout
    names = [batch["batch"] for batch in json.loads(said)["open"]]
    name = names[0]
    equal(os.listdir(desk.path("no-files")), [], "--orders-only writes no file")
    equal(state(), "pending", "so it is pending")
    first = written("first")
    equal(state(), "written", "until it is written")
    equal(pain_rules.read(first)[0], "pain.001.001.03", "in the edition of its order")
    check(b"July" in first, "and with its text")
    equal(written("second"), first, "it comes again with the same bytes")
    before = desk.records()
    for option in ("--dry-run", "--out=" + desk.path("withdrawal")):
        desk.bench.run("bank", "withdraw", SOLAR, name, option)
    equal(desk.records(), before, "a previewed withdrawal records nothing")
    for one in names:
        desk.bench.run("bank", "withdraw", SOLAR, one)
    check("no open order" in desk.run("export", "--batch", name, "--out",
                                      desk.path("none"),
                                      code=1).stderr, "a withdrawn batch has no file")


def export_twice(desk: Desk) -> Any:
    first = desk.export()
    files = [read(b["file"]) for b in first["batches"]]
    before = desk.records()
    again = desk.export(out="elsewhere")
    check(len(files) == 2 and [read(b["file"]) for b in again["batches"]] == files
          and not any(b["new"] for b in again["batches"]), "again, elsewhere: the same two files")
    old = desk.export("--edition", "2009", out="old")
    equal([pain_rules.read(read(b["file"]))[0] for b in old["batches"]],
          ["pain.001.001.03", "pain.008.001.02"], "and in the older edition")
    later = json.loads(desk.run("export", "--due", str(desk.day + datetime.timedelta(7)),
                                "--json", "--out", desk.path("later")).stdout)
    check(not later["batches"] and len(later["open"]) == 2 and desk.records() == before,
          "for another day nothing is ordered or written")
    return first


def refused_order(desk: Desk, exported: Any) -> Payments:
    """The bank takes the direct debits but one, and shows only their sum."""
    payments = desk.send(exported, refuse=[desk.ibans["home"]])
    statement = desk.statement()
    told = desk.book(statement, code=1)
    check([b["who"] for b in told["booked"]] == ["roof"] and "withdraw" in told["left"][0]["why"],
          "a batch of another sum is not guessed at")
    batch = next(b["batch"] for b in exported["batches"] if b["way"] == "collect")
    for withdrawn in (1, 0):
        equal(desk.bench.json("bank", "withdraw", SOLAR, batch, "home")["withdrawn"], withdrawn,
              f"{withdrawn} withdrawn")
    check(desk.book(statement, "--dry-run")["equal"] and wallets(desk, "bakery") == [-50220],
          "a dry run says that it would fit")
    check(desk.book(statement)["equal"] and wallets(desk, "bakery", "home", "roof") == [0, -162, 0],
          "after the withdrawal the rest is booked")
    desk.bench.run("bank", "withdraw", SOLAR, batch, "bakery", code=1)
    return payments


def waiting(desk: Desk) -> Any:
    return json.loads(desk.run("list-waiting", "--json").stdout)


def unsettled(desk: Desk) -> dict[str, tuple[str, str, str]]:
    return {one["who"]: (one["state"], one["open"], one["return_code"])
            for one in waiting(desk)["rejections"]}


def returns(desk: Desk, payments: Payments) -> Payments:
    """In each style all comes back with a fee, is ordered again, and goes through."""
    bank = desk.bank
    for name, bank.style in play_bank.STYLES.items():
        for party in ("bakery", "roof"):
            bank.give_back(payments[desk.ibans[party]], desk.next_day(), fee=150)
        statement = desk.statement()
        fees = desk.book(statement, code=1)["left"]
        skipped = desk.book(statement, "--skip", "fees", "--dry-run")["set_aside"]
        check(all("--fees" in x["why"] for x in fees)
              and [cents(x["amount"]) for x in skipped] == [-150, -150]
              and desk.book(statement, "--fees", OWN)["equal"]
              and wallets(desk, "bakery", "roof") == [-50220, 45770],
              f"{name}: returns open the debt and the credit again; fees need a bearer")
        equal(unsettled(desk), {"bakery": ("due", "502.20 EUR", "AM04"),
                                "roof": ("due", "457.70 EUR", "AM04")}, f"{name}: both are listed")
        equal({one.get("fee") for one in waiting(desk)["rejections"]},
              {"1.50 EUR" if bank.style.fee_inside else None}, f"{name}: with a fee in the return")
        desk.next_day()
        payments = desk.send(desk.export())
        equal({state for state, *_ in unsettled(desk).values()}, {"ordered"},
              f"{name}: a new order is no payment yet")
        statement = desk.statement()
        told = desk.book(statement)
        before = desk.records()
        check(balances_agree(told)
              and wallets(desk, "bakery", "home", "roof") == [0, 0, 0]
              and not desk.book(statement)["booked"] and desk.records() == before,
              f"{name}: ordered again and booked; a second import records nothing")
        equal(unsettled(desk), {}, f"{name}: its booking settles them")
        with zipfile.ZipFile(desk.path("all.zip"), "a") as archive:
            archive.write(statement, name + ".xml")
    equal(wallets(desk, OWN), [1555 - 300 * len(play_bank.STYLES)], "the organiser bore the fees")
    told = desk.book(desk.path("all.zip"), statement)
    check(told["statements"] == len(play_bank.STYLES) + 1 and not told["booked"],
          "an archive of them all books nothing either")
    return payments


def paid_meanwhile(desk: Desk, payments: Payments) -> None:
    """A debit comes back and is ordered again, and then she transfers the money."""
    def reasons() -> list[tuple[str | None, str | None]]:
        shown = desk.bench.json("dues", "show", SOLAR, "bakery")
        return [(one.get("reason"), one.get("return_code"))
                for one in shown["cases"][0]["payments"] if one["ordered"]]

    desk.bank.give_back(payments[desk.ibans["bakery"]], desk.next_day())
    desk.book(desk.statement())
    check("reason AM04: there is not enough money" in desk.run("list-waiting").stdout,
          "a reason that sets no hold is explained too")
    desk.next_day()
    [batch] = desk.export()["batches"]
    equal(reasons(), [("returned", "AM04")], "her dues give the latest reason")
    equal(waiting(desk)["excess_orders"], [], "the new order takes what she owes")
    desk.bank.receive(desk.day, 50220, desk.ibans["bakery"], "bakery")
    statement = desk.statement()
    for more in (["--dry-run"], []):
        check(f"now owes 0.00 EUR; unless the bank has the file and cannot stop it, run `concordat "
              f"bank withdraw {SOLAR} {batch['batch']} bakery`"
              in desk.run("import", statement, *more).stderr, f"the import {more} warns")
    equal([(one["who"], one["amount"], one["owed"]) for one in waiting(desk)["excess_orders"]],
          [("bakery", "502.20 EUR", "0.00 EUR")], "the order waits for its withdrawal")
    equal((unsettled(desk), reasons()), ({}, [(None, None)]), "the return is no longer mentioned")
    desk.bench.run("bank", "withdraw", SOLAR, batch["batch"], "bakery")
    equal(waiting(desk)["excess_orders"], [], "the withdrawal ends the warning")


def transfers(desk: Desk) -> None:
    bank = desk.bank
    bank.style = play_bank.STYLES["at"]
    first = desk.next_day()
    bank.receive(first, 500, desk.ibans["home"], "merci")
    stranger = bank.receive(first, 6408, play_bank.iban("DE", 9), "surplus", "Supplier SA")
    rent = bank.pay(desk.next_day(), 2000, play_bank.iban("AT", 9), "rent")
    late = bank.receive(desk.next_day(), 700, desk.ibans["bakery"], pending=True)
    statement = desk.statement()
    done = desk.run("import", statement, code=1)
    check(f"WAITING  {stranger.ref}, Supplier SA" in done.stdout
          and "1 booked, 0 there already, 2 not booked, 1 pending" in done.stdout
          and "waiting 44.08 EUR" in done.stdout, "what is not known is listed:\n" + done.stdout)
    before = desk.records()
    for words in (f"{stranger.ref}=nobody", f"{stranger.ref}0={SUPPLIER}"):
        desk.run("import", statement, "--assign", words, code=2)
    equal(desk.records(), before, "a mistyped party or reference is refused")
    for who in ("roof", SUPPLIER, SUPPLIER):
        desk.book(statement, "--assign", f"{stranger.ref}={who}", "--skip", rent.ref)
    equal(wallets(desk, "home", "roof", SUPPLIER), [500, 0, 0], "assigned wrongly, and corrected")
    check(desk.book(statement)["equal"], "a skip is remembered")
    late.pending = False
    told = desk.book(desk.statement(first=first), "--assign", f"{rent.ref}={OWN}")
    check([b["who"] for b in told["booked"]] == [OWN, "bakery"]
          and desk.balance("at_bank") == -bank.balance() and desk.balance("under_way") == 0,
          "an overlapping statement books what is new, and the bank's balance is the ledger's")
    desk.submit(OWN, ("bank_received", {"ref": "typed", "who": "home", "amount": "1 EUR",
                                        "booked": str(desk.day)}))
    told = desk.book(desk.statement(first=first), code=1)
    check([x["ref"] for x in told["ledger_only"]] == ["typed"], "what the bank never had is told")
    typed = bank.receive(desk.day, 100, desk.ibans["home"])
    statement = desk.statement(first=first)
    before = wallets(desk, "home")
    equal([one["suggestion"] for one in desk.book(statement, code=1)["left"]], ["typed"],
          "a payment that was entered by hand waits")
    check(desk.book(statement, f"--assign={typed.ref}=typed")["equal"]
          and wallets(desk, "home") == before, "and is linked to that booking")


def without_statement(desk: Desk) -> None:
    """Entries are decided and corrected as in the web UI: from the directory and the ledger."""
    before = wallets(desk, "bakery", "home")

    def credited() -> list[int]:
        return [now - was for now, was in zip(wallets(desk, "bakery", "home"), before)]

    gift = desk.bank.receive(desk.next_day(), 900, desk.ibans["home"], "bakery").ref
    other = desk.bank.receive(desk.day, 300, play_bank.iban("DE", 8), "rent", "STRANGER Kim").ref
    statement = desk.statement()
    preview = ("--out", desk.path("preview.jsonl"), "--no-keep")
    desk.book(statement, *preview, code=1)
    equal(waiting(desk)["entries"], [], "a preview with --no-keep keeps no entry")
    desk.book(statement, code=1)
    desk.book(f"--skip={other}", *preview, code=(0, 1))
    equal([one["ref"] for one in waiting(desk)["entries"]], [other, gift], "both entries wait")
    equal({one["file"] for one in waiting(desk)["entries"] + desk.book(code=1)["kept"]},
          {statement.rpartition("/")[2]}, "a kept entry names its statement")
    equal([one["likely"] for one in desk.book(code=1)["kept"]], [[], ["bakery", "home"]],
          "the text and the account each suggest somebody")
    with open(desk.people, "a", encoding="utf-8") as f:
        f.write("newcomer,Kim Lee Stranger\n")
    equal(desk.book("--dry-run", code=1)["kept"][0]["likely"], ["newcomer"],
          "a name suggests somebody without an account, whose middle name it lacks")
    desk.book(f"--assign={gift}=home", f"--skip={other}", "--out", desk.path("gift.jsonl"))
    equal([one["text"] for one in waiting(desk)["entries"]], ["rent", "bakery"],
          "a line waits until its assignment is signed")
    sign(desk, desk.path("gift.jsonl"))
    equal(waiting(desk)["entries"], [], "and no longer")
    desk.book(f"--assign={gift}=bakery")
    equal(credited(), [900, 0], "a booking is moved")
    desk.book(f"--split={gift}=bakery:4", f"--split={gift}=home:5")
    equal(credited(), [400, 500], "and split")
    [recent] = [one for one in desk.book("--dry-run")["correctable"] if one["ref"] == gift]
    equal([one["amount"] for one in recent["shares"]], ["4.00 EUR", "5.00 EUR"],
          "it is listed once, with its shares")
    desk.run("import", f"--split={gift}=bakery:1", code=2)
    equal((waiting(desk)["entries"], credited()), ([], [400, 500]),
          "a correction that fails changes nothing")
    equal(desk.book(statement)["booked"], [], "its statement books nothing again")
    desk.book(f"--undo={gift}")
    equal(credited(), [0, 0], "it is taken out")
    equal([(one["ref"], one["text"]) for one in waiting(desk)["entries"]], [(gift, "bakery")],
          "and waits again with its details")
    desk.book(f"--skip={gift}")


def foreign_statements(desk: Desk) -> None:
    before = desk.records()
    other = play_bank.Bank(play_bank.iban("NL", 1))
    other.receive(desk.day, 100, desk.ibans["home"])
    desk.bank.receive(desk.next_day(), 100, desk.ibans["home"])
    statement = desk.statement()
    done = desk.run("import", statement, other.write(desk.path("other.xml")), code=2)
    check("another account" in done.stderr and desk.records() == before,
          "another account's statement stops the import")
    equal(len(desk.book(statement)["booked"]), 1, "its own is imported alone")


def community(bench: Any) -> None:
    desk = open_desk(bench)
    lists(desk)
    unsigned(desk)
    partial_view(desk)
    file_later(desk)
    paid_meanwhile(desk, returns(desk, refused_order(desk, export_twice(desk))))
    bank_orders.life_cycle(desk)
    transfers(desk)
    without_statement(desk)
    foreign_statements(desk)
    bank_orders.former_account(desk)


def main(bench: Any, _args: object) -> None:
    bench.up(3)
    community(bench)
    bench.auditor()
    check(bench.trial_balance()["balanced"], "the books balance")


if __name__ == "__main__":
    harness.main(main)
