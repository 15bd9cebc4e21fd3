"""Three zones on one machine. Each is a network namespace, and the thread that makes them has a fourth for the object store."""

import contextlib
import ctypes
import json
import os
import socket
import struct
import subprocess
import threading

from lib.namespaces import CLONE_NEWNET, own_namespaces

ZONES = "abc"
#: The store's address. The zones reach it by links that are not counted.
STORE_HOST = "10.2.0.254"
LIBC = ctypes.CDLL(None)
ETH_P_ALL, SO_RCVBUFFORCE, SOL_PACKET, PACKET_STATISTICS = 3, 33, 263, 6


def ip(line):
    return subprocess.run(["ip", *line.split()], check=True, stdout=subprocess.PIPE).stdout


def host(zone):
    """The address at which the other zones reach a zone."""
    return f"10.1.0.{ZONES.index(zone) + 1}"


def current_namespace():
    return os.open("/proc/thread-self/ns/net", os.O_RDONLY)


class Network:
    def __init__(self):
        self.own, self.namespaces = current_namespace(), {}
        for bridge in "between", "store":
            ip(f"link add name {bridge} up type bridge")
        ip(f"address add {STORE_HOST}/24 dev store")
        for number, zone in enumerate(ZONES, 1):
            assert LIBC.unshare(CLONE_NEWNET) == 0
            self.namespaces[zone] = current_namespace()
            assert LIBC.setns(self.own, 0) == 0
            place = f"/proc/{os.getpid()}/fd/{self.namespaces[zone]}"
            for bridge, address in ("between", host(zone)), ("store", f"10.2.0.{number}"):
                ip(f"link add name {bridge}-{zone} up master {bridge} type veth peer name {bridge} netns {place}")
                with self.inside(zone):
                    ip(f"address add {address}/24 dev {bridge}")
                    ip(f"link set dev {bridge} up")
                    ip("link set dev lo up")

    @contextlib.contextmanager
    def inside(self, zone):
        """Puts this thread into a zone, with the threads and processes that it starts meanwhile."""
        before = current_namespace()
        assert LIBC.setns(self.namespaces[zone], 0) == 0
        try:
            yield
        finally:
            assert LIBC.setns(before, 0) == 0
            os.close(before)

    def crossed(self):
        """How many bytes the zones have sent to each other, with the headers of Ethernet, IP and TCP."""
        return sum(link["stats64"]["rx"]["bytes"] for link in json.loads(ip("-json -stats link")) if link["ifname"].startswith("between-"))

    @contextlib.contextmanager
    def capture(self, marker):
        """Gives a list that gets an entry for each packet between zones that has the marker."""
        found, over = [], threading.Event()

        def search(tap):
            while not over.is_set():
                with contextlib.suppress(TimeoutError):
                    if marker in (packet := tap.recv(1 << 17)):
                        found.append(len(packet))

        with contextlib.ExitStack() as stack:
            taps = [stack.enter_context(socket.socket(socket.AF_PACKET, socket.SOCK_RAW)) for _ in ZONES]
            for zone, tap in zip(ZONES, taps):
                tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 32 << 20)
                tap.bind((f"between-{zone}", ETH_P_ALL))
                tap.settimeout(0.1)
                (thread := threading.Thread(target=search, args=[tap])).start()
                stack.callback(thread.join)
            stack.callback(over.set)
            yield found
            dropped = sum(struct.unpack("II", tap.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))[1] for tap in taps)
            assert found or not dropped, "the capture has missed packets"


@contextlib.contextmanager
def zones():
    with own_namespaces():
        network = Network()
        try:
            yield network
        finally:
            for descriptor in network.own, *network.namespaces.values():
                os.close(descriptor)
