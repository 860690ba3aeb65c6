"""A node under a real systemd, with the unit that is delivered: systemd-nspawn boots a machine in
a folder, which has this machine's /usr and network. Its keys come as the systemd guide shows."""
import os
import re
import shutil
import time
import uuid

import harness
from harness import Skip, check, equal
from systemd_machine import UNIT, Machine

# What the test cannot wait for: the unit says 30 s, 5 s and 90 s.
HASTE = "[Service]\nWatchdogSec=6\nRestartSec=1\n"
START_S = 2


def example(language):
    """The example of keys that systemd hands over, as the page for operators has it."""
    with open(os.path.join(harness.ROOT, "docs/how-to/operate/systemd.md"), encoding="utf-8") as f:
        section = f.read().partition("## Protect keys with LoadCredential")[2]
    return re.search(rf"```{language}\n(.*?)```", section, re.S).group(1)


def install(bench, machine, name):
    """What the package and its operator put there."""
    programs = os.path.join(machine.folder, "usr")
    os.makedirs(os.path.join(programs, "bin"))
    shutil.copy(bench.lab.facts["concordatd"], os.path.join(programs, "bin"))
    machine.furnish()
    unit = f"etc/systemd/system/{UNIT}.service"
    machine.copy(os.path.join(harness.ROOT, "deploy", "systemd", UNIT + ".service"), unit)
    machine.write(unit + ".d/keys.conf", example("ini"))
    machine.write(unit + ".d/test.conf", HASTE)
    machine.write(unit + ".d/start.conf", f"[Service]\nTimeoutStartSec={START_S}\n")
    for file in ("genesis.bin", "genesis.sig"):
        machine.copy(bench.lab.path(file), "etc/concordat/" + file)
    machine.copy(bench.lab.path(name, "node", "node.crt"), "etc/concordat/node.crt")
    for key in ("node.key", "head.key"):
        machine.copy(bench.lab.path(name, "node", key), "etc/concordat/keys/" + key, 0o600)
    with open(bench.lab.path(name, "node.yaml"), encoding="utf-8") as f:
        kept = [line for line in f if re.match("institution|node|listen|election|heartbeat", line)]
    machine.write("etc/concordat/node.yaml", "".join(kept) + example("yaml") +
                  "data: /var/lib/concordat\n"
                  "genesis: genesis.bin\ngenesis_signatures: genesis.sig\n")
    return programs


def starts(bench, machine, others):
    """A founder waits for longer than a start may take; systemd hears why."""
    machine.run("systemctl", "start", "--no-block", UNIT)
    deadline = time.time() + 20
    while "waits for other nodes" not in machine.show("StatusText") and time.time() < deadline:
        time.sleep(0.1)
    time.sleep(2 * START_S)
    equal(machine.show("ActiveState"), "activating", f"after twice the {START_S} s of a start it "
          f"still may: {machine.show('StatusText')}")
    for name in others:
        bench.start(name)
    done = machine.run("systemctl", "start", UNIT)
    check(done.returncode == 0, "`systemctl start` returns once it serves")
    equal(machine.show("NRestarts"), "0", f"without a second try: {machine.show('StatusText')}")
    os.unlink(machine.path(f"etc/systemd/system/{UNIT}.service.d/start.conf"))
    machine.run("systemctl", "daemon-reload")


def works(machine):
    """What the unit forbids is nothing that a node needs. The others have names, not addresses."""
    pid = machine.show("MainPID")
    status = machine.run("cat", f"/proc/{pid}/status").stdout
    check(re.search(r"^VmLck:\s+[1-9]", status, re.M), "its keys are kept out of swap")
    threads = machine.run("ps", "-L", "-o", "ni=,comm=", "-p", pid).stdout
    check(re.search(r"^ *[1-9]\d* rocksdb:low", threads, re.M), "merging gives way to the loop")
    exposure = machine.run("systemd-analyze", "security", UNIT).stdout.strip().splitlines()[-1]
    check(float(re.search(r": ([\d.]+) ", exposure).group(1)) < 2, exposure)


def reloads(bench, machine, name):
    """systemctl says whether the node took the new certificate."""
    folder = os.path.join(bench.folder, "renewed")
    shutil.copytree(bench.lab.path(name, "node"), folder)
    host = ["--institution-dir", bench.lab.path(name, "keys"), "--host", "127.0.0.1"]
    bench.run("node", "keygen", name, "--dir", folder, "--days", "20", "--renew", *host)
    machine.copy(os.path.join(folder, "node.crt"), "etc/concordat/node.crt")
    done = machine.run("systemctl", "reload", UNIT)
    check(done.returncode == 0, f"a renewed certificate is taken{done.stderr}")
    bench.wait_alarm(name, "certificate-expiring")
    other = os.path.join(bench.folder, "other")
    bench.run("node", "keygen", name, "--dir", other, *host)
    machine.copy(os.path.join(other, "node.crt"), "etc/concordat/node.crt")
    done = machine.run("systemctl", "reload", UNIT)
    check(done.returncode != 0, f"another key's is not: {done.stderr.splitlines()[0]}")
    check("is not this node's in the ledger" in machine.journal("--priority", "err"),
          "the journal has the reason, as an error")
    equal(machine.show("ActiveState"), "active", "the node goes on with the old one")
    machine.copy(os.path.join(folder, "node.crt"), "etc/concordat/node.crt")


def hangs(machine):
    """A node that does not move is started again."""
    machine.run("systemctl", "kill", "--signal=STOP", "--kill-whom=main", UNIT)
    machine.wait("NRestarts", "1")
    machine.wait("ActiveState", "active")
    check("Watchdog timeout" in machine.journal(), "the watchdog started it again")


def leaves(bench, machine, name):
    """A node that was removed stays down."""
    bench.run("node", "remove", name, "--node", bench.nodes[1])
    machine.wait("ActiveState", "failed")
    time.sleep(2)
    equal(machine.show("ActiveState"), "failed", "a removed node is not started again")
    equal(machine.show("ExecMainStatus"), "3", f"exit code 3: {machine.show('StatusText')}")


def main(bench, _args):
    """Start, ready, reload, watchdog, removed: under systemd."""
    if os.geteuid() != 0 or not shutil.which("systemd-nspawn"):
        raise Skip("a machine in a folder needs root and systemd-nspawn (systemd-container)")
    hosts = ["127.0.0.1", "localhost", "localhost", "localhost"]
    bench.up(4, options=["--no-start", *[f"--host={host}" for host in hosts]])
    name, *others = bench.nodes
    machine = Machine(os.path.join(bench.folder, "machine-" + uuid.uuid4().hex[:8]))
    try:
        machine.boot(f"--overlay-ro=/usr:{install(bench, machine, name)}:/usr")
        starts(bench, machine, others)
        works(machine)
        reloads(bench, machine, name)
        hangs(machine)
        leaves(bench, machine, name)
    finally:
        machine.end()


if __name__ == "__main__":
    harness.main(main)
