"""`strom tier test` with a server that works, is slow, or fails."""

import os
import time

import pytest
from lib.cluster import free_ports
from lib.commands import run
from lib.stores import BUCKET, Ceph, SecureMoto, Server
from lib.timing import at_most

from .link import Link


def probe(server: Server, *more: str, size: int = 20) -> tuple[int, str]:
    """Writes, reads, lists and deletes objects. Returns the exit code, and what was printed."""
    words = [word for setting in [*server.settings(), *more] for word in ("--override", setting)]
    # Nothing outside this machine is asked, whatever the user has in variables and files.
    clean = {name: value for name, value in os.environ.items() if not name.startswith(("AWS_", "STROM_", "KAFKA_"))}
    clean |= {"HOME": "/nonexistent", "no_proxy": "127.0.0.1"}
    done = run("tier", "test", "--size", str(size), *words, env=clean, seconds=300)
    assert "testing" not in done.stdout + done.stderr, "the secret key is printed"
    return done.returncode, done.stdout + done.stderr


def succeeds(server: Server, *more: str, size: int = 20) -> None:
    code, text = probe(server, *more, size=size)
    assert code == 0, text
    left = server.client().list_objects_v2(Bucket=BUCKET).get("Contents", [])
    assert not left, left


def fails(server: Server, words: str, *more: str) -> None:
    code, text = probe(server, *more)
    assert code == 1 and words in text, text


def test_objects_are_written_read_listed_and_deleted(server: Server) -> None:
    succeeds(server)


def test_missing_bucket(server: Server) -> None:
    fails(server, "NoSuchBucket", "strom.tier=s3://no-such-bucket")


@pytest.mark.long
@pytest.mark.timeout(3600)
def test_wrong_key(enter) -> None:
    """Only Ceph checks signatures."""
    fails(enter(Ceph()), "SignatureDoesNotMatch", "strom.tier.secret.key=wrong")


def test_slow_server(server: Server, link: Link) -> None:
    link.rate = 8 << 20
    succeeds(server, f"strom.tier.endpoint=http://127.0.0.1:{link.port}", size=9)


def test_cut_connections(server: Server, link: Link) -> None:
    """Connections break in the middle of a request."""
    for count in (0, 100, 5 << 20):
        link.cut_after = count
        succeeds(server, f"strom.tier.endpoint=http://127.0.0.1:{link.port}", size=9)
        assert link.connections > 1
        link.connections = 0


def test_lost_answers(server: Server, link: Link) -> None:
    """The server does what it is asked, but the answer does not arrive."""
    for count in (1, 2, 3):
        link.lost = count
        succeeds(server, f"strom.tier.endpoint=http://127.0.0.1:{link.port}", size=9)
        assert not link.lost


def test_server_away(server: Server) -> None:
    begun = time.time()
    fails(server, "cannot write a small object", f"strom.tier.endpoint=http://127.0.0.1:{next(free_ports(1))}")
    assert time.time() - begun < at_most(30)


def test_encrypted_connections() -> None:
    with SecureMoto() as server:
        succeeds(server, size=9)
        fails(server, "certificate", "strom.tier.ca.location=")
