"""Part of tests/compat/make: the records and the state that came with feature level 5."""
import os
import re
import time

import harness

PAGED = "forms.paged"
HOUR = 3600


def time_in(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))


def run_brakes(writer, govern):
    """A pause, cancelled timers, and a grace period that goes on in later builds."""
    def office(action, **given):
        return writer.send([(PAGED, action, given, None)], ["office.example"])

    print(*(office("note", who=who, no=no, due=time_in(HOUR))
            for no, who in enumerate(("ann", "bob", "lea"))), office("count", after="bob"),
          govern("contract_resume", contract=PAGED), govern("contract_pause", contract="no.such"),
          govern("contract_pause", contract=PAGED), govern("contract_pause", contract=PAGED),
          govern("timer_cancel", contract=PAGED, event="nothing"),
          govern("timer_cancel", contract=PAGED, event="drop"), sep="\n")
    time.sleep(2)
    deadline = time_in(0)
    print(govern("contract_resume", contract=PAGED, grace=-1),
          govern("contract_resume", contract=PAGED, grace=24 * HOUR), sep="\n")
    time.sleep(2)  # it refuses requests until the resume has reached all its timers
    print(office("late", until=deadline))


def run_chain(bench):
    """Two proposals of which one follows the other, and votes that name their content."""
    def key(name):
        return f"--key={name}={bench.lab.path(name, 'keys', 'governance.key')}"

    def propose(name, *options):
        with open(os.path.join(bench.folder, "chained.rules"), "w", encoding="utf-8") as f:
            f.write(f"rules 1 contract forms.{name} version 1 effective 2026-01-01\n")
        return str(bench.json("proposal", "new", "contract", f.name, key("energie"),
                              *options)["proposal"]["number"])

    def vote(number, digest_of, code):
        digest = re.search(r"--digest (\w+)", bench.run("proposal", "show", digest_of).stdout)[1]
        bench.run("proposal", "vote", number, "yes", "--digest", digest, key("ville"), code=code)

    first = propose("ahead")
    second = propose("behind", "--after", first)
    vote(second, first, 1)
    vote(second, second, 0)
    vote(first, first, 0)


def run(bench, writer):
    """A page of a secret table, pauses, and a chain of proposals."""
    def govern(action, **given):
        return writer.send([("ledger", action, given, None)], ["ville", "energie"],
                           behalf="ledger.ville")

    with open(os.path.join(harness.ROOT, "tests/compat/paged.rules"), encoding="utf-8") as f:
        print(govern("contract_deploy", text=("text", f.read()), policy=(
            "text", 'access 3 for version 1\nsecret "Who is suspected" on table suspect\n')))
    run_brakes(writer, govern)
    run_chain(bench)
