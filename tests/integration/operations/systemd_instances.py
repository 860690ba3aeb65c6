"""The template units under a real systemd. Three nodes share one host. concordat-configure installs
two of them, and adopts the third, which was installed by hand as release 0.3 described.
A rehearsal on the same server is refused as the real ledger, and removed."""
import json
import os
import re
import shutil
import urllib.request
import uuid
from pathlib import Path

import harness
from consortium import PARTY, Consortium, eventually, new_addresses, parallel
from harness import Skip, check, equal
from systemd_machine import Machine

NAMES = ["care", "backup", "gateway"]  # two of them also occur in the names of the plain units
GUIDES = Path(harness.ROOT, "docs/how-to/operate")
BY_HAND = """cd /root/gateway
systemd-sysusers --inline 'u concordat-node-gateway -' 'u concordat-gateway-gateway -'
etc=/etc/concordat-gateway@gateway
install -D -g concordat-node-gateway -m 440 -t /etc/concordat@gateway founding/node/*
install -D -g concordat-gateway-gateway -m 440 -t $etc founding/gateway/*
echo 'workers: 1' >>/etc/concordat@gateway/node.yaml
sed -i s/127.0.0.1:7180/{listen}/ $etc/gateway.yaml
printf 'institution_name: "Social: n° 3"\\ntoken_dir: staff\\npages: none\\n' >>$etc/gateway.yaml
install -d -g concordat-gateway-gateway -m 750 $etc/staff; install -D /dev/null /etc/apache2/map
concordat certificate new zoe --institution-dir founding/institution --dir zoe
concordat-staff --dir $etc/staff --map /etc/apache2/map --unit none add zoe id-zoe zoe
install -d -o concordat-node-gateway -m 700 /var/offsite
(umask 077; openssl rand -hex 32 >/etc/offsite.key; chown concordat-node-gateway /etc/offsite.key)
mkdir /etc/systemd/system/concordat-backup@gateway.service.d
printf '[Service]\\nEnvironment=BACKUP_DIR=/var/offsite BACKUP_KEY=--key=/etc/offsite.key
ReadWritePaths=/var/offsite\\n' \\
  >/etc/systemd/system/concordat-backup@gateway.service.d/override.conf
systemctl enable --now --no-block concordat-node@gateway concordat-backup@gateway.timer \\
    concordat-gateway@gateway
"""


def install(bench, machine):
    """What the packages put there."""
    programs, deploy = Path(machine.folder, "usr/bin"), Path(harness.ROOT, "deploy")
    programs.mkdir(parents=True)
    for name in ("concordat", "concordatd", "concordat-gateway"):
        shutil.copy(harness.lab_module.binary(bench.build, name), programs)
    for name in ("concordat-directory-backup", "concordat-configure", "proxy/concordat-staff"):
        shutil.copy(deploy / name, programs)
    shutil.copytree(deploy / "configure", programs / "configure")
    machine.furnish()
    shutil.copytree("/etc/alternatives", machine.path("etc/alternatives"), symlinks=True)
    machine.write("etc/group", Path(machine.path("etc/group")).read_text() + "www-data:x:33:\n")
    for unit in Path(bench.build, "deploy").glob("concordat-*@.*"):
        machine.copy(unit, f"etc/systemd/system/{unit.name}")
    return programs.parent


def shell(machine, commands):
    done = machine.run("bash", "-ec", "export PATH=/usr/bin:/usr/sbin\n"
                       + commands.replace("sudo ", ""), timeout=300)
    assert done.returncode == 0, (done.stdout + done.stderr
                                  + machine.run("journalctl", "-n", "30").stdout)
    return done.stdout


def configure(machine, name, options=""):
    """The doctor's findings about the test's loopback addresses and neighbours do not count."""
    return shell(machine, f"cd /root/{name}; concordat-configure {options} 2>&1 || [ $? = 1 ]")


def rehearse(bench, machine, real, address):
    """Leaves the instance `care` as it found it."""
    trial = Consortium(bench.build, Path(bench.folder, "trial"))
    trial.found(NAMES, keys_options=lambda name: ["--trial"])
    settings = (f"server: local\ninstance: care\nnode: {{metrics: ~}}\nurl: http://{address}\n"
                f"gateway: {{listen: '{address}', metrics: ~, pages: none,"
                " desk: /usr/bin/concordat}\n")
    for name, ledger in ("trial", trial), ("real", real):
        shutil.copytree(ledger.folder / "care", machine.path(f"root/{name}"))
        shell(machine, f"concordat-configure /root/{name} --instance care")
        machine.write(f"root/{name}/settings.yaml", settings)
    try:
        for institution in trial.institutions[1:]:
            trial.start(institution.node)
        check("is configured" in configure(machine, ".", "trial"), "a rehearsal runs")
    finally:
        trial.close()
    backups = "/var/lib/concordat-backup@care"
    check("runs another ledger, concordat.example/valley/trial"
          in configure(machine, ".", "real --force"), "its server is not overwritten")
    shell(machine, f"cp -a {backups} /var/kept; touch {backups}/notes.txt")
    files = ("find /etc/concordat* /etc/systemd/system/*.d /var/{lib,cache,backups}/concordat*"
             " -type f | sort")
    check(backups in configure(machine, ".", "trial --remove --dry-run")
          and "node.key" in shell(machine, files), "a dry run only lists what would go")
    refusal = "/run/systemd/system/concordat-node@care.service.d"
    shell(machine, f"mkdir {refusal}; printf '[Unit]\\nRefuseManualStop=yes' >{refusal}/a.conf\n"
                   "systemctl daemon-reload")
    check("concordat-node@care does not stop" in configure(machine, ".", "trial --remove")
          and "node.key" in shell(machine, files), "a node that still runs keeps its files")
    shell(machine, f"rm -r {refusal}; systemctl daemon-reload")
    for _ in range(2):
        check("is removed" in configure(machine, ".", "trial --remove"), "the rehearsal is removed")
    equal(shell(machine, files).split(), [f"{backups}/lock", f"{backups}/notes.txt"],
          "none of its files is left, and others stay")
    machine.write("root/real/settings.yaml", settings + "backups: {ledger: /var/kept}\n")
    check("backups of another ledger" in configure(machine, ".", "real"),
          "its backups never count as those of the real ledger")


def follow_guide(machine, ledger, addresses):
    page = (GUIDES / "systemd.md").read_text(encoding="utf-8").partition("## Run several")[2]
    first_run = re.search(r"```sh\n(.*?)```", page, re.S)[1]
    for name in NAMES:
        shutil.copytree(ledger.folder / name, machine.path(f"root/{name}/founding"))
    shell(machine, BY_HAND.format(listen=addresses["gateway"]))
    for name in NAMES[:2]:
        shell(machine, f"cd /root/{name}\n{first_run.replace('care', name)}")
        settings = Path(machine.path(f"root/{name}/founding/settings.yaml"))
        check(f"\ninstance: {name}\n" in settings.read_text(), "the settings name the instance")
        gateway = (f"url: http://{addresses[name]}\n"
                   f"gateway: {{listen: '{addresses[name]}', metrics: ~, pages: none,"
                   " desk: /usr/bin/concordat}\n")
        settings.write_text(f"server: local\ninstance: {name}\nnode: {{metrics: ~}}\n"
                            + (gateway if name == "care" else ""))
    for said in parallel(lambda name: configure(machine, name), NAMES[:2]):
        check("is configured" in said, said)
    ledger.wait_healthy()
    equal(machine.run("setpriv", "--reuid=concordat-node-backup", "--regid=concordat-node-backup",
                      "--clear-groups", "cat", "/etc/concordat@care/node.key",
                      "/var/lib/concordat@care/identity").stderr.count("Permission denied"), 2,
          "three instances run, and one cannot read another's key or data")

    ledger.run("submit", "transfer.roquefort", "pay", "--as", PARTY, "--arg", "debtor=lea",
               "--arg", "creditor=tom", "--arg", "amount=1.00 EUR", "--node", "care",
               profile=ledger.institutions[0].profile)
    shell(machine, "systemctl is-active concordat-backup@care.timer\n"
                   "concordat backup list /var/lib/concordat-backup@care --proved-within 1")
    equal(eventually(lambda: health(addresses["care"])), 200, "the gateway reaches its node")
    several_ledgers(machine)
    shutil.copy(ledger.institutions[0].governance_key, machine.path("root/care/founding/node/a"))
    check("must stay off the server" in configure(machine, "care"),
          "no governance key is installed")
    os.remove(machine.path("root/care/founding/node/a"))


def several_ledgers(machine):
    shell(machine, "mv /var/lib/concordat-backup@care /var/away\n"
                   "systemctl stop concordat-backup@care.timer")
    findings = json.loads(shell(machine, "concordat doctor --json || [ $? = 1 ]"))["findings"]
    shell(machine, "mv /var/away /var/lib/concordat-backup@care\n"
                   "systemctl start concordat-backup@care.timer")
    equal([one["remedy"] for one in findings
           if one["instance"] == "care" and ".timer is stopped" in one["text"]],
          ["run `systemctl enable --now concordat-backup@care.timer`"], "a stopped timer is named")
    equal({one["instance"] for one in findings}, set(NAMES), "the doctor tries each instance")
    check("`journalctl -u concordat-backup@care`" in json.dumps(findings),
          "and names that instance's unit")
    check("no /etc/concordat@car;" in shell(machine, "! concordat doctor --instance car 2>&1"),
          "a mistyped instance is refused")
    ledgers = json.loads(shell(machine, "concordat status --all --json || [ $? = 1 ]"))["ledgers"]
    equal([one["profile"] for one in ledgers if one["status"]],
          [f"/etc/concordat@{name}/profile.json" for name in sorted(NAMES)], "status shows each")


def adopt(machine, address):
    def effective():
        files = "/etc/concordat@gateway/node.yaml /etc/concordat-gateway@gateway/gateway.yaml"
        return shell(machine, f"python3 -c 'import sys, yaml; print([sorted(yaml.safe_load(open("
                              f"name)).items()) for name in sys.argv[1:]])' {files}\n"
                              "cat /etc/concordat-gateway@gateway/staff/zoe/*")
    before = effective()
    shell(machine,
          "cd /root/gateway; cp -a founding new; concordat-configure new --instance gateway"
          "; printf 'server: local\\ninstance: gateway\\n' >new/settings.yaml")
    check("changed by hand" in shell(machine, "concordat-configure /root/gateway/new 2>&1 || true"),
          "an installation that was not adopted is not overwritten")
    configure(machine, "gateway", "--adopt local --instance gateway")
    said = configure(machine, "gateway")
    check("is configured" in said, said)
    equal(effective(), before, "an adopted server keeps its settings and its staff")
    eventually(lambda: health(address))
    shell(machine, "cmp /etc/offsite.key /root/gateway/founding/node/backup.key\n"
                   "systemctl start concordat-backup@gateway\n"
                   "concordat backup verify /var/offsite --key /etc/offsite.key")
    check("update " not in configure(machine, "gateway"), "the next run changes nothing")


def restore_directory(machine):
    """By the command, and by hand as the guide shows."""
    page = (GUIDES / "back-up-the-directory.md").read_text(encoding="utf-8")
    by_hand = re.search(r"```sh\n(.*?)```", page, re.S)[1]
    by_hand = by_hand.replace("/concordat-gateway", "/concordat-gateway@care")
    by_hand = by_hand.replace(" concordat-gateway ", " concordat-gateway-care ")
    state, repository = "/var/lib/concordat-gateway@care", "/var/backups/concordat-directory@care"
    people = f"{state}/directory/sun/office.csv"
    shell(machine, f"cd /root; echo party,name > list\n"
                   f"install -D list {people}; chown -R concordat-gateway-care {state}\n"
                   "systemctl start concordat-directory-backup@care\n"
                   "systemctl stop 'concordat-directory-backup@care.*'\n"
                   f"rm -r {state}/directory; mv {repository} /var/away")
    check("does not open" in configure(machine, "care"), "a missing backup is not started anew")
    shell(machine, f"mv /var/away {repository}")
    for restore in (lambda: configure(machine, "care"), lambda: shell(machine, by_hand)):
        restore()
        equal(shell(machine, f"stat -c %U {people}; cat {people}\n"
                             "systemctl stop 'concordat-directory-backup@care.*'\n"
                             f"rm -r {state}/directory"),
              "concordat-gateway-care\nparty,name\n", "a lost directory is restored")


def health(address):
    try:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{address}/health", timeout=10) as answer:
            return answer.status
    except OSError as error:
        raise AssertionError(error) from error


def main(bench, args):
    """Instances of the node, the backup and the gateway."""
    if os.geteuid() != 0 or not shutil.which("systemd-nspawn"):
        raise Skip("a machine in a folder needs root and systemd-nspawn (systemd-container)")
    ledger = Consortium(bench.build, Path(bench.folder, "ledger"))
    addresses = {name: new_addresses()[0] for name in NAMES}
    ledger.found(NAMES, lambda name: ["--data", f"/var/lib/concordat@{name}",
                                      "--gateway", f"http://{addresses[name]}"])
    machine = Machine(os.path.join(bench.folder, "machine-" + uuid.uuid4().hex[:8]))
    try:
        machine.boot(f"--overlay-ro=/usr:{install(bench, machine)}:/usr")
        rehearse(bench, machine, ledger, addresses["care"])
        follow_guide(machine, ledger, addresses)
        adopt(machine, addresses["gateway"])
        restore_directory(machine)
    finally:
        machine.end()


if __name__ == "__main__":
    harness.main(main)
