"""capture.py FILE: appends the packets of eth0 to FILE until it is ended. Run it in a network namespace of a test."""
import socket
import sys

ALL_PROTOCOLS = 3

with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS)) as tap:
    tap.bind(("eth0", 0))
    tap.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 26)
    with open(sys.argv[1], "ab", buffering=0) as out:
        while True:
            out.write(tap.recv(1 << 17))
