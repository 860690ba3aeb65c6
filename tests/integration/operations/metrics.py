"""Figures of three nodes for a real Prometheus: its own tools accept them, the alerts load, and
each query of the dashboard has an answer.

By hand: --faults kills, pauses, fills, expires, blocks and sets back nodes, one after the other,
and waits for the right alert, at most a minute each, and for its end. --cost measures what a scrape
a second takes of a core.
"""
import http.client
import json
import math
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

import disks
import harness
import isolate
from harness import check, note, wait_for
from process_clock import Clock

MONITORING = os.path.join(harness.ROOT, "deploy", "monitoring")
RULES = os.path.join(MONITORING, "concordat.rules.yml")
DASHBOARD = os.path.join(MONITORING, "grafana-dashboard.json")
TEXT_LIMIT = 200000  # of a scrape: three nodes, every method called
LABELS = {"alarm", "code", "institution", "ledger", "le", "method", "node", "origin", "reason",
          "service", "version",
          "resource"}
SLOW = "ConcordatDiskSlow"  # true on a busy machine


def get(address, path="/metrics"):
    with urllib.request.urlopen(f"http://{address}{path}", timeout=10) as reply:
        return reply.read().decode()


def samples(text):
    """Name and labels, as they stand there, with the value."""
    lines = [line.rpartition(" ") for line in text.splitlines() if not line.startswith("#")]
    found = {line[0]: float(line[2]) for line in lines}
    if len(found) != len(lines):
        raise AssertionError(f"samples that are there twice: {text}")
    return found


def address_of(bench, name):
    return bench.lab.node(name)["metrics"]


class Prometheus:
    """A real one on loopback, with the rules that are delivered."""

    def __init__(self, bench, seconds=1, gateways=()):
        self.folder = os.path.join(bench.folder, "prometheus")
        os.makedirs(self.folder)
        self.address = f"127.0.0.1:{harness.lab_module.free_ports(1, 0)[0]}"
        targets = json.dumps([address_of(bench, name) for name in bench.nodes])
        path = os.path.join(self.folder, "prometheus.yml")
        with open(path, "w", encoding="utf-8") as f:
            f.write(f"""global: {{scrape_interval: {seconds}s, evaluation_interval: {seconds}s}}
rule_files: [{json.dumps(RULES)}]
scrape_configs:
  - job_name: concordat
    static_configs: [{{targets: {targets}}}]
  - job_name: concordat-gateway
    static_configs: [{{targets: {json.dumps(list(gateways))}}}]
""")
        with open(os.path.join(self.folder, "log.txt"), "w", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                ["prometheus", f"--config.file={path}", f"--web.listen-address={self.address}",
                 f"--storage.tsdb.path={self.folder}/data", "--log.level=warn"],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self):
        self.process.terminate()
        self.process.wait(30)

    def ask(self, what, **parameters):
        url = f"http://{self.address}/api/v1/{what}?{urllib.parse.urlencode(parameters)}"
        try:
            with urllib.request.urlopen(url, timeout=10) as reply:
                return json.load(reply)["data"]
        except urllib.error.HTTPError as e:
            raise AssertionError(f"{parameters}: {e.read().decode()}") from None
        except (OSError, http.client.HTTPException):
            return {}  # it is starting

    def numbers(self, query):
        found = [float(r["value"][1]) for r in self.ask("query", query=query).get("result", [])]
        return [n for n in found if not math.isnan(n)]

    def firing(self):
        """Names of alerts, each with the node that it is about."""
        alerts = self.ask("alerts").get("alerts", [])
        return {(a["labels"]["alertname"], a["labels"].get("node", "")): a["annotations"]
                for a in alerts if a["state"] == "firing"}


def tool(*arguments, given=None):
    return subprocess.run(["promtool", *arguments], input=given, capture_output=True, text=True)


def queries():
    """Of each panel, with the variables filled in as Grafana would."""
    with open(DASHBOARD, encoding="utf-8") as f:
        panels = json.load(f)["panels"]
    return [(p["title"], t["expr"].replace("$job", "concordat").replace("$__rate_interval", "20s"))
            for p in panels for t in p.get("targets", [])]


def pay(bench):
    bench.run("submit", "transfer.roquefort", "pay", "--as", "pmo.roquefort", "--arg", "debtor=lea",
              "--arg", "creditor=mill", "--arg", "amount=1.00 EUR")


def work(bench):
    """Requests of several kinds, good ones and others."""
    bench.run("contract", "deploy", "contracts/transfer.rules")
    pay(bench)
    bench.run("account", "check")
    bench.run("request", "show", "pmo.roquefort", "0" * 32, code=1)


def agrees(bench):
    """Each node's figures are what status says; an election may come between the two."""
    _, facts = bench.status()
    found = {name: samples(get(address_of(bench, name))) for name in bench.nodes}
    return facts and all(
        f["concordat_raft_term"] == facts["term"] and f["concordat_voters_reachable"] == 3 and
        f["concordat_raft_is_leader"] == any(n["name"] == name and n["role"] == "leader"
                                             for n in facts["nodes"])
        for name, f in found.items())


def text_is_good(bench):
    """What each node shows is what status says, and what Prometheus' own check takes."""
    wait_for(lambda: agrees(bench), "figures that are those of status")
    for name in bench.nodes:
        text = get(address_of(bench, name))
        done = tool("check", "metrics", given=text)
        check(done.returncode == 0, f"promtool takes the figures of {name} {done.stderr.strip()}")
        check(len(text) < TEXT_LIMIT, f"{len(samples(text))} samples in {len(text)} bytes")
        labels = set(re.findall(r'[{,](\w+)="', text))
        check(labels <= LABELS, f"no label that grows with use: {', '.join(sorted(labels))}")
    with open(os.path.join(harness.ROOT, "docs/reference/metrics.md"), encoding="utf-8") as f:
        page = f.read()
    series = re.findall(r"(?m)^(\w+?)(?:_sum|_count)?(\{.*\})? ", text)
    names = {name + re.sub(r'="[^"]*"', "", labels) for name, labels in series
             if not name.endswith("_bucket")}
    unknown = sorted(n for n in names if f"`{n}`" not in page)
    check(names and not unknown,
          f"the reference has all {len(names)} metrics with their labels {unknown or ''}")


def dashboard_has_data(bench, prometheus):
    """Rates need work between two scrapes."""
    silent = dict.fromkeys(queries())

    def all_answered():
        pay(bench)
        for title, query in list(silent):
            if prometheus.numbers(query):
                del silent[title, query]
        return not silent
    try:
        wait_for(all_answered, "queries")
    except AssertionError:
        pass
    check(not silent, f"each of {len(queries())} queries of the dashboard has data: {list(silent)}")


def a_taken_port_stops_nobody(bench):
    """Two nodes of one machine with the same address: the second one runs without."""
    name = bench.nodes[2]
    path = bench.lab.path(name, "node.yaml")
    with open(path, encoding="utf-8") as f:
        before = f.read()
    with open(path, "w", encoding="utf-8") as f:
        f.write(before.replace(address_of(bench, name), address_of(bench, bench.nodes[0])))
    bench.kill(name, 15)
    bench.start(name)
    bench.wait_well()
    check("no metrics: listen on" in bench.log(name), "a taken port is said in the log")


# ---- by hand: each trouble raises its alert, and that ends with it ----

def renew(bench, name, *days, within=()):
    """A new certificate for the same key, and the node takes it."""
    subprocess.run([*within, bench.cli, "node", "keygen", name, "--institution-dir",
                    bench.lab.path(name, "keys"), "--dir", bench.lab.path(name, "node"),
                    "--host", "127.0.0.1", "--renew", *days], check=True, capture_output=True)
    os.kill(bench.lab.pid(name), signal.SIGHUP)


def close_port(bench, name):
    """What leaves from the port where the others reach this node is lost."""
    with open(bench.lab.path(name, "node.yaml"), encoding="utf-8") as f:
        port = re.search(r"listen_peer: .*:(\d+)", f.read()).group(1)
    isolate.run("ip", "rule", "add", "pref", "9", "lookup", "local")
    isolate.run("ip", "rule", "del", "pref", "0")
    isolate.run("ip", "rule", "add", "pref", "1", "ipproto", "tcp", "sport", port, "blackhole")


def troubles(bench, clock):
    """What happens, the alert and its node, how it begins, how it ends."""
    one, two, three = bench.nodes
    old = Clock(bench, -3 * 86400)
    return [
        ("kill", "ConcordatNodeUnreachable", two,
         lambda: bench.kill(two), lambda: bench.start(two)),
        ("pause", "ConcordatNodeUnreachable", one,
         lambda: os.kill(bench.lab.pid(one), signal.SIGSTOP),
         lambda: os.kill(bench.lab.pid(one), signal.SIGCONT)),
        ("full disk", "ConcordatDiskLow", three,
         lambda: disks.fill(bench, three, disks.LOW_MIB - 20),
         lambda: disks.fill(bench, three, None)),
        ("expired certificate", "ConcordatCertificateExpiring", one,
         lambda: renew(bench, one, "--days", "1", within=old.within),
         lambda: renew(bench, one)),
        ("blocked port", "ConcordatLinkOneWay", three,
         lambda: close_port(bench, three), lambda: isolate.run("ip", "rule", "del", "pref", "1")),
        ("clock behind", "ConcordatClockBehind", two,
         lambda: clock.set(-3600), lambda: clock.set(0)),
    ]


def faults(bench):
    bench.up(3, options=["--metrics"])
    disks.mount(bench, bench.nodes[2])
    clock = Clock(bench, 0)
    bench.kill(bench.nodes[1], 15)
    bench.lab.node(bench.nodes[1])["within"] = clock.within
    bench.start(bench.nodes[1])
    bench.wait_well()
    prometheus = Prometheus(bench, seconds=5)  # as in the example that is delivered
    try:
        wait_for(lambda: prometheus.numbers("sum(up)"), "figures of all", lambda up: up == [3])
        for what, alert, name, begin, end in troubles(bench, clock):
            begin()
            began = time.monotonic()
            wait_for(prometheus.firing, f"{alert} of {name}",
                     lambda firing: (alert, name) in firing, 60)
            seconds = time.monotonic() - began
            raised = prometheus.firing()
            print(f"   {raised[alert, name]['summary']}\n   {raised[alert, name]['remedy']}")
            others = sorted(f"{a} {n}".strip() for a, n in raised if (a, n) != (alert, name))
            end()
            repaired = time.monotonic()
            wait_for(prometheus.firing, "all alerts are over", lambda firing: not firing, 150)
            over = time.monotonic() - repaired
            note(f"{what}: {alert} after {seconds:.0f} s, over after {over:.0f} s; "
                 f"with it {others or 'nothing'}")
    finally:
        prometheus.stop()


# ---- by hand: what scraping costs ----

def cpu_seconds(pid):
    """Of all threads, exactly."""
    total = 0
    for task in os.listdir(f"/proc/{pid}/task"):
        with open(f"/proc/{pid}/task/{task}/schedstat", encoding="utf-8") as f:
            total += int(f.read().split()[0])
    return total / 1e9


def cost(bench):
    """Ten seconds with and ten without, in turn, so that both meet the same machine."""
    bench.up(3, options=["--metrics"])
    work(bench)
    used = {scraped: dict.fromkeys(bench.nodes, 0.0) for scraped in (False, True)}
    pids = {name: bench.lab.pid(name) for name in bench.nodes}
    for turn in range(12):
        before = {name: cpu_seconds(pid) for name, pid in pids.items()}
        for _ in range(10):
            time.sleep(1)
            for name in bench.nodes if turn % 2 else []:
                get(address_of(bench, name))
        for name, pid in pids.items():
            used[bool(turn % 2)][name] += cpu_seconds(pid) - before[name]
    for name in bench.nodes:
        without, scraped = (used[k][name] / 60 * 100 for k in (False, True))
        check(scraped - without < 0.5,
              f"{name}: {without:.2f} % of a core, and {scraped:.2f} % with a scrape a second")


def main(bench, args):
    if not shutil.which("prometheus") or not shutil.which("promtool"):
        raise harness.Skip("prometheus is not installed (deploy/setup)")
    done = subprocess.run([sys.executable, os.path.join(MONITORING, "make_rules.py"), "--check"],
                          capture_output=True, text=True)
    check(done.returncode == 0, f"the alert rules are up to date {done.stdout.strip()}")
    done = tool("check", "rules", RULES)
    check(done.returncode == 0, f"promtool takes the rules: {done.stdout}{done.stderr}")
    if args.faults:
        faults(bench)
        return
    if args.cost:
        cost(bench)
        return
    gateway = f"127.0.0.1:{harness.lab_module.free_ports(1, 0)[0]}"
    bench.up(3, options=["--metrics", "--gateways", "--no-pages"])
    bench.kill("ville/gateway")
    with open(bench.lab.path("ville", "gateway", "gateway.yaml"), "a", encoding="utf-8") as f:
        f.write(f"metrics: {gateway}\n")
    bench.start("ville/gateway")
    prometheus = Prometheus(bench, gateways=[gateway])
    try:
        work(bench)
        text_is_good(bench)
        dashboard_has_data(bench, prometheus)
        done = tool("check", "metrics", given=get(gateway))
        check(done.returncode == 0, f"promtool takes the gateway's metrics {done.stderr.strip()}")
        groups = prometheus.ask("rules")["groups"]
        bad = [r["name"] for g in groups for r in g["rules"] if r["health"] != "ok"]
        check(len(groups) == 2 and not bad, f"every alert can be computed {bad}")
        wait_for(prometheus.firing, "no alert", lambda firing: {a for a, _ in firing} <= {SLOW}, 60)
        note("none is raised when all is well")
    finally:
        prometheus.stop()
    a_taken_port_stops_nobody(bench)


if __name__ == "__main__":
    os.chdir(harness.ROOT)
    if "--faults" in sys.argv:
        WHY = isolate.enter()
        if WHY:
            print(f"SKIP: {WHY}")
            sys.exit(77)
    harness.main(main, faults=False, cost=False)
