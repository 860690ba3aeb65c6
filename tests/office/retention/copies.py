"""The programs that keep data beside the nodes: gateway, mail service and SQL mirrors."""
import contextlib
import json
import os
import socket
import subprocess
import sys
from unittest import mock

import harness
import python_package
from gateways import Gateway
from retention.cast import CARE, CITY, ENERGY, LIST_OWNERS, MANAGER
from story import Failure
from town import BUILD


def run_library(*words):
    done = subprocess.run([sys.executable, "-B", "-m", "concordat", *words], text=True,
                          capture_output=True,
                          env={**os.environ, "PYTHONPATH": python_package.installed(BUILD)})
    if done.returncode:
        raise Failure(f"`{words[0]}` exits with {done.returncode}", done.stdout + done.stderr)


def mirror(role, database, contracts, *options):
    database.parent.mkdir(exist_ok=True)
    run_library("mirror", database, "--profile", role.home / "profile.json", *options,
                *(f"--contract={contract}" for contract in contracts))


def follow_as_funder(office):
    """The city reads a claim only while its budget exists, so the deletion is hidden from it."""
    mirror(office.role(CITY), office.town.folder / "mirror" / "funder.db", [CARE], "--partial")


class Relay:
    """Refuses those who come and go, so that their documents wait in the outbox for the post."""

    def __init__(self):
        self.refused = []
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]

    async def handle_RCPT(self, _server, _session, envelope, address, _options):
        if address.startswith("zq"):
            self.refused.append(address)
            return "550 5.1.1 unknown"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    @contextlib.contextmanager
    def running(self):
        from aiosmtpd.controller import Controller
        server = Controller(self, hostname="127.0.0.1", port=self.port, server_hostname="relay",
                            ready_timeout=60)
        server.start()
        try:
            yield self
        finally:
            server.stop()


def send_mail(office, contract):
    """Runs the list owner's mail service once, and returns the addresses that were refused."""
    owner = office.role(LIST_OWNERS[contract])
    outbox = office.town.folder / "outbox" / contract
    outbox.mkdir(parents=True, exist_ok=True)
    with Relay().running() as relay:
        (owner.home / "mail.yaml").write_text(json.dumps({
            "relay": {"host": "127.0.0.1", "port": relay.port, "tls": "none"},
            "from": "office@town.example", "name": "Town", "gateway": "https://town.example",
            "profile": "profile.json", "contracts": [contract], "directory": "directory",
            "delivered": f"{harness.ROOT}/contracts", "state": str(outbox)}))
        run_library("mail", owner.home / "mail.yaml", "--once")
    return relay.refused


def job_program(town):
    """A job inherits no variables, so this gives it the town's calendar."""
    path, offset = town.folder / "desk", int((town.folder / "clock").read_text())
    offset += int(os.environ.get("CLOCK_OFFSET", "0"))  # the date of the run
    path.write_text(f"#!/bin/sh\nexec env CLOCK_OFFSET={offset} LD_PRELOAD="
                    f"{os.environ['LD_PRELOAD']} {town.bench.cli} \"$@\"\n")
    path.chmod(0o755)
    return str(path)


def use_gateway(office, member):
    """The community's gateway, whose directory is the manager's, reads a member's rows and name,
    and prints this year's bills."""
    town, home = office.town, office.role(MANAGER).home
    profile = json.loads((home / "profile.json").read_text())
    [node] = (node for node in profile["nodes"] if node["name"] == "energie")
    node.update(institution="energie", gateway="http://localhost")  # only shown to browsers
    (home / "gateway.json").write_text(json.dumps(profile))
    jobs = town.folder / "gateway-jobs"
    jobs.mkdir(exist_ok=True)
    # A job may read the library path, which then has the command and the clock.
    with mock.patch.dict(os.environ, TMPDIR=str(jobs), LD_LIBRARY_PATH=BUILD), Gateway(
            town.bench, "energie", tokens={"desk": str(home / "tls" / "client")}, pages="none",
            profile=str(home / "gateway.json"), desk=job_program(town), log_level="info",
            directory=str(home / "directory")) as gateway:
        def job(name, **options):
            answer = gateway.ask("POST", f"/desk/{name}",
                                 {"content-type": "application/json", **gateway.bearer("desk")},
                                 json.dumps({"options": {"contract": ENERGY, **options}})).json()
            if answer.get("exit") != 0:
                raise Failure(f"the job {name} succeeds", answer, town.today)
            return answer

        rows = gateway.call("Query/Rows", {"contract": ENERGY, "place": f"member[{member}]"},
                            gateway.bearer("desk"))
        harness.equal(rows.status, 200, "the gateway passes on a member's row")
        harness.check(f"Name {member}" in job("directory-names", party=member)["output"],
                      "it knows her name")
        harness.check(job("bills", month=f"{town.today.year}-02")["files"], "it prints the bills")
