"""The topics, users and permissions with which a test's broker begins."""

from __future__ import annotations

import secrets
from typing import Dict, List, Mapping, Optional, Sequence, Union

from strom._commands import Commands

Setting = Union[str, int, float, bool, Sequence[str]]
#: Names, or for each name its number of partitions or its settings.
Topics = Union[Sequence[str], Mapping[str, Union[int, Mapping[str, Setting]]]]

#: The user as which brokers log in to each other, and this package to them. A test never needs it.
NODE_USER = "strom-nodes"
_NODE_PASSWORD = secrets.token_hex()
_LOGIN = f'org.apache.kafka.common.security.scram.ScramLoginModule required username="{NODE_USER}" password="{_NODE_PASSWORD}";'


def as_text(value: Setting) -> str:
    """The value as in a properties file."""
    if isinstance(value, bool):
        return str(value).lower()
    return str(value) if isinstance(value, (str, int, float)) else ",".join(value)


def acl_options(acl: str) -> List[str]:
    """The options of `strom acl` for a user, an operation and resources: "ann consumer topic=orders group=billing"."""
    words: List[str] = acl.split() if isinstance(acl, str) else []
    if len(words) < 3:
        raise ValueError(f'a permission names a user, an operation and a resource, as in "ann write topic=orders", and not {acl!r}')
    user, operation, *resources = words
    role: str = f"--{operation}" if operation in ("producer", "consumer") else f"--operation={operation}"
    return [f"--allow={user}", role, *(f"--{resource}" for resource in resources)]


def _quoted(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n").replace("\r", "\\r") + '"'


class Contents:
    def __init__(self, topics: Topics, users: Mapping[str, str], acls: Optional[Sequence[str]]) -> None:
        self._topics = dict(topics) if isinstance(topics, Mapping) else {name: {} for name in ([topics] if isinstance(topics, str) else topics)}
        if not isinstance(users, Mapping):
            raise TypeError('users takes the passwords by name: users={"ann": "secret"}')
        self._users = dict(users)
        if acls is not None and not users:
            raise TypeError('acls= needs users=, as in users={"ann": "secret"}, acls=["ann producer topic=orders"]')
        self._acls: Optional[List[List[str]]] = None if acls is None else [acl_options(acl) for acl in ([acls] if isinstance(acls, str) else acls)]

    @property
    def login(self) -> Dict[str, str]:
        """The options with which `strom.read` logs in as the first user."""
        return next(({"user": name, "password": password} for name, password in self._users.items()), {})

    def with_logins(self, settings: Dict[str, str], port: int) -> Dict[str, str]:
        """The settings of a broker that requires a login, if there are users."""
        if not self._users:
            return settings
        if "listeners" in settings:
            raise TypeError("users= makes its own listener. With listeners=, name the users in strom_add_scram=, and create topics yourself.")
        if self._acls is not None:
            settings = {"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", **settings}
        super_users = ";".join(filter(None, [f"User:{NODE_USER}", settings.get("super.users")]))
        mechanisms: List[str] = [name.strip() for name in settings.get("sasl.enabled.mechanisms", "SCRAM-SHA-256,PLAIN").split(",")]
        plain: str = " ".join(f"{_quoted(f'user_{name}')}={_quoted(password)}" for name, password in self._users.items())
        return {
            **({"listener.name.sasl_plaintext.plain.sasl.jaas.config": f"org.apache.kafka.common.security.plain.PlainLoginModule required {plain};"}
               if "PLAIN" in mechanisms else {}),
            **settings, "listeners": f"SASL_PLAINTEXT://127.0.0.1:{port}",
            "sasl.enabled.mechanisms": ",".join(dict.fromkeys(["SCRAM-SHA-512", *mechanisms])),
            "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config": _LOGIN,
            "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
            **({"super.users": super_users} if settings.get("authorizer.class.name") else {}),
        }

    @property
    def node_login(self) -> List[str]:
        """The properties with which this package's commands log in."""
        return ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-512", f"sasl.jaas.config={_LOGIN}"] if self._users else []

    def create(self, commands: Commands) -> None:
        for name, password in self._users.items():
            commands.run(["user", "add", "--password-file", "-"], name, text=password)
        for name, wish in self._topics.items():
            settings = {key.replace("_", "."): as_text(value) for key, value in ({"partitions": wish} if isinstance(wish, int) else wish).items()}
            options = [f"--{key}={value}" if key in ("partitions", "replicas") else f"--config={key}={value}" for key, value in settings.items()]
            commands.run(["topic", "create", *options], name)
        for acl in self._acls or []:
            commands.run(["acl", "add", *acl])
