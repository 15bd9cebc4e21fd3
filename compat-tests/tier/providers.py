"""What Amazon's documents and its own library ask of a client, beyond the usual case."""

import base64
import hashlib
from typing import Any

from cloud import Cloud, error
from clouds import LARGE, S3, works

NEEDS_MD5 = ("<Error><Code>InvalidRequest</Code><Message>Content-MD5 OR x-amz-checksum- HTTP header is required for "
             "Put Object requests with Object Lock parameters</Message></Error>")


def object_lock(_: object) -> None:
    """A bucket with a default retention takes objects and parts only with their MD5."""
    def interfere(request: Any) -> tuple[int, str] | None:
        digest = base64.b64encode(hashlib.md5(request.body, usedforsecurity=False).digest()).decode()
        return (400, NEEDS_MD5) if request.command == "PUT" and request.headers["Content-MD5"] != digest else None

    with Cloud(interfere) as cloud:
        works(cloud, S3, *cloud.settings(), size=LARGE)


def external_id(_: object) -> None:
    """The role of another account, in a file with indented keys and a quoted name."""
    class OtherAccount(Cloud):
        def role(self, request: Any) -> Any:
            wanted = {"ExternalId": "agreed", "DurationSeconds": "7200"}
            return super().role(request) if wanted.items() <= request.form.items() else error(403, "AccessDenied")

    with OtherAccount() as cloud:
        keys = cloud.new_keys()
        config = f"""[default]
            role_arn = arn:role
            source_profile = my user
            external_id = agreed
            duration_seconds = 7200\n[profile "my user"]
            aws_access_key_id = {keys["AccessKeyId"]}
            aws_secret_access_key = {keys["SecretAccessKey"]}"""
        works(cloud, S3, AWS_CONFIG_FILE=cloud.file("config", config))


def expiry_at_head(_: object) -> None:
    """The keys end before a HEAD, whose reply cannot say so."""
    def withdraw(request: Any) -> None:
        if request.command == "HEAD" and len(cloud.issued) == 1:
            cloud.secrets.clear()

    with Cloud(withdraw) as cloud:
        works(cloud, S3, AWS_CONTAINER_CREDENTIALS_FULL_URI=f"{cloud.url}/v1/credentials",
              AWS_CONTAINER_AUTHORIZATION_TOKEN=cloud.workload_token)
        assert len(cloud.issued) == 2, cloud.issued


PROVIDERS = (object_lock, external_id, expiry_at_head)
