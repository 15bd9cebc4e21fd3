"""A broker with an authorizer, at which admin and alice log in by PLAIN."""

from conformance.lib.broker import connect, expect

AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
USERS = ('org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret" '
         'user_admin="admin-secret" user_alice="alice-secret";')
COMMON = [AUTHORIZER, "super.users=User:admin", "sasl.enabled.mechanisms=PLAIN", "delegation.token.secret.key=key-secret",
          f"listener.name.sasl_plaintext.plain.sasl.jaas.config={USERS}"]
SETTINGS = ["listeners=SASL_PLAINTEXT://127.0.0.1:0", *COMMON]
TOPIC, TOKEN, USER = 2, 6, 7
ALL, WRITE, DESCRIBE, CREATE_TOKENS, DESCRIBE_TOKENS = 2, 4, 8, 13, 14
LITERAL, PREFIXED = 3, 4
DENY, ALLOW = 2, 3
NONE, UNKNOWN_TOPIC, NO_TOPIC_RIGHT, NO_CLUSTER_RIGHT, LOGIN_FAILED, NO_TOKEN_RIGHT = 0, 3, 29, 31, 58, 65


def login(address, user):
    connection = connect(to=address, timeout=60)
    connection.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
    expect(connection.call("SaslAuthenticate", 2, {"AuthBytes": f"\0{user}\0{user}-secret".encode()})["ErrorCode"], NONE)
    return connection


def rule(admin, kind, name, operation, permission=ALLOW, pattern=LITERAL):
    """Creates an ACL for alice."""
    acl = {"ResourceType": kind, "ResourceName": name, "ResourcePatternType": pattern, "Principal": "User:alice",
           "Host": "*", "Operation": operation, "PermissionType": permission}
    expect(admin.call("CreateAcls", 3, {"Creations": [acl]})["Results"][0]["ErrorCode"], NONE)


def opened(broker, stage=lambda plain: plain):
    connection = connect(to=broker.bootstrap, timeout=60)
    connection.socket = stage(connection.socket)
    return connection
