"""Files are deleted, replaced or unmounted under a running node, or mounted too late."""
import json
import os
import shutil
import signal
from pathlib import Path

import harness
from harness import check, wait_for
from recovery_load import CONTRACT, PARTY


def data_of(bench, name):
    return Path(bench.lab.path(name, "data"))


def segments(bench, name):
    return sorted(data_of(bench, name).glob("log/segment-*"))


def pay(bench, name, events=1):
    path = Path(bench.folder, "events")
    path.write_text("\n".join(
        json.dumps({"args": {"debtor": "a" + os.urandom(28).hex(), "creditor": "mill",
                             "amount": "0.01 EUR"}}) for _ in range(events)))
    bench.run("submit", CONTRACT, "pay", "--as", PARTY, "--events", str(path), "--node", name,
              profile=bench.role(PARTY))


def sign_new_head(bench, name):
    """Returns the node's marker once it covers a new payment."""
    pay(bench, name)
    size = bench.status(name)[1]["size"]
    marker = data_of(bench, name) / "signed"
    wait_for(lambda: marker.exists() and b"\n%d\n" % size in marker.read_bytes(), "a signed head")
    return marker.read_bytes()


def expect_stop(bench, name, cause):
    wait_for(lambda: not bench.lab.pid(name), f"{name} stops because {cause}")
    reason = bench.log(name).rpartition("this node stops: ")[2].splitlines()[0]
    check(cause in reason, f"{name} stops: {reason}")


def restart(bench, name):
    bench.start(name)
    bench.wait_well()
    pay(bench, name)


def markers_lost(bench, name):
    data = data_of(bench, name)
    for file in ("signed", "identity", "starts"):
        sign_new_head(bench, name)
        content = (data / file).read_bytes()
        (data / file).unlink()
        expect_stop(bench, name, f"{file} was deleted")
        check((data / file).read_bytes() == content, f"it has rewritten {file}")
        restart(bench, name)
    older, newer = sign_new_head(bench, name), sign_new_head(bench, name)
    (data / "older").write_bytes(older)
    (data / "older").replace(data / "signed")
    expect_stop(bench, name, "signed was replaced")
    check((data / "signed").read_bytes() == newer, "an older signed head does not survive")
    restart(bench, name)


def segment_replaced(bench, name):
    bench.wait_level()
    segment = segments(bench, name)[-1]
    original = Path(bench.folder, "segment")
    os.link(segment, original)
    os.replace(shutil.copy(segment, Path(bench.folder, "copy")), segment)
    expect_stop(bench, name, f"{segment.name} was replaced")
    original.replace(segment)
    restart(bench, name)


def state_deleted(bench, name):
    shutil.rmtree(data_of(bench, name) / "state")
    expect_stop(bench, name, "data/state/")
    restart(bench, name)


def unmounted(bench, name):
    data = data_of(bench, name)
    sign_new_head(bench, name)
    disk = data.rename(data.with_name("disk"))
    data.mkdir(0o700)
    expect_stop(bench, name, "was deleted, moved or unmounted")
    check(not (data / "identity").exists(), "the mount point does not get the node's identity")
    shutil.rmtree(data)
    disk.rename(data)
    restart(bench, name)


def mounted_late(bench, name):
    data = data_of(bench, name)
    bench.kill(name, signal.SIGTERM)
    disk = data.rename(data.with_name("disk"))
    bench.start(name)
    expect_stop(bench, name, "with another disk")
    bench.wait_alarm(bench.leader(), "other-disk")
    shutil.rmtree(data)
    disk.rename(data)
    restart(bench, name)
    wait_for(lambda: not bench.facts()["alarms"], "other-disk clears")


def expect_alarm_without(bench, name, file):
    moved = file.rename(Path(bench.folder, "moved"))
    alarms = bench.wait_alarm(name, "log-damaged")["alarms"]
    check(f"{file.name} was deleted" in json.dumps(alarms), f"the node runs on without {file.name}")
    moved.rename(file)
    wait_for(lambda: bench.status(name)[1]["alarms"], "the alarm clears", lambda left: not left)


def history_lost(bench, name):
    data = data_of(bench, name)
    while not any(data.glob("checkpoints/*")):  # in small steps, so that there is only one
        pay(bench, name, events=500)
    wait_for((data / "log/snapshot").exists, "a snapshot")
    expect_alarm_without(bench, name, data / "log/snapshot")
    while len(segments(bench, name)) < 2:
        pay(bench, name, events=3000)
    expect_alarm_without(bench, name, segments(bench, name)[0])


def log_deleted(bench, name):
    for file in data_of(bench, name).glob("log/*"):
        file.unlink()
    expect_stop(bench, name, "was deleted")
    pay(bench, next(other for other in bench.nodes if other != name))
    wait_for(lambda: bench.status()[0] == 1, "status is degraded")


def main(bench, args):
    """Each fault strikes the current leader. --only selects one by name."""
    bench.up(3, log_segment_bytes=1 << 20, checkpoint_bytes=1 << 19)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    faults = {fault.__name__: fault for fault in (
        markers_lost, segment_replaced, state_deleted, unmounted, mounted_late, history_lost,
        log_deleted)}
    for fault in [args.only] if args.only else faults:
        faults[fault](bench, bench.leader())


if __name__ == "__main__":
    harness.main(main, only="")
