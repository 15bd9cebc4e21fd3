"""Port 0 stands for a port that is free at each address of the listener."""

import socket
from contextlib import ExitStack
from pathlib import Path

import pytest
from lib.namespaces import own_namespaces
from lib.strom import Broker


def test_localhost_gets_a_port_that_is_free_for_ipv6_too():
    with own_namespaces(), ExitStack() as taken:
        Path("/proc/sys/net/ipv4/ip_local_port_range").write_text("40000 40099")
        try:
            for port in range(40000, 40098):
                taken.enter_context(socket.create_server(("::1", port), family=socket.AF_INET6))
        except OSError:
            pytest.skip("needs IPv6")
        with Broker() as broker:
            assert broker.port in (40098, 40099)
