"""Credentials, encryption and odd answers of Amazon's and Google's clouds, with a mock of each on loopback."""

import os

from cloud import ENCRYPTION, Cloud

S3, GS = "s3://bucket/strom", "gs://bucket/strom"
# An object of so many MiB is uploaded in parts.
LARGE = 9


def works(cloud, *words, **variables):
    code, text = cloud.probe(*words, **variables)
    assert code == 0 and not cloud.objects and not cloud.uploads, text


def fails(cloud, cause, *words, **variables):
    code, text = cloud.probe(*words, **variables)
    assert code != 0 and cause in text, text


def container(_):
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


def credential_process(_):
    with Cloud() as cloud:
        keys = cloud.file("the keys", cloud.new_keys())
        config = cloud.file("config", f"""[default]\ncredential_process = cat "{keys}"
[profile role]\nrole_arn = arn:role\nsource_profile = default
[profile broken]\ncredential_process = cat "{keys}"; exit 7\n""")
        works(cloud, S3, AWS_CONFIG_FILE=config)
        works(cloud, S3, "strom.tier.profile=role", AWS_CONFIG_FILE=config, AWS_ENDPOINT_URL_STS=f"{cloud.url}/")
        assert cloud.issued == ["/"], cloud.issued
        fails(cloud, "broken has ended with the exit code 7", S3, AWS_CONFIG_FILE=config, AWS_PROFILE="broken")


def signed_host(_):
    with Cloud() as cloud:
        works(cloud, S3, *cloud.settings(), f"strom.tier.endpoint=http://127.0.0.1:0{cloud.server.server_port}")


def kms(_):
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


def google_service_account(_):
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


def google_workload_identity(_):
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


def false_successes(_):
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


def no_libcurl(_):
    with Cloud() as cloud:
        libraries = os.path.dirname(cloud.file("libcurl.so.4", ""))
        cloud.file("libcurl-gnutls.so.4", "")
        fails(cloud, "libcurl4", S3, *cloud.settings(), LD_LIBRARY_PATH=libraries)


CLOUDS = (container, credential_process, signed_host, kms, google_service_account, google_workload_identity,
          false_successes, no_libcurl)
