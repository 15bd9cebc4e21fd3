"""Java's producer, consumer, share consumer and admin client against three brokers that are restarted and killed.

The cases are the methods `test*` of the classes in ./cases.
"""

import signal
import subprocess
from pathlib import Path

import pytest
from lib import jars
from lib.cluster import Cluster, until
from lib.commands import run

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
SOURCES: list[Path] = sorted(Path(__file__).parent.glob("cases/*.java"))
SETTINGS: list[str] = ["min.insync.replicas=2", "group.initial.rebalance.delay.ms=0"]


def restart_each(cluster: Cluster, how: signal.Signals) -> None:
    """Goes on to the next broker when the cluster is sound again."""
    for node in cluster.nodes:
        node.restart(how)
        until(lambda: run(cluster, "cluster", "status", "--check").returncode == 0, "the cluster is sound", 120, pause=0.3)


@pytest.fixture(scope="module")
def classes(tmp_path_factory: pytest.TempPathFactory) -> Path:
    jars.install()
    classes = tmp_path_factory.mktemp("classes")
    jars.compile_java(SOURCES, classes)
    return classes


@pytest.mark.parametrize(("suite", "method"), jars.cases(SOURCES))
def test_java_clients(classes: Path, suite: str, method: str) -> None:
    """Gives the case a cluster, and restarts that when the case asks for it: see Brokers.java."""
    with Cluster.configured(3, SETTINGS) as cluster:
        command = [*jars.JAVA, "-cp", f"{classes}:{jars.LIBRARIES}", "Brokers", cluster.bootstrap, suite, method]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as java:
            try:
                for line in java.stdout:
                    if line.startswith("restart each by "):
                        restart_each(cluster, signal.Signals[line.split()[-1]])
                        print("done", file=java.stdin, flush=True)
                    else:
                        print(line, end="", flush=True)
                assert java.wait() == 0, "the case has failed; its error is above"
            finally:
                java.kill()
