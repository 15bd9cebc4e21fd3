"""Copies a stand-in for Amazon MSK, which takes only logins by IAM, and offers few versions."""

import json
import subprocess
import time

import pytest
from lib import commands
from lib.certificates import Certificates
from lib.cluster import free_ports, until
from lib.mirror.rights import USERS
from lib.msk import PROVISIONED, SERVERLESS, Iam, Msk
from lib.strom import Broker, binary

from .compare import is_equal
from .test_migration import fill

AUTHORIZER = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:admin;User:ANONYMOUS"]
LAX = [*AUTHORIZER, "allow.everyone.if.no.acl.found=true"]


class Move:
    """A stand-in for MSK, and a new cluster with TLS and logins; `target.bootstrap` is a listener for the test itself."""

    def __init__(self, enter, home, source, versions=SERVERLESS, settings=AUTHORIZER):
        self.msk = enter(Msk(source, enter(Iam()), home, versions))
        self.set_keys("first")
        certificates = Certificates(str(home / "target"))
        secured = f"127.0.0.1:{next(free_ports(1))}"
        self.target = enter(Broker([
            *settings, f"listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://{secured}", "sasl.enabled.mechanisms=PLAIN",
            f"listener.name.sasl_ssl.plain.sasl.jaas.config={USERS}", f"ssl.keystore.location={certificates.broker('127.0.0.1')}",
        ]))
        self.options = [
            "--from", self.msk.bootstrap, "--from-config", self.msk.properties(), "-b", secured,
            "-X", "security.protocol=SASL_SSL", "-X", f"ssl.truststore.location={certificates.authority}",
            "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=admin", "-X", "sasl.password=secret",
        ]

    def set_keys(self, owner):
        """Replaces the temporary keys in the default profile, as tools for single sign-on do."""
        keys, path = self.msk.iam.new_keys(owner, is_temporary=True), self.msk.home / ".aws/new"
        path.parent.mkdir(exist_ok=True)
        path.write_text(f"[default]\naws_access_key_id={keys.access_key}\naws_secret_access_key={keys.secret_key}\n"
                        f"aws_session_token={keys.token}\n")
        path.rename(path.with_name("credentials"))

    def mirror(self, *words, code=0):
        output = commands.strom("mirror", *words, *self.options, env=self.msk.environment(), code=code)
        assert not self.msk.violations
        return output


def offsets(broker):
    return sorted(commands.strom(broker, "group", "reset", "billing", "--all-topics", "--to-current", "--export").split())


@pytest.mark.smoke
def test_a_serverless_cluster_is_copied_and_finished_strictly(source, enter, tmp_path):
    fill(source.bootstrap)
    move = Move(enter, tmp_path, source)
    move.mirror("--until-caught-up", "--strict")
    is_equal(source.bootstrap, move.target.bootstrap, ["orders", "payments", "emptied", "unused"])
    assert offsets(move.target) == ["orders,1,321", "payments,0,7"]
    # MSK never stops writing to this topic of its own.
    commands.strom(source, "produce", "__amazon_msk_canary", text="alive\n")
    report = json.loads(move.mirror("finish", "--strict", "--json"))
    assert not any(value for name, value in report.items() if name.startswith("missing")), report
    commands.strom(move.target, "produce", "orders", text="new\n")


def test_the_mirror_outlasts_its_tokens_and_its_keys(source, enter, tmp_path):
    commands.strom(source, "produce", "orders", text="1\n")
    move = Move(enter, tmp_path, source)
    move.msk.lifetime = 4
    running = enter(subprocess.Popen([binary(), "mirror", "--strict", *move.options], env=move.msk.environment(),
                                     stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True))
    try:
        until(lambda: commands.strom(move.target, "consume", "orders") == "1\n", "the first record", pause=0.2)
        old = list(move.msk.iam.keys)
        move.set_keys("second")
        until(lambda: "second" in move.msk.logins, "a login with the new keys")
        for key in old:
            del move.msk.iam.keys[key]
        until(lambda: time.time() > move.msk.ends["first"], "the end of the first tokens", pause=0.2)
        commands.strom(source, "produce", "orders", text="2\n")
        commands.strom(source, "consume", "orders", "--group", "billing", "--count", "2")
        until(lambda: offsets(move.target) == ["orders,0,2"], "the group's offset", pause=0.3)
        assert commands.strom(move.target, "consume", "orders") == "1\n2\n"
        assert running.poll() is None
    finally:
        running.terminate()
    assert not move.msk.violations


@pytest.mark.parametrize("versions", [SERVERLESS, PROVISIONED], ids=["serverless", "provisioned"])
def test_policies_are_not_copied_so_the_new_cluster_must_not_be_open(broker_with, enter, tmp_path, versions):
    """Like MSK, the old cluster has no ACLs, and would let everybody in whom IAM does not judge."""
    source = broker_with(LAX)
    commands.strom(source, "produce", "orders", text="1\n")
    for name, settings, words in [("open", [], "no authorizer"), ("lax", LAX, "open to everybody")]:
        (tmp_path / name).mkdir()
        move = Move(enter, tmp_path / name, source, versions, settings)
        assert words in move.mirror("--until-caught-up", code=1)
        assert not commands.strom(move.target, "topic", "list")
    move = Move(enter, tmp_path, source, versions)
    everybody = ("--allow", "*", "--operation", "read", "--topic", "orders")
    commands.strom(move.target, "acl", "add", *everybody)
    assert "ALLOW User:*" in move.mirror("--until-caught-up", code=1)
    commands.strom(move.target, "acl", "delete", *everybody)
    commands.strom(move.target, "acl", "add", "--allow", "billing", "--operation", "read", "--topic", "orders")
    move.mirror("--until-caught-up", "--strict")
    move.mirror("finish", "--strict")
    assert "User:billing" in commands.strom(move.target, "acl", "list")
