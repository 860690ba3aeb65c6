"""Gives an institution its next CA, and renews its certificates."""
import os
import signal

from harness import wait_for


def next_authority(bench, name, old, new):
    """Makes and enters it, and renews the certificates of node and client."""
    keys, made = bench.lab.path(name, old), bench.lab.path(name, new)
    bench.run("ca", "keygen", "--institution-dir", keys, "--dir", made)
    bench.run("ca", "add", os.path.join(made, "ca.crt"), "--as", name)
    bench.run("certificate", "new", "lab", "--institution-dir", made, "--dir",
              bench.lab.path(name, "client"), "--renew")


def renew_node(bench, name, authority):
    before = bench.log(name).count("certificate reloaded")
    bench.run("node", "keygen", name, "--institution-dir", bench.lab.path(name, authority), "--dir",
              bench.lab.path(name, "node"), "--renew")
    os.kill(bench.lab.pid(name), signal.SIGHUP)
    wait_for(lambda: bench.log(name), f"{name} has a new certificate",
             lambda log: log.count("certificate reloaded") > before, 10)
