"""local_user.py STOP: another user of a test's host, until the file STOP exists.

It writes to each port that an SST opens on that host's loopback, and tries to get the scripts' port for itself.
It prints "wrote PORT", and "refused" or "bound" for the scripts' port.
"""
import os
import socket
import sys
import time

SST_PORT = 4444
LOOPBACK, LISTENING = "0100007F", "0A"


def loopback_ports():
    with open("/proc/net/tcp") as table:
        rows = [line.split() for line in table]
    return {int(r[1][-4:], 16) for r in rows if r[1].startswith(LOOPBACK) and r[3] == LISTENING}


def binds(family, host):
    with socket.socket(family) as s:
        s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        try:
            s.bind((host, SST_PORT))
        except OSError:
            return False
        return True


before = loopback_ports()
print("ready", flush=True)
while not os.path.exists(sys.argv[1]):
    for port in loopback_ports() - before:
        with socket.socket() as s:
            if s.connect_ex(("127.0.0.1", port)) == 0:
                try:
                    s.send(b"no part of a backup" * 100)
                except OSError:
                    pass
                print("wrote", port, flush=True)
        sources = [(socket.AF_INET, host) for host in ("127.0.0.1", "127.0.0.9", "0.0.0.0")]
        sources.append((socket.AF_INET6, "::ffff:127.0.0.9"))
        print("bound" if any(binds(*source) for source in sources) else "refused", flush=True)
    time.sleep(0.1)
