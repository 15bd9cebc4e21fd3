"""Stands for the scheduler and the kubelets of three machines in three zones. Each new pod gets another address."""

import contextlib
import http.client
import http.server
import itertools
import json
import ssl

from lib.proxy import Proxy, in_background

from packages.helm.control_plane import ADDRESS
from packages.helm.network import GATEWAY, Names
from packages.helm.pod import Pod


class Kubelet:
    def __init__(self, api, image, home, servers):
        """`servers` is an ExitStack, which ends the threads that listen."""
        self.api, self.image, self.home, self.servers = api, image, home, servers
        # The chart's containers have commands of their own.
        image.entry_point = []
        self.names, self.pods = Names(f"{home}/hosts"), {}
        servers.enter_context(Proxy((GATEWAY, 443), lambda: ADDRESS))
        status = {
            "addresses": [{"type": "InternalIP", "address": GATEWAY}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": self.serve_logs()}},
        }
        for number in range(3):
            metadata = {"name": f"machine-{number}", "labels": {"topology.kubernetes.io/zone": f"zone-{number}"}}
            api("POST", "/api/v1/nodes", {"metadata": metadata, "status": status})
        in_background(self.watch)

    def watch(self):
        numbers = itertools.cycle(range(2, 255))
        # It ends with the API server.
        with contextlib.suppress(OSError, http.client.HTTPException):
            for line in self.api.open("GET", "/api/v1/pods?watch=true&timeoutSeconds=86400"):
                pod = json.loads(line)["object"]
                metadata = pod["metadata"]
                if metadata["uid"] not in self.pods:
                    index = int(metadata.get("labels", {}).get("apps.kubernetes.io/pod-index", 0))
                    self.pods[metadata["uid"]] = Pod(self, pod, f"machine-{index % 3}", next(numbers))
                if "deletionTimestamp" in metadata:
                    self.pods[metadata["uid"]].deleted.set()

    def pods_of(self, namespace):
        """The newest pod of each name."""
        return {pod.name: pod for pod in list(self.pods.values()) if pod.namespace == namespace}

    def serve_logs(self):
        """Helm prints the log of a hook that has failed. Returns the port."""
        pods_of = self.pods_of

        class Logs(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                _, _, namespace, name, _ = self.path.split("/")
                text = pods_of(namespace)[name].log().encode()
                self.send_response_only(200)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

        server, tls = http.server.HTTPServer((GATEWAY, 0), Logs), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.api.certificate)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        in_background(server.serve_forever)
        self.servers.enter_context(server)
        self.servers.callback(server.shutdown)
        return server.server_port
