"""An S3 store in memory, on the loopback, with the bucket `backups`. It checks signatures as AWS does.

    strict_store.py PORT [ADDRESS]

A POST exchanges a web identity token for the present key, as STS does.
A test steers it by unsigned requests to /_/COMMAND/ARGUMENT/...; see the methods `steer_COMMAND` of Store.
"""
import base64
import bisect
import hashlib
import heapq
import hmac
import http.server
import itertools
import json
import re
import sys
import threading
from urllib.parse import parse_qsl, quote, unquote, unquote_plus

REGION = "us-east-1"
AUTHORIZATION = re.compile(r"AWS4-HMAC-SHA256 Credential=([^/]+)/([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\w+)")
TOKEN_HEAD = b"\xfb\xff\xbf"  # "+/+/" in base 64
CHAPTER = 1900


class RefusalError(Exception):
    """The arguments are the status and the code of an error."""


class Store:
    def __init__(self):
        self.objects = {}
        self.key = None  # its ID, its secret and its token
        self.expired = set()
        self.page, self.listings, self.tokens, self.refusals = 1000, 0, 0, 0
        self.throttled = self.versioned = False
        self.trusted = None  # a role, and the subject of the tokens that may assume it
        self.encryption = (None, None)  # the method and the key that each upload must ask for
        self.exchanges = 0
        self.doubts = 0  # further exchanges that fail as if the issuer's keys could not be fetched
        self.origin = None  # the last real piece's folder and end
        self.aged = 0  # the pieces after it, which are only names
        self.lost = None  # the number of one of those

    def steer_key(self, name, secret, token=None):
        self.expired.add(self.key)
        self.key = (name, secret, token)

    def steer_trust(self, role: str, subject: str) -> None:
        self.trusted = (role, subject)

    def steer_doubt(self, times: str) -> None:
        self.doubts = int(times)

    def steer_encryption(self, method: str | None = None, key: str | None = None) -> None:
        self.encryption = (method, key)

    def steer_page(self, names):
        self.page = int(names)

    def steer_throttle(self, state):
        self.throttled = state == "on"

    def steer_versioning(self):
        self.versioned = True

    def steer_count(self, what):
        """Since it was last asked for."""
        count = getattr(self, what)
        setattr(self, what, 0)
        return count

    def steer_bytes(self) -> int:
        return sum(map(len, self.objects.values()))

    def steer_truncate(self, pattern):
        name = max(name for name in self.objects if re.search(pattern, name))
        self.objects[name] = self.objects[name][:-10]

    def steer_age(self, pieces, indexed=None):
        """Continues timeline 1. With `indexed` it also adds the chapters that archivers would have written."""
        if self.origin is None:
            last = max(name for name in self.objects if "/log/1/" in name)
            prefix, high, low, seqno, chain = re.match(r"(.*)log/1/(\d+)/(\d+)-(\d+)-([^-]+)", last).groups()
            self.origin = (prefix, int(high + low), int(seqno), chain)
        self.aged = int(pieces)
        if indexed:
            last = max(name for name in self.objects if "/index/1/" in name)
            high, low = re.search(r"/index/1/(\d+)/(\d+)", last).groups()
            for base in range(int(high + low) - self.origin[1], self.aged - CHAPTER - 100, CHAPTER):
                self.objects[self.run_name("index", base, CHAPTER)] = b""

    def steer_unindexed(self):
        """The pieces after the last chapter."""
        ends = [re.search(r"/index/1/(\d+)/(\d+)", name) for name in list(self.objects)]
        return self.origin[1] + self.aged - max((int(end[1] + end[2]) for end in ends if end), default=0)

    def steer_lose(self, piece=None):
        self.lost = piece and int(piece)

    def run_name(self, folder, base, count):
        prefix, index, seqno, chain = self.origin
        end, digits = base + count, f"{index + base + count:020}"
        return (f"{prefix}{folder}/1/{digits[:15]}/{digits[15:]}-{seqno + end}-{0:016}.{end:016x}-"
                f"{index + base}-{seqno + base}-{f'{0:016}.{base:016x}' if base else chain}-1700000000-{count:08x}")

    def names_above(self, after):
        first = bisect.bisect_right(range(self.aged), after, key=lambda base: self.run_name("log", base, 1))
        return heapq.merge(sorted(name for name in self.objects if name > after),
                           (self.run_name("log", base, 1) for base in range(first, self.aged) if base != self.lost))

    def listing(self, query):
        prefix, after = query.get("prefix", ""), query.get("start-after", "")
        if "continuation-token" in query:
            after = base64.b64decode(query["continuation-token"], validate=True)[len(TOKEN_HEAD):].decode().rstrip()
            self.tokens += 1
        most = min(self.page, int(query.get("max-keys", 1000)))
        found = itertools.takewhile(lambda name: name.startswith(prefix), self.names_above(max(after, prefix)))
        names = list(itertools.islice(found, most + 1))
        self.listings += 1
        end = "<IsTruncated>false</IsTruncated>"
        if len(names) > most:
            last = names[most - 1]
            token = base64.b64encode(TOKEN_HEAD + (last + " " * ((1 - len(last)) % 3)).encode()).decode()
            end = f"<IsTruncated>true</IsTruncated><NextContinuationToken>{token}</NextContinuationToken>"
        contents = "".join(f"<Contents><Key>{name}</Key><Size>{len(self.objects.get(name, 'x'))}</Size></Contents>"
                           for name in names[:most])
        return f"<ListBucketResult>{contents}{end}</ListBucketResult>".encode()

    def check_signature(self, method, path, query, headers):
        match = AUTHORIZATION.fullmatch(headers.get("Authorization", ""))
        if not match:
            raise RefusalError(403, "AccessDenied")
        name, scope, signed, signature = match.groups()
        key = next((key for key in (self.key, *self.expired) if key and key[0] == name), None)
        if key is None:
            raise RefusalError(403, "InvalidAccessKeyId")
        if headers.get("x-amz-security-token") != key[2]:
            raise RefusalError(400, "InvalidToken")
        if key != self.key:
            raise RefusalError(400, "ExpiredToken")
        time, names = headers["x-amz-date"], signed.split(";")
        needed = {"host"} | {field.lower() for field in headers if field.lower().startswith("x-amz-")}
        if scope != f"{time[:8]}/{REGION}/s3/aws4_request" or names != sorted(names) or not needed <= set(names):
            raise RefusalError(400, "AuthorizationHeaderMalformed")
        parameters = "&".join(f"{k}={quote(v, safe='')}" for k, v in sorted(query.items()))
        canonical = "\n".join([method, quote(path), parameters,
                               *(f"{field}:{','.join(headers.get_all(field, []))}" for field in names), "", signed,
                               headers["x-amz-content-sha256"]])
        digest = ("AWS4" + key[1]).encode()
        hashed = hashlib.sha256(canonical.encode()).hexdigest()
        for text in (*scope.split("/"), f"AWS4-HMAC-SHA256\n{time}\n{scope}\n{hashed}"):
            digest = hmac.digest(digest, text.encode(), "sha256")
        if digest.hex() != signature:
            raise RefusalError(403, "SignatureDoesNotMatch")

    def exchange(self, form: dict[str, str]) -> bytes:
        """Reads the token's claims, and does not verify its signature."""
        if (form.get("Action"), form.get("Version")) != ("AssumeRoleWithWebIdentity", "2011-06-15"):
            raise RefusalError(400, "InvalidAction")
        token = re.fullmatch(r"[\w-]+\.([\w-]+)\.[\w-]+", form.get("WebIdentityToken", ""))
        if not token or "RoleSessionName" not in form or self.doubts:
            self.doubts = max(self.doubts - 1, 0)
            raise RefusalError(400, "InvalidIdentityToken")
        if (form.get("RoleArn"), json.loads(base64.urlsafe_b64decode(token[1] + "=="))["sub"]) != self.trusted:
            raise RefusalError(403, "AccessDenied")
        self.exchanges += 1
        reply = "".join(f"\n  <{tag}>{value}</{tag}>"
                        for tag, value in zip(("AccessKeyId", "SecretAccessKey", "SessionToken"), self.key))
        for tag in ("Credentials", "AssumeRoleWithWebIdentityResult", "AssumeRoleWithWebIdentityResponse"):
            reply = f"<{tag}>{reply}</{tag}>"
        return reply.encode()

    def answer(self, method, target, headers, body):
        path, _, text = target.partition("?")
        if path.startswith("/_/"):
            command, *arguments = map(unquote, path[3:].split("/"))
            result = getattr(self, "steer_" + command)(*arguments)
            return b"" if result is None else str(result).encode()
        if method == "POST":
            return self.exchange(dict(parse_qsl(body.decode())))
        query = {k: unquote_plus(v) for k, _, v in (pair.partition("=") for pair in text.split("&") if pair)}
        self.check_signature(method, unquote(path), query, headers)
        bucket, _, name = unquote(path)[1:].partition("/")
        if bucket != "backups":
            raise RefusalError(404, "NoSuchBucket")
        encryption = tuple(headers.get("x-amz-server-side-encryption" + end) for end in ("", "-aws-kms-key-id"))
        if method != "PUT" and any(encryption):
            raise RefusalError(400, "InvalidArgument")
        if method == "PUT":
            if encryption != self.encryption:
                raise RefusalError(403, "AccessDenied")
            if self.throttled:
                raise RefusalError(503, "SlowDown")
            if headers.get("Content-MD5") != base64.b64encode(hashlib.md5(body).digest()).decode():
                raise RefusalError(400, "BadDigest")
            self.objects[name] = body
        elif method == "DELETE":
            self.objects.pop(name, None)
        elif not name:
            return self.listing(query)
        elif name not in self.objects:
            raise RefusalError(404, "NoSuchKey")
        return self.objects[name] if method == "GET" else b""


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    store, lock = Store(), threading.Lock()

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with self.lock:
            try:
                status, reply = 200, self.store.answer(self.command, self.path, self.headers, body)
            except RefusalError as error:
                status, reply = error.args[0], f"<Error><Code>{error.args[1]}</Code></Error>".encode()
                self.store.refusals += status != 404
        self.send_response(status)
        if self.command == "DELETE" and self.store.versioned:
            self.send_header("x-amz-delete-marker", "true")
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def log_message(self, *args):
        pass


ADDRESS = sys.argv[2] if len(sys.argv) > 2 else "127.0.0.1"
http.server.ThreadingHTTPServer((ADDRESS, int(sys.argv[1])), Handler).serve_forever()
