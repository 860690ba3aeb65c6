"""A list import has many rows in flight, and still records each once and in order: through any
node, when it is killed, and when the leader is. Then the edges of SubmitSequence, and of sums."""
import json
import pathlib
import select
import socket
import subprocess

import district
import harness
from harness import check, equal, wait_for

CONTRACT, OFFICE, ROWS = "town.queue", "queue.office", 3000
# A row that comes early, late or twice is rejected, and a rejection is a record too.
# The zone is the ledger's, whose day a request without a legal date gets.
SOURCE = f"""rules 1
contract {CONTRACT} version 1 effective 2020-01-01
table queue [name: string(20), who: party] {{ last: int, since: date }}
on append(name: string(20), no: int) signed by anyone as who dated day(now, "Europe/Paris") {{
  clause 1 "Numbers follow each other"
  require no == (has(queue[name, who]) ? queue[name, who].last : 0) + 1
      else "out of order"
  set queue[name, who] = {{ last: no, since: date("2024-05-01") }}
}}
"""


class Office:
    def __init__(self, bench):
        self.bench, self.folder = bench, pathlib.Path(bench.folder)
        self.town = district.District(bench, election_ms=1000)
        self.town.cosigned = False
        self.town.register("ville", "clerk", "other")
        bench.run("key", "new", OFFICE, "--out", str(self.folder / "office.key"))
        bench.run("party", "add", OFFICE, "--key", str(self.folder / "office.key.pub"), "--as",
                  "ville.officer")
        (self.folder / "queue.rules").write_text(SOURCE)
        bench.run("contract", "deploy", str(self.folder / "queue.rules"))
        profile = pathlib.Path(bench.lab.profile)
        known = json.loads(profile.read_text())
        known["parties"][OFFICE] = str(self.folder / "office.key")
        profile.write_text(json.dumps(known))

    def size(self):
        return district.patiently(self.town.clerk, "Contracts/List").at.size

    def words(self, name, numbers, *options):
        path = self.folder / f"{name}.csv"
        path.write_text("name,no\n" + "".join(f"{name},{no}\n" for no in numbers))
        return ["request", "import", CONTRACT, str(path), "--event=append", "--as", OFFICE,
                f"--batch={name}", *options]

    def last(self, name):
        return int(self.bench.lines("row", "list", CONTRACT, f"queue[{name}]")[0]["row"]["last"])

    def interrupt(self, name, node, trouble):
        """On a busy machine an import may end before the trouble begins; then another is tried."""
        check(any(self.trouble_import(f"{name}{n}", node, trouble) for n in range(5)),
              f"{name}: the import was still running")

    def trouble_import(self, name, node, trouble):
        """Causes trouble whenever a further fifth is recorded, until the import has ended well.
        Returns whether the trouble came in the import's first half."""
        first, words = self.size(), self.words(name, range(1, ROWS + 1))
        in_time = False
        for fifth in 1, 2, 3:
            command = subprocess.Popen(
                [self.bench.cli, *words, *node, "--profile", self.bench.lab.profile],
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            while self.size() - first < fifth * ROWS // 5 and command.poll() is None:
                pass
            in_time |= self.size() - first < ROWS // 2
            trouble(command)
            command.wait(120)
        self.bench.run(*words)
        equal((self.size() - first, self.last(name)), (ROWS, ROWS),
              f"{name}: each row is recorded once, in order")
        return in_time


def imports(office):
    bench = office.bench
    for node in bench.nodes:
        first, height = office.size(), bench.status(node)[1]["height"]
        bench.run(*office.words(node, range(1, ROWS + 1), "--node", node))
        equal((office.size() - first, office.last(node)), (ROWS, ROWS), f"in order through {node}")
        blocks = int(bench.status(node)[1]["height"]) - int(height)
        check(blocks < ROWS / 20, f"in {blocks} blocks")

    words = office.words("gap", [*range(1, 200), 999, *range(200, 400)])
    check("gap.csv:201" in bench.run(*words, code=1).stderr, "a rejection names its own line")
    equal(office.last("gap"), 399, "and the rows after it are recorded")
    first = office.size()
    equal(bench.json(*words, code=1)["rejected_lines"], [201], "so does the report")
    equal(office.size() - first, 1, "a second run sends only the rejected row")

    signed, first = str(office.folder / "signed.jsonl"), office.size()
    bench.run(*office.words("signed", range(1, 501), "--out", signed))
    bench.run("request", "sign", signed, "--as", OFFICE)
    equal((len(bench.lines("submit", signed)), office.size() - first, office.last("signed")),
          (500, 500, 500), "a file of signed requests is submitted in order")

    def kill_leader(_command):
        leader = bench.leader()
        bench.kill(leader)
        bench.start(leader)
        bench.wait_well()

    office.interrupt("killed", [], lambda command: command.kill())
    office.interrupt("failover", [], kill_leader)
    follower = min(set(bench.nodes) - {bench.leader()})
    office.interrupt("forwarded", ["--node", follower], kill_leader)


def relay(listener, address, is_due):
    """Passes one connection on. Once it is due, the node's replies are lost, and then the link."""
    host, _, port = address.rpartition(":")
    with listener.accept()[0] as client, socket.create_connection((host, int(port))) as node:
        is_losing = False
        while ready := select.select([client, node], [], [], 1 if is_losing else 60)[0]:
            data = ready[0].recv(1 << 16)
            if not data:
                return
            is_losing = is_losing or (ready[0] is node and is_due())
            if ready[0] is client:
                node.sendall(data)
            elif not is_losing:
                client.sendall(data)


def lost_reply(office):
    bench, first = office.bench, office.size()
    profile = json.loads(pathlib.Path(bench.lab.profile).read_text())
    path = pathlib.Path(bench.lab.profile).with_name("relayed.json")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(60)
        address = profile["nodes"][0]["address"]
        profile["nodes"][0]["address"] = f"127.0.0.1:{listener.getsockname()[1]}"
        path.write_text(json.dumps(profile))
        command = subprocess.Popen(
            [bench.cli, *office.words("lost", range(1, 101)), "--profile", path],
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        relay(listener, address, lambda: office.size() - first > 10)
    equal(command.communicate(timeout=120)[0].strip(),
          "100 accepted, 0 rejected, 0 already recorded",
          "rows whose replies were lost count as this run's")


def sequences(office, node):
    town, name = office.town, f"api-{node}"
    reader = town.certified(node, "ville", "client")

    def envelope(no, party="clerk"):
        return town.envelope(town.body(party, CONTRACT, "append", {"name": name, "no": no}), party)

    def send(*envelopes):
        answer = reader.ask("Ledger/SubmitSequence", envelopes=envelopes)
        return answer if isinstance(answer, str) else [r.duplicate for r in answer.replies]

    one, two, three, four = map(envelope, (1, 2, 3, 4))
    forged = two[:-1] + bytes([two[-1] ^ 1])
    equal(send(one, forged, three), [False], f"{node}: a bad signature ends the sequence")
    equal(send(one, two, envelope(3, "other"), four), [True, False], "so does another party")
    equal(send(three, three, four), [False], "and a request that is in flight")
    equal((send(), send(b"", four)), ([], []), "nothing is recorded of an empty one, or after junk")
    equal(send(*[four] * 257), "TOO_LARGE", "257 requests are refused")
    equal(office.last(name), 3, "only the answered requests are recorded")


def sums(office):
    def ask(**fields):
        answer = office.town.clerk.ask("Query/Rows", contract=CONTRACT,
                                       **{"place": "queue"} | fields)
        return answer if isinstance(answer, str) else (answer.sum, answer.sum_rows,
                                                       len(answer.rows))

    rows = [row["row"] for row in office.bench.lines("row", "list", CONTRACT, "queue")]
    since = {"field": "since", "values": ["2024-05-01"]}
    equal(ask(sum="last"), (sum(int(row["last"]) for row in rows), len(rows), 0), "a sum, no rows")
    equal(ask(sum="last", where=[since | {"test": "TEST_BELOW"}]), (0, 0, 0), "a date narrows it")
    for narrowed in ({"place": "queue[gap]"}, {"keys": ["gap"]}, {"from_place": "queue[gap]"},
                     {"where": [{"field": "name", "test": "TEST_ONE_OF", "values": ["gap"]}]},
                     {"sum": "since"}, {"sum": "none"}):
        equal(ask(**{"sum": "last"} | narrowed), "BAD_REQUEST", f"refused: {narrowed}")


def main(bench, _args):
    office = Office(bench)
    lost_reply(office)
    imports(office)
    wait_for(bench.leader, "a leader")
    bench.wait_level()
    for node in bench.nodes:
        sequences(office, node)
    sums(office)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
