"""Small file systems that fill up, and bits that flip in a file."""
import os
import subprocess

import harness

SIZE_MIB, LOW_MIB, STOP_MIB = 320, 160, 96


def mount(bench, name):
    """Moves the data of a node onto a small file system."""
    bench.kill(name, 15)
    data = bench.lab.path(name, "data")
    os.rename(data, data + ".moved")
    os.mkdir(data, 0o700)
    done = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={SIZE_MIB}m,mode=700", "tmpfs",
                           data],
                          capture_output=True, text=True)
    if done.returncode != 0:
        raise harness.Skip(f"no file system can be mounted here: {done.stderr.strip()}")
    subprocess.run(["cp", "-a", data + ".moved/.", data], check=True)
    with open(bench.lab.path(name, "node.yaml"), "a", encoding="utf-8") as f:
        f.write(f"disk_low_mib: {LOW_MIB}\ndisk_stop_mib: {STOP_MIB}\n")
    bench.start(name)
    bench.wait_well()


def free_mib(bench, name):
    facts = os.statvfs(bench.lab.path(name, "data"))
    return facts.f_bavail * facts.f_frsize / (1 << 20)


def fill(bench, name, leave_mib):
    """Leaves so much room on a node's disk; None: takes the filling away."""
    path = bench.lab.path(name, "data", "filling")
    if leave_mib is None:
        os.unlink(path)
        return
    with open(path, "ab") as f:  # in place: the node must not see it gone for a moment
        size = os.fstat(f.fileno()).st_size
        size += int((free_mib(bench, name) - leave_mib) * (1 << 20))
        os.ftruncate(f.fileno(), min(size, os.fstat(f.fileno()).st_size))
        os.posix_fallocate(f.fileno(), 0, max(1, size))
    print(f"{name} has {free_mib(bench, name):.0f} MiB left", flush=True)


def flip(path, at):
    with open(path, "r+b") as f:
        f.seek(at)
        byte = f.read(1)[0]
        f.seek(at)
        f.write(bytes([byte ^ 0x10]))
