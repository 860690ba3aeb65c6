"""The gateway under a real systemd, with the unit that is delivered: what it forbids is nothing
that the desk needs. The registrar is made as docs/how-to/operate/gateway.md shows."""
import json
import os
import re
import shutil
import uuid
from typing import Any

import harness
from gateways import Gateway
from harness import Skip, check, wait_for
from persons_town import Town
from systemd_machine import ACCOUNTS, Machine

from gateway_rights import Caller  # after the town, which skips where gRPC is missing

UNIT = "concordat-gateway"
ETC = "etc/concordat-gateway/"


def install(town: Town, machine: Any) -> str:
    """What the packages and their operator put there."""
    bench, lab = town.bench, town.bench.lab
    programs = os.path.join(machine.folder, "usr")
    os.makedirs(os.path.join(programs, "bin"))
    for name in ("concordat", UNIT):
        shutil.copy(lab.facts[name], os.path.join(programs, "bin"))
    machine.furnish()
    for name in ("passwd", "group"):
        machine.write("etc/" + name, ACCOUNTS[name].replace("concordat", UNIT))
    machine.copy(os.path.join(harness.ROOT, "deploy", "systemd", UNIT + ".service"),
                 f"etc/systemd/system/{UNIT}.service")
    etc = machine.path(ETC)
    public = {name: town.profile[name] for name in ("origin", "ledger_id", "nodes")}
    public["ca"] = [name + ".crt" for name in bench.nodes]
    for name in bench.nodes:
        machine.copy(lab.path(name, "keys", "ca.crt"), f"{ETC}{name}.crt")
    bench.run("key", "new", "ledger.ville.desk", "--out", etc + "desk.key")
    bench.run("party", "add", "ledger.ville.desk", "--key", etc + "desk.key.pub", "--as", "ville")
    bench.run("certificate", "new", "registrar", "--institution-dir", lab.path("ville", "keys"),
              "--dir", etc)
    machine.write(ETC + "profile.json", json.dumps(public))
    machine.write(ETC + "registrar.json", json.dumps({
        **public, "cert": "client.crt", "key": "client.key",
        "officers": {"ville.desk": "desk.key"}}))
    machine.write(ETC + "gateway.yaml", f"""node_address: {town.addresses["ville"]}
institution: ville
node: ville
authority: ville.crt
listen: 127.0.0.1:0
desk: /usr/bin/concordat
profile: profile.json
registrar: registrar.json
""")
    for name in os.listdir(etc):
        os.chown(etc + name, 0, 900)
        os.chmod(etc + name, 0o440)
    return programs


def main(bench: Any, _: Any) -> None:
    """A job of the desk under systemd."""
    if os.geteuid() != 0 or not shutil.which("systemd-nspawn"):
        raise Skip("a machine in a folder needs root and systemd-nspawn (systemd-container)")
    bench.up(3, options=["--gateways", "--no-pages"])
    town = Town(bench)
    machine = Machine(os.path.join(bench.folder, "machine-" + uuid.uuid4().hex[:8]))
    try:
        machine.boot(f"--overlay-ro=/usr:{install(town, machine)}:/usr")
        done = machine.run("systemctl", "start", UNIT)
        journal = ("journalctl", "--quiet", "--output=cat", "--unit", UNIT)
        check(done.returncode == 0, f"it starts{done.stderr and machine.run(*journal).stdout}")
        gateway = Gateway(bench)  # not started: the way to the machine's
        gateway.port = int(wait_for(lambda: re.search(
            r"listening on \S+:(\d+) ", machine.run(*journal).stdout), "it listens")[1])
        answer = gateway.ask(
            "POST", "/desk/party-export",
            {"content-type": "application/json", **Caller(town, gateway).open("lea").headers()},
            "{}")
        check(answer.json()["exit"] == 0 and "Landlock" not in machine.run(*journal).stdout,
              "the unit lets it confine a job")
    finally:
        machine.end()


if __name__ == "__main__":
    harness.main(main)
