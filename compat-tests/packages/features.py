"""Uses each feature that loads a library, with the program that STROM names. It needs no Python package.

Arguments name the libraries that the system lacks, of openssl, curl, kerberos and gconv. Their features must say what is missing.
"""

import json
import os
import ssl
import struct
import sys
import tempfile
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from lib import commands
from lib.certificates import Certificates
from lib.strom import Broker, NotReady

SERVICES = "strom.admin.services=all"
HTTP = ["strom.admin.listener=HTTP://127.0.0.1:0", SERVICES]
SCHEMA = {"type": "record", "name": "Order", "fields": [{"name": "item", "type": "string"}]}
strom = partial(commands.strom, seconds=None)


def ask(url: str, body: object = None, context: ssl.SSLContext | None = None) -> bytes:
    request = urllib.request.Request(url, json.dumps(body).encode() if body else None, {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=60, context=context) as answer:
        return answer.read()


@contextmanager
def with_orders(*settings: str) -> Iterator[Broker]:
    """A broker with HTTP, and a topic with these settings and three records."""
    with Broker(HTTP) as broker:
        strom("topic", "create", "orders", "-b", broker.bootstrap, *(f"--config={line}" for line in settings))
        strom("produce", "orders", "-K", ":", "-b", broker.bootstrap, text="a:tea\nb:milk\na:coffee\n")
        yield broker


@contextmanager
def kerberos_settings() -> Iterator[list[str]]:
    """A listener whose keytab has one key of zeros. The library reads it at the start, and asks no KDC."""
    names = b"".join(struct.pack(">H", len(name)) + name for name in (b"EXAMPLE.COM", b"kafka", b"localhost"))
    entry = struct.pack(">H", 2) + names + struct.pack(">IIBHH32x", 1, 0, 1, 18, 32)
    with tempfile.TemporaryDirectory() as home:
        Path(home, "keytab").write_bytes(b"\5\2" + struct.pack(">I", len(entry)) + entry)
        Path(home, "krb5.conf").write_text("[libdefaults]\ndefault_realm = EXAMPLE.COM\n")
        os.environ["KRB5_CONFIG"] = f"{home}/krb5.conf"
        login = f'useKeyTab=true storeKey=true keyTab="{home}/keytab" principal="kafka/localhost@EXAMPLE.COM"'
        yield [
            "listeners=SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=GSSAPI",
            f"listener.name.sasl_plaintext.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required {login};",
        ]


def registry_and_console() -> None:
    with Broker(HTTP) as broker:
        ask(f"http://{broker.admin}/subjects/orders-value/versions", {"schema": json.dumps(SCHEMA)})
        assert json.loads(ask(f"http://{broker.admin}/subjects")) == ["orders-value"]
        assert b"<html" in ask(f"http://{broker.admin}/console/")


def look_up() -> None:
    with with_orders("strom.index=key") as broker:
        assert strom("get", "orders", "a", "-b", broker.bootstrap) == "coffee\n"
        broker.restart()
        assert json.loads(ask(f"http://{broker.admin}/api/v1/topics/orders/keys/b"))["record"]["value"] == "milk"


def upsert_table() -> None:
    with with_orders("strom.lake=iceberg", "cleanup.policy=compact") as broker:
        strom("lake", "flush", "orders", "-b", broker.bootstrap)
        strom("lake", "verify", "orders", "-b", broker.bootstrap)
        table = json.loads(ask(f"http://{broker.admin}/iceberg/v1/namespaces/strom/tables/orders"))
        assert table["metadata"]["snapshots"][-1]["summary"]["total-records"] == "2", table


def tls() -> None:
    with tempfile.TemporaryDirectory() as home:
        certificates = Certificates(home)
        with Broker(certificates.listener(certificates.broker("localhost"), "ssl.client.auth=required")) as broker:
            client = "-b", f"localhost:{broker.port}", "--command-config", certificates.properties(certificates.client("alice"))
            strom("produce", "fruits", *client, text="apple\n")
            assert strom("consume", "fruits", *client) == "apple\n"


def https() -> None:
    """GnuTLS serves the registry, and the command line asks it by libcurl."""
    with tempfile.TemporaryDirectory() as home:
        certificates = Certificates(home)
        settings = certificates.listener(certificates.broker("localhost"), "strom.admin.listener=HTTPS://localhost:0", SERVICES)
        with Broker(settings) as broker:
            url = f"https://localhost:{broker.admin.rpartition(':')[2]}"
            trust = ssl.create_default_context(cafile=certificates.authority)
            ask(f"{url}/subjects/orders-value/versions", {"schema": json.dumps(SCHEMA)}, trust)
            Path(home, "registry").write_text(f"schema.registry.ssl.truststore.location={certificates.authority}\n")
            assert "orders-value" in strom("schema", "list", "--registry", url, "--command-config", f"{home}/registry")


def kerberos() -> None:
    with kerberos_settings() as settings, Broker(settings) as broker:
        assert "libgssapi_krb5" in Path(f"/proc/{broker.pid}/maps").read_text()


def japanese_file() -> None:
    """glibc loads a module of iconv, and the locale that knows the widths of characters."""
    with Broker(HTTP) as broker, tempfile.TemporaryDirectory() as home:
        Path(home, "towns.csv").write_text("town,n\n東京都,1\n", "utf-16")
        strom("table", "load", "towns", f"{home}/towns.csv", "-b", broker.bootstrap)
        table = strom("table", "read", "towns", "--aligned", "-b", broker.bootstrap)
        assert table.lower().splitlines() == ["town    n", "東京都  1"], table


def says(message: str, *words: str) -> None:
    assert all(word in " ".join(message.split()) for word in words), message


def openssl_is_missed() -> None:
    with tempfile.TemporaryDirectory() as home:
        says(strom("cert", "create", "--dir", home, code=1), "TLS", "libssl.so.3", "libssl3", "openssl-libs")


def curl_is_missed() -> None:
    with Broker(HTTP) as broker:
        message = strom("schema", "list", "--registry", f"http://{broker.admin}", code=1)
        says(message, "registry", "libcurl is not installed", "libcurl4", "RHEL in libcurl")


def kerberos_is_missed() -> None:
    try:
        with kerberos_settings() as settings, Broker(settings):
            raise AssertionError("the broker has started without Kerberos")
    except NotReady as refusal:
        says(str(refusal), "Kerberos", "libgssapi_krb5.so.2", "libgssapi-krb5-2", "krb5-libs")


def gconv_is_missed() -> None:
    with tempfile.TemporaryDirectory() as home:
        Path(home, "client").write_text("# Grüße\n", "latin-1")
        says(strom("topic", "list", "--command-config", f"{home}/client", code=1), "cannot decode ISO-8859-1", "iconv")


if __name__ == "__main__":
    registry_and_console()
    look_up()
    upsert_table()
    (openssl_is_missed if "openssl" in sys.argv else tls)()
    (curl_is_missed if "curl" in sys.argv else https)()
    (kerberos_is_missed if "kerberos" in sys.argv else kerberos)()
    (gconv_is_missed if "gconv" in sys.argv else japanese_file)()
