"""A broker on a kernel with pages of 16 or 64 KiB, as some Arm systems have."""

import os
import socket
import ssl
import struct
import tempfile
from pathlib import Path

import pytest
from lib.certificates import Certificates
from lib.strom import Broker

from system.platforms.compiler import NATIVE

pytestmark = pytest.mark.occasional
API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 7, -1)


class PreloadedBroker(Broker):
    def __init__(self, settings, library):
        super().__init__(settings)
        self.library = library

    def command(self):
        return ["env", f"LD_PRELOAD={self.library}", *super().command()]


def ask(broker, context):
    with socket.create_connection(("127.0.0.1", broker.port), 60) as plain:
        with context.wrap_socket(plain, server_hostname="127.0.0.1") as client:
            client.sendall(API_VERSIONS)
            assert client.makefile("rb").read(8)[4:] == struct.pack(">i", 7)


def test_handshakes_give_back_only_whole_pages():
    certificates = Certificates()
    settings = certificates.listener(certificates.broker())
    context = ssl.create_default_context(cafile=certificates.authority)
    for page in (16 << 10, 64 << 10):
        with tempfile.TemporaryDirectory() as home:
            page, library = max(page, os.sysconf("SC_PAGESIZE")), f"{home}/large-pages.so"
            NATIVE.clang("-shared", "-fPIC", f"-DPAGE={page}", Path(__file__).with_name("large-pages.c"), "-o", library)
            with PreloadedBroker(settings, library) as broker:
                try:
                    for _ in range(10):
                        ask(broker, context)
                except OSError as error:
                    raise AssertionError(broker.last_words()) from error
