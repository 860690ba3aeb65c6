"""image.py DEBS BASE: builds the OCI image on the Debian root BASE, and settles a month on the
services of compose.yaml.

It needs no container engine: buildah runs each service's command in a chroot, as the image's user
and with the service's volumes and environment. All share one loopback device. tests/platforms/run
calls it as process 1 of a namespace, so no service or mount outlives it."""
import os
import subprocess
import sys
import tempfile

import yaml

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
import installation  # noqa: E402
import roots  # noqa: E402
from harness import ROOT, check, equal  # noqa: E402

SOURCES = os.path.join(ROOT, "deploy", "image")
NODES = ("ville", "energie", "social")


class Compose:
    def __init__(self, folder):
        self.folder = folder
        driver = "overlay" if "overlay" in roots.output("cat", "/proc/filesystems") else "vfs"
        self.buildah = ["buildah", "--root", f"{folder}/storage", "--runroot", f"{folder}/run",
                        "--storage-driver", driver]
        with open(f"{SOURCES}/compose.yaml", encoding="utf-8") as f:
            self.services = yaml.safe_load(f)["services"]
        self.network = f"--net={folder}/network"
        roots.output("touch", f"{folder}/network")
        roots.output("unshare", self.network, "ip", "link", "set", "lo", "up")

    def ask(self, *arguments):
        return roots.output(*self.buildah, *arguments)

    def build(self, debs, base):
        scratch = self.ask("from", "scratch")
        self.ask("add", "--quiet", scratch, base, "/")
        self.ask("config", "--env", "PATH=/usr/sbin:/usr/bin", scratch)
        self.ask("commit", "--quiet", "--rm", scratch, "localhost/base")
        subprocess.run([*self.buildah, "build", "--isolation", "chroot", "--pull-never",
                        "--build-arg", "BASE=localhost/base", "--tag", "localhost/concordat",
                        "--file", f"{SOURCES}/Containerfile", debs], check=True)


class Service(installation.Desk):
    def __init__(self, compose, name):
        self.name, self.compose, self.node = name, compose, None
        spec = compose.services[name]
        self.container = compose.ask("from", "--pull-never", spec["image"])
        self.files = compose.ask("mount", self.container)
        with open(f"{self.files}/etc/hosts", "w", encoding="ascii") as f:
            f.write(f"127.0.0.1 localhost {' '.join(NODES)}\n")
        image = yaml.safe_load(compose.ask("inspect", self.container))["OCIv1"]["config"]
        self.main = " ".join(spec.get("entrypoint", []) + spec.get("command", image["Cmd"]))
        self.home = f"{compose.folder}/keys"
        self.options = ["--no-hosts", "--cap-drop=all",
                        *(f"--env={k}={v}" for k, v in spec.get("environment", {}).items()),
                        *(self.volume(*text.split(":", 1)) for text in spec["volumes"])]

    def volume(self, name, target):
        """As in Docker and Podman, a new named volume is a copy of its mount point."""
        path = os.path.join(SOURCES if name.startswith(".") else self.compose.folder, name)
        if not os.path.exists(path):
            roots.output("cp", "-a", self.files + target.partition(":")[0], path)
        return f"--volume={path}:{target}"

    def command(self, text):
        return {"args": ["nsenter", self.compose.network, *self.compose.buildah, "run",
                         "--isolation", "chroot", *self.options, self.container, "sh", "-c", text],
                "stdin": subprocess.DEVNULL}

    def start(self):
        self.node = subprocess.Popen(**self.command(f"echo $$ >/tmp/pid; exec {self.main}"))

    def stop(self):
        if self.node and self.node.poll() is None:
            self.must("kill $(cat /tmp/pid)")
            equal(self.node.wait(90), 0, f"{self.name} stops on SIGTERM")


def test(compose, nodes):
    found = Service(compose, "found")
    equal(found.must("id -u"), "10001\n", "the image does not run as root")
    found.must("concordat-gateway --version && test -s /usr/share/concordat/pages/index.html")
    found.must(found.main)
    cli, grid = Service(compose, "cli"), Service(compose, "cli")
    grid.options.append("--env=CONCORDAT_PROFILE=/work/energie/profile.json")

    def up():
        nodes[:] = [Service(compose, name) for name in NODES]
        for node in nodes:
            node.start()
        installation.wait_well([cli])

    up()
    cli.must(cli.main)
    cli.must("concordat submit transfer.roquefort pay --as pmo.roquefort "
             "--arg debtor=lea --arg creditor=mill --arg 'amount=12.50 EUR'")
    installation.settle(cli, grid)
    for node in nodes:
        node.stop()
    check("already founded" in found.must(found.main), "a second start keeps the keys")
    up()
    installation.check_bill(cli)


def main(debs, base):
    with tempfile.TemporaryDirectory(dir=os.path.dirname(base)) as folder:
        # overlay works on tmpfs even where the host's own file system is an overlay.
        roots.output("mount", "-t", "tmpfs", "tmpfs", folder)
        compose, nodes = Compose(folder), []
        try:
            compose.build(debs, base)
            test(compose, nodes)
        finally:
            for node in nodes:
                node.stop()
            roots.output("umount", "--lazy", folder)


if __name__ == "__main__":
    main(*sys.argv[1:])
