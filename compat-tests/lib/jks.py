"""Writes key stores in Java's format JKS, so that tests need no Java."""

import hashlib
import os
import pathlib
import re
import ssl
import struct
import subprocess
from collections.abc import Mapping


def write(path: str, entries: Mapping[str, str], password: str, key_password: str | None = None) -> str:
    """`entries` are PEM files by their aliases: a private key with its certificates, or a certificate to trust."""
    content = struct.pack(">III", 0xFEEDFEED, 2, len(entries))
    for alias, file in entries.items():
        text = pathlib.Path(file).read_text(encoding="ascii")
        blocks = re.findall("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", text, re.DOTALL)
        chain = [_counted("H", b"X.509") + _counted("I", ssl.PEM_cert_to_DER_cert(block)) for block in blocks]
        head = _counted("H", alias.encode()) + bytes(8)
        if "PRIVATE KEY" in text:
            key = _counted("I", _protected(file, key_password or password))
            content += struct.pack(">I", 1) + head + key + struct.pack(">I", len(chain)) + b"".join(chain)
        else:
            content += struct.pack(">I", 2) + head + chain[0]
    pathlib.Path(path).write_bytes(content + _hash(password, b"Mighty Aphrodite" + content))
    os.chmod(path, 0o600)
    return path


def _protected(file: str, password: str) -> bytes:
    words = ["openssl", "pkcs8", "-topk8", "-nocrypt", "-in", file, "-outform", "DER"]
    key = subprocess.run(words, check=True, capture_output=True).stdout
    masks = os.urandom(20)
    while len(masks) < 20 + len(key):
        masks += _hash(password, masks[-20:])
    sealed = masks[:20] + bytes(byte ^ masks[20 + place] for place, byte in enumerate(key)) + _hash(password, key)
    algorithm = bytes.fromhex("300e060a2b060104012a021101010500")
    return b"\x30\x82" + _counted("H", algorithm + b"\x04\x82" + _counted("H", sealed))


def _hash(password: str, data: bytes) -> bytes:
    return hashlib.sha1(password.encode("utf-16-be") + data).digest()


def _counted(size: str, data: bytes) -> bytes:
    return struct.pack(">" + size, len(data)) + data
