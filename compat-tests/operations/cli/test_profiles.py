"""Profiles, finding the registry through the broker, and commands that messages suggest."""

import contextlib
import http.server
import json
import os
import re
import shutil
import stat
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest
from lib.cluster import Cluster, Node, until
from lib.namespaces import own_namespaces
from lib.secured import Secured
from lib.strom import Broker, binary

PASSWORD = "alice-secret"
SERVICES = ["strom.admin.listener=HTTP://localhost:0", "strom.admin.services=registry"]
ORDER = '{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}'


class World(NamedTuple):
    """A broker without a login that has the topic `open`, and one with TLS and a login that has `secured`."""

    open: Broker
    secured: Broker
    authority: str
    home: str


class Shell:
    """Somebody with a home directory of their own, and no variable of Strom's."""

    def __init__(self, world: World):
        self.world, self.home = world, tempfile.mkdtemp(prefix="it's ", dir=world.home)
        self.variables = {"HOME": self.home, "PATH": f"{world.home}/bin:{os.environ['PATH']}"}

    def run(self, line: str, code: int = 0, input: str = "", **variables: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(["bash", "-c", line], input=input, env=self.variables | variables, cwd=self.home,
                              capture_output=True, text=True, timeout=120, check=False)
        assert done.returncode == code, f"{line}: exit {done.returncode}: {done.stdout}{done.stderr}"
        assert PASSWORD not in done.stdout + done.stderr, line
        return done

    def out(self, line: str, input: str = "", **variables: str) -> str:
        return self.run(line, 0, input, **variables).stdout

    def error(self, line: str, code: int = 1, **variables: str) -> str:
        return self.run(line, code, **variables).stderr

    def cluster(self, options: str = "", **variables: str) -> str:
        """Which of the two clusters a command reaches."""
        (name,) = {"open", "secured"} & set(self.out(f"strom topic list {options}", **variables).split())
        return name

    def create_prod(self, options: str = "") -> None:
        shutil.copy(self.world.authority, f"{self.home}/ca.pem")
        self.out(f"strom profile create prod -b {self.world.secured.bootstrap} --ca ca.pem --user alice "
                 f"--mechanism plain {options}", PASSWORD + "\n")

    def write_login(self, name: str) -> None:
        Path(self.home, name).write_text(
            f"security.protocol=SASL_SSL\nssl.truststore.location={self.world.authority}\n"
            f"sasl.mechanism=PLAIN\nsasl.username=alice\nsasl.password={PASSWORD}\n")


@pytest.fixture(scope="module")
def world() -> Iterator[World]:
    security = Secured(binary())
    with tempfile.TemporaryDirectory() as home, Broker(SERVICES) as first, \
            Broker([*security.settings, *(line.replace("HTTP", "HTTPS") for line in SERVICES)]) as second:
        os.mkdir(f"{home}/bin")
        os.symlink(os.path.abspath(binary()), f"{home}/bin/strom")
        made = World(first, second, security.authority, home)
        shell = Shell(made)
        shell.write_login("login")
        shell.out(f"strom topic create open -b {first.bootstrap}")
        shell.out(f"strom topic create secured -b {second.bootstrap} --command-config login")
        yield made


@contextlib.contextmanager
def other_registry(port: int = 0) -> Iterator[tuple[str, list[str | None]]]:
    """The URL of a registry with the subject `other`, and the logins that it has been sent."""
    logins: list[str | None] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            logins.append(self.headers["Authorization"])
            self.send_response(200)
            self.end_headers()
            self.wfile.write(b'["other"]')

        def log_message(self, *_: object) -> None:
            pass

    with http.server.HTTPServer(("127.0.0.1", port), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", logins
        finally:
            server.shutdown()


def suggested(text: str, command: str) -> str:
    """The command between backticks that begins so."""
    (line,) = re.findall(f"`(strom {command}[^`]*)`", text)
    return line


def test_a_mistyped_protocol_does_not_turn_tls_off(world: World) -> None:
    shell = Shell(world)
    create = f"echo secret | strom profile create p -b {world.secured.bootstrap} --user alice --command-config file"
    assert "SASL_TLS is not valid" in shell.error(f"echo security.protocol=SASL_TLS > file; {create}", 64)
    Path(shell.home, "file").write_text("security.protocol=SASL_SSL \nssl.truststore.locaton=ca.pem\n")
    assert "did you mean ssl.truststore.location?" in shell.error(create, 0)
    assert "security.protocol=SASL_SSL\n" in shell.out("strom profile show p")


def test_a_file_that_means_other_brokers_does_not_reach_those_of_the_profile(world: World) -> None:
    shell = Shell(world)
    shell.create_prod("--use")
    for name in "metadata.broker.list", "bootstrap.server":
        assert name in shell.error(f"echo {name}={world.open.bootstrap} > file; strom topic list --command-config file", 64)


def test_a_wrapped_password_is_not_shown(world: World) -> None:
    shell = Shell(world)
    Path(shell.home, "file").write_text(f"ssl.key.password=\n{PASSWORD}\n")
    shell.create_prod("--command-config file")
    assert "[hidden]=\n" in shell.out("strom profile show prod")


def test_a_profile_is_created_used_changed_and_deleted(world: World) -> None:
    shell = Shell(world)
    shell.create_prod()
    shell.out(f"strom profile create dev -b {world.open.bootstrap} --use")
    assert "already exists" in shell.error("strom profile create dev -b 127.0.0.1:1")
    assert [(each["name"], each["current"]) for each in json.loads(shell.out("strom profile list --json"))] == [
        ("dev", True), ("prod", False)]
    assert shell.cluster() == "open"
    assert "secured" in shell.out("cd / && strom --profile prod topic list")
    shell.out("strom profile use prod && strom profile set client.id='a b'")
    assert shell.cluster() == "secured"
    assert "client.id=a b\n" in shell.out("strom profile show")
    shell.out("strom profile set prod --unset client.id --password-file -", "wrong\n")
    assert "client.id" not in shell.out("strom profile show prod")
    assert "In the profile prod" in shell.error("strom topic list")
    assert "Did you mean prod?" in shell.error("strom topic list --profile prd")
    assert shell.out("strom profile delete prod") == "prod: deleted\n"
    assert "none is in use" in shell.error("strom profile show")


def test_a_wrong_change_leaves_the_profile_as_it_was(world: World) -> None:
    shell = Shell(world)
    shell.create_prod()
    before = shell.out("strom profile show prod")
    for words, code in (("-b host:port", 1), ("--registry ftp://x", 64), ("--unset bootstrap.servers", 64),
                        ("--command-config missing", 1), ("--user bob", 1), ("", 64)):
        shell.error(f"strom profile set prod {words}", code)
    assert shell.out("strom profile show prod") == before
    assert "not the name of a profile" in shell.error("strom profile create ../x -b 127.0.0.1:1", 64)
    assert "no command reads the property brokers" in shell.run("strom profile set prod brokers=x").stderr


def test_secrets_are_stored_for_the_owner_and_not_printed(world: World) -> None:
    shell = Shell(world)
    shell.write_login("login")
    shell.out(f"umask 0; strom profile create prod -b {world.secured.bootstrap} --command-config login "
              f"--registry http://alice:{PASSWORD}@{world.secured.admin} basic.auth.user.info=alice:{PASSWORD}")
    shown = json.loads(shell.out("strom profile show prod --json"))
    assert shown["properties"]["sasl.password"] == "[hidden]" and shown["properties"]["sasl.username"] == "alice"
    assert f"http://[hidden]@{world.secured.admin}" in shell.out("strom profile show prod; strom profile list")
    file = Path(shown["file"])
    assert [stat.S_IMODE(path.stat().st_mode) for path in (file, file.parent)] == [0o600, 0o700]
    assert shell.cluster("--command-config ~/.config/strom/profiles/prod.properties") == "secured"


def test_what_names_another_cluster_leaves_the_profile_out(world: World) -> None:
    """With anything of the profile's TLS or login, the open broker would not answer."""
    shell, other = Shell(world), world.open.bootstrap
    shell.create_prod("--use")
    shell.out(f"strom profile create dev -b {other}; echo bootstrap.servers={other} > other; echo client.id=x > id")
    for variables in {}, {"STROM_PROFILE": "prod"}:
        assert shell.cluster(f"-b {other}", **variables) == "open"
        assert shell.cluster("--command-config other", **variables) == "open"
        assert shell.cluster(f"-X bootstrap.servers={other}", **variables) == "open"
        assert shell.cluster(STROM_BOOTSTRAP=other, **variables) == "open"
        assert shell.cluster("--command-config id", **variables) == "secured"
    assert "not used" in shell.run("strom topic list", STROM_BOOTSTRAP=other, STROM_PROFILE="prod").stderr
    assert shell.cluster(STROM_PROFILE="dev") == "open"
    assert "none is in use" in shell.error("strom profile show", STROM_PROFILE="")
    assert shell.cluster("--profile prod", STROM_BOOTSTRAP=other, STROM_PROFILE="dev") == "secured"
    assert "other brokers" in shell.error("strom topic list --profile prod --command-config other", 64)
    assert shell.cluster(f"--profile prod -b localhost:{world.secured.port}") == "secured"


def test_the_login_of_a_profile_goes_to_no_other_http_server(world: World) -> None:
    shell = Shell(world)
    with other_registry() as (own, own_logins), other_registry() as (url, logins):
        shell.create_prod(f"--use --registry {own} basic.auth.credentials.source=SASL_INHERIT")
        for options in f"--registry {url}", f"--profile prod --registry {url}", f"-X schema.registry.url={url}":
            assert shell.out(f"strom schema list {options}") == "other\n"
        shell.out("strom schema list", STROM_REGISTRY=url)
        shell.error(f"strom tier status --metrics {url}/metrics")
        assert logins == [None] * 5 and not own_logins
        shell.out("strom schema list --profile prod", STROM_REGISTRY=url)
        assert len(own_logins) == 1 and own_logins[0]


def test_the_registry_is_found_through_the_broker(world: World) -> None:
    shell = Shell(world)
    shell.create_prod()
    for name, options in ("open", f"-b {world.open.bootstrap}"), ("secured", "--profile prod"):
        shell.out(f"strom schema add {name}-value - {options}", ORDER)
        assert shell.out(f"strom schema list {options}") == f"{name}-value\n"
        shell.out(f"strom produce {name} --schema {options}", '{"id": 7}\n')
        assert shell.out(f"strom consume {name} --decode {options}") == '{"id":7}\n'
    shell.out("strom profile use prod")
    piped = f"--command-config <(echo bootstrap.servers={world.open.bootstrap})"
    assert shell.out(f"strom consume open --decode {piped}") == '{"id":7}\n'


def test_a_user_needs_no_right_on_the_cluster_to_find_the_registry(world: World) -> None:
    authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    with Broker([*SERVICES, authorizer]) as broker:
        shell = Shell(world)
        assert "AUTHORIZATION_FAILED" in shell.error(f"strom acl list -b {broker.bootstrap}")
        assert shell.out(f"strom schema list --json -b {broker.bootstrap}") == "[]\n"


def test_the_registry_of_another_broker_is_found_and_a_missing_one_is_told(world: World) -> None:
    shell = Shell(world)
    with Cluster.joined(1) as cluster:
        line = f"strom schema list --json -b {cluster.bootstrap}"
        assert "serve no schema registry" in shell.error(line)
        cluster.join(SERVICES)
        until(lambda: shell.out(line) == "[]\n", "the registry of the second node", pause=0.2)


def test_suggested_commands_can_be_pasted(world: World) -> None:
    shell, brokers = Shell(world), world.secured.bootstrap
    shell.create_prod("--use")
    shell.write_login("my $login")
    given = " ".join(f"-X {line}" for line in Path(shell.home, "my $login").read_text().splitlines())
    ways = [("", {}), ("--command-config 'my $login'", {"STROM_BOOTSTRAP": brokers}), (f"-b {brokers} {given}", {})]
    lines = [
        suggested(shell.error(f"strom topic describe {options} -- -new{number}", **variables), "topic create")
        for number, (options, variables) in enumerate(ways)
    ]
    schemas = suggested(shell.error("strom schema get missing"), "schema list")
    shell.out(f"strom profile create dev -b {world.open.bootstrap} --use")
    assert "SASL_PASSWORD" in shell.error(lines[2], 127)
    for line in lines:
        shell.out(f"cd /; {line}", SASL_PASSWORD=PASSWORD)
    assert {"-new0", "-new1", "-new2"} <= set(shell.out("strom topic list --profile prod").split())
    assert schemas == "strom schema list --profile prod"


def test_a_suggested_command_has_the_name_of_a_group_as_one_word(world: World) -> None:
    shell, options = Shell(world), f"-b {world.open.bootstrap}"
    shell.out(f"strom produce read {options}", "x\n")
    for name in "it's $(a) *", "a `b`\n\x1b[0m":
        shell.out(f'strom consume read --group "$GROUP" {options}', GROUP=name)
        told = shell.error(f'strom group offsets "$GROUP" --topic open {options}', GROUP=name)
        assert "read" in shell.out(suggested(told.splitlines()[-1], "group offsets"))


def test_the_commands_of_the_status_can_be_pasted(world: World) -> None:
    shell = Shell(world)
    with Cluster.joined(2) as cluster:
        first = cluster.nodes[0].bootstrap
        shell.out(f"strom topic create -b {first} --replicas 1 -- -single")

        def command() -> str:
            (line,) = re.findall(r"(?m)^ +(strom topic reassign .*)", shell.out("strom cluster status", STROM_BOOTSTRAP=first))
            return line

        shell.out(until(command, "the advice to replicate", pause=0.2))
        describe = f"strom topic describe --json -b {first} -- -single"
        until(lambda: len(json.loads(shell.out(describe))[0]["partitions"][0]["replicas"]) == 2, "a copy", pause=0.2)


@pytest.mark.root
def test_the_usual_addresses(world: World, enter) -> None:
    """It has a network of its own, where nothing else has these ports."""
    enter(own_namespaces())
    broker = Node([], ["--http", "auto"], port=9092)
    shell = Shell(World(broker, broker, "", world.home))
    with other_registry(8081):
        assert shell.out("strom schema list") == "other\n", "without a broker"
    with broker:
        shell.out("strom schema add own-value -", ORDER)
        shell.out("strom produce own --schema", '{"id": 7}\n')
        assert shell.out("strom consume own --decode") == '{"id":7}\n'
        with other_registry(8081):
            assert shell.out("strom schema list") == "other\n"
            assert shell.out("strom schema list -b localhost") == "own-value\n"
        # As behind a forwarded port, the address that a second cluster names leads to the registry of the first.
        hosts = Path(world.home, "hosts")
        hosts.write_text("127.0.0.1 localhost\n127.0.0.2 second\n")
        subprocess.run(["mount", "--bind", hosts, "/etc/hosts"], check=True)
        with Broker(["strom.admin.listener=HTTP://second:9644", "strom.admin.services=registry"]) as second:
            assert shell.out(f"strom schema list --json -b {second.bootstrap}") == "[]\n"
            hosts.write_text("127.0.0.1 localhost second\n")
            assert "cannot be reached from here" in shell.error(f"strom schema list -b {second.bootstrap}")


@pytest.mark.parametrize("name", ["brokers", "metadata.broker.list", "bootstrap.server", "spring.kafka.bootstrap-servers", "bootstrap.controllers", "kafka.url"])
def test_no_command_acts_while_it_ignores_an_address(world: World, name: str) -> None:
    shell, here, other = Shell(world), world.open.bootstrap, world.secured.bootstrap
    delete = f"strom topic delete open -X {name}={other}"
    assert f"reads the property {name}, so STROM_BOOTSTRAP would choose" in shell.error(delete, 64, STROM_BOOTSTRAP=here)
    shell.error(f"{delete} -b {here}", 64)
    shell.error(f"echo {name}={other} > file; strom topic delete open --command-config file", 64, STROM_BOOTSTRAP=here)
    assert shell.cluster(f"-X {name}={here}", STROM_BOOTSTRAP=here) == "open"


def test_of_two_addresses_the_last_counts_unless_the_command_destroys(world: World) -> None:
    shell, here, other = Shell(world), world.open.bootstrap, world.secured.bootstrap
    assert "different brokers" in shell.error(f"strom topic list -b {here} -X bootstrap.servers={other}", 64)
    assert "two clusters" in shell.error(f"strom -b {other} topic delete open -b {here}", 64)
    assert f"{other} are not used" in shell.error(f"strom topic list -b {other} -b {here}", 0)
    shell.out("printf 'mqtt.broker=tcp://a:1883\\ncamel.bootstrap=true\\n' > file")
    assert shell.cluster("--command-config file -X client.rack=eu:1", STROM_BOOTSTRAP=here) == "open"
    assert "did you mean ssl.truststore.location" in shell.error(f"strom topic list -b {here} -X ssl.trustore.location=a", 0)


def test_properties_that_nothing_reads_are_named_but_not_those_of_an_applications_file(world: World) -> None:
    shell = Shell(world)
    shell.out("printf 'linger.ms=5\\nzookeeper.connect=zk:2181\\nsecurity.protocl=SSL\\n' > file")
    said = shell.error(f"strom topic list -b {world.open.bootstrap} --command-config file -X retries=3 -X client.id=a", 0)
    assert said.splitlines() == [
        "strom: warning: no command reads the property retries",
        "strom: warning: no command reads the property security.protocl; did you mean security.protocol?"]


def test_a_command_that_destroys_names_its_cluster_and_a_profile_what_overrides_it(world: World) -> None:
    shell, here = Shell(world), world.open.bootstrap
    assert "STROM_BOOTSTRAP is set" in shell.error(f"strom profile create dev -b {here} --use", 0, STROM_BOOTSTRAP=here)
    for words in "list", "show":
        assert "STROM_BOOTSTRAP is set" in shell.error(f"strom profile {words}", 0, STROM_BOOTSTRAP=here)
        assert not shell.error(f"strom profile {words}", 0)
    shell.out("strom topic create doomed")
    for words in "topic delete-records doomed --before end", "config set --topic doomed retention.ms=1", "topic delete doomed":
        assert shell.error(f"strom {words}", 0) == f"strom: the cluster is {here} (profile dev)\n"
    assert "(STROM_BOOTSTRAP)" in shell.error("strom group delete none", STROM_BOOTSTRAP=here)
    assert f"the registry is http://{world.open.admin}" in shell.error("strom schema delete none --if-exists", 0).replace("localhost", "127.0.0.1")


def test_the_examples_follow_no_profile(world: World) -> None:
    shell = Shell(world)
    shell.out(f"strom profile create dev -b {world.open.bootstrap} --use")
    # This strom shows what a real one would find, since that would connect to the usual port.
    shell.out("printf '#!/bin/sh\\necho \"profile=${STROM_PROFILE-unset}\"' > shows; chmod +x shows")
    for example in (Path(__file__).parents[3] / "examples/lake").glob("*.sh"):
        assert set(shell.out(f"bash {example}", STROM="./shows").split()) == {"profile="}
