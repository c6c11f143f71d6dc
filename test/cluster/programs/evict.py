#!/usr/bin/python3
"""evict.py PID FILE...: drops these files from the page cache, also where that process maps them. Needs root."""

import ctypes
import os
import sys

SYS_PROCESS_MADVISE = 440
MADV_PAGEOUT = 21


def page_out(pid: int, paths: set[str]) -> None:
    libc = ctypes.CDLL(None, use_errno=True)
    pidfd = os.pidfd_open(pid)
    with open(f"/proc/{pid}/maps") as maps:
        mapped = [line.split()[0] for line in maps if line.split()[-1] in paths]
    for addresses in mapped:
        begin, end = (int(address, 16) for address in addresses.split("-"))
        piece = (ctypes.c_size_t * 2)(begin, end - begin)
        if libc.syscall(SYS_PROCESS_MADVISE, pidfd, piece, 1, MADV_PAGEOUT, 0) < 0:
            sys.exit(f"process_madvise: {os.strerror(ctypes.get_errno())}")


def main(pid: int, paths: set[str]) -> None:
    files = [os.open(path, os.O_RDONLY) for path in paths]
    for file in files:
        os.fdatasync(file)
    page_out(pid, paths)
    for file in files:
        os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)


if __name__ == "__main__":
    main(int(sys.argv[1]), {os.path.realpath(path) for path in sys.argv[2:]})
