#!/usr/bin/env python3
"""Status from any node: with all nodes, with one dead, with two of three dead, and back."""
import base64
import json
import os
import re
import socket
import subprocess
import time
import urllib.request
from pathlib import Path

import harness
from gateways import Gateway
from harness import check, equal, wait_for


def wait_code(bench, name, wanted, seconds=30):
    deadline = time.time() + seconds
    while time.time() < deadline:
        code, facts = bench.status(name)
        if code == wanted and facts:
            return facts
        time.sleep(0.2)
    raise AssertionError(f"status of {name}: exit {code} after {seconds} s, not {wanted}")


def roles(facts):
    return {n["name"]: n["role"] for n in facts["nodes"]}


def alarm_of(facts, code):
    return [a for a in facts["alarms"] if a["code"] == code][0]


def configure(bench, name, change):
    """Starts a node again with another configuration; returns the one that it had."""
    path = bench.lab.path(name, "node.yaml")
    with open(path, encoding="utf-8") as f:
        text = f.read()
    with open(path, "w", encoding="utf-8") as f:
        f.write(change(text))
    bench.kill(name, 15)
    bench.start(name)
    return text


def every_status_says_it(bench):
    """One node listens where nobody looks for it, and has a key that is not its own: only some
    nodes can see the one, and only it the other; the status of each says both."""
    wrong, other = bench.nodes[2], bench.nodes[0]

    def change(text):
        return (re.sub(r"(?m)^(listen_peer: .*:)\d+", r"\g<1>0", text) +
                f"head_key: {bench.lab.path(other, 'node', 'head.key')}\n")
    before = configure(bench, wrong, change)
    for name in bench.nodes:
        for code in ("link-one-way", "head-key-unknown"):
            alarm = alarm_of(bench.wait_alarm(name, code), code)
            check(alarm["node"] == wrong and "this node" not in alarm["remedy"],
                  f"{name}: {alarm['text']}: {alarm['remedy']}")
    check(bench.status(other)[1]["failures_survived"] == 0,
          "who cannot be reached is not counted on")
    configure(bench, wrong, lambda _: before)
    bench.wait_well()


def knows_the_others_at_once(bench):
    """A node that has just started and says that all are connected knows what they run: `upgrade
    raise` rests on it. A question may fall between a link and its first frame, but seldom."""
    name, starts, ignorant = bench.nodes[2], 5, 0
    for _ in range(starts):
        bench.kill(name, 15)
        bench.start(name)
        deadline, nodes = time.time() + 30, []
        while time.time() < deadline and not (nodes and all(n["connected"] for n in nodes)):
            nodes = (bench.status(name)[1] or {"nodes": []})["nodes"]
        ignorant += not (nodes and all(n["software_version"] for n in nodes))
        bench.wait_well()
    check(ignorant <= 2, f"just started, it knows all releases: {starts - ignorant} of {starts} times")


class Installation:
    """The command with a profile that names one gateway for ville."""

    def __init__(self, bench, url):
        self.bench = bench
        profile = json.loads(Path(bench.lab.profile).read_text())
        profile["nodes"][0] |= {"institution": "ville", "gateway": url}
        self.profile = Path(bench.lab.path("installation.json"))
        self.profile.write_text(json.dumps(profile))
        self.environment = os.environ | {"SSL_CERT_FILE": bench.lab.path("ville", "keys", "ca.crt")}

    def run(self, *options):
        return subprocess.run([self.bench.cli, "status", "--profile", self.profile, *options],
                              env=self.environment, capture_output=True, text=True)

    def finds(self, what, *codes):
        """A busy machine may miss the command's timeout."""
        found = wait_for(lambda: json.loads(self.run("--json").stdout)["installation"], what,
                         lambda it: [f["code"] for f in it["findings"]] == list(codes))
        harness.note(what)
        return found

    def exits(self, what, code, *options):
        wait_for(lambda: self.run(*options).returncode == code, what)
        harness.note(what)


def backups(bench):
    """The node with the backup is not the one that the command asks."""
    facts = wait_for(lambda: bench.json("status", code=(0, 1)), "the cluster is healthy",
                     lambda facts: facts["health"] == "good")
    equal(facts["installation"]["verdict"], "degraded", "without a backup, the verdict is not good")
    check("* backup-missing: " in bench.run("status", "--strict", code=1).stdout,
          "--strict exits with 1, and names the cause")
    equal(bench.status(bench.nodes[0])[1]["installation"], None, "--node asks only that node")
    name = bench.nodes[1]
    folder = bench.lab.path(name, "backups")
    bench.run("backup", "new", folder, "--config", bench.lab.path(name, "node.yaml"))
    bench.run("backup", "verify", folder)
    configure(bench, name, lambda text: text + "backups: backups\n")
    found = wait_for(lambda: bench.json("status", code=(0, 1, 2))["installation"],
                     "another node's backup makes it good", lambda it: it["verdict"] == "good")
    equal([backup["node"] for backup in found["backups"]], [name], "the backup is listed")


def directory_backup(it, directory):
    (directory / "solar").mkdir()
    it.finds("a directory with a list needs a backup", "directory-backup-missing")
    it.exits("the default exit code stays that of the cluster", 0)
    marker = directory / ".backup"
    marker.touch()
    os.utime(marker, (time.time() - 7200,) * 2)
    it.finds("a backup of two hours ago is overdue", "directory-backup-old")
    os.utime(marker, (time.time(),) * 2)
    (directory / ".damaged").touch()
    it.finds("a damaged backup is named", "directory-backup-damaged")
    (directory / ".damaged").unlink()


def mail(it, file, metrics):
    """mail_service.py checks that the service writes these members."""
    def report(alive_s, failing_s, **more):
        now = int(time.time())
        file.write_text(json.dumps({
            "alive": now - alive_s, "round_ended": now - alive_s, "interval_s": 60, "waiting": 3,
            "oldest_queued": now - 9000, "by_post": 1,
            "failing_since": failing_s and now - failing_s, **more}))

    def measured():
        with urllib.request.urlopen(f"http://{metrics}/metrics") as reply:
            return dict(re.findall(r"^concordat_gateway_mail_(\S+) (\d+)$", reply.read().decode(),
                                   re.M))
    report(0, None, warnings_by_post=1, warnings_failed=1)
    it.finds("a warning that was given up is named", "mail-warning-failed")
    report(1000, None)
    it.finds("a silent mail service has stopped", "mail-stopped")
    report(0, 4000)
    it.finds("mail that fails for over an hour is stuck", "mail-stuck")
    shown = measured()
    equal([shown[name] for name in ('problem{code="mail-stuck"}', 'problem{code="mail-stopped"}',
                                    "waiting", "by_post")], ["1", "0", "3", "1"],
          "the metrics say the same")
    check(9000 <= int(shown["oldest_age_seconds"]) < 9600, "with the oldest message's age")
    report(0, 600)
    it.finds("a short failure is no finding")
    check("3 waiting, the oldest for 2 h" in it.run().stdout, "the queue is shown")


def proof(bench, holder, signer, age_s=0):
    def openssl(*words, text=b""):
        done = subprocess.run(["openssl", *words], input=text, capture_output=True, check=True)
        return base64.b64encode(done.stdout).decode()
    seconds = int(time.time()) - age_s
    certificate = openssl("x509", "-in", bench.lab.path(holder, "client", "client.crt"),
                          "-outform", "der")
    signature = openssl("dgst", "-sha256", "-sign", bench.lab.path(signer, "client", "client.key"),
                        text=f"concordat/gateway-status/v1\n{seconds}".encode())
    return {"concordat-signature": f"{certificate}.{seconds}.{signature}"}


def only_staff_get_details(bench, gateway):
    for who, headers, wanted in (
            ("a token", gateway.bearer("desk"), True),
            ("a certificate of the institution", proof(bench, "ville", "ville"), True),
            ("an anonymous caller", {}, False),
            ("another institution", proof(bench, "energie", "energie"), False),
            ("a certificate without its key", proof(bench, "ville", "energie"), False),
            ("a proof of ten minutes ago", proof(bench, "ville", "ville", 600), False),
            ("a malformed proof", {"concordat-signature": "AAAA.1.."}, False)):
        equal("mail" in gateway.ask("GET", "/status", headers).json(), wanted,
              f"{who} gets the gateway's details: {wanted}")


def gateways(bench):
    directory, file = Path(bench.folder, "lists"), Path(bench.folder, "mail-status.json")
    directory.mkdir()
    metrics = f"127.0.0.1:{harness.lab_module.free_ports(1, 0)[0]}"
    with Gateway(bench, "ville", tls=True, tokens={"desk": "ville/client/client"},
                 directory=str(directory), mail_status=str(file), metrics=metrics) as gateway:
        it = Installation(bench, gateway.url)
        [shown] = it.finds("a mail service that never ran has stopped", "mail-stopped")["gateways"]
        check(shown["certificate_days_left"] > 100, "the gateway's certificate is shown")
        equal(shown["version"], bench.status("ville")[1]["nodes"][0]["software_version"],
              "and its release")
        mail(it, file, metrics)
        directory_backup(it, directory)
        it.exits("with all parts working, --strict exits with 0", 0, "--strict")
        only_staff_get_details(bench, gateway)
        untrusting = Installation(bench, gateway.url)
        del untrusting.environment["SSL_CERT_FILE"]
        untrusting.finds("a certificate that no CA vouches for is refused", "gateway-unreachable")
    it.finds("a stopped gateway is named", "gateway-unreachable")
    with socket.create_server(("127.0.0.1", 0)) as hung:
        it = Installation(bench, f"http://127.0.0.1:{hung.getsockname()[1]}")
        [finding] = it.finds("a hung gateway is given up", "gateway-unreachable")["findings"]
        check("within 2 s" in finding["text"], finding["text"])


def latency_is_counted(bench):
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    facts = bench.json("status", "--history", code=(0, 1))
    latency = facts["commit_latency"]
    check(0 < latency["p50_us"] <= latency["p99_us"] <= latency["max_us"], f"latency: {latency}")
    equal(sum(minute["requests"] for minute in facts["commit_minutes"]), latency["requests"],
          "its minutes add up")


def elections(bench):
    def names_leader(facts):
        latest = [(one["term"], roles(facts)[one["leader"]]) for one in facts["elections"][:1]]
        return latest == [(facts["term"], "leader")]
    for name in bench.nodes:
        wait_for(lambda name=name: bench.json("status", "--node", name, code=(0, 1, 2)),
                 f"{name}: the latest election names the leader", names_leader)


def main(bench, _args):
    """Roles, term, height, lag, last contact, quorum, failures survived; exit 0, 1, 2."""
    bench.up(3, options=["--origin=concordat.example/town"])  # an installation, and no lab
    for name in bench.nodes:
        facts = wait_code(bench, name, 0)
        check(facts["failures_survived"] == 1 and facts["quorum"] == 2 and facts["voters"] == 3,
              f"{name}: three voters, quorum 2, survives 1 failure")
        check(sorted(roles(facts).values()) == ["leader", "voter", "voter"],
              f"{name}: one leader, two voters")
        for node in facts["nodes"]:
            check({"term", "height", "lag", "last_contact_ms"} <= set(node),
                  f"{name}: says term, height, lag and last contact of {node['name']}")
        check(not facts["alarms"], f"{name}: no alarm")
    elections(bench)
    latency_is_counted(bench)
    backups(bench)
    gateways(bench)
    every_status_says_it(bench)
    knows_the_others_at_once(bench)
    leader = bench.leader()
    others = [n for n in bench.nodes if n != leader]
    bench.kill(others[0])
    for name in (leader, others[1]):
        facts = wait_code(bench, name, 1)
        check(facts["failures_survived"] == 0, f"{name}: one node dead: survives no more failure")
        alarm = alarm_of(facts, "node-unreachable")
        check(alarm["node"] == others[0] and alarm["remedy"], f"{name}: {alarm['text']}: "
                                                              f"{alarm['remedy']}")
        check("`systemctl start concordat-node`" in alarm["remedy"], "an installation has units")
    bench.kill(leader)
    facts = wait_code(bench, others[1], 2)
    check(any(a["code"] == "no-quorum" for a in facts["alarms"]),
          "two of three dead: exit 2 and the alarm no-quorum")
    table = bench.run("status", "--node", others[1], code=2).stdout
    print(table)
    check(others[1] in table and leader in table, "the table names all nodes")
    done = bench.run("account", "show", "solar.roquefort/vat_due", "--node", others[1], code=(1, 3))
    check("majority" in done.stderr or "leader" in done.stderr,
          f"a read that needs a majority says so: {done.stderr.strip()[-120:]}")
    bench.start(leader)
    bench.start(others[0])
    bench.wait_well()
    check(wait_code(bench, others[1], 0)["failures_survived"] == 1, "all back: well again")
    elections(bench)


if __name__ == "__main__":
    harness.main(main)
