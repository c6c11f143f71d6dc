#!/usr/bin/env python3
"""lockstepctl migrate switch on files as people keep them. Usage: test_migrate_switch.py LOCKSTEPCTL"""
import fcntl
import os
import re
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

    def test_removes_exactly_the_options_that_the_manual_calls_our_own(self):
        page = OPTIONS_PAGE.read_text()
        own = page.split("## Lockstep's own options")[1].split("\n## ")[0]
        row = re.compile(r"^\| `([a-z_.]+)` \|", re.MULTILINE)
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
        ours = [self.data / f"lockstep-{name}" for name in ("00000001.sst", "identity.sst", "00000002.log.held", "no-quorum.dat")]
        foreign = [self.data / f"lockstep-{name}" for name in ("1.log", "1-slow.log", "1.err", "db.sst")]
        for path in ours + foreign:
            path.touch()
        (self.data / "lockstep-identity.log").symlink_to("lockstep-identity.sst")
        self.switch("galera")
        self.assertEqual(sorted(self.data.glob("lockstep-*")), sorted(foreign))

    def test_refusals_change_nothing(self):
        (self.data / "lockstep-00000001.log").touch()
        before = self.files()
        self.switch("galera", "--dry-run")
        self.assertEqual(self.files(), before)
        self.refused(f"stopped at {UUID}:7", "--position", f"{UUID}:8")
        self.refused("did not stop last", "--bootstrap")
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
