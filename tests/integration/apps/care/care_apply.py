"""One settings file creates a care scheme and changes it, with each role's own key."""
import datetime
import json
import os
import shutil
import re
import stat
import zoneinfo

import care_scheme
import harness
from care_scheme import DIFFERENCES, steps
from harness import check, equal
from sample_settings import with_samples

RELEASED = os.path.join(harness.ROOT, "contracts", "released", "0.4")
STAFF = "party,name,iban\ntown.payer,Payer,NL69TEST0000000001\ntown.north,North,\n"
CASELOAD = "party,name,iban\ntown.north.z1,Els Bakker,NL42TEST0000000002\n"


def write(scheme, name, text):
    path = os.path.join(scheme.folder, name)
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)
    return path


def read(path):
    with open(path, "rb") as f:
        return f.read()


def institution(bench, name):
    """A profile with the keys of one institution."""
    profile = json.loads(read(bench.lab.profile))
    profile.update(parties={}, governance={name: profile["governance"][name]},
                   officers={f"{name}.officer": profile["officers"][f"{name}.officer"]},
                   cert=f"{name}/client/client.crt", key=f"{name}/client/client.key")
    with open(bench.lab.path(f"only-{name}.json"), "w", encoding="utf-8") as f:
        json.dump(profile, f)
    return f.name


def rows(scheme, contract, table, party):
    return {"/".join(r["key"]): r["row"] for r in scheme.bench.lines(
        "row", "list", contract, table, profile=scheme.profile(party))}


def mistakes_are_named(bench, scheme):
    path = os.path.join(scheme.folder, "example.yaml")
    bench.run("care", "new", "example", "--out", path)
    example = read(path).decode()
    size = bench.size()
    plan = bench.run("care", "apply", path, "--dry-run").stdout
    check("payable" in plan, "the example's preview has the worked example's figures")
    for old, new, message in (
            ("payer:", "payor:", "line 11: unknown key 'payor'"),
            ("24 EUR/h", "24,50 EUR/h", "'24' is not a rate"),
            ("  Wlz:", "  WLZ:", "'WLZ' is not one of the laws"),
            ("payer:", "exact_reads: true\npayer:", "line 11: remove the line `exact_reads`"),
            ("carer_weeks", "carer_week", "terms.carer_week: unknown"),
            ("free_part: 1.5 pct", "free_least: 250 EUR", "no default for terms.free_part"),
            ("officer2", "officer1", "'example.officer1' is already set"),
            ("funders:", "funders:\n  example.other:", "board: is required")):
        done = bench.run("care", "apply", write(scheme, "bad.yaml", example.replace(old, new, 1)),
                         code=2)
        check(message in done.stderr, f"refused: {message}")
    equal(bench.size(), size, "neither a preview nor a wrong file records anything")


def one_request_creates_it(bench, scheme):
    first, second = bench.nodes[:2]
    ours, theirs = institution(bench, first), institution(bench, second)
    request = os.path.join(scheme.folder, "scheme.request")
    result = scheme.apply("--out", request, profile=ours)
    equal(len(steps(result, "done")), 6, "the funder, its officers and the payer are registered")
    equal(len(steps(result, "written")), 7, "one file has both registers and five contracts")
    key = os.path.join(scheme.folder, "keys", scheme.payer, scheme.payer + ".key")
    equal(stat.S_IMODE(os.stat(key).st_mode), 0o600, "a new key is private")
    review = bench.run("request", "sign", request, "--as", f"ledger.{second}", profile=theirs)
    equal(review.stderr.count("verified: template"), 7, "a signer sees each provenance once")
    signed = read(request)
    equal(steps(scheme.apply("--out", request, profile=ours), "done"), [],
          "nobody is registered twice")
    equal(read(request), signed, "a repeated run keeps the collected signatures")
    part = write(scheme, "part.request", "".join(signed.decode().splitlines(True)[:2]))
    bench.run("submit", part, profile=theirs)  # as if it was interrupted
    bench.run("submit", request, profile=theirs)

    north = scheme.funders[0]
    result = scheme.apply(party=north)
    equal(len(steps(result, "waiting")), 2, "the funder does all but the people lists")
    equal(rows(scheme, scheme.registers, "funder", north), {}, "one funder needs no row")
    equal(list(rows(scheme, scheme.registers, "officer", north)), scheme.officers(north),
          "its officers are appointed")


def moved_folders_find_the_lists(bench, scheme):
    home = os.path.dirname(scheme.profile(scheme.payer))
    link = os.path.join(home, "directory")
    check(os.path.isdir(link) and not os.path.isabs(os.readlink(link)),
          "the link to the directory holds if both are moved")
    alone = shutil.copytree(home, os.path.join(scheme.folder, "a/b/c/payer"), symlinks=True)
    equal(*(bench.json("directory", "show", scheme.care, "town.north.z1",
                       profile=f"{folder}/profile.json")
            for folder in (alone, home)), "a folder that is moved alone finds the same lists")


def people_are_stored_once_complete(bench, scheme):
    write(scheme, "staff.csv", STAFF)
    equal(steps(scheme.apply(party=scheme.payer), "done"), [], "the payer waits for all lists")
    write(scheme, "caseload.csv", CASELOAD)
    equal(len(steps(scheme.apply(party=scheme.payer), "done")), 2, "then it stores two lists")
    entry = rows(scheme, "registry.directory", "entry", scheme.payer)
    check("payable" not in entry[f"{scheme.payer}/{scheme.care}/town.north.z1"],
          "an account of the second file belongs to the first load")
    moved_folders_find_the_lists(bench, scheme)
    later = ("party,name,iban\ntown.north.z1,Els Bakker,NL85TEST0000000004\n"
             "town.north.z2,Bram Jansen,NL15TEST0000000003\n")
    bench.run("directory", "store", scheme.care, write(scheme, "later.csv", later), "--merge",
              profile=scheme.profile(scheme.payer))
    equal(steps(scheme.apply(party=scheme.payer), "done"), [],
          "a run undoes neither an addition nor a change that was made by other means")
    [waiting] = [step for step in scheme.apply(party=scheme.payer)["steps"]
                 if step["state"] == "waiting"]
    check('iban "NL85TEST0000000004" -> ' in waiting["detail"],
          "but it names an account that differs from the files")
    write(scheme, "caseload.csv", "party,name,iban\ntown.north.z1,Els Bakker,NL93TEST0000005001\n")
    updated = scheme.apply(party=scheme.payer)
    equal((len(steps(updated, "done")), steps(updated, "waiting")), (2, []),
          "a new account in the files reaches both lists")
    check("wait for confirmation" in str(updated["next"]), "the account then waits")
    write(scheme, "staff.csv", STAFF.replace("North,", "North office,"))
    renamed = scheme.apply(party=scheme.payer)
    check(steps(renamed, "done") and "wait for confirmation" not in str(renamed["next"]),
          "a change of somebody without an account announces no confirmation")


def changes_are_differences(bench, scheme, today):
    north = scheme.funders[0]
    rates = scheme.settings["rates"]["Wlz"]["informal"]
    rates[0] = rates[0].replace("24 ", "24.50 ")
    rates.append(f"26 EUR/h from {today + datetime.timedelta(days=40)}")
    scheme.settings["holidays"] = {str(today + datetime.timedelta(days=9)): "Feast"}
    officers = scheme.settings["funders"][north]["officers"]
    officers["town.new"] = officers.pop("town.north.o4")
    scheme.apply("--invite", "--expires=30d")
    check(os.listdir(os.path.join(scheme.folder, "keys", "town.new")) == ["invitation.txt"],
          "an invited officer gets a code and no key")
    result = scheme.apply(party=north)
    equal(len(steps(result, "done")), 3, "a rate, a holiday and an officer, and no people list")
    check(steps(result, "waiting")[0].startswith("correct the informal"), "a past rate waits")
    check("town.north.o4" in steps(result, "kept")[0], "an unlisted officer is only reported")
    result = scheme.apply("--correct-rates", "--remove-missing", party=north)
    check(any("care recalculate" in line for line in result["next"]), "it names the next step")
    equal(rows(scheme, scheme.registers, "cap", north)["Wlz/informal/2024-01-01"]["rate"],
          "24.50 EUR/h", "the past rate is corrected")
    now = datetime.datetime.now(zoneinfo.ZoneInfo("Europe/Amsterdam")).date()  # past midnight?
    check(rows(scheme, scheme.registers, "officer", north)["town.north.o4"]["until"] < str(now),
          "the unlisted officer's appointment has ended")


def a_second_funder_joins(bench, scheme):
    north, south = scheme.funders[0], scheme.add_funder("south")
    scheme.settings["court"] = "town.court"
    ours, theirs = (institution(bench, name) for name in bench.nodes[:2])
    scheme.write()
    done = bench.run("care", "apply", scheme.file, "--json", profile=ours)
    equal(len(steps(json.loads(done.stdout), "proposed")), 3,
          "a court changes two contracts, and the funder gets a role in the register")
    check("parties: {" not in done.stderr, "a funder that stays is not told to give up its roles")
    equal(steps(scheme.apply(profile=ours), "proposed"), [], "what is open is not proposed again")
    for proposal in bench.lines("proposal", "list"):
        bench.run("proposal", "vote", str(proposal["number"]), "yes", profile=theirs)
    harness.wait_for(lambda: bench.lines("proposal", "list"), "the chain ends",
                     lambda proposals: not proposals, 60)
    request = os.path.join(scheme.folder, "court.request")
    scheme.apply("--out", request, party=north)
    court = scheme.profile("town.court")
    bench.run("request", "sign", request, "--as", "town.court", profile=court)
    bench.run("submit", request, profile=court)
    scheme.apply(party=south)
    check(any(f"{north} checks" in text for text in scheme.apply(party=scheme.payer)["warnings"]),
          "a funder that checks all funders' accounts is to be replaced")
    equal(list(rows(scheme, scheme.registers, "funder", north)), [north, south], "both work alone")
    equal(list(rows(scheme, scheme.registers, "officer", south)), scheme.officers(south),
          "the second funder has its officers")
    check(f"approval of agreements/{south}" in rows(scheme, scheme.agreements, "issuer", south),
          "it approves agreements")


def nothing_changes_again(bench, scheme):
    size = bench.size()
    for party in (None, *scheme.funders, scheme.payer):
        equal(steps(scheme.apply(party=party)), [], f"no difference for {party or 'institutions'}")
    office = scheme.profile(scheme.funders[0])
    copy = os.path.join(scheme.folder, "copy.yaml")
    bench.run("care", "new", "other", "--from", scheme.care, "--out", copy, profile=office)
    equal(steps(bench.json("care", "apply", copy, profile=office), *DIFFERENCES, "kept"), [],
          "nor for a file that was written from the ledger")
    equal(bench.size(), size, "and nothing is recorded")


def deploy_release(bench, old):
    """As the guide of release 0.4 did: office and city review jointly."""
    office, city = old.funders
    uses = {"registry.mandates": old.mandates}
    paying = {"office": office, "city": city, "payer": old.payer}
    for template, name, parties, reads in (
            ("mandates", old.mandates, {"council": city, "court": city}, {}),
            ("documents", old.agreements, {"council": city, "court": city, "office": office}, uses),
            ("care-office", old.registers, {"office": office, "city": city, "auditor": city}, uses),
            ("care", old.care, paying,
             {**uses, "documents.care": old.agreements, "care.office": old.registers}),
            ("care-recovery", old.recoveries, paying, {**uses, "care.office": old.registers})):
        settings = write(old, "contract.yaml", json.dumps(
            {"name": name, "effective": "2024-01-01", "zone": "Europe/Amsterdam",
             "parties": parties, "uses": reads}))
        source = os.path.join(old.folder, template + ".rules")
        limit = [f"--uses=care.pgb={old.care}"] * (template == "care-recovery")
        bench.run("contract", "new", os.path.join(RELEASED, template + ".rules"), "--settings",
                  settings, "--out", source, *limit, code=1)  # it does not read registry.holds
        bench.run("contract", "deploy", source)


def an_earlier_scheme_is_upgraded(bench):
    old = care_scheme.Scheme(bench, name="old", funders=["office", "city"])
    office, city = old.funders
    deploy_release(bench, old)
    bench.run("care", "new", "old", "--from", old.care, "--out", old.file)
    write(old, "old.yaml", read(old.file).decode().replace(
        "\nfunders:\n", "\nfunders:\n  old.third:\n    officers: {old.t1: 2099-12-31}\n"))
    refused = bench.run("care", "apply", old.file, "--effective=2025-01-01", code=2)
    check("upgrade without --effective" in refused.stderr, "no day keeps an earlier version")
    request = os.path.join(old.folder, "upgrade.request")
    result = bench.json("care", "apply", old.file, "--out", request)
    equal(sum(step.startswith("upgrade old.") and step.endswith(" from 2024-01-01")
              for step in steps(result, "written")), 5,
          "all five contracts are upgraded from their first day")
    bench.run("submit", request)
    bench.run("care", "apply", old.file, "--out", request, profile=old.profile(office))
    bench.run("request", "sign", request, "--as", city, profile=old.profile(city))
    bench.run("submit", request, profile=old.profile(city))
    for party in (city, "old.third"):
        result = bench.json("care", "apply", old.file, profile=old.profile(party))
    equal(steps(result, "waiting"), [], "nothing is left to do")
    equal(list(rows(old, old.registers, "funder", office)), ["old.third"],
          "a third funder works alone, and office and city still review jointly")
    write(old, "old.yaml", read(old.file).decode() + "  care: {carer_weeks: 9}\n")
    done = [step for step in bench.json("care", "apply", old.file)["steps"]
            if step["state"] == "done"]
    check(len(done) == 1 and "carer_weeks: 6 -> 6, 9 from" in done[0]["detail"],
          "a later term does not reach back to the first day of the upgrade")
    equal(steps(bench.json("care", "apply", old.file)), [], "and it is changed once")


def one_round_creates_it(bench):
    scheme = care_scheme.Scheme(bench, name="voted", funders=["north", "south"])
    ours, theirs = (institution(bench, name) for name in bench.nodes[:2])
    result = scheme.apply(profile=ours)
    equal(len(steps(result, "proposed")), 6,
          "the new roles in the register of holds and all five contracts are proposed at once")
    numbers = [str(proposal["number"]) for proposal in bench.lines("proposal", "list")]
    check(any(f"proposal vote {' '.join(numbers)} yes" in line for line in result["next"]),
          "it names one command for all votes")
    equal(steps(scheme.apply(profile=ours), "proposed"), [], "a chain is not proposed twice")
    check(f"(waits for {numbers[0]})" in bench.run("proposal", "list").stdout,
          "the list says what a proposal waits for")
    check(f"waits for proposal {numbers[3]}" in bench.run("proposal", "show", numbers[4]).stdout,
          "and so does the proposal")
    numbers.append(a_version_follows_a_proposed_one(bench, numbers[1], numbers[-1], ours))
    bench.run("proposal", "vote", *reversed(numbers), "yes", profile=theirs)
    harness.wait_for(lambda: bench.lines("proposal", "list"), "the chain ends",
                     lambda proposals: not proposals, 60)
    equal({bench.json("proposal", "show", number)["state"] for number in numbers}, {"executed"},
          "one round of votes deploys all, even last to first")


def a_later_tax_gets_its_roles(bench, scheme):
    def write_tax(name, **settings):
        path = write(scheme, f"{name}.yaml", json.dumps(with_samples("tax", settings | {
            "name": f"town.{name}", "parties": {"office": "treasury", "controller": "audit"}})))
        return bench.run("contract", "new", "tax", "--settings", path, "--out",
                         os.path.join(scheme.folder, f"{name}.rules")).stderr

    check("tax-holds.rules" in write_tax("tax"), "a tax comes with the register's next version")
    check("from registry.holds" in read(os.path.join(scheme.folder, "tax.rules")).decode(),
          "and reads the register, although its settings do not say so")
    register = read(os.path.join(scheme.folder, "tax-holds.rules")).decode()
    equal(re.findall(r'party (\w+)_\d+ *= "(treasury|audit)"', register),
          [("custodian", "treasury"), ("custodian", "audit"), ("archivist", "treasury")],
          "in which its office and its controller have their roles")


def the_yearly_run_needs_no_upgrade(bench, scheme):
    """The directory reads the mandates, and has no retention period."""
    def waits(party):
        return bench.json("retention", "run", "--yes", profile=scheme.profile(party))["waits"]

    check(waits(f"{scheme.name}.court"), "the court's run waits for the funder")
    equal(waits(scheme.funders[0]), [], "after the funder's run, nothing waits")


def later_funders_hold(bench, scheme):
    """`west` joins, places both kinds of hold, and is merged into the first funder."""
    def holds(party):
        listed = bench.json("retention", "holds", profile=scheme.profile(party))["holds"]
        return [(hold["contract"], hold["who"]) for hold in listed]

    north, west = scheme.funders[0], scheme.add_funder("west")
    ours, theirs = scheme.profile(north), scheme.profile(west)
    bench.run("retention", "hold", "suspect", "--force", profile=ours)
    scheme.write()
    done = bench.run("care", "apply", scheme.file)
    check("upgrade registry.holds" in done.stdout, "a new funder gets a role in the register")
    check("parties: {" not in done.stderr, "and takes it from nobody")
    scheme.apply(party=north)
    bench.run("retention", "hold", "client", "--force", profile=theirs)
    bench.run("submit", scheme.care, "place_hold", "--as", west, "--arg=who=other", profile=theirs)
    equal(holds(west), [(scheme.care, "other"), ("registry.holds", "client")],
          "it lists both kinds of hold, and none of the earlier custodian")
    watched = bench.run("ledger", "watch", "--contract=registry.holds", "--json", profile=theirs)
    check("client" in watched.stdout and "suspect" not in watched.stdout, "nor do the records")
    bench.run("submit", scheme.registers, "merge_funders", "--as", north, f"--arg=who={west}",
              f"--arg=followed_by={north}", profile=ours)
    bench.run("retention", "lift", "other", profile=ours)
    equal(holds(north), [("registry.holds", "suspect")], "its successor lifts its hold")
    del scheme.settings["funders"][west]
    for number in range(7):
        scheme.add_funder(f"f{number}")
    check(any("f6 is no custodian" in text for text in scheme.apply("--dry-run")["warnings"]),
          "a funder for which no role is left is named")


def a_version_follows_a_proposed_one(bench, first, last, profile):
    text = bench.run("proposal", "show", first, "--text").stdout
    path = os.path.join(bench.folder, "second.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(re.sub(r"(?m)^(contract \S+) version 1 (effective \S+)",
                       r"\1 version 2 \2 replaces 1", text))
    number = str(bench.json("proposal", "new", "contract", path, "--after", last,
                            profile=profile)["proposal"]["number"])
    equal(len(bench.json("proposal", "show", number)["difference"]["parts"]), 1,
          "a second version differs from its proposed predecessor in the heading only")
    return number


def main(bench, _args):
    """A scheme from one file: one funder, changes, a second funder, an upgrade, and one vote."""
    bench.up()
    today = datetime.datetime.now(zoneinfo.ZoneInfo("Europe/Amsterdam")).date()
    scheme = care_scheme.Scheme(bench, funders=["north"], people=["staff.csv", "caseload.csv"])
    mistakes_are_named(bench, scheme)
    one_request_creates_it(bench, scheme)
    people_are_stored_once_complete(bench, scheme)
    changes_are_differences(bench, scheme, today)
    a_second_funder_joins(bench, scheme)
    nothing_changes_again(bench, scheme)
    a_later_tax_gets_its_roles(bench, scheme)
    the_yearly_run_needs_no_upgrade(bench, scheme)
    later_funders_hold(bench, scheme)
    an_earlier_scheme_is_upgraded(bench)
    one_round_creates_it(bench)


if __name__ == "__main__":
    harness.main(main)
