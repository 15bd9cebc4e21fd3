"""Credentials, encryption and odd answers of Amazon's and Google's clouds, with a mock of each on loopback."""

import base64
import hashlib
import os
from typing import Any

from .cloud import ENCRYPTION, Cloud, error

S3, GS = "s3://bucket/strom", "gs://bucket/strom"
# An object of so many MiB is uploaded in parts.
LARGE = 9
NEEDS_MD5 = ("<Error><Code>InvalidRequest</Code><Message>Content-MD5 OR x-amz-checksum- HTTP header is required for "
             "Put Object requests with Object Lock parameters</Message></Error>")


def works(cloud, *words, **variables):
    code, text = cloud.probe(*words, **variables)
    assert code == 0 and not cloud.objects and not cloud.uploads, text


def fails(cloud, cause, *words, **variables):
    code, text = cloud.probe(*words, **variables)
    assert code != 0 and cause in text, text


def test_container():
    """The agent replaces its token and withdraws the keys while the command runs."""
    def withdraw(request):
        if request.command == "GET" and len(cloud.issued) == 1:
            cloud.secrets.clear()
            cloud.workload_token = "the next token"
            cloud.file("token", cloud.workload_token)

    with Cloud(withdraw) as cloud:
        agent = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{cloud.url}/v1/credentials"}
        works(cloud, S3, **agent, AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=cloud.file("token", "the pod's token\n"))
        assert len(cloud.issued) == 2, cloud.issued
        fails(cloud, "401: unknown pod", S3, **agent)
        agent["AWS_CONTAINER_AUTHORIZATION_TOKEN"] = cloud.workload_token
        works(cloud, S3, **agent, AWS_CONFIG_FILE=cloud.file("config", "[default]\nregion = eu-west-1\n"))
        role = "[default]\nrole_arn = arn:role\ncredential_source = EcsContainer\n"
        works(cloud, S3, **agent, AWS_CONFIG_FILE=cloud.file("config", role))
        assert cloud.issued[-2:] == ["/v1/credentials", "/"], cloud.issued
        # A profile that cannot be used is not replaced by another identity.
        fails(cloud, "credential_process", S3, **agent,
              AWS_CONFIG_FILE=cloud.file("config", "[default]\nsso_session = work\n"))


def test_credential_process():
    with Cloud() as cloud:
        keys = cloud.file("the keys", cloud.new_keys())
        config = cloud.file("config", f"""[default]\ncredential_process = cat "{keys}"
[profile role]\nrole_arn = arn:role\nsource_profile = default
[profile broken]\ncredential_process = cat "{keys}"; exit 7\n""")
        works(cloud, S3, AWS_CONFIG_FILE=config)
        works(cloud, S3, "strom.tier.profile=role", AWS_CONFIG_FILE=config, AWS_ENDPOINT_URL_STS=f"{cloud.url}/")
        assert cloud.issued == ["/"], cloud.issued
        fails(cloud, "broken has ended with the exit code 7", S3, AWS_CONFIG_FILE=config, AWS_PROFILE="broken")


def test_signed_host():
    with Cloud() as cloud:
        works(cloud, S3, *cloud.settings(), f"strom.tier.endpoint=http://127.0.0.1:0{cloud.server.server_port}")


def test_kms():
    with Cloud() as cloud:
        for setting, algorithm, key in [("kms.key=alias/a", "aws:kms", "alias/a"), ("encryption=sse-s3", "AES256", None),
                                        ("encryption=dsse-kms", "aws:kms:dsse", None)]:
            cloud.creations.clear()
            works(cloud, S3, *cloud.settings(), f"strom.tier.{setting}", size=LARGE if key else 1)
            found = {(headers[ENCRYPTION], headers[f"{ENCRYPTION}-aws-kms-key-id"]) for headers in cloud.creations}
            assert found == {(algorithm, key)}, found
        cloud.confirms_encryption = False
        fails(cloud, "does not confirm the encryption", S3, *cloud.settings(), "strom.tier.kms.key=alias/a")
        assert not cloud.objects


def test_google_service_account():
    with Cloud() as cloud:
        account = cloud.service_account()
        path = cloud.file("account.json", account)
        works(cloud, GS, "strom.tier.kms.key=projects/p/k", size=LARGE, GOOGLE_APPLICATION_CREDENTIALS=path)
        assert {headers["x-goog-encryption-kms-key-name"] for headers in cloud.creations} == {"projects/p/k"}
        assert cloud.issued == ["/token"], cloud.issued
        setting = f"strom.tier.credentials.location={path}"
        cloud.service_account()
        fails(cloud, "Invalid JWT Signature", GS, setting)
        for change, cause in [({"private_key": "none"}, "private_key"), ({"token_uri": None}, "no token_uri"),
                              ({"type": "authorized_user"}, "type")]:
            cloud.file("account.json", account | change)
            fails(cloud, cause, GS, setting)
        works(cloud, GS, *cloud.settings())


def test_google_workload_identity():
    """The first token is withdrawn while the command runs."""
    def withdraw(request):
        if request.command == "GET" and len(cloud.issued) == 1:
            cloud.tokens.clear()

    with Cloud(withdraw) as cloud:
        works(cloud, GS, f"strom.tier.metadata.endpoint={cloud.url}")
        assert len(cloud.issued) == 2, cloud.issued
        works(cloud, GS, GCE_METADATA_HOST=cloud.url.removeprefix("http://"))
        from_file = cloud.external_account({"file": cloud.file("token", cloud.workload_token)})
        from_server = cloud.external_account({
            "url": f"{cloud.url}/other", "headers": {"Metadata": "True"},
            "format": {"type": "json", "subject_token_field_name": "jwt"}})
        for account in from_file, from_server | {"service_account_impersonation_url": f"{cloud.url}/impersonate"}:
            works(cloud, GS, GOOGLE_APPLICATION_CREDENTIALS=cloud.file("account.json", account))
        assert cloud.issued[3:] == ["/exchange", "/other", "/exchange", "/impersonate"], cloud.issued


def test_false_successes():
    """The end of an upload in parts fails behind the status 200, and the first page of each list is empty."""
    answers = ['<?xml version="1.0" encoding="UTF-8"?>\n  ', "<Error><Code>InternalError</Code></Error>"]

    def interfere(request):
        if request.command == "POST" and "uploadId" in request.query and answers:
            return 200, answers.pop()
        if "list-type" in request.query and "continuation-token" not in request.query:
            request.server.start = request.query.get("start-after", "")
            return 200, ("<ListBucketResult><IsTruncated>true</IsTruncated>"
                         "<NextContinuationToken>a+/=</NextContinuationToken></ListBucketResult>")
        if request.query.get("continuation-token") == "a+/=":
            request.query["start-after"] = request.server.start
        return None

    with Cloud(interfere) as cloud:
        works(cloud, S3, *cloud.settings(), size=LARGE)
        assert not answers


def test_no_libcurl():
    with Cloud() as cloud:
        libraries = os.path.dirname(cloud.file("libcurl.so.4", ""))
        cloud.file("libcurl-gnutls.so.4", "")
        fails(cloud, "libcurl4", S3, *cloud.settings(), LD_LIBRARY_PATH=libraries)


def test_object_lock() -> None:
    """A bucket with a default retention takes objects and parts only with their MD5."""
    def interfere(request: Any) -> tuple[int, str] | None:
        digest = base64.b64encode(hashlib.md5(request.body, usedforsecurity=False).digest()).decode()
        return (400, NEEDS_MD5) if request.command == "PUT" and request.headers["Content-MD5"] != digest else None

    with Cloud(interfere) as cloud:
        works(cloud, S3, *cloud.settings(), size=LARGE)


def test_external_id() -> None:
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


def test_expiry_at_head() -> None:
    """The keys end before a HEAD, whose reply cannot say so."""
    def withdraw(request: Any) -> None:
        if request.command == "HEAD" and len(cloud.issued) == 1:
            cloud.secrets.clear()

    with Cloud(withdraw) as cloud:
        works(cloud, S3, AWS_CONTAINER_CREDENTIALS_FULL_URI=f"{cloud.url}/v1/credentials",
              AWS_CONTAINER_AUTHORIZATION_TOKEN=cloud.workload_token)
        assert len(cloud.issued) == 2, cloud.issued
