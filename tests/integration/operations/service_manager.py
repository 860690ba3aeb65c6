"""A node as a service manager sees it: when it is ready, how it is, whether its loop runs, and what
it answers to a reload. The manager is this test: it reads what systemd would be told."""
import os
import shutil
import signal
import socket
import subprocess
import threading
import time
import urllib.error
import urllib.request

import harness
import node_https
import snapshot_load
from harness import check, equal

WATCHDOG_S = 2
# So that a node soon needs a checkpoint, and fetches it for some seconds.
SMALL = {"checkpoint_bytes": 64 << 10, "log_tail_bytes": 0, "log_segment_bytes": 1 << 20,
         "snapshot_rate": 1 << 20}


class Manager:
    """The socket on which a service speaks (sd_notify), and the service that it starts."""

    def __init__(self, bench, name):
        config = bench.lab.path(name, "node.yaml")
        self.command = [bench.lab.facts["concordatd"], "--config", config]
        self.log = bench.lab.path(name, "log.txt")
        self.process = None
        self.heard = []  # (when, line)
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.path = os.path.join(bench.folder, name + ".notify")
        self.socket.bind(self.path)

    def start(self):
        environment = dict(os.environ, NOTIFY_SOCKET=self.path,
                           WATCHDOG_USEC=str(WATCHDOG_S * 1000000))
        environment.pop("WATCHDOG_PID", None)
        with open(self.log, "ab") as log:
            # pylint: disable-next=consider-using-with
            self.process = subprocess.Popen(self.command, stderr=log, env=environment)

    def listen(self, seconds):
        """All that is said until then."""
        deadline = time.monotonic() + seconds
        while (left := deadline - time.monotonic()) > 0:
            self.socket.settimeout(left)
            try:
                words = self.socket.recv(4096).decode()
            except TimeoutError:
                return
            self.heard += [(time.monotonic(), line) for line in words.split("\n")]

    def wait(self, word, seconds=60):
        """Until a line with this word is heard, from now on."""
        seen = len(self.heard)
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            for _, line in self.heard[seen:]:
                if word in line:
                    return line
            seen = len(self.heard)
            self.listen(0.1)
        raise AssertionError(f"'{word}' was not said in {seconds} s, but {self.heard[-10:]}")

    def said(self, word):
        return any(word in line for _, line in self.heard)

    def reload(self):
        done = subprocess.run([*self.command, "--reload"], capture_output=True, text=True,
                              timeout=60)
        return done.returncode, (done.stdout + done.stderr).strip()


def probe(bench, name, path):
    """What an orchestrator is told."""
    try:
        with urllib.request.urlopen(f"http://{bench.lab.node(name)['metrics']}{path}") as answer:
            return answer.status, answer.read().decode().strip()
    except urllib.error.HTTPError as answer:
        return answer.code, answer.read().decode().strip()


def waits_and_lives(bench, name):
    """A node alone needs no restart, and no clients."""
    equal(probe(bench, name, "/livez"), (200, "ok"), "/livez: ok")
    status, text = probe(bench, name, "/readyz")
    check(status == 503 and text.startswith("waits for other nodes"), f"/readyz: {status} {text}")
    equal(node_https.health(bench, name, "liveness")[0], 1, "liveness over gRPC: serving")
    status, head = node_https.health(bench, name, "readiness")
    check(status == 2 and "concordat-why: waits for other nodes" in head, "readiness: not, and why")


def becomes_ready(bench, manager, others):
    """A founder alone waits, for as long as it takes; it is ready when it serves."""
    manager.start()
    said = manager.wait("STATUS=waits for other nodes")
    check("1 of 3 voters answer, 2 are needed" in said, said)
    manager.wait("EXTEND_TIMEOUT_USEC=")
    waits_and_lives(bench, bench.nodes[0])
    check(not manager.said("READY=1"), "alone it asks for more time, and is not ready")
    bench.start(others[0])
    manager.wait("READY=1")
    done = bench.run("contract", "list", "--node", bench.nodes[0])
    check(done.returncode == 0, "with a second one it is ready, and serves a read at once")
    check(manager.said("STATUS=serves clients; "), "it says so, and who leads")
    equal(probe(bench, bench.nodes[0], "/readyz"), (200, "ok"), "/readyz: ok")
    equal(node_https.health(bench, bench.nodes[0], "readiness")[0], 1,
          "readiness over gRPC: serving")
    bench.start(others[1])


def beats(manager):
    """Often enough while it runs, and not at all while it hangs."""
    manager.heard.clear()
    manager.listen(2 * WATCHDOG_S)
    count = sum(line == "WATCHDOG=1" for _, line in manager.heard)
    check(count >= 2, f"{count} signs of life in two intervals of the watchdog")
    manager.process.send_signal(signal.SIGSTOP)
    manager.listen(0.2)
    manager.heard.clear()
    manager.listen(WATCHDOG_S)
    manager.process.send_signal(signal.SIGCONT)
    check(not manager.heard, "none while it hangs")


def reloads(bench, manager, name):
    """A reload has an answer: what is refused changes nothing, and says why."""
    config, folder = bench.lab.path(name, "node.yaml"), bench.lab.path(name, "node")
    keys, certificate = bench.lab.path(name, "keys"), os.path.join(folder, "node.crt")
    bench.run("node", "keygen", name, "--institution-dir", keys, "--dir", folder, "--host",
              "127.0.0.1", "--days", "20", "--renew")
    code, text = manager.reload()
    check(code == 0 and "certificate reloaded" in text, f"a renewed certificate: {text}")
    lock = bench.lab.path(name, "data", "state", "LOCK")
    os.rename(lock, lock + ".away")
    threading.Timer(1, os.rename, (lock + ".away", lock)).start()
    equal(manager.reload()[0], 0, "also while the node is switching its state")
    bench.wait_alarm(name, "certificate-expiring")
    other = os.path.join(bench.folder, "other")
    bench.run("node", "keygen", name, "--institution-dir", keys, "--dir", other)
    shutil.copy(certificate, certificate + ".kept")
    shutil.copy(os.path.join(other, "node.crt"), certificate)
    code, text = manager.reload()
    check(code == 1 and "is not this node's in the ledger" in text, f"another key's: {text}")
    check(bench.status(name)[1] is not None, "the old one stays in use")
    os.replace(certificate + ".kept", certificate)
    with open(config, "a", encoding="utf-8") as f:
        f.write("log_level: debug\nworkers: 3\n")
    code, text = manager.reload()
    check(code == 0 and text.endswith("taken at the next start: workers"), f"log_level: {text}")
    with open(config, "a", encoding="utf-8") as f:
        f.write("wrokers: 3\n")
    code, text = manager.reload()
    check(code == 1 and "unknown key 'wrokers'" in text, f"a misspelt key: {text[:100]}...")


def stops(manager):
    manager.process.terminate()
    manager.wait("STOPPING=1")
    equal(manager.process.wait(30), 0, "it says that it stops, and does")
    with open(manager.command[2], encoding="utf-8") as f:
        text = f.read().replace("wrokers: 3\n", "")
    with open(manager.command[2], "w", encoding="utf-8") as f:
        f.write(text)
    code, text = manager.reload()
    check(code == 1 and "no node runs on" in text, f"a reload without a node: {text}")


def comes_back(bench, manager, name):
    """A start that fetches a checkpoint takes long, and is well."""
    bench.start(name)
    bench.wait_level()
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    snapshot_load.fall_behind(bench, name, 2)
    manager.heard.clear()
    manager.start()
    manager.wait("READY=1")
    check("the state is that of height" in bench.log(name), "ready once it has what it fetched: "
          + "; ".join(line[7:] for _, line in manager.heard if line.startswith("STATUS=")))
    stops(manager)


def main(bench, _args):
    """Ready, alive, reloaded, stopping: what a service manager is told."""
    bench.up(3, options=["--no-start", "--metrics"], **SMALL)
    name, *others = bench.nodes
    manager = Manager(bench, name)
    try:
        becomes_ready(bench, manager, others)
        beats(manager)
        reloads(bench, manager, name)
        stops(manager)
        comes_back(bench, manager, name)
    finally:
        if manager.process and manager.process.poll() is None:
            manager.process.kill()
            manager.process.wait()


if __name__ == "__main__":
    harness.main(main)
