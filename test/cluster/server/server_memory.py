#!/usr/bin/env python3
"""server_memory.py PID: prints what a patch could have changed in a running mariadbd, in a form that two servers share.

That is the protection of its pages, a digest of its code and constants, each word of its relocated tables, and each
pointer to code in its variables and in the handlertons of its storage engines. An address is printed as file+offset."""
import bisect
import hashlib
import os
import struct
import subprocess
import sys

PROVIDERS = ("provider.so", "libgalera_smm.so")
PT_LOAD, PT_GNU_RELRO, PF_W = 1, 0x6474e552, 2
CONFIG_SERVICE = "_ZN23wsrep_config_service_v17service"  # a table of the wsrep API, which MariaDB 11 has filled in
ENGINES_MAX = 64
PLUGIN_WORDS = 12  # of an st_plugin_int, one of which points to the handlerton


def exported(path):
    listed = subprocess.check_output(["nm", "-D", "--defined-only", path], text=True)
    return {name.split("@")[0]: int(address, 16) for address, _, name in map(str.split, listed.splitlines())}


class Server:
    def __init__(self, pid):
        self.memory = os.open(f"/proc/{pid}/mem", os.O_RDONLY)
        self.maps, self.bases = [], {}
        with open(f"/proc/{pid}/maps") as maps:
            for line in maps:
                span, access, _, _, _, *path = line.split()
                start, end = (int(part, 16) for part in span.split("-"))
                self.maps.append((start, end, access, path[0] if path else ""))
                self.bases.setdefault(self.maps[-1][3], start)
        self.starts = [mapping[0] for mapping in self.maps]
        self.program = next(path for path in self.bases if os.path.basename(path) == "mariadbd")
        self.base = self.bases[self.program]
        self.symbols = exported(self.program)
        # The server itself looks these up, in any provider.
        self.entries = {base + address: name for path, base in self.bases.items() if os.path.basename(path) in PROVIDERS
                        for name, address in exported(path).items() if name.startswith("wsrep_")}
        self.names = sorted((address, name) for name, address in self.symbols.items())

    def mapping(self, address):
        found = self.maps[bisect.bisect(self.starts, address) - 1]
        return found if found[0] <= address < found[1] else (0, 0, "", "")

    def words(self, address, count):
        return struct.unpack(f"{count}Q", os.pread(self.memory, 8 * count, address))

    def segments(self):
        offset, count = struct.unpack_from("32xQ16xH", os.pread(self.memory, 64, self.base))
        headers = os.pread(self.memory, 56 * count, self.base + offset)
        for kind, flags, address, size in struct.iter_unpack("II8xQ16xQ8x", headers):
            yield kind, flags & PF_W, self.base + address, size

    def show(self, word):
        if word in self.entries:
            return self.entries[word]
        _, _, access, path = self.mapping(word)
        if path.startswith("/"):
            return f"{os.path.basename(path)}+{word - self.bases[path]:x}"
        return "memory" if access else f"{word:x}"

    def place(self, address):
        start, name = self.names[bisect.bisect(self.names, (address - self.base, "~")) - 1]
        return f"{name}+{address - self.base - start:x}"

    def is_code(self, word):
        return "x" in self.mapping(word)[2]


def print_program(server):
    for start, end, access, path in server.maps:
        if path == server.program:
            print(f"pages {start - server.base:x}-{end - server.base:x} {access}")
    for kind, is_writable, start, size in server.segments():
        if kind == PT_LOAD and not is_writable:
            print("digest", hashlib.sha256(os.pread(server.memory, size, start)).hexdigest())
        elif kind in (PT_LOAD, PT_GNU_RELRO):
            for i, word in enumerate(server.words(start, size // 8)):
                if kind == PT_GNU_RELRO:
                    print("table", server.place(start + 8 * i), server.show(word))
                elif server.is_code(word) and not server.place(start + 8 * i).startswith(CONFIG_SERVICE):
                    print("variable=" + server.place(start + 8 * i), server.show(word))


def print_engines(server):
    """A handlerton comes from my_malloc(), which keeps a block's size two words before it, or three in MariaDB 12.3."""
    for plugin in filter(None, server.words(server.base + server.symbols["hton2plugin"], ENGINES_MAX)):
        name_at, length, *fields = server.words(plugin, PLUGIN_WORDS)
        name = os.pread(server.memory, length, name_at).decode()
        for block in (field for field in fields if "w" in server.mapping(field)[2]):
            size = next((size for size in server.words(block - 24, 2) if 256 <= size <= 2048), 0)
            for i, word in enumerate(server.words(block, size // 8)):
                if server.is_code(word):
                    print("engine", name, i, server.show(word))


if __name__ == "__main__":
    running = Server(sys.argv[1])
    print_program(running)
    print_engines(running)
