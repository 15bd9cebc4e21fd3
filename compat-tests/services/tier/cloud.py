"""A cloud on loopback: one bucket, and the services of Amazon and Google that hand out credentials for it.

The bucket accepts only what these services have handed out. Amazon's own library computes the signatures that it expects.
"""

import base64
import datetime
import hashlib
import http.server
import json
import re
import subprocess
import tempfile
import threading
import time
import urllib.parse
import uuid
from xml.sax.saxutils import escape

from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from lib.provider import Key, text
from lib.strom import binary

ENCRYPTION = "x-amz-server-side-encryption"
ACCOUNT, POOL = "broker@project.iam.invalid", "//iam.invalid/projects/1/pools/kubernetes"
STORAGE, PLATFORM = (f"https://www.googleapis.com/auth/{name}" for name in ("devstorage.read_write", "cloud-platform"))


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return (crc ^ 0xFFFFFFFF).to_bytes(4, "big")


def error(status, code):
    return status, f"<Error><Code>{code}</Code></Error>"


class Cloud:
    """`interfere` may answer a request for the bucket in its place, with a status and a body."""

    def __init__(self, interfere=lambda request: None):
        self.interfere, self.confirms_encryption = interfere, True
        self.objects, self.uploads, self.secrets, self.tokens = {}, {}, {}, set()
        # The headers of the requests that have created objects, and the paths at which credentials were handed out.
        self.creations, self.issued = [], []
        # What downscoped tokens were limited to.
        self.boundaries = []
        self.workload_token, self.google_key = "the pod's token", None
        self.folder = tempfile.TemporaryDirectory(prefix="strom-cloud-")
        self.home = self.folder.name
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), type("Handler", (Request,), {"cloud": self}))
        self.url = f"http://127.0.0.1:{self.server.server_port}"

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()
        self.folder.cleanup()

    def file(self, name, contents):
        with open(f"{self.home}/{name}", "w", encoding="utf-8") as file:
            file.write(contents if isinstance(contents, str) else json.dumps(contents))
        return file.name

    def probe(self, url, *settings, size=1, **variables):
        """Runs `strom tier test`. It inherits no variable, and each address that it could ask is this cloud's."""
        words = [word for line in (f"strom.tier.endpoint={self.url}", *settings) for word in ("--override", line)]
        variables = {"HOME": self.home, "PATH": "/usr/bin:/bin", "AWS_ENDPOINT_URL": self.url} | variables
        done = subprocess.run([binary(), "tier", "test", url, "--size", str(size), *words], env=variables, text=True,
                              capture_output=True, timeout=120, check=False)
        printed = done.stdout + done.stderr
        assert not any(secret in printed for secret in [*self.secrets.values(), *self.tokens]), printed
        return done.returncode, printed

    # Amazon

    def new_keys(self):
        """Temporary keys, as an agent or a program hands them out."""
        key = uuid.uuid4().hex
        self.secrets[key] = uuid.uuid4().hex
        end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=1)
        return {"Version": 1, "AccessKeyId": key, "SecretAccessKey": self.secrets[key], "Expiration": end.isoformat()}

    def settings(self):
        keys = self.new_keys()
        return [f"strom.tier.access.key={keys['AccessKeyId']}", f"strom.tier.secret.key={keys['SecretAccessKey']}"]

    def refusal_of_signature(self, request):
        found = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=(\w+)/\d+/(.+)/(\w+)/aws4_request, "
                             r"SignedHeaders=(.+), Signature=(\w+)", request.headers["Authorization"])
        key, region, service, names, given = found.groups()
        if key not in self.secrets:
            return error(400, "ExpiredToken")
        names = names.split(";")
        if any(name.lower().startswith("x-amz-") and name.lower() not in names for name in request.headers):
            return error(403, "AccessDenied")
        headers = {name: request.headers[name] for name in names}
        if headers["x-amz-content-sha256"] != hashlib.sha256(request.body).hexdigest():
            return error(400, "XAmzContentSHA256Mismatch")
        same = AWSRequest(request.command, self.url + request.path, headers)
        same.context["timestamp"] = headers["x-amz-date"]
        signer = S3SigV4Auth(Credentials(key, self.secrets[key]), service, region)
        expected = signer.signature(signer.string_to_sign(same, signer.canonical_request(same)), same)
        return None if given == expected else error(403, "SignatureDoesNotMatch")

    def agent(self, request):
        if request.headers["Authorization"] != self.workload_token:
            return 401, {"message": "unknown pod"}
        return 200, self.new_keys() | {"Token": "session"}

    def role(self, request):
        if refusal := self.refusal_of_signature(request):
            return refusal
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in self.new_keys().items())
        return 200, f"<AssumeRoleResponse><Credentials>{fields}</Credentials></AssumeRoleResponse>"

    # Google

    def new_token(self, kind="storage"):
        token = f"{kind}.{uuid.uuid4().hex}"
        self.tokens.add(token)
        return {"access_token": token, "expires_in": 3599, "token_type": "Bearer"}

    def has_token(self, request, kind):
        token = request.headers["Authorization"].removeprefix("Bearer ")
        return token in self.tokens and token.startswith(kind)

    def service_account(self):
        self.google_key = Key(self.home, "account")
        with open(self.google_key.path, encoding="ascii") as file:
            return {"type": "service_account", "client_email": ACCOUNT, "private_key_id": "1",
                    "private_key": file.read(), "token_uri": f"{self.url}/token"}

    def external_account(self, source):
        return {"type": "external_account", "audience": POOL, "token_url": f"{self.url}/exchange",
                "subject_token_type": "urn:ietf:params:oauth:token-type:jwt", "credential_source": source}

    def signed_token(self, request):
        assert request.form["grant_type"] == "urn:ietf:params:oauth:grant-type:jwt-bearer"
        message, _, signature = request.form["assertion"].rpartition(".")
        header, claims = (json.loads(base64.urlsafe_b64decode(part + "==")) for part in message.split("."))
        assert header == {"alg": "RS256", "typ": "JWT", "kid": "1"}
        assert (claims["iss"], claims["aud"]) == (ACCOUNT, f"{self.url}/token")
        assert claims["iat"] <= time.time() < claims["exp"] <= claims["iat"] + 3600
        if signature != text(self.google_key.sign(message.encode(), "RS256")):
            return 400, {"error": "invalid_grant", "error_description": "Invalid JWT Signature."}
        return 200, self.new_token({STORAGE: "storage", PLATFORM: "platform"}[claims["scope"]])

    def downscoped_token(self, request):
        """The answer has no time of expiry, so the token ends with the one that was traded for it."""
        kind, subject = "urn:ietf:params:oauth:token-type:access_token", request.form.pop("subject_token")
        self.boundaries.append(json.loads(request.form.pop("options")))
        assert subject in self.tokens and subject.startswith("platform")
        assert request.form == {
            "grant_type": "urn:ietf:params:oauth:grant-type:token-exchange", "requested_token_type": kind, "subject_token_type": kind}
        return 200, {"access_token": self.new_token("downscoped")["access_token"], "token_type": "Bearer"}

    def exchanged_token(self, request):
        scope = request.form.pop("scope")
        assert request.form == {
            "grant_type": "urn:ietf:params:oauth:grant-type:token-exchange", "audience": POOL,
            "requested_token_type": "urn:ietf:params:oauth:token-type:access_token",
            "subject_token_type": "urn:ietf:params:oauth:token-type:jwt", "subject_token": self.workload_token}
        return 200, self.new_token({STORAGE: "storage", PLATFORM: "platform"}[scope])

    def impersonated_token(self, request):
        assert self.has_token(request, "platform") and json.loads(request.body) == {"scope": [STORAGE]}
        end = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))
        return 200, {"accessToken": self.new_token()["access_token"], "expireTime": end}

    def metadata_token(self, request):
        return (200, self.new_token()) if request.headers["Metadata-Flavor"] == "Google" else (403, "")

    def other_provider(self, request):
        return (200, {"jwt": self.workload_token}) if request.headers["Metadata"] == "True" else (400, "")

    def refusal_of_token(self, request):
        if not self.has_token(request, "storage"):
            return error(401, "AuthenticationRequired")
        assert not any(name.lower().startswith("x-amz-") for name in request.headers)
        # Python takes too long for the checksum of a large body.
        if request.command == "PUT" and len(request.body) < 1000:
            assert request.headers["x-goog-hash"] == "crc32c=" + base64.b64encode(crc32c(request.body)).decode()
        return None

    # The bucket

    def answer(self, request):
        services = {
            "/": self.role, "/v1/credentials": self.agent, "/token": self.signed_token, "/other": self.other_provider,
            "/exchange": self.exchanged_token, "/impersonate": self.impersonated_token, "/v1/token": self.downscoped_token,
            "/computeMetadata/v1/instance/service-accounts/default/token": self.metadata_token}
        if request.path in services:
            self.issued.append(request.path)
            return services[request.path](request)
        is_google = request.headers["Authorization"].startswith("Bearer ")
        check = self.refusal_of_token if is_google else self.refusal_of_signature
        return self.interfere(request) or check(request) or (self.write if request.is_write else self.read)(request)

    def write(self, request):
        key, upload = request.key, request.query.get("uploadId")
        if upload and upload not in self.uploads:
            return error(404, "NoSuchUpload")
        if request.command == "DELETE":
            (self.uploads if upload else self.objects).pop(upload or key, None)
            return 204, ""
        if upload and ENCRYPTION in request.headers:
            return error(400, "InvalidArgument")
        if upload and request.command == "PUT":
            self.uploads[upload][int(request.query["partNumber"])] = request.body
            return 200, "", {"ETag": '"1"'}
        if upload:
            self.objects[key] = b"".join(part for _, part in sorted(self.uploads.pop(upload).items()))
            return 200, '<CompleteMultipartUploadResult><ETag>"1"</ETag></CompleteMultipartUploadResult>'
        self.creations.append(request.headers)
        headers = {name: value for name, value in request.headers.items()
                   if name == ENCRYPTION and self.confirms_encryption}
        if request.command == "PUT":
            self.objects[key] = request.body
            return 200, "", headers | {"ETag": '"1"'}
        self.uploads[upload := uuid.uuid4().hex] = {}
        document = f"<InitiateMultipartUploadResult><UploadId>{upload}</UploadId></InitiateMultipartUploadResult>"
        return 200, document, headers

    def read(self, request):
        if "uploads" in request.query:
            return 200, "<ListMultipartUploadsResult><IsTruncated>false</IsTruncated></ListMultipartUploadsResult>"
        if "list-type" in request.query:
            rows = "".join(
                f"<Contents><Key>{escape(key)}</Key><Size>{len(data)}</Size>"
                "<LastModified>2026-01-01T00:00:00.000Z</LastModified></Contents>"
                for key, data in sorted(self.objects.items())
                if key.startswith(request.query["prefix"]) and key > request.query.get("start-after", ""))
            return 200, f"<ListBucketResult><IsTruncated>false</IsTruncated>{rows}</ListBucketResult>"
        if request.key not in self.objects:
            return error(404, "NoSuchKey")
        data = self.objects[request.key]
        if request.command == "HEAD":
            return 200, data, {"ETag": '"1"'}
        first, last = map(int, request.headers["Range"].removeprefix("bytes=").split("-"))
        return 206, data[first:last + 1], {"Content-Range": f"bytes {first}-{min(last, len(data) - 1)}/{len(data)}"}


class Request(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def serve(self):
        url = urllib.parse.urlsplit(self.path)
        self.key = urllib.parse.unquote(url.path).removeprefix("/bucket/")
        self.query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        is_form = self.headers["Content-Type"] == "application/x-www-form-urlencoded"
        self.form = dict(urllib.parse.parse_qsl(self.body.decode())) if is_form else {}
        self.is_write = self.command not in ("GET", "HEAD")
        status, body, *headers = self.cloud.answer(self)
        body = json.dumps(body) if isinstance(body, dict) else body
        body = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        for name, value in dict(*headers, **{"Content-Length": len(body)}).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = serve

    def log_message(self, *_):
        pass
