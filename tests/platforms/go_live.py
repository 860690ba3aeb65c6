#!/usr/bin/python3
"""The operators' guides, in order, from packages on clean Debian machines in a private network.

Three operators go live from a fourth machine, and a resident downloads her invoice. Then:

  two_years  A staff member signs in, certificates are renewed, and a server is restored.
  two_hosts  Two of the three add a care ledger. After one passkey prompt, the resident approves her
             child's care and downloads that invoice. Each of the city's servers is restored."""
import argparse
import contextlib
import datetime
import functools
import glob
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
import zoneinfo
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(CHECKOUT / "tests/lib"))
import installation  # noqa: E402
import roots  # noqa: E402
import web_site  # noqa: E402
from harness import check, equal, note, wait_for  # noqa: E402
from network import Network  # noqa: E402

OPERATORS = {"Anna": "ville", "Bruno": "energie", "Chloé": "social"}
TEAMS = {"Anna and Chloé": ["ville", "social"], **{who: [name] for who, name in OPERATORS.items()}}
CARE_HOSTS = TEAMS["Anna and Chloé"]
HOSTS = {"hub": ["login.ville.example"], "desk": [],
         **{name: [f"ledger.{name}.example"] for name in OPERATORS.values()},
         **{f"{name}2": [f"ledger2.{name}.example"] for name in CARE_HOSTS}}
HOSTS["ville"].append("staff.ledger.ville.example")
COMMANDS_MAX = 10
DAY_S = 86400
ZONE = zoneinfo.ZoneInfo("Europe/Paris")
SHIFTED = {"LD_PRELOAD": "/usr/lib/clock.so", "CLOCK": "/usr/lib/clock"}
RELAY = "relay: {host: 127.0.0.1, port: 2525, tls: none}\n  interval_s: 1"
CHILD, PARENT, CAREGIVER = (f"roquefort.office.{one}" for one in ("c1005", "r3009", "z5005"))
PEOPLE = """member number;name;street;postcode;city;vat;register;meter;price;note;iban;email
organiser;Soleil;1 rue Haute;12250;Roquefort;FR00000000001;000000001;;;;FR1420041010050500013M02606
1;Léa Martin;3 rue Haute;12250;Roquefort;;;09900000000001;;;;lea@mail.example
3;Ferme;5 rue Haute;12250;Roquefort;FR00000000003;000000003;09900000000003;0.12;Exempt (example)
"""


def blocks(page, language):
    """(who runs it, text) for each block of a guide, without its indentation."""
    text = (CHECKOUT / f"docs/how-to/operate/{page}.md").read_text(encoding="utf-8")
    for block in re.finditer(rf"^ *```{language}\n(.*?)^ *```$", text, re.M | re.S):
        name = text[:block.start()].rstrip().rpartition("\n")[2].removesuffix(":")
        yield TEAMS.get(name, list(OPERATORS.values())), textwrap.dedent(block[1])


def prepare_root(base, folder, debs, command):
    """Installs packages without booting, so that no server listens outside the private network."""
    subprocess.run(["cp", "-a", "--reflink=auto", base, folder], check=True)
    os.makedirs(f"{folder}/src/concordat")
    for deb in glob.glob(f"{debs}/*.deb"):
        shutil.copy(deb, f"{folder}/src/concordat")
    command = command.replace("sudo apt install", "apt-get install -y -qq")
    roots.Root(folder).run("export DEBIAN_FRONTEND=noninteractive; apt-get update -qq;"
                           f" bash -ec '{command}'; apt-get clean", stdout=subprocess.DEVNULL)


class Operator:
    """One person's folder on the operators' machine."""

    def __init__(self, desk, name):
        self.desk, self.name = desk, name
        self.home = Path(desk.home, name)
        self.folder = "founding"  # of the ledger that she works on
        self.home.mkdir()
        (self.home / "passphrase").touch(0o600)
        (self.home / "passphrase").write_text(f"known only to {name}\n")

    @property
    def settings(self):
        return self.home / self.folder / "settings.yaml"

    def command(self, text):
        return self.desk.command(f"cd {self.name}; export CONCORDAT_PASSPHRASE_FILE=$PWD/passphrase"
                                 f" CONCORDAT_PROFILE=$PWD/{self.folder}/profile.json\n"
                                 f"set -e\n{text}")

    def run(self, text):
        return subprocess.run(**self.command(text), input="yes\n", capture_output=True, text=True,
                              timeout=600, check=False)

    def must(self, text):
        done = self.run(text)
        assert done.returncode == 0, f"{self.name}: {text}\n{done.stdout}{done.stderr}"
        return done.stdout

    def wait_until_healthy(self, status):
        """A node clears its alarm `backup-old` up to six seconds after its first backup."""
        wait_for(lambda: self.run(status), f"{self.name}: {status}",
                 lambda done: done.returncode == 0, 20)

    def edit(self, yaml):
        """Replaces the sections that the guide shows, as an operator would."""
        text = self.settings.read_text(encoding="utf-8")
        for key in re.findall(r"(?m)^\w+(?=:)", yaml):
            text = re.sub(rf"(?m)^{key}:.*\n(?:  .*\n)*", "", text)
        self.settings.write_text(text + yaml, encoding="utf-8")


class Town:
    def __init__(self, folder, network, stack):
        self.folder, self.network, self.stack = Path(folder), network, stack
        self.servers, self.operators, self.visitors = {}, {}, None
        self.desk = None  # the operators' machine
        self.clock = self.folder / "clock"
        self.clock.write_text(f"{0:<20}")
        self.clock.chmod(0o644)
        subprocess.run(["cc", "-shared", "-fPIC", "-D_GNU_SOURCE", "-o", f"{self.clock}.so",
                        CHECKOUT / "tests/faulty/clock.c"], check=True)
        names = ",".join(f"DNS:{host}" for host, _ in network.names())
        subprocess.run(f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                       f" -days 3650 -subj /CN=example -addext subjectAltName={names} -out tls.crt"
                       " -keyout tls.key", shell=True, check=True, cwd=folder, capture_output=True)

    def boot(self, name, root):
        host = installation.Host(self.folder, name, self.network.addresses[name], root)
        self.stack.callback(host.stop)
        host.machine.write("etc/hosts", "127.0.0.1 localhost\n" + "".join(
            f"{address} {one}\n" for one, address in self.network.names()))
        host.machine.copy(self.folder / "tls.crt", "usr/local/share/ca-certificates/example.crt")
        backups = self.folder / f"backups-{name}"
        backups.mkdir(exist_ok=True)
        host.machine.boot(f"--network-namespace-path=/run/netns/{self.network.namespace(name)}",
                          f"--bind={backups}:/mnt/backup", f"--bind-ro={self.clock}:/usr/lib/clock",
                          f"--bind-ro={self.clock}.so:/usr/lib/clock.so")
        host.must("update-ca-certificates")
        return host

    def add_server(self, name, root):
        host = self.servers[name] = self.boot(name, root)
        host.machine.write("root/.ssh/authorized_keys", self.desk.must("cat .ssh/id_ed25519.pub"))
        host.must("rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl start multi-user.target")

    def start_visitors(self, built):
        scripts = self.folder / "visitors"
        shutil.copytree(CHECKOUT / "tests/pages", scripts / "tests")
        (scripts / "node_modules").symlink_to(Path(built, "source/node_modules"))
        names = ", ".join(f"MAP {host} {address}" for host, address in self.network.names())
        self.visitors = self.stack.enter_context(subprocess.Popen(
            ["ip", "netns", "exec", self.network.hub, "node",
             scripts / "tests/go_live_visitors.mjs", shutil.which("chromium-headless-shell"),
             self.folder / "tls.crt", self.folder / "tls.key", f"{names}, MAP * ~NOTFOUND"],
            env=os.environ | {"CONCORDAT_ROOT": str(CHECKOUT), "TMPDIR": str(scripts),
                              "LD_PRELOAD": f"{self.clock}.so", "CLOCK": str(self.clock)},
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        equal(self.answer(), "ready", "a browser and an identity provider run")

    def answer(self):
        lines = iter(self.visitors.stdout.readline, "")  # the provider prints notices too
        return json.loads(next(line for line in lines if line[0] in '"{'))

    def visit(self, step, argument=None):
        print(json.dumps([step, argument]), file=self.visitors.stdin, flush=True)
        result = self.answer()
        assert not (isinstance(result, dict) and "error" in result), result["error"]
        return result

    def vote(self, number, voter="energie"):
        wait_for(lambda: self.operators[voter].run(f"concordat proposal vote {number} yes"),
                 f"proposal {number} passes", lambda done: done.returncode == 0, 120)

    def follow(self, who, block):
        """Runs a guide's block, and delivers the files that its people then send to the others."""
        people = [self.operators[name] for name in who]
        if re.fullmatch(r"concordat-configure( \w+)?\n", block):
            installation.together(people, block)
            return
        for sender in people:
            if re.fullmatch(r"(export .*\n)?concordat status.*\n", block):
                sender.wait_until_healthy(block)
            else:
                sender.must(block)
            for pattern in (f"{sender.folder}/*-founder.json", "genesis.bin", f"{sender.name}.sig",
                            "*.request"):
                for path in sender.home.glob(pattern):
                    for receiver in set(self.operators.values()) - {sender}:
                        shutil.copy(path, receiver.home)

    def lose_server(self, name, root):
        """A new machine takes its name and its backups."""
        self.servers[name].stop()
        shutil.rmtree(self.servers[name].machine.folder)
        self.add_server(name, root)
        self.desk.must(f"ssh-keygen -R {HOSTS[name][0]}")

    def replace_node(self, command, number, voter):
        """As Anna. Returns what the command says."""
        with subprocess.Popen(**self.operators["ville"].command(command), stdout=subprocess.PIPE,
                              text=True, stderr=subprocess.STDOUT) as process:
            self.vote(number, voter)
            said = process.communicate(timeout=300)[0]
        check(process.returncode == 0, said)
        return said


def go_live(town):
    """Only the e-mails, the editor and the answers to prompts are the test's."""
    operators, typed = town.operators, dict.fromkeys(town.operators, 0)
    [(_, settings)] = blocks("go-live", "yaml")
    for who, block in blocks("go-live", "sh"):
        for name in who:
            typed[name] += len(block.replace("\\\n", "").splitlines())
        town.follow(who, block)
        for name in who if "founding/proxy" in block else []:
            swap = {"ville": name, name: "ville"}
            operators[name].edit(re.sub(f"ville|{name}", lambda one: swap[one[0]], settings))
    check(max(typed.values()) <= COMMANDS_MAX, f"commands of each operator: {typed}")
    for name, server in town.servers.items():
        equal(server.must("find / -xdev -name ca.key -o -name 'governance.key*'"), "",
              f"{name}: the server has no CA or governance key")
    report = json.loads(operators["ville"].must("concordat-configure --json"))
    equal(report["changes"], [], "a second run changes nothing")
    equal([one["text"] for one in report["findings"] if one["level"] != "ok"
           and "feature level" not in one["text"] and "on the disk" not in one["text"]], [],
          "every protection is on, and nothing is skipped")


def refuse_wrong_settings(town):
    anna, server = town.operators["ville"], town.servers["ville"]
    right = anna.settings.read_text(encoding="utf-8")
    state = ("systemctl show -p MainPID --value concordat-node;"
             " find /etc/concordat* /etc/apache2 -type f | sort | xargs sha256sum")
    before = server.must(state)
    (anna.home / "founding/proxy/other.key").write_text("not a key\n")
    slow_start = "/run/systemd/system/concordat-gateway.service.d"  # as on a busy server
    server.must(f"mkdir -p {slow_start}; printf '[Service]\\nExecStartPre=/bin/sleep 4\\n'"
                f" >{slow_start}/slow.conf")
    for section, mark, words in [
            ("node:\n  memory_mb: 512\n", "memory_mb", "did you mean `memory_mib`?"),
            ("node:\n  heartbeat_ms: 900\n", "heartbeat_ms", "election_timeout_ms"),
            ("gateway:\n  sign_out_s: half an hour\n", "sign_out_s", "must be a number"),
            ("gateway:\n  institution_logo: arms.svg\n", "institution_logo", "arms.svg"),
            ("gateway:\n  listen: 127.0.0.1:22\n", "listen", "in use"),
            ("url: https://ledger.social.example\n", "url", "the gateway of social"),
            ("url: https://new.ville.example\n", "url", "all passkeys belong to"),
            ("backups:\n  ledger: /mnt/bakup/ledger\n", "ledger:", "no folder /mnt/bakup"),
            ("proxy:\n  certificate: tls.crt\n  private_key: other.key\n", "certificate",
             "other.key")]:
        anna.edit(section)
        lines = anna.settings.read_text(encoding="utf-8").splitlines()
        line = next(i + 1 for i, text in enumerate(lines) if text.strip().startswith(mark))
        done = anna.run("concordat-configure")
        check(done.returncode == 2 and f"settings.yaml:{line}: " in done.stderr
              and words in done.stderr, f"refused: {done.stderr.strip()[:300]}")
        equal(server.must(state), before, "the running configuration stays")
        anna.settings.write_text(right, encoding="utf-8")
    (anna.home / "founding/proxy/other.key").unlink()
    server.must(f"rm -r {slow_start}; systemctl daemon-reload")
    server.must("echo 'workers: 3' >>/etc/concordat/node.yaml")
    check("- workers: 3" in anna.run("concordat-configure").stderr, "an edit by hand is not lost")
    anna.must("concordat-configure --force")


def survive_mistakes(town):
    anna, server = town.operators["ville"], town.servers["ville"]
    right = anna.settings.read_text(encoding="utf-8")
    server.must("chmod 644 /etc/concordat/node.key")
    check("chmod 440" in server.must("concordat doctor || true"), "the remedy keeps a key readable")
    server.must("chmod 600 /etc/concordat/node.key; systemctl stop concordat-backup.timer")
    check("node.key: Permission denied" in server.must("concordat doctor || true"),
          "the doctor reads keys as the service does")
    said = anna.must("concordat-configure")
    check("restore the mode of" in said and "start concordat-backup.timer" in said,
          "both are fixed")

    anna.edit("server: root@ledger.social.example\n")
    check("runs the node of social" in anna.run("concordat-configure --force").stderr,
          "another institution's server is never overwritten")
    anna.settings.write_text(right, encoding="utf-8")
    anna.edit("node:\n  memory_mib: 256\n")
    town.servers["social"].must("systemctl stop concordat-node")
    wait_for(lambda: anna.run("concordat-configure --dry-run").stderr, "the quorum is kept",
             lambda said: "another voter is down" in said)
    anna.settings.write_text(right, encoding="utf-8")
    anna.edit("node:\n  refuse_peers: social\n")
    check("reload concordat-node" in anna.run("concordat-configure --dry-run").stdout,
          "a peer is refused without a restart")
    town.servers["social"].must("systemctl start concordat-node")
    wait_for(lambda: anna.run("concordat status").returncode == 0, "the ledger is healthy again")

    anna.settings.write_text(right, encoding="utf-8")
    anna.edit("tokens:\n  leak: {parties: [enedis]}\n")
    said = anna.run("concordat-configure --dry-run")
    check("enedis" in said.stdout + said.stderr and "settings.yaml:" in said.stdout + said.stderr,
          "a token's foreign party is named with its line")
    anna.edit("tokens:\n  leak: {parties: [pmo.roquefort]}\n")
    anna.must("concordat-configure; cp -r founding outdated")
    anna.settings.write_text(right, encoding="utf-8")
    check("update its off-site copy" in anna.must("concordat-configure"), "a removal is announced")
    anna.run("concordat-configure outdated --force")
    equal(anna.must("curl -s -o /dev/null -w '%{http_code}' --json {} --oauth2-bearer"
                    " $(cat outdated/gateway/tokens/leak/token)"
                    " https://ledger.ville.example/concordat.v1.Operator/Status") == "200", False,
          "an outdated copy of the folder does not bring back a removed token")
    anna.edit("tokens:\n  leak: {parties: [pmo.roquefort]}\n")
    anna.run("concordat-configure --force")
    anna.settings.write_text(right, encoding="utf-8")
    anna.must("concordat-configure; rm -r outdated")


def add_services(town):
    anna = town.operators["ville"]
    (anna.home / "founding/proxy/client.secret").write_text("a-secret-of-the-test\n")
    anna.edit(next(blocks("protect-sign-in", "yaml"))[1])
    anna.must(next(blocks("protect-sign-in", "sh"))[1])
    check("anna" in town.visit("signIn", "7f3c9a1e"), "a staff member signs in and sees the nodes")

    anna.edit(next(text for _, text in blocks("gateway", "yaml") if text.startswith("tokens")))
    checks = next(text for _, text in blocks("gateway", "yaml") if "check_documents" in text)
    anna.edit(checks + "  managers: [roq.office]\n  institution_name: Ville de Roquefort\n")
    anna.must("concordat-configure; "
              "concordat key list ville.public --profile founding/officer.json")


def use_token(town):
    town.operators["ville"].must(
        "curl -fsS --oauth2-bearer $(cat founding/gateway/tokens/billing/token) --json {}"
        " https://ledger.ville.example/concordat.v1.Operator/Status")


def readings(first, end):
    start, stop = (int(datetime.datetime.combine(day, datetime.time(), ZONE).timestamp())
                   for day in (first, end))
    return "start;09900000000001 (Wh);09900000000003 (Wh)\n" + "".join(
        f"{datetime.datetime.fromtimestamp(at, ZONE).isoformat()};100;500\n"
        for at in range(start, stop, 900))


def bill_a_month(town):
    """The manager's commands run on the server, where her jobs of the web UI would."""
    anna, server = town.operators["ville"], town.servers["ville"]
    end = (datetime.datetime.now(ZONE).date() - datetime.timedelta(2)).replace(day=1)
    first = (end - datetime.timedelta(1)).replace(day=1)
    anna.must("env -u CONCORDAT_PASSPHRASE_FILE concordat community new roq --country FR"
              f" --title Soleil --effective {first} </dev/null\n"
              "concordat party add roq.office --key roq/roq.office.key.pub --as ville.anna\n"
              "concordat proposal new contract /usr/share/concordat/contracts/directory.rules")
    town.vote(1)
    anna.must("concordat proposal new contract roq/roq.rules")
    town.vote(2)

    relay = town.stack.enter_context(subprocess.Popen(
        ["ip", "netns", "exec", town.network.namespace("ville"), "/usr/bin/python3", "-m",
         "aiosmtpd", "-n", "-l", "127.0.0.1:2525", "-c", "aiosmtpd.handlers.Mailbox",
         town.folder / "mailbox"]))
    town.stack.callback(relay.terminate)
    anna.edit(re.sub(r"relay: .*", RELAY, next(blocks("send-email", "yaml"))[1]))
    anna.must(next(blocks("send-email", "sh"))[1])

    office = Path(server.machine.path("srv/roq"))
    shutil.copytree(anna.home / "roq", office, ignore=shutil.ignore_patterns("directory"))
    (office / "members.csv").write_text(PEOPLE, encoding="utf-8")
    (office / "readings.csv").write_text(readings(first, end))
    (office / "directory").symlink_to("/var/lib/concordat-gateway/directory")
    server.must(f"""set -e; cd /srv/roq; chown -R concordat-gateway .
        c() {{ runuser -u concordat-gateway -- concordat "$@" --profile profile.json; }}
        c community import members solar.roq members.csv
        c community import readings solar.roq readings.csv --points members.csv --as roq.office
        c community close solar.roq {first:%Y-%m}
        c invoice write solar.roq {first:%Y-%m} --lang en --out bills
        rm -r /srv/roq; systemctl start concordat-backup""")

    def is_mailed():
        server.must("sleep 3; systemctl start concordat-directory-backup")  # systemd limits starts
        return any(b"lea@mail.example" in path.read_bytes() and b"pdf" in path.read_bytes()
                   for path in town.folder.glob("mailbox/new/*"))
    wait_for(is_mailed, "her invoice is mailed once a backup has it")
    return first


def download_invoice(town, first):
    anna, server = town.operators["ville"], town.servers["ville"]
    letter = json.loads(anna.must("concordat party invite solar.roq.m1 --as ville.anna --json"))
    invoice = town.visit("signUp", {"address": letter["address"], "month": f"{first:%B %Y}"})
    check("Léa Martin" in invoice["text"], "a resident signs up and downloads her invoice")
    report = json.loads(anna.must("concordat-configure --json"))
    check(any(one["part"] == "lists" and one["level"] == "ok" for one in report["findings"]),
          "the doctor verifies the list and the archive")
    equal(server.must("cat /var/log/apache2/*.log | grep -c '/desk/bill' || true").strip(), "0",
          "the proxy does not log what residents do")
    check(f"from={town.network.addresses['hub']}" in server.must("journalctl -u concordat-gateway"),
          "the gateway knows her address, for its rate limits")
    return invoice


def shift_clock(host):
    """Lets the product's programs follow the test's clock. Jobs inherit no variables."""
    variables = " ".join(f"{name}={value}" for name, value in SHIFTED.items())
    # The kernel dates .checked by the real clock, so the doctor would find the check overdue.
    host.machine.write("etc/systemd/system/concordat-directory-backup.service.d/clock.conf",
                       "[Service]\nExecStartPost=/usr/bin/touch --no-create"
                       " --reference=${DIRECTORY}/.backup ${DIRECTORY}/.checked\n")
    host.must(f"""set -e; systemctl daemon-reload; mkdir /usr/lib/real
        for name in concordat concordatd concordat-gateway concordat-directory-backup python3; do
            [ -e /usr/bin/$name ] || continue
            real=/usr/lib/real/$name
            if [ $name = python3 ]; then real=$(realpath /usr/bin/$name)
            else cp /usr/bin/$name $real; fi
            rm /usr/bin/$name
            printf '#!/bin/sh\\nexec env {variables} %s "$@"\\n' $real >/usr/bin/$name
            chmod 755 /usr/bin/$name
        done
        [ ! -e /etc/apache2 ] || echo export {variables} >>/etc/apache2/envvars
        systemctl try-restart 'concordat-*.service' 'apache*.service'""")


def pass_time(town, day):
    with open(town.clock, "r+", encoding="ascii") as file:
        file.write(f"{day * DAY_S:<20}")
    note(f"it is day {day}")
    for server in town.servers.values():  # as the timers would have
        server.must("systemctl start concordat-backup concordat-directory-backup")


def renew(town):
    for host in (town.desk, *town.servers.values()):
        shift_clock(host)
    pass_time(town, 800)
    anna = town.operators["ville"]
    wait_for(lambda: anna.run("concordat status"), "status warns", lambda done:
             "certificate-expiring" in done.stdout and "expires" in done.stderr, 120)
    _, command = next(blocks("rotate-keys", "sh"))
    for operator in town.operators.values():  # each still sees the alarms of those after her
        check("install all certificates" in operator.run(command).stdout, f"{operator.name} renews")
    pass_time(town, 827)
    wait_for(lambda: anna.run("concordat status"), "the ledger is healthy on day 827",
             lambda done: done.returncode == 0)
    installation.together(list(town.operators.values()), "concordat-configure")
    use_token(town)


def restore(town, server_root):
    town.lose_server("ville", server_root)
    shift_clock(town.servers["ville"])
    check("--replace-node" in town.operators["ville"].run("concordat-configure").stderr,
          "the old node is not started on an empty disk")
    _, command = next(blocks("restore-a-machine", "sh"))
    check("restore the access log" in town.replace_node(command, 3, "energie"), "it is restored")
    use_token(town)


def two_years(town, server_root, _):
    refuse_wrong_settings(town)
    survive_mistakes(town)
    add_services(town)
    use_token(town)
    invoice = download_invoice(town, bill_a_month(town))
    renew(town)
    restore(town, server_root)
    equal(town.visit("comeBack")["sha256"], invoice["sha256"],
          "on day 827 and a new machine, her passkey downloads the same invoice")
    check("anna" in town.visit("signIn", "7f3c9a1e"), "the staff member still signs in")


def prepare_second_root(base, folder, debs):
    root = os.path.join(folder, "second")
    prepare_root(base, root, debs, "sudo apt install ./concordat_*.deb"
                 " ./concordat-{configure,node}_*.deb curl openssh-server")
    return root


def found_care(town):
    anna = town.operators["ville"]
    for operator in town.operators.values():
        operator.folder = "care"
    [(_, scheme)] = blocks("care-ledger", "yaml file=roquefort.yaml")
    (anna.home / "roquefort.yaml").write_text(scheme, encoding="utf-8")
    for who, block in blocks("care-ledger", "sh"):
        town.follow(who, block)
    [(_, shown)] = blocks("care-ledger", "yaml")
    equal(set(shown.splitlines()) - set(anna.settings.read_text(encoding="utf-8").splitlines()),
          set(), "the settings are as the guide shows them, without an edit")
    equal(json.loads(anna.must("concordat-configure care --json"))["changes"], [],
          "a second run changes nothing")
    equal(town.servers["energie"].must("find /etc /var /mnt -name '*concordat*care*'"), "",
          "the supplier's server has nothing of it")


def check_server(town, name, instances):
    """`instances` are as the doctor names them."""
    server = town.servers[name]
    findings = json.loads(server.must("concordat doctor --all --json"))["findings"]
    equal({one.get("instance") for one in findings if one["part"] == "backups"
           and "is verified" in one["text"]}, instances, f"{name}: each ledger has its backups")
    equal([one["state"] for one in json.loads(server.must("concordat status --all --json"))[
        "ledgers"]], ["good"] * len(instances), f"{name}: status shows each ledger")


def restart_in_turn(town):
    anna = town.operators["ville"]
    right = anna.settings.read_text(encoding="utf-8")
    anna.edit("server: root@ledger.ville.example\nsecond_server: ledger.ville.example\n")
    check("runs your other node" in anna.run("concordat-configure care --force").stderr,
          "one node is never installed over the other")
    anna.settings.write_text(right, encoding="utf-8")
    anna.edit("node:\n  memory_mib: 256\n")
    equal(anna.must("concordat-configure care").count("restart concordat-node@care"), 2,
          "a setting restarts both nodes")
    log = "journalctl -u concordat-node@care --output=short-unix --grep '^%s ' | tail -n 1"
    started, stopping = (float(town.servers[name].must(log % word).split()[0])
                         for name, word in (("ville", "Started"), ("ville2", "Stopping")))
    check(started < stopping, "the first serves again before the second stops")


def send_timesheet(town):
    """As in docs/how-to/use/care.md. Returns the invitation of the child's parent."""
    anna = town.operators["ville"]
    subprocess.run([CHECKOUT / "apps/care/demo/caseload.py", anna.home / "caseload.csv",
                    "--clients", "5"], check=True)
    day = (datetime.date.today().replace(day=1) - datetime.timedelta(1)).replace(day=3)
    (anna.home / "hours.csv").write_text(f"Client number;Date;Hours\n1005;{day};3:00\n")
    anna.must(f"""concordat care import caseload roquefort.care caseload.csv --as roquefort.office
        concordat party write-profile {CAREGIVER} --dir caregiver
        concordat key new {CAREGIVER} --out caregiver/{CAREGIVER}.key
        concordat party add {CAREGIVER} --key caregiver/{CAREGIVER}.key.pub --as ville.anna""")
    anna.edit(f"mail:\n  {RELAY}\n  from: office@ville.example\n  contracts: [roquefort.care]\n"
              f"  parties: [{CAREGIVER}]\n  mailboxes: {{{CHILD}: parent@mail.example}}\n")
    anna.must("concordat-configure care")
    wait_for(lambda: town.servers["ville"].run("cat /var/lib/concordat-mail@care/status.json"),
             "the care ledger's mail service has had its first run", lambda done: done.stdout)
    anna.must("concordat care import hours roquefort.care hours.csv"
              " --profile caregiver/profile.json")
    wait_for(lambda: any(b"parent@mail.example" in text and b"ledger.ville.example/care" in text
                         for path in town.folder.glob("mailbox/new/*")
                         for text in [path.read_bytes()]), "the parent gets a notice by e-mail")
    return json.loads(anna.must(f"concordat party invite {PARENT} --as ville.anna --json"))


def restore_both(town, server_root, second_root):
    anna = town.operators["ville"]
    _, first = next(blocks("restore-a-machine", "sh"))
    [further] = [text for _, text in blocks("restore-a-machine", "console") if " care " in text]
    town.lose_server("ville2", second_root)
    check("--replace-node" in anna.run("concordat-configure care").stderr,
          "the second node is not started on an empty disk")
    check("restore the access log" in town.replace_node(further, 1, "social"), "it is restored")
    check_server(town, "ville2", {"care"})

    town.lose_server("ville", server_root)
    town.operators["energie"].folder = "founding"
    town.replace_node(first, 3, "energie")
    town.replace_node(further, 2, "social")
    check_server(town, "ville", {None, "care"})


def two_hosts(town, server_root, make_second_root):
    second_root = make_second_root()
    town.operators["ville"].edit("gateway:\n  institution_name: Ville de Roquefort\n"
                                 "  managers: [roq.office]\n")
    invoice = download_invoice(town, bill_a_month(town))
    for name in CARE_HOSTS:
        town.add_server(f"{name}2", second_root)
    found_care(town)
    check_server(town, "ville", {None, "care"})
    restart_in_turn(town)
    town.visit("addAccount", send_timesheet(town)["address"])
    visit = town.visit("approveAndDownload")
    equal((visit["prompts"], visit["sha256"]), (1, invoice["sha256"]),
          "after one passkey prompt, the parent approves care and downloads her energy invoice")
    restore_both(town, server_root, second_root)
    equal(town.visit("comeBack")["sha256"], invoice["sha256"], "on new machines, her passkey works")
    equal(town.visit("seeCare"), "/care/", "and opens the care ledger")


STORIES = {"two_years": two_years, "two_hosts": two_hosts}


def run(folder, debs, base, built, story):
    """`base` is a Debian base system, and `built` where the browser tests' libraries may go."""
    assert web_site.build(built) == 0, "the browser tests' libraries are not installed"
    server_root, desk_root = (os.path.join(folder, name) for name in ("server", "desk"))
    _, install = next(blocks("go-live", "console"))
    prepare_root(base, server_root, debs, install.rstrip() + " openssh-server"
                 " ./concordat-mail_*.deb ./python3-concordat_*.deb")
    prepare_root(base, desk_root, debs,
                 "sudo apt install ./concordat_*.deb ./concordat-configure_*.deb curl")
    with Network(HOSTS) as network, contextlib.ExitStack() as stack:
        town = Town(folder, network, stack)
        desk = town.desk = town.boot("desk", desk_root)
        desk.must("mkdir -pm 700 .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519;"
                  " echo StrictHostKeyChecking accept-new >.ssh/config")
        for name in OPERATORS.values():
            town.add_server(name, server_root)
            operator = town.operators[name] = Operator(desk, name)
            for file in ("tls.crt", "tls.key"):
                shutil.copy(town.folder / file, operator.home)
        town.start_visitors(built)
        try:
            go_live(town)
            story(town, server_root, functools.partial(prepare_second_root, base, folder, debs))
        except AssertionError:
            for name, server in town.servers.items():
                log = server.run("journalctl -n 30 -u 'concordat*' --output=with-unit").stdout
                print(f"--- {name}\n{log}")
            raise


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("debs", help="the folder of deploy/package")
    parser.add_argument("base", help="a Debian base system with systemd; made if it is missing")
    parser.add_argument("--story", choices=STORIES, default="two_years")
    args = parser.parse_args()
    if not os.path.exists(args.base):
        release = next(r for r in roots.CODENAMES if glob.glob(f"{args.debs}/*+deb{r}_*.deb"))
        roots.bootstrap(release, args.base, installation.SYSTEM)
    with tempfile.TemporaryDirectory(prefix="concordat-go-live-") as folder:
        os.chmod(folder, 0o755)
        run(folder, args.debs, args.base, str(CHECKOUT / "build/pages"), STORIES[args.story])


if __name__ == "__main__":
    main()
