"""Three people found a ledger by the commands of go-live.md and install.md. Each has a
folder of their own, the test carries the mail, and what belongs to a whole machine (root, systemd,
/etc, ports) is replaced."""
import json
import os
import pathlib
import pty
import re
import select
import shutil
import signal
import subprocess
import time

import harness
from harness import check, equal, note, wait_for

PEOPLE = {"Anna": "ville", "Bruno": "energie", "Chloé": "social"}
PASSPHRASE = "three people, one ledger"
# What a person is asked on the terminal, and answers.
ANSWERS = [(r"passphrase for [^\n]*: $", PASSPHRASE), (r"The same again[^\n]*: $", PASSPHRASE),
           (r"Type yes to sign: $", "yes"), (r"Passphrase of [^\n]*: $", PASSPHRASE)]


def steps():
    """(who, command) in the order of the page; a command without a name before it is the last
    one's, or of all three."""
    guides = pathlib.Path(harness.ROOT, "docs/how-to/operate")
    founding = (guides / "go-live.md").read_text(encoding="utf-8").partition("\n## 4.")[0]
    install = (guides / "install.md").read_text(encoding="utf-8")
    page = founding + install[install.index("\n## Install by hand"):]
    who, is_command = list(PEOPLE.values()), False
    for line in re.sub(r"\\\n +", "", page).split("\n"):
        name = re.match(r"(Anna|Bruno|Chloé|All three)\b", line)
        if name:
            who = [PEOPLE[name[1]]] if name[1] in PEOPLE else list(PEOPLE.values())
        if line.startswith("## "):
            who = list(PEOPLE.values())
        if line.startswith("```"):
            is_command = line == "```sh"
        elif is_command:
            yield who, line.strip()


class Desk:
    """One person with a terminal, and the machine of the institution's node."""

    def __init__(self, bench, name, ports):
        self.name, self.ports = name, ports
        self.folder = os.path.join(bench.folder, name)
        self.etc = os.path.join(self.folder, "etc")
        self.node = None
        os.makedirs(self.etc)
        self.environment = dict(os.environ, PATH=os.path.dirname(bench.cli) + ":" +
                                os.environ["PATH"])
        self.environment.pop("CONCORDAT_PROFILE", None)

    def here(self, command):
        """The command as it is typed here, where all nodes share one machine."""
        for there, here in ((f"--host ledger.{self.name}.example",
                             f"--host 127.0.0.1 --peer-port {self.ports[0]} "
                             f"--client-port {self.ports[1]}"),
                            ("/etc/concordat", self.etc), ("sudo ", ""),
                            ("-g concordat -m 440", "-m 400"),
                            ("/usr/share/concordat", harness.ROOT),
                            ("/var/lib/concordat", os.path.join(self.folder, "data"))):
            command = command.replace(there, here)
        return command

    def start(self, command):
        """Runs it on a terminal; talk() goes on with it."""
        pid, terminal = pty.fork()
        if pid == 0:
            os.chdir(self.folder)
            os.execvpe("bash", ["bash", "-c", command], self.environment)
        return {"pid": pid, "terminal": terminal, "text": "", "answered": 0, "command": command,
                "who": self.name}

    def export(self, command):
        name, value = command.split()[1].split("=")
        self.environment[name] = value.replace("$PWD", self.folder)


def talk(talks, seconds=60, until=None):
    """Answers what is asked until all have ended, or have said what is wanted of them."""
    deadline = time.time() + seconds
    open_ones = list(talks)
    while open_ones:
        if until and all(until.get(t["who"], "") in " ".join(t["text"].split()) for t in talks):
            for t in open_ones:
                os.kill(t["pid"], signal.SIGINT)
            until = None
        if time.time() > deadline:
            for t in open_ones:
                os.kill(t["pid"], signal.SIGKILL)
            raise AssertionError(f"after {seconds} s: " + open_ones[0]["text"][-2000:])
        ready = select.select([t["terminal"] for t in open_ones], [], [], 1)[0]
        for t in [t for t in open_ones if t["terminal"] in ready]:
            try:
                t["text"] += os.read(t["terminal"], 65536).decode(errors="replace")
            except OSError:  # the other side has gone
                open_ones.remove(t)
                continue
            question = t["text"][t["answered"]:]
            for pattern, answer in ANSWERS:
                if re.search(pattern, question):
                    t["answered"] = len(t["text"])
                    os.write(t["terminal"], (answer + "\n").encode())
    for t in talks:
        t["code"] = os.waitstatus_to_exitcode(os.waitpid(t["pid"], 0)[1])
        os.close(t["terminal"])  # earlier it would be hung up
    return talks


def must(talks):
    for t in talk(talks):
        check(t["code"] == 0, f"{t['who']}: {t['command'][:70]}" +
              ("" if t["code"] == 0 else f": exit {t['code']}\n{t['text'][-3000:]}"))
    return talks


def mail(desks, made, to):
    """Copies files that one has to all that are named."""
    for desk in desks.values():
        for name in os.listdir(desk.folder) + [f"founding/{n}" for n in
                                               os.listdir(f"{desk.folder}/founding")]:
            for other in to:
                target = os.path.join(desks[other].folder, os.path.basename(name))
                if re.fullmatch(made, os.path.basename(name)) and other != desk.name:
                    shutil.copy(os.path.join(desk.folder, name), target)


def start_nodes(bench, desks):
    daemon = harness.lab_module.binary(bench.build, "concordatd")
    for desk in desks.values():
        with open(os.path.join(desk.folder, "log"), "wb") as log:
            desk.node = subprocess.Popen([daemon, "--config", f"{desk.etc}/node.yaml"], stderr=log,
                                         stdin=subprocess.DEVNULL)


def wait_well(desk, seconds=30):
    def status():
        return subprocess.run(["concordat", "status", "--json"], env=desk.environment,
                              capture_output=True, text=True, cwd=desk.folder)
    done = wait_for(status, "the ledger is healthy", lambda done: done.returncode == 0, seconds)
    return json.loads(done.stdout)


def blocked_port(desks):
    """The others reach energie at another port than it listens on, as behind a firewall."""
    energie = desks["energie"]
    port = energie.ports[0]
    path = os.path.join(energie.etc, "node.yaml")
    with open(path, encoding="utf-8") as f:
        right = f.read()
    os.chmod(path, 0o600)
    with open(path, "w", encoding="utf-8") as f:
        f.write(right.replace(f":{port}", f":{energie.ports[2]}"))
    command = "concordat founding check /etc/concordat/node.yaml"
    talks = [d.start(d.here(command)) for d in desks.values()]
    talk(talks, until={"ville": f"port {port} is blocked: energie has to open it",
                       "energie": f"port {port} is blocked here"})
    note("a blocked port is named on both sides, with who has to open it")
    alone = talk([energie.start(energie.here(command + " --wait 1"))])[0]
    check(alone["code"] == 1, "whoever waits in vain is told to mend it")
    with open(path, "w", encoding="utf-8") as f:
        f.write(right)


def follow(bench, desks):
    for who, command in steps():
        if command.startswith("export"):
            for name in who:
                desks[name].export(command)
        elif "start concordat-backup" in command:  # systemd_instances.py runs the unit itself
            job = ("concordat backup new backups --config etc/node.yaml --profile etc/profile.json"
                   " && concordat backup verify backups")
            must([desks[name].start(job) for name in who])
        elif "systemctl" in command:
            start_nodes(bench, desks)
        elif command == "concordat status":
            equal({wait_well(desks[name])["level"] for name in who}, {bench.level},
                  "each institution's profile shows the ledger, at the level that tests use")
        else:
            if "founding check" in command:
                blocked_port(desks)
            must([desks[name].start(desks[name].here(command)) for name in who])
        if "founding keygen social" in command:
            mail(desks, r".*-founder\.json", ["ville"])
        elif "founding join" in command:
            mail(desks, r"genesis\.bin", ["energie", "social"])
        elif "founding sign" in command:
            mail(desks, r".*\.sig", list(desks))


def main(bench, _args):
    """The page from its first command to its last, on loopback; and a port that is blocked."""
    ports = harness.lab_module.free_ports(9, 0)
    desks = {n: Desk(bench, n, ports[3 * i:3 * i + 3]) for i, n in enumerate(PEOPLE.values())}
    try:
        follow(bench, desks)
        check(all(d.node.poll() is None for d in desks.values()), "all nodes run")
    finally:
        for desk in desks.values():
            if desk.node:
                desk.node.terminate()
        for desk in desks.values():
            if desk.node:
                desk.node.wait(30)


if __name__ == "__main__":
    harness.main(main)
