"""The logins and the ranges of `strom.read`."""

import traceback
from datetime import UTC, datetime, timedelta, timezone

import pytest
import strom
from lib.certificates import Certificates
from lib.commands import run
from lib.rows import Topic, read, tuples
from lib.strom import Broker

PASSWORD = "p@ss: \\w/ö#rd"
NOON = datetime.now(UTC).replace(microsecond=0)


def test_a_range_of_offsets_or_of_times_is_read(api):
    topic = Topic(api, "ranged", {"n": "long"}, partitions=2)
    # The times go back and forth.
    topic.write({"n": n, "partition": n % 2, "timestamp": int(NOON.timestamp() + n * 7 % 10) * 1000} for n in range(10))

    def found(**options):
        return sorted(n for (n,) in tuples(read(api, "ranged", "n", **options)))

    assert found(start=1, end=3) == [2, 3, 4, 5]
    assert found(start={0: 4}, end={1: 1}) == [1, 8]
    assert found(start=3, end=3) == found(start=99) == []
    later = NOON.astimezone(timezone(timedelta(hours=2))) + timedelta(seconds=3)
    assert found(start=later, end=later + timedelta(seconds=3)) == [2, 5, 9]
    assert found(start=later, end=later + timedelta(seconds=3), filter="n = 2 or n = 0") == [2]
    with pytest.raises(ValueError, match="partitions 0 to 1"):
        found(start={"0": 3})
    api.post("/topics/ranged/delete-records", {"before": "offset", "value": 2})
    with pytest.raises(strom.ApiError, match="no longer has offset 1"):
        found(start=1)


def test_a_compacted_topic_has_the_rows_that_were_current_at_the_end(api):
    Topic(api, "past", {"id": "long", "n": "long"}, "cleanup.policy=compact", key=["id"]).write({"id": n % 2, "n": n} for n in range(6))
    assert tuples(read(api, "past", "n", end=3)) == [(1,), (2,)]


def test_a_login_comes_from_arguments_the_url_or_a_profile_and_no_error_repeats_it(tmp_path, monkeypatch):
    certificates = Certificates(str(tmp_path))
    quoted = PASSWORD.replace("\\", "\\\\")
    module = "org.apache.kafka.common.security.plain.PlainLoginModule required"
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    with Broker(["listeners=PLAINTEXT://localhost:0,SASL_SSL://localhost:0", f"ssl.keystore.location={certificates.broker()}", "sasl.enabled.mechanisms=PLAIN",
                 f'listener.name.sasl_ssl.plain.sasl.jaas.config={module} user_ann="{quoted}";', "strom.admin.listener=HTTPS://localhost:0",
                 "strom.admin.services=all"]) as broker:
        run(broker, "topic", "create", "guarded", code=0)
        url = f"https://{broker.admin}"
        shared = ["-b", "localhost:1", "security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", f"ssl.ca.location={certificates.authority}"]
        run("profile", "create", "c", *shared, "sasl.username=ann", f"sasl.password={PASSWORD}", f"schema.registry.url={url}", code=0)
        run("profile", "create", "java", *shared, f'sasl.jaas.config={module} username="ann" password="{quoted}";', code=0)
        assert strom.read(topic="guarded", profile="c").num_rows == strom.read(url, "guarded", profile="java").num_rows == 0
        monkeypatch.setenv("SSL_CERT_FILE", certificates.authority)
        assert strom.read(url, "guarded", user="ann", password=PASSWORD).num_rows == 0
        assert strom.read(f"https://ann:{PASSWORD}@{broker.admin}", "guarded").num_rows == 0
        for words, address, options in [
            ("does not answer", f"ann:{PASSWORD}@127.0.0.1:1", {}), ("line break", url, {"headers": {"Authorization": f"Bearer {PASSWORD}\n"}}),
            ("missing or wrong", url, {"user": "ann", "password": PASSWORD + "!", "profile": "c"}), ("no profile", url, {"profile": "missing"}),
        ]:
            with pytest.raises((strom.ApiError, ValueError), match=words) as caught:
                strom.read(address, "guarded", **options)
            assert PASSWORD[:5] not in "".join(traceback.format_exception(caught.value))
