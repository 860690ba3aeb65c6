"""Every trigger reaches the receiver under one idempotency key, although messages are duplicated,
late, swapped or malformed, and the broker, bridge, receiver and nodes restart."""
import contextlib
import json
import os
import random
import subprocess
import sys
import time
from pathlib import Path

import harness
import python_package
from harness import check, equal
from template_files import new

from apps.sensors.services import HOST, Broker, Process, Receiver, reserve_port, wait_for

CONTRACT, CITY, GATEWAY, FIRM = "bikes.town", "pmo.roquefort", "town.gateway", "town.buses"
PLACES = [f"p{n}" for n in range(9)]
COUNTS = [3, 60, 20, 70, 80, 45, 45, 45]  # triggers only if the 2nd, 4th and 5th all count
CONFIG = """\
contract: {contract}
profile: town.gateway/profile.json
reorder_s: 1
mqtt:
  url: mqtts://{host}:{broker}
  ca_file: tls.crt
  username: bridge
  password_file: password
inputs:
  - topic: town/+/up
    event: count
    args:
      id: {{topic_level: 2, prefix: bike.}}
      seq: f_cnt
      t: at
      value: data.lanes.0
webhooks:
  - name: buses
    url: http://{host}:{receiver}/orders
    secret_file: secret
    events: act
    profile: town.buses/profile.json
"""


class Flaky(Receiver):
    """It can process a request and still answer with an error."""
    status, attempts = None, []

    def receive(self, headers, body):
        status = super().receive(headers, body)
        self.attempts.append((headers["Idempotency-Key"], body, status))
        return self.status or status


class Town:
    def __init__(self, bench, running):
        self.bench, self.folder, self.began = bench, Path(bench.folder), int(time.time())
        self.library, self.tls_port = python_package.installed(bench.build), reserve_port()
        self.broker, self.receiver = self.secure_broker(), Flaky(self.folder / "secret")
        self.config = CONFIG.format(contract=CONTRACT, host=HOST, receiver=self.receiver.port,
                                    broker=self.tls_port.getsockname()[1])
        self.bridge = self.bridge_with("bridge")
        running.callback(lambda: print((self.folder / "bridge.log").read_text()[-1500:]))
        for process in self.broker, self.bridge:
            running.callback(process.stop)
            process.start()
        self.receiver.start()
        self.bridge.wait_log("subscribed")

    def secure_broker(self):
        for command in (
                "openssl req -x509 -newkey ed25519 -nodes -keyout tls.key -out tls.crt "
                f"-subj /CN=broker -addext subjectAltName=IP:{HOST}",
                "mosquitto_passwd -b -c users bridge sesame"):
            subprocess.run(command.split(), cwd=self.folder, check=True, capture_output=True)
        for name, text in ("password", "sesame\r\n"), ("wrong", "barley"):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(text)
        return Broker(self.folder, f"listener {self.tls_port.getsockname()[1]} {HOST}\n"
                      f"certfile {self.folder}/tls.crt\nkeyfile {self.folder}/tls.key\n"
                      f"password_file {self.folder}/users\n")

    def command(self, name, old="", changed=""):
        path = self.folder / f"{name}.yaml"
        path.write_text(self.config.replace(old, changed))
        return [sys.executable, "-m", "concordat", "bridge", path]

    def bridge_with(self, name, *change):
        return Process(self.folder / f"{name}.log", *self.command(name, *change), "--verbose",
                       "--deadline=2", PYTHONPATH=self.library)

    def messages(self, place, numbers=range(1, 9), late=1800):
        return [(f"town/{place.upper()}/up", json.dumps({
            "f_cnt": n, "at": self.began - late + 60 * n, "data": {"lanes": [COUNTS[n - 1]]},
            "rssi": random.random()}).encode()) for n in numbers]

    def delivered(self, place, text):
        wait_for(text, lambda: self.bridge.log() and any(
            f"bike.{place}".encode() in body for _, body, _ in self.receiver.attempts))
        harness.note(text)

    def recorded(self, place, seq):
        wait_for(place, lambda: self.rows(f"sensor[bike.{place}]")[0]["row"]["seq"] == seq)

    def rows(self, table):
        return self.bench.lines("row", "list", CONTRACT, table, profile=self.bench.role(CITY))


def found(bench):
    bench.up(3, election_ms=2000)
    for party in GATEWAY, FIRM:
        home = f"{bench.folder}/{party}"
        bench.run("party", "write-profile", party, "--dir", home)
        bench.run("key", "new", party, "--out", f"{home}/{party}.key")
        bench.run("party", "add", party, "--key", f"{home}/{party}.key.pub", "--as=ville.officer")
    bench.run("contract", "deploy", new(bench, "trigger", CONTRACT, effective="2026-01-01",
                                        parties={"city": CITY}, terms={"behind": 7200}))
    events = [("fund_budget", {"amount": "5000 EUR"})] + [
        ("install", {"id": f"bike.{place}", "gateway": GATEWAY, "most": 999,
                     "contractor": "rival" if place == "other" else FIRM})
        for place in [*PLACES, "other"]]
    for event, args in events:
        bench.run("submit", CONTRACT, event, "--as", CITY,
                  *(f"--arg={k}={v}" for k, v in args.items()), profile=bench.role(CITY))


def disorder(town):
    bad = [b"", b"\xff\x00", b'{"f_cnt": 1}', b"[" * 60000, b" " * 70000 + b"{}"]
    town.broker.publish([("town/p0/up", payload) for payload in bad] + town.messages("unknown", [1])
                        + town.messages("p0", [1], late=-86400) + town.messages("other")
                        + town.messages("p0", [1, 1, 3, 2, 2, 5, 4, 1, 7, 6, 8, 5]))
    town.delivered("p0", "duplicated and swapped messages trigger")
    town.recorded("p0", 8)
    sent = town.bench.lines("ledger", "watch", "--contract", CONTRACT, "--action", "count",
                            profile=f"{town.folder}/{GATEWAY}/profile.json")
    values = {one["args"]["value"] for one in sent if one.get("args")}
    check(0 in values and COUNTS[0] not in values, "no request has a count below `least`")
    log = town.bridge.log()
    check(log.count("malformed message on 'town/p0/up'") == len(bad) and "field at: missing" in log,
          "each malformed message is reported")
    check("has not come yet" in log and "not the gateway" in log, "so is each rejected one")
    check("buses has no cursor" in log and "set mqtt.client_id" in log,
          "a start without state says what a lost state would have missed")
    town.broker.publish(town.messages("p1", [1, 2, 3, 5, 6]))
    town.recorded("p1", 6)
    town.broker.publish(town.messages("p1", [4, 7, 8]))
    town.delivered("p1", "a message that arrives after its successors were recorded triggers")


def restarts(town, chance):
    broker, bridge, receiver = town.broker, town.bridge, town.receiver
    broker.stop()
    broker.start()
    broker.publish(town.messages("p2"))
    town.delivered("p2", "the bridge reconnects to the broker")

    bridge.stop(9)
    broker.publish(town.messages("p3"))
    broker.stop()
    bridge.start()
    bridge.wait_log("retrying")
    broker.start()
    town.delivered("p3", "messages wait at the broker while the bridge is down")

    receiver.stop()
    broker.publish(town.messages("p4"))
    bridge.wait_log("webhook buses: msg_")
    receiver.status = 500
    receiver.start()
    bridge.wait_log("HTTP 500")
    bridge.stop(9)
    receiver.status = 302
    bridge.start()
    bridge.wait_log("HTTP 302")
    receiver.status = None
    town.delivered("p4", "a delivery is retried across restarts of receiver and bridge")

    for place in "p5", "p6":
        broker.publish(town.messages(place))
        bridge.wait_log(f"message on 'town/{place.upper()}/up'", chance.randint(1, 5))
        bridge.stop(9)
        bridge.start()
        bridge.wait_log(": watching ")  # the old process may have delivered already
        town.delivered(place, "the bridge is killed while it submits")


def ledger_outage(town):
    for node in town.bench.nodes:
        town.bench.kill(node)
    town.broker.publish(town.messages("p7", range(8, 0, -1)))
    for stage in "WARNING ledger:", "WARNING webhook buses:":
        town.bridge.wait_log(stage)
    for node in town.bench.nodes:
        town.bench.start(node)
    town.delivered("p7", "a backlog from a ledger outage is submitted in order")


def pause(town):
    town.bench.run("contract", "pause", CONTRACT)
    town.broker.publish(town.messages("p8", [1]))
    town.bridge.wait_log("is paused")
    town.bench.run("contract", "resume", CONTRACT, "--grace", "0")
    town.recorded("p8", 1)
    harness.note("a reading that came in a pause is recorded after the resume")


def mistakes(town):
    for old, changed, options, code, words in (
            ("", "", ["--check"], 0, "is valid"),
            ("events: act", "events: akt", ["--check"], 2, "did you mean 'act'"),
            ("seq:", "sequ:", ["--check"], 2, "did you mean 'seq'"),
            ("reorder_s: 1", "state: bridge.state", [], 1, "its own writable state")):
        done = subprocess.run(town.command("second", old, changed) + options, text=True,
                              capture_output=True, env=os.environ | {"PYTHONPATH": town.library},
                              timeout=180)
        check(done.returncode == code and words in done.stdout + done.stderr, words)
    for old, changed, words in (("file: password", "file: wrong", "ot authori"),
                                ("ca_file: tls.crt", "", "CERTIFICATE_VERIFY_FAILED")):
        second = town.bridge_with("second", old, changed)
        second.start()
        try:
            second.wait_log(words)
        finally:
            second.stop()


def second_chances(town, running):
    """Another bridge, with a shared subscription and at first a misspelt field."""
    def start(*change):
        bridge = town.bridge_with("shared", *change)
        running.callback(bridge.stop)
        bridge.start()
        bridge.wait_log("subscribed")
        return bridge

    town.config = town.config.partition("webhooks:")[0].replace("town/+", "$share/bridges/town/+")
    messages = town.messages("new", [1, 2, 3])
    array = messages[0][0], b"[%s, %s]" % (messages[0][1], messages[1][1])
    bridge = start("f_cnt", "fcnt")
    town.broker.publish([array, (array[0], b"last")])
    bridge.wait_log("field fcnt: missing", 2)
    bridge.wait_log("not JSON")  # so the array has left the queue
    bridge.stop(9)
    bridge = start()
    bridge.wait_log("not the gateway", 2)
    town.bench.run("submit", CONTRACT, "install", "--as", CITY, "--arg=id=bike.new",
                   f"--arg=gateway={GATEWAY}", "--arg=most=999", f"--arg=contractor={FIRM}")
    town.broker.publish(messages[:1])
    bridge.wait_log("accepted message")
    harness.note("a rejected message is accepted when it is published again")
    bridge.stop(9)
    start().wait_log("submitting 2 messages again")
    town.broker.publish(messages[::2])
    town.recorded("new", 3)


def main(bench, args):
    found(bench)
    with contextlib.ExitStack() as running:
        town = Town(bench, running)
        disorder(town)
        restarts(town, random.Random(args.seed))
        ledger_outage(town)
        pause(town)
        mistakes(town)
        town.broker.publish([message for place in PLACES for message in town.messages(place)])
        town.delivered("p8", "everything is published again")
        town.recorded("p8", 8)
    attempts, orders = town.receiver.attempts, town.receiver.orders
    check(all(status == 204 for _, _, status in attempts), "every signature is valid")
    equal([order["data"] for order in orders.values()], [
        {"sensor": f"bike.{place}", "episode": 1, "contractor": FIRM} for place in PLACES],
        "the contractor has each of its triggers under one key, in order, and no rival's")
    check(len(attempts) > len(set(attempts)) == len(orders), "retries repeat key and body")
    check({(s["row"]["seq"], s["row"]["lost"]) for s in town.rows("sensor")} == {(8, 0)}
          and len(town.rows("action")) == len(PLACES) + 1, "no reading is lost")
    sys.path.insert(0, town.library)
    from concordat import Ledger
    with Ledger(town.folder / GATEWAY / "profile.json") as ledger:
        values = [e.args["value"] for e in ledger.watch(CONTRACT, actions="count", follow=False)]
    check(len(values) == 8 * (len(PLACES) + 1) + 2, "duplicates leave no record")
    check(3 not in values, "small counts never reach the ledger")
    with contextlib.ExitStack() as running:
        running.callback(town.broker.stop)
        town.broker.start()
        second_chances(town, running)
    with Ledger(town.folder / GATEWAY / "profile.json") as ledger:
        ends = [(e.args["seq"], e.accepted) for e in ledger.watch(
            CONTRACT, actions="count", follow=False) if e.args["id"] == "bike.new"]
    check(ends == [(1, False), (2, False), (1, True), (2, True), (3, True)],
          "failed messages are kept across restarts, and accepted once")


if __name__ == "__main__":
    harness.main(main, seed=1)
