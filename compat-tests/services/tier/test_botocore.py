"""Amazon's own client is the judge: it meets the same mocks as Strom, on loopback, and both must do the same."""

import os

import boto3
import pytest

from .cloud import Cloud, error


@pytest.fixture(params=["botocore", "strom"])
def write(request, monkeypatch):
    """Writes objects to a cloud's bucket with the keys of its agent. Neither client knows another address."""
    def run(cloud):
        variables = {
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{cloud.url}/v1/credentials", "AWS_CONTAINER_AUTHORIZATION_TOKEN": cloud.workload_token,
            "AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL": cloud.url, "AWS_DEFAULT_REGION": "us-east-1", "HOME": cloud.home}
        if request.param == "strom":
            code, text = cloud.probe("s3://bucket/strom", **variables)
            assert code == 0, text
            return
        for name in [name for name in os.environ if name.startswith("AWS_")]:
            monkeypatch.delenv(name)
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        client = boto3.Session().client("s3", endpoint_url=cloud.url)
        for key in "abc":
            client.put_object(Bucket="bucket", Key=key, Body=b"tea")

    return run


def test_expired_keys_are_used_while_the_agent_is_down(write):
    class Outage(Cloud):
        def agent(self, request):
            if len(self.issued) > 1:
                return 503, ""
            return 200, super().agent(request)[1] | {"Expiration": "2020-01-01T00:00:00Z"}

    with Outage() as cloud:
        write(cloud)
        assert len(cloud.creations) > 1


def test_the_bucket_is_asked_for_a_region_that_a_refusal_does_not_name(write):
    def interfere(request):
        is_right = "/af-south-1/s3/" in request.headers["Authorization"]
        if (request.command, request.path) == ("HEAD", "/bucket"):
            return 200 if is_right else 400, "", {"x-amz-bucket-region": "af-south-1"}
        return None if is_right else error(400, "IllegalLocationConstraintException")

    with Cloud(interfere) as cloud:
        write(cloud)
        assert cloud.creations


def test_throttling_with_the_status_400_is_retried(write):
    codes = ["RequestThrottled", "PriorRequestNotComplete"]
    with Cloud(lambda request: error(400, codes.pop()) if codes else None) as cloud:
        write(cloud)
        assert not codes and cloud.creations
