"""A private network for test machines: a namespace for each, joined by a bridge in another."""
import subprocess
import uuid


def ip(*words):
    subprocess.run(["ip", *words], check=True)


class Network:
    def __init__(self, hosts):
        """`hosts` has the names of each machine. The first entry is the bridge's own namespace."""
        self._prefix = "concordat-" + uuid.uuid4().hex[:6]
        self.hosts = hosts
        self.addresses = {name: f"10.77.0.{i + 1}" for i, name in enumerate(hosts)}
        self.hub = self.namespace(next(iter(hosts)))

    def namespace(self, name):
        return f"{self._prefix}-{name}"

    def names(self):
        return [(host, self.addresses[name]) for name in self.hosts for host in self.hosts[name]]

    def __enter__(self):
        for name, address in self.addresses.items():
            space = self.namespace(name)
            ip("netns", "add", space)
            ip("-n", space, "link", "set", "lo", "up")
            if space == self.hub:
                ip("-n", space, "link", "add", "eth0", "type", "bridge")
            else:
                ip("-n", self.hub, "link", "add", name, "type", "veth", "peer", "name", "eth0",
                   "netns", space)
                ip("-n", self.hub, "link", "set", name, "master", "eth0", "up")
            ip("-n", space, "address", "add", f"{address}/24", "dev", "eth0")
            ip("-n", space, "link", "set", "eth0", "up")
        return self

    def __exit__(self, *_):
        for name in self.hosts:
            subprocess.run(["ip", "netns", "delete", self.namespace(name)], check=False)
