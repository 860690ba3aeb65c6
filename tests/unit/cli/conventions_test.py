#!/usr/bin/env python3
"""Every command follows the conventions.

usage: conventions_test.py CONCORDAT
"""
import json
import os
import re
import subprocess
import sys
import unittest

WITHOUT_NOUN = {"submit", "status", "doctor", "completion"}
RETIRED_OPTIONS = {"--check", "--save", "--trial", "--no-trial", "--authority"}
# No preview and not the command's own output: a test ledger, a verdict, and requests beside files.
EXCEPTIONS = {("contract fmt", "--check"), ("contract expand", "--check"),
              ("founding keygen", "--trial"), ("invoice write", "--unsigned"),
              ("letter write", "--unsigned"), ("bank export", "--unsigned"),
              ("care apply", "--unsigned")}  # its --out has the institutions' deployments
PRIVATE_WORDS = re.compile(r"books (are )?closed|\bpace\b|(?<!\")\bsifted\b|\bsight\b|\bmend")


def run(*words):
    environment = {"PATH": os.environ["PATH"], "HOME": "/nonexistent",
                   "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "")}
    return subprocess.run([PROGRAM, *words], capture_output=True, text=True,
                          env=environment, check=False)


def commands_in(overview):
    listed = overview.partition("\noptions")[0]
    return re.findall(r"(?m)^  ([a-z][a-z-]*(?: [a-z-]+){0,2})  +[A-Z]", listed)


def options_in(text):
    return re.findall(r"(?m)^  (--[\w-]+)", text.partition("\nexamples:")[0])


def error_of(done):
    assert done.stdout == "", "scripts take any standard output for a result"
    return json.loads(done.stderr.splitlines()[-1])["error"]


class Conventions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.overview = run("--help").stdout
        cls.helps = {command: run(*command.split(), "--help").stdout
                     for command in commands_in(run("help", "all").stdout)}

    def test_the_overview_is_short_and_leads_to_every_command(self):
        self.assertLessEqual(len(self.overview.splitlines()), 50)
        self.assertGreater(len(self.helps), 130)
        nouns = commands_in(self.overview)
        self.assertEqual(set(nouns), {command.split()[0] for command in self.helps})
        listed = [command for noun in set(nouns) - WITHOUT_NOUN
                  for command in commands_in(run(noun, "--help").stdout)]
        self.assertCountEqual([*listed, *WITHOUT_NOUN], self.helps)

    def test_a_command_is_a_noun_and_a_verb(self):
        self.assertEqual({command for command in self.helps if " " not in command}, WITHOUT_NOUN)
        for command in self.helps:
            noun = command.split()[0]
            is_shortest_form = noun in ("status", "genesis", "dues")
            self.assertTrue(not noun.endswith("s") or is_shortest_form, command)
            self.assertFalse([other for other in self.helps if other.startswith(command + " ")])

    def test_previews_and_output_files_have_one_spelling(self):
        for command, text in self.helps.items():
            options = set(options_in(text))
            self.assertLessEqual({"--json", "--profile", "--help"}, options, command)
            for option in options & (RETIRED_OPTIONS | {"--unsigned", "--output", "--preview"}):
                self.assertIn((command, option), EXCEPTIONS)

    def test_help_has_current_spellings_and_standard_terms(self):
        for command, text in self.helps.items():
            self.assertIsNone(PRIVATE_WORDS.search(text), command)
            for example in re.findall(r"(?m)^  concordat (.*)", text.partition("\nexamples:")[2]):
                self.assertTrue(any(f"{example} ".startswith(f"{one} ") for one in self.helps),
                                example)

    def test_global_options_stand_anywhere(self):
        for words in (["--profile", "none.json", "node", "list"],
                      ["node", "--profile=none.json", "list"]):
            self.assertIn("none.json", run(*words).stderr)

    def test_typing_errors_get_a_suggestion(self):
        for words, meant in (("stauts", "`concordat status`"),
                             ("nod list", "`concordat node list`"),
                             ("node lsit", "`concordat node list`"), ("status --jsno", "--json")):
            done = run(*words.split())
            self.assertEqual(done.returncode, 2)
            self.assertIn(f"did you mean {meant}", done.stderr)

    def test_failures_are_json(self):
        error = error_of(run("account", "show", "no-slash", "--json"))
        self.assertEqual(error["exit"], 2)
        self.assertEqual(run("status").returncode, 3)

    def test_diagnostics_are_json(self):
        error = error_of(run("contract", "check", __file__, "--json"))
        self.assertEqual([error["findings"][0][key] for key in ("file", "line")], [__file__, 1])


if __name__ == "__main__":
    PROGRAM = sys.argv.pop(1)
    unittest.main()
