"""Stands in for Amazon MSK with IAM, on loopback: a proxy before a broker, and the services that hand out keys."""

import base64
import datetime
import http.server
import json
import socket
import ssl
import struct
import threading
import time
import urllib.parse
import uuid
from contextlib import suppress
from pathlib import Path
from typing import Any, BinaryIO
from unittest import mock

from aws_msk_iam_sasl_signer import MSKAuthTokenProvider
from botocore.credentials import CredentialProvider, Credentials
from conformance.lib import wire

from lib.certificates import Certificates
from lib.proxy import Proxy, in_background
from lib.strom import Broker

REGION: str = "eu-west-1"
#: Up to AddOffsetsToTxn, this is what MSK Serverless offered in 2022 (tchiotludo/akhq#1113). The others are assumed:
#: only what the actions of its policies name, in versions of Kafka 2.8.
SERVERLESS: dict[str, tuple[int, int]] = {
    "Produce": (7, 9), "Fetch": (10, 12), "ListOffsets": (5, 6), "Metadata": (7, 11), "OffsetCommit": (6, 8),
    "OffsetFetch": (5, 7), "FindCoordinator": (2, 3), "JoinGroup": (4, 7), "Heartbeat": (2, 4), "LeaveGroup": (2, 4),
    "SyncGroup": (2, 5), "DescribeGroups": (2, 5), "ListGroups": (2, 4), "SaslHandshake": (1, 1), "ApiVersions": (2, 3),
    "CreateTopics": (3, 7), "DeleteTopics": (3, 6), "InitProducerId": (1, 4), "OffsetForLeaderEpoch": (2, 4),
    "AddPartitionsToTxn": (1, 3), "AddOffsetsToTxn": (1, 3),
    "EndTxn": (1, 3), "TxnOffsetCommit": (1, 3), "DescribeConfigs": (2, 4), "SaslAuthenticate": (1, 2),
    "CreatePartitions": (1, 3), "DeleteGroups": (1, 2), "IncrementalAlterConfigs": (0, 1),
}
#: A provisioned cluster also has ACLs and quotas.
PROVISIONED: dict[str, tuple[int, int]] = SERVERLESS | {"DescribeAcls": (1, 2), "DescribeClientQuotas": (0, 1)}
#: The files that Amazon's library for Java documents, with a place for the options of the login module.
IAM: str = """sasl.mechanism=AWS_MSK_IAM
sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required {};
sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler
"""
OAUTH: str = """sasl.mechanism=OAUTHBEARER
sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required {};
sasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler
sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler
"""
SASL_AUTHENTICATION_FAILED: int = 58
CLOCK: threading.Lock = threading.Lock()


class GivenKeys(CredentialProvider):
    def __init__(self, keys: Credentials):
        self.keys: Credentials = keys

    def load(self) -> Credentials:
        return self.keys


def url_of(token: str) -> str:
    return base64.urlsafe_b64decode(token + "==").decode()


def amazons_url(keys: Credentials, at: datetime.datetime) -> str:
    """What Amazon's own signer puts into its token at that time, without its name."""
    with CLOCK, mock.patch("botocore.auth.get_current_datetime", return_value=at):
        token, _ = MSKAuthTokenProvider.generate_auth_token_from_credentials_provider(REGION, GivenKeys(keys))
    return url_of(token).partition("&User-Agent=")[0]


class Iam(http.server.ThreadingHTTPServer):
    """Knows the valid keys, and hands out new ones as STS, a container's agent and the instance metadata service do."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), KeyRequest)
        self.url: str = f"http://127.0.0.1:{self.server_port}"
        #: The keys and their owners, by the access key.
        self.keys: dict[str, tuple[Credentials, str]] = {}
        #: The forms of AssumeRole, each with the owner of the keys that have asked as `Caller`.
        self.assumed: list[dict[str, str]] = []
        in_background(self.serve_forever, 0.01)

    def new_keys(self, owner: str, is_temporary: bool = False) -> Credentials:
        keys = Credentials(uuid.uuid4().hex, f"se/cret+{uuid.uuid4().hex}", "to/ken+" * 150 if is_temporary else None)
        self.keys[keys.access_key] = keys, owner
        return keys

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class KeyRequest(http.server.BaseHTTPRequestHandler):
    server: Iam

    def do_PUT(self) -> None:
        self.answer(200, "session")

    def do_GET(self) -> None:
        if self.path.endswith("/security-credentials/"):
            return self.answer(200, "machine")
        return self.answer(200, json.dumps(self.handed_out(self.path.rpartition("/")[2])))

    def do_POST(self) -> None:
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        caller = self.server.keys.get(self.headers.get("Authorization", "=").split("=")[1].partition("/")[0])
        if not caller and "WebIdentityToken" not in form:
            return self.answer(403, "<Error><Code>InvalidClientTokenId</Code><Message>unknown keys</Message></Error>")
        self.server.assumed.append(form | {"Caller": caller[1] if caller else form["WebIdentityToken"]})
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in self.handed_out(form["RoleArn"]).items())
        return self.answer(200, f"<Response>{fields}</Response>")

    def handed_out(self, owner: str) -> dict[str, str]:
        keys = self.server.new_keys(owner, is_temporary=True)
        end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=1)
        return {"AccessKeyId": keys.access_key, "SecretAccessKey": keys.secret_key, "SessionToken": keys.token,
                "Expiration": end.isoformat()}

    def answer(self, status: int, text: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_: object) -> None:
        pass


class Msk(Proxy):
    """Ends TLS, offers only `versions`, and admits the tokens that Amazon's signer would have made from valid keys.

    A token is good for `lifetime` seconds here, and a connection ends at its first request after that time.
    """

    def __init__(self, broker: Broker, iam: Iam, home: Path, versions: dict[str, tuple[int, int]] = SERVERLESS):
        self.broker, self.iam, self.home, self.versions = broker, iam, home, versions
        self.lifetime: int = 900
        #: How many of the next logins get "Too many connects".
        self.busy_logins: int = 0
        #: The owners of the keys of all logins, and the requests that should not have come.
        self.logins: list[str] = []
        self.violations: list[str] = []
        #: When the last session of each owner ends.
        self.ends: dict[str, float] = {}
        self.certificates: Certificates = Certificates(str(home))
        self.tls: ssl.SSLContext = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(self.certificates.broker("127.0.0.1"))
        super().__init__(("127.0.0.1", 0), lambda: ("127.0.0.1", broker.port))
        self.port: int = self.listener.getsockname()[1]
        self.bootstrap: str = f"127.0.0.1:{self.port}"

    def properties(self, options: str = "", form: str = IAM) -> str:
        path = self.home / f"{uuid.uuid4().hex}.properties"
        path.write_text(f"security.protocol=SASL_SSL\nssl.truststore.location={self.certificates.authority}\n"
                        + form.format(options))
        return str(path)

    def environment(self, keys: Credentials | None = None, **more: str) -> dict[str, str]:
        """All variables of a command. It inherits none, and each address that it could ask for keys is on loopback."""
        given = {"AWS_ACCESS_KEY_ID": keys.access_key, "AWS_SECRET_ACCESS_KEY": keys.secret_key} if keys else {}
        return {"HOME": str(self.home), "PATH": "/usr/bin:/bin", "AWS_REGION": REGION, "AWS_ENDPOINT_URL": self.iam.url,
                "AWS_EC2_METADATA_DISABLED": "true"} | given | more

    def serve(self, client: socket.socket) -> None:
        with suppress(OSError), client, self.tls.wrap_socket(client.dup(), server_side=True) as secured, \
                socket.create_connection(self.target()) as server:
            requests, responses, end = secured.makefile("rb"), server.makefile("rb"), 0.0
            while request := frame_of(requests):
                key, version, _, id_size = struct.unpack_from(">hhih", request)
                api = wire.apis().get(key)
                lowest, highest = self.versions.get(api.name if api else "", (0, -1))
                if not lowest <= version <= highest:
                    return self.violations.append(f"API {key} in version {version}")
                tags = b"\0" * (api.header_version(version) - 1)
                if api.name in ("ApiVersions", "SaslHandshake", "SaslAuthenticate"):
                    body = self.answer(api.name, api.decode_request(version, request[10 + id_size + len(tags):]))
                    end = time.time() + body.get("SessionLifetimeMs", 0) / 1000
                    response = request[4:8] + tags * (api.name != "ApiVersions") + api.encode_response(version, body)
                elif time.time() > end:
                    return None
                else:
                    server.sendall(struct.pack(">i", len(request)) + request)
                    response = self.readdressed(frame_of(responses), api, version, 4 + len(tags))
                if not response:
                    return None
                secured.sendall(struct.pack(">i", len(response)) + response)
        return None

    def readdressed(self, response: bytes, api: wire.Api, version: int, header_size: int) -> bytes:
        if api.name not in ("Metadata", "FindCoordinator") or not response:
            return response
        body = api.decode_response(version, response[header_size:])
        for node in body.get("Brokers", [body]):
            node.update(Host="127.0.0.1", Port=self.port)
        return response[:header_size] + api.encode_response(version, body)

    def answer(self, name: str, request: dict[str, Any]) -> dict[str, Any]:
        if name == "ApiVersions":
            return {"ApiKeys": [{"ApiKey": wire.api(name).key, "MinVersion": lowest, "MaxVersion": highest}
                                for name, (lowest, highest) in self.versions.items()]}
        if name == "SaslHandshake":
            code = 0 if request["Mechanism"] == "OAUTHBEARER" else 33
            return {"ErrorCode": code, "Mechanisms": ["OAUTHBEARER", "AWS_MSK_IAM"]}
        if self.busy_logins > 0:
            self.busy_logins -= 1
            return refusal("Too many connects")
        token = request["AuthBytes"].decode().removeprefix("n,,\1auth=Bearer ").removesuffix("\1\1")
        signed, _, agent = url_of(token).partition("&User-Agent=")
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(signed).query))
        keys, owner = self.iam.keys.get(query["X-Amz-Credential"].partition("/")[0], (None, ""))
        date = datetime.datetime.strptime(query["X-Amz-Date"], "%Y%m%dT%H%M%S%z")
        left = date.timestamp() + self.lifetime - time.time()
        if not keys or signed != amazons_url(keys, date) or not agent or "=" in token or left <= 0:
            return refusal("Access denied")
        self.logins.append(owner)
        self.ends[owner] = max(self.ends.get(owner, 0), time.time() + left)
        return {"SessionLifetimeMs": int(left * 1000)}


def refusal(reason: str) -> dict[str, Any]:
    return {"ErrorCode": SASL_AUTHENTICATION_FAILED, "ErrorMessage": f"[{uuid.uuid4()}]: {reason}"}


def frame_of(stream: BinaryIO) -> bytes:
    """The next frame without its size; empty at the end."""
    return stream.read(int.from_bytes(stream.read(4), "big"))
