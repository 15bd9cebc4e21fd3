"""The commands log in at a stand-in for Amazon MSK with IAM, which lets Amazon's own signer judge their tokens."""

import time

import pytest
from lib import commands
from lib.msk import IAM, OAUTH, Iam, Msk

ROLE = "arn:aws:iam::123456789012:role/reader"


@pytest.fixture
def msk(broker, enter, tmp_path):
    proxy = enter(Msk(broker, enter(Iam()), tmp_path))
    yield proxy
    assert not proxy.violations


def run(msk, *words, options="", form=IAM, keys=None, code=0, text="", **variables):
    done = commands.run(msk, *words, "--command-config", msk.properties(options, form), code=code, text=text,
                        env=msk.environment(keys, **variables))
    assert "se/cret" not in done.stdout + done.stderr
    return done.stderr if code else done.stdout


def owner(msk, **how):
    """Whose keys a command logs in with."""
    run(msk, "topic", "list", **how)
    return msk.logins.pop()


def write_profile(msk, name, keys):
    (msk.home / ".aws").mkdir(exist_ok=True)
    (msk.home / ".aws/credentials").write_text(
        f"[{name}]\naws_access_key_id={keys.access_key}\naws_secret_access_key={keys.secret_key}\n")


@pytest.mark.smoke
@pytest.mark.parametrize("form", [IAM, OAUTH], ids=["AWS_MSK_IAM", "OAUTHBEARER"])
def test_the_files_of_amazons_library_work_as_they_are(msk, form):
    access = {"form": form, "keys": msk.iam.new_keys("alice")}
    run(msk, "topic", "create", "orders", "--partitions", "2", **access)
    run(msk, "produce", "orders", text="tea\n", **access)
    assert run(msk, "consume", "orders", "--group", "billing", "--count", "1", **access) == "tea\n"
    assert run(msk, "topic", "list", **access) == "orders\n"
    for words in ("topic describe orders", "group list --lag", "export", "group describe billing", "config describe --topic orders"):
        assert run(msk, *words.split(), **access)
    assert set(msk.logins) == {"alice"}


def test_keys_come_from_where_amazons_library_takes_them(msk):
    alice = msk.iam.new_keys("alice")
    assert owner(msk, AWS_CONTAINER_CREDENTIALS_FULL_URI=f"{msk.iam.url}/pod") == "pod"
    assert owner(msk, AWS_EC2_METADATA_SERVICE_ENDPOINT=msk.iam.url, AWS_EC2_METADATA_DISABLED="false") == "machine"
    (msk.home / "token").write_text("the pod's token")
    assert owner(msk, AWS_WEB_IDENTITY_TOKEN_FILE=str(msk.home / "token"), AWS_ROLE_ARN=ROLE) == ROLE
    write_profile(msk, "work", msk.iam.new_keys("bob"))
    assert owner(msk, AWS_PROFILE="work") == "bob"
    assert owner(msk, options='awsProfileName="work"', keys=alice) == "bob"
    assert owner(msk, options=f'awsProfileName="work" awsRoleArn="{ROLE}"', keys=alice) == "bob"

    role = f'awsRoleArn="{ROLE}" awsRoleSessionName="mover" awsStsRegion="us-west-2" awsRoleExternalId="42"'
    assert owner(msk, options=role, keys=alice) == ROLE
    assert msk.iam.assumed[-1].items() >= {"Caller": "alice", "RoleSessionName": "mover", "ExternalId": "42"}.items()
    own = f'{role} awsRoleAccessKeyId="{alice.access_key}" awsRoleSecretAccessKey="{alice.secret_key}"'
    assert owner(msk, options=own, form=OAUTH) == ROLE


def test_a_failure_says_what_to_do(msk):
    keys = msk.iam.new_keys("alice")
    assert "AWS_EC2_METADATA_SERVICE_ENDPOINT" in run(msk, "topic", "list", code=1)
    assert "AWS_REGION is not set" in run(msk, "topic", "list", keys=keys, AWS_REGION="", code=1)
    assert "no profile work" in run(msk, "topic", "list", options="awsProfileName=work", keys=keys, code=1)
    assert "kafka-cluster:Connect" in run(msk, "topic", "list", keys=keys, AWS_REGION="us-east-1", code=1)
    assert "kafka-cluster:Connect" in run(msk, "topic", "list", keys=keys, AWS_SECRET_ACCESS_KEY="wrong", code=1)
    msk.iam.keys.clear()
    assert "unknown keys" in run(msk, "topic", "list", options=f'awsRoleArn="{ROLE}"', keys=keys, code=1)
    assert not msk.logins


def test_too_many_connects_are_tried_again_after_a_second(msk):
    msk.busy_logins, began = 1, time.monotonic()
    assert owner(msk, keys=msk.iam.new_keys("alice")) == "alice"
    assert time.monotonic() - began >= 1


def test_a_profile_needs_only_the_mechanism(msk):
    environment = msk.environment(msk.iam.new_keys("alice"))
    commands.run(msk, "profile", "create", "msk", "--mechanism", "AWS_MSK_IAM", env=environment, code=0)
    commands.run("profile", "set", "msk", f"ssl.truststore.location={msk.certificates.authority}", env=environment, code=0)
    commands.run("topic", "list", "--profile", "msk", env=environment, code=0)
    assert msk.logins == ["alice"]
