"""Confines a run, because its SQL comes from outside and has all privileges on the servers."""
import ctypes
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000


@contextmanager
def sandbox() -> Iterator[None]:
    """Leaves this process and its children no network but their own loopback, and puts their servers on a tmpfs."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS | CLONE_NEWNET) != 0:
        raise SystemExit(f"cannot create namespaces, which needs root: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["mount", "--make-rslave", "/"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with tempfile.TemporaryDirectory(prefix="lockstep-compare.", dir="/var/tmp") as folder:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=8g,mode=755", "tmpfs", folder], check=True)
        os.environ["LS_WORK_PARENT"] = folder
        try:
            yield
        finally:
            subprocess.run(["umount", "--lazy", folder], check=True)
