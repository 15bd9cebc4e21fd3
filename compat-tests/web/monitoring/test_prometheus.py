"""Checks examples/monitoring with promtool, and with a Prometheus that reads a running broker.

Every query of the dashboard and of the rules must be valid, and those about a broker in use must have an answer.
"""

import contextlib
import glob
import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request

import pytest
import yaml
from lib.cluster import until
from lib.commands import run, strom
from lib.strom import Broker, binary

HERE = os.path.dirname(os.path.abspath(__file__))
EXAMPLES = os.path.abspath(f"{HERE}/../../../examples/monitoring")
TOOLS = os.path.abspath(f"{HERE}/../../out/prometheus")
LISTENER = "strom.admin.listener=HTTP://localhost:0"
# What Grafana fills in.
VARIABLES = {"$__rate_interval": "5s", "$namespace": ".*", "$job": ".*", "$instance": ".*", "$topic": ".*", "$group": ".*"}


def path(program):
    return shutil.which(program, path=f"{TOOLS}/usr/bin:{os.environ['PATH']}")


@pytest.fixture(scope="module", autouse=True)
def install():
    """Unpacks Debian's package. Installing it would start a server."""
    if path("prometheus") and path("promtool"):
        return
    if not shutil.which("apt-get"):
        pytest.skip("needs the package of Prometheus, with prometheus and promtool in the PATH")
    os.makedirs(TOOLS, exist_ok=True)
    subprocess.run(["apt-get", "-qq", "update"], check=False, stderr=subprocess.DEVNULL)
    subprocess.run(["apt-get", "-qq", "download", "prometheus"], cwd=TOOLS, check=True, stderr=subprocess.DEVNULL)
    (package,) = glob.glob(f"{TOOLS}/*.deb")
    subprocess.run(["dpkg-deb", "-x", package, TOOLS], check=True)
    os.remove(package)


def promtool(*words):
    done = subprocess.run([path("promtool"), *words], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@contextlib.contextmanager
def prometheus(target):
    """Prometheus with the rules of the example, every second. Yields a function that evaluates a query."""
    home = tempfile.mkdtemp(prefix="strom-prometheus-")
    with open(f"{EXAMPLES}/prometheus.yaml", encoding="utf-8") as file:
        settings = yaml.safe_load(file)
    settings["global"] = {"scrape_interval": "1s", "evaluation_interval": "1s"}
    settings["rule_files"] = [f"{EXAMPLES}/{name}" for name in settings["rule_files"]]
    settings["scrape_configs"][0]["static_configs"][0]["targets"] = [target]
    with open(f"{home}/prometheus.yaml", "w", encoding="utf-8") as file:
        yaml.safe_dump(settings, file)
    with socket.create_server(("127.0.0.1", 0)) as server:
        address = f"127.0.0.1:{server.getsockname()[1]}"
    with open(f"{home}/log", "w", encoding="utf-8") as log:
        process = subprocess.Popen(
            [
                path("prometheus"),
                f"--config.file={home}/prometheus.yaml",
                f"--storage.tsdb.path={home}/data",
                f"--web.listen-address={address}",
            ],
            stderr=log,
        )

    def query(text):
        words = urllib.parse.urlencode({"query": text})
        with urllib.request.urlopen(f"http://{address}/api/v1/query?{words}", timeout=10) as answer:
            return json.load(answer)["data"]["result"]

    try:
        yield query
    finally:
        process.terminate()
        process.wait()
        shutil.rmtree(home)


def queries():
    """All queries of the dashboard, and the rules for Kafka's names."""
    with open(f"{EXAMPLES}/dashboard.json", encoding="utf-8") as file:
        panels = json.load(file)["panels"]
    for panel in panels:
        for target in panel.get("targets", []):
            text = target["expr"]
            for name, value in VARIABLES.items():
                text = text.replace(name, value)
            yield text
    with open(f"{EXAMPLES}/kafka-names.yaml", encoding="utf-8") as file:
        for rule in yaml.safe_load(file)["groups"][0]["rules"]:
            yield rule["record"]


def use(broker):
    """Requests of the kinds that the dashboard shows, one of which fails."""
    for words, text in (("produce orders", "x\n"), ("consume orders --group billing", None), ("topic describe missing", None)):
        subprocess.run(
            [binary(), *words.split(), "-b", broker.bootstrap], input=text, capture_output=True, text=True, check=False
        )


def test_promtool_accepts_the_rules():
    promtool("check", "rules", f"{EXAMPLES}/alerts.yaml", f"{EXAMPLES}/kafka-names.yaml")
    promtool("check", "config", f"{EXAMPLES}/prometheus.yaml")
    promtool("test", "rules", f"{HERE}/alerts.yaml")


def test_each_rule_keeps_the_namespace():
    for name in "alerts.yaml", "kafka-names.yaml":
        with open(f"{EXAMPLES}/{name}", encoding="utf-8") as file:
            for rule in yaml.safe_load(file)["groups"][0]["rules"]:
                assert all("namespace" in labels for labels in re.findall(r"\b(?:by|on) \((.*?)\)", rule["expr"])), rule


def test_the_panels_show_only_strom_in_the_chosen_namespace(tmp_path):
    with open(f"{EXAMPLES}/dashboard.json", encoding="utf-8") as file:
        assert all('namespace=~"$namespace"' in target["expr"] for panel in json.load(file)["panels"] for target in panel.get("targets", []))
    others = [{"series": f'{name}{{job="postgres"}}', "values": "1+1x9"} for name in ("process_resident_memory_bytes", "process_cpu_seconds_total")]
    cases = [{"expr": text, "eval_time": "9s", "exp_samples": []} for text in queries() if "process_" in text]
    assert len(cases) == len(others)
    (tmp_path / "test.yaml").write_text(yaml.safe_dump({"tests": [{"interval": "1s", "input_series": others, "promql_expr_test": cases}]}))
    promtool("test", "rules", tmp_path / "test.yaml")


def test_a_partition_without_a_leader_raises_an_alert_although_no_broker_is_fenced(cluster_of):
    cluster = cluster_of(1, [LISTENER])
    first, gone = cluster.nodes[0], cluster.join()
    strom(first, "topic", "create", "orders", "--replica-assignment", str(gone.node))
    gone.end()
    until(lambda: run(first, "cluster", "unregister", str(gone.node)).returncode == 0, "the broker is unregistered")
    run(first, "cluster", "status", "--check", code=1)
    with prometheus(first.admin) as query:
        until(lambda: query('ALERTS{alertname="StromPartitionsOffline"}'), "the alert")


def test_each_query_has_an_answer_and_no_alert_fires(tmp_path):
    with Broker([LISTENER, f"strom.tier=file://{tmp_path}"]) as broker, prometheus(broker.admin) as query:
        strom(broker, "topic", "create", "orders", "-c", "diskless.enable=true", "-c", "strom.lake=iceberg", "-c", "strom.index=key")
        use(broker)
        # The dashboard counts open connections.
        reader = subprocess.Popen([binary(), "consume", "orders", "--follow", "-b", broker.bootstrap], stdout=subprocess.DEVNULL)
        missing = set(queries())
        deadline = time.monotonic() + 30
        while missing and time.monotonic() < deadline:
            use(broker)
            time.sleep(1)
            with contextlib.suppress(urllib.error.URLError):
                missing = {text for text in missing if not query(text)}
        reader.terminate()
        reader.wait()
        assert not missing, f"no answer for {missing}"
        # The disk is this machine's.
        alerts = [alert["metric"] for alert in query('ALERTS{alertname!~".*Disk.*"}')]
        assert not alerts, alerts
