#!/usr/bin/env python3
"""Programs written against a released contract still fit the delivered one.

No event, argument, table, field or account family is gone, no type is narrower, and no argument
or signer has become required. One request holds as many of each event as it did. Planted breaks
show that the comparison finds each of these.

usage: contracts_schema.py CONCORDAT"""
import hashlib
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

CONTRACTS = Path(__file__).resolve().parents[2] / "contracts"
# SHA-256 of each release's files, concatenated in name order: the baseline must not be edited.
RELEASES = {"0.1": "010a0c20af5937b878c36e5d08a912c900ccdd9372ae5d26dcb18508ac4d0f1c",
            "0.2": "10b67c1761d9b4c41aadb800a7bd0319d5b969daaa41ce7a3d7c4b7027efe6f0",
            "0.3": "1a86c95f3695f9195f197801fcccf9fdd670be4a1841ff6af613b40a08cb245f",
            "0.4": "7674f03df9150ebaca17f98d559dbdd4a57eea575ab20461ce4223b6bb69af24",
            "0.5": "269faae7868e925e097cd768d09cb27fd1b06ee8808f5d863b18cda8d388f6be",
            "0.6": "0a9b3bf4931d682945d76553a146f5d53c60b6e08598edff024d2d41cae4fa33"}
# Since 0.2 the city may sign `note` too; a request signed by the office alone is still accepted.
EXCEPTIONS = {"0.1/care-office.rules: events.note: other signers"}
# Corrections of wrong amounts have made these events larger. The upgrade guide names the numbers.
EXCEPTIONS |= {f"0.5/{contract}.rules{variant}: one request holds {what}"
               for variant in ("", " with the optional lines")
               for contract, what in [("community", "421 correct instead of 430"),
                                      ("care", "679 bank_returned instead of 1069"),
                                      ("care", "680 bank_withdraw instead of 1072"),
                                      ("care", "176 confirm_split instead of 204")]}
EXCEPTIONS |= {"0.5/care-recovery.rules: one request holds 715 charge_recovery instead of 716"}
EXCEPTIONS |= {"0.5/mandates.rules with the optional lines: one request holds "
               "3343 sweep_death instead of 3424"}
EXCEPTIONS |= {f"{release}/tax.rules{variant}: one request holds {what}"
               for release, withdrawn, received in [("0.5", 4096, 778), ("0.6", 757, 763)]
               for variant, own in [("", "1643 write_off instead of 1644"),
                                    (" with the optional lines", "967 relieve instead of 968")]
               for what in [own, "3445 assess instead of 3453",
                            f"699 bank_withdraw instead of {withdrawn}",
                            f"700 bank_received instead of {received}"]}
# A timer, which no request holds.
EXCEPTIONS |= {f"{release}/tax.rules{variant}: one request holds 195 set_off instead of {before}"
               for release, before in [("0.5", 201), ("0.6", 207)]
               for variant in ("", " with the optional lines")}
# Without these arguments, a deposit counted twice, and a waiver covered charges that nobody saw.
EXCEPTIONS |= {f"{release}/market.rules: events.pay_in.arguments.ref: now required"
               for release in ("0.1", "0.3", "0.4", "0.5", "0.6")}
EXCEPTIONS |= {f"{release}/tax.rules: events.waive.arguments.amount: now required"
               for release in ("0.2", "0.3", "0.4", "0.5", "0.6")}
# A signer names what she has seen, and a verifier the issuer that she trusts.
EXCEPTIONS |= {f"{release}/{contract}.rules: events.{event}.arguments.{argument}: now required"
               for contract, event, argument, since in [
                   ("care", "confirm", "proposal", "0.1"),
                   ("care", "confirm_correction", "proposal", "0.4"),
                   ("care", "confirm_split", "proposal", "0.5"),
                   ("documents", "verify", "issued_by", "0.1")]
               for release in RELEASES if release >= since}
# Events that have grown since release 0.6, and how many of them the changelog still promises.
LOWERED = {"care.rules": {"confirm": 700, "correct_claim": 750, "forget_claim": 2500,
                          "forget_monthly": 3500, "forget_overpaid": 2500, "object": 900,
                          "propose": 3000, "recalculate": 170, "split_claim": 750, "withdraw": 3000,
                          "sweep_bank_entry": 3000, "amend": 3000, "confirm_correction": 100,
                          "grant": 2000, "set_opening": 3500, "submit": 200,
                          **dict.fromkeys(["sweep_claim", "sweep_credit", "sweep_daily",
                                           "sweep_monthly", "sweep_overpaid", "sweep_timesheet"],
                                          200)},
           "care-recovery.rules": {"sweep_bank_entry": 3000},
           "community.rules": {"adjust": 120, "forget_member": 500, "sweep_adjustment": 160,
                               "sweep_bank_entry": 3000, "sweep_member": 120},
           "documents.rules": {"agree": 3000, "change": 450, "enter_agreement": 2500}}
# Releases up to 0.4 did not promise how many events one request holds.
KEEP_THEIR_EVENTS_PER_REQUEST = [release for release in RELEASES if release >= "0.5"]
# The limits of a request, and the numbers that docs/reference/contracts/README.md promises.
EVENTS_MAX = 4096
REQUEST_MAX = {"steps": 500_000_000, "effects": 4_000_000, "bytes": 1 << 30}
PROMISED = 100
RETIRED = {"solar", "solar-bill", "solar-keys", "solar-shares"}  # without a successor
LARGE_EVENTS = ["ballot.rules: count_paper", "ballot.rules: create", "ballot.rules: report",
                "community.rules: close_part", "community.rules: close_sale",
                "community.rules: sweep_daily", "mandates.rules: revoke"]
PROMISED_OTHERWISE = {"care.rules: grant": 2000, **dict.fromkeys(LARGE_EVENTS, 64)}
SAMPLE = """rules 1 contract a.b version 1 effective 2026-01-01
measure EUR to 0.01
party p = "p"
party q = "q"
record R { n: int }
table t [k: int] { f: int }
account w [who: party]: EUR
on e(a?: int, s: string(9), c: "x" | "y", l: list<R, max 5>) signed by p dated day(now, "UTC") { }
"""
PLANTED = [("on e(", "on g(", "events.e: gone"),
           ("a?: int, ", "", "events.e.arguments.a: gone"),
           ("a?:", "a:", "events.e.arguments.a: now required"),
           ("a?:", "b: int, a?:", "events.e.arguments.b: now required"),
           ("a?: int", "a?: date", "events.e.arguments.a: incompatible type"),
           ("(9)", "(8)", "events.e.arguments.s: incompatible type"),
           ('"y"', '"z"', "events.e.arguments.c: incompatible type"),
           ("max 5", "max 4", "events.e.arguments.l: incompatible type"),
           ("by p", "by p and q", "events.e: other signers"),
           ("n: int", "n: int, m: int", "records.R.fields.m: now required"),
           ("table t", "table u", "tables.t: gone"),
           ("f: int", "g?: int", "tables.t.fields.f: gone"),
           ("account w", "account v", "families.w: gone"),
           ("a?:", "b?: int, a?:", None)]


def schema(path):
    """Without the records that no event or table has, which programs never see."""
    whole = json.loads(subprocess.check_output([sys.argv[1], "contract", "schema", path, "--json"]))
    seen = {**whole, "records": []}
    while more := [record for record in whole.get("records", []) if record not in seen["records"]
                   and f'"record": "{record["name"]}"' in json.dumps(seen)]:
        seen["records"] += more
    return seen


def accepts(new, old):
    """Whether every value of the old type is a value of the new type."""
    return (all(new.get(key) == old.get(key) for key in ("kind", "measure", "record"))
            and all(new.get(key, 0) >= old.get(key, 0) for key in ("max_bytes", "max_items"))
            and new.get("ascending_by") in (None, "", old.get("ascending_by"))
            and ("words" not in new or "words" in old and set(old["words"]) <= set(new["words"]))
            and ("item" not in old or accepts(new["item"], old["item"])))


def breaks(old, new, prefix=""):
    for part in ("events", "tables", "families", "records", "arguments", "keys", "fields"):
        before, after = ({item["name"]: item for item in s.get(part, [])} for s in (old, new))
        for name in sorted(before.keys() | after.keys()):
            was, now, place = before.get(name), after.get(name), f"{prefix}{part}.{name}"
            if now is None:
                yield f"{place}: gone"
            elif now.get("optional") is False and (was is None or was["optional"]):
                yield f"{place}: now required"
            elif was is not None:
                if "type" in was and not accepts(now["type"], was["type"]):
                    yield f"{place}: incompatible type"
                if was.get("signers") != now.get("signers"):
                    yield f"{place}: other signers"
                yield from breaks(was, now, place + ".")


def events_per_request(text: str) -> dict[str, int]:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "contract.rules"
        path.write_text(text, "utf-8")
        lines = subprocess.run([sys.argv[1], "contract", "check", path], check=True,
                               capture_output=True).stdout.splitlines()
    fitting = {}
    for bound in map(json.loads, lines):
        if "event" in bound:
            counts = [limit // max(bound[cost], 1) for cost, limit in REQUEST_MAX.items()]
            fitting[bound["event"]] = min(EVENTS_MAX, *counts)
    return fitting


def variants(path: Path) -> dict[str, dict[str, int]]:
    """Events per request as the contract is delivered, and with all its optional lines."""
    text = path.read_text("utf-8")
    with_optional = re.sub(r"(?m)^( *)//\+\w*(?: |$)", r"\1", text)
    return {"": events_per_request(text),
            " with the optional lines": events_per_request(with_optional)}


def fewer(old: dict[str, int], new: dict[str, int]) -> Iterator[str]:
    for event in sorted(old.keys() & new.keys()):
        if new[event] < old[event]:
            yield f"one request holds {new[event]} {event} instead of {old[event]}"


def check_events_per_request(path: Path) -> Iterator[str]:
    released = {release: CONTRACTS / "released" / release / path.name
                for release in KEEP_THEIR_EVENTS_PER_REQUEST}
    earlier = {release: variants(file) for release, file in released.items() if file.exists()}
    for variant, now in variants(path).items():
        baselines = {release: counts[variant] | LOWERED.get(path.name, {})
                     for release, counts in earlier.items()}
        baselines["manual"] = {event: PROMISED_OTHERWISE.get(f"{path.name}: {event}", PROMISED)
                               for event in now}
        for name, baseline in baselines.items():
            yield from (f"{name}/{path.name}{variant}: {what}" for what in fewer(baseline, now))


def check_planted_cost() -> Iterator[str]:
    writing = SAMPLE.replace("{ }", "{ for r in l { set t[r.n] = { f: 1 } } }")
    small, large = (events_per_request(writing.replace("max 5", f"max {items}"))
                    for items in (999, 1000))
    if not list(fewer(small, large)) or list(fewer(large, small)):
        yield f"planted cost: {small} and {large} are not told apart"


def check_planted():
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "sample.rules"
        path.write_text(SAMPLE)
        sample = schema(path)
        for old, new, expected in PLANTED:
            path.write_text(SAMPLE.replace(old, new))
            if (found := list(breaks(sample, schema(path)))) != ([expected] if expected else []):
                yield f"planted break: {found} instead of {expected}"


def is_edited_in_place(released: Path, delivered: Path) -> bool:
    """A ledger that has the released text would count as current, and never get the edit."""
    texts = [path.read_text("utf-8") for path in (released, delivered)]
    versions = {re.findall(r"^contract \S+ version (\d+)", text, re.M)[0] for text in texts}
    return len(versions) == 1 and texts[0] != texts[1]


def check_release(release):
    folder = CONTRACTS / "released" / release
    paths = sorted(folder.iterdir())
    if hashlib.sha256(b"".join(map(Path.read_bytes, paths))).hexdigest() != RELEASES[release]:
        yield f"contracts/released/{release} differs from the release"
    for path in sorted(folder.glob("*.rules")):
        if path.stem in RETIRED:
            continue
        for what in breaks(schema(path), schema(CONTRACTS / path.name)):
            yield f"{release}/{path.name}: {what}"
        if release == max(RELEASES) and is_edited_in_place(path, CONTRACTS / path.name):
            yield f"{release}/{path.name}: the delivered text differs, but has the same version"


def main():
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    found = {what for release in RELEASES for what in check_release(release)}
    found |= {what for path in CONTRACTS.glob("*.rules") for what in check_events_per_request(path)}
    failures = [*check_planted(), *check_planted_cost(), *sorted(found - EXCEPTIONS),
                *(f"unused exception: {what}" for what in EXCEPTIONS - found)]
    print(*failures, f"contracts_schema: {len(RELEASES)} releases, {len(failures)} failures",
          sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
