"""lib/base/catalog.py accepts a catalog as editors save it, and names the line of each mistake."""
import subprocess
import sys
import tempfile
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[3] / "lib/base/catalog.py"
GOOD = 'key|en|fr|nl|de\n# comment\nsay.a|{1} {2}|{2} é {1}|"{1}{2}"|{1}\\{2}\n'


def generate(text, name="out.h"):
    with tempfile.TemporaryDirectory() as folder:
        source, output = Path(folder, "words.tsv"), Path(folder, name)
        source.write_bytes(text.replace("|", "\t").encode())
        done = subprocess.run([sys.executable, SCRIPT, source, output], capture_output=True)
        assert output.exists() == (done.returncode == 0) == (not done.stderr), done
        return (done.stderr or output.read_bytes()).decode()


assert r'X(SAY_A, "a", "{1} {2}", "{2} é {1}", "\"{1}{2}\"", "{1}\\{2}")' in generate(GOOD)
assert generate("\ufeff" + GOOD.replace("\n", "\r\n")) == generate(GOOD)
assert ":1: expected the columns" in generate(GOOD.replace("fr|nl", "nl|fr"))
assert ":2: a: the texts differ" in generate("key|en|es\na|{name}|{nombre}", "out.ts")
for row, message in (("say.a|a|b|c|d", "duplicate key"), ("say.b|a|b|c", "one text each"),
                     ("say.b|a||c|d", "one text each"), ("say.b|{1}|{1}|{2}|{1}", "differ"),
                     ("say.b|a|{|c|d", "must start"), ("say.b|*|* *|*|*", "number of *"),
                     ("b|a|b|c|d", "group.name")):
    error = generate(GOOD + row)
    assert "words.tsv:4: " in error and message in error, (row, error)
