"""`concordat doctor` on a healthy installation and on broken ones, and the gateway's own checks."""
import contextlib
import http.client
import http.server
import json
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
import urllib.request
from pathlib import Path

import harness
from bank_desk import OWN, SOLAR
from directory_office import Office
from harness import check, equal, wait_for

sys.path.insert(0, os.path.join(harness.ROOT, "deploy"))
from configure.server import judge  # noqa: E402

DAY_S = 86400
# For more rows than a node indexes while it starts.
NOTES = f"""rules 1
contract test.notes version 1 effective 2020-01-01
party keeper = "{OWN}"
table notes [no: int] {{ owner: party }}
on note(no: int) signed by keeper dated day(now, "UTC") {{ set notes[no] = {{ owner: keeper }} }}
"""


class Installation:
    """The lab's machine `ville`, with a backup, a people list and credentials of their own."""

    def __init__(self, bench):
        self.bench, self.root = bench, Path(bench.lab.folder)
        self.home, self.diagnosed = self.root / "ville", 0
        self.node, self.gateway = self.home / "node.yaml", self.home / "gateway/gateway.yaml"
        self.metrics = f"127.0.0.1:{harness.lab_module.free_ports(1, 0)[0]}"
        programs = ":".join(f"{bench.build}/{folder}" for folder in ("server", "gateway"))
        self.environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"}
        self.office = Office(bench)
        self.office.store()
        (marker := self.office.directory / ".backup").touch()
        os.utime(marker, (time.time(), time.time()))
        marker.with_name(".checked").write_text("7\n")
        for name in ("signup", "gateway/staff/anna"):
            self.issue(name)
        self.write("gateway/staff/anna/token", "a" * 64).chmod(0o600)
        registrar = json.loads((self.home / "registrar.json").read_text())
        self.write("registrar.json", json.dumps(
            registrar | {"cert": "signup/client.crt", "key": "signup/client.key"}))
        bench.run("backup", "new", str(self.home / "backups"), "--config", str(self.node))
        bench.run("backup", "verify", str(self.home / "backups"))
        self.node.write_text(self.node.read_text() + "backups: backups\n")
        lines = [line for line in self.gateway.read_text().splitlines()
                 if not line.startswith("directory:")]
        self.gateway.write_text("\n".join([
            *lines, f"metrics: {self.metrics}", "token_dir: staff",
            f"directory: {self.office.directory}", ""]))
        bench.kill("ville/gateway")
        bench.start("ville/gateway")
        wait_for(self.problems, "a healthy installation", lambda found: not found)

    def write(self, name, text):
        (self.home / name).write_text(text)
        return self.home / name

    def shifted(self, seconds):
        """Runs the command that follows with a wrong clock."""
        return ("env", f"LD_PRELOAD={self.bench.build}/tests/faulty/wrong_clock.so",
                f"CLOCK={self.write('clock', str(seconds))}")

    def issue(self, folder, *options, days_ago=0):
        subprocess.run([*self.shifted(-days_ago * DAY_S), self.bench.cli, "certificate", "new",
                        Path(folder).name, "--institution-dir", self.home / "keys",
                        "--dir", self.home / folder, *options], check=True, capture_output=True)

    def doctor(self, *options, before=()):
        return subprocess.run([*before, self.bench.cli, "doctor", "--node-config", self.node,
                               "--gateway-config", self.gateway, "--profile", self.bench.role(OWN),
                               *options], env=self.environment, capture_output=True, text=True)

    def problems(self, before=()):
        done = self.doctor("--json", before=before)
        found = [f for f in json.loads(done.stdout)["findings"] if f["level"] == "problem"]
        assert done.returncode == bool(found) and all(f["remedy"] for f in found), done
        # A busy machine's disk may really be slow.
        return [f"{f['part']}: {f['text']}; {f['remedy']}" for f in found
                if "-slow" not in f["text"]]

    def names(self, part, *words, before=()):
        def hits(found):
            return [f for f in found if f.startswith(part + ":") and all(w in f for w in words)]

        # The doctor waits only seconds for a node, which a busy machine may exceed.
        harness.note(hits(wait_for(lambda: self.problems(before), f"{part}: {words}", hits))[0])
        self.diagnosed += 1

    @contextlib.contextmanager
    def keeping(self, *names):
        """Restores these files afterwards."""
        kept = {path: (path.read_bytes(), path.stat()) for path in (self.home / n for n in names)}
        try:
            yield
        finally:
            for path, (content, facts) in kept.items():
                path.write_bytes(content)
                path.chmod(facts.st_mode)
                os.utime(path, ns=(facts.st_atime_ns, facts.st_mtime_ns))

    @contextlib.contextmanager
    def edited(self, path, old, new):
        with self.keeping(path):
            text = (self.home / path).read_text()
            assert old in text, (old, text)
            self.write(path, text.replace(old, new, 1))
            yield

    def metric(self, name):
        with urllib.request.urlopen(f"http://{self.metrics}/metrics") as reply:
            return dict(line.rsplit(" ", 1) for line in reply.read().decode().splitlines())[name]


def healthy(it):
    report = json.loads(it.doctor("--json").stdout)["findings"]
    equal({f["part"] for f in report if f["level"] == "ok"},
          {"profile", "peers", "ledger", "clock", "node", "backups", "registrar", "tokens",
           "gateway", "proxy", "lists", "invitations"},
          "every part of a healthy installation is tried")
    check(any("backup was intact when it was read" in f["text"] for f in report),
          "the last check of the directory's backup is reported")
    off = " ".join(f["remedy"] for f in report if f["level"] == "off")
    check("BACKUP_KEY" in off and "require_passkey" in off and "person_quota_mib" not in off,
          "protections that are off are listed with their settings")
    check("remove `require_passkey: false`" in it.doctor().stdout, "also for people")


def configuration(it):
    for config, part in (it.node, "node"), (it.gateway, "gateway"):
        with it.edited(config, "institution:", "instituion:"):
            it.names(part, f"{config.name}:", "instituion")
    with it.keeping("node/node.key"):
        (it.home / "node/node.key").chmod(0o644)
        it.names("node", "node.key", "chmod")
    with it.edited(it.gateway, it.metrics, it.bench.lab.node("energie/gateway")["listen"]):
        it.names("gateway", "has no metrics")
    with it.edited(it.gateway, it.metrics, it.bench.lab.node("ville")["metrics"]):
        it.names("gateway", "the metrics of another service or ledger")
    it.names("clock", "ahead of", before=it.shifted(600))


def credentials(it):
    with it.keeping("signup/client.crt"):
        it.issue("signup", "--renew", days_ago=826)
        it.names("registrar", "has expired", "certificate renew")
        done = subprocess.run([f"{it.bench.build}/gateway/concordat-gateway", "--check",
                               "--config", it.gateway], capture_output=True, text=True, check=True)
        check("in order" not in done.stdout and "has expired" in done.stderr, "--check warns too")
        os.kill(it.bench.lab.pid("ville/gateway"), signal.SIGHUP)
        wait_for(lambda: it.metric('concordat_gateway_credential_problems{setting="registrar"}'),
                 "the gateway's metric", lambda value: value == "1")
        check("WARN  registrar: " in it.bench.log("ville/gateway"), "and its log has the cause")
    with it.keeping("gateway/staff/anna/client.crt"):
        it.issue("gateway/staff/anna", "--renew", "--days=12")
        it.names("tokens", "anna/client.crt expires within 12 days")
    with it.keeping("signup/client.key"):
        shutil.copy(it.home / "client/client.key", it.home / "signup/client.key")
        it.names("registrar", "signup/client.crt is refused")
    key = it.home / "gateway/registrar/officer.key"
    with it.keeping(key):
        key.write_bytes(subprocess.check_output(["openssl", "pkcs8", "-topk8", "-in", key,
                                                 "-passout", "pass:secret"]))
        it.names("registrar", "is encrypted")
    with it.keeping("node/node.crt"):
        it.bench.run("node", "keygen", "ville", "--institution-dir", str(it.home / "keys"),
                     "--dir", str(it.home / "node"), "--renew", "--days=3")
        it.names("node", "node.crt expires within 3 days")
    link = it.home / "link.crt"
    link.symlink_to("gateway/staff/anna/client.crt")
    it.bench.run("certificate", "revoke", str(link), "--as", "ville.officer")
    link.unlink()
    it.names("tokens", "anna/client.crt is refused")
    anna, keys = str(it.home / "gateway/staff/anna"), str(it.home / "keys")
    it.bench.run("certificate", "renew", anna, "--institution-dir", keys)
    it.names("tokens", "anna/client.crt is refused")  # no renewal brings it back
    it.issue("gateway/staff/anna", "--force")


def renewal(it):
    def certificates(*options):
        lines = it.bench.lines("certificate", "renew", str(it.home), "--institution-dir",
                               str(it.home / "keys"), *options)
        return {os.path.relpath(line["file"], it.home): line["expires"] for line in lines}

    certificates("--days=5")
    soon = certificates("--dry-run")
    check({"node/node.crt", "signup/client.crt", "gateway/staff/anna/client.crt"} <= set(soon),
          f"{len(soon)} certificates are listed")
    check("expires within 5 days" in it.bench.run("status", code=(0, 1)).stderr, "status warns")
    later = certificates()
    check(all(later[file] > day for file, day in soon.items()), "one command renews them all")
    equal(it.bench.run("status", code=(0, 1)).stderr, "", "and the warning ends")
    wait_for(it.problems, "no problem remains", lambda found: not found)


def stored_data(it):
    with it.edited(it.node, "backups: backups", "backups: signup"):
        it.names("backups", "signup", "concordat-backup")
    with it.edited(it.node, "backups: backups", "backups: unverified"):
        it.bench.run("backup", "new", str(it.home / "unverified"), "--config", str(it.node))
        it.names("backups", "is not verified")
        [manifest] = it.home.glob("unverified/*/backup.json")
        manifest.write_text(json.dumps(json.loads(manifest.read_text()) | {"ledger_id": "00" * 32}))
        it.names("backups", "of another ledger")
    it.names("backups", "4 days old", before=it.shifted(4 * DAY_S))
    marker = it.office.directory / ".backup"
    with it.keeping(marker):
        os.utime(marker, (1, 1))
        it.names("backups", "is overdue")
        marker.unlink()
        it.names("backups", "are in no backup")
    checked = marker.with_name(".checked")
    os.utime(checked, (time.time() - 10.5 * DAY_S,) * 2)
    it.names("backups", "has not been read for 10 days")
    checked.touch()
    (damaged := marker.with_name(".damaged")).touch()
    it.names("backups", "was damaged when it was read", "new repository")
    done = it.bench.run("doctor", profile=it.bench.role(OWN), code=1)
    check("was damaged when it was read" in done.stdout,
          "without a gateway, the directory beside the profile is checked")
    check(f"archive of {OWN} are intact" in done.stdout, "with its lists")
    damaged.unlink()
    with it.keeping(index := it.office.stored.with_suffix(".db")):
        os.truncate(index, 5000)
        it.names("lists", SOLAR, OWN)
    with it.edited(it.gateway, str(it.office.directory), str(it.home / "lost")):
        it.names("lists", "lost cannot be read")
        check(not (it.home / "lost").exists(), "the doctor creates no folder")


def proxies(it):
    listen = it.bench.lab.node("ville/gateway")["listen"]

    class Proxy(http.server.BaseHTTPRequestHandler):
        """It takes no upload, and may serve another site."""
        other_site = False

        def do_GET(self):
            upstream = http.client.HTTPConnection(listen)
            upstream.request("GET", self.path)
            self.answer(200, b"Welcome" if self.other_site else upstream.getresponse().read())

        def do_POST(self):
            self.rfile.read(int(self.headers["content-length"]))
            self.answer(413, b"<h1>Too large</h1>")

        def answer(self, status, body):
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(body)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        with it.edited(it.root / "profile.json", listen, f"127.0.0.1:{server.server_port}"):
            it.names("proxy", "refuses uploads")
            Proxy.other_site = True
            it.names("proxy", "is not a gateway of this ledger")
        with it.edited(it.root / "profile.json", f"http://{listen}", f"https://{listen}"):
            it.names("proxy", "does not answer")
        server.shutdown()


@contextlib.contextmanager
def social_with(it, settings):
    """Runs the node of social with these settings, and leaves it stopped."""
    config = it.root / "social/node.yaml"
    own = config.read_text()
    replaced = tuple(line.partition(" ")[0] for line in settings)
    it.bench.kill("social", signal.SIGTERM)
    config.write_text("\n".join(
        [*(line for line in own.splitlines() if not line.startswith(replaced)), *settings, ""]))
    it.bench.start("social")
    yield
    it.bench.kill("social", signal.SIGTERM)
    config.write_text(own)


def foreign_backup(it):
    """Another ledger's verification leaves `proved` and a note under its own id."""
    def backup():
        return (it.bench.status("social")[1] or {}).get("backup")

    folder = it.home / "backups"
    with social_with(it, [f"backups: {folder}"]):
        wait_for(backup, "a node finds its ledger's verified backup")
        own = folder / f"proved.{it.bench.facts()['ledger_id'][:16]}"
        foreign = own.rename(folder / f"proved.{'0' * 16}")
        (folder / "proved").write_text(f"concordat-proved 1 {time.time_ns()} 1 1\n")
        it.bench.wait_alarm("social", "backup-old")
        equal(backup(), None, "another ledger's backup does not count")
        foreign.unlink()
        wait_for(backup, "the only note that release 0.4 wrote still counts")
        foreign.write_text(later_epoch := f"concordat-proved 1 {time.time_ns()} 1 1 7\n")
        (folder / "proved").write_text(later_epoch)
        it.bench.run("backup", "verify", str(folder))
        check(own.exists(), "another ledger's later epoch does not keep this one's note out")


def partners_trouble(it):
    """The node of social deletes its row index, and then lacks the room to build it again."""
    def building():
        facts = it.bench.status("ville")[1] or {"nodes": []}
        return [node["name"] for node in facts["nodes"] if node["building_row_index"]]

    it.bench.run("contract", "deploy", str(it.write("notes.rules", NOTES)))
    it.bench.run("request", "import", "test.notes", "--event=note", "--as", OWN,
                 str(it.write("notes.csv", "no\n" + "".join(f"{n}\n" for n in range(100)))))
    with social_with(it, ["index_mib: 0"]):
        it.bench.wait_level()
    words = "social is building its row index"
    with social_with(it, ["disk_low_mib: 1048576"]):
        wait_for(building, "another node tells of the build", lambda names: names == ["social"])
        it.bench.wait_alarm("ville", "disk-low")
        check(words in it.bench.run("status", "--node", "ville", code=1).stdout, "status says so")
        check(words in it.doctor().stdout, "so does the doctor")
        wait_for(lambda: it.bench.json("upgrade", "status")["wait"], "upgrade status says to wait",
                 lambda why: words in (why or ""), 20)
        [alarm] = [one for one in json.loads(it.doctor("--json").stdout)["findings"]
                   if one.get("alarm") == "disk-low"]
        report = {"findings": [alarm]}
        equal([judge(report, own, False)["good"] for own in ("ville", "social")], [True, False],
              "a disk's alarm fails concordat-configure only at its own institution")
        check(not judge({"findings": [alarm | {"alarm": "link-down"}]}, "ville", False)["good"],
              "an alarm that takes two sides fails it at both")
    it.bench.start("social")
    wait_for(building, "with room the build ends", lambda names: not names)


def outages(it):
    it.bench.kill("social")
    it.names("peers", "node social does not answer")
    it.bench.kill("ville")
    it.names("gateway", "does not reach its node")
    wait_for(lambda: any("no quorum" in one for one in it.problems()), "no quorum is named")
    it.bench.kill("ville/gateway")
    it.names("gateway", "is not running")


def main(bench, _args):
    bench.up(3, 3000, ["--gateways", "--invitations=solar.roquefort", "--no-pages", "--metrics"])
    it = Installation(bench)
    for part in (healthy, configuration, credentials, stored_data, proxies, renewal, foreign_backup,
                 partners_trouble, outages):
        part(it)
    check(it.diagnosed >= 20, f"{it.diagnosed} broken installations are diagnosed")


if __name__ == "__main__":
    harness.main(main)
