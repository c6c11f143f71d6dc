"""A proxy on the loopback in front of an S3 server, which spoils every third request in one of several ways.

    bad_store.py PORT STORE_PORT LOG

While the file LOG.hold exists, uploads wait. The Host header is passed on, so signatures stay valid.
"""
import http.client
import http.server
import itertools
import os
import sys
import time

PORT, STORE_PORT, LOG = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
SLOW_DOWN = b"<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>"
KINDS = {"PUT": ["damaged", "throttled", "unanswered", "failed"], "GET": ["cut", "throttled", "failed"],
         "DELETE": ["unanswered", "throttled"]}
FAULTS = {method: itertools.cycle([step for fault in faults for step in (fault, None, None)])
          for method, faults in KINDS.items()}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def reply(self, status, body, size):
        self.send_response(status)
        self.send_header("Content-Length", str(size))
        self.end_headers()
        self.wfile.write(body)

    def relay(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while self.command == "PUT" and os.path.exists(LOG + ".hold"):
            time.sleep(0.1)
        fault = next(FAULTS[self.command])
        with open(LOG, "a") as log:
            print(self.command, fault, file=log)
        if fault in ("throttled", "failed"):
            error = SLOW_DOWN if fault == "throttled" else b"<html>Bad Gateway</html>"
            return self.reply(503 if fault == "throttled" else 502, error, len(error))
        if fault == "damaged":
            body = body[:-1] + bytes([body[-1] ^ 1])
        store = http.client.HTTPConnection("127.0.0.1", STORE_PORT)
        store.request(self.command, self.path, body, {k: v for k, v in self.headers.items() if k != "Expect"})
        response = store.getresponse()
        answer = response.read()
        store.close()
        self.close_connection = fault in ("cut", "unanswered")
        if fault != "unanswered":
            self.reply(response.status, answer[:len(answer) // 2] if fault == "cut" else answer, len(answer))

    do_GET = do_PUT = do_DELETE = relay

    def log_message(self, *args):
        pass


http.server.ThreadingHTTPServer(("127.0.0.1", PORT), Handler).serve_forever()
