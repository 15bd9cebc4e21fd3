"""A certificate that should have been renewed fails the checks of health before it fails clients."""

import json
import time
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from lib.certificates import Certificates
from lib.cluster import Node, free_ports, until
from lib.collector import ADMIN, scrape
from lib.commands import run
from security.keystores import read, shown, write

DAY = 86_400


def issued(certificates, days_ago, days_left, is_authority=False):
    """A key with its certificate for localhost, or another certificate for the authority."""
    secret = read(f"{certificates.home}/ca.key")
    key, issuer = serialization.load_pem_private_key(secret, None), x509.load_pem_x509_certificate(read(certificates.authority)).subject
    subject, now = issuer if is_authority else x509.Name.from_rfc4514_string("CN=broker"), datetime.now(UTC)
    use = x509.BasicConstraints(True, None) if is_authority else x509.SubjectAlternativeName([x509.DNSName("localhost")])
    made = x509.CertificateBuilder(issuer, subject, key.public_key(), 7, now - timedelta(days_ago), now + timedelta(days_left))
    return (b"" if is_authority else secret) + made.add_extension(use, False).sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


def test_a_certificate_or_its_authority_that_is_due_is_reported() -> None:
    certificates, (port,) = Certificates(), free_ports(1)
    certificates.broker()
    store, trust = write(certificates, "store", issued(certificates, 85, 5)), write(certificates, "trust", read(certificates.authority))
    settings = [f"listeners=SSL://127.0.0.1:0,PLAINTEXT://127.0.0.1:{port}", f"ssl.keystore.location={store}", f"ssl.truststore.location={trust}"]

    def check(*words):
        return run(*words, to=f"127.0.0.1:{port}")

    def verdicts():
        findings = json.loads(check("doctor", "--production", "--json").stdout)
        return [each["verdict"] for each in findings if each["check"] == "certificates"]

    with Node([*settings, ADMIN]) as broker:
        until(lambda: "listener SSL expires at" in check("cluster", "status").stdout, "the alert")
        assert check("cluster", "status", "--check").returncode == 1
        assert verdicts() == ["failed"]
        lines = scrape(broker)
        assert abs(lines['strom_certificate_expiry_timestamp_seconds{listener="SSL"}'] - time.time() - 5 * DAY) < 600
        assert lines['strom_alerts{kind="expiringCertificate"}'] == 1
        # One that lives for two days is not due on its first.
        write(certificates, "store", issued(certificates, 1, 1))
        until(lambda: check("cluster", "status", "--check").returncode == 0, "the new certificate")
        write(certificates, "trust", issued(certificates, 3650, 3, is_authority=True))
        write(certificates, "store", issued(certificates, 1, 90))
        until(lambda: shown(broker.port, certificates) and "has an authority that expires" in check("cluster", "status").stdout, "the authority")
        write(certificates, "store", issued(certificates, 90, -1))
        broker.restart()
        until(lambda: "has expired" in check("cluster", "status").stdout, "the expiry")
        assert verdicts() == ["failed"]
