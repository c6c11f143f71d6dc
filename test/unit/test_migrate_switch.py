#!/usr/bin/env python3
"""lockstepctl migrate switch on files as people keep them. Usage: test_migrate_switch.py LOCKSTEPCTL"""
import fcntl
import os
import re
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
OPTIONS_PAGE = Path(__file__).resolve().parents[2] / "docs/reference/options.md"
UUID = "6bcfdade-00e2-11f2-99b3-b67077fac4c4"
REFUSED = 4


class Switch(unittest.TestCase):
    def setUp(self):
        temp = tempfile.TemporaryDirectory()
        self.addCleanup(temp.cleanup)
        self.dir = Path(temp.name)
        self.data = self.dir / "data"
        self.data.mkdir()
        self.cnf = self.dir / "my.cnf"
        self.libraries = {"galera": self.dir / "libgalera_smm.so", "lockstep": self.dir / "liblockstep.so"}
        for path in self.libraries.values():
            path.touch()
        self.stopped_at(7)
        self.configure("lockstep")

    def stopped_at(self, seqno):
        (self.data / "grastate.dat").write_text(f"uuid: {UUID}\nseqno: {seqno}\nsafe_to_bootstrap: 0\n")

    def configure(self, provider, more=""):
        self.cnf.write_text(f"[mysqld]\ndatadir={self.data}\nwsrep_provider={self.libraries[provider]}\n{more}")
        self.cnf.chmod(0o644)

    def files(self):
        return {path: path.read_bytes() for path in self.dir.rglob("*") if path.is_file()}

    def switch(self, to, *arguments, code=0):
        done = subprocess.run([PROGRAM, f"--defaults-file={self.cnf}", "migrate", "switch", "--yes", "--to", to,
                               "--provider", str(self.libraries[to]), *arguments], capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def refused(self, why, *arguments):
        before = self.files()
        self.assertIn(why, self.switch("galera", *arguments, code=REFUSED))
        self.assertEqual(self.files(), before)

    def test_edits_an_included_file_and_keeps_its_form(self):
        (self.dir / "conf.d").mkdir()
        real = self.dir / "galera.conf"
        head = b"\xef\xbb\xbf[Galera]\r\n; a comment\r\n"
        old = b"  loose_WSREP-provider_options = 'log.sync = none; socket.ssl_cipher=a\\;b;ack.level=all' # why\r\n"
        real.write_bytes(head + old + b"wsrep_provider_ack_level=all\r\n[client]\r\nwsrep_provider=other")
        real.chmod(0o640)
        (self.dir / "conf.d/60-galera.cnf").symlink_to(real)
        self.configure("lockstep", f"!includedir {self.dir}/conf.d\n")
        self.switch("galera")
        note = b"# Before lockstepctl migrate: "
        self.assertEqual(real.read_bytes(), head + note + old +
                         b'  loose_WSREP-provider_options = " socket.ssl_cipher=a\\\\;b;"\r\n' +
                         note + b"wsrep_provider_ack_level=all\r\n[client]\r\nwsrep_provider=other")
        self.assertEqual(real.stat().st_mode & 0o777, 0o640)
        self.assertIn(f"\nwsrep_provider={self.libraries['galera']}\n", self.cnf.read_text())
        once = self.files()
        self.switch("galera")
        self.assertEqual(self.files(), once)

    def last_value(self, name):
        return re.findall(rf"^{name}\s*=\s*(.*)", self.cnf.read_text().replace("-", "_"), re.MULTILINE)[-1]

    def test_tune_writes_its_setting_once_whatever_the_file_has(self):
        flush, options = "innodb_flush_log_at_trx_commit", "wsrep_provider_options"
        for tune, more, name, value in (
                ("safe", "", flush, "0"),
                ("safe", "innodb-flush-log-at-trx-commit=2\n[mariadb]\ninnodb-flush-log-at-trx-commit = 1", flush, "0"),
                ("safe", f"{flush}=2\n", flush, "2"),
                ("galera", "", options, '"cluster.guarantees=galera"'),
                ("galera", f'{options}="pc.weight=2"\n', options, '"pc.weight=2;cluster.guarantees=galera"'),
                ("galera", f'{options}="pc.weight=2;"', options, '"pc.weight=2;cluster.guarantees=galera"')):
            self.configure("galera", more)
            self.assertNotIn("run this with --tune", self.switch("lockstep", "--tune", tune))
            self.assertEqual(self.last_value(name), value)
            once = self.files()
            self.switch("lockstep", "--tune", tune)
            self.assertEqual(self.files(), once)
            self.switch("galera")
            back = "1" if tune == "safe" else value.replace("cluster.guarantees=galera", "")
            self.assertEqual(self.last_value(name), back)

    def test_tune_galera_warns_if_nothing_syncs_then(self):
        self.configure("galera")
        self.switch("lockstep", "--tune", "safe")
        self.assertIn("no commit will wait for a sync", self.switch("lockstep", "--tune", "galera"))
        self.configure("galera")
        self.assertNotIn("no commit will wait", self.switch("lockstep", "--tune", "galera"))

    def test_tune_is_offered_only_where_a_commit_syncs_twice(self):
        for more, offered in (("", False), ("innodb-flush-log-at-trx-commit=2\n", False),
                              ("innodb-flush-log-at-trx-commit=3\n", True)):
            self.configure("galera", more)
            self.assertEqual("run this with --tune safe" in self.switch("lockstep"), offered)

    def test_a_wrong_tune_changes_nothing(self):
        self.configure("galera", "wsrep_provider_options=cluster.guarantees=galera\n")
        before = self.files()
        self.assertIn("needs a synced write-set log", self.switch("lockstep", "--tune", "safe", code=REFUSED))
        self.assertIn("neither safe nor galera", self.switch("lockstep", "--tune", "fast", code=2))
        self.assertIn("only for --to lockstep", self.switch("galera", "--tune", "safe", code=2))
        self.assertEqual(self.files(), before)

    def test_removes_exactly_the_options_that_the_manual_calls_our_own(self):
        page = "\n".join(re.findall(r"^## .*|^\| `[^|]*", OPTIONS_PAGE.read_text(), re.MULTILINE))  # first cells
        own = page.split("## Lockstep's own options")[1].split("\n## ")[0]
        row = re.compile(r"`([a-z_.]+)`")
        variables = {name: "wsrep_provider_" + name.replace(".", "_") for name in row.findall(page)}
        self.assertIn("log.sync", row.findall(own))
        self.configure("lockstep", "".join(f"{variable}=1\n" for variable in variables.values()))
        self.switch("galera")
        kept = self.cnf.read_text().splitlines()
        self.assertEqual({name for name in variables if f"{variables[name]}=1" not in kept}, set(row.findall(own)))

    def test_removes_stale_files_but_not_those_in_use(self):
        cache = self.dir / "cache"
        cache.mkdir()
        self.configure("galera", f'wsrep_provider_options="gcache.dir={cache}"\n')
        stale = [cache / "galera.cache", cache / "lockstep-00000001.log", self.data / "gvwstate.dat"]
        for path in stale:
            path.touch()
        if os.getuid() == 0:
            os.chown(self.data / "grastate.dat", 1, 1)
        owner = (self.data / "grastate.dat").stat().st_uid
        self.switch("lockstep", "--bootstrap", "--position", f"{UUID}:7")
        self.assertEqual([path for path in stale if path.exists()], [])
        self.assertRegex((self.data / "grastate.dat").read_text(), f"{UUID}\nseqno: +7\nsafe_to_bootstrap: 1")
        self.assertEqual((self.data / "grastate.dat").stat().st_uid, owner)
        stale[1].touch()
        self.switch("lockstep")
        self.assertTrue(stale[1].exists())

    def test_removes_only_the_providers_files(self):
        names = ("00000001.sst", "identity.sst", "00000002.log.held", "no-quorum.dat", "recovery.sock",
                 "alone.dat", "jobs.dat.new")
        ours = [self.data / f"lockstep-{name}" for name in names]
        foreign = [self.data / f"lockstep-{name}" for name in ("1.log", "1-slow.log", "1.err", "db.sst")]
        for path in ours + foreign:
            path.touch()
        (self.data / "lockstep-identity.log").symlink_to("lockstep-identity.sst")
        self.switch("galera")
        self.assertEqual(sorted(self.data.glob("lockstep-*")), sorted(foreign))

    def fenced(self, state="held whole", disk="flushed"):
        self.configure("lockstep")
        (self.data / "lockstep-fence.dat").write_text(f"{state} 3,{UUID}:7,{disk},root@db1\n")

    def position(self):
        text = (self.data / "grastate.dat").read_text()
        return tuple(re.search(rf"{key}: +(\S+)", text)[1] for key in ("uuid", "seqno"))

    def test_only_a_node_at_its_fence_keeps_its_position(self):
        none = ("00000000-0000-0000-0000-000000000000", "-1")
        for state, seqno, position in (("held whole", 7, (UUID, "7")), ("held whole", -1, (UUID, "7")),
                                       ("lifted whole", 7, (UUID, "7")), ("lifted whole", 8, none),
                                       ("held passed", 7, none), ("corrupt", 7, none)):
            with self.subTest(state=state, seqno=seqno):
                self.fenced(state)
                self.stopped_at(seqno)
                for _ in range(2):
                    self.switch("galera")
                    self.assertEqual(self.position(), position)
                    self.assertFalse((self.data / "lockstep-fence.dat").exists())

    def test_a_crash_away_from_the_fence_needs_rebuild(self):
        self.stopped_at(-1)
        for state, disk in (("held whole", "open"), ("lifted whole", "flushed")):
            self.fenced(state, disk)
            self.refused("--rebuild", "--position", f"{UUID}:7")
        self.switch("galera", "--rebuild", "--bootstrap", code=2)
        self.assertIn("will be lost", self.switch("galera", "--rebuild"))
        self.assertNotEqual(self.position()[0], UUID)

    def test_lifting_a_fence_keeps_the_log_and_the_memory_of_it(self):
        self.fenced()
        self.stopped_at(-1)
        log = self.data / "lockstep-00000001.log"
        log.touch()
        self.switch("lockstep")
        self.assertTrue(log.exists())
        self.assertEqual(self.position(), (UUID, "-1"))
        self.assertTrue((self.data / "lockstep-fence.dat").read_text().startswith(f"lifted whole 3,{UUID}:7,"))

    def test_the_plugin_and_the_flush_follow_the_provider(self):
        (self.dir / "lockstep_status.so").touch()
        self.configure("galera", f"plugin_dir={self.dir}\ninnodb_flush_log_at_trx_commit = 0\n")
        for _ in range(2):
            self.switch("lockstep")
            self.assertEqual(self.cnf.read_text().splitlines().count("plugin-load-add=lockstep_status"), 1)
        self.switch("galera")
        lines = self.cnf.read_text().splitlines()
        self.assertNotIn("plugin-load-add=lockstep_status", lines)
        self.assertEqual(lines[-1], "innodb_flush_log_at_trx_commit = 1")

    def active(self):
        return [line for line in self.cnf.read_text().splitlines() if not line.startswith("#")]

    def test_the_plugin_is_added_where_the_server_keeps_it(self):
        (self.dir / "lockstep_status.so").touch()
        later = self.dir / "later.cnf"
        added = b"plugin-load-add=lockstep_status"
        for provider in ("galera", "lockstep"):  # configuration management may have changed that line already
            later.write_bytes(b"[mariadb]\r\nplugin_load=server_audit\r\n")
            self.configure(provider, f"plugin_dir={self.dir}\n!include {later}\n")
            for _ in range(2):
                self.switch("lockstep")
                self.assertEqual(later.read_bytes(), b"[mariadb]\r\nplugin_load=server_audit\r\n" + added + b"\r\n")
                self.assertNotIn(added, self.cnf.read_bytes())

    def test_the_plugin_leaves_any_list(self):
        self.configure("lockstep", "plugin-load=lockstep_status.so\nplugin_load_add=a;lockstep_status:b=b.so\n")
        self.switch("galera")
        self.assertEqual(self.active()[3:], ['plugin-load=""', 'plugin_load_add="a;b=b.so"'])

    def test_the_plugins_settings_go_with_it(self):
        self.configure("lockstep",
                       "plugin-load-add=lockstep_status\nlockstep_health_port=9200\nlock_wait_timeout=9000\n")
        self.switch("galera")
        self.assertEqual(self.active()[3:], ["lock_wait_timeout=9000"])

    def test_the_way_back_names_what_was_removed(self):
        settings = 'loose_lockstep_health_port = 9200\nwsrep_provider_options="gcs.fc_limit=9;ack.level=all" # why\n'
        self.configure("lockstep", settings)
        self.switch("galera")
        self.assertEqual(re.findall("add '(.*)' to", self.switch("lockstep")),
                         ["loose_lockstep_health_port = 9200", "ack.level=all"])
        self.cnf.write_text(self.cnf.read_text() + settings)
        self.assertNotIn("To have it again", self.switch("lockstep"))

    def test_keeps_escaped_quotes(self):
        self.configure("lockstep", 'wsrep_provider_options="log.sync=none;socket.ssl_cipher=a\\"b"\n')
        self.switch("galera")
        self.assertEqual(self.cnf.read_text().splitlines()[-1], 'wsrep_provider_options="socket.ssl_cipher=a\\"b"')

    def test_keeps_an_acl(self):
        # Linux's form of user::rw-, user:1:r--, group::---, mask::r--, other::---
        entries = ((1, 6, -1), (2, 4, 1), (4, 0, -1), (16, 4, -1), (32, 0, -1))
        acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
        try:
            os.setxattr(self.cnf, "system.posix_acl_access", acl)
        except OSError as error:
            self.skipTest(f"this file system has no ACLs: {error}")
        self.switch("galera")
        self.assertEqual(os.getxattr(self.cnf, "system.posix_acl_access"), acl)

    def test_refusals_change_nothing(self):
        (self.data / "lockstep-00000001.log").touch()
        before = self.files()
        self.switch("galera", "--dry-run")
        self.assertEqual(self.files(), before)
        self.refused(f"stopped at {UUID}:7", "--position", f"{UUID}:8")
        self.refused("did not stop last", "--bootstrap")
        self.refused(f"--position {UUID}:7", "--bootstrap")
        self.assertIn("not a UUID:SEQNO", self.switch("galera", "--position", "7", code=2))
        with open(self.data / "ibdata1", "w") as held:
            fcntl.lockf(held, fcntl.LOCK_EX)
            self.assertIn("A server is running", self.switch("galera", code=REFUSED))
        self.stopped_at(-1)
        self.refused("not shut down cleanly")
        self.configure("lockstep", "wsrep_provider_options=gcache.sise=1G\n")
        self.refused("gcache.sise")
        self.libraries["galera"].unlink()
        self.refused("Install Galera")


unittest.main()
