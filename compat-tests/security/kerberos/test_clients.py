"""Who gets in at one broker, and under which name."""
import os
import pathlib
import shutil
import subprocess
from unittest import mock

from conformance.lib.broker import Closed, connect
from lib.cluster import until
from lib.strom import Broker, NotReady, binary

from security.kerberos.gss import Client
from security.kerberos.realm import AUTHORIZER, BROKER, HOME, MODULE, PARTNER, log, output, run

RULES = "sasl.kerberos.principal.to.local.rules"
REFUSED = 58


def log_in(connection, *tokens):
    """The answer to the last token, or to the first that is refused."""
    assert connection.call("SaslHandshake", 1, {"Mechanism": "GSSAPI"})["ErrorCode"] == 0
    for token in tokens:
        if (answer := connection.call("SaslAuthenticate", 2, {"AuthBytes": token}))["ErrorCode"]:
            break
    return answer


def code(broker, *tokens):
    with connect(to=broker.bootstrap) as connection:
        return log_in(connection, *tokens)["ErrorCode"]


def refusal(settings):
    broker = Broker(settings)
    try:
        with broker:
            raise AssertionError("the broker has started")
    except NotReady as problem:
        shutil.rmtree(broker.home)
        return str(problem)


def test_acls_apply_to_the_name_that_the_rules_give(kdc):
    rules = f"{RULES}=RULE:[2:$1@$0](.*@{PARTNER})s/(.*)@.*/partner-$1/L,DEFAULT"
    with Broker(kdc.listener(AUTHORIZER, "super.users=User:admin", rules)) as broker:
        output(kdc.strom(broker, "topic", "create", "t"))
        output(kdc.strom(broker, "acl", "add", "--allow", "alice", "--allow", "partner-etl", "--topic", "t"))
        output(kdc.kcat(broker, "alice", "-Pt", "t", text="one\n"))
        output(kdc.kcat(broker, f"ETL/host@{PARTNER}", "-Pt", "t", text="two\n"))
        assert output(kdc.kcat(broker, "alice/laptop", "-Cet", "t")) == "one\ntwo\n"
        for other in "bob", f"alice/host@{PARTNER}":
            assert "Topic authorization failed" in kdc.kcat(broker, other, "-Cet", "t").stderr
        with connect(to=broker.bootstrap) as connection:
            bob = Client(kdc.kinit("bob"))
            assert log_in(connection, bob.ticket, bob.choice(f"\1\0\0\0admin@{HOME}".encode()))["ErrorCode"] == 0
            assert connection.call("Metadata", 1, {"Topics": [{"Name": "t"}]})["Topics"][0]["ErrorCode"] == 29


def test_another_realm_or_service_is_refused(kdc):
    both = shutil.copy(kdc.keytab(BROKER), f"{kdc.home}/both")
    kdc.keytab("web/127.0.0.1")
    kdc.admin("ktadd", "-k", both, "web/127.0.0.1")
    for principal, service, reason in (f"alice@{PARTNER}", "kafka", "no rule of"), ("alice", "web", "web/127.0.0.1"):
        with Broker(kdc.listener(keytab=both)) as broker:
            done = kdc.kcat(broker, principal, "-Cet", "t", "-m2", service=service)
            assert done.returncode and "invalid credentials" in done.stderr, done.stderr
            assert broker.says(reason), log(broker)


def test_an_old_keytab_refuses_and_a_new_one_needs_no_restart(kdc):
    own = shutil.copy(kdc.keytab(BROKER), f"{kdc.home}/own")
    kdc.admin("ktadd", "-k", kdc.keytab(BROKER), BROKER)
    with Broker(kdc.listener(keytab=own)) as broker:
        assert "invalid credentials" in kdc.strom(broker, "topic", "list").stderr and broker.says("kvno"), log(broker)
        shutil.copy(kdc.keytab(BROKER), own)
        output(kdc.strom(broker, "topic", "list"))


def test_repeated_and_broken_tokens_are_refused(kdc):
    with Broker(kdc.listener("connection.failed.authentication.delay.ms=0")) as broker:
        cache = kdc.kinit("alice")
        client = Client(cache)
        tokens = client.ticket, client.choice()
        assert (code(broker, *tokens), code(broker, *tokens)) == (0, REFUSED) and broker.says("replay"), log(broker)
        for length in range(0, len(client.ticket), 37):
            assert code(broker, client.ticket[:length]) == REFUSED
        for last in lambda _: b"", lambda _: tokens[1], lambda own: own.choice(b"\4\0\1\0"), lambda own: own.choice(b"\1"):
            client = Client(cache)
            assert code(broker, client.ticket, last(client)) == REFUSED


def test_tokens_without_a_header_end_without_an_answer(kdc):
    with Broker(kdc.listener()) as broker, connect(to=broker.bootstrap) as connection:
        client = Client(kdc.kinit("alice"))
        connection.call("SaslHandshake", 0, {"Mechanism": "GSSAPI"})
        connection.send_frame(client.ticket)
        connection.receive_frame()
        connection.send_frame(client.choice())
        assert connection.call("Metadata", 1, {"Topics": []})["Brokers"]


def test_a_session_is_renewed_only_by_its_user(kdc):
    def as_user(connection, name):
        client = Client(kdc.kinit(name))
        return log_in(connection, client.ticket, client.choice())

    def has_ended(connection):
        try:
            return not connection.call("Metadata", 1, {"Topics": []})
        except Closed:
            return True

    with Broker(kdc.listener("listener.name.sasl_plaintext.gssapi.connections.max.reauth.ms=1000")) as broker:
        for second, wanted in ("alice", 0), ("bob", REFUSED):
            with connect(to=broker.bootstrap) as connection:
                assert as_user(connection, "alice")["SessionLifetimeMs"] == 1000
                assert as_user(connection, second)["ErrorCode"] == wanted
                until(lambda: has_ended(connection), "the session ends", pause=0.1)


def test_commands_take_a_keytab_or_the_tickets_of_kinit(kdc):
    with Broker(kdc.listener()) as broker:
        def doctor(*lines, **variables):
            done = run(binary(), "doctor", "-b", broker.bootstrap, "--command-config", kdc.properties(*lines), **variables)
            return done.stdout + done.stderr

        accepted, alice = "accepts it by GSSAPI", "sasl.kerberos.principal=alice"
        assert accepted in doctor(alice, f"sasl.kerberos.keytab={kdc.keytab('alice')}")
        assert accepted in doctor(f'sasl.jaas.config={MODULE} required useTicketCache=true ticketCache="{kdc.kinit("bob")}";')
        for lines in [], [alice, f"sasl.kerberos.keytab={kdc.keytab('bob')}"], [alice, "sasl.kerberos.keytab=/none"]:
            assert "no Kerberos ticket for kafka/127.0.0.1" in doctor(*lines)
        cache = kdc.kinit("alice", "-l", "6s")
        assert accepted in doctor(KRB5CCNAME=cache)
        until(lambda: "expired" in doctor(KRB5CCNAME=cache), "the ticket expires", pause=1)


def test_the_mirror_copies_from_a_cluster_with_kerberos(kdc):
    with Broker(kdc.listener()) as old, Broker() as new:
        output(kdc.kcat(old, "alice", "-Pt", "t", text="one\n"))
        words = [binary(), "mirror", "--accept-gaps", "-b", new.bootstrap, "--from", old.bootstrap, "--from-config"]
        with subprocess.Popen([*words, kdc.login("alice")], stdout=subprocess.DEVNULL) as mirror:
            try:
                until(lambda: run(binary(), "consume", "t", "-b", new.bootstrap).stdout == "one\n", "the copy", pause=0.3)
            finally:
                mirror.terminate()
        assert "cannot use a ticket cache" in run(*words, kdc.properties(), KRB5CCNAME=kdc.kinit("alice")).stderr


def test_the_files_of_java_are_read(kdc):
    logins = kdc.file(f"KafkaServer {{ {kdc.module()} }}; gone.KafkaServer {{ {kdc.module()} }};")
    options = f"-Djava.security.auth.login.config={logins} -Djava.security.krb5.conf={kdc.configuration}"
    with mock.patch.dict(os.environ, KAFKA_OPTS=options):
        del os.environ["KRB5_CONFIG"]
        with Broker(kdc.listener()[:2]) as broker, Broker([*kdc.listener()[:1], f"{RULES}=unused"]) as without:
            os.environ["KRB5_CONFIG"] = kdc.configuration
            output(kdc.strom(broker, "topic", "list"))
            assert "does not offer GSSAPI" in kdc.strom(without, "topic", "list").stderr
            assert "does not have GSSAPI" in log(without)


def test_a_krb5_conf_without_a_default_realm_is_named_at_the_start(kdc):
    whole, settings = pathlib.Path(kdc.configuration).read_text(), kdc.listener()
    indented = "".join(f"  {line}\n" for line in whole.splitlines())
    broken = [kdc.file(text) for text in (whole.replace("default_realm", "realm"), f"\ufeff{whole}", indented)]
    for path in f"{kdc.home}/missing.conf", *broken:
        with mock.patch.dict(os.environ, KRB5_CONFIG=path), Broker(settings) as broker:
            os.environ["KRB5_CONFIG"] = kdc.configuration
            assert any(path in line and "no default realm" in line for line in log(broker).splitlines()), log(broker)
            assert kdc.strom(broker, "topic", "list").returncode == 1
            assert broker.says("because krb5.conf gives no default realm"), log(broker)
    with Broker(settings) as broker:
        assert "default realm" not in log(broker)


def test_what_cannot_work_is_refused_at_the_start_and_as_a_change(kdc):
    assert "names no keytab" in refusal(kdc.listener()[:2])
    assert "/none" in refusal(kdc.listener(keytab="/none"))
    assert BROKER in refusal(kdc.listener(keytab=kdc.keytab("alice")))
    assert "neither DEFAULT nor" in refusal(kdc.listener(f"{RULES}=RULE:1"))
    pathlib.Path(kdc.home, "libgssapi_krb5.so.2").touch()
    settings = kdc.listener()
    with mock.patch.dict(os.environ, LD_LIBRARY_PATH=kdc.home):
        assert "libgssapi-krb5-2" in refusal(settings)
    with Broker(settings) as broker:
        change = "config", "set", "--broker", "1"
        assert "cannot use Kerberos" in kdc.strom(broker, *change, kdc.listener(keytab="/none")[2]).stderr
        output(kdc.strom(broker, *change, f"listener.name.sasl_plaintext.{RULES}=RULE:[1:$1]"))
        output(kdc.strom(broker, "topic", "list", principal=f"alice@{PARTNER}"))


def test_misspelt_rules_do_not_fall_back_to_the_default(kdc):
    own = "listener.name.sasl_plaintext"
    names = RULES[:-1], f"{own}.{RULES[:-1]}", f"{own[:-1]}.{RULES}", f"{own}.gsapi.{RULES}"
    for name in names:
        assert "would have no effect" in refusal(kdc.listener(f"{name}=RULE:[1:$1]"))
    with Broker(kdc.listener()) as broker:
        for name in names[1:3]:
            assert "no effect" in kdc.strom(broker, "config", "set", "--broker", "1", f"{name}=RULE:[1:$1]").stderr
