"""A person's dry run shows no balance or timer of others, and is in their access logs."""
import json
import os
import time

import harness
from harness import check, equal
from person_home import Home
from persons_town import Reader, Town

HERE = os.path.dirname(os.path.abspath(__file__))
KITTY = "club.kitty"


def main(bench, _args):
    """Dry runs by a person who has only her own key."""
    bench.up(3)
    town = Town(bench)
    bench.run("contract", "deploy", os.path.join(HERE, "dry_runs.rules"))
    town.enter("kitchen", KITTY, "fill", {"who": "lea", "no": 1, "amount": 37},
               {"who": "eva", "no": 2, "amount": 41}, {"who": "tom", "no": 3, "amount": 500})
    lea, eva = Home(town, "lea"), Home(town, "eva")
    tom = Reader(town, "ville").open("tom")
    logged = [("ville", "person/tom", "simulation")]

    def dry_run(action, args, **options):
        body = town.body("tom", KITTY, action, args).SerializeToString()
        return tom.start("Contracts/Simulate", body=body, **options).events

    own, = dry_run("collect", {"debtor": "tom", "amount": 501})
    check(own.outcome.text == "purse[tom] would fall below its limit",
          "a rejection names his own account, and no balance")
    later = dry_run("collect", {"debtor": "tom", "amount": 1}, now_ns=time.time_ns() + 7200 * 10**9)
    check([e.timer for e in later] == [True, False] and "purse[lea]" not in str(later),
          "of the timers that would fire first he sees only his own")
    check(lea.looks() == eva.looks() == Home(town, "tom").looks() == [],
          "a dry run on his own data is in no access log")

    outbid, = dry_run("outbid", {"no": 1, "amount": 30})
    check(outbid.outcome.text == "too low" and (lea.looks(), eva.looks()) == (logged, []),
          "a rejected dry run is logged for the owner of the row that it read")

    other, = dry_run("collect", {"debtor": "eva", "amount": 50})
    check(other.outcome.clause == "0.4" and "9.00" not in str(other) and
          json.loads(other.outcome_json)["why"] == other.outcome.text,
          f"a rejection hides another's balance: {other.outcome.text}")
    equal(eva.looks(), logged, "and is logged for the owner of the account")
    placeholders(town)


def placeholders(town: Town) -> None:
    def refusal(*options: str) -> str:
        return str(town.bench.run("submit", KITTY, "cook", "--arg", "count=5", "--as",
                                  "pmo.roquefort", *options, code=1).stdout)

    check("clause 5: more than 4 portions" in refusal(), "a refusal shows the term's value")
    check("more than 4 portions" in refusal("--dry-run"), "and so does a dry run")
    equal(json.loads(refusal("--json"))["outcomes"][0]["why"], "more than {portions} portions",
          "the record has the reason as it is written")


if __name__ == "__main__":
    harness.main(main)
