"""Commands and logins inside a container."""

import shlex
import subprocess

MODULES = {"PLAIN": "plain.PlainLoginModule", "SCRAM-SHA-512": "scram.ScramLoginModule"}
BITNAMI = {
    "KAFKA_CFG_PROCESS_ROLES": "controller,broker",
    "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS": "7@localhost:9093",
    "KAFKA_CFG_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_NODE_ID_COMMAND": "echo $((3 + 4))",
}


def inside(container, script):
    return subprocess.run([*container.inside(), "bash", "-ec", script], capture_output=True, text=True, check=False)


def admits(container, port, **properties):
    """Whether a client with these properties is served."""
    text = "".join(f"{key.replace('_', '.')}={value}\n" for key, value in properties.items())
    inside(container, f"printf %s {shlex.quote(text)} > /tmp/client").check_returncode()
    return inside(container, f"strom topic list -b localhost:{port} --command-config /tmp/client --timeout 10").returncode == 0


def logs_in(container, mechanism, user, password):
    login = f'org.apache.kafka.common.security.{MODULES[mechanism]} required username="{user}" password="{password}";'
    return admits(container, 9092, security_protocol="SASL_PLAINTEXT", sasl_mechanism=mechanism, sasl_jaas_config=login)
