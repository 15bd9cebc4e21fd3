"""What operators use: the login of the admin listener, `strom doctor`, and settings that keep secrets in."""
import base64
import contextlib
import http.client
import os
import pathlib

from lib.commands import run
from lib.secured import Secured
from lib.strom import Broker, NotReady, binary

USERS = "strom.admin.users=prometheus:with:colon-secret,alice:alice-secret"


def basic(login):
    return "Basic " + base64.b64encode(login.encode()).decode()


def strom(listener, password, *words):
    """Runs a command as alice; without a password it does not log in."""
    login = ["security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", "sasl.username=alice", f"sasl.password={password}"]
    path = pathlib.Path(listener.directory.name, "client.properties")
    path.write_text("\n".join([f"ssl.truststore.location={listener.authority}", *(login if password else ["security.protocol=SSL"])]))
    return run(*words, "--command-config", path)


def test_metrics_require_a_login_and_probes_do_not():
    """SE11, SE12, CVE-2026-105949."""
    listener = Secured(binary())
    with Broker([*listener.settings, "strom.admin.listener=HTTPS://127.0.0.1:0", USERS]) as broker, \
            contextlib.closing(http.client.HTTPSConnection(broker.admin, timeout=60, context=listener.context)) as connection:
        def status(path, header=None):
            connection.request("GET", path, headers={"Authorization": header} if header else {})
            answer = connection.getresponse()
            assert (b"strom_info" in answer.read()) == (answer.status == 200 and path == "/metrics")
            assert answer.getheader("WWW-Authenticate", "").startswith("Basic ") == (answer.status == 401)
            return answer.status

        # 503: the loops of a busy machine were late.
        for login in ("alice:alice-secret", "prometheus:with:colon-secret"):
            assert status("/metrics", basic(login)) in (200, 503)
        for header in (None, "Basic", "Basic !", "Bearer x", *map(basic, ("alice:wrong-secret", "alice:", ":", "prometheus:alice-secret"))):
            assert status("/metrics", header) == 401, header
        for path in ("/healthz/../metrics", "/metrics/healthz", "/metrics?/healthz", "//metrics"):
            assert status(path) == 401, path
        assert {status("/healthz"), status("/readyz")} <= {200, 503}
        broker.end()
        log = pathlib.Path(broker.home, "log").read_text()
        assert log.count("wrong user or password") == 1 and "-secret" not in log and "Basic" not in log, log


def test_tier_status_uses_the_authority_and_the_login():
    listener = Secured(binary())
    with Broker([*listener.settings, "strom.admin.listener=HTTPS://127.0.0.1:0", USERS, f"strom.tier=file://{listener.directory.name}/tier"]) as broker:
        words = ["tier", "status", "--metrics", broker.admin]
        done = strom(listener, "alice-secret", *words)
        assert done.returncode == 0 and "UPLOADED" in done.stdout, done
        for password in ("wrong-secret", None):
            done = strom(listener, password, *words)
            assert done.returncode == 1 and "status 401" in done.stderr and "-secret" not in done.stderr, done
        assert "cannot be trusted" in run(*words[:-1], f"https://{broker.admin}/metrics").stderr


def test_settings_that_would_expose_something_stop_the_start():
    """SE9, SE10; CVE-2023-25194 and CVE-2025-27818 for the login modules."""
    local, jaas = "strom.admin.listener=HTTP://127.0.0.1:0", "listener.name.sasl_plaintext.plain.sasl.jaas.config"
    plain = ["listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=PLAIN"]
    for lines, word in [
        *(([local, f"strom.admin.users={users}"], "strom.admin.users") for users in ("", "only-secret", "alice:", "a:a-secret,b-secret")),
        (["strom.admin.listener=HTTP://:0", USERS], "without encryption"),
        (["listeners=SASL_PLAINTEXT://:0", plain[1]], "without encryption"),
        *(([*plain, f"{jaas}=com.sun.security.auth.module.{kind}LoginModule required;"], f"{kind}LoginModule") for kind in ("Jndi", "Ldap")),
        ([*plain, f'{jaas}=org.apache.kafka.common.security.plain.PlainLoginModule required user_K="a" user_\N{KELVIN SIGN}="b";'], jaas),
    ]:
        try:
            with Broker(lines):
                raise AssertionError(f"it started with {lines}")
        except NotReady as error:
            assert word in str(error) and "-secret" not in str(error), (lines, error)


def test_the_doctor_names_a_wrong_or_missing_login():
    listener = Secured(binary())
    with Broker(listener.settings) as broker:
        for password, finding in [("alice-secret", "ok       login"), ("wrong-secret", "failed   login: cannot log in"), (None, "protocol=SASL_SSL")]:
            done = strom(listener, password, "doctor", broker.bootstrap)
            assert finding in done.stdout and done.returncode == (password != "alice-secret"), done
    with Broker(["listeners=SASL_PLAINTEXT://127.0.0.1:0"]) as broker:
        found = run("doctor", broker.bootstrap).stdout
        assert "failed   login: the listener requires authentication by SCRAM" in found and "addresses" not in found, found
        path = pathlib.Path(broker.home, "client.properties")
        path.write_text("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.username=a\nsasl.password=b\n")
        found = run("doctor", broker.bootstrap, "--command-config", path).stdout
        assert "failed   login" in found and "sasl.password" in found and "TLS" not in found, found


def test_a_broker_with_secrets_cannot_be_dumped():
    """SE12. The kernel gives the files in /proc of such a process to root, so the broker must have another group."""
    class OfAnotherGroup(Broker):
        def command(self):
            return (["setpriv", "--regid=65534", "--keep-groups"] if os.getegid() == 0 else []) + super().command()

    for settings in ([], [USERS]):
        with OfAnotherGroup(settings) as broker:
            assert (os.stat(f"/proc/{broker.pid}/status").st_gid == 0) == bool(settings), settings
