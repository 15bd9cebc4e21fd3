"""Files with keys and certificates, and what a broker makes of them."""

import json
import pathlib
import socket
import ssl
from collections.abc import Sequence

from lib.certificates import Certificates
from lib.commands import run as strom
from lib.strom import Broker


def write(certificates: Certificates, name: str, content: bytes | Sequence[str]) -> str:
    path = pathlib.Path(certificates.home, name)
    path.write_bytes(content if isinstance(content, bytes) else "\n".join(content).encode())
    return str(path)


def read(path: str) -> bytes:
    return pathlib.Path(path).read_bytes()


def shown(port: int, certificates: Certificates, own: str | None = None, ciphers: str | None = None) -> bytes | None:
    """The broker's certificate, if the broker answers a request of this client."""
    context = ssl.create_default_context(cafile=certificates.authority)
    if own:
        context.load_cert_chain(own)
    if ciphers:
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        context.set_ciphers(ciphers)
    try:
        with (
            socket.create_connection(("127.0.0.1", port), 30) as plain,
            context.wrap_socket(plain, server_hostname="localhost") as line,
        ):
            line.sendall(bytes.fromhex("0000000a0012000000000001ffff"))
            return line.getpeercert(True) if line.recv(4) else None
    except OSError:
        return None


def suggested(broker: Broker, properties: str) -> list[str]:
    done = strom("cluster", "status", "--check", "--json", "-b", f"localhost:{broker.port}", "--command-config", properties)
    assert done.returncode == 0, done
    return [each["kind"] for each in json.loads(done.stdout)["suggestions"] if each["kind"]]
