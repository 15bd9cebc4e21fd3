"""What stands for the cluster's DNS and for its Services."""

import threading

from packages.containers.image import NETWORK, run

GATEWAY = f"{NETWORK}.1"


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
