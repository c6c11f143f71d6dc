#!/usr/bin/env python3
"""lockstepctl tls without a server: its files as openssl sees them, keys that stay, and bad input."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv.pop(1))
CA = Path("lockstep-tls")


def openssl(*arguments):
    return subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True, text=True).stdout


def snapshot():
    return {path: path.is_file() and path.read_bytes() for path in Path().rglob("*")}


class Tls(unittest.TestCase):
    def setUp(self):
        work = tempfile.TemporaryDirectory()
        self.addCleanup(work.cleanup)
        os.chdir(work.name)
        os.umask(0)

    def tls(self, code, *arguments):
        done = subprocess.run([PROGRAM, "--no-defaults", "--json", "tls", *arguments], stdin=subprocess.DEVNULL,
                              capture_output=True, timeout=60)
        self.assertEqual(done.returncode, code, done)
        return json.loads(done.stdout)

    def refused(self, code, reason, *arguments):
        before = snapshot()
        self.assertIn(reason, self.tls(code, *arguments)["error"])
        self.assertEqual(snapshot(), before)

    def problems(self, directory=CA):
        rows = self.tls(1, "status", "--dir", directory)["certificates"]
        return {row["file"]: row["problem"] for row in rows if row["problem"]}

    def test_openssl_accepts_the_certificates_for_both_ends(self):
        self.tls(0, "init", "db1=10.0.0.1,[::1],db1.example.com", "o'dd \"nödé\"")
        for purpose in "sslclient", "sslserver":
            for check in ("-verify_ip", "10.0.0.1"), ("-verify_ip", "::1"), ("-verify_hostname", "db1.example.com"):
                openssl("verify", "-x509_strict", "-purpose", purpose, *check, "-CAfile", CA / "db1/ca.pem",
                        CA / "db1/cert.pem")
        rows = self.tls(0, "status", "--dir", CA)["certificates"]
        self.assertEqual([row["name"] for row in rows[1:]], ["db1", "o'dd \"nödé\""])
        self.assertIn(rows[1]["days_left"], (824, 825))

    def test_modes_do_not_depend_on_the_umask(self):
        self.tls(0, "init", "db1")
        modes = {str(path.relative_to(CA)): path.stat().st_mode & 0o777 for path in [CA, *CA.rglob("*")]}
        self.assertEqual(modes, {".": 0o700, "ca-key.pem": 0o600, "ca.pem": 0o644, "db1": 0o700,
                                 "db1/key.pem": 0o600, "db1/cert.pem": 0o644, "db1/ca.pem": 0o644})

    def test_no_key_is_overwritten(self):
        self.tls(0, "init", "db1")
        self.refused(4, "already has a CA", "init")
        self.refused(4, "already has a key", "issue", "db2", "db1")
        (CA / "ca.pem").rename("moved.pem")
        self.refused(4, "already has a CA", "init")

    def test_a_key_is_not_written_through_a_link(self):
        self.tls(0, "init")
        (CA / "db1").mkdir()
        (CA / "db1/key.pem").symlink_to("../../elsewhere")
        self.tls(4, "issue", "db1")
        self.assertFalse(Path("elsewhere").exists())

    def test_renewal_keeps_key_and_addresses(self):
        self.tls(0, "init", "--days", "5", "db1=10.0.0.1,::1")
        self.assertIn("expires soon", self.problems()["lockstep-tls/db1/cert.pem"])
        key = (CA / "db1/key.pem").read_bytes()
        self.assertEqual(self.tls(0, "issue", "--renew", "db1")["nodes"][0]["hosts"], "db1,10.0.0.1,::1")
        self.assertEqual((CA / "db1/key.pem").read_bytes(), key)
        self.tls(0, "status", "--dir", CA / "db1")
        self.refused(3, "Omit --renew", "issue", "--renew", "db1", "db2")

    def test_a_certificate_does_not_outlast_its_ca(self):
        self.tls(0, "init", "--ca-days", "100", "db1")
        ends = [openssl("x509", "-noout", "-enddate", "-in", CA / name) for name in ("ca.pem", "db1/cert.pem")]
        self.assertEqual(ends[0], ends[1])

    def test_a_ca_from_openssl_saved_on_windows(self):
        CA.mkdir()
        openssl("req", "-x509", "-newkey", "rsa:2048", "-passout", "pass:se cret", "-days", "900", "-subj", "/CN=old",
                "-keyout", CA / "ca-key.pem", "-out", CA / "ca.pem")
        Path("password").write_text("se cret\n")
        for path in CA / "ca.pem", CA / "ca-key.pem", Path("password"):
            path.write_bytes(b"\xef\xbb\xbf" + path.read_bytes().replace(b"\n", b"\r\n"))
        self.refused(3, "--ca-password-file", "issue", "db1")
        self.refused(3, "password is wrong", "issue", "--ca-password-file", CA / "ca.pem", "db1")
        self.tls(0, "issue", "--ca-password-file", "password", "db1")
        openssl("verify", "-CAfile", CA / "db1/ca.pem", CA / "db1/cert.pem")

    def test_status_names_each_mistake(self):
        self.tls(0, "init", "key", "mode", "foreign", "junk", "fine")
        self.tls(0, "init", "--dir", "other", "x")
        (CA / "key/key.pem").write_bytes(Path("other/x/key.pem").read_bytes())
        (CA / "mode/key.pem").chmod(0o644)
        (CA / "foreign/ca.pem").write_bytes(Path("other/ca.pem").read_bytes())
        (CA / "junk/cert.pem").write_bytes(b"\0\xff")
        problems = self.problems()
        wanted = {"key": "does not belong", "mode": "every user", "foreign": "has not signed", "junk": "no certificate"}
        self.assertEqual(len(problems), len(wanted))
        for name, reason in wanted.items():
            self.assertIn(reason, problems[f"lockstep-tls/{name}/cert.pem"])

    def test_status_wants_certificates_for_both_ends(self):
        self.tls(0, "init", "db1")
        for usage, lacking in ("serverAuth", "client"), ("clientAuth", "server"):
            openssl("req", "-x509", "-key", CA / "db1/key.pem", "-subj", "/CN=db1", "-days", 100, "-CA", CA / "ca.pem",
                    "-CAkey", CA / "ca-key.pem", "-addext", f"extendedKeyUsage={usage}", "-out", CA / "db1/cert.pem")
            self.assertIn(f"not valid for a TLS {lacking}", self.problems()[f"{CA}/db1/cert.pem"])

    def test_status_names_a_key_that_openssl_refuses(self):
        self.tls(0, "init", "db1")
        (CA / "db1/key.pem").unlink()
        openssl("req", "-x509", "-newkey", "rsa:1024", "-nodes", "-keyout", CA / "db1/key.pem", "-subj", "/CN=db1",
                "-days", 100, "-CA", CA / "ca.pem", "-CAkey", CA / "ca-key.pem", "-out", CA / "db1/cert.pem")
        self.assertIn("key too weak", self.problems()[f"{CA}/db1/cert.pem"])

    def test_status_does_not_wait_for_a_named_pipe(self):
        self.tls(0, "init", "db1")
        (CA / "db1/key.pem").unlink()
        os.mkfifo(CA / "db1/key.pem")
        self.assertIn("named pipe", self.problems()[f"{CA}/db1/cert.pem"])

    def test_bad_input_changes_nothing(self):
        self.refused(3, "tls init", "issue", "db1")
        self.refused(3, "neither", "status", "--dir", ".")
        for name in "../up", "a/b", ".", "", "ca-key.pem", "a\nb", "x" * 65, b"caf\xe9", "db1,db2":
            self.refused(2, "invalid as a node's name", "init", "db0", name)
        for argument in "db1=", "db1=10.0.0.1:4567", "db1=a,,b", "db1=a b":
            self.refused(2, "not a host name", "init", argument)
        self.refused(2, "twice", "init", "db1", "db1")
        self.refused(2, "days", "init", "--days", "0")
        self.refused(2, "--install-dir", "init", "--install-dir", "/a;pc.ignore_sb=1")
        self.tls(0, "init")
        self.tls(0, "init", "--dir", "other")
        (CA / "ca-key.pem").write_bytes(Path("other/ca-key.pem").read_bytes())
        self.refused(3, "belongs to none", "issue", "db1")
        (CA / "ca.pem").write_bytes(Path("other/ca.pem").read_bytes() + Path("other/ca-key.pem").read_bytes())
        self.refused(4, "contains a private key", "issue", "db1")


unittest.main()
