"""Logins by OAUTHBEARER."""

import socket
import struct

from lib.provider import CLIENT

UNSECURED = "sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"
BASE = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "OAUTHBEARER"}


def endpoint(provider, secret=CLIENT[1]):
    """The properties of librdkafka for a provider."""
    return {
        **BASE,
        "sasl.oauthbearer.method": "oidc",
        "sasl.oauthbearer.client.id": CLIENT[0],
        "sasl.oauthbearer.client.secret": secret,
        "sasl.oauthbearer.token.endpoint.url": f"{provider.url}/token",
    }


def logs_in(broker, token):
    with socket.create_connection(("127.0.0.1", broker.port), timeout=30) as connection, \
            connection.makefile("rb") as answers:
        def ask(key, body):
            connection.sendall(struct.pack(">ihhih", 10 + len(body), key, 1, 0, 0) + body)
            return answers.read(struct.unpack(">i", answers.read(4))[0])[4:]

        ask(17, b"\0\x0bOAUTHBEARER")
        message = f"n,,\1auth=Bearer {token}\1\1".encode()
        answer = ask(36, struct.pack(">i", len(message)) + message)
        return answer[:2] == b"\0\0" and b"invalid_token" not in answer
