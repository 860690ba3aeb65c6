"""`python3 -m concordat mail`: its command line."""
import argparse
import csv
import json
import logging
import os
import secrets
import sqlite3
import string
import sys
import time
from datetime import date
from typing import Any

from .errors import BadArgument, ConcordatError, NotFound, ProfileError, Unavailable
from .ledger import Ledger
from .mail_config import AN_ADDRESS, Config, is_address, read_config
from .mail_delivery import log
from .mail_directory import Contract
from .mail_marks import still_to_post
from .mail_message import Letter
from .mail_outbox import Item, Outbox, outbox_path
from .mail_service import Service
from .mail_smtp import RelayDown, Undeliverable, connection, send
from .mail_sources import Tasks, table_of, tasks_of
from .mail_status import read_status
from .profile import Profile

SUMMARY = "Send invoices, warnings and notices of tasks through an SMTP relay"
EPILOG = """\
The first run sends nothing that is already on the ledger. See docs/reference/mail.md.

exit codes: 0 done, 1 failed, 2 wrong usage or configuration, 3 no node answers

examples:
  python3 -m concordat mail mail.yaml --test you@ville.example
  python3 -m concordat mail mail.yaml --check
  python3 -m concordat mail mail.yaml
  python3 -m concordat mail mail.yaml --queue
  python3 -m concordat mail mail.yaml --post > by-post.csv
"""
POST_COLUMNS = ["id", "day", "contract", "party", "kind", "name", "reason"]
SAME_USER = "run as the service's user"


def add_mail_command(commands: Any) -> None:
    parser = commands.add_parser(
        "mail", help=SUMMARY, description=SUMMARY, epilog=EPILOG, allow_abbrev=False,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("config", help="the configuration file, in YAML")
    add = parser.add_mutually_exclusive_group().add_argument
    add("--check", action="store_true", help="show what each contract would send, and exit")
    add("--test", metavar="ADDRESS", help="send a test message, and exit")
    add("--connect", action="store_true", help="sign in to the relay, send nothing, and exit")
    add("--once", action="store_true", help="send what is due, and exit")
    add("--status", action="store_true", help="print the service's last report, as JSON")
    add("--queue", action="store_true", help="list what waits, the oldest first, as CSV")
    add("--post", action="store_true", help="list what must go by post, as CSV")
    add("--posted", metavar="ID", nargs="+", help="take items off that list; `all` for all")
    add("--retry", metavar="ID", nargs="+", help="try to e-mail items of that list again, or `all`")
    parser.add_argument("--json", action="store_true",
                        help="with --queue or --post: one JSON object a line")
    parser.add_argument("--deadline", metavar="SECONDS", type=float, default=30,
                        help="how long to wait for a node; default: 30")


def send_test(config: Config, address: str) -> None:
    if not is_address(address):
        raise BadArgument("--test", "this is not an e-mail address", f"give {AN_ADDRESS}")
    try:
        send(config, Letter(secrets.token_hex(16), address, config.language, "test"))
    except RelayDown as error:
        raise ConcordatError(str(error), "nothing was sent") from None
    except Undeliverable as error:
        raise ConcordatError(f"--test: {error}", "check the address, and that the relay lets this "
                             "machine or relay.username send to it") from None
    print(f"{config.relay.host} accepted a message for {address}")


def try_relay(config: Config) -> None:
    try:
        with connection(config):
            print(f"{config.relay.host} accepts the connection")
    except RelayDown as error:
        raise ConcordatError(str(error), "no mail can be sent") from None


def check_contract(ledger: Ledger, config: Config, name: str) -> None:
    try:
        contract = Contract(ledger, config.directory, name)
    except NotFound as error:
        raise BadArgument("contracts", error.text, "`concordat contract list` shows them") from None
    print(name)
    if not contract.lists:
        print("  no people list is stored here: only mailboxes get notices")
    for people in contract.lists:
        if people.registered:
            print(f"  list of {people.owner}: {len(people.entries())} entries; warnings, and "
                  + ("notices instead of documents" if contract.sensitive else "documents"))
        else:
            print(f"  list of {people.owner}: not registered, so no documents or warnings")
    tasks = Tasks(ledger, config, contract, lambda _: contract)
    for task in tasks_of(config, contract):
        if table_of(contract, task["table"]) is None:
            print(f"  task {task['name']}: this version has no table {task['table']}")
            continue
        count = sum(1 for _ in tasks.rows(task))
        print(f"  task {task['name']}: {count} rows now", end="")
        for table in tasks.tables(task):
            rows = ledger.rows(name, table, page_size=1)
            next(rows, None)
            if rows.sifted:
                print(f"; the profile reads only a part of {table}, so grant it that table", end="")
        print()


def open_outbox(config: Config) -> Outbox:
    path = outbox_path(config.state, Profile(config.profile).ledger_id)
    if not os.path.exists(path):
        raise ProfileError(f"state: found no outbox in {config.state}",
                           f"start the service first, and {SAME_USER}")
    return Outbox(path)


def by_post(outbox: Outbox, config: Config) -> list[Item]:
    items, errors = still_to_post(outbox, config.directory)
    for error in errors:
        print(f"warning: the office may have posted some of these: {error}", file=sys.stderr)
    return items


def print_status(config: Config) -> None:
    """It does not open the outbox, so that root leaves no files of its own there."""
    try:
        print(json.dumps(read_status(config.state)))
    except OSError as error:
        raise ProfileError(f"state: {config.state}: {error.strerror}", SAME_USER) from None


def escape_formula(text: str) -> str:
    """Keeps a spreadsheet from evaluating a cell, by the same rule as the commands."""
    first = text.lstrip("'" + string.whitespace)[:1]
    return "'" + text if first in ("=", "+", "-", "@") else text


def list_items(items: list[Item], as_json: bool) -> None:
    writer = csv.writer(sys.stdout, lineterminator="\n")
    if not as_json:
        writer.writerow(POST_COLUMNS)
    for item in items:
        cells = [item.id, date.fromtimestamp(item.queued).isoformat(), item.contract, item.party,
                 item.kind, item.detail["name"], item.reason]
        if as_json:
            print(json.dumps(dict(zip(POST_COLUMNS, cells))))
        else:
            writer.writerow(escape_formula(str(cell)) for cell in cells)


def change_post(config: Config, ids: list[str], again: bool) -> None:
    outbox = open_outbox(config)
    ids = [one.id for one in by_post(outbox, config)] if ids == ["all"] else [*dict.fromkeys(ids)]
    with outbox.db:
        for id_ in ids:
            if not (outbox.retry(id_) if again else outbox.finish_sent(id_, "post")):
                raise BadArgument("--retry" if again else "--posted", f"{id_} is not on the list",
                                  "nothing was changed; --post shows the IDs")
    print(f"{'queued again' if again else 'taken off the list'}: {len(ids)}")


def serve(ledger: Ledger, config: Config, once: bool) -> None:
    import fcntl  # the other commands also run on Windows
    try:
        os.makedirs(config.state, 0o700, exist_ok=True)
        fcntl.flock(os.open(config.state, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise ConcordatError(f"state: another process uses {config.state}", "stop it") from None
    except OSError as error:
        raise ProfileError(f"state: {config.state}: {error.strerror}", SAME_USER) from None
    logging.basicConfig(format="%(asctime)s %(levelname)s %(message)s")
    log.setLevel(logging.INFO)
    outbox = Outbox(outbox_path(config.state, ledger._profile.ledger_id, claim=True))
    service = Service(ledger, config, outbox)
    service.run_once()
    log.info("messages waiting: %d; to send by post: %d", outbox.count("waiting"),
             len(by_post(outbox, config)))
    while not once:
        time.sleep(config.interval_s)
        service.run_once()
    if service.problems:
        is_down = any(isinstance(error, Unavailable) for error in service.problems.values())
        raise (Unavailable if is_down else ConcordatError)(
            "not everything was sent", "fix the causes above, and run it again")


def run_mail(args: argparse.Namespace) -> None:
    config = read_config(args.config)
    try:
        if args.test is not None:
            send_test(config, args.test)
        elif args.connect:
            try_relay(config)
        elif args.status:
            print_status(config)
        elif args.queue:
            list_items(open_outbox(config).queue(), args.json)
        elif args.post:
            list_items(by_post(open_outbox(config), config), args.json)
        elif args.posted or args.retry:
            change_post(config, args.posted or args.retry, bool(args.retry))
        else:
            with Ledger(config.profile, timeout=args.deadline) as ledger:
                if not args.check:
                    return serve(ledger, config, args.once)
                for name in config.contracts:
                    check_contract(ledger, config, name)
                if not os.path.exists(os.path.join(config.directory, ".backup")):
                    print("the directory has no backup, so documents are sent without one")
                print(f"{args.config} is valid")
    except sqlite3.Error as error:
        raise ConcordatError(f"state: the outbox in {config.state}: {error}",
                             f"check the disk, and {SAME_USER}") from None
