"""How a broker gets the keys of identity providers, which are all on loopback."""

import base64
import contextlib
import json
import os
import pathlib
import ssl
import tempfile
from unittest import mock

import pytest
from lib.certificates import Certificates
from lib.cluster import until
from lib.provider import Key, Provider, openssl, settings, text
from lib.strom import Broker, NotReady
from security.oauth import logs_in

pytestmark = pytest.mark.smoke
BASE = ["listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=OAUTHBEARER"]


def module(**options):
    """The login module with options; `_` in a name stands for a dot."""
    words = " ".join(f'{name.replace("_", ".")}="{value}"' for name, value in options.items())
    return ("listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config="
            f"org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required {words};")


@contextlib.contextmanager
def broker_of(provider, *more):
    """A broker whose first request for the keys has ended."""
    with Broker([*BASE, *settings(provider), "strom.log.level=debug", *more]) as broker:
        def has_asked():
            with open(f"{broker.home}/log", encoding="utf-8") as log:
                return "read the keys that verify tokens" in log.read()

        until(has_asked, "the broker asks for the keys")
        yield broker


def test_kubernetes_gives_its_keys_to_a_service_account():
    with tempfile.TemporaryDirectory() as home:
        certificates = Certificates(home)
        with Provider(certificates.broker("127.0.0.1")) as provider:
            provider.media_type, provider.reader = "application/jwk-set+json", "the token of the pod"
            pathlib.Path(home, "token").write_text(provider.reader + "\n", encoding="ascii")
            options = module(ssl_truststore_location=certificates.authority,
                             oauth_server_bearer_token_location=f"{home}/token")
            with broker_of(provider, options) as broker:
                assert logs_in(broker, provider.token("system:serviceaccount:shop:orders")), broker.last_words()


def test_keys_are_read_as_kafka_reads_them():
    with Provider() as provider:
        rsa, curve = provider.keys[0], Key(provider.home, "curve", "P-521")
        # In every second key the coordinate begins with a zero.
        while (x := base64.urlsafe_b64decode(curve.public()["x"]))[0]:
            curve = Key(provider.home, "curve", "P-521")
        keys = [rsa.public() | {"n": rsa.public()["n"] + "=="}, curve.public() | {"x": text(x[1:])},
                {"kty": "RSA", "kid": "weak", "n": text(b"\xff" * 128), "e": "AQAB"}]
        tokens = [provider.token(key=rsa), provider.token(key=curve, algorithm="ES512")]
        for name in "Ed25519", "Ed448":
            path = f"{provider.home}/{name}.pem"
            openssl("genpkey", "-algorithm", name, "-out", path)
            point = openssl("pkey", "-in", path, "-pubout", "-outform", "DER")[12:]
            keys.append({"kty": "OKP", "kid": name, "crv": name, "x": text(point)})
            message = f"{text({'alg': 'EdDSA', 'kid': name})}.{tokens[0].split('.')[1]}"
            pathlib.Path(provider.home, "message").write_text(message, encoding="ascii")
            signature = openssl("pkeyutl", "-sign", "-rawin", "-inkey", path, "-in", f"{provider.home}/message")
            tokens.append(f"{message}.{text(signature)}")
        provider.document = lambda: {"keys": keys}
        with broker_of(provider) as broker:
            for token in tokens:
                assert logs_in(broker, token), token
                assert not logs_in(broker, f"{token.rpartition('.')[0]}.{text(b'a' * 64)}")
            log = pathlib.Path(broker.home, "log").read_text(encoding="utf-8")
            assert "weak" in log and "1024 bits" in log, log


def test_the_options_of_the_login_module_decide_about_tls():
    with tempfile.TemporaryDirectory() as home, tempfile.TemporaryDirectory() as other:
        certificates, strangers = Certificates(home), Certificates(other)
        own = {"ssl_keystore_location": certificates.client("broker1")}
        trust = {"ssl_truststore_location": certificates.authority}
        any_host = {"ssl_endpoint_identification_algorithm": ""}
        strangers.broker()
        with Provider(certificates.broker("provider.invalid")) as provider:
            context = provider.server.socket.context
            context.load_verify_locations(certificates.authority)
            context.verify_mode, context.maximum_version = ssl.CERT_REQUIRED, ssl.TLSVersion.TLSv1_2
            context.set_ciphers("ECDHE-ECDSA-AES128-GCM-SHA256")
            right = own | trust | any_host
            token = provider.token()
            for options, works in [
                (right, True), (own | trust, False), (own | any_host, False), (trust | any_host, False),
                (right | {"ssl_truststore_location": strangers.authority}, False),
                (right | {"ssl_enabled_protocols": "TLSv1.3"}, False),
                (right | {"ssl_cipher_suites": "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"}, False),
            ]:
                with broker_of(provider, module(**options)) as broker:
                    assert logs_in(broker, token) == works, (options, broker.last_words())


def test_a_missing_library_or_certificate_stops_the_start():
    def refusal(*lines):
        try:
            with Broker([*BASE, *lines]):
                raise AssertionError(f"it starts with {lines}")
        except NotReady as problem:
            return str(problem)

    with Provider() as provider:
        secure = settings(provider, provider.url.replace("http:", "https:"))
        assert "none.pem" in refusal(*secure, module(ssl_truststore_location=f"{provider.home}/none.pem"))
        assert "https" in refusal(*settings(provider), module(oauth_server_bearer_token_location="token"))
        for name in "libcurl.so.4", "libcurl-gnutls.so.4":
            pathlib.Path(provider.home, name).touch()
        with mock.patch.dict(os.environ, LD_LIBRARY_PATH=provider.home):
            assert "libcurl4" in refusal(*settings(provider))
            keys = pathlib.Path(provider.home, "keys.json")
            keys.write_text(json.dumps(provider.document()), encoding="ascii")
            with Broker([*BASE, *settings(provider, f"file://{keys}")]) as broker:
                assert logs_in(broker, provider.token())
