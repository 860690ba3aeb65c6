"""Exports, edits and inspects the bank files of a desk (bank_desk.py)."""
import json
import pathlib
from typing import Any

import play_bank
from bank_desk import OWN, SOLAR, Desk, bill_july, deploy_community, read


def open_desk(bench: Any) -> Desk:
    """The bakery and the home owe for July, and the roof is owed."""
    deploy_community(bench)
    desk = Desk(bench, SOLAR, OWN, ["bakery", "home", "roof"])
    bill_july(desk)
    return desk


def edit(path: str, old: str, new: str) -> None:
    file = pathlib.Path(path)
    assert old.encode() in file.read_bytes()
    file.write_bytes(file.read_bytes().replace(old.encode(), new.encode()))


def move_account(desk: Desk, party: str, number: int) -> str:
    """Changes her IBAN in the list, and returns the old one."""
    old, desk.ibans[party] = desk.ibans[party], play_bank.iban("DE", number)
    edit(desk.people, old, desk.ibans[party])
    return old


def left(report: Any, cause: str) -> dict[str, Any]:
    return {one["who"]: one for one in report["left"] if one["cause"] == cause}


def blocked(report: Any) -> list[tuple[str, str]]:
    return [(one["who"], one["cause"]) for batch in report["open"]
            for one in batch.get("blocked", [])]


def files(report: Any) -> list[bytes]:
    return [read(batch["file"]) for batch in report["batches"]]


def sources(report: Any) -> set[str]:
    return {batch["source"] for batch in report["batches"]}


def sign(desk: Desk, path: str) -> None:
    """Leaves orders without a file, as a page does, or an export that is killed."""
    for request in map(json.loads, read(path).splitlines()):
        desk.submit(request["as"], *((e["action"], e["args"]) for e in request["events"]))


def withdraw_all(desk: Desk) -> None:
    for batch in desk.export("--dry-run")["open"]:
        desk.bench.run("bank", "withdraw", SOLAR, batch["batch"])


def warnings(desk: Desk, *options: str, **settings: Any) -> str:
    return str(desk.run("export", "--due", str(desk.day), "--dry-run", *options, **settings).stderr)
