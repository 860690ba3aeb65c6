"""The texts and recorded events on which the two implementations are compared."""

import re
import subprocess
import sys
from pathlib import Path

from grammar import DECLARATIONS, STATEMENTS

sys.path.append(str(Path(__file__).resolve().parents[1] / "vectors"))
from language_pages import language_pages  # noqa: E402

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
CONTRACT_BYTES_MAX = 512 << 10
FOLDERS = ["contracts", "tests/vectors/rules"]
EXAMPLE = re.compile(r"^```rules(?: (file|frame)=\S+)?\n(.*?)^```", re.M | re.S)


def page_texts() -> dict[str, str]:
    """The valid examples, put together as tests/vectors/docs_examples.py tells. Those of modules
    and `keep` are left out, since no compiler gets them unexpanded."""
    pages = [page for page in language_pages() if page.name not in ("modules.md", "keep.md")]
    blocks = [(page, block) for page in pages for block in EXAMPLE.finditer(page.read_text())]
    texts: dict[str, str] = {}
    current = frame = ""
    for page, block in blocks:
        role, text = block.groups()
        name = f"{page.name}:" + str(block.string.count("\n", 0, block.start()) + 1)
        if role == "frame":
            frame = text
        elif role or text.startswith("rules 1"):
            current, texts[name] = name, text
        elif not frame:
            texts[current] += "\n" + text
        elif text.split()[0] in DECLARATIONS:
            texts[name] = frame.replace("  …\n", "") + text
        else:
            texts[name] = frame.replace("  …\n", text)
    return texts


def declaration(line: str, number: int, arguments: list[tuple[str, str]]) -> str:
    first = line.split()[0]
    if first in DECLARATIONS:
        return line
    used = ", ".join(field for field, name in arguments if re.search(rf"\b{name}\b(?!:)", line))
    body = line if first in STATEMENTS else f"let z = {line}"
    return f"on line_{number}({used}) signed by office dated today() {{ {body} }}"


def form_texts() -> dict[str, str]:
    frame = (HERE / "frame.rules").read_text()
    fields = frame.split("record Arguments {")[1].split("}")[0]
    arguments = re.findall(r"((\w+)\??: (?:list<.*?>|[^,\n]+))", fields)
    texts: dict[str, str] = {}
    for number, line in enumerate((HERE / "forms.txt").read_text().split("\n"), 1):
        if line.startswith("//"):
            name = f"forms.txt:{number}"
        elif line:
            texts[name] = texts.get(name, frame) + declaration(line, number, arguments) + "\n"
    return texts


def with_tests(concordat: str, contract: Path) -> dict[str, str]:
    """The contract followed by its test files, in as few texts as the size limit allows."""
    rules = contract.read_text()
    name = str(contract.relative_to(ROOT))
    texts = {name: rules}
    for path in sorted(contract.with_suffix(".tests").glob("*.test")):
        tests = "\n" + subprocess.check_output([concordat, "contract", "expand", path], text=True)
        if len((texts[name] + tests).encode()) > CONTRACT_BYTES_MAX or "\ndefine " in tests:
            name = str(path.relative_to(ROOT))  # two files may define the same name
        texts[name] = texts.get(name, rules) + tests
        if len(texts[name].encode()) > CONTRACT_BYTES_MAX:  # each part may have that size
            texts[name] = re.sub(r"^ *(//.*\n)?", "", texts[name], flags=re.M)
    return texts


def all_texts(concordat: str) -> dict[str, str]:
    paths = [path for folder in FOLDERS for path in sorted((ROOT / folder).glob("*.rules"))]
    contracts = {name: text for path in paths
                 for name, text in with_tests(concordat, path).items()}
    return page_texts() | form_texts() | contracts


def recorded_events(name: str) -> list[str]:
    events = name.replace("contracts/", "tests/vectors/contracts_events/")
    path = (ROOT / events).with_suffix(".events.jsonl")
    return [line for line in path.read_text().split("\n") if line] if path.exists() else []
