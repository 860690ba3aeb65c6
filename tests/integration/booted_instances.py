#!/usr/bin/python3
"""The template units under a real systemd. Three nodes share one host, installed from the files of
`found finish` by the commands of docs/how-to/operate/systemd.md."""
import os
import re
import shutil
import urllib.request
import uuid
from pathlib import Path

import harness
from booted import Machine
from consortium import PARTY, Consortium, eventually, new_addresses
from harness import Skip, check, equal

NAMES = ["care", "backup", "gateway"]  # two of them also occur in the names of the plain units


def install(bench, machine):
    """What the packages put there."""
    programs = Path(machine.folder, "usr/bin")
    programs.mkdir(parents=True)
    for name in ("concordat", "concordatd", "concordat-gateway"):
        shutil.copy(harness.lab_module.binary(bench.build, name), programs)
    shutil.copy(Path(harness.ROOT, "deploy/concordat-directory-backup"), programs)
    machine.furnish()
    for unit in Path(bench.build, "deploy").glob("concordat-*@.*"):
        machine.copy(unit, f"etc/systemd/system/{unit.name}")
    return programs.parent


def shell(machine, commands):
    done = machine.run("sh", "-ec", commands.replace("sudo ", ""), timeout=120)
    assert done.returncode == 0, done.stderr + machine.run("journalctl", "-n", "30").stdout
    return done.stdout


def follow_guide(machine, ledger):
    page = Path(harness.ROOT, "docs/how-to/operate/systemd.md").read_text(encoding="utf-8")
    node, gateway = re.findall(r"```sh\n(.*?)```", page.partition("## Run several")[2], re.S)[:2]
    for name in NAMES:
        shutil.copytree(ledger.folder / name, machine.path(f"root/{name}/founding"))
        shell(machine, f"cd /root/{name}\n{node.replace('care', name)}")
    ledger.wait_healthy()
    equal(machine.run("setpriv", "--reuid=concordat-node-backup", "--regid=concordat-node-backup",
                      "--clear-groups", "cat", "/etc/concordat@care/node.key",
                      "/var/lib/concordat@care/identity").stderr.count("Permission denied"), 2,
          "three instances run, and one cannot read another's key or data")

    ledger.run("submit", "transfer.roquefort", "pay", "--as", PARTY, "--arg", "debtor=lea",
               "--arg", "creditor=tom", "--arg", "amount=1.00 EUR", "--node", "care",
               profile=ledger.institutions[0].profile)
    shell(machine, "systemctl is-active concordat-backup@care.timer\n"
                   "systemctl start concordat-backup@care")
    listed = shell(machine, "concordat backup list /var/lib/concordat-backup@care"
                            " --proved-within 1")
    check(listed, "the backup unit takes and verifies a backup without further setup")

    address = new_addresses()[0]
    shell(machine, f"cd /root/care; sed -i s/127.0.0.1:7180/{address}/"
                   f" founding/gateway/gateway.yaml\n{gateway}")
    equal(eventually(lambda: health(address)), 200, "the gateway reaches its node")


def back_up_directory(machine):
    """The guide's commands, for an instance and with a repository on this machine."""
    page = Path(harness.ROOT, "docs/how-to/operate/back-up-the-directory.md").read_text("utf-8")
    state = "/var/lib/concordat-gateway@care"
    page = page.replace("/concordat-gateway", "/concordat-gateway@care")
    page = page.replace(" concordat-gateway ", " concordat-gateway-care ")
    page = re.sub(r"(systemctl .* concordat-directory-backup)", r"\1@care", page)
    page = re.sub(r"rest:\S+", f"{state}/repository", page)
    configure, schedule, restore = re.findall(r"```sh\n(.*?)```", page, re.S)
    people = f"{state}/directory/sun/office.csv"
    shell(machine, f"cd /root; echo party,name > list\n"
                   f"install -D list {people}; chown -R concordat-gateway-care {state}\n"
                   f"{configure}{schedule}systemctl stop 'concordat-directory-backup@care.*'\n"
                   f"rm -r {state}/directory\n{restore}")
    equal(shell(machine, f"stat -c %U {people}; cat {people}"),
          "concordat-gateway-care\nparty,name\n", "a lost directory is restored from its backup")


def health(address):
    try:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{address}/health", timeout=10) as answer:
            return answer.status
    except OSError as error:
        raise AssertionError(error) from error


def main(bench, args):
    """Instances of the node, the backup and the gateway."""
    if os.geteuid() != 0 or not shutil.which("systemd-nspawn"):
        raise Skip("a machine in a folder needs root and systemd-nspawn (systemd-container)")
    ledger = Consortium(bench.build, Path(bench.folder, "ledger"))
    ledger.found(NAMES, args.level, lambda name: ["--data", f"/var/lib/concordat@{name}",
                                                  "--gateway", f"https://{name}.example"])
    machine = Machine(os.path.join(bench.folder, "machine-" + uuid.uuid4().hex[:8]))
    try:
        machine.boot(f"--overlay-ro=/usr:{install(bench, machine)}:/usr")
        follow_guide(machine, ledger)
        back_up_directory(machine)
    finally:
        machine.end()


if __name__ == "__main__":
    harness.main(main)
