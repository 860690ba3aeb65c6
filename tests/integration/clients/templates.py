"""Contracts made from templates are proposed, verified by voters, and upgraded in batches."""
import hashlib
import json
import re
from pathlib import Path

import harness
from harness import check, equal
from template_files import CONTRACTS, MANAGER, RELEASED, key, new, write

LAST_RELEASE = CONTRACTS / "released/0.6"
SOLAR = f"{LAST_RELEASE}/solar.rules"  # its manager alone closes a month


def propose(bench, path):
    return str(bench.json("proposal", "new", "contract", path,
                          *key(bench, "ville"))["proposal"]["number"])


def show(bench, number):
    command = "proposal", "show", number, "--lang", "en"
    profile = bench.role(MANAGER)
    return (bench.json(*command, profile=profile)["difference"]["provenance"],
            bench.run(*command, profile=profile).stdout)


def vote(bench, *numbers, code=0):
    return bench.run("proposal", "vote", *numbers, "yes", *key(bench, "social"), code=code)


def upgrade(bench, template, *options, effective="2024-02-01", code=0):
    lines = bench.lines("proposal", "new", "upgrades", template, "--effective", effective, *options,
                        *key(bench, "ville"), code=code)
    return ([line["state"] for line in lines if "detail" in line],
            [str(line["proposal"]["number"]) for line in lines if "proposal" in line])


def submit(bench, action, **args):
    pairs = [f"--arg={k}={v if isinstance(v, str) else json.dumps(v)}" for k, v in args.items()]
    bench.run("submit", "solar.hill", action, "--as", MANAGER, *pairs, profile=bench.role(MANAGER))


def vat_of(bench, month):
    submit(bench, "metering", start=f"{month}-10T10:00:00Z",
           made=[{"meter": "roof", "energy": "100 kWh"}],
           used=[{"meter": "home", "energy": "100 kWh"}])
    submit(bench, "close", period=f"{month}-01")
    documents = bench.lines("row", "list", "solar.hill", "document", profile=bench.role(MANAGER))
    return {float(one["row"]["rate"].split()[0]) for one in documents
            if one["key"][0] == f"{month}-01" and one["key"][2] == "home"}


def community(bench):
    number = propose(bench, new(
        bench, f"{RELEASED}/solar.rules", "solar.hill", effective="2024-01-01",
        zone="Europe/Vienna", parties={"grid": MANAGER}, terms={"vat": "19 pct"}))
    origin, text = show(bench, number)
    check({"key": "terms.vat", "value": "19 pct"} in origin["settings"] and
          "delivered template solar, version 4, with these settings (5)" in text and
          "clause" not in text,
          "voters read the template and its settings")
    vote(bench, number)
    submit(bench, "admit", meter="roof", price="0.10 EUR/kWh")
    submit(bench, "admit", meter="home")
    change = "--settings", write(bench, "vat.yaml", "terms: {vat: 10 pct}")
    equal(upgrade(bench, SOLAR, *change, "--dry-run"), (["ready"], []), "a dry run only lists")
    listed = bench.run("proposal", "new", "upgrades", SOLAR, "--effective=2024-02-01", *change,
                       "--dry-run").stdout
    check("  terms.vat: 19 pct, 10 pct from 2024-02-01 (before: 19 pct)\n" in listed, listed)
    _, numbers = upgrade(bench, SOLAR, *change)
    check("terms.vat: 19 pct, 10 pct from 2024-02-01" in show(bench, *numbers)[1],
          "an upgrade to a later template is verified, and keeps the old rate")
    words, _, source = show(bench, *numbers)[1].partition("in everyday words")
    check("10 %" in " ".join(words.split()).replace("10%", "10 %") and "terms.vat" in source,
          "a voter reads the change in words before its source")
    vote(bench, *numbers)
    equal((vat_of(bench, "2024-01"), vat_of(bench, "2024-02")), ({19}, {10}),
          "the manager alone bills January at the old rate and February at the new one")
    equal(upgrade(bench, SOLAR, *change), (["current"], []), "repeating it proposes nothing")
    equal(upgrade(bench, f"{RELEASED}/solar.rules", effective="2024-03-01", code=1),
          (["failed"], []), "an older template is refused")


def warnings(bench):
    unlimited = write(bench, "lax.rules", (CONTRACTS / "released/0.4/tax.rules").read_text("utf-8"))
    write(bench, "lax.conditions", "penalty >= 0 pct\n")
    number = propose(bench, new(bench, unlimited, "town.tax",
                                parties={"controller": "tax.office"}, terms={"penalty": "200 %"}))
    origin, text = show(bench, number)
    check("without a second person" in text, "voters see merged signatures")
    check("terms.penalty: 200 pct violates" in text and len(origin["violations"]) == 1,
          "and a value outside the limits, even with an earlier release's template")
    bench.run("proposal", "withdraw", number, *key(bench, "ville"))
    path = Path(new(bench, "transfer", "forged"))
    clean = path.read_text("utf-8")
    head, rest = re.split(r"(?<=Checksum: )\w+", clean.replace("amount > 0", "amount >= 0"))
    for status, warning, source in [
            ("modified", "differs from", head + hashlib.sha256(rest.encode()).hexdigest() + rest),
            ("unknown", "does not deliver", re.sub(r"(?<=SHA-256: )\w+", "0" * 64, clean)),
            ("none", "has no tests", clean[clean.index("rules 1"):])]:
        number = propose(bench, write(bench, path.name, source))
        origin, text = show(bench, number)
        check(origin == {"status": status, "has_tests": False} and warning in text,
              f"provenance '{status}' warns voters")
        bench.run("proposal", "withdraw", number, *key(bench, "ville"))


def batches(bench):
    for i in range(9):
        bench.run("contract", "deploy", new(bench, "transfer", f"club.n{i}"))
    change = "--settings", write(bench, "zone.yaml", "zone: Europe/Berlin")
    states, numbers = upgrade(bench, "transfer", *change)
    check(states == ["ready"] * 8 + ["deferred"], "a batch stops at the limit of open proposals")
    equal(upgrade(bench, "transfer", *change), (["pending"] * 8 + ["deferred"], []),
          "open proposals are not repeated")
    equal(show(bench, numbers[0])[0]["policy"], "template", "the read policy is rendered along")
    check("proposal 999: the vote was rejected" in vote(bench, "999", *numbers, code=1).stderr,
          "one command votes on several proposals, and names a rejected vote")
    bench.run("contract", "set-policy", "club.n8", write(
        bench, "own.access", 'access 1 for version 1\nallow "Own" on account wallet to office\n'))
    equal(upgrade(bench, "transfer", *change, code=1), (["current"] * 8 + ["failed"], []),
          "the other votes counted, and a separately voted policy is not overwritten")
    states, numbers = upgrade(bench, "transfer", *change, "--replace-policy", "--contract=club.n8")
    check(states == ["ready"] and len(numbers) == 1, "unless that is requested")


def missing_policy(bench):
    path = Path(new(bench, "transfer", "bare"))
    number = propose(bench, str(path))
    check("without the template's read policy" not in show(bench, number)[1], "it has its policy")
    bench.run("proposal", "withdraw", number, *key(bench, "ville"))
    path.with_suffix(".access").unlink()
    number = propose(bench, str(path))
    origin, text = show(bench, number)
    check(origin["lacks_policy"] and "without the template's read policy" in text,
          "voters are warned of a template that comes without its read policy")
    bench.run("proposal", "withdraw", number, *key(bench, "ville"))


def moved_tests(bench):
    """Release 0.4's transfer.rules differs from today's only by the test at its end."""
    released = f"{harness.ROOT}/contracts/released/0.4/transfer.rules"
    bench.run("contract", "deploy", new(bench, released, "moved.tests"))
    equal(upgrade(bench, "transfer", "--contract=moved.tests"), (["current"], []),
          "moving a template's tests causes no upgrade")


def new_term(bench):
    released = f"{harness.ROOT}/contracts/released/0.4/community.rules"
    bench.run("contract", "deploy", new(bench, released, "new.term", effective="2024-01-01"))
    template = f"{LAST_RELEASE}/community.rules"
    _, numbers = upgrade(bench, template)
    origin, _ = show(bench, *numbers)
    check({"key": "terms.readings_by", "value": "quarter_hour"} in origin["settings"],
          "a new term gets the template's value for upgrades")
    equal((origin["status"], origin["policy"]), ("verified", "template"), "which voters can verify")
    vote(bench, *numbers)
    equal(upgrade(bench, template), (["current"], []), "and which is proposed only once")
    wrong = "--settings", write(bench, "wrong.yaml", "terms: {vat: 200 pct}")
    equal(upgrade(bench, "community", *wrong, effective="2024-03-01", code=1),
          (["failed"], []), "no value outside the template's limits is proposed")


def delivered_file(bench):
    """Release 0.4's file was deployed as it is."""
    def said(template="community", code=0):
        return bench.run("proposal", "new", "upgrades", template, "--effective=2024-03-01",
                         "--dry-run", code=code).stderr

    bench.run("contract", "deploy", f"{CONTRACTS}/released/0.4/community.rules")
    error = said(code=1)
    check(re.search(r"solar.community is not upgraded.*`concordat proposal new contract "
                    r"\S+/contracts/community.rules`", error), "it is named with its command")
    check("solar.community" not in said("transfer"), "but not for another template")
    for folder in "released/0.5", "released/0.6", ".":  # an upgrade cannot skip a version
        vote(bench, propose(bench, f"{CONTRACTS}/{folder}/community.rules"))
    check("solar.community" not in said(), "nor once that command has upgraded it")


def main(bench, _options):
    bench.up()
    community(bench)
    warnings(bench)
    missing_policy(bench)
    batches(bench)
    moved_tests(bench)
    new_term(bench)
    delivered_file(bench)


if __name__ == "__main__":
    harness.main(main)
