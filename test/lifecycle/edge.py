"""The host in front of the cluster: HAProxy as lockstepctl configures it, and the S3 store of the cluster tests."""
import csv
import signal
import socket
import time
from typing import Optional

from harness import Failure
from harness.node import Node

from .host import Host
from .lab import HOSTS

PASSWORD = "app-Secret.4"
STORE_PORT = 9000


class Edge(Host):
    def __init__(self, lab):
        super().__init__(lab, HOSTS)
        self.node = Node("haproxy", {"unix_socket": str(self.path("/run/writer.sock"))}, "app", PASSWORD)
        self.readers = Node("haproxy's readers", {"unix_socket": str(self.path("/run/readers.sock"))}, "app", PASSWORD)
        self.unreachable: set[str] = set()  # the names of the nodes that it is cut off from
        self.reloaded = 0.0

    def configure(self, hosts: list[Host]) -> None:
        """Lists all these hosts, whether they are members or not."""
        nodes = " ".join(f"{host.name}={host.address}" for host in hosts)
        printed = self.shell(f"lockstepctl haproxy --distribution none {nodes}")
        if not printed.ok:
            raise Failure(f"lockstepctl haproxy fails: {printed.text}")
        text = printed.out.replace("bind :3306", "bind /run/writer.sock")
        text = text.replace("bind :3307", "bind /run/readers.sock")
        text = text.replace("\nglobal\n", "\nglobal\n    stats socket /run/stats.sock\n")
        text += f"listen store\n    bind :{STORE_PORT}\n    server store 127.0.0.1:9001 no-check\n"
        self.path("/run/haproxy.cfg").write_text(text)

    def balance(self, hosts: list[Host]) -> None:
        self.configure(hosts)
        self.send(signal.SIGKILL, "haproxy")
        self.must("haproxy -W -D -f /run/haproxy.cfg -p /run/haproxy.pid")

    def reload(self, hosts: list[Host]) -> None:
        """As `systemctl reload haproxy`."""
        self.configure(hosts)
        self.reloaded = time.time()
        self.must("kill -USR2 $(cat /run/haproxy.pid)")
        self.reloaded = time.time()

    def writers(self) -> Optional[list[str]]:
        """The servers that get new connections for writes. None while balance() restarts HAProxy."""
        try:
            with socket.socket(socket.AF_UNIX) as stats:
                stats.connect(str(self.path("/run/stats.sock")))
                stats.sendall(b"show stat -1 4 -1\n")
                with stats.makefile() as lines:
                    rows = [row for row in csv.DictReader(lines) if (row["status"] or "").startswith("UP")]
        except (ConnectionError, FileNotFoundError):
            return None
        writer, lately, fallback = ([row["svname"] for row in rows if row["# pxname"] == backend]
                                    for backend in ("writer", "writer_lately", "fallback"))
        return writer if writer or lately else fallback[:1]

    def open_store(self, kind, has_log_key):
        """The arguments of `backup setup` for an archive of this kind."""
        self.must("install -d -o mysql -g mysql /srv/archive")
        if kind == "directory":
            return "/srv/archive"
        if kind == "file":
            return "file:///srv/archive" + " --archive-key-file /srv/profile/log.keys" * has_log_key
        self.path("/srv/credentials").write_text("aws_access_key_id=name\naws_secret_access_key=secret\n")
        self.must("setsid -f python3 /srv/strict_store.py 9001 2>/var/log/store.log; curl -sf --retry 60 "
                  "--retry-delay 1 --retry-connrefused http://127.0.0.1:9001/_/{key/name/secret,page/20}")
        return (f"s3://backups/shop --s3-endpoint http://{self.address}:{STORE_PORT} --archive-retry-time 10s "
                "--s3-credentials-file /srv/credentials --archive-key-file /srv/profile/table.keys")
