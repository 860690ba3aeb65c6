"""The words that the contract language reserves."""
import os
import re

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")
# Reserved for other languages' sake: no construct uses them.
UNUSED = {"null", "break", "const", "continue", "function", "import", "loop", "package",
          "namespace", "return", "var", "void", "while"}


def language_words():
    """Reserved words, words of the grammar, and built-in functions, from the compiler's source."""
    with open(os.path.join(ROOT, "rules/syntax/lex.c"), encoding="utf-8") as f:
        table = re.search(r"reserved\[\] = \{(.*?)\};", f.read(), re.S).group(1)
    words = set(re.findall(r'"(\w+)"', table)) - UNUSED
    with open(os.path.join(ROOT, "rules/eval/eval_call.c"), encoding="utf-8") as f:
        functions = set(re.findall(r'^    \{"(\w+)", (?:true|false), "', f.read(), re.M))
    with open(os.path.join(ROOT, "rules/typecheck/check_call.c"), encoding="utf-8") as f:
        functions |= set(re.findall(r'\{"(\w+)", \d, MACRO_', f.read()))
    with open(os.path.join(ROOT, "rules/modules/read.c"), encoding="utf-8") as f:
        of_modules = set(re.findall(r'token_is\(t, "(\w+)"\)', f.read()))
    words |= of_modules
    if len(of_modules) < 5 or len(words) < 40 or len(functions) < 35:
        raise SystemExit("the words of the language were not found in rules/")
    return words, functions | {"has", "balance"}
