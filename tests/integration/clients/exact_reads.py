"""A read policy's `only` removes inferred rights from feature level 4, on every way of reading."""
import json

import harness
from contract_versions import register, write
from harness import check, equal

RULES = """rules 1
contract fund version 1 effective 2020-01-01
measure EUR to 0.01
party north = "north"
party south = "south"
table award [id: int] { client: party, by_north: bool }
table notice [id: int] { days: int }
account pool: EUR overdraft unlimited
account left [id: int]: EUR
on grant(id: int, client: party) signed by anyone as who dated day(now, "UTC") {
  clause 1 "A funder grants a budget"
  require who == north || who == south else "not a funder"
  set award[id] = { client: client, by_north: who == north }
  transfer 5 EUR from pool to left[id]
}
on announce(id: int) signed by north dated day(now, "UTC") { set notice[id] = { days: 1 } }
"""
POLICY = """access 1 for version 1
allow "The pool is public" on account pool to everybody
allow "Funders read their own budgets" on table award, account left
  to award[this.id].by_north ? north : south
"""
EXACT = """access 2 for version 1
allow "Funders read their own budgets" on table award, account left
  to award[this.id].by_north ? north : south
only "Funders do not read each other's budgets" on table award, account left, pool
"""


class Fund:
    def __init__(self, bench):
        self.bench = bench
        self.profiles = {party: register(bench, party) for party in ("north", "south", "ann")}

    def run(self, party, *arguments, **options):
        return self.bench.run(*arguments, profile=self.profiles[party], **options)

    def submit(self, party, event, *arguments):
        done = self.run(party, "submit", "fund", event, *arguments, "--as", party, "--json")
        return json.loads(done.stdout)["outcomes"][0]["position"]

    def set_policy(self, text):
        """Without the checks of `proposal new policy`."""
        self.bench.run("proposal", "new", "action", "policy_set", "--arg=contract=fund",
                       "--arg=version=1", f"--arg=policy={text}")

    def leaks(self, party, position):
        """The ways in which a party learns of south's budget for ann."""
        reads = {"rows": ("row", "list", "fund", "award"),
                 "balance": ("account", "show", "fund/left[2]"),
                 "statement": ("statement", "show", "fund/left[2]"),
                 "pool": ("statement", "show", "fund/pool"),
                 "watch": ("ledger", "watch", "--contract", "fund"),
                 "explain": ("request", "explain", str(position))}
        found = set()
        for name, words in reads.items():
            done = self.run(party, *words, "--json", code=(0, 1))
            if done.returncode == 0 and (name not in ("rows", "watch") or '"ann"' in done.stdout):
                found.add(name)
        return found


def main(bench, _options):
    bench.up()
    fund = Fund(bench)
    template = write(bench, "fund.rules", RULES)
    write(bench, "fund.access", POLICY)
    bench.run("contract", "deploy", template)
    fund.submit("north", "announce", "--arg=id=1")
    own = fund.submit("north", "grant", "--arg=id=1", "--arg=client=bob")
    other = fund.submit("south", "grant", "--arg=id=2", "--arg=client=ann")
    everything = {"rows", "balance", "statement", "pool", "watch", "explain"}
    exact = write(bench, "exact.access", EXACT)
    check("upgrade raise" in bench.run("contract", "set-policy", "fund", exact, code=1).stderr,
          "such a policy is refused at level 3")
    fund.set_policy("access 2 for version 1\n" + EXACT.splitlines()[-1])
    equal(fund.leaks("north", other), everything, "level 3 ignores `only`, as release 0.3 does")

    bench.raise_level()
    equal(fund.leaks("north", other), set(), "level 4 enforces the stored policy")
    bench.run("proposal", "new", "policy", "fund", exact)
    shown = bench.run("proposal", "show", "2", "--lang", "en").stdout
    check("north no longer reads all of these" in shown and "events: grant" in shown
          and "data: table award, account pool, account left" in shown, "voters see the loss")
    equal([one["sees"] for one in bench.json("contract", "show", "fund")["rights"]],
          [["notice"], []], "and so does `contract show`")
    equal(fund.leaks("north", other), set(), "north reads nothing of south's budget")
    equal(fund.leaks("south", other), everything - {"pool"}, "south reads all of it")
    check("ann" in fund.run("ann", "row", "list", "fund", "award").stdout,
          "the row's party still reads")
    check("bob" in fund.run("north", "request", "explain", str(own), "--json").stdout,
          "a funder's own decision is explained")

    fund.set_policy("access 2 for version 1 only")
    check("lose all inferred rights" in bench.run("proposal", "show", "3", "--lang", "en").stdout,
          "voters are warned of a policy that does not compile")
    equal(fund.leaks("north", other), set(), "which opens nothing")
    fund.run("north", "row", "list", "fund", "notice", code=1)
    fund.set_policy(POLICY)
    equal(fund.leaks("north", other), everything, "a vote restores the inferred rights")


if __name__ == "__main__":
    harness.main(main, level=3)
