"""An identity provider under test, on loopback: its keys at /keys, tokens at /token for the client strom with the secret of CLIENT.

Signs with the command openssl, so that the clients' packages are enough.
"""
import base64
import http.server
import json
import shutil
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.parse

CLIENT = "strom", "a secret"
ISSUER, AUDIENCE = "https://provider.example", "strom"
DISCOVERY = "/.well-known/openid-configuration"
# The hash, and the bytes of a number if the signature consists of two.
ALGORITHMS = {"RS256": ("sha256", 0), "RS384": ("sha384", 0), "RS512": ("sha512", 0), "PS256": ("sha256", 0),
              "ES256": ("sha256", 32), "ES384": ("sha384", 48), "ES512": ("sha512", 66)}
CURVES = {"P-256": 32, "P-384": 48, "P-521": 66}


def openssl(*words, data=None):
    return subprocess.run(["openssl", *words], input=data, check=True, capture_output=True).stdout


def text(data):
    return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).rstrip(b"=").decode()


def raw(signature, size):
    """The two numbers of a signature in DER, side by side."""
    place = 3 if signature[1] & 0x80 else 2
    numbers = b""
    for _ in range(2):
        count = signature[place + 1]
        numbers += signature[place + 2:place + 2 + count].lstrip(b"\0").rjust(size, b"\0")
        place += 2 + count
    return numbers


class Key:
    """A private key in a file; `kind` is RSA or a curve."""

    def __init__(self, home, name, kind="RSA"):
        self.path, self.id, self.kind = f"{home}/{name}.pem", name, kind
        options = ["RSA", "-pkeyopt", "rsa_keygen_bits:2048"] if kind == "RSA" else ["EC", "-pkeyopt", f"ec_paramgen_curve:{kind}"]
        openssl("genpkey", "-algorithm", *options, "-out", self.path)

    def sign(self, message, algorithm):
        digest, size = ALGORITHMS[algorithm]
        padding = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:-1"] if algorithm.startswith("PS") else []
        signature = openssl("dgst", f"-{digest}", "-sign", self.path, *padding, data=message)
        return raw(signature, size) if size else signature

    def public(self):
        """The key as a JSON Web Key."""
        if self.kind == "RSA":
            modulus = openssl("rsa", "-in", self.path, "-noout", "-modulus").decode().strip().partition("=")[2]
            return {"kty": "RSA", "kid": self.id, "use": "sig", "n": text(bytes.fromhex(modulus)), "e": "AQAB"}
        size = CURVES[self.kind]
        point = openssl("pkey", "-in", self.path, "-pubout", "-outform", "DER")[-2 * size:]
        return {"kty": "EC", "kid": self.id, "crv": self.kind, "x": text(point[:size]), "y": text(point[size:])}


class Provider:
    """With `certificate`, a PEM file with key and certificates, it speaks https."""

    def __init__(self, certificate=None):
        self.home = tempfile.mkdtemp(prefix="strom-provider-")
        self.keys, self.requests, self.lifetime = [Key(self.home, "first")], [], 3600
        # The only type in which it has its keys, and the token that it wants for them.
        self.media_type, self.reader = "application/json", None
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), self._handler())
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server.server_port}"

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()
        shutil.rmtree(self.home, ignore_errors=True)

    def token(self, subject=CLIENT[0], algorithm="RS256", key=None, **claims):
        key, now = key or self.keys[-1], int(time.time())
        claims = {"iss": ISSUER, "aud": AUDIENCE, "sub": subject, "iat": now, "exp": now + self.lifetime, **claims}
        message = f"{text({'alg': algorithm, 'kid': key.id})}.{text({k: v for k, v in claims.items() if v is not None})}"
        return f"{message}.{text(key.sign(message.encode(), algorithm))}"

    def document(self):
        return {"keys": [key.public() for key in self.keys]}

    def _handler(provider):
        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self, status, data):
                body = json.dumps(data).encode()
                self.send_response(status)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def do_GET(self):
                provider.requests.append(self.path)
                if provider.reader and self.headers["Authorization"] != f"Bearer {provider.reader}":
                    return self.answer(401, {})
                if provider.media_type not in self.headers.get("Accept", provider.media_type):
                    return self.answer(406, {})
                if self.path == DISCOVERY:
                    return self.answer(200, {"issuer": ISSUER, "jwks_uri": f"{provider.url}/keys"})
                return self.answer(*((200, provider.document()) if self.path == "/keys" else (404, {})))

            def do_POST(self):
                provider.requests.append(self.path)
                form = urllib.parse.parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
                expected = "Basic " + base64.b64encode(":".join(CLIENT).encode()).decode()
                if self.headers["Authorization"] != expected or form["grant_type"] != ["client_credentials"]:
                    return self.answer(401, {"error": "invalid_client"})
                return self.answer(200, {"access_token": provider.token(scope=form.get("scope", ["all"])[0]), "token_type": "Bearer",
                                         "expires_in": provider.lifetime})

            def log_message(self, *_):
                pass
        return Handler


def settings(provider, keys=None):
    """The lines of a broker's settings that trust the provider."""
    return [f"sasl.oauthbearer.jwks.endpoint.url={keys or provider.url + '/keys'}", f"sasl.oauthbearer.expected.issuer={ISSUER}",
            f"sasl.oauthbearer.expected.audience={AUDIENCE}"]
