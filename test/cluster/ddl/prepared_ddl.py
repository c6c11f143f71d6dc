#!/usr/bin/python3
"""prepared_ddl.py SOCKET TEXT SETTING: prepares the text in the binary protocol, sends SETTING, and executes it."""
import os
import struct
import sys

import pymysql
from pymysql.constants.COMMAND import COM_STMT_EXECUTE, COM_STMT_PREPARE


def main(socket: str, text: str, setting: str) -> None:
    link = pymysql.connect(unix_socket=socket, user="root", autocommit=True,
                           password=os.environ.get("MYSQL_PWD", ""))
    link._execute_command(COM_STMT_PREPARE, text)
    number = link._read_packet().get_all_data()[1:5]
    link.query(setting)
    link._execute_command(COM_STMT_EXECUTE, number + struct.pack("<BI", 0, 1))
    link._read_packet()
    link.query("DO 1")  # fails if the server has sent an answer too many


main(*sys.argv[1:])
