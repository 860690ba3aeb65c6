#!/usr/bin/env python3
"""What bash, fish and zsh offer after some words of a command line.

usage: completion_test.py CONCORDAT
"""
import os
import shutil
import subprocess
import sys
import tempfile

# Words before the cursor -> some that are offered, some that are not.
CASES = [
    (["cer"], {"certificate"}, {"certify"}),
    (["node", ""], {"keygen", "list"}, {"node", "--json"}),
    (["node", "keygen", "--ho"], {"--host"}, {"--dir"}),
    (["account", "show", "--json", "--lo"], {"--local"}, {"--host"}),
    (["statement", "verify", "--pol"], {"--policy"}, {"--prove"}),
    (["status", "--pro"], {"--profile"}, set()),
    (["a"], {"access-log", "account"}, {"authority", "audit"}),
    (["ca", ""], {"add", "revoke", "list"}, {"end"}),
    (["ca", "add", "--a"], {"--as"}, set()),
    (["proposal", "new", "c"], {"contract"}, set()),
    (["proposal", "show", "--"], {"--backtest", "--no-backtest"}, {"--trial"}),
    (["founding", "keygen", "--"], {"--trial"}, {"--backtest"}),
]
BASH = """source <(concordat completion bash)
COMP_WORDS=(concordat "$@"); COMP_CWORD=$#; _concordat; printf '%s\\n' "${COMPREPLY[@]}"
"""
FISH = """concordat completion fish | source
complete -C "concordat $argv"
"""
# In zsh completion needs the line editor; here its two builders only print what they got.
ZSH = """compdef() { }
_describe() { print -rl -- ${${(P)2}%%:*} }
_arguments() { print -rl -- ${${${(M)@:#(\\*|)--*}#\\*}%%[=\\[]*} }
eval "$(concordat completion zsh)"
words=(concordat "$@") CURRENT=$(( $# + 1 ))
_concordat
"""
SHELLS = {"bash": (["bash", "--norc"], BASH), "fish": (["fish", "--no-config"], FISH),
          "zsh": (["zsh", "-f"], ZSH)}


def offered(command, script, words, env):
    run = subprocess.run([*command, script, *words], capture_output=True, text=True, env=env)
    if run.returncode != 0 or run.stderr:
        return {f"exit {run.returncode}: {run.stderr.strip()[-300:]}"}
    found = {line.split("\t")[0] for line in run.stdout.splitlines()}
    return {word for word in found if word.startswith(words[-1])}


def main():
    program = os.path.abspath(sys.argv[1])
    env = dict(os.environ, PATH=os.path.dirname(program) + os.pathsep + os.environ["PATH"])
    failed = 0
    with tempfile.TemporaryDirectory() as folder:
        env["HOME"] = folder
        for shell, (command, text) in SHELLS.items():
            if shutil.which(shell) is None:
                print(f"SKIP: completion in {shell}: {shell} is not installed")
                continue
            script = os.path.join(folder, shell)
            with open(script, "w", encoding="utf-8") as f:
                f.write(text)
            for words, some, others in CASES:
                got = offered(command, script, words, env)
                if not some <= got or others & got:
                    failed += 1
                    print(f"{shell}: after {words}: {sorted(got)}, not {sorted(some)}")
    run = subprocess.run([program, "completion", "tcsh"], capture_output=True, text=True)
    if run.returncode != 2 or "bash, fish and zsh" not in run.stderr:
        failed += 1
        print(f"tcsh: exit {run.returncode}: {run.stderr}")
    print(f"completion: {failed} failures")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
