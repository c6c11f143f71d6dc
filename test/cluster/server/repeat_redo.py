#!/usr/bin/python3
"""repeat_redo.py FILE LSN TEXT N: appends a copy of a mini-transaction to the redo log of a crashed server.

It copies the Nth one after LSN that contains TEXT. The log must not be encrypted, and must not have wrapped.
plugin/provider/mariadb/hooks/redo_write.h says how InnoDB can leave such a copy by itself."""

import sys

HEADER_SIZE = 12288
END = 1  # of a mini-transaction, in the first pass through the file
CHECKSUM_SIZE = 4


def record_size(log, at):
    if log[at] & 15:
        return 1 + (log[at] & 15)
    more = log[at + 1]
    return 16 + (more if more < 128 else 128 + ((more & 63) << 8 | log[at + 2]))


def main(path, lsn, text, number):
    with open(path, "r+b") as file:
        log = file.read()
        at = HEADER_SIZE + int(lsn) - int.from_bytes(log[8:16], "big")
        found = []
        while log[at] > END:
            start = at
            while log[at] > END:
                at += record_size(log, at)
            at += 1 + CHECKSUM_SIZE
            if text.encode() in log[start:at]:
                found.append(log[start:at])
        file.seek(at)
        file.write(found[int(number) - 1] + b"\0")


main(*sys.argv[1:])
