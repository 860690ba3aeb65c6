"""An authority and a certificate come to their end: at each step the alarm is a new one, once.

The clock of all nodes goes ahead from step to step (tests/faulty/clock.c).
"""
import os
import signal
import sys
import time
import urllib.request

import harness
import wall_clock
from harness import check, equal, note, wait_for

sys.path.insert(0, os.path.join(harness.ROOT, "docs", "man"))
import tables  # noqa: E402  it reads the steps

DAYS = 200  # from now until both have ended
AUTHORITY, CERTIFICATE = "authority-expiring", "certificate-expiring"


def renew(bench, node, institution_dir, *options):
    bench.run("node", "keygen", node, "--institution-dir", institution_dir, "--dir",
              bench.lab.path(node, "node"), "--renew", *options)
    os.kill(bench.lab.pid(node), signal.SIGHUP)


def short_authority(bench, days):
    """The only authority of energie ends in so many days."""
    keys, made = bench.lab.path("energie", "keys"), bench.lab.path("energie", "short")
    bench.run("ca", "keygen", "--institution-dir", keys, "--dir", made, "--days", str(days))
    bench.run("ca", "add", os.path.join(made, "ca.crt"), "--as", "energie")
    renew(bench, "energie", made)
    bench.run("ca", "revoke", os.path.join(keys, "ca.crt"), "--as", "energie")


def asked(bench):
    """Exit code, and the two alarms by their names, as one node that goes on knows them."""
    code, facts = bench.status("ville")
    return code, {a["code"]: a for a in (facts or {}).get("alarms", [])
                  if a["code"] in (AUTHORITY, CERTIFICATE)}


def wait(bench, codes, words, what):
    """Until there are these alarms and no other of the two, and each says that."""
    def expected(status):
        _, alarms = status
        return set(alarms) == set(codes) and all(words in a["text"] for a in alarms.values())
    code, alarms = wait_for(lambda: asked(bench), what, expected, 30)
    note(f"{what}: {'; '.join(a['text'] for a in alarms.values()) or 'no alarm'}")
    return code, alarms


def steps_shown(bench):
    address = bench.lab.node("ville")["metrics"]
    with urllib.request.urlopen(f"http://{address}/metrics", timeout=10) as reply:
        lines = reply.read().decode().splitlines()
    return {line.partition('alarm="')[2].partition('"')[0]: float(line.rpartition(" ")[2])
            for line in lines if line.startswith("concordat_alarm_step_days{")}


def live(bench, clock):
    """From the second step on: at the first there was the certificate alone."""
    since = {}
    steps = tables.expiry_steps()
    for days, _ in steps[1:]:
        clock.go(DAYS - days + 1)
        left = "has ended" if days == 0 else f"has {days - 2} days left"
        _, alarms = wait(bench, {AUTHORITY, CERTIFICATE}, left, f"the step of {days} days")
        check(all(a["since"] > since.get(c, "") for c, a in alarms.items()), "they are new alarms")
        equal(set(steps_shown(bench).values()), {days}, "monitors see the step")
        since = {c: a["since"] for c, a in alarms.items()}
    log = bench.log("ville")
    check(log.count("alarm: the certificate of social ") == len(steps) and
          log.count("alarm: the authority of energie ") == len(steps),
          f"the log has each of them {len(steps)} times")
    return alarms


def mend(bench, alarms):
    """As the alarms say, with the folders of the lab. Clients of ville enter it for energie."""
    check("`concordat ca add keys/energie-next/ca.crt --as energie`" in
          alarms[AUTHORITY]["remedy"], f"what mends it: {alarms[AUTHORITY]['remedy']}")
    check("`concordat node keygen social --institution-dir keys/social --dir node --renew`" in
          alarms[CERTIFICATE]["remedy"], f"and: {alarms[CERTIFICATE]['remedy']}")
    made = bench.lab.path("energie", "next")
    bench.run("ca", "keygen", "--institution-dir", bench.lab.path("energie", "short"),
              "--dir", made)
    bench.run("ca", "add", os.path.join(made, "ca.crt"), "--as", "energie")
    renew(bench, "energie", made)
    renew(bench, "social", bench.lab.path("social", "keys"))
    wait(bench, (), "", "what was mended is over")


def main(bench, args):
    """Two hundred days of a ledger in a few seconds."""
    del args
    clock = wall_clock.Clock(bench.build, bench.folder)
    bench.up(3, options=["--metrics"])
    renew(bench, "social", bench.lab.path("social", "keys"), "--days", str(DAYS))
    bench.wait_log("social", "certificate reloaded")
    wait(bench, (), "", "two hundred days before")
    first = tables.expiry_steps()[0][0]
    clock.go(DAYS - first + 1)
    code, _ = wait(bench, {CERTIFICATE}, f"has {first - 2} days left", "the first step")
    deadline = time.time() + 90  # the jump can raise a clock alarm, until the next samples
    while code != 0 and time.time() < deadline:
        time.sleep(0.5)
        code, _ = asked(bench)
    check(code == 0, "a certificate that holds for months leaves the ledger well")
    short_authority(bench, first - 1)
    code, _ = wait(bench, {AUTHORITY, CERTIFICATE}, f"has {first - 2} days left", "an authority")
    check(code == 1, "an authority that ends asks for an operator")
    mend(bench, live(bench, clock))


if __name__ == "__main__":
    harness.main(main)
