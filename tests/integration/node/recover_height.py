"""A ledger goes back to the block before a wrong payment. The abandoned blocks also hold a veto, an
erasure, a revocation, pauses and cancelled timers, and the nightly backups have verified them."""
import json
import os
import pathlib
import shutil
import struct

import backups
import file_search
import harness
import recovery_load
from epochs import Epoch
from harness import check, equal, wait_for

SERVICE, MARKED = 65534, "zqmarkedperson"
MAGIC = b"concordat recovery 2\n"
PERSON = "zqrevokedperson"
STOPPED = ["cancelled.town", "paused.town", "resumed.town"]  # in the abandoned blocks
PAUSED_BEFORE = "earlier.town"
FINES = f"""rules 1
contract NAME version 1 effective 2020-01-01
party office = "{recovery_load.PARTY}"
on send() signed by office dated day(now, "UTC") {{ schedule fine() at now + duration("48h") }}
on fine() signed by clock {{ emit fined {{ amount: 40 }} }}
"""


class Case:
    def __init__(self, bench):
        self.bench, self.folder = bench, pathlib.Path(bench.folder)
        self.backups, self.cache = self.folder / "backups", self.folder / "cache"
        self.data = bench.lab.path("ville", "data")
        self.is_root = os.geteuid() == 0
        self.hand_over(self.backups, self.cache, pathlib.Path(self.data))

    def hand_over(self, *folders):
        """As the service's own folders."""
        for folder in folders:
            folder.mkdir(exist_ok=True)
            if self.is_root:
                os.chown(folder, SERVICE, SERVICE)

    def check_owner(self, *folders):
        if not self.is_root:
            harness.skip_part("the owner of what root writes", "this test does not run as root")
            return
        equal([str(path) for folder in folders for path in pathlib.Path(folder).rglob("*")
               if path.stat().st_uid != SERVICE], [], "root leaves only files of the service")

    def key(self, name):
        return f"--key={name}={self.bench.lab.path(name, 'keys', 'governance.key')}"

    def propose(self, action, *args):
        said = self.bench.lines("proposal", "new", "action", action,
                                *(f"--arg={arg}" for arg in args), self.key("ville"))
        return str(said[-1]["proposal"]["number"])

    def deploy_with_timer(self, name):
        (self.folder / "fines.rules").write_text(FINES.replace("NAME", name))
        self.bench.run("contract", "deploy", str(self.folder / "fines.rules"))
        self.bench.run("submit", name, "send", "--as", recovery_load.PARTY)

    def states(self):
        return [p["state"] for p in self.bench.lines("proposal", "list", "--all")]

    def pay(self, debtor):
        """Its request id and position. The receipt waits for a cosigned head."""
        request = recovery_load.pay(self.bench, debtor, f"--receipt={self.folder / debtor}.receipt")
        return request, self.bench.size() - 1

    def night(self, *options):
        """The two commands of concordat-backup.service; the backup and what the first one said."""
        taken = self.bench.run("backup", "new", str(self.backups), "--json", *options,
                               "--config", self.bench.lab.path("ville", "node.yaml"))
        check(backups.verify(self.bench, str(self.backups), f"--from={self.cache}")["proved"],
              "the nightly backup is verified")
        return json.loads(taken.stdout)["backup"], taken.stderr


def before_pauses_existed(case):
    """Returns the position of the raise to level 5. Each contract has a timer by then."""
    for name in *STOPPED, PAUSED_BEFORE:
        case.deploy_with_timer(name)
    raised = case.bench.size()
    case.bench.raise_level("5")
    case.bench.run("contract", "pause", PAUSED_BEFORE)
    return raised


def stop_contracts(case):
    bench = case.bench
    case.deploy_with_timer("later.town")
    for name in "later.town", "paused.town", "resumed.town":
        bench.run("contract", "pause", name)
    bench.run("contract", "resume", "resumed.town", "--grace=0")
    bench.run("timer", "cancel", "cancelled.town", "--all")


def history(case):
    """Returns the erased position, the wrong payment's position, and the requests from it on."""
    bench = case.bench
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    bench.run("key", "new", "lea", "--out", str(case.folder / "lea.key"))
    bench.run("party", "add", PERSON, f"--key={case.folder / 'lea.key.pub'}", "--as=ville.officer")
    bench.run("submit", recovery_load.CONTRACT, "pay", "--as", recovery_load.PARTY,
              f"--arg=debtor={MARKED}", f"--arg=creditor={MARKED}", "--arg=amount=0 EUR", code=1)
    erased = bench.size() - 1
    shorter = case.propose("setting_change", "name=history_days", "value=400")
    bench.run("proposal", "vote", shorter, "yes", case.key("energie"))
    case.propose("setting_change", "name=events_max", "value=2048")
    case.pay("early")
    shutil.copytree(case.night()[0], case.folder / "older")
    check(file_search.holders(str(case.folder / "older"), MARKED), "a backup has personal data")
    wrong, position = case.pay("wrong")
    bench.run("proposal", "vote", shorter, "no", case.key("social"))
    bench.run("key", "revoke", PERSON, f"--key={case.folder / 'lea.key.pub'}", "--as=ville.officer")
    bench.run("proposal", "new", "action", "erase", f"--arg=position={erased}")
    bench.run("erasure", "status", str(erased), "--wait", "110")
    case.pay("running")
    bench.run("backup", "new", str(case.folder / "unstopped"), "--config",
              bench.lab.path("ville", "node.yaml"))
    stop_contracts(case)
    late, _ = case.pay("late")
    equal(case.states(), ["refused", "open", "executed"],
          "one institution has vetoed the shorter history")
    return erased, position, {wrong, late}


def planned(case, erased, position, lost):
    bench = case.bench
    told, _ = recovery_load.plan(bench, f"--before-record={position}", sources=[case.data])
    annex = told["annex"]
    equal(told["records"], position, "the plan ends before the wrong payment")
    check(lost < {r["request_id"] for r in told["lost"]}, "it lists the abandoned requests")
    equal(annex["abandoned"]["requests"], 13, "and counts them for the signers")
    equal([p["number"] for p in annex["ended_proposals"]], [1, 2], "it ends both proposals")
    equal(annex["erasures"], [erased], "it repeats the erasure")
    equal(annex["pauses"], STOPPED, "it pauses what was stopped, if that exists and runs there")
    undone = {u["action"]: u["details"] for u in annex["undone"]}
    equal(set(undone), {"vote", "proposal_end", "key_revoke", "propose", "erase", "contract",
                        "contract_pause", "contract_resume", "timer_cancel", "timer_step"},
          "it lists every decision")
    equal(undone["key_revoke"][0], PERSON, "and tells the host whose key was revoked")
    by_time, _ = recovery_load.plan(bench, f"--before={told['lost'][0]['time']}",
                                    sources=[case.data])
    equal(by_time["height"], told["height"], "the payment's time leads to the same block")
    earlier, _ = recovery_load.plan(bench, f"--before-record={erased}", sources=[case.data])
    first = earlier["lost"][0]
    equal((first["party"], first["action"], first.get("erased")),
          (recovery_load.PARTY, "pay", True), "an erased request is listed too")
    said = bench.run("recovery", "plan", case.data, "--height=999", code=2).stderr
    check(f"possible heights: 1 to {told['sources'][0]['height']}" in said, said.strip())
    return told["height"]


def too_far_back(case, raised):
    said = case.bench.run("recovery", "plan", case.data, f"--before-record={raised}", code=2).stderr
    check("its timers would fire" in said and f"--before-record {raised + 1} " in said,
          f"below level 5, nothing could keep a contract stopped: {said.strip()}")


def request_of(document):
    size, = struct.unpack_from(">I", document, len(MAGIC))
    return document[len(MAGIC) + 4:][:size]


def tampered(case, epoch):
    """The annex and the votes can be neither changed nor dropped."""
    bench, copy = case.bench, case.folder / "copy.request"
    whole = pathlib.Path(epoch.document).read_bytes()
    for changed in whole.replace(b'"requests":13', b'"requests":10'), request_of(whole):
        copy.write_bytes(changed)
        said = bench.run("recovery", "sign", str(copy), "--key", epoch.key("social"), code=2).stderr
        check("annex was changed or removed" in said, said.strip())
    copy.write_bytes(whole.replace(b"\x02no", b"\x02ok"))
    said = bench.run("recovery", "sign", str(copy), "--key", epoch.key("social"), code=2).stderr
    check("votes, pauses or erasures are damaged" in said, said.strip())


def of_old_release(case, epoch):
    """Without the binding of its id to an annex, the request is what release 0.4 writes."""
    bench, old, older = case.bench, case.folder / "old.request", str(case.folder / "older")
    told = bench.json("recovery", "propose", older, "--nodes", bench.lab.path("nodes.json"),
                      "--institution=ville", "--epoch=9", f"--out={old}")
    body = bytearray(request_of(old.read_bytes()))
    body[body.index(bytes.fromhex(told["ledger_id"])) + 32 + 2] ^= 1  # the request id follows it
    old.write_bytes(body)
    bench.run("recovery", "sign", str(old), "--key", epoch.key("ville"), "--key",
              epoch.key("energie"))
    stranger = case.folder / "stranger"
    bench.run("institution", "keygen", "social", "--origin=a.example/b", f"--dir={stranger}")
    bench.run("recovery", "sign", str(old), "--key", str(stranger / "governance.key"))
    said = bench.run("recovery", "start", str(old), older, f"--data={case.folder / 'old'}",
                     code=1).stderr
    check("is left out" in said, "another ledger's key is named, and voids no other signature")
    check("leaves proposal 1 (setting_change) open" in said
          and not (case.folder / "old").exists(), "no node starts with the proposal open")


def without_pauses(case, epoch, height):
    """A source that lacks the pauses gives a document without any, as release 0.5 does."""
    bench, document = case.bench, str(case.folder / "running.request")
    bench.run("recovery", "propose", str(case.folder / "unstopped"), f"--height={height}",
              "--nodes", bench.lab.path("nodes.json"), "--institution=ville", "--epoch=8",
              f"--out={document}", "--key", epoch.key("ville"), "--key", epoch.key("energie"))
    said = bench.run("recovery", "start", document, case.data,
                     f"--data={case.folder / 'running'}", code=1).stderr
    check(f"does not pause {STOPPED[0]}," in said and not (case.folder / "running").exists(),
          "no node starts with a stopped contract running")


def stay_stopped(case):
    bench = case.bench
    equal([one["contract"] for one in bench.json("status", code=1)["installation"]["paused"]],
          sorted([*STOPPED, PAUSED_BEFORE]), "what was stopped is paused on the new nodes")
    for name in STOPPED:
        equal(len(bench.lines("timer", "list", name)), 1, f"the timer of {name} waits")


def recovered(case, height, erased):
    bench = case.bench
    epoch = Epoch(bench, 2, case.data)
    epoch.propose(f"--height={height}")
    tampered(case, epoch)
    of_old_release(case, epoch)
    without_pauses(case, epoch, height)
    said = epoch.sign("energie").stdout
    for words in "GIVEN UP", "key_revoke", "proposal 1 of ville", "proposed again", *STOPPED:
        check(words in said, f"a signer reads: {words}")
    check(PERSON not in said and PERSON.encode() not in pathlib.Path(epoch.document).read_bytes(),
          "but no party's name, since she may be of a member without a node")
    case.hand_over(pathlib.Path(epoch.data("ville")))
    sources = {"ville": case.data, "energie": str(case.folder / "older"),
               "social": epoch.data("ville")}
    begun = [epoch.begin(name, source=source) for name, source in sources.items()]
    digests = {json.loads(done.stdout)["state_digest"] for done in begun}
    equal(len(digests), 1, "the disk, a backup from before the erasure and a result give one state")
    case.check_owner(epoch.data("ville"))
    epoch.configs["ville"] += f"backups: {case.backups}\n"
    epoch.start()
    bench.wait_alarm("ville", "backup-old")
    equal(bench.status("ville")[1]["backup"], None, "no abandoned backup is shown as verified")
    listed = bench.run("backup", "list", str(case.backups), "--proved-within=3", code=1).stdout
    check("(before the recovery)" in listed, "nor does it count in the list")
    equal(case.states(), ["refused", "refused"], "no proposal survives the lost veto")
    stay_stopped(case)
    bench.run("erasure", "status", str(erased), "--wait", "110")
    equal(file_search.holders(os.path.join(epoch.data("energie"), "state"), MARKED), [],
          "what was erased stays erased")
    equal(case.pay("wrong2")[1], bench.facts()["epoch_size"] + 4 + len(STOPPED), "business goes on")
    equal([a["account"] for a in bench.lines("account", "list", f"{recovery_load.CONTRACT}/wallet")
           if "wrong]" in a["account"] or "late]" in a["account"]], [],
          "without the abandoned payments")


def nights(case, abandoned):
    """The abandoned backup has the latest name, as if a clock had been wrong."""
    bench, future = case.bench, str(case.backups / "2999-01-01T00-00-00.000Z")
    for suffix in "", ".checked.json":
        os.rename(abandoned + suffix, future + suffix)
    first, said = case.night("--keep=1")
    check(f"{future} may hold blocks that a recovery abandoned. It is kept" in said, said.strip())
    wait_for(lambda: bench.status("ville")[1]["backup"], "status shows the new backup")
    case.check_owner(case.backups, case.cache)
    said = backups.verify(bench, future, f"--from={case.cache}", code=2)["text"]
    check("from before that recovery" in said, "the new cache does not condemn an old backup")
    second, said = case.night("--keep=1")
    check("It was removed, because it may also hold erased data" in said, said.strip())
    equal([b["backup"] for b in bench.json("backup", "list", str(case.backups))["backups"]],
          [first, second], "the new history's backups remain")


def main(bench, _args):
    bench.level = 4
    bench.up(3, 500)
    case = Case(bench)
    raised = before_pauses_existed(case)
    erased, position, lost = history(case)
    abandoned, _ = case.night()
    for name in bench.nodes:
        bench.kill(name)
    too_far_back(case, raised)
    recovered(case, planned(case, erased, position, lost), erased)
    nights(case, abandoned)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
