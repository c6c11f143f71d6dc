"""deadlock_relay.py LISTEN SERVER COUNT: relays between two Unix sockets, and answers the first COUNT statements with
error 1213 in the server's place."""

import socket
import sys
import threading

COM_QUERY = b"\x03"
ERROR = b"\xff" + (1213).to_bytes(2, "little") + b"#40001Deadlock found when trying to get lock"
failures = threading.Semaphore(int(sys.argv[3]))


def answers(server, client):
    while data := server.recv(65536):
        client.sendall(data)


def requests(client):
    with client, socket.socket(socket.AF_UNIX) as server:
        server.connect(sys.argv[2])
        threading.Thread(target=answers, args=(server, client), daemon=True).start()
        while header := client.recv(4, socket.MSG_WAITALL):
            body = client.recv(int.from_bytes(header[:3], "little"), socket.MSG_WAITALL)
            if header[3] == 0 and body.startswith(COM_QUERY) and failures.acquire(blocking=False):
                client.sendall(len(ERROR).to_bytes(3, "little") + b"\x01" + ERROR)
            else:
                server.sendall(header + body)


with socket.socket(socket.AF_UNIX) as listener:
    listener.bind(sys.argv[1])
    listener.listen()
    while True:
        threading.Thread(target=requests, args=(listener.accept()[0],), daemon=True).start()
