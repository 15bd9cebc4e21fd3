"""What stands for the cluster's DNS and for its proxies."""

import contextlib
import socket
import threading

from containers.image import NETWORK, run

GATEWAY = f"{NETWORK}.1"


def in_background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def selects(service, pod):
    """Whether a Service leads to a pod now."""
    spec = service["spec"]
    is_published = pod.is_ready or spec.get("publishNotReadyAddresses")
    return is_published and spec["selector"].items() <= pod.metadata.get("labels", {}).items()


class Names:
    """The /etc/hosts of all pods, and of this process in its own mount namespace."""

    def __init__(self, path):
        self.path, self.lock, self.owners = path, threading.Lock(), {}
        self.file = open(path, "wb", buffering=0)
        self.set("machine", "127.0.0.1", ["localhost"])
        run("mount", "--bind", path, "/etc/hosts")

    def set(self, owner, address, names):
        """Each owner keeps its line, so that a change does not disturb those who read the others."""
        with self.lock:
            self.file.seek(512 * self.owners.setdefault(owner, len(self.owners)))
            self.file.write(" ".join([address, *names] if names else []).ljust(511).encode() + b"\n")


def forward(address, target):
    """Passes each connection on to the address that `target` returns, unless that is None."""

    def copy(source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def serve(client):
        with client, contextlib.suppress(OSError):
            if found := target():
                with socket.create_connection(found) as server:
                    back = in_background(copy, server, client)
                    copy(client, server)
                    back.join()

    def accept(listener):
        while True:
            in_background(serve, listener.accept()[0])

    in_background(accept, socket.create_server(address))
