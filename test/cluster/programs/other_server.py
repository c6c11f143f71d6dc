#!/usr/bin/env python3
"""Writes a copy of mariadbd that differs as another build might.

    other_server.py FROM TO hide SYMBOL...   the copy does not export them
    other_server.py FROM TO stub SYMBOL      it exports the function, which does nothing
    other_server.py FROM TO shift SYMBOL     it exports an address 8 bytes further, which no table of the server has
    other_server.py FROM TO idle SYMBOL      it exports a function without effects in its place, and uses the real one
    other_server.py FROM TO feign FUNCTION   for a copy of the provider: that function only returns true
    other_server.py FROM TO release OLD NEW  its plugin interfaces are those of another release, given as 101119
"""
import os
import struct
import sys

# For x86-64 and aarch64, each after a landing pad.
RETURN = {62: b"\xf3\x0f\x1e\xfa\xc3", 183: b"\x5f\x24\x03\xd5\xc0\x03\x5f\xd6"}
RETURN_TRUE = {62: bytes.fromhex("f30f1efa b001 c3"), 183: bytes.fromhex("5f2403d5 20008052 c0035fd6")}
PROGBITS, SYMTAB, DYNSYM, EXECUTABLE = 1, 2, 11, 4

source, target, action, *arguments = sys.argv[1:]
with open(source, "rb") as file:
    image = bytearray(file.read())
table, = struct.unpack_from("<Q", image, 0x28)
count, = struct.unpack_from("<H", image, 0x3C)
FIELDS = ("type", "flags", "address", "offset", "size", "link")
sections = [dict(zip(FIELDS, struct.unpack_from("<4xIQQQQI", image, table + 64 * i))) for i in range(count)]


def find(symbol):
    """The offsets of its entry and of its code."""
    symbols = next(s for s in sections if s["type"] == (SYMTAB if action == "feign" else DYNSYM))
    names = sections[symbols["link"]]["offset"]
    for entry in range(symbols["offset"], symbols["offset"] + symbols["size"], 24):
        name, section, address = struct.unpack_from("<I2xHQ", image, entry)
        if image.startswith(symbol.encode() + b"\0", names + name):
            return entry, address - sections[section]["address"] + sections[section]["offset"]
    sys.exit(f"{source} does not export {symbol}")


if action == "hide":
    for hidden in arguments:
        struct.pack_into("<I", image, find(hidden)[0], 0)
elif action in ("shift", "idle"):
    value, = struct.unpack_from("<Q", image, find(arguments[0] if action == "shift" else "_current_thd")[0] + 8)
    struct.pack_into("<Q", image, find(arguments[0])[0] + 8, value + (8 if action == "shift" else 0))
elif action in ("stub", "feign"):
    code = (RETURN if action == "stub" else RETURN_TRUE)[struct.unpack_from("<H", image, 0x12)[0]]
    at = find(arguments[0])[1]
    image[at:at + len(code)] = code
else:
    old, new = (struct.pack("<I", int(number) << 8) for number in arguments)
    old_text, new_text = (f"{int(n) // 10000}.{int(n) // 100 % 100}.{int(n) % 100}" for n in arguments)
    if (arguments[0][:-2] == arguments[1][:-2] and arguments[1] > arguments[0]) or len(new_text) > len(old_text):
        new_text = old_text  # the text decides only on the series, and for a node without patches
    ending = b"-MariaDB\0"
    for s in sections:
        if s["type"] == PROGBITS and not s["flags"] & EXECUTABLE:
            part = slice(s["offset"], s["offset"] + s["size"])
            image[part] = image[part].replace(old, new).replace(
                old_text.encode() + ending, new_text.zfill(len(old_text)).encode() + ending)
with open(target, "wb") as file:
    file.write(image)
os.chmod(target, 0o755)
