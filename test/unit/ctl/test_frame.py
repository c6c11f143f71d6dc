#!/usr/bin/env python3
"""lockstepctl without a server: help, invalid arguments and option files, and the bash completion.

usage: test_frame.py PROGRAM"""
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)


def ctl(*args):
    return subprocess.run([PROGRAM, *args], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)


class Frame(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.socket = f"--socket={self.folder}/sock"

    def refused(self, code, pattern, *args):
        result = ctl(*args)
        self.assertEqual(result.returncode, code, result.stderr)
        self.assertRegex(result.stderr, f"^lockstepctl: .*{pattern}.*\n$")
        return result

    def test_every_command_has_help_and_a_section_in_the_man_page(self):
        listed = ctl("--help").stdout.split("General options:\n")[0]
        names = re.findall(r"^  (\S+(?: \S+)?)(?:  |$)", listed, re.M)
        man = ctl("--generate", "man").stdout
        self.assertIn("status", names)
        for name in names:
            self.assertTrue(ctl(*name.split(), "--help").stdout.startswith(f"Usage: lockstepctl {name} "), name)
            self.assertIn(f"\n.SS {name}\n", man)

    def test_the_help_groups_the_commands_by_job(self):
        blocks = ctl("--help").stdout.split("\n\nGeneral options:\n")[0].split("\n\n")[1:]
        groups = {b.split("\n")[0]: re.findall(r"^  (\S+(?: \S+)?)(?:  |$)", b, re.M) for b in blocks}
        self.assertIn("init", groups["Set up a cluster:"])
        self.assertIn("restore", groups["Back up and restore:"])
        self.assertEqual([name for names in groups.values() for name in names],
                         re.findall(r"^\.SS (.*)", ctl("--generate", "man").stdout, re.M))
        self.assertLessEqual(max(len(names) for names in groups.values()), 10)

    def test_invalid_arguments_are_one_line(self):
        for pattern, *args in (("No command",), ("Did you mean 'status'", "staus"), ("second word", "tls"),
                               ("Did you mean --watch", "status", "--wach"), ("needs a value", "wait", "--timeout"),
                               ("needs a time", "wait", "--timeout=soon"), ("needs a time", "wait", "--timeout=nan"),
                               ("not negative", "conflicts", "--limit=-1"), ("at most 65535", "status", "--port=70000"),
                               ("no option --dry-run", "--dry-run", "status"),
                               ("Unexpected argument 'x'", "status", "x"), (r"'\\x1b\[2J'", "\033[2J")):
            self.refused(2, pattern, "--no-defaults", self.socket, *args)

    def test_a_password_after_a_blank_is_not_repeated(self):
        result = self.refused(2, "--password=PASSWORD", "--no-defaults", self.socket, "status", "-p", "secret")
        self.assertNotIn("secret", result.stderr)

    def test_an_error_is_json_too(self):
        result = self.refused(3, "cannot connect", "--no-defaults", self.socket, "status", "--json")
        self.assertIn(f"{self.folder}/sock", json.loads(result.stdout)["error"])

    def test_invalid_option_files_are_named(self):
        path = self.folder / "my.cnf"
        for text, pattern in ((None, "No such file"), (b"user=a\n", "line 1: an option stands before"),
                              (b"\n[client\n", "line 2: the group name"), (b"[client]\nport=x\n", "line 2: port needs"),
                              ("[client]\n".encode("utf-16"), "UTF-16"), (f"!include {path}\n".encode(), "loop")):
            if text is not None:
                path.write_bytes(text)
                path.chmod(0o600)
            self.refused(2, f"my.cnf.*{pattern}", f"--defaults-file={path}", self.socket, "status")
        path.write_text("[client]\n")
        path.chmod(0o666)
        self.refused(2, "every user can write", f"--defaults-file={path}", self.socket, "status")

    def test_a_stopped_node_is_drained_by_its_option_file(self):
        path, disabled = self.folder / "my.cnf", self.folder / "it is off"
        path.write_text(f'[client-server]\nsocket={self.folder}/sock\n[galera]\n'
                        f'wsrep_provider_options="gcache.size=1G; writer.disabled_file={disabled}"\n')
        path.chmod(0o600)
        for command, exists in (("drain", True), ("drain", True), ("undrain", False), ("undrain", False)):
            self.assertEqual(ctl(f"--defaults-file={path}", command).returncode, 0)
            self.assertEqual(disabled.exists(), exists)
        self.refused(3, "cannot connect", f"--defaults-file={path}", f"--socket={self.folder}/another", "drain")

    def test_option_files_are_read_as_mariadb_reads_them(self):
        path, included = self.folder / "my.cnf", self.folder / "included.cnf"
        included.write_text("no_group=1\n")
        groups = ["mariadb-10.5", "mysqld-5.7", "mysqld_2", "mariadb-10.11", "mariadb-11.8", "galera-10.11", "server_b"]
        for group, suffix in [(group, []) for group in groups] + [("server_b", ["--defaults-group-suffix=_b"])]:
            path.write_text(f'!include {included}\n[client]\nport=\n'
                            f'[client-server]\nsocket={self.folder}/sock\n[mysqld]\n'
                            f'wsrep_provider_options="writer.disabled_file={self.folder}/a\\"b"\n'
                            f"[{group}]\nwsrep_provider_options=writer.disabled_file={self.folder}/other\n")
            path.chmod(0o600)
            choice = [f"--defaults-file={path}", *suffix]
            printed = subprocess.run(["my_print_defaults", *choice, "--mysqld"], capture_output=True, text=True,
                                     check=True)
            wanted = self.folder / printed.stdout.strip().rpartition("/")[2]
            self.assertEqual(ctl(*choice, "drain").returncode, 0, group)
            self.assertTrue(wanted.exists(), group)
            wanted.unlink()

    def test_values_and_directives_give_what_my_print_defaults_prints(self):
        path, sock = self.folder / "my.cnf", f"{self.folder}/s"
        (self.folder / "conf.d").mkdir()
        files = {"conf.d/b.cnf": f"[client]\nsocket={sock}b\n", "conf.d/a.cnf": f"[client]\nsocket={sock}a\n",
                 "conf.d/c.txt": f"[client]\nsocket={sock}c\n", "broken.cnf": f"[client]\nsocket={sock}d\n[oops\n"}
        for name, text in files.items():
            (self.folder / name).write_text(text)
            (self.folder / name).chmod(0o600)
        lines = [f"socket={form % sock}" for form in (
            '"%sab\\"cd"', "'%sab\\'cd'", '"%sa"b"', '"%s#x" # c', "%s#x", "%s\\sx", "%s\\\\x", "%s\\qx", "%sx\\",
            '"%sx\\\\" # c', "  %s = y  ", "%sit's # c", "%s;x")]
        lines += [f"sock={sock}x", f"loose_socket={sock}x", "!no_such_directive", "!includeme x",
                  f"! include {self.folder}/conf.d/a.cnf", f"!includedir {self.folder}/conf.d",
                  "!include ~/conf.d/a.cnf",
                  f"!include {self.folder}/broken.cnf", f"!include {self.folder}/missing.cnf", "port=", "skip-ssl=1",
                  f"[CLIENT ]\nsocket={sock}x", f"[client2]\nsocket={sock}x", f"[clien]\nsocket={sock}x"]
        for line in lines:
            path.write_text(f"[client]\nsocket={sock}\n{line}\n")
            path.chmod(0o600)
            options = {"capture_output": True, "text": True, "env": {**os.environ, "HOME": str(self.folder)}}
            printed = subprocess.run(["my_print_defaults", f"--defaults-file={path}", "client"], check=True, **options)
            wanted = re.findall(r"^--(?:loose_)?sock(?:et)?=(.*)$", printed.stdout, re.MULTILINE)[-1]
            ours = subprocess.run([PROGRAM, f"--defaults-file={path}", "status", "--json"], check=False, **options)
            self.assertIn(f"cannot connect to {wanted}: ", ours.stderr, line)

    def test_completion(self):
        script = ctl("--generate", "bash").stdout + \
            'COMP_WORDS=(lockstepctl "$@"); COMP_CWORD=$#; _lockstepctl; echo "${COMPREPLY[*]}"'
        for words, wanted in ((["stat"], "status"), (["tl"], "tls"), (["tls", "i"], "init issue"),
                              (["status", "--wa"], "--watch"), (["--user", "status", "wait", "--sy"], "--synced"),
                              (["--user", "=", "status", "wait", "--time"], "--timeout="),
                              (["recover", "--datadir", "=", "s"], ""), (["position", ""], "")):
            found = subprocess.run(["bash", "-c", script, "bash", *words], capture_output=True, text=True, check=True)
            self.assertEqual(found.stdout.strip() + found.stderr, wanted, words)


unittest.main()
