#!/usr/bin/python3
"""The operators' guides, in order, from packages on clean Debian machines in a private network.

Three operators go live from a fourth machine. A resident downloads her invoice and a staff member
signs in. Two years pass, certificates are renewed, and a server is deleted and restored."""
import argparse
import contextlib
import datetime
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
HOSTS = {"hub": ["login.ville.example"], "desk": [],
         **{name: [f"ledger.{name}.example"] for name in OPERATORS.values()}}
HOSTS["ville"].append("staff.ledger.ville.example")
COMMANDS_MAX = 10
DAY_S = 86400
ZONE = zoneinfo.ZoneInfo("Europe/Paris")
SHIFTED = {"LD_PRELOAD": "/usr/lib/clock.so", "CLOCK": "/usr/lib/clock"}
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
        yield ([OPERATORS[name]] if name in OPERATORS else list(OPERATORS.values()),
               textwrap.dedent(block[1]))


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
        self.settings = self.home / "founding/settings.yaml"
        self.home.mkdir()
        (self.home / "passphrase").touch(0o600)
        (self.home / "passphrase").write_text(f"known only to {name}\n")

    def command(self, text):
        return self.desk.command(f"cd {self.name}; export CONCORDAT_PASSPHRASE_FILE=$PWD/passphrase"
                                 f" CONCORDAT_PROFILE=$PWD/founding/profile.json; set -e\n{text}")

    def run(self, text):
        return subprocess.run(**self.command(text), input="yes\n", capture_output=True, text=True,
                              timeout=600, check=False)

    def must(self, text):
        done = self.run(text)
        assert done.returncode == 0, f"{self.name}: {text}\n{done.stdout}{done.stderr}"
        return done.stdout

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

    def add_server(self, name, root, desk):
        host = self.servers[name] = self.boot(name, root)
        host.machine.write("root/.ssh/authorized_keys", desk.must("cat .ssh/id_ed25519.pub"))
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

    def vote(self, number):
        wait_for(lambda: self.operators["energie"].run(f"concordat vote {number} yes"),
                 f"proposal {number} passes", lambda done: done.returncode == 0, 120)


def go_live(town):
    """Only the e-mails, the editor and the answers to prompts are the test's."""
    operators, typed = town.operators, dict.fromkeys(town.operators, 0)
    [(_, settings)] = blocks("go-live", "yaml")
    for who, block in blocks("go-live", "sh"):
        for name in who:
            typed[name] += len(block.replace("\\\n", "").splitlines())
        if block == "concordat-configure\n":
            installation.together(list(operators.values()), block)
            continue
        for name in who:
            operators[name].must(block)
        for sender in operators.values():
            for pattern in ("founding/*-founder.json", "genesis.bin", "*.sig"):
                for path in sender.home.glob(pattern):
                    for receiver in set(operators.values()) - {sender}:
                        shutil.copy(path, receiver.home)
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
    anna.edit(next(blocks("staff-sign-in", "yaml"))[1])
    anna.must(next(blocks("staff-sign-in", "sh"))[1])
    check("anna" in town.visit("signIn", "7f3c9a1e"), "a staff member signs in and sees the nodes")

    anna.edit(next(text for _, text in blocks("gateway", "yaml") if text.startswith("tokens")))
    anna.edit(next(blocks("public-checks", "yaml"))[1] + "  managers: [roq.office]\n"
              "  institution_name: Ville de Roquefort\n")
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
    anna.must("env -u CONCORDAT_PASSPHRASE_FILE concordat community new roq --strict --country FR"
              f" --title Soleil --effective {first} </dev/null\n"
              "concordat party add roq.office --key roq/roq.office.key.pub --as ville.anna\n"
              "concordat propose contract /usr/share/concordat/contracts/directory.rules")
    town.vote(1)
    anna.must("concordat propose contract roq/roq.rules")
    town.vote(2)

    relay = town.stack.enter_context(subprocess.Popen(
        ["ip", "netns", "exec", town.network.namespace("ville"), "/usr/bin/python3", "-m",
         "aiosmtpd", "-n", "-l", "127.0.0.1:2525", "-c", "aiosmtpd.handlers.Mailbox",
         town.folder / "mailbox"]))
    town.stack.callback(relay.terminate)
    anna.edit(re.sub(r"relay: .*", "relay: {host: 127.0.0.1, port: 2525, tls: none}\n"
                     "  interval_s: 1", next(blocks("send-email", "yaml"))[1]))
    anna.must(next(blocks("send-email", "sh"))[1])

    office = Path(server.machine.path("srv/roq"))
    shutil.copytree(anna.home / "roq", office, ignore=shutil.ignore_patterns("directory"))
    (office / "members.csv").write_text(PEOPLE, encoding="utf-8")
    (office / "readings.csv").write_text(readings(first, end))
    (office / "directory").symlink_to("/var/lib/concordat-gateway/directory")
    server.must(f"""set -e; cd /srv/roq; chown -R concordat-gateway .
        c() {{ runuser -u concordat-gateway -- concordat "$@" --profile profile.json; }}
        c import members members.csv --contract solar.roq --register
        c import readings readings.csv --contract solar.roq --points members.csv --as roq.office
        c community close solar.roq {first:%Y-%m}
        c bill solar.roq {first:%Y-%m} --lang en --out bills --strict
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
    host.must(f"""set -e; mkdir /usr/lib/real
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


def renew(town, desk):
    for host in (desk, *town.servers.values()):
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


def restore(town, server_root, desk):
    anna, lost = town.operators["ville"], town.servers["ville"]
    lost.stop()
    shutil.rmtree(lost.machine.folder)
    town.add_server("ville", server_root, desk)
    shift_clock(town.servers["ville"])
    anna.must("ssh-keygen -R ledger.ville.example")
    check("--replace-node" in anna.run("concordat-configure").stderr,
          "the old node is not started on an empty disk")
    _, command = next(blocks("restore-a-machine", "sh"))
    with subprocess.Popen(**anna.command(command), stdout=subprocess.PIPE, text=True,
                          stderr=subprocess.STDOUT) as process:
        town.vote(3)
        said = process.communicate(timeout=300)[0]
    check(process.returncode == 0 and "restore the access log" in said, said)
    use_token(town)


def run(folder, debs, base, built):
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
        desk = town.boot("desk", desk_root)
        desk.must("mkdir -pm 700 .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519;"
                  " echo StrictHostKeyChecking accept-new >.ssh/config")
        for name in OPERATORS.values():
            town.add_server(name, server_root, desk)
            operator = town.operators[name] = Operator(desk, name)
            for file in ("tls.crt", "tls.key"):
                shutil.copy(town.folder / file, operator.home)
        town.start_visitors(built)
        try:
            go_live(town)
            refuse_wrong_settings(town)
            survive_mistakes(town)
            add_services(town)
            use_token(town)
            invoice = download_invoice(town, bill_a_month(town))
            renew(town, desk)
            restore(town, server_root, desk)
            equal(town.visit("comeBack")["sha256"], invoice["sha256"],
                  "on day 827 and a new machine, her passkey downloads the same invoice")
            check("anna" in town.visit("signIn", "7f3c9a1e"), "the staff member still signs in")
        except AssertionError:
            print(town.servers["ville"].run("journalctl -n 20 -u 'concordat*' --output=cat").stdout)
            raise


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("debs", help="the folder of deploy/package")
    parser.add_argument("base", help="a Debian base system with systemd; made if it is missing")
    args = parser.parse_args()
    if not os.path.exists(args.base):
        release = next(r for r in roots.CODENAMES if glob.glob(f"{args.debs}/*+deb{r}_*.deb"))
        roots.bootstrap(release, args.base, installation.SYSTEM)
    with tempfile.TemporaryDirectory(prefix="concordat-go-live-") as folder:
        os.chmod(folder, 0o755)
        run(folder, args.debs, args.base, str(CHECKOUT / "build/pages"))


if __name__ == "__main__":
    main()
