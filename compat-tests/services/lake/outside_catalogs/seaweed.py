"""SeaweedFS as an outside catalog, and as the store of its tables."""

import contextlib
import http.client
import json
import pathlib
import subprocess
import tempfile

from lib.cluster import free_ports, until

PORTS = ["master.port", "volume.port", "filer.port", "s3.port"]


class Seaweed:
    """One process on loopback, with the table bucket that its catalog uses by default; that needs no login."""

    def __init__(self, program):
        self.program, self.home = program, tempfile.TemporaryDirectory()
        names = [*PORTS, *(f"{name}.grpc" for name in PORTS), "s3.port.iceberg"]
        self.ports = dict(zip(names, free_ports(len(names))))
        endpoint = f"http://127.0.0.1:{self.ports['s3.port']}"
        self.settings = [
            "strom.lake.store=s3://warehouse", f"strom.tier.endpoint={endpoint}",
            "strom.tier.path.style=true", "strom.tier.region=us-east-1", "strom.tier.access.key=key", "strom.tier.secret.key=secret",
        ]
        self.properties = {"s3.endpoint": endpoint, "s3.region": "us-east-1", "s3.access-key-id": "key", "s3.secret-access-key": "secret"}

    def __enter__(self):
        home = self.home.name
        users = [{"name": "anonymous"}, {"name": "strom", "credentials": [{"accessKey": "key", "secretKey": "secret"}]}]
        with open(f"{home}/users.json", "w", encoding="ascii") as file:
            json.dump({"identities": [{**user, "actions": ["Admin"]} for user in users]}, file)
        command = [
            self.program, "server", f"-dir={home}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-filer", "-s3", "-master.telemetry=false",
            "-master.volumeSizeLimitMB=64", "-volume.max=50", f"-filer.localSocket={home}/filer", f"-s3.localSocket={home}/s3",
            f"-s3.config={home}/users.json", *(f"-{name}={port}" for name, port in self.ports.items()),
        ]
        with open(f"{home}/log", "wb") as log:
            self.process = subprocess.Popen(command, cwd=home, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            until(self.makes_bucket, "SeaweedFS makes a table bucket", 60)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        self.home.cleanup()
        # No flag moves these.
        for name in PORTS:
            pathlib.Path(f"/tmp/seaweedfs-{name.split('.')[0]}-grpc-{self.ports[name + '.grpc']}.sock").unlink(missing_ok=True)

    def makes_bucket(self):
        headers = {"X-Amz-Target": "S3Tables.CreateTableBucket", "Content-Type": "application/x-amz-json-1.1"}
        with contextlib.suppress(OSError):
            return self.ask("s3.port", "POST", "/", json.dumps({"name": "warehouse"}), headers)[0] == 200 and self.answer("GET", "/v1/config", None)

    def answer(self, method, path, body):
        """The status and the bytes with which the catalog answers."""
        return self.ask("s3.port.iceberg", method, path, body, {"Content-Type": "application/json"})

    def ask(self, port, method, path, body, headers):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.ports[port], timeout=60)) as connection:
            connection.request(method, path, body, headers)
            answer = connection.getresponse()
            return answer.status, answer.read()
