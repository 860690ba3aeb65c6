"""The TypeScript library against three real nodes: in Chromium through their gateways, from another
origin, and in Node while nodes are paused and killed and an authority is exchanged."""
import concurrent.futures
import functools
import http.server
import json
import os
import queue
import shutil
import signal
import subprocess
import threading
import time

import harness
from npm_user import as_a_user, run

CHROMIUM = ["chromium-headless-shell", "--disable-gpu", "--disable-quic", "--no-first-run",
            "--disable-background-networking", "--disable-component-update", "--disable-sync",
            "--no-proxy-server", *(["--no-sandbox"] if os.geteuid() == 0 else [])]
POLICY = "default-src 'none'; script-src 'self'; connect-src 'self' http://127.0.0.1:*"


class Operator:
    """What the scripts ask for by POST /METHOD with a JSON array of arguments."""

    def __init__(self, bench):
        self.bench, self.reports = bench, queue.Queue()

    def kill(self, node):
        self.bench.kill(node)

    def start(self, node):
        self.bench.start(node)

    def pause(self, node):
        os.kill(self.bench.lab.pid(node), signal.SIGSTOP)

    def resume(self, node):
        os.kill(self.bench.lab.pid(node), signal.SIGCONT)

    def command(self, *arguments):
        return self.bench.run(*arguments).stdout

    def register(self, party, public):
        self.command("party", "add", party, "--key", public, "--as", "ville.officer")

    def exchange(self, name):
        """The node of this institution gets a certificate of a new authority."""
        keys, made = self.bench.lab.path(name, "keys"), self.bench.lab.path(name, "next")
        self.command("ca", "keygen", "--institution-dir", keys, "--dir", made)
        self.command("ca", "add", os.path.join(made, "ca.crt"), "--as", name)
        self.command("node", "keygen", name, "--institution-dir", made, "--dir",
                     self.bench.lab.path(name, "node"), "--renew")
        os.kill(self.bench.lab.pid(name), signal.SIGHUP)
        self.bench.wait_log(name, "certificate reloaded", 120)

    def report(self, result):
        self.reports.put(result)


class Site(http.server.SimpleHTTPRequestHandler):
    extensions_map = {".mjs": "text/javascript", ".js": "text/javascript"}

    def end_headers(self):
        self.send_header("content-security-policy", POLICY)
        super().end_headers()

    def do_POST(self):
        arguments = json.loads(self.rfile.read(int(self.headers["content-length"])))
        try:
            status, answer = 200, getattr(self.server.operator, self.path[1:])(*arguments)
        except Exception as error:
            status, answer = 500, repr(error)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def log_message(self, *_):
        pass


def found(bench):
    bench.up(3, election_ms=500,
             options=["--gateways", "--no-pages", "--head-interval-ms", "100"])
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    for name in ("anna", "ben"):
        key = profile["parties"][name] = bench.lab.path(name + ".key")
        bench.run("key", "new", name, "--out", key)
        bench.run("party", "add", name, "--key", key + ".pub", "--as", "ville.officer")
    with open(bench.lab.profile, "w", encoding="utf-8") as f:
        json.dump(profile, f)
    for text in ("vectors/kinds.rules", "typescript/test/club.rules"):
        with open(os.path.join(harness.ROOT, "clients", text), encoding="utf-8") as f:
            rules = f.read().replace('day(now, "UTC")', 'day(now, "Europe/Paris")')  # the lab's
        with open(bench.lab.path("contract.rules"), "w", encoding="utf-8") as f:
            f.write(rules)
        bench.run("contract", "deploy", f.name)
    return profile


def in_chromium(bench, folder, site, profile):
    if shutil.which("chromium-headless-shell") is None:
        print("SKIP: the page: chromium-headless-shell is not installed")
        return
    with open(os.path.join(folder, "profile.json"), "w", encoding="utf-8") as f:
        json.dump({name: profile[name] for name in ("origin", "ledger_id", "nodes")}, f)
    shutil.copy(os.path.join(folder, "node_modules/concordat/dist/concordat.js"), folder)
    home = os.path.join(bench.folder, "chromium")
    with open(home + ".log", "w+", encoding="utf-8", errors="replace") as log:
        browser = subprocess.Popen(
            [*CHROMIUM, f"--user-data-dir={home}", "--enable-logging=stderr",
             f"http://127.0.0.1:{site.server_port}/page.html"],
            stdout=log, stderr=log, start_new_session=True, env=dict(os.environ, TMPDIR=folder))
        deadline = time.time() + 300
        while site.operator.reports.empty() and browser.poll() is None and time.time() < deadline:
            time.sleep(0.05)
        if browser.poll() is None:
            os.killpg(browser.pid, signal.SIGKILL)
        browser.wait()
        if site.operator.reports.empty():
            log.seek(0)
            raise AssertionError(f"the page has not reported:\n{log.read()[-4000:]}")
    result = site.operator.reports.get()
    for step in result["passed"]:
        print(f"ok: Chromium: {step}")
    harness.check("error" not in result, f"the page has ended {result.get('error', 'well')}")


def main(bench, _args):
    """The npm package in Node and in Chromium against a lab."""
    folder = as_a_user(bench)
    profile = found(bench)
    site = http.server.ThreadingHTTPServer(("127.0.0.1", 0),
                                           functools.partial(Site, directory=folder))
    site.operator = Operator(bench)
    threading.Thread(target=site.serve_forever, daemon=True).start()
    node = functools.partial(run, folder=folder, LAB=bench.lab.folder,
                             OPERATOR=f"http://127.0.0.1:{site.server_port}")
    try:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            page = pool.submit(in_chromium, bench, folder, site, profile)
            node("Node: the API", ["node", "api.mjs"])
            page.result()
        node("Node: a pause", ["node", "paused.mjs"])
        node("Node: nodes fail", ["node", "faults.mjs"])
    finally:
        site.shutdown()
        bench.lab.load()
        for name in bench.nodes:
            if bench.lab.pid(name):
                site.operator.resume(name)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
