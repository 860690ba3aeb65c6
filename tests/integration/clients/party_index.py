"""Lists and watches from a node with indexes equal those from a node that scans, while
policies, mandates and looked-up rows change at random. Long run: --rounds 200 --seed N."""
import glob
import os
import random
import shutil

import harness
from district import District, patiently
from harness import check
from node_settings import append, restart
from persons_town import Reader

HERE = os.path.dirname(os.path.abspath(__file__))
FILES = "test.files"
PEOPLE = ["keeper", "2026-01-01", *(f"p{i}" for i in range(30))]
# Some look like a party, or need escapes.
IDS = ["p1", "", 'a":"b', "c\\", "é\n],", *(f"id{i}" for i in range(50))]
FOLDERS = [*IDS[:5], *(f"id{i}f" for i in range(50))]
TABLES = ("deputy", "folder", "sheet", "remark", "stamp", "pin")
RULES = [
    "on table folder to this.owner and representatives",
    "on table sheet, stamp, account fees to folder[this.folder].owner and representatives",
    "on table sheet to folder[this.folder].guests",
    "on table remark, emit rung to folder[sheet[this.sheet].folder].owner and representatives",
    "on table remark to this.author and representatives if this.no > 1",
    "on emit rung to this.caller and representatives",
]
SCANNING_RULES = [
    "on table remark to shelf[this.no].owner",
    "on table remark to anyone as who if has(deputy[who, this.author])",
    "on account fees to anyone as who if has(deputy[keeper, who])",
    "on table total, emit rung to everybody",
    "on table stamp to keeper and representatives",
]


def change_policy(d, draw, turn):
    rules = draw.sample(RULES, 5) + (draw.sample(SCANNING_RULES, 3) if turn % 2 else [])
    text = ('access 1 for version 1\nrepresentatives "x" from deputy: agent for holder '
            "if this.active\n" + "".join(f'allow "x" {rule}\n' for rule in rules))
    set_policy(d, text)


def set_policy(d, text):
    d.do("ledger.ville ledger.energie ledger.social", "ledger", "policy_set",
         dict(contract=FILES, version=1, policy=text))


def change_rows(d, draw, count):
    """Returns the position of the last request."""
    makers = dict(no=lambda: draw.randrange(4), active=lambda: draw.random() < 0.6,
                  seal=lambda: draw.randbytes(4), guests=lambda: draw.sample(PEOPLE, 1),
                  id=lambda: draw.choice(IDS), target=lambda: draw.choice(FOLDERS))
    events = dict(appoint="holder agent active", assign="target owner guests no", charge="target",
                  file="id target seal no", note="id no author", ring="id author",
                  drop="id target no", tidy="id")
    for _ in range(count // 20):
        body = d.body(draw.choice(PEOPLE), FILES, "")
        for action in draw.choices(list(events), (2, 5, 2, 5, 5, 2, 1, 1), k=20):
            args = {name: makers.get(name, lambda: draw.choice(PEOPLE))()
                    for name in events[action].split()}
            body.events.extend(d.body("", FILES, action, args).events)
        position = d.send(body)[0].position
    return position


def rows(reader, **query):
    pages, token = [], b""
    while token or not pages:
        page = reader.ask("Query/Rows", contract=FILES, page_token=token, local=True, **query)
        if isinstance(page, str):
            return page
        token = page.next_page_token
        pages.append(([row.json for row in page.rows], token, page.sifted))
    return pages


def compare(d, draw, what):
    people = [draw.choice(("keeper", "2026-01-01", "p5")), *draw.sample(PEOPLE, 5)]
    pairs = [[d.person(p, node) for node in ("ville", "energie")] for p in people]
    pairs.append([Reader(d, node, "desk/officer") for node in ("ville", "energie")])
    pairs.append([Reader(d, node).open("p0", True) for node in ("ville", "energie")])
    size = patiently(pairs[0][1], "Contracts/List").at.size
    d.wait_indexed(pairs[0][0])
    before = [d.metric("read_examined_total", node) for node in ("ville", "energie")]
    for pair in pairs:
        for table in TABLES:
            query = dict(place=table, descending=draw.random() < 0.5,
                         page_size=draw.choice((0, 0, 0, 7 if table != "remark" else 70)))
            if table in ("folder", "sheet", "remark") and draw.random() < 0.4:
                bound = draw.choice(("from_place", "through_place", "before_place"))
                query[bound] = f"{table}[{draw.choice(IDS[5:])}]"
            indexed, scanned = (rows(reader, **query) for reader in pair)
            assert indexed == scanned, (query, indexed, scanned)
        query = dict(until_now=True, requests=draw.random() < 0.7,
                     contract=draw.choice(("", FILES)),
                     actions=draw.choice(([], [], ["tidy", "admit"], ["tidy", "note"])),
                     from_position=draw.choice((0, 0, draw.randrange(size))))
        indexed, scanned = (patiently(reader, "Ledger/Watch", **query) for reader in pair)
        assert indexed == scanned, (query, {e.position for e in scanned} ^
                                    {e.position for e in indexed})
        for reader in pair:
            reader.channel.close()
    work = [d.metric("read_examined_total", n) - b for n, b in zip(("ville", "energie"), before)]
    check(work[0] < work[1], f"{what}: equal answers, examining {work[0]:.0f} of {work[1]:.0f}")


def check_watch_of_actions(d):
    """The keeper also reads every sheet, but pays only for the records that she asks for,
    although she reads only a part of those of `charge`."""
    reader = d.person("keeper")
    first = patiently(reader, "Contracts/List").at.size
    d.do("keeper", FILES, "admit", dict(who="p1"))
    d.do("p4", FILES, "charge", dict(target="nobody's"))
    d.do("p4", FILES, "file", *(dict(id=f"s{n}", target="none", seal=bytes(4), no=1)
                                for n in range(40)))
    patiently(reader, "Contracts/List")
    d.wait_indexed(reader)
    before = d.metric("read_examined_total", "ville")
    entries = patiently(reader, "Ledger/Watch", contract=FILES, actions=["admit", "charge"],
                        from_position=first, until_now=True)
    harness.equal([entry.action for entry in entries], ["admit"], "a watch has her record")
    harness.equal(d.metric("read_examined_total", "ville") - before, 2,
                  "and examines only those of its actions")


def check_scans_block_no_page(d):
    """Each scan judges thousands of rows, in far more pieces than a full page takes."""
    d.do("p4", FILES, "file", *(dict(id="id9", target="none", seal=n.to_bytes(4, "big"), no=1)
                                for n in range(12000)), batch=500)
    set_policy(d, 'access 1 for version 1\nallow "x" on table stamp to anyone as who '
                  'if this.folder == "nowhere" && has(deputy[who, who])\n')
    reader = d.person("p7")
    patiently(reader, "Contracts/List")
    call = reader.channel.unary_unary("/concordat.v1.Query/Rows",
                                      lambda query: query.SerializeToString())
    tables, answered, calls = ["stamp"] * 24 + ["member"], [], []
    for table in tables:
        query = d.schema.message(d.schema.calls["Query/Rows"].input_type, contract=FILES,
                                 place=table, local=True)
        calls.append(call.future(query, metadata=[("concordat-session", reader.session)]))
        calls[-1].add_done_callback(lambda _, table=table: answered.append(table))
    check(all(sent.result(60) for sent in calls), "each list is answered")
    harness.wait_for(lambda: len(answered) == len(tables), "the order of the answers is known")
    # In order of arrival, the page would be last. A scan can end before a slow client sends it.
    ended = answered.index("member")
    check(ended < len(tables) // 2, f"a page overtakes most earlier scans ({ended} had ended)")


def main(bench, args):
    """The indexes against a full scan."""
    harness.note(f"seed {args.seed}")
    draw = random.Random(args.seed)
    d = District(bench, strict=True)
    index = bench.lab.path("ville", "data", "index")
    restart(d, "energie", 15, lambda: append(bench.lab.path("energie", "node.yaml"),
                                             "index_mib: 0\n"))
    bench.run("contract", "deploy", f"{HERE}/party_index.rules")
    d.register("ville", *PEOPLE)
    d.do("keeper", FILES, "admit", *({"who": p} for p in PEOPLE))
    d.grant("p0", FILES, "fees")
    d.certificate("ville", "desk", "--officer", "--party=p2", "--party=p3")
    erased = change_rows(d, draw, 300)
    d.do("p4", FILES, "note", *(dict(id="id7", no=no, author="p2") for no in range(4, 300)))
    # The party index leaves out values that look like amounts, so p5's watches scan.
    d.do("p4", FILES, "assign", dict(target="3 kg", owner="p5", guests=[], no=9))
    d.do("p4", FILES, "file", dict(id="heavy", target="3 kg", seal=bytes(4), no=1))
    check(not glob.glob(index), "a node has no party index until a read needs it")
    d.do("p4", FILES, "drop", dict(id="id7", target="none", no=4))
    d.do("p4", FILES, "note", dict(id="id7", no=4, author="p2"))
    compare(d, draw, "no policy")
    for turn in range(args.rounds):
        change_policy(d, draw, turn)
        compare(d, draw, "new policy")
        change_rows(d, draw, 60)
        compare(d, draw, "changed rows")
    check("read policy" not in bench.log("ville") and "party index" not in bench.log("ville"),
          "every policy compiled, and the index never failed")

    d.agree("erase", position=str(erased))
    # A node that is down while the erasure cuts the log gets a snapshot, and builds its row index.
    bench.run("erasure", "status", str(erased), "--wait", "110")
    restart(d, "ville", 15, lambda: shutil.rmtree(index))
    compare(d, draw, "rebuilt after an erasure")
    restart(d, "ville", 15, lambda: None)
    change_rows(d, draw, 60)
    compare(d, draw, "resumed")
    change_rows(d, draw, 60)
    restart(d, "ville", 9, lambda: append(f"{index}/CURRENT", "damaged"))
    compare(d, draw, "after a crash, and rebuilt after damage")
    check([d.metric("row_index", node) for node in ("ville", "energie")] == [3, 0] and
          "row index" not in bench.log("ville"), "the row index never had to be built")

    check_watch_of_actions(d)
    check_scans_block_no_page(d)

    set_policy(d, "not a policy")
    check(rows(d.person("p2"), place="sheet") == "OTHERS_DATA" and
          "adds no readers" in bench.log("ville"), "an invalid policy adds nobody")


if __name__ == "__main__":
    harness.main(main, seed=1, rounds=4)
