#!/usr/bin/python3
"""Prints one call of each function that the server accepts in a default and can compute.

    alter_functions.py SOCKET
"""
import os
import re
import sys

import pymysql

# SQL_FUNCTIONS lacks the spatial functions before MariaDB 11, and some functions have a syntax of their own.
SPATIAL = ("ST_AsText ST_GeomFromText ST_X ST_SRID ST_Area ST_Buffer ST_Distance MBRContains LineString MultiPoint "
           "GeometryCollection")
SPECIAL = ["TIMESTAMPDIFF(DAY, 20200101, 20210101)", "EXTRACT(YEAR FROM 20200101)", "GET_FORMAT(DATE, 'EUR')",
           "CAST(1 AS DOUBLE(4, 2))", "CAST(1 AS DATETIME(3))", "SHA2('a', 256)", "COLUMN_CREATE('a', 1)",
           "Polygon(LineString(Point(0, 0), Point(0, 1), Point(1, 1), Point(0, 0)))",
           "MultiLineString(LineString(Point(0, 0), Point(0, 1)))", r"CONCAT('it''s \\', 'me@example f(/')"]
ARGUMENTS = ("1", "Point(1, 1)", "'a'", "'[1]'")


def accepts(cursor, call):
    try:
        cursor.execute(f"SELECT {call}")
        cursor.execute(f"CREATE OR REPLACE TEMPORARY TABLE t.x (c LONGBLOB DEFAULT ({call})) ENGINE=MyISAM")
        cursor.execute("INSERT INTO t.x VALUES ()")
        return True
    except pymysql.MySQLError:
        return False


def main():
    cursor = pymysql.connect(unix_socket=sys.argv[1], user="root", password=os.getenv("MYSQL_PWD"),
                             autocommit=True).cursor()
    cursor.execute("SET wsrep_on=OFF, max_statement_time=0.2")
    cursor.execute("SELECT FUNCTION FROM information_schema.SQL_FUNCTIONS "
                   "UNION SELECT WORD FROM information_schema.KEYWORDS")
    for name in sorted({row[0] for row in cursor} | set(SPATIAL.upper().split())):
        if re.fullmatch(r"\w+", name) and not name.startswith("WSREP_SYNC"):
            calls = (f"{name}({', '.join([argument] * count)})" for argument in ARGUMENTS for count in range(6))
            call = next((call for call in calls if accepts(cursor, call)), None)
            if call is not None:
                print(call)
    print(*SPECIAL, sep="\n")


if __name__ == "__main__":
    main()
