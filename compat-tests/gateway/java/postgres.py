"""A PostgreSQL server on loopback that allows logical replication."""

import contextlib
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from lib.cluster import free_ports, until


def program(name: str) -> str:
    """Debian keeps the server's programs outside the PATH."""
    debian = sorted(Path("/usr/lib/postgresql").glob("*/bin"))
    found = shutil.which(name, path=os.pathsep.join([*map(str, debian[-1:]), os.environ["PATH"]]))
    assert found, f"{name} is not installed: install PostgreSQL's server"
    return found


class Postgres:
    """Every user logs in without a password."""

    def __init__(self, port: int):
        self.port: int = port

    @classmethod
    @contextlib.contextmanager
    def started(cls) -> Iterator["Postgres"]:
        (port,) = free_ports(1)
        # PostgreSQL refuses to run as root.
        user = "nobody" if os.geteuid() == 0 else None
        with tempfile.TemporaryDirectory(prefix="strom-postgres-") as home:
            if user:
                shutil.chown(home, user)
            create = [program("initdb"), "--username=postgres", "--auth=trust", "--encoding=UTF8", "--no-locale", "--no-sync", "data"]
            subprocess.run(create, cwd=home, user=user, stdout=subprocess.DEVNULL, check=True)
            settings = ["listen_addresses=127.0.0.1", f"port={port}", "unix_socket_directories=", "wal_level=logical", "log_min_messages=panic"]
            serve = [program("postgres"), "-D", "data", *(f"--{setting}" for setting in settings)]
            with subprocess.Popen(serve, cwd=home, user=user) as server:
                try:
                    postgres = cls(port)
                    until(lambda: postgres.run("SELECT 1", "postgres"), "PostgreSQL serves", pause=0.2)
                    yield postgres
                finally:
                    server.send_signal(signal.SIGQUIT)

    def run(self, statements: str, database: str = "shop") -> str:
        """Returns the rows, one in a line."""
        login = ["--host=127.0.0.1", f"--port={self.port}", "--username=postgres", f"--dbname={database}"]
        psql = [program("psql"), *login, "--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1"]
        done = subprocess.run(psql, input=statements, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout
