#!/usr/bin/python3
"""failed_prepared.py SOCKET TEXT: in the binary protocol, executes DDL that fails, and closes or prepares a
statement next. Prints the session's GTID domain and sequence number after each."""
import os
import struct
import sys

import pymysql
from pymysql.constants.COMMAND import COM_STMT_CLOSE, COM_STMT_EXECUTE, COM_STMT_PREPARE


def prepare(link, text):
    link._execute_command(COM_STMT_PREPARE, text)
    return link._read_packet().get_all_data()[1:5]


def fail(link, text):
    number = prepare(link, text)
    link._execute_command(COM_STMT_EXECUTE, number + struct.pack("<BI", 0, 1))
    try:
        link._read_packet()
    except pymysql.MySQLError:
        return number
    sys.exit("the statement has not failed")


def print_gtid(link):
    cursor = link.cursor()
    cursor.execute("SELECT @@gtid_domain_id, @@gtid_seq_no")  # gets the answer too many, if there is one
    print(*cursor.fetchone())


def main(socket, text):
    link = pymysql.connect(unix_socket=socket, user="root", autocommit=True,
                           password=os.environ.get("MYSQL_PWD", ""))
    link._execute_command(COM_STMT_CLOSE, fail(link, text))
    print_gtid(link)
    fail(link, text)
    prepare(link, "DO 1")
    print_gtid(link)


main(*sys.argv[1:])
