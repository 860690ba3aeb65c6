"""Minimal Debian systems in folders, with the host's mirrors, proxies and CA certificates."""
import os
import shutil
import subprocess

CODENAMES = {"12": "bookworm", "13": "trixie"}
LOCAL_CAS = "/usr/local/share/ca-certificates"
# Mounts exist only in the command's own namespace, so removing a root never deletes through one.
# The shell stays as process 1: it reaps orphans, and its exit ends whatever is still running.
ENTER = """
root=$1 cache=$2; shift 2
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mount --rbind /sys "$root/sys"
[ -z "$cache" ] || mount --mkdir --bind "$cache" "$root/ccache"
chroot "$root" "$@"
exit
"""


def output(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def mirror(label="Debian"):
    """The host's mirror of that archive; empty if it has none."""
    return output("apt-get", "indextargets", "--format", "$(REPO_URI)",
                  f"Label: {label}").partition("\n")[0]


def bootstrap(release, folder, include=()):
    suite = CODENAMES[release]
    sources = [f"deb {mirror()} {suite} main"]
    if security := mirror("Debian-Security"):
        sources.append(f"deb {security} {suite}-security main")
    proxies = output("apt-config", "dump", "--no-empty", "Acquire::http", "Acquire::https")
    options = [f"--aptopt={line}" for line in proxies.splitlines()]
    options.append('--aptopt=Acquire::Languages "none"')
    options += [f"--include={name}" for name in include]
    if os.path.isdir(LOCAL_CAS):
        options += [f'--setup-hook=mkdir -p "$1{LOCAL_CAS}"',
                    f"--setup-hook=sync-in {LOCAL_CAS} {LOCAL_CAS}"]
    subprocess.run(["unshare", "--mount", "--propagation", "private", "mmdebstrap", "--quiet",
                    "--variant=minbase", "--dpkgopt=force-unsafe-io", *options, suite, folder,
                    *sources], stdin=subprocess.DEVNULL, check=True)
    shutil.copy("/etc/hosts", os.path.join(folder, "etc"))


class Root:
    """A bootstrapped folder in which commands run."""

    def __init__(self, folder, ccache=""):
        self.folder, self.ccache = folder, ccache
        self.environment = {name: value for name, value in os.environ.items()
                            if name.lower() in ("http_proxy", "https_proxy", "no_proxy")}
        self.environment.update(PATH="/usr/local/bin:/usr/sbin:/usr/bin", HOME="/root",
                                LANG="C.UTF-8")
        if ccache:
            self.environment.update(CCACHE_DIR="/ccache", CCACHE_NOHASHDIR="1")
        self.copy_npm_settings()

    def copy_npm_settings(self):
        settings = {"NODE_EXTRA_CA_CERTS": os.environ.get("NODE_EXTRA_CA_CERTS", "")}
        if shutil.which("npm"):
            for key in "registry", "proxy", "https-proxy", "cafile":
                name = "npm_config_" + key.replace("-", "_")
                settings[name] = output("npm", "config", "get", key)
        for name, value in settings.items():
            if os.path.isfile(value):
                shutil.copy(value, self.path(f"etc/{name}.pem"))
                value = f"/etc/{name}.pem"
            if value not in ("", "null"):
                self.environment[name] = value

    def path(self, name):
        return os.path.join(self.folder, name)

    def run(self, script, check=True, **options):
        """Runs a shell script in the root's checkout."""
        done = subprocess.run(
            ["unshare", "--mount", "--propagation", "private", "--pid", "--kill-child", "bash",
             "-ec", ENTER, "enter", self.folder, self.ccache, "sh", "-ec",
             f"cd /src/concordat; {script}"],
            env=self.environment, stdin=subprocess.DEVNULL, text=True, **options)
        if check and done.returncode != 0:
            raise AssertionError(f"{script}: exit {done.returncode}")
        return done
