"""The keys that the catalog hands to readers: for a bucket of a real MinIO, for a mock of Google's, and for the data directory."""

import base64
import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import boto3
import pytest
from botocore.exceptions import ClientError
from lib import commands
from lib import provider as providers
from lib.cluster import until
from lib.lake import attached, catalog
from lib.stores import BUCKET, Minio
from lib.strom import Broker
from pyiceberg.exceptions import ForbiddenError

from services.lake.test_catalog import HTTP, NAMESPACES, SASL, SCRAM, ask, fill, strom, values_in
from services.tier.cloud import Cloud

ROLE = "strom.lake.reader.role=arn:aws:iam::123456789012:role/readers"
ASKS = {"X-Iceberg-Access-Delegation": "vended-credentials"}


@pytest.fixture(scope="module")
def minio():
    with Minio() as server:
        yield server


def client_with(config):
    return boto3.client(
        "s3", endpoint_url=config["s3.endpoint"], region_name=config["client.region"], aws_access_key_id=config["s3.access-key-id"],
        aws_secret_access_key=config["s3.secret-access-key"], aws_session_token=config["s3.session-token"])


def answer(broker, path, headers=None, status=200):
    found = ask(broker, path, headers)
    assert found.status == status, found.body
    return json.loads(found.body)


def test_a_reader_needs_no_keys_of_its_own_and_gets_only_those_of_one_table(minio, broker_with):
    masks = ["strom.api.masked.fields=cards:value.number"]
    broker = broker_with([*HTTP, *SCRAM, *minio.settings(), ROLE, *masks, f"strom.lake.reader.endpoint=http://localhost:{minio.port}"])
    strom(broker, "topic", "create", "tiered", "-c", "diskless.enable=true")
    for topic in "orders", "orders-2", "cards":
        fill(broker, topic, "ab")
        strom(broker, "lake", "flush", topic)
    strom(broker, "produce", "tiered", lines="a\n")
    strom(broker, "acl", "add", "--allow", "ann", "--operation", "read", "--topic", "orders", "--topic", "cards")
    tables = catalog(broker, credential="ann:a+b:c")
    table = tables.load_table("live.orders")
    assert values_in(table) == ["a", "b"]
    login = f"CLIENT_ID 'ann', CLIENT_SECRET 'a+b:c', OAUTH2_SERVER_URI 'http://{broker.admin}/iceberg/v1/oauth/tokens'"
    assert attached(broker, login).sql("SELECT count(*) FROM lake.strom.orders").fetchall() == [(2,)]
    for name in "orders-2", "cards":
        with pytest.raises(ForbiddenError):
            tables.load_table(f"strom.{name}")

    token = {"Authorization": tables._session.auth.auth_manager.auth_header()}
    for name in "orders-2", "cards":
        answer(broker, f"{NAMESPACES}/strom/tables/{name}/credentials", token, 403)
    (renewed,) = answer(broker, "/iceberg/" + table.config["client.refresh-credentials-endpoint"], token)["storage-credentials"]
    assert renewed["prefix"] == table.location() and "//localhost:" in renewed["config"]["s3.endpoint"]
    assert 3000 < int(renewed["config"]["s3.session-token-expires-at-ms"]) / 1000 - time.time() <= 3600

    reader, folder = client_with(renewed["config"]), table.location().removeprefix(f"s3://{BUCKET}/") + "/"
    every = [each["Key"] for each in minio.client().list_objects_v2(Bucket=BUCKET)["Contents"]]
    own = [each["Key"] for each in reader.list_objects_v2(Bucket=BUCKET, Prefix=folder)["Contents"]]
    others = set(every) - set(own)
    assert any("/wal/" in key for key in others) and any("orders-2" in key for key in others)
    rows = next(key for key in own if key.endswith(".parquet"))
    assert reader.get_object(Bucket=BUCKET, Key=rows)["Body"].read().startswith(b"PAR1")
    for attempt in [*(lambda key=key: reader.get_object(Bucket=BUCKET, Key=key) for key in others),
                    lambda: reader.list_objects_v2(Bucket=BUCKET), lambda: reader.list_objects_v2(Bucket=BUCKET, Prefix=folder[:-1]),
                    lambda: reader.put_object(Bucket=BUCKET, Key=rows, Body=b""), lambda: reader.delete_object(Bucket=BUCKET, Key=rows)]:
        with pytest.raises(ClientError, match="AccessDenied"):
            attempt()


def test_without_a_role_there_are_no_keys_and_a_token_service_that_fails_is_named(minio, broker_with):
    plain = broker_with([*HTTP, *minio.settings()])
    fill(plain, "t", "a")
    assert answer(plain, f"{NAMESPACES}/live/tables/t", ASKS)["config"] == {}
    failing = broker_with([*HTTP, *minio.settings(), ROLE, f"strom.lake.reader.sts.endpoint=http://{plain.admin}"])
    fill(failing, "t", "a")
    assert "no keys for the role" in answer(failing, f"{NAMESPACES}/live/tables/t", status=503)["error"]["message"]
    assert "no keys for the readers" in commands.run(failing, "cluster", "status", "--check", code=1).stdout


class TokenService(ThreadingHTTPServer):
    """Throttles the first call, and keeps those for bob waiting until `release` is set."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            form = self.rfile.read(int(self.headers["Content-Length"]))
            self.server.calls.append(is_bobs := b"strom-bob" in form)
            is_first = len(self.server.calls) == 1
            if is_bobs:
                self.server.release.wait(60)
            self.send_response(400 if is_first else 200)
            self.end_headers()
            self.wfile.write(b"<R><Code>Throttling</Code></R>" if is_first else b"<R><AccessKeyId>a</AccessKeyId><SecretAccessKey>b</SecretAccessKey></R>")

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.calls, self.release = [], threading.Event()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def test_a_passing_error_of_the_token_service_is_retried_and_one_user_holds_up_no_other(minio, broker_with, enter):
    service = enter(TokenService())
    broker = broker_with([*HTTP, *SCRAM, *minio.settings(), ROLE, f"strom.lake.reader.sts.endpoint=http://127.0.0.1:{service.server_port}"])
    strom(broker, "user", "add", "bob", "--mechanism", "SCRAM-SHA-512", lines="secret\n")
    strom(broker, "acl", "add", "--allow", "ann", "--allow", "bob", "--operation", "read", "--topic", "*")
    for topic in "abcde":
        fill(broker, topic, "a")
        strom(broker, "lake", "flush", topic)

    def load(login, topic):
        headers = {"Authorization": "Basic " + base64.b64encode(login.encode()).decode()}
        return answer(broker, f"{NAMESPACES}/strom/tables/{topic}", headers)["config"]["s3.access-key-id"]

    assert load("ann:a+b:c", "a") == "a" and len(service.calls) == 2
    with ThreadPoolExecutor(10) as pool:
        waiting = [pool.submit(load, "bob:secret", topic) for topic in "abcde" * 2]
        until(lambda: sum(service.calls) >= 2, "bob's calls")
        assert load("ann:a+b:c", "b") == "a" and sum(service.calls) == 2
        service.release.set()
        assert [each.result() for each in waiting] == ["a"] * 10 and sum(service.calls) == 5


def test_java_libraries_that_cannot_renew_keys_are_not_told_to(minio, broker_with):
    for settings in [], [*minio.settings(), ROLE]:
        broker = broker_with([*HTTP, *settings])
        fill(broker, "t", "a")
        for version, renews in ("1.7.1", False), ("1.8.1", False), ("1.9.2", True), ("1.10.0", True):
            config = answer(broker, f"{NAMESPACES}/live/tables/t", ASKS | {"X-Client-Version": f"Apache Iceberg {version} (commit 0)"})["config"]
            assert "s3.access-key-id" in config and ("client.refresh-credentials-endpoint" in config) == renews


@pytest.mark.parametrize("settings, complaint", [
    ([ROLE], "needs a bucket"), (["strom.lake.store=s3://bucket", "strom.lake.reader.role=readers"], "arn:aws:iam"),
    (["strom.lake.store=gs://bucket", "strom.lake.reader.role=roles/storage.objectAdmin"], "objectViewer")])
def test_a_role_that_does_not_fit_the_store_stops_the_start(settings, complaint):
    with pytest.raises(Exception, match=complaint), Broker(settings):
        pass


def test_readers_get_the_region_of_the_bucket_and_the_token_service_keeps_its_own(broker_with, enter):
    class Elsewhere(Cloud):
        def answer(self, request):
            if ("/us-east-2/sts/" if request.path == "/" else "/eu-west-1/s3/") in request.headers["Authorization"]:
                return super().answer(request)
            return 301, "", {"x-amz-bucket-region": "eu-west-1"}

        def role(self, request):
            return 200, "<R><AccessKeyId>a</AccessKeyId><SecretAccessKey>b</SecretAccessKey></R>"

    cloud = enter(Elsewhere())
    broker = broker_with([*HTTP, "strom.lake.store=s3://bucket/lake", f"strom.tier.endpoint={cloud.url}", "strom.tier.region=us-east-2",
                          *cloud.settings(), ROLE, f"strom.lake.reader.sts.endpoint={cloud.url}"])
    fill(broker, "t", "a")
    config = answer(broker, f"{NAMESPACES}/live/tables/t", ASKS)["config"]
    assert config["client.region"] == config["s3.region"] == "eu-west-1"


def test_googles_token_is_downscoped_to_the_folder_of_the_table(broker_with, enter):
    cloud = enter(Cloud())
    broker = broker_with([
        *HTTP, "strom.lake.store=gs://bucket/tables", f"strom.tier.endpoint={cloud.url}", f"strom.lake.reader.sts.endpoint={cloud.url}",
        f"strom.tier.credentials.location={cloud.file('account.json', cloud.service_account())}",
        "strom.lake.reader.role=roles/storage.objectViewer"])
    fill(broker, "t", "a")
    loaded = answer(broker, f"{NAMESPACES}/live/tables/t")
    config, folder = loaded["config"], loaded["metadata"]["location"].removeprefix("gs://bucket/") + "/"
    assert config["gcs.oauth2.token"].startswith("downscoped.") and 3000 < int(config["gcs.oauth2.token-expires-at"]) / 1000 - time.time() < 3600
    assert answer(broker, "/iceberg/" + config["gcs.oauth2.refresh-credentials-endpoint"])["storage-credentials"] == loaded["storage-credentials"]
    assert cloud.boundaries == [{"accessBoundary": {"accessBoundaryRules": [{
        "availableResource": "//storage.googleapis.com/projects/_/buckets/bucket", "availablePermissions": ["inRole:roles/storage.objectViewer"],
        "availabilityCondition": {"expression": f"resource.name.startsWith('projects/_/buckets/bucket/objects/{folder}') || "
                                                f"api.getAttribute('storage.googleapis.com/objectListPrefix', '').startsWith('{folder}')"}}]}}]


def test_keys_to_the_data_directory_are_renewed_and_can_end_with_the_token(broker_with, enter):
    provider = enter(providers.Provider())
    logins = [*SASL, "sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER", "strom.add.scram=SCRAM-SHA-512=[name=root,password=root-secret]"]
    broker = broker_with([*HTTP, *logins, *providers.settings(provider), "strom.lake.reader.keys.outlast.token=false",
                          "sasl.oauthbearer.clock.skew.seconds=0"])
    fill(broker, "t", "a")
    loaded = answer(broker, f"{NAMESPACES}/live/tables/t", ASKS | {"Authorization": f"Bearer {provider.token()}"})
    bucket, key = loaded["metadata-location"].removeprefix("s3://").split("/", 1)

    def reads(config):
        try:
            return bool(client_with(config).get_object(Bucket=bucket, Key=key)["Body"].read())
        except ClientError as error:
            assert "ExpiredToken" in str(error)
            return False

    short = {"Authorization": f"Bearer {provider.token(exp=int(time.time()) + 5)}"}
    (renewed,) = answer(broker, "/iceberg/" + loaded["config"]["client.refresh-credentials-endpoint"], short)["storage-credentials"]
    until(lambda: not reads(renewed["config"]), "the keys end with the token")
    assert reads(loaded["config"])


def test_two_tokens_of_a_user_with_other_groups_keep_their_keys(broker_with, enter):
    provider = enter(providers.Provider())
    broker = broker_with([*HTTP, *SCRAM, "sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER", *providers.settings(provider),
                          "strom.sasl.oauthbearer.groups.claim.name=groups"])
    for name in "ab":
        fill(broker, name, name)
        strom(broker, "acl", "add", "--allow", f"Group:{name}", "--operation", "read", "--topic", name)
    tables = [catalog(broker, token=provider.token(groups=[name])).load_table(f"live.{name}") for name in "ab"]
    assert [values_in(table) for table in tables] == [["a"], ["b"]]
