"""Checks that no Python file imports a test.

A test that others import cannot change or move without them, and running it means reading them
too. What two tests share belongs in tests/lib. A test is a script that a meson.build names.
"""
import ast
import os
import re
from collections.abc import Callable, Iterator

SCRIPT = re.compile(r"'([\w./-]+\.py)'")
# The runner's own module, which also wraps one test.
NOT_TESTS = {"tests/runner/on_date.py"}


def registered(texts: dict[str, str]) -> set[str]:
    scripts = {os.path.normpath(os.path.join(os.path.dirname(name), script))
               for name, text in texts.items() if name.endswith("/meson.build")
               for script in SCRIPT.findall(text)}
    return {name for name in scripts if name.startswith("tests/")} - NOT_TESTS


def imported(text: str) -> Iterator[tuple[str, int]]:
    """Each module that a file imports, and the line."""
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.Import):
            yield from ((alias.name, node.lineno) for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module and node.level == 0:
            yield node.module, node.lineno


def check(texts: dict[str, str], report: Callable[[str, int, str], None]) -> None:
    """Takes the Python files and the meson.build files by name."""
    tests = registered(texts)
    by_module = {os.path.basename(name).removesuffix(".py"): name for name in sorted(tests)}
    for name, text in texts.items():
        if not name.startswith(("tests/", "bench/")) or not name.endswith(".py"):
            continue
        for module, line in imported(text):
            # Python looks beside the script first, and then in tests/lib.
            near = [f"{folder}/{module}.py" for folder in (os.path.dirname(name), "tests/lib")]
            found = next((path for path in near if path in texts), by_module.get(module))
            if found in tests:
                report(name, line, f"imports the test {found}: move what they share to tests/lib")
