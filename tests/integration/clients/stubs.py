"""Stubs of all delivered contracts pass mypy --strict and tsc --strict with the real libraries,
wrong calls do not, and a call through each stub is recorded by real nodes."""
import json
import keyword
import os
import re
import shutil
import subprocess
import sys
import zipfile
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import harness
import python_package
import schema_samples
import typescript_package
from harness import check, note

HERE = os.path.dirname(os.path.abspath(__file__))


Call = tuple[str, str, str, dict[str, Any]]  # module, class, event, arguments


def run(folder: str, *command: str, **environment: str) -> str:
    done = subprocess.run(command, cwd=folder, env={**os.environ, **environment},
                          capture_output=True, text=True, timeout=900)
    assert done.returncode == 0, f"{' '.join(command)[:200]}\n{done.stdout}{done.stderr}"
    return done.stdout


def event_of(told: schema_samples.Json) -> schema_samples.Json:
    """The first that one party can ask for today, written alike in both languages; or none."""
    return next((e for e in told["events"] if e["legal_date"]["kind"] == "today" and
                 e["signers"]["kind"] != "clock" and len(e["signers"]["parties"]) < 2 and
                 not any(a["type"]["kind"] == "bytes" or keyword.iskeyword(a["name"])
                         for a in e["arguments"])), {})


def deploy(bench: harness.Bench, path: str, told: schema_samples.Json) -> None:
    """Without its examples, and with the lab's party as the signer of that event."""
    with open(path, encoding="utf-8") as f:
        text = f.read().partition('\ntest "')[0]
    for party in event_of(told).get("signers", {}).get("parties", []):
        text = text.replace(f'"{party}"', '"pmo.roquefort"')
    with open(os.path.join(bench.folder, "next.rules"), "w", encoding="utf-8") as f:
        f.write(text)
    bench.run("contract", "deploy", f.name)


def deploy_all(bench: harness.Bench) -> dict[str, schema_samples.Json]:
    """By name, each after those whose tables it uses."""
    texts = {path: json.loads(schema_samples.command(bench, "contract", "schema", path, "--json"))
             for path in (schema_samples.EVERY, *schema_samples.DELIVERED)}
    deployed = {"ledger": bench.json("contract", "schema", "ledger")}
    while texts:
        path = next(path for path, s in texts.items()
                    if all(table.get("owner", "ledger") in deployed for table in s["tables"]))
        told = texts.pop(path)
        deploy(bench, path, told)
        deployed[told["contract"]["name"]] = told
    return deployed


def call_of(name: str, told: schema_samples.Json) -> Call:
    event = event_of(told)
    title = "Governance" if name == "ledger" else name.title().replace(".", "")
    return name.replace(".", "_"), title, event["name"], schema_samples.samples(told,
                                                                                event["arguments"])


def write_stubs(bench: harness.Bench, language: str, suffix: str, names: list[str]) -> str:
    folder = os.path.join(bench.folder, language)
    os.mkdir(folder)
    shutil.copy(os.path.join(HERE, "stubs_use" + suffix), folder)
    for name in names:
        with open(os.path.join(folder, name.replace(".", "_") + suffix), "w",
                  encoding="utf-8") as f:
            f.write(bench.run("contract", "schema", name, "--stubs", language).stdout)
    return folder


def python(bench: harness.Bench, names: list[str], calls: str) -> str:
    if not shutil.which("mypy"):
        raise harness.Skip("mypy is not installed")
    folder = write_stubs(bench, "python", ".py", names)
    site = os.path.join(bench.folder, "site")
    with zipfile.ZipFile(python_package.wheel(bench.build)) as wheel:
        wheel.extractall(site)
    run(folder, "mypy", "--strict", "--python-version=3.10", "--cache-dir=" + os.devnull, ".",
        PYTHONPATH=site)
    return run(folder, sys.executable, "-Werror::SyntaxWarning", "stubs_use.py", bench.lab.profile,
               calls, PYTHONPATH=site)


def typescript(bench: harness.Bench, names: list[str], calls: str) -> str:
    tools = os.path.join(typescript_package.built(bench.build), "source", "node_modules")
    folder = write_stubs(bench, "typescript", ".mts", names)
    sources = os.listdir(folder)
    os.symlink(os.path.join(typescript_package.installed(bench.build), "node_modules"),
               os.path.join(folder, "node_modules"))
    run(folder, os.path.join(tools, ".bin", "tsc"), "--strict", "--exactOptionalPropertyTypes",
        "--noUnusedLocals", "--erasableSyntaxOnly", "--declaration", "--target", "es2022",
        "--module", "nodenext", "--types", "node", "--typeRoots", os.path.join(tools, "@types"),
        "--skipLibCheck", *sources)
    return run(folder, "node", "stubs_use.mjs", bench.lab.profile, calls)


def main(bench: harness.Bench, _args: Any) -> None:
    """Typed stubs in Python and TypeScript, checked and run."""
    bench.up(3, person_quota_mib=0)  # a party also calls the stub of 'ledger'
    schemas = deploy_all(bench)
    calls = {name: call_of(name, told) for name, told in schemas.items() if event_of(told)}
    with ThreadPoolExecutor() as pool:
        runs = {language.__name__: pool.submit(language, bench, list(schemas),
                                               json.dumps(list(calls.values())))
                for language in (python, typescript)}
    everything = bench.lines("ledger", "watch", "--node", bench.nodes[0], profile=bench.officer())
    records = {r["position"]: r for r in everything}
    for language, future in sorted(runs.items(), key=lambda r: isinstance(r[1].exception(),
                                                                          harness.Skip)):
        for (name, call), position in zip(calls.items(), future.result().split(), strict=True):
            record = records[int(position)]
            assert (record["contract"], record["action"]) == (name, call[2]), record
            assert record["outcome"].get("clause") != "0.1", record
        note(f"{language}: {len(calls)} stubs are well typed, wrong calls are not, and a "
             "call through each is recorded")
    stub = bench.run("contract", "schema", "every.kind", "--stubs", "python").stdout
    check(re.search(r"def prepare_\(.*?Clause 2: Money is paid\n", stub, re.S) and stub ==
          schema_samples.command(bench, "contract", "schema", schema_samples.EVERY,
                                 "--stubs", "python"),
          "titles are docs, and a file gives the same stub as the ledger")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
