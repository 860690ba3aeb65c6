"""The files that concordat-configure writes: for one ledger, and for a further one on its site.
No node runs, and the folders' keys are placeholders, so that each byte is known."""
import json
import shutil
import subprocess
from pathlib import Path

import harness
from harness import check, equal

DEPLOY = Path(harness.ROOT, "deploy")
ONE_LEDGER = Path(__file__).with_suffix(".txt")
SETTINGS = """server: root@ledger.ville.example
url: https://ledger.ville.example
other_gateways: {energie: https://ledger.energie.example, social: https://ledger.social.example}
proxy: {certificate: tls.crt, private_key: tls.key}
backups: {ledger: /mnt/backup/ledger, directory: /mnt/backup/directory}
gateway: {institution_name: Ville de Roquefort, institution_logo: arms.svg, managers: [roq.office]}
"""
MAIL = "mail: {relay: {host: smtp.ville.example}, from: office@ville.example, contracts: [a]}\n"
KEYS = ("node/client.crt node/backup.key node/genesis.bin node/lists/client.crt mail/client.crt "
        "gateway/backup.password gateway/arms.svg proxy/tls.crt proxy/tls.key").split()
WRONG = [  # in the further ledger's settings: old text, new text, and what the message says
    ("example/care\n", "example/my/care\n", "the site's URL with a path"),
    ("example/care\n", "example/desk\n", "uses /desk/ itself"),
    ("url: https://ledger.ville", "url: https://www.ville",
     "write https://ledger.ville.example/care"),
    ("server: root@ledger.v", "server: root@other.v", "runs on root@ledger.ville.example"),
    ("root@ledger2.ville", "root@ledger.ville", "name another machine"),
    ("../founding", "../funding", "is not another ledger's folder"),
    ("../founding", "../care", "is not another ledger's folder"),
    ("instance: care\n", "", "add its `instance`"),
    ("instance: care\n", "instance: zorg\n", "the instance care has this path")]


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")


def make_folder(folder: Path, port: int, nodes: list[str], owners: list[str]) -> None:
    """Of ville. A node's name is that of its institution, with a 2 for its second."""
    table = [{"name": name, "institution": institution, "head_keys": [name],
              "client": f"ledger{second}.{institution}.example:{port}",
              "peer": f"ledger{second}.{institution}.example:{port + 1}"}
             for name in nodes for institution in [name.rstrip("2")]
             for second in [name.removeprefix(institution)]]
    write(folder / "institution/institution", "ville")
    write(folder / "profile.json", json.dumps(
        {"origin": f"concordat.example/{folder.name}", "ledger_id": "00" * 32, "nodes": []}))
    write(folder / "configured.json", json.dumps(
        {"ledger": {"level": 4, "nodes": table}, "node_started": "ville",
         "authorities": {name: f"CA of {name}\n" for name in ("ville", "energie", "social")},
         "parties": {"node/lists": owners, "mail": owners}}))
    write(folder / "node/head.key.pub", "ville")
    for name in KEYS:
        write(folder / name, "")
    if "ville2" in nodes:
        write(folder / "node2/head.key.pub", "ville2")
        write(folder / "node2/client.crt", "")


class Desk:
    def __init__(self, folder: Path, cli: str, deploy: Path = DEPLOY) -> None:
        self.folder, self.cli, self.deploy = folder, cli, deploy

    def run(self, *words: str, code: int = 0) -> str:
        done = subprocess.run([str(self.deploy / "concordat-configure"), *words, "--offline",
                               "--program", self.cli], cwd=self.folder, capture_output=True,
                              text=True, check=False)
        assert done.returncode == code, f"{words}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def read(self, name: str) -> str:
        return (self.folder / name).read_text(encoding="utf-8")

    def has(self, name: str, *lines: str) -> None:
        text = self.read(name)
        equal([line for line in lines if f"{line}\n" not in text], [], f"{name} has {lines}")

    def listing(self, folder: str) -> str:
        """Without the delivered part of Apache's file, if that is unchanged."""
        delivered = (DEPLOY / "proxy/apache.conf").read_text(encoding="utf-8")
        names = json.loads(self.read(f"{folder}/configured.json"))["written"]
        return "".join(f"==> {name}\n{self.read(f'{folder}/{name}')}" for name in sorted(names)
                       ).replace(delivered[delivered.index("<IfDefine"):], "(as delivered)\n")


def configure_one_ledger(desk: Desk) -> str:
    make_folder(desk.folder / "founding", 7101, ["ville", "energie", "social"], ["roq.office"])
    early = {"founding/settings.yaml": SETTINGS + MAIL, "founding/node/node.yaml": "node: ville\n"}
    for name, text in early.items():
        write(desk.folder / name, text)
    check("has not had its first run" in desk.run(code=1), "settings that come too early")
    for name in early:
        (desk.folder / name).unlink()
    desk.run()
    first = desk.read("founding/settings.yaml")
    write(desk.folder / "founding/settings.yaml", SETTINGS + MAIL)
    desk.run()
    return f"==> the first settings.yaml\n{first}{desk.listing('founding')}"


def add_ledger(desk: Desk) -> None:
    make_folder(desk.folder / "care", 7201, ["ville", "ville2", "social2", "social"], [])
    (desk.folder / "care/gateway/arms.svg").unlink()
    check("--instance" in desk.run("care", "--like", "founding", code=2), "--like needs a name")
    desk.run("care", "--instance", "care", "--like", "founding")
    desk.has("care/settings.yaml", "second_server: root@ledger2.ville.example", "site: ../founding",
             "url: https://ledger.ville.example/care", "  ledger: /mnt/backup/ledger-care",
             "other_gateways:\n  social: https://ledger.social.example/care")
    before = desk.listing("founding")
    check("+ site_paths: [/care/]" in desk.run("care", "--dry-run"), "a dry run previews the site")
    equal(desk.listing("founding"), before, "and leaves it as it is")

    write(desk.folder / "care/settings.yaml", desk.read("care/settings.yaml").replace(
        "\nnode:\n", "\nnode:\n  workers: 3\n  listen_peer: 10.0.0.1:7202\n") + MAIL)
    desk.run("care")
    desk.has("founding/gateway/gateway.yaml", "site_paths: [/care/]")
    apache = desk.read("founding/proxy/apache.conf")
    check(apache.index("ProxyPass /care/ http://127.0.0.1:7280/ flushpackets")
          < apache.index("ProxyPass / "), "the path is passed on before the root")
    public = apache.partition("<IfDefine STAFF_URL>")[0].split("<VirtualHost")[1:]
    check(len(public) == 2 and all("ErrorLog /dev/null\n" in host and "CustomLog /dev/null" in host
                                   for host in public), "no log can hold a resident's address")
    desk.has("care/gateway/gateway.yaml", "site_root: /", "institution_logo: arms.svg",
             "mail_status: /var/lib/concordat-mail@care/status.json")
    check((desk.folder / "care/gateway/arms.svg").exists()
          and "managers" not in desk.read("care/gateway/gateway.yaml"), "only branding is copied")
    desk.has("care/mail/mail.yaml", "gateway: https://ledger.ville.example/care",
             "state: /var/lib/concordat-mail@care",
             "directory: /var/lib/concordat-gateway@care/directory")
    desk.has("care/node2/node.yaml", "node: ville2", "workers: 3", "listen_peer: 0.0.0.0:7202",
             "backups: /mnt/backup/ledger-care-2")
    for name in "gateway", "node2":
        nodes = json.loads(desk.read(f"care/{name}/profile.json"))["nodes"]
        equal({node["name"] for node in nodes if "gateway" in node}, {"ville", "social"},
              f"{name}: each gateway is listed with the node that it serves")
    equal(desk.run("care") + desk.run("founding"), "", "further runs change nothing")


def refuse_wrong_settings(desk: Desk) -> None:
    right, before = desk.read("care/settings.yaml"), desk.listing("founding")
    for old, new, words in WRONG:
        write(desk.folder / "care/settings.yaml", right.replace(old, new))
        said = desk.run("care", code=2)
        check("settings.yaml:" in said and words in said, said.strip())
        equal(desk.listing("founding"), before, "the site stays")
    write(desk.folder / "care/settings.yaml", right)
    (desk.folder / "founding").rename(desk.folder / "away")
    equal(desk.run("care") + desk.run("away"), "", "each folder also works without the other")
    (desk.folder / "away").rename(desk.folder / "founding")
    shutil.copytree(desk.folder / "care", desk.folder / "member",
                    ignore=shutil.ignore_patterns("node*"))
    check("no server to configure" in desk.run("member", code=2), "a non-hosting member is told")


def main(bench, _args):
    """One ledger is configured as before, and a further one takes two commands."""
    desk = Desk(Path(bench.folder), bench.cli)
    expected = ONE_LEDGER.read_text(encoding="utf-8")
    equal(configure_one_ledger(desk), expected, f"one ledger's files are as in {ONE_LEDGER.name}")
    add_ledger(desk)
    refuse_wrong_settings(desk)
    write(desk.folder / "care/settings.yaml",
          desk.read("care/settings.yaml").replace("site: ../founding\n", ""))
    desk.run("care")
    check(expected.endswith(desk.listing("founding")), "a ledger that leaves the site restores it")


if __name__ == "__main__":
    harness.main(main)
