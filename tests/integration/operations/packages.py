"""The installed programs work away from the checkout: three institutions found a ledger at the
default level, settle a month, and start a gateway with the files that founding wrote.

Without options it is what `meson install` puts below DESTDIR, with this checkout out of sight. With
--debs DIR it is the packages of `deploy/package`, on three fresh machines: Debian's base
system in folders (mmdebstrap), with a real systemd (systemd-nspawn) and no compiler. There they are
installed, upgraded, removed and purged, too. --base DIR is such a base system that is there."""
import os
import re
import subprocess

import harness
from harness import Skip, check, equal
from installation import UNIT, Desk, addresses, found, on_machines, use


def installed(bench):
    """What `meson install` puts below DESTDIR."""
    target = os.path.join(bench.folder, "destdir")
    done = subprocess.run(["meson", "install", "-C", bench.build, "--no-rebuild", "--quiet"],
                          env=dict(os.environ, DESTDIR=target), capture_output=True, text=True)
    check(done.returncode == 0, f"meson install{done.stdout[-2000:]}{done.stderr[-2000:]}")
    there = {os.path.relpath(os.path.join(folder, name), target)
             for folder, _, names in os.walk(target) for name in names}
    prefix = next(name for name in there if name.endswith("bin/concordat"))[:-len("bin/concordat")]
    for name in ("bin/concordatd", "bin/concordat-verify",
                 "share/concordat/contracts/community.rules",
                 "share/man/man1/concordat-submit.1", "share/man/man5/concordat-node.yaml.5",
                 "share/man/man8/concordatd.8", "share/bash-completion/completions/concordat",
                 "share/zsh/site-functions/_concordat", "share/doc/concordat/examples/node.yaml",
                 "bin/concordat-gateway", "lib/systemd/system/concordat-gateway.service",
                 "share/fish/vendor_completions.d/concordat.fish",
                 f"lib/systemd/system/{UNIT}@.service",
                 f"lib/systemd/system/{UNIT}.service", "share/doc/concordat/docs/README.md"):
        check(prefix + name in there, f"{name} is installed")
    with open(os.path.join(harness.ROOT, "debian", "changelog"), encoding="utf-8") as f:
        package = re.match(r"concordat \(([^-)]*)", f.readline())[1]
    said = subprocess.run([bench.cli, "version"], capture_output=True, text=True).stdout
    equal(said.strip().partition("+")[0], f"concordat {package}",
          "debian/changelog has the project's version")
    return os.path.join(target, prefix.rstrip("/"))


def main(bench, args):
    """Installed programs away from the checkout; --debs DIR: packages on fresh machines."""
    if os.geteuid() != 0:
        raise Skip("to put the checkout out of sight needs root")
    if args.debs:
        on_machines(bench.folder, args.debs, args.base)
        return
    programs = installed(bench)
    desks = [Desk(bench, name, address, programs) for name, address in addresses()]
    try:
        found(desks)
        use(desks)
    finally:
        for desk in desks:
            desk.stop()


if __name__ == "__main__":
    harness.main(main, debs="", base="")
