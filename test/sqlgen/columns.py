"""Column types, each with a generator of valid values. A value is an SQL literal in ASCII."""
import datetime
from collections import namedtuple

# A key type maps a row's number to a literal, and no two numbers below a million to equal values.
KeyType = namedtuple("KeyType", "sql of")
ValueType = namedtuple("ValueType", "sql draw")
WORDS = ["", "a", "A", "a ", "it's", "back\\slash", "tab\t", "Stra\u00dfe", "\u00e9t\u00e9", "NULL", "%_", "x" * 30]


def text(value):
    """A literal that means the same under every sql_mode and client character set."""
    plain = value.isascii() and value.isprintable() and not set(value) & set("'\\")
    return f"'{value}'" if plain else f"_utf8mb4 x'{value.encode().hex()}'"


def day(number):
    return datetime.date(2000, 1, 1) + datetime.timedelta(days=number)


def among(*literals):
    return lambda rng: rng.choice(literals)


def integer(low, high):
    return lambda rng: str(rng.choice([low, high, 0, rng.randint(low, high), rng.randint(0, 100)]))


def words(*more):
    return lambda rng: text(rng.choice(WORDS + list(more)))


def octets(most):
    return lambda rng: f"x'{rng.randbytes(rng.randint(0, most)).hex()}'"


def moment(rng):
    return f"'{day(rng.randrange(9000))} {rng.randint(4, 22):02}:{rng.randrange(60):02}:07.{rng.randrange(10**6):06}'"


def long_text(rng):
    return f"REPEAT('{rng.choice(['lorem ', 'ipsum ', 'z'])}', {rng.choice([0, 1, 10, 10, 2000])})"


NUMBER_KEYS = [
    KeyType("INT", str),
    KeyType("BIGINT UNSIGNED", lambda n: str(2**63 + n)),
    KeyType("MEDIUMINT", lambda n: str(-n)),
    KeyType("DECIMAL(12,2)", lambda n: f"{n}.25"),
]
TEXT_KEYS = [
    KeyType("VARCHAR(24) COLLATE utf8mb4_general_ci", lambda n: text(f"{n}-K\u00e9y")),
    KeyType("VARCHAR(24) COLLATE utf8mb4_bin", lambda n: text(f"{n}'\U0001f600")),
    KeyType("VARCHAR(24) COLLATE utf8mb4_unicode_nopad_ci", lambda n: text(f"{n} ")),
    KeyType("CHAR(12) COLLATE latin1_swedish_ci", lambda n: text(f"k{n}")),
    KeyType("VARBINARY(12)", lambda n: f"x'00{n:06x}ff'"),
]
OTHER_KEYS = [
    KeyType("DATE", lambda n: f"'{day(n)}'"),
    KeyType("DATETIME(6)", lambda n: f"'2024-02-29 12:00:00.{n:06}'"),
    KeyType("UUID", lambda n: f"'{n:08x}-1111-4222-8333-444444444444'"),
    KeyType("INET6", lambda n: f"'2001:db8::{n >> 16:x}:{n & 0xffff:x}'"),
    KeyType("BINARY(4)", lambda n: f"x'{n:08x}'"),
]
KEYS = NUMBER_KEYS + TEXT_KEYS + OTHER_KEYS

PLAIN_VALUES = [
    ValueType("INT", integer(-2**31, 2**31 - 1)),
    ValueType("VARCHAR(40) COLLATE utf8mb4_general_ci", words("\U0001f600")),
]
VALUES = PLAIN_VALUES + [
    ValueType("TINYINT", integer(-128, 127)),
    ValueType("SMALLINT UNSIGNED", integer(0, 65535)),
    ValueType("BIGINT UNSIGNED", integer(0, 2**64 - 1)),
    ValueType("DECIMAL(30,10)", among("0", "-0.0000000001", "12345678901234567890.0123456789", "1.5")),
    ValueType("FLOAT", among("0", "0.1", "-3.4e38", "16777217", "1.1754944e-38")),
    ValueType("DOUBLE", among("0", "0.1", "1.7976931348623157e308", "0.30000000000000004", "-1e-300")),
    ValueType("BIT(11)", integer(0, 2047)),
    ValueType("CHAR(32) COLLATE latin1_german1_ci", words()),
    ValueType("VARCHAR(300) COLLATE utf16_general_ci", words("\U0001f600")),
    ValueType("VARCHAR(200) COMPRESSED COLLATE utf8mb4_bin", words("y" * 200)),
    ValueType("TEXT COLLATE utf8mb4_general_ci", long_text),
    ValueType("MEDIUMBLOB", long_text),
    ValueType("BLOB", octets(40)),
    ValueType("BINARY(8)", octets(8)),
    ValueType("VARBINARY(20)", octets(20)),
    ValueType("ENUM('red','green','blue')", among("'red'", "'green'", "'blue'")),
    ValueType("SET('a','b','c')", among("''", "'a'", "'a,c'", "'a,b,c'")),
    ValueType("DATE", among("'1000-01-01'", "'9999-12-31'", "'2024-02-29'")),
    ValueType("TIME(3)", among("'-838:59:59'", "'00:00:00.001'", "'23:59:59.999'")),
    ValueType("DATETIME(6)", moment),
    ValueType("TIMESTAMP(6)", moment),
    ValueType("YEAR", among("1901", "2155", "2024")),
    ValueType("JSON", among("'{}'", "'[1, null]'", "'{\"a\": {\"b\": 1.0}}'")),
    ValueType("UUID", lambda rng: OTHER_KEYS[2].of(rng.randrange(10**6))),
    ValueType("INET6", among("'::'", "'::ffff:192.0.2.1'", "'2001:db8::1'")),
    ValueType("POINT", lambda rng: f"POINT({rng.randint(-90, 90)}, {rng.randint(-90, 90)}.5)"),
]
