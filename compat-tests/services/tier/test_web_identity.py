"""A real MinIO gives keys for the tokens of the test's own issuer, as Amazon does for those of Kubernetes."""

import base64
import hashlib
import os
import threading
import time
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.exceptions import ClientError
from lib import commands
from lib.cluster import until
from lib.provider import AUDIENCE, DISCOVERY, Key, Provider
from lib.stores import BUCKET, Minio

from .records import COLD_TOPIC, SETTINGS, read, strom, upload

# MinIO names the role of an issuer after the client's id.
ROLE = "arn:minio:iam:::role/" + base64.urlsafe_b64encode(hashlib.sha1(AUDIENCE.encode()).digest()).decode().rstrip("=")


@pytest.fixture(scope="module")
def provider():
    with Provider() as server:
        yield server


@pytest.fixture(scope="module")
def minio(provider):
    settings = f"CONFIG_URL={provider.url}{DISCOVERY}", f"CLIENT_ID={AUDIENCE}", "ROLE_POLICY=readwrite"
    with Minio(*(f"MINIO_IDENTITY_OPENID_{line}" for line in settings)) as server:
        yield server


@pytest.fixture
def give(minio, tmp_path, monkeypatch):
    """`give(token)` replaces the token of the test's processes. They have no other keys, and know only MinIO's address."""
    def replace(token: str) -> None:
        (tmp_path / "next").write_text(token + "\n")
        (tmp_path / "next").replace(tmp_path / "token")

    for name in [name for name in os.environ if name.startswith("AWS_")]:
        monkeypatch.delenv(name)
    variables = {"HOME": tmp_path, "AWS_WEB_IDENTITY_TOKEN_FILE": tmp_path / "token", "AWS_ROLE_ARN": ROLE, "AWS_ENDPOINT_URL_STS": minio.url}
    # This is for Amazon's client; Strom asks no metadata service unless a setting names it.
    variables["AWS_EC2_METADATA_DISABLED"] = "true"
    for name, value in variables.items():
        monkeypatch.setenv(name, str(value))
    return replace


def probe(minio: Minio, *settings: str, code: int = 0, **variables: str) -> str:
    words = (f"--override={line}" for line in (f"strom.tier.endpoint={minio.url}", *settings))
    done = commands.run("tier", "test", f"s3://{BUCKET}/probe", "--size", "1", *words, code=code, environment=variables)
    return done.stdout + done.stderr


def test_variables_and_a_profile_give_keys(give, provider, minio, tmp_path):
    give(provider.token())
    probe(minio)
    Path(tmp_path, "config").write_text(f"[profile pod]\nrole_arn = {ROLE}\nweb_identity_token_file = {tmp_path}/token\n")
    probe(minio, "strom.tier.profile=pod", AWS_CONFIG_FILE=f"{tmp_path}/config", AWS_ROLE_ARN="arn:minio:iam:::role/other")


def test_a_refusal_has_minios_reason_and_not_the_token(give, provider, minio, tmp_path):
    for token, role, reason in [
        (provider.token(exp=int(time.time()) - 60), ROLE, "expired"), (provider.token(aud="other"), ROLE, "Client ID"),
        (provider.token(key=Key(tmp_path, "first")), ROLE, "verification"), (provider.token(), "arn:minio:iam:::role/other", "not defined"),
    ]:
        give(token)
        printed = probe(minio, code=1, AWS_ROLE_ARN=role)
        assert f"no keys for the role {role}" in printed and reason in printed and token not in printed, printed


def test_a_broker_goes_on_when_its_first_keys_have_ended(give, provider, minio, broker_with):
    """The token is replaced all the time, as by a kubelet, and MinIO's keys end with their token."""
    def token() -> str:
        return provider.token(exp=int(time.time()) + 10)

    def rotate() -> None:
        while not ends.wait(1):
            give(token())

    def is_refused(client: Any) -> bool:
        try:
            return not client.list_buckets()
        except ClientError:
            return True

    give(token())
    ends, rotation = threading.Event(), threading.Thread(target=rotate)
    rotation.start()
    try:
        broker = broker_with([f"strom.tier=s3://{BUCKET}/broker", f"strom.tier.endpoint={minio.url}", *SETTINGS])
        strom(broker, "topic", "create", "t", *COLD_TOPIC)
        upload(broker, 10)
        # These keys outlast all that the broker has had so far.
        place = {"endpoint_url": minio.url, "region_name": "us-east-1"}
        service = boto3.client("sts", **place, aws_access_key_id="none", aws_secret_access_key="none")
        keys = service.assume_role_with_web_identity(RoleArn=ROLE, RoleSessionName="test", WebIdentityToken=token())["Credentials"]
        client = boto3.client("s3", **place, aws_access_key_id=keys["AccessKeyId"], aws_secret_access_key=keys["SecretAccessKey"],
                              aws_session_token=keys["SessionToken"])
        assert not is_refused(client)
        until(lambda: is_refused(client), "the keys end", 60, pause=0.5)
        upload(broker, 10)
        read(broker, 20)
    finally:
        ends.set()
        rotation.join()
