"""Read policies are deployed, voted and shown, on a ledger that is raised from level 2."""
import json
import shutil
from pathlib import Path

import harness
from harness import check, equal
from template_files import CONTRACTS, RELEASED, key, write

LIBRARY = """rules 1
contract town.library version 1 effective 2020-01-01
party desk = "library.desk"
table loan [id: int] { borrower: party }
table fine [id: int] { days: int }
on lend(id: int, who: party) signed by desk dated day(now, "UTC") {
  set loan[id] = { borrower: who }
}
"""
POLICY = """access 1 for version 1
allow "Borrowers read their fines" on table fine to loan[this.id].borrower
test "own fines" {
  given loan[1] = { borrower: "ann" }
  given fine[1] = { days: 2 }
  then "ann" reads fine[1]
}
"""


def below_level_3(bench):
    for name in "mandates", "documents", "care-office":
        bench.run("contract", "deploy", f"{RELEASED}/{name}.rules")
    deploy = "contract", "deploy", f"{RELEASED}/care.rules"
    check("concordat upgrade raise" in bench.run(*deploy, code=1).stderr,
          "level 2 takes no contract with a read policy")
    bench.run(*deploy, "--no-policy")
    done = bench.run("proposal", "new", "policy", "care.pgb", f"{RELEASED}/care.access", code=1)
    check("needs feature level 3" in done.stderr, "nor a policy alone")


def vote_for_deployed_contract(bench):
    later = f"{CONTRACTS}/released/0.3/care.access"
    done = bench.run("proposal", "new", "policy", "care.pgb", later, code=1)
    check("but care.pgb is at version 2" in done.stderr, "the version must match")
    done = bench.run("proposal", "new", "policy", "care.pgb", f"{RELEASED}/care.access",
                     *key(bench, "ville"))
    check("sensitive data" in done.stderr and "the officers of" in done.stderr,
          "without strict reads, a warning names the readers of sensitive data")
    remedy = done.stderr.split("`")[1].split()[1:]
    shown = bench.run("proposal", "show", "1", "--lang", "nl").stdout
    check("gelezen door: filing[this.id].caregiver" in shown and "define funds(" in shown,
          "voters see rules and definitions")
    bench.run("contract", "get", "care.pgb", "--policy", code=1)
    bench.run("proposal", "vote", "1", "yes", *key(bench, "social"))
    check(bench.run("contract", "get", "care.pgb", "--policy").stdout
          == bench.run("proposal", "show", "1", "--policy").stdout
          == (RELEASED / "care.access").read_text(encoding="utf-8"), "the voted policy is stored")
    rights = bench.run("contract", "show", "care.pgb", "--rights", profile=bench.role("enedis"))
    check("looks up: registry.mandates/latest" in rights.stdout, "any client sees the lookups")
    bench.run(*remedy)
    check(not bench.run("contract", "set-policy", "care.pgb", f"{RELEASED}/care.access").stderr,
          "the command in the warning ends it")


def own_contract(bench):
    rules = write(bench, "library.rules", LIBRARY)
    uses = "version 1\nuses latest [id: int] {} from "
    for old, new, message in (("this.id", "this.no", "library.access:2:"),
                              ('then "ann"', 'then "bob"', "bob does not read fine[1]"),
                              ("version 1", uses + "registry.mandates", "does not match")):
        path = write(bench, "library.access", POLICY.replace(old, new))
        named = ("--policy", path) if "uses" in new else ()
        check(message in bench.run("contract", "deploy", rules, *named, code=1).stderr,
              f"a faulty policy stops the deployment: {message}")
    check("until it does" in bench.run("contract", "deploy", rules, "--dry-run").stderr,
          "a policy that is only taken along does not force an upgrade of what it imports")
    write(bench, "library.access", POLICY.replace("version 1", uses + "town.later"))
    check("which is not deployed" in bench.run("contract", "deploy", rules, "--dry-run").stderr,
          "an import that is not deployed yet is a warning")
    write(bench, "library.access", POLICY, encoding="utf-8-sig", newline="\r\n")
    bench.run("proposal", "new", "contract", rules)
    equal(bench.json("contract", "get", "town.library")["policy"], POLICY,
          "a policy saved on Windows is stored like a clean one")
    check("Borrowers read their fines" in bench.run("proposal", "show", "3").stdout,
          "a contract proposal shows its policy")
    bench.run("proposal", "new", "action", "policy_set", "--arg", "contract=town.library",
              "--arg", "version=1", "--arg", "policy=nonsense", *key(bench, "ville"))
    check("is invalid" in bench.run("proposal", "show", "4", "--lang", "en").stdout,
          "voters are warned of a policy that bypassed the check")
    write(bench, "library.rules", LIBRARY.replace("1 effective 2020-01-01",
                                                  "2 effective 2020-01-01 replaces 1"))
    Path(bench.folder, "library.access").unlink()
    bench.run("proposal", "new", "contract", rules)
    equal(bench.json("contract", "get", "town.library")["policy"],
          POLICY.replace("version 1", "version 2"), "a version without a policy keeps the last one")
    bench.raise_to_current()
    closed = write(bench, "closed.access", 'access 3 for version 2\nsecret "no" on table loan\n')
    bench.run("contract", "set-policy", "town.library", closed)
    third = LIBRARY.replace("1 effective 2020-01-01", "3 effective 2020-01-01 replaces 2")
    write(bench, "library.rules", third)
    bench.run("proposal", "new", "action", "contract_deploy", "--arg", f"text={third}",
              *key(bench, "ville"))
    check("removes inferred" in bench.run("proposal", "show", "6", "--lang", "en").stdout,
          "voters see the policy that a raw deployment keeps")
    opened = write(bench, "open.access", "access 1 for version 3\n")
    said = bench.run("proposal", "new", "contract", rules, "--policy", opened, *key(bench, "ville"))
    for text in said.stderr, bench.run("proposal", "show", "7", "--lang", "en").stdout:
        check("readers that version 3 may add" in text and "table loan" in text,
              "proposer and voters learn what an explicit policy opens")


def founding(bench):
    spec = json.loads(Path(bench.lab.path("genesis.json")).read_text(encoding="utf-8"))
    spec["contracts"] = [shutil.copy(CONTRACTS / "transfer.rules", bench.folder)]
    write(bench, "transfer.access", POLICY)
    create = ("genesis", "new", "--from", write(bench, "lab/other.json", json.dumps(spec)),
              "--out", f"{bench.folder}/other.genesis")
    check("has no table 'fine'" in bench.run(*create, code=2).stderr,
          "a faulty policy stops a genesis")


def main(bench, _options):
    bench.up()
    below_level_3(bench)
    bench.raise_level()
    vote_for_deployed_contract(bench)
    own_contract(bench)
    founding(bench)


if __name__ == "__main__":
    harness.main(main, level=2)
