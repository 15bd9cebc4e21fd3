"""Logins by SCRAM, of clients and of nodes."""

import base64
import hashlib
import hmac
from collections.abc import Callable

from conformance.lib.broker import Closed, Connection, connect, eventually, expect
from security.plain import NONE

MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule"
SCRAM = ["sasl.enabled.mechanisms=SCRAM-SHA-256", "connection.failed.authentication.delay.ms=1",
         "strom.add.scram=SCRAM-SHA-256=[name=alice,password=alice-secret]"]


def challenge(connection, user, extension=""):
    connection.call("SaslHandshake", 1, {"Mechanism": "SCRAM-SHA-256"})
    return connection.call("SaslAuthenticate", 2, {"AuthBytes": f"n,,n={user},r=nonce{extension}".encode()})["AuthBytes"].decode()


def salted(user, salt=b"salt"):
    return hashlib.pbkdf2_hmac("sha256", f"{user}-secret".encode(), salt, 4096)


def scram(connection, user, password_of=None, nonce=None):
    """Logs in, and returns the error code."""
    first = challenge(connection, user)
    last = f"c=biws,{nonce or first.split(',')[0]}"
    salt = base64.b64decode(first.split(",")[1].removeprefix("s="))
    key = hmac.digest(salted(password_of or user, salt), b"Client Key", "sha256")
    signature = hmac.digest(hashlib.sha256(key).digest(), f"n={user},r=nonce,{first},{last}".encode(), "sha256")
    proof = base64.b64encode(bytes(a ^ b for a, b in zip(key, signature))).decode()
    return connection.call("SaslAuthenticate", 2, {"AuthBytes": f"{last},p={proof}".encode()})["ErrorCode"]


def attempt(broker, user, **options):
    with connect(to=broker.bootstrap, timeout=60) as connection:
        return scram(connection, user, **options)


def add(broker, admin, *users):
    changes = [{"Name": user, "Mechanism": 1, "Iterations": 4096, "Salt": b"salt", "SaltedPassword": salted(user)} for user in users]
    results = admin.call("AlterUserScramCredentials", 0, {"Upsertions": changes})["Results"]
    assert [result["ErrorCode"] for result in results] == [NONE] * len(users), results
    eventually(lambda: expect(attempt(broker, users[-1]), NONE), 60)


def own_login(*listeners: str) -> list[str]:
    return [f'listener.name.{name}.scram-sha-256.sasl.jaas.config={MODULE} required username="node" password="node-secret";'
            for name in listeners]


def at(port: int) -> Connection:
    return connect(to=f"127.0.0.1:{port}", timeout=60)


def logged_in(port: int, user: str) -> Connection:
    connection = at(port)
    expect(scram(connection, user), NONE, user)
    return connection


def is_closed_by(request: Callable[[], object]) -> bool:
    try:
        request()
    except Closed:
        return True
    return False


def properties(home, mechanism, user, password):
    path = f"{home}/{mechanism}-{user}.properties"
    with open(path, "w", encoding="utf-8") as file:
        file.write(f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism={mechanism}\nsasl.username={user}\nsasl.password={password}\n")
    return path
