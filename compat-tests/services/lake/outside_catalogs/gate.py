"""Stands before a catalog: it demands tokens or signatures, and lets a test decide what becomes of a commit."""

import contextlib
import http.server
import json
import ssl
import threading
import urllib.parse

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest

from .mock import refusal


class Gate(http.server.ThreadingHTTPServer):
    """`tricks` take the next commits that add rows, one each. A trick gets a function that commits, and returns the answer."""

    def __init__(self, catalog, tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.catalog, self.lock, self.tricks, self.token = catalog, threading.Lock(), [], "first"
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}/api"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def refuse(self, method, path, headers, body):
        return headers.get("Authorization") != f"Bearer {self.token}" and refusal(401, "NotAuthorized")

    def answer(self, method, path, headers, body):
        if path == "/api/v1/oauth/tokens":
            form = urllib.parse.parse_qs(body.decode())
            if (form["client_id"], form["client_secret"]) != (["strom"], ["a&b:c"]):
                return 401, b'{"error": "invalid_client"}'
            return 200, json.dumps({"access_token": self.token, "token_type": "bearer"}).encode()
        if refused := self.refuse(method, path, headers, body):
            return refused

        def forward():
            with self.lock:
                return self.catalog.answer(method, path.removeprefix("/api"), body or None)

        adds_rows = b'"added-records"' in body and b'"deleted-records"' not in body
        return self.tricks.pop(0)(forward) if adds_rows and self.tricks else forward()


class SigningGate(Gate):
    """It takes only the signature that botocore makes of the same request."""

    def __init__(self, catalog, keys, service, region):
        super().__init__(catalog)
        self.signer = SigV4Auth(keys, service, region)

    def refuse(self, method, path, headers, body):
        names = [name for name in map(str.lower, headers) if name in ("host", "content-type") or name.startswith("x-amz-")]
        request = AWSRequest(method, f"http://{headers['Host']}{path}", {name: headers[name] for name in names}, body)
        request.context["timestamp"] = headers.get("X-Amz-Date", "")
        proof = self.signer.signature(self.signer.string_to_sign(request, self.signer.canonical_request(request)), request)
        wanted = f"AWS4-HMAC-SHA256 Credential={self.signer.scope(request)}, SignedHeaders={';'.join(sorted(names))}, Signature={proof}"
        given = [headers.get(name) for name in ("Authorization", "X-Amz-Content-SHA256", "X-Amz-Security-Token")]
        return given != [wanted, self.signer.payload(request), self.signer.credentials.token] and refusal(403, "InvalidSignature")


class CompanyGate(Gate):
    """It speaks TLS, demands a realm, and takes the `tokens` that its identity provider at /login has given."""

    def __init__(self, catalog: object, certificate: str) -> None:
        self.tokens, self.used, self.seconds, self.refusal, self.logins = [], set(), 3600, 401, 0
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate)
        super().__init__(catalog, tls)

    def refuse(self, method, path, headers, body):
        token = headers.get("Authorization", "").removeprefix("Bearer ")
        self.used.add(token)
        return (token not in self.tokens or headers.get("Polaris-Realm") != "a,b") and refusal(self.refusal, "NotAuthorized")

    def answer(self, method, path, headers, body):
        if path != "/login":
            return super().answer(method, path, headers, body)
        wanted = {"grant_type": "client_credentials", "client_id": "id", "client_secret": "s", "scope": "x y", "audience": "lake"}
        if dict(urllib.parse.parse_qsl(body.decode())) != wanted or "Polaris-Realm" in headers:
            return 400, b'{"error": "invalid_request"}'
        self.logins += 1
        self.tokens.append(f"opaque-{self.logins}")
        return 200, json.dumps({"access_token": self.tokens[-1], "expires_in": self.seconds}).encode()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, answer = self.server.answer(self.command, self.path, self.headers, body)
        # The broker may have been killed.
        with contextlib.suppress(OSError):
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    do_POST = do_GET

    def log_message(self, *_):
        pass
