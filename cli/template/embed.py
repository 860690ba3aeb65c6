#!/usr/bin/env python3
"""embed.py CONTRACTS OUTPUT DEPFILE: writes the delivered templates, modules and texts as C.

They are compiled in so that no file on a voter's machine can pass as a delivered template.
"""
import json
import sys
from pathlib import Path

ESCAPES = [chr(b) if 32 <= b < 127 and chr(b) not in '"\\?' else f"\\{b:03o}" for b in range(256)]


def bytes_initializer(data: bytes) -> str:
    literal = "".join(ESCAPES[b] for b in data)
    return f'{{(const uint8_t *)"{literal}", {len(data)}}}'


def initializer(path: Path) -> str:
    return bytes_initializer(path.read_bytes() if path.exists() else b"")


def translations(presentations: list[Path]) -> bytes:
    files = [json.loads(path.read_bytes()) for path in presentations]
    return json.dumps([{key: file[key] for key in ("match", "labels", "phrases") if key in file}
                       for file in files], ensure_ascii=False, separators=(",", ":")).encode()


def example(contract: Path) -> Path:
    """The same choice as test_folder_example; a path that does not exist if there is none."""
    preferred = contract.with_suffix(".tests") / "example.test"
    return preferred if preferred.exists() else min(preferred.parent.glob("*.test"),
                                                    default=preferred)


def release_order(path: Path) -> tuple[list[int], str]:
    """By number, so that 0.10 follows 0.9."""
    return [int(part) for part in path.parent.name.split(".")], path.name


def main(folder: Path, output: Path, depfile: Path) -> None:
    current = sorted(folder.glob("*.rules"))
    released = sorted(folder.glob("released/*/*.rules"), key=release_order, reverse=True)
    sources = current + released
    releases = {path: "NULL" if path in current else f'"{path.parent.name}"' for path in sources}
    rows = "".join(
        f'{{"{path.stem}", {initializer(path)},\n'
        f' {initializer(path.with_suffix(".access"))},\n'
        f' {initializer(folder / (path.stem + ".conditions"))},\n'
        f' {initializer(path.with_suffix(".exact"))},\n'
        f' {initializer(example(path))}, true, {releases[path]}}},\n'
        for path in sources)
    modules = sorted(folder.glob("modules/*.rules"))
    module_rows = "".join(f'{{"{path.stem}", {initializer(path)}}},\n' for path in modules)
    presentations = sorted(folder.glob("*.ui.json"))
    output.write_text(
        '#include "cli/template/modules.h"\n#include "cli/template/template.h"\n'
        f"const struct delivered_module MODULES[] = {{\n{module_rows}{{NULL, {{NULL, 0}}}}}};\n"
        f"const struct template_source TEMPLATES[] = {{\n{rows}}};\n"
        f"const struct bytes TRANSLATIONS = {bytes_initializer(translations(presentations))};\n"
        f"const size_t TEMPLATES_CURRENT = {len(current)}, TEMPLATES_COUNT = {len(sources)};\n",
        encoding="ascii")
    inputs = [folder, folder / "released", *sources, *presentations,
              *sorted(folder.rglob("*.access")), *sorted(folder.rglob("*.tests")),
              *filter(Path.exists, map(example, sources)), *folder.glob("modules"), *modules,
              *sorted(folder.glob("*.conditions")), *sorted(folder.rglob("*.exact"))]
    names = " ".join(str(path).replace(" ", "\\ ") for path in inputs)
    depfile.write_text(f"{output}: {names}\n", encoding="utf-8")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
