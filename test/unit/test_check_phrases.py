#!/usr/bin/env python3
"""Tests that scripts/check-phrases finds each kind of search, and notices a reworded message."""
import sys
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
from lib.phrases import messages, patterns, regex  # noqa: E402

SOURCE = r'''
/* the old wording: "this node stands aside" */
ls_warn("The disk of the %s is full (%" PRIu64 " KiB free). "
        "Disconnecting from the cluster", what, left);
ls_info("%s %s %s", a, b, c);
ls_info("State transfer to %s %s", name, ok ? "complete" : "failed");
ls_info("node %s cannot keep up: %s", name, "it applies too slowly");
'''


def missing(script):
    known = messages.Messages(messages.c_strings(SOURCE), True)
    return [part for pattern in patterns.Script(script, patterns.LOG_SEARCHERS).patterns()
            for alternative in regex.alternatives(pattern.text, pattern.search.syntax)
            if (part := known.missing(alternative, ""))]


class Phrases(unittest.TestCase):
    def test_messages_that_exist(self):
        for pattern in (r"is full \([0-9]+ KiB free\)\. Disconnecting", "State transfer to .* (complete|failed)",
                        "node node$i cannot keep up: it applies too slowly"):
            self.assertEqual(missing(f'log_says 1 "{pattern}"'), [], pattern)

    def test_comments_and_conversions_are_no_messages(self):
        self.assertEqual(missing("log_says 1 'this node stands aside'"), ["this node stands aside"])

    def test_every_alternative_and_every_part(self):
        self.assertEqual(missing("log_says 1 'cannot keep up|is (full|too small)'"), ["is too small"])
        self.assertEqual(missing("log_says 1 'The disk of .* has no room'"), ["has no room"])
        self.assertEqual(missing("log_says 1 'cannot keep up.*cluster'"), ["cluster"])

    def test_every_way_to_search(self):
        for script in ('expect "x" eval "! log_says $n \'old words\'"',
                       'expect "x" wait_until 5 \\\n    log_adds "$(leader)" "old words"',
                       'n=$(grep -c -e "old words" "$(node_log 1)")',
                       "n=$(sed -n 's/.*old words\\(.*\\)/\\1/p' log)",
                       'OLD="old words"\nnever() { ! log_adds "$1" "$OLD"; }',
                       'f() {\n    local what=$1 why=$2\n    log_says 3 "$why"\n}\ng() { f x "$1"; }\ng "old words"',
                       "cat <<PY\nit's no shell\nPY\nlog_says 1 'old words'"):
            self.assertEqual(missing(script), ["old words"], script)


unittest.main()
