#!/usr/bin/python3
"""Compares lockstepctl alter with a plain ALTER TABLE on a twin, for all pairs of TYPES.

    alter_types.py LOCKSTEPCTL SOCKET OTHERS

A dry run tells which pairs the command would copy. Those of one source type go into one table, a column for each, with
the values that ALTER TABLE accepts; half of the rows are written through the triggers. Every value that ALTER TABLE
refuses must be refused by INSERT ... SELECT too, which is how the copy writes. Of the pairs that are not copied, a
seeded sample of OTHERS runs fenced. Prints what is wrong, and exits with 1 then.
"""
import json
import os
import random
import re
import subprocess
import sys

import pymysql
from pymysql.constants import ER

NUMBERS = ["0", "1", "-1", "127", "128", "-129", "255", "256", "1067", "1.1", "19.99", "-0.005", "99999.99",
           "2147483648", "9223372036854775807", "18446744073709551615", "-9223372036854775808"]
STRINGS = ["''", "' '", "'abc   '", "' a'", "'19.99'", "'a\\0'", "'a\\t'", "'é€'", "_latin1 X'81FF'", "'😀'", "X'FF00'",
           "REPEAT('é', 9)", "REPEAT('x', 255)", "REPEAT('é', 255)"]
TIMES = ["'0000-00-00'", "'2020-02-29 23:59:59.999'", "'1970-01-01 02:00:01'", "'2038-01-19'", "'838:59:59'",
         "'2020-00-00'"]
TYPES = {
    **dict.fromkeys(["TINYINT", "TINYINT UNSIGNED", "INT", "INT(5) ZEROFILL", "BIGINT", "BIGINT UNSIGNED",
                     "DECIMAL(7,2)", "DECIMAL(5,0) UNSIGNED", "DECIMAL(30,4)", "FLOAT", "DOUBLE", "BIT(9)", "YEAR"],
                    NUMBERS),
    **dict.fromkeys(["CHAR(6) CHARSET latin1", "CHAR(9) CHARSET utf8mb4", "VARCHAR(3) CHARSET latin1",
                     "VARCHAR(9) CHARSET utf8mb3", "VARCHAR(300) COLLATE utf8mb4_nopad_bin", "TINYTEXT CHARSET latin1",
                     "TEXT CHARSET utf8mb4", "BINARY(6)", "VARBINARY(9)", "TINYBLOB", "BLOB",
                     "ENUM('', 'abc', '19.99')", "SET('abc', '19.99')"], STRINGS),
    **dict.fromkeys(["DATE", "TIME(3)", "DATETIME", "DATETIME(3)", "TIMESTAMP(3) NULL"], TIMES),
}
KNOWN_TO_DIFFER = [("FLOAT", "VARCHAR(30)"), ("INT(5) ZEROFILL", "CHAR(5)"), ("VARCHAR(9) CHARSET utf8mb3", "INT")]
PROGRAM, SOCKET, OTHERS = sys.argv[1], sys.argv[2], int(sys.argv[3])
CURSOR = pymysql.connect(unix_socket=SOCKET, user="root", password=os.getenv("MYSQL_PWD"),
                         autocommit=True, charset="utf8mb4").cursor()


def accepts(*statements):
    try:
        for statement in statements:
            CURSOR.execute(statement)
        return True
    except pymysql.MySQLError as error:
        if error.args[0] in (1064, 1146) or 2000 <= error.args[0] < 3000:
            raise
        return False


def run(*statements):
    for statement in statements:
        CURSOR.execute(statement)


def command(*arguments):
    return [PROGRAM, "--no-defaults", "--user=root", f"--socket={SOCKET}", "alter", "t.ours", *arguments, "--json"]


def alter(*arguments):
    done = subprocess.run(command(*arguments), capture_output=True, check=False)
    return done.returncode, json.loads(done.stdout)


def contents(table, count):
    CURSOR.execute(f"SHOW CREATE TABLE {table}")
    definition = CURSOR.fetchone()[1].replace(table, "", 1)
    CURSOR.execute(f"SELECT id, {', '.join(f'HEX(CONCAT(c{i}))' for i in range(count))} FROM {table} ORDER BY id")
    return definition, CURSOR.fetchall()


def create(source, count):
    columns = ", ".join(f"c{i} {source}" for i in range(count))
    for table in ("ours", "plain"):
        run(f"CREATE OR REPLACE TABLE {table} (id INT PRIMARY KEY, {columns})")


def storable(source):
    run(f"CREATE OR REPLACE TEMPORARY TABLE one (c {source})")
    return ["NULL", *(value for value in TYPES[source] if accepts(f"INSERT INTO one VALUES ({value})"))]


def fitting(source, target, values, faults):
    """The values that ALTER TABLE converts; NULL in place of each other one."""
    kept = []
    for value in values:
        run(f"CREATE OR REPLACE TEMPORARY TABLE one (c {source})", f"INSERT INTO one VALUES ({value})",
            f"CREATE OR REPLACE TEMPORARY TABLE two (c {target})")
        copied = accepts("INSERT INTO two SELECT * FROM one")
        altered = accepts(f"ALTER TABLE one MODIFY c {target}, FORCE")
        if copied != altered:
            faults.append(f"{source} to {target}: only {'the copy' if copied else 'ALTER TABLE'} accepts {value}")
        kept.append(value if altered else "NULL")
    return kept


def insert(table, rows, first):
    """Repeats a statement after error 1213, as the manual asks of those that write beside the command."""
    for i, row in enumerate(rows):
        for attempts_left in (2, 1, 0):
            try:
                run(f"INSERT INTO {table} VALUES ({first + i}, {', '.join(row)})")
                break
            except pymysql.MySQLError as error:
                if error.args[0] != 1213 or attempts_left == 0:
                    raise


def modify(targets):
    return ", ".join(f"MODIFY c{i} {target}" for i, target in enumerate(targets)) + ", FORCE"


def has_triggers():
    """A CREATE TRIGGER of the command ends a query that uses its table."""
    try:
        return CURSOR.execute("SHOW TRIGGERS") >= 3
    except pymysql.OperationalError as error:
        if error.args[0] != ER.LOCK_DEADLOCK:
            raise
        return False


def check_copies(source, targets, values, faults):
    rows = list(zip(*(fitting(source, target, values, faults) for target in targets)))
    change = modify(targets)
    create(source, len(targets))
    insert("ours", rows, 0)
    with subprocess.Popen(command(change, "--method=copy", "--chunk-rows=1", "--pause=1h"), stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE) as first:
        try:
            while first.poll() is None and not has_triggers():
                CURSOR.execute("SELECT SLEEP(0.05)")
            insert("ours", rows, 100)
            while first.poll() is None and not is_copying():
                CURSOR.execute("SELECT SLEEP(0.05)")
        finally:  # it would pause for an hour
            first.terminate()
            first.communicate()
    code, answer = alter(change, "--method=copy")
    insert("plain", rows, 0)
    insert("plain", rows, 100)
    run(f"ALTER TABLE plain {change}")
    ours, plain = contents("ours", len(targets)), contents("plain", len(targets))
    if code != 0 or not answer["resumed"] or ours != plain:
        faults.append(f"{source} to {targets}: {answer}\n{ours}\n{plain}")


def is_copying():
    CURSOR.execute("SHOW TABLES LIKE '%job'")
    return CURSOR.execute(f"SELECT 1 FROM {CURSOR.fetchone()[0]} WHERE id = 1 AND phase = 'copy'") == 1


def check_other(source, target, faults):
    values = storable(source)
    change = f"MODIFY c0 {target}, FORCE"
    for chosen in (values, fitting(source, target, values, [])):
        create(source, 1)
        for table in ("ours", "plain"):
            insert(table, [[value] for value in chosen], 0)
        code, answer = alter(change)
        wanted = 0 if accepts(f"ALTER TABLE plain {change}") else 1
        if code != wanted or answer["method"] != "fenced" or contents("ours", 1) != contents("plain", 1):
            faults.append(f"{source} to {target}: exit code {code}, not {wanted}, or other values: {answer}")


def main():
    faults, others, copies = [], [], 0
    run("CREATE DATABASE t", "USE t", "SET sql_mode = 'STRICT_ALL_TABLES'")
    for source in TYPES:
        create(source, len(TYPES))
        error = alter(modify(TYPES), "--method=copy", "--dry-run")[1]["error"]
        inexact = re.search("same values as ALTER TABLE for (.*?):", error).group(1).split(", ")
        targets = [target for i, target in enumerate(TYPES) if f"c{i}" not in inexact]
        others += [(source, target) for target in TYPES if target not in targets]
        copies += len(targets)
        check_copies(source, targets, storable(source), faults)
    sample = random.Random(1).sample(others, min(OTHERS, len(others)))
    for source, target in KNOWN_TO_DIFFER + sample:
        check_other(source, target, faults)
    print(*faults, f"    {copies} pairs copied; {len(sample)} of the other {len(others)} fenced", sep="\n")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
