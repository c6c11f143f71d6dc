#!/usr/bin/python3
"""Shows that the crash recovery of a plain MariaDB server applies old redo records again. See README.md.

Exits with 0 if the recovery has read beyond the last LSN that the server ever generated, and otherwise with 1."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HEADER_SIZE = 12288
BLOCK = 4096
END = 1  # of a mini-transaction, in the first pass through the file
SEARCH_SECONDS = 120
USER = ["--user=mysql"] if os.geteuid() == 0 else []


class Session:
    def __init__(self, work):
        self.client = subprocess.Popen(
            ["mariadb", "--no-defaults", f"--socket={work}/sock", "-sNn", "--force"],
            text=True, bufsize=1, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def send(self, sql):
        self.client.stdin.write(f"{sql}; SELECT 'done';\n")

    def receive(self):
        lines = []
        while (line := self.client.stdout.readline()) not in ("done\n", ""):
            lines.append(line.strip())
        return lines

    def ask(self, sql):
        self.send(sql)
        return self.receive()

    def lsn(self):
        return int(self.ask("SHOW GLOBAL STATUS LIKE 'innodb_lsn_current'")[0].split()[1])


def start(work, log, environment):
    """InnoDB writes its log only at a commit, so that the search can read each write before the next one."""
    (work / "sock").unlink(missing_ok=True)
    server = subprocess.Popen(
        ["mariadbd", "--no-defaults", *USER, f"--datadir={work}/data", f"--socket={work}/sock",
         f"--log-error={work}/{log}", "--skip-networking", "--skip-grant-tables",
         f"--innodb-log-write-ahead-size={BLOCK}", "--innodb-stats-persistent=OFF",
         "--innodb-flush-log-at-timeout=2700"],
        env=os.environ | environment, stderr=subprocess.DEVNULL)
    while server.poll() is None and not (work / "sock").exists():
        time.sleep(0.1)
    return server


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def has_records_at(path, lsn):
    """Whether a mini-transaction with a valid checksum begins there. The log has not wrapped."""
    with open(path, "rb") as file:
        first_lsn = int.from_bytes(file.read(16)[8:], "big")
        file.seek(HEADER_SIZE + lsn - first_lsn)
        log = file.read(BLOCK)
    at = 0
    while at < len(log) - 8 and log[at] > END:
        more = log[at + 1]
        long_size = 16 + (more if more < 128 else 128 + ((more & 63) << 8 | log[at + 2]))
        at += 1 + (log[at] & 15) if log[at] & 15 else long_size
    return 0 < at < len(log) - 8 and log[at] == END and crc32c(log[:at]) == int.from_bytes(log[at + 1:at + 5], "big")


def provoke(work):
    """Inserts while another session's commit writes the log. Returns the last LSN and the committed rows, or None."""
    committer, writer = Session(work), Session(work)
    committer.ask("CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY, v VARCHAR(50)) ENGINE=InnoDB")
    writer.ask("START TRANSACTION WITH CONSISTENT SNAPSHOT")  # the purge then writes nothing
    (work / "data/slow").touch()
    rows, deadline = 0, time.monotonic() + SEARCH_SECONDS
    while time.monotonic() < deadline:
        rows += 1
        committer.send(f"INSERT INTO d.t VALUES ({rows}, '')")
        time.sleep(0.005)
        writer.ask(f"INSERT INTO d.t VALUES ({-rows}, REPEAT('x', {rows % 47}))")
        committer.receive()
        if has_records_at(work / "data/ib_logfile0", lsn := writer.lsn()):
            return lsn, rows
    return None


def show(work):
    source = Path(__file__).with_name("slow_log_write.c")
    subprocess.run(["gcc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", work / "slow.so", source], check=True)
    subprocess.run(["mariadb-install-db", "--no-defaults", *USER, f"--datadir={work}/data"],
                   check=True, capture_output=True)
    server = start(work, "first.log", {"LD_PRELOAD": f"{work}/slow.so"})
    try:
        found = provoke(work)
        server.kill()
        server.wait()
        if found is None:
            print("No old record has followed the end of the log.")
            return False
        lsn, rows = found
        print(f"The server was killed at LSN {lsn}, with {rows} committed rows.")
        server = start(work, "recovery.log", {})
        log = (work / "recovery.log").read_text()
        print(*re.findall(r".*(?:End of log|ERROR|Assertion).*", log), sep="\n")
        if server.poll() is None:
            print("The committed rows now, and the check of their table:",
                  *Session(work).ask("SELECT COUNT(*) FROM d.t WHERE id > 0; CHECK TABLE d.t"), sep="\n")
        return any(int(end) > lsn for end in re.findall(r"End of log at LSN=(\d+)", log))
    finally:
        server.kill()
        server.wait()


def main():
    os.environ["PATH"] += ":/usr/sbin"
    with tempfile.TemporaryDirectory(dir="/var/tmp") as work:
        if USER:
            shutil.chown(work, "mysql")
        shown = show(Path(work))
    print("The recovery has applied records from beyond the end of the log." if shown else "The fault was not shown.")
    sys.exit(0 if shown else 1)


main()
