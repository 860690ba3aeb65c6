"""Founds and uses a ledger with installed programs, in folders or on machines."""
import filecmp
import glob
import json
import os
import random
import shutil
import subprocess
import time
import urllib.request
import uuid

import harness
import roots
import systemd_machine
from harness import Skip, check, equal, note, wait_for

ORIGIN = "concordat.example/roquefort"
JULY = range(1782856800, 1785535200, 900)  # the quarter-hours of July 2026 in Paris
# Who signs what in the contract.
PARTIES = {"ville": ["pmo.roquefort"], "energie": ["enedis", "supplier.surplus"], "social": []}
UNIT = systemd_machine.UNIT
SYSTEM = ["systemd-sysv", "dbus", "man-db", "openssl"]
# With all packages on every machine, one could hide a missing dependency of another.
PACKAGES = {"ville": ["*"], "energie": ["concordat", "concordat-node"],
            "social": ["concordat", "concordat-node", "concordat-gateway"]}


class Desk:
    """An institution whose programs are below DESTDIR: a folder, and a node that is a process."""

    def __init__(self, bench, name, address, programs):
        self.name, self.address, self.node, self.gateway = name, address, None, None
        self.home = os.path.join(bench.folder, name)
        self.etc, self.data = "etc", os.path.join(self.home, "data")
        self.contracts = os.path.join(programs, "share/concordat/contracts")
        self.probe = os.path.join(self.home, "probe")
        os.makedirs(os.path.join(self.home, self.etc))
        self.environment = dict(os.environ, PATH=f"{programs}/bin:/usr/bin:/bin", HOME=self.home)
        # The checkout is an empty folder for whatever runs here.
        self.prefix = ["unshare", "--mount", "--propagation", "private", "sh", "-ec",
                       'mount -t tmpfs none "$0"; cd "$1"; shift; exec "$@"', harness.ROOT,
                       self.home]

    def command(self, text):
        return {"args": [*self.prefix, "sh", "-c", text], "env": self.environment}

    def keep(self):
        """Where the page says `sudo install`."""
        self.must(f"cp founding/node/* {self.etc}/")

    def start(self):
        with open(os.path.join(self.home, "log"), "wb") as log:
            # pylint: disable-next=consider-using-with
            self.node = subprocess.Popen(stderr=log, **self.command(
                f"exec concordatd --config {self.etc}/node.yaml"))

    def start_gateway(self):
        if self.gateway:
            self.gateway.terminate()
            self.gateway.wait(30)
        self.gateway = subprocess.Popen(**self.command(
            "grep -q ^desk: founding/gateway/gateway.yaml ||"
            ' echo "desk: $(command -v concordat)" >>founding/gateway/gateway.yaml;'
            " exec concordat-gateway --config founding/gateway/gateway.yaml"))

    def stop(self):
        for process in filter(None, (self.gateway, self.node)):
            process.terminate()
            process.wait(30)

    def run(self, text, timeout=120):
        return subprocess.run(**self.command(text), capture_output=True, text=True, timeout=timeout,
                              check=False)

    def must(self, text, **options):
        done = self.run(text, **options)
        if done.returncode != 0:
            raise AssertionError(f"{self.name}: {text}: exit {done.returncode}\n"
                                 f"{done.stdout[-3000:]}{done.stderr[-3000:]}")
        return done.stdout


class Host(Desk):
    """An institution with a machine: packages, a service, files at their usual places."""

    def __init__(self, folder, name, address, base):
        self.name, self.address = name, address
        self.machine = systemd_machine.Machine(os.path.join(folder,
                                                            "machine-" + uuid.uuid4().hex[:8]))
        os.makedirs(self.machine.folder)
        subprocess.run(["cp", "-a", "--reflink=auto", base, self.machine.path("").rstrip("/")],
                       check=True)
        self.machine.write("etc/machine-id", uuid.uuid4().hex + "\n")
        self.home = self.machine.path("root")
        self.etc, self.data = "/etc/concordat", "/var/lib/concordat"
        self.contracts = "/usr/share/concordat/contracts"
        self.probe = "/usr/local/bin/probe"
        self.environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root",
                            "DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C.UTF-8"}

    def boot(self):
        self.machine.boot("--bind-ro=/etc/resolv.conf")

    def command(self, text):
        return {"args": ["nsenter", "--all", "--target", self.machine.first, "--", "sh", "-c",
                         f"cd /root; {text}"], "env": self.environment}

    def keep(self):
        self.must("install -g concordat -m 440 founding/node/* /etc/concordat/")

    def start(self):
        self.must(f"systemctl --no-block enable --now {UNIT}")

    def start_gateway(self):
        self.must("install -g concordat-gateway -m 440 founding/gateway/* /etc/concordat-gateway/"
                  " && systemctl restart concordat-gateway")

    def stop(self):
        self.machine.end()


def together(desks, text, timeout=300):
    """All run it at the same time."""
    # pylint: disable-next=consider-using-with
    running = [subprocess.Popen(stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                **desk.command(text)) for desk in desks]
    for desk, process in zip(desks, running):
        said = process.communicate(timeout=timeout)[0]
        check(process.returncode == 0, f"{desk.name}: {text}" +
              ("" if process.returncode == 0 else f": exit {process.returncode}\n{said[-3000:]}"))


def mail(sender, name, receivers):
    for desk in receivers:
        if desk is not sender:
            shutil.copy(os.path.join(sender.home, name), desk.home)


def found(desks):
    """The founding of docs/how-to/operate/go-live.md without a terminal, and with the contract
    that settle() bills."""
    first = desks[0]
    for desk in desks:
        parties = "".join(f" --party {party}" for party in PARTIES[desk.name])
        desk.must(f"concordat founding keygen {desk.name} --origin {ORIGIN} --host {desk.address}"
                  f" --officer anna --no-passphrase{parties}")
        mail(desk, f"founding/{desk.name}-founder.json", [first])
    first.must("concordat founding join founding/ville-founder.json energie-founder.json"
               f" social-founder.json --zone Europe/Paris"
               f" --contract {first.contracts}/community.rules")
    mail(first, "genesis.bin", desks)
    for desk in desks:
        desk.must("concordat founding sign genesis.bin --yes")
    for desk in desks:
        mail(desk, f"{desk.name}.sig", desks)
    for desk in desks:
        desk.must("concordat founding finish ville.sig energie.sig social.sig"
                  f" --listen {desk.address} --data {desk.data}"
                  f" --gateway https://ledger.{desk.name}.example")
        desk.keep()
        desk.environment["CONCORDAT_PROFILE"] = "founding/profile.json"
    together(desks, f"concordat founding check {first.etc}/node.yaml")
    for desk in desks:
        desk.start()
    wait_well(desks)


def wait_well(desks, seconds=60):
    for desk in desks:
        wait_for(lambda: desk.run("concordat status"), f"{desk.name} is healthy",
                 lambda done: done.returncode == 0, seconds)
    note("three nodes run, and the ledger is healthy")


def check_bill(manager):
    """2,976 slots of 100 Wh at 0.12 EUR/kWh cost 35.712 EUR before fee and VAT."""
    manager.must("concordat invoice write solar.community 2026-07 --member c01 --csv c01.csv")
    lines = manager.must("cat c01.csv && rm c01.csv")
    check("35.71" in lines, f"the month is billed:\n{lines}")


def settle(ville, energie):
    """Members, a month of readings, a bill and a proof; each institution with its own keys."""
    level = json.loads(ville.must("concordat status --json"))["level"]
    check(level >= 2, f"the ledger is at level {level}")
    for meter, price in (("c01", ""), ("c02", ""), ("p01", " --arg 'price=0.12 EUR/kWh'")):
        ville.must("concordat submit solar.community admit --as pmo.roquefort"
                   f" --arg owner={meter} --arg meter={meter} --arg since=2026-07-01{price}")
    with open(os.path.join(energie.home, "july.csv"), "w", encoding="ascii") as f:
        f.write("ts,c01,c02,p01\n" + "".join(f"{start},100,50,200\n" for start in JULY))
    energie.must("concordat community import readings solar.community july.csv --as enedis")
    ville.must("concordat community close solar.community 2026-07 --as pmo.roquefort")
    check_bill(ville)
    # An institution reads the accounts of the parties that it has registered.
    ville.must("concordat key new c01 --out c01.key"
               " && concordat party add c01 --key c01.key.pub --as ville.anna")
    statement = ville.must("concordat statement show 'solar.community/wallet[c01]'")
    check("EUR" in statement, f"a statement: {statement.splitlines()[-1]}")
    ville.must("concordat ledger get-policy --out policy")
    ville.must("concordat statement show 'solar.community/wallet[c01]'"
               " --prove c01.statement")
    proved = ville.must("concordat-verify statement c01.statement --policy policy")
    check(proved, f"concordat-verify: {proved.splitlines()[0]}")


def ask_gateway(desk, path, body=None, headers=None):
    """Waits for a gateway that is starting."""
    request = urllib.request.Request(f"http://{desk.address}:7180/{path}", body, headers or {})
    deadline = time.time() + 30
    while True:
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                    request, timeout=30) as response:
                return response.read()
        except OSError:
            if time.time() > deadline:
                raise
            time.sleep(0.2)


def serve(desk):
    """Only the address changes, because the test's machines share one network."""
    desk.must(f"sed -i 's/^listen: 127.0.0.1/listen: {desk.address}/'"
              " founding/gateway/gateway.yaml")
    desk.start_gateway()
    ask_gateway(desk, "health")
    nodes = json.loads(ask_gateway(desk, "profile.json"))["nodes"]
    check([node["gateway"] for node in nodes] == [f"https://ledger.{desk.name}.example"],
          "a gateway runs with the files of `founding finish` and reaches its node")


def confine(desk):
    """The job runner executes job_probe.sh instead of the command."""
    token = uuid.uuid4().hex
    registrar = {**json.loads(desk.must("cat founding/gateway/profile.json")), "cert": "client.crt",
                 "key": "client.key", "officers": {f"{desk.name}.anna": "registrar.key"}}
    shutil.copy(os.path.join(harness.ROOT, "tests/lib/job_probe.sh"), desk.home)
    desk.must(f"""set -e; install job_probe.sh {desk.probe}; cd founding/gateway; umask 077
        cp ../client/client.* .; cp ../institution/officer-anna.key registrar.key
        openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out credential.key
        concordat key new checker; echo {token} >token
        echo '{json.dumps(registrar)}' >registrar.json
        sed -i /^desk:/d gateway.yaml
        printf '%s\\n' 'desk: {desk.probe}' 'registrar: registrar.json' \\
            'credential_key: credential.key' 'check_mandates: [registry.mandates]' \\
            'public_party: checker' 'public_party_key: checker.key' \\
            'tokens: [{{token_file: token, certificate: client.crt, private_key: client.key}}]' \\
            >>gateway.yaml""")
    desk.start_gateway()
    order = {"options": {"contract": "a"}, "files": [{"name": "a", "role": "meter", "content": ""}]}
    answer = json.loads(ask_gateway(desk, "desk/import-readings", json.dumps(order).encode(), {
        "content-type": "application/json", "authorization": "Bearer " + token}))
    equal(answer["output"].split(), ["upload", "own-certificate"],
          f"a job opens its own files, but no key of the gateway: {answer}")


def use(desks):
    ville, energie, social = desks
    settle(ville, energie)
    serve(social)
    confine(social)
    grant = json.loads(ville.must(
        "concordat proposal new action sight_grant --arg party=pmo.roquefort --arg contract=ledger"
        " --arg place=blocks --arg until=$(date -d '+30 days' +%F) --json"))["proposal"]
    energie.must(f"concordat proposal vote {grant['number']} yes")
    ville.must("concordat ledger export ./exported")
    check(filecmp.cmp(os.path.join(ville.home, "exported", "page", "verify.js"),
                      os.path.join(harness.ROOT, "cli", "audit", "page", "verify.js")),
          "an export has its page")
    ville.must(f"concordat contract test {ville.contracts}/transfer.rules")
    note("the delivered contracts are there, and their examples pass")


def upgrade(desks):
    """The same package once more: the node is started again, and the ledger goes on."""
    ville = desks[0]
    before = ville.machine.show("MainPID")
    ville.must("apt-get install -y --reinstall ./concordat-node_*.deb")
    ville.machine.wait("ActiveState", "active")
    check(ville.machine.show("MainPID") != before, "an upgrade starts the node anew")
    wait_well(desks)


def remove(desks):
    """What purging leaves is the ledger and its keys; of a node that never was, nothing."""
    ville, energie, _ = desks
    names = ("concordat concordat-gateway concordat-node concordat-verify libconcordat0"
             " libconcordat-dev python3-concordat concordat-bridge concordat-mail"
             " concordat-configure")
    ville.must(f"apt-get remove -y {names}")
    check(ville.machine.show("ActiveState") != "active", "a removed package's node has stopped")
    said = ville.must("apt-get purge -y concordat-node concordat-gateway concordat-bridge"
                      " concordat-mail 2>&1")
    check("stay in /var/lib/concordat /etc/concordat" in said, "purging says where the data is")
    left = ville.must("find / -xdev -name '*concordat*' -not -path '/root/*' -not -path '/proc/*'"
                      " -not -path '/var/log/*' -not -path '/var/cache/*' -not -path '/tmp/*'")
    equal(sorted(left.split()), ["/etc/concordat", "/var/lib/concordat"],
          f"nothing else is left: {left.split()}")
    equal(ville.run("test -s /var/lib/concordat/log -a -s /etc/concordat/node.key").returncode, 0,
          "the ledger and the node's key are there")
    ville.must(f"apt-get install -y ./*.deb && systemctl start {UNIT}")
    wait_well(desks)
    energie.must(f"systemctl stop {UNIT}; rm -r /etc/concordat/* /var/lib/concordat/*")
    energie.must("apt-get purge -y concordat concordat-node")
    check(energie.run("ls -d /etc/concordat || ls -d /var/lib/concordat || id concordat")
          .returncode != 0, "without a ledger purging leaves no folder and no user")


def machines(folder, debs, base):
    """Three fresh machines of the release that the packages are for."""
    for tool in ("mmdebstrap", "systemd-nspawn"):
        if not shutil.which(tool):
            raise Skip(f"{tool} is not installed: apt install mmdebstrap systemd-container")
    if not base:
        releases = [r for r in roots.CODENAMES if glob.glob(f"{debs}/*+deb{r}_*.deb")]
        check(len(releases) == 1, f"{debs} has packages for one Debian release: {releases}")
        base = os.path.join(folder, "base")
        roots.bootstrap(releases[0], base, SYSTEM)
    return [Host(folder, name, address, base) for name, address in addresses()]


def install(hosts, debs):
    for host in hosts:
        host.boot()
        for name in PACKAGES[host.name]:
            for deb in glob.glob(f"{debs}/{name}_*.deb"):
                shutil.copy(deb, host.home)
        equal(host.run("which cc gcc clang python3").stdout, "", f"{host.name}: no compiler")
    together(hosts, "apt-get update -qq && apt-get install -y -qq ./*.deb", timeout=600)
    for host in hosts:
        equal(host.machine.show("ActiveState"), "inactive",
              f"{host.name}: installed, and not started before it is configured")
        check("NAME" in host.must("man concordat && man concordat-node.yaml && man concordatd"),
              f"{host.name}: the manual is there")
    check("<script" in hosts[0].must("cat /usr/share/concordat/pages/index.html"),
          "the gateway's pages are there")
    hosts[0].must("python3 -c 'from concordat import Ledger'")


def on_machines(folder, debs, base=""):
    """Needs no build; tests/platforms/run calls it too."""
    hosts = machines(folder, debs, base)
    try:
        install(hosts, debs)
        found(hosts)
        use(hosts)
        upgrade(hosts)
        remove(hosts)
    finally:
        for host in hosts:
            host.stop()


def addresses():
    """Ports are those of every ledger, so each institution has an address of its own."""
    net = f"127.{random.randrange(2, 250)}.{random.randrange(2, 250)}"
    return [(name, f"{net}.{i + 1}") for i, name in enumerate(PARTIES)]
