"""Runs the guide to a separate care ledger, each command as the person whom it names. With
--restore, each of a host's two nodes is then lost and replaced, and a successor takes the other
host's seat."""
import re
from pathlib import Path

import guide
import harness

PAGE = "how-to/operate/care-ledger.md"
PEOPLE = {"Anna": "ville", "Bruno": "energie", "Chloé": "social",
          "Anna and Chloé": "ville social", "All three": "ville social energie"}
BLOCK = re.compile(rf"^({'|'.join(PEOPLE)}):\n\n(```sh\n(.*?)^```)$", re.M | re.S)
HOSTS = ["ledger.ville", "ledger2.ville", "ledger.social", "ledger2.social"]


def as_its_people(block: re.Match[str]) -> str:
    first, _, others = PEOPLE[block[1]].partition(" ")
    return f"<!-- test: at {first} -->\n{block[2]}\n<!-- test: also {others} -->"


def count_commands() -> None:
    text = Path(harness.ROOT, "docs", PAGE).read_text(encoding="utf-8").partition("\n## 4.")[0]
    typed = dict.fromkeys(("ville", "social", "energie"), 0)
    for block in BLOCK.finditer(text):
        for name in PEOPLE[block[1]].split():
            typed[name] += len(block[3].replace("\\\n", "").splitlines())
    harness.equal(len(BLOCK.findall(text)), text.count("```sh"), "each block says who runs it")
    harness.equal(typed, {"ville": 6, "social": 5, "energie": 2}, f"commands to found it: {typed}")


def main(bench, args):
    """Care on a ledger of its own."""
    count_commands()
    ports = [str(port) for port in harness.lab_module.free_ports(9, 0)]
    guide.run(bench, PAGE, [
        (BLOCK, as_its_people), (r"\b7201\b", ports[7]), (r"\b7202\b", ports[8]),
        *((f"{host}.example", f"127.0.0.{i + 1}") for i, host in enumerate(HOSTS)),
        ("founding keygen", "founding keygen --no-passphrase"),
        ("concordat status", r"eventually \g<0>"),  # as the doctor waits for all links
        ("founding sign", "founding sign --yes"),
        (r"\Z", f"<!-- test: {'restore_each' if args.restore else 'stop_care'} -->"),
    ], setup=f"PORTS=({' '.join(ports)})\n. {Path(__file__).resolve().with_suffix('.sh')}")


if __name__ == "__main__":
    harness.main(main, restore=False)
