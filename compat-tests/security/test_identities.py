"""Who a client is: salts do not show which users exist, and names are their bytes."""

from conformance.lib.broker import connect, expect
from lib.commands import strom
from lib.strom import Broker
from security.plain import ALL, ALLOW, LITERAL, LOGIN_FAILED, NONE, NO_TOPIC_RIGHT, SETTINGS, TOPIC, login
from security.scram import add, attempt, challenge, scram

SCRAM = [*SETTINGS, "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256"]
KELVIN = "\N{KELVIN SIGN}"


def test_salts_do_not_show_which_users_exist():
    """SE10. Two clusters with the same id have different salts, which outlast a restart."""
    def salts(broker):
        for user, extension in ("nobody", ""), ("nobody", ",tokenauth=true"), ("other", ""), ("node", ""):
            with connect(to=broker.bootstrap, timeout=60) as connection:
                yield challenge(connection, user, extension).split(",")[1]

    own = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="node-secret";'
    settings = [SETTINGS[0], f"listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config={own}"]
    one, other = Broker(settings), Broker(settings)
    for broker in (one, other):
        strom("kafka-storage", "format", "-t", "AAAAAAAAQACAAAAAAAAAAQ", "--data-dir", broker.data)
    with one, other:
        before = list(salts(one))
        assert one.cluster == other.cluster and len({*before, *salts(other)}) == 8
        assert list(salts(one.restart())) == before


def test_a_proof_needs_the_nonce_of_the_broker():
    """SE10, CVE-2024-56128."""
    with Broker(SCRAM) as broker, login(broker.bootstrap, "admin") as admin:
        add(broker, admin, "bob")
        expect(attempt(broker, "bob", nonce="r=nonce"), LOGIN_FAILED)


def test_a_password_is_for_one_name():
    """CVE-2017-12610."""
    users = SETTINGS[-1].replace(";", ' user_Kim="Kim-secret";')
    with Broker([*SCRAM, users]) as broker, login(broker.bootstrap, "admin") as admin, login(broker.bootstrap, "Kim"):
        add(broker, admin, "Kim")
        expect(attempt(broker, f"{KELVIN}im", password_of="Kim"), LOGIN_FAILED)
        for token in (f"\0{KELVIN}im\0Kim-secret", "admin\0Kim\0Kim-secret"):
            with connect(to=broker.bootstrap, timeout=60) as connection:
                connection.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
                expect(connection.call("SaslAuthenticate", 2, {"AuthBytes": token.encode()})["ErrorCode"], LOGIN_FAILED)


def test_another_spelling_is_another_user():
    codes = {"Kim": NONE, f"{KELVIN}im": NO_TOPIC_RIGHT, "Ren\u00e9": NONE, "Rene\u0301": NO_TOPIC_RIGHT}
    with Broker([*SCRAM, "super.users=User:admin;User:Kim"]) as broker, login(broker.bootstrap, "admin") as admin:
        acl = {"ResourceType": TOPIC, "ResourceName": admin.create_topic(name="t"), "ResourcePatternType": LITERAL,
               "Principal": "User:Ren\u00e9", "Host": "*", "Operation": ALL, "PermissionType": ALLOW}
        admin.call("CreateAcls", 3, {"Creations": [acl]})
        add(broker, admin, *codes)
        for user, code in codes.items():
            with connect(to=broker.bootstrap, timeout=60) as connection:
                expect(scram(connection, user), NONE, ascii(user))
                expect(connection.produce("t", [b"x"])["ErrorCode"], code, ascii(user))
