"""Handshakes that must fail although a library would accept them: old versions at the admin listener, and late resumptions."""
import socket
import ssl
import struct
import subprocess
import tempfile
import time
import warnings
from pathlib import Path

import pytest
from lib.certificates import Certificates
from lib.cluster import until
from lib.strom import Broker, NotReady

VERSIONS = [ssl.TLSVersion.TLSv1, ssl.TLSVersion.TLSv1_1, ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3]


def client(authority: str, version: ssl.TLSVersion, ciphers: str = "ALL") -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=authority)
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    context.set_ciphers(f"{ciphers}:@SECLEVEL=0")
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)
        context.minimum_version = context.maximum_version = version
    return context


def connected(port: int, context: ssl.SSLContext, session: ssl.SSLSession | None = None) -> ssl.SSLSocket:
    return context.wrap_socket(socket.create_connection(("localhost", port), 60), server_hostname="localhost", session=session)


def shakes_hands(port: int, context: ssl.SSLContext) -> bool:
    try:
        connected(port, context).close()
    except OSError:
        return False
    return True


def test_the_admin_listener_keeps_to_the_versions_and_ciphers_of_the_settings() -> None:
    suite = "ECDHE-ECDSA-AES256-GCM-SHA384"
    with tempfile.TemporaryDirectory() as home:
        certificates = Certificates(home)
        settings = certificates.listener(certificates.broker(), "strom.admin.listener=HTTPS://localhost:0")
        for more, allowed in (([], VERSIONS[2:]), (["ssl.enabled.protocols=TLSv1.3"], VERSIONS[3:]),
                              ([f"listener.name.https.ssl.cipher.suites={suite}"], VERSIONS[2:3])):
            with Broker([*settings, *more]) as broker:
                port = int(broker.admin.rpartition(":")[2])
                assert [version for version in VERSIONS if shakes_hands(port, client(certificates.authority, version))] == allowed, more
                assert shakes_hands(port, client(certificates.authority, VERSIONS[2], f"ALL:!{suite}")) == (not more), more


def test_the_admin_listener_accepts_no_suite_beyond_the_list() -> None:
    listed = ["ECDHE-ECDSA-AES256-GCM-SHA384", "TLS_AES_128_GCM_SHA256"]
    with tempfile.TemporaryDirectory() as home:
        certificates = Certificates(home)
        settings = certificates.listener(certificates.broker(), "strom.admin.listener=HTTPS://localhost:0", f"ssl.cipher.suites={','.join(listed)}")
        with pytest.raises(NotReady, match="does not list: TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384"), Broker(settings):
            pass
        with Broker([*settings, f"listener.name.https.ssl.cipher.suites={listed[0]},TLS_AES_256_GCM_SHA384"]) as broker:
            port = int(broker.admin.rpartition(":")[2])
            assert shakes_hands(port, client(certificates.authority, VERSIONS[2], listed[0]))
            assert not shakes_hands(port, client(certificates.authority, VERSIONS[2], f"ALL:!{listed[0]}"))


def issue(home: str, name: str, issuer: str, end: float, is_authority: bool = False) -> str:
    """Writes NAME.key, and NAME.pem with the certificate and its issuer's; `strom cert create` cannot count in seconds."""
    def openssl(*words: str) -> bytes:
        return subprocess.run(["openssl", *words], cwd=home, check=True, capture_output=True).stdout

    Path(home, "index").write_bytes(b"")
    Path(home, "ca.conf").write_text(
        "[ca]\ndefault_ca=own\n[own]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=any\n"
        f"x509_extensions=kind\n[any]\ncommonName=supplied\n[kind]\nbasicConstraints=CA:{str(is_authority).upper()}\n", encoding="ascii")
    openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
            "-keyout", f"{name}.key", "-out", "request")
    own = openssl("ca", "-batch", "-notext", "-config", "ca.conf", "-cert", f"{issuer}.pem", "-keyfile", f"{issuer}.key", "-in", "request",
                  "-enddate", time.strftime("%Y%m%d%H%M%SZ", time.gmtime(end)))
    Path(home, f"{name}.pem").write_bytes(own + Path(home, f"{issuer}.pem").read_bytes())
    return name


def served(port: int, context: ssl.SSLContext, session: ssl.SSLSession | None = None) -> tuple[ssl.SSLSession | None, bool]:
    """Asks for the API versions. Returns the next session, None after a refusal, and whether the last one was resumed."""
    try:
        with connected(port, context, session) as connection:
            connection.sendall(struct.pack(">ihhih", 10, 18, 0, 1, 0))
            return (connection.session, bool(connection.session_reused)) if connection.recv(4) else (None, False)
    except OSError:
        return None, False


def resumed_sessions(port: int, home: str, end: float) -> list[tuple[ssl.SSLContext, ssl.SSLSession | None, bool]]:
    """Clients whose own certificate expires, or that of their authority, after a handshake and a resumption."""
    names = [issue(home, "alice", "ca", end), issue(home, "bob", issue(home, "team", "ca", end, is_authority=True), end + 3600)]
    clients = []
    for name in names:
        for version in VERSIONS[2:]:
            context = client(f"{home}/ca.pem", version)
            context.load_cert_chain(f"{home}/{name}.pem", f"{home}/{name}.key")
            clients.append((context, *served(port, context, served(port, context)[0])))
    return clients


def test_a_session_is_not_resumed_after_a_certificate_has_expired() -> None:
    with tempfile.TemporaryDirectory() as home:
        certificates = Certificates(home)
        with Broker(certificates.listener(certificates.broker(), "ssl.client.auth=required")) as broker:
            for lifetime in 2, 8, 32:
                end = int(time.time()) + lifetime
                clients = resumed_sessions(broker.port, home, end)
                if time.time() < end - 0.1:
                    break
            assert all(is_resumed for _, _, is_resumed in clients), clients
            until(lambda: time.time() > end + 1.1, "the certificates expire", 60)
            assert [served(broker.port, context, session)[0] for context, session, _ in clients] == [None] * 4
