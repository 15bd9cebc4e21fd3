"""Generated combinations of roles, listeners and quorum settings, none of which may crash the program.

Each node must serve, wait with a line that says for whom and why, or end with an error. The number of combinations
grows with the rounds.
"""

import random
import re
import signal
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from conformance.lib.broker import connect
from lib.cluster import until
from lib.strom import ROOT

from .processes import Process, folder, reserved_port
from .words import LOST

SEED, PER_ROUND = 29, 16
LARGEST = 2**31 - 1
# The usual choice for each role comes first. {a} to {c} are ports of the node, {absent} is one where nobody listens,
# and {running} and {joinable} are the listeners of a running node for controllers and for clients.
CLIENTS, CONTROLLER = "PLAINTEXT://127.0.0.1:{a}", "CONTROLLER://127.0.0.1:{b}"
LISTENERS = {
    "broker,controller": f"{CLIENTS},{CONTROLLER}",
    "broker": CLIENTS,
    "controller": CONTROLLER,
}
CHOICES = {
    "process.roles": ["", "controller,broker", "broker,broker", *LISTENERS],
    "listeners": [
        "", *LISTENERS.values(), f"{CONTROLLER},{CLIENTS}", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
        "CONTROLLER://localhost:{b},OTHER://127.0.0.1:{c}", f"{CLIENTS},{CONTROLLER},OTHER://127.0.0.1:{{c}}",
        f"SASL_PLAINTEXT://127.0.0.1:{{a}},{CONTROLLER}", f"SSL://127.0.0.1:{{a}},{CONTROLLER}",
        f"{CLIENTS},CONTROLLER://127.0.0.1:{{a}}",
    ],
    "advertised.listeners": [
        "", "PLAINTEXT://:{a}", "CONTROLLER://:{b}", "PLAINTEXT://:0,CONTROLLER://0.0.0.0:0", CLIENTS, CONTROLLER,
        "PLAINTEXT://127.0.0.1:{absent}", "CONTROLLER://127.0.0.1:{absent}", "OTHER://127.0.0.1:{c}",
    ],
    "controller.listener.names": [None, "", "controller", "OTHER,CONTROLLER", "CONTROLLER,OTHER", "PLAINTEXT"],
    "listener.security.protocol.map": [
        "", "CONTROLLER:PLAINTEXT", "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT", "CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
        "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL",
    ],
    "inter.broker.listener.name": ["", "PLAINTEXT", "CONTROLLER", "OTHER"],
    "security.inter.broker.protocol": ["PLAINTEXT", "SSL"],
    "sasl.enabled.mechanisms": ["", "PLAIN", "SCRAM-SHA-512"],
    "node.id": [None, "0", "-1", "1", str(LARGEST)],
    "controller.quorum.auto.join.enable": ["true"],
    "strom.published.port": ["-1", "{c}"],
    "controller.quorum.election.timeout.ms": ["0", "1", str(LARGEST)],
    "controller.quorum.fetch.timeout.ms": ["0", "1", str(LARGEST)],
    "controller.quorum.election.backoff.max.ms": ["0", str(LARGEST)],
    "controller.quorum.request.timeout.ms": ["0", "1", str(LARGEST)],
    "controller.quorum.retry.backoff.ms": ["0", str(LARGEST)],
    "broker.heartbeat.interval.ms": ["-1", "0", str(LARGEST)],
    "broker.session.timeout.ms": ["-1", "0", str(LARGEST)],
}
VOTERS = [
    None, None, "{id}@127.0.0.1:{b}", "{id}@127.0.0.1:{b}", "{id}@127.0.0.1:{absent}", "1@127.0.0.1:{running}",
    "{id}@127.0.0.1:{b},2@127.0.0.1:{absent}", "{id}@127.0.0.1:{b},2@127.0.0.1:{b},3@127.0.0.1:{a}",
    "2@127.0.0.1:{b}",
]
SERVERS = [
    None, None, None, "127.0.0.1:{b}", "127.0.0.1:{running}", "127.0.0.1:{running}", "127.0.0.1:{joinable}",
    "127.0.0.1:{absent}", "127.0.0.1:{b},127.0.0.1:{absent}", "127.0.0.1:{a},localhost:{b}",
]
WAITS = re.compile(r"waiting for .*reason=\S")


def generated(chance: random.Random) -> dict[str, str]:
    """Settings that fit a role, of which some are changed."""
    role = chance.choice(list(LISTENERS))
    settings = {
        "process.roles": role, "listeners": LISTENERS[role], "node.id": "{id}",
        "controller.listener.names": "CONTROLLER", "controller.quorum.voters": chance.choice(VOTERS),
        "controller.quorum.bootstrap.servers": chance.choice(SERVERS),
    }
    for name in chance.sample(list(CHOICES), chance.randrange(5)):
        settings[name] = chance.choice(CHOICES[name])
    return {name: value for name, value in settings.items() if value is not None}


def outcome(node: Process) -> str | None:
    """What has become of a node; None while that is open."""
    if node.process.poll() is not None:
        return "ends"
    log = node.log
    return "serves" if "strom ready" in log else "waits" if WAITS.search(log) else None


def check(node: Process) -> str:
    """Waits for the outcome, and stops the node."""
    found = until(lambda: outcome(node), "an outcome")
    if ready := re.search(r"strom ready kafka=(\S+)", node.log):
        try:
            with connect(to=ready[1]) as connection:
                connection.call("DescribeCluster", 1, {"EndpointType": 2})
                connection.call("Metadata", 5, {"Topics": None})
        except LOST:
            pass  # The listener is one for controllers, or needs a login.
    node.process.terminate()
    status = node.process.wait(30)
    assert status in (0, -signal.SIGTERM) or (status == 1 and re.search(r"^strom: \S", node.log, re.M)), f"status {status}"
    return found


def test_no_combination_crashes(rounds: int) -> None:
    """No combination of roles, listeners and quorum settings crashes a node, at its first start or at a later one."""
    with ExitStack() as stack:
        shared = {name: reserved_port(stack) for name in ("absent", "running", "joinable")}
        running = Process(stack, [
            f"listeners=PLAINTEXT://127.0.0.1:{shared['joinable']},CONTROLLER://127.0.0.1:{shared['running']}",
            "controller.listener.names=CONTROLLER", f"controller.quorum.voters=1@127.0.0.1:{shared['running']}",
        ])
        until(lambda: running.says("strom ready"), "a node to join")
        # The first connection reads the schema, which each thread would do otherwise.
        with connect(to=f"127.0.0.1:{shared['joinable']}") as connection:
            connection.call("DescribeCluster", 0)

        def run(number: int) -> list[str]:
            chance, outcomes = random.Random(f"{SEED}-{number}"), []
            with ExitStack() as own:
                ports = {name: reserved_port(own) for name in "abc"}
                data = f"{folder(own)}/data"
                for _ in range(2):
                    settings = [
                        f"{name}={value.format(id=10 + number, **ports, **shared)}"
                        for name, value in generated(chance).items()
                    ]
                    node = Process(own, settings, data)
                    try:
                        outcomes.append(check(node))
                    except Exception as error:
                        outcomes.append(f"combination {number}, {settings}: {error!r}\n{node.log[-1500:]}")
            return outcomes

        with ThreadPoolExecutor(12) as pool:
            counts = Counter(each for outcomes in pool.map(run, range(rounds * PER_ROUND)) for each in outcomes)
        usual = {name: counts.pop(name, 0) for name in ("serves", "waits", "ends")}
        assert not counts, "\n".join(counts)
        assert running.process.poll() is None, running.log
        assert all(usual.values()), usual
        print("  " + ", ".join(f"{count} {name[:-1]}" for name, count in usual.items()))


def test_no_number_crashes(rounds: int) -> None:
    """No number crashes a broker: each setting gets the largest value of its type, and with more rounds 0 and -1."""
    with open(f"{ROOT}/docs/reference/configuration.md", encoding="utf-8") as page:
        tables = page.read().split("\n## Broker")[1]
    rows = re.findall(r"^\| `([\w.]+)` \| (short|int|long) \|(?!.*No effect)", tables, re.M)
    largest = {"short": 2**15 - 1, "int": LARGEST, "long": 2**63 - 1}
    settings = [f"{name}={value}" for name, _kind in rows for value in (0, -1) if rounds > 5]
    # A broker would start as many threads as it is told.
    settings += [f"{name}={largest[kind]}" for name, kind in rows if "threads" not in name]

    def run(setting: str) -> str:
        with ExitStack() as stack:
            node = Process(stack, ["listeners=PLAINTEXT://127.0.0.1:0", setting])
            try:
                return check(node)
            except Exception as error:
                raise AssertionError(f"{setting}: {node.log}") from error

    with ThreadPoolExecutor(4) as pool:
        assert set(pool.map(run, settings)) == {"serves", "ends"}


def test_sparse_listeners() -> None:
    """A controller with only its own listener, and a broker that advertises no host, form a cluster."""
    with ExitStack() as stack:
        quorum, clients = reserved_port(stack), reserved_port(stack)
        shared = ["controller.listener.names=CONTROLLER", f"controller.quorum.voters=1@127.0.0.1:{quorum}"]
        nodes = [
            Process(stack, [*shared, "process.roles=controller", "node.id=1", f"listeners=CONTROLLER://127.0.0.1:{quorum}"]),
            Process(stack, [
                *shared, "process.roles=broker", "node.id=2", f"listeners=PLAINTEXT://127.0.0.1:{clients}",
                f"advertised.listeners=PLAINTEXT://:{clients}",
            ]),
        ]
        until(lambda: all(node.says("strom ready") for node in nodes), "both nodes")
