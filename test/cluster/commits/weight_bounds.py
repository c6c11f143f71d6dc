#!/usr/bin/python3
"""weight_bounds.py SOCKET LIBRARY: compares certification/traits/weighted_text.c, built as LIBRARY, with the weights
that the server gives. Prints each text with more weights than bytes that it takes for whole, and each ordinary text
that it does not."""

import ctypes
import os
import sys

import pymysql

ENCODINGS = {"utf8mb4": "utf-8", "utf8mb3": "utf-8", "utf16": "utf-16-be", "ucs2": "utf-16-be", "utf32": "utf-32-be"}
ORDINARY = ["plain", "Müller", "café crème", "Łódź", "Việt Nam", "Москва", "Αθήνα", "東京", "서울"]
ORDINARY += ["القاهرة", "ไทย", "a™ – “b”…"]
ONLY_WITHOUT_ACCENTS = ["Straße", "œuvre", "Ærø"]
EVERY_PLANE = ("utf8mb4_unicode_520_ci", "utf8mb4_uca1400_ai_ci", "utf8mb4_uca1400_as_cs")


class Piece(ctypes.Structure):
    _fields_ = [("data", ctypes.c_char_p), ("len", ctypes.c_size_t)]


def may_be_cut(number, text, charset):
    encoded = text.encode(ENCODINGS[charset])
    return LIBRARY.ls_weighted_text_may_be_cut(number, Piece(encoded, len(encoded)))


def ask(sql):
    CURSOR.execute(sql)
    return CURSOR.fetchall()


def heavy_texts(name, charset, table):
    """The texts that have more weights on some level than one for an ASCII character and two for another."""
    levels = (1, 2, 3) if name.endswith(("_as_ci", "_cs", "_w2")) else (1,)
    lengths = ", ".join(f"LENGTH(WEIGHT_STRING(CONVERT(t USING {charset}) COLLATE {name} LEVEL {n}))" for n in levels)
    return ask(f"SELECT t, GREATEST(0, {lengths}) DIV 2 AS w FROM {table} HAVING w > IF(ASCII(t) < 128, LENGTH(t), 2)")


def just_cut(text, weights, charset):
    """Lengthens the text until it has one weight more than bytes, or returns None. So too low a bound shows."""
    spare = len(text.encode(ENCODINGS[charset])) - weights
    if charset == "utf32":
        return text if spare < 0 else None
    if ENCODINGS[charset] == "utf-8":
        return text + "½" * (spare + 1) + "日" * (-spare - 1)
    return text + "½" * (spare + 1) + "a" * (-spare - 1)


def faults(name, number, charset):
    table = "every" if name in EVERY_PLANE else "basic"
    for text, weights in (*heavy_texts(name, charset, table), *heavy_texts(name, charset, "pairs")):
        longer = just_cut(text, weights, charset)
        if longer and not may_be_cut(number, longer, charset):
            yield f"{name}: {text!a} has {weights} weights"
    if charset == "utf8mb4" and "myanmar" not in name:
        for text in ORDINARY + ONLY_WITHOUT_ACCENTS * name.endswith(("_ai_ci", "unicode_ci")):
            if may_be_cut(number, text, charset):
                yield f"{name}: {text!a} counts as cut"


def main():
    character = "CONVERT(CHAR(seq USING utf32) USING utf8mb4) AS t"
    ask("SET wsrep_on = OFF, sql_log_bin = OFF")
    ask(f"CREATE TEMPORARY TABLE every ENGINE=Aria SELECT {character} FROM seq_0_to_204799 WHERE seq >> 11 != 27")
    ask(f"CREATE TEMPORARY TABLE basic ENGINE=Aria SELECT {character} FROM seq_0_to_65535 "
        "WHERE seq < 0x3500 OR seq BETWEEN 0xa000 AND 0xac80 OR seq >= 0xf900")
    ask("CREATE TEMPORARY TABLE pairs ENGINE=Aria SELECT CONVERT(CHAR(a.seq, b.seq) USING utf8mb4) AS t "
        "FROM seq_65_to_122 a, seq_65_to_122 b")
    collations = ask("SELECT full_collation_name, id, character_set_name "
                     "FROM information_schema.collation_character_set_applicability "
                     "WHERE full_collation_name NOT RLIKE 'general|_bin|nopad' AND (character_set_name = 'utf8mb4' "
                     "OR full_collation_name RLIKE '^(ucs2|utf[0-9mb]+)_(unicode_ci|uca1400_as_cs)')")
    assert len(collations) > 100
    found = [fault for collation in collations for fault in faults(*collation)]
    print("\n".join(found[:50]), end="")
    return 1 if found else 0


LIBRARY = ctypes.CDLL(sys.argv[2])
LIBRARY.ls_weighted_text_may_be_cut.restype = ctypes.c_bool
CURSOR = pymysql.connect(unix_socket=sys.argv[1], user="root", password=os.getenv("MYSQL_PWD"), database="mysql",
                         charset="utf8mb4").cursor()
sys.exit(main())
