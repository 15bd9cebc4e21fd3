"""Dead letters go back to their topics."""

import json
import subprocess

import pytest
from confluent_kafka import AcknowledgeType, ShareConsumer
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import strom
from lib.records import create, stored, write
from lib.strom import binary

from .calls import fates, origin

SETTINGS = ["strom.api.masked.fields=dlq.cards:value.card,cards:value.card",
            "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1"]


def test_letters_go_back_with_their_bytes(api: Api) -> None:
    at = ("-b", api.broker.bootstrap)
    create(api, "jobs")
    create(api, "dlq.jobs", 1, "errors.deadletterqueue.group.enable=true")
    jobs = [(b"\xff", b'{ "n": 1.10 }', [("a", b"\xfe"), ("a", None)]), (b"k", None, None), (None, b"", None)]
    write(api, "jobs", [dict(zip(("key", "value", "headers"), job)) for job in jobs])
    for group, copies, total in ("copying", "true", 3), ("pointing", "false", 6):
        strom("config", "set", "--group", group, "errors.deadletterqueue.topic.name=dlq.jobs", "share.auto.offset.reset=earliest",
              f"errors.deadletterqueue.copy.record.enable={copies}", *at)
        consumer = ShareConsumer({"bootstrap.servers": at[1], "group.id": group, "share.acknowledgement.mode": "explicit"})
        consumer.subscribe(["jobs"])

        def rejected() -> bool:
            for message in consumer.poll(0.1):
                consumer.acknowledge(message, AcknowledgeType.REJECT)
            return len(api.get("/topics/dlq.jobs/records")["records"]) == total

        until(rejected, "the dead letters", 120)
        consumer.close()
    preview = api.post("/topics/dlq.jobs/redrive/preview")
    assert fates(preview) == [("jobs", 6, None)]
    assert json.loads(strom("topic", "redrive", "dlq.jobs", "--dry-run", "--json", *at)) == preview
    write(api, "dlq.jobs", [{"value": "after the preview", "headers": origin("jobs")}])
    cursor = preview["start"]
    while cursor:
        cursor = api.post("/topics/dlq.jobs/redrive", cursor=cursor, timeoutMs=1)["cursor"]
    assert api.post("/topics/dlq.jobs/redrive", group="pointing")["sentBefore"] == 3
    assert "Left out: 1 record" in strom("topic", "redrive", "dlq.jobs", "--where", "n > 1", *at)
    api.post("/topics/dlq.jobs/redrive", group="pointing", again=True)
    strom("topic", "redrive", "dlq.jobs", "--where", "n > 1", "--again", *at)
    assert [each[2:] for each in stored(api, "jobs")] == jobs * 4 + jobs[:1]
    api.post("/topics/jobs/redrive", cursor=preview["start"], status=400)


def test_forged_letters_lift_no_mask(api: Api) -> None:
    for topic in "dlq.cards", "open":
        create(api, topic)
    create(api, "cards", 1, "max.message.bytes=500")
    places = [origin("open"), origin("_schemas"), origin("cards", 7), [], origin("cards")]
    write(api, "dlq.cards", [{"value": "x" * 600, "headers": origin("cards")}, {"headers": origin("cards", 0, 99)},
                             *({"value": '{"card":4}', "headers": headers} for headers in places)])
    assert fates(api.post("/topics/dlq.cards/redrive", filter="card = 4")) == []
    assert "TOO_LARGE" in fates(api.post("/topics/dlq.cards/redrive/preview", timeoutMs=30_000))[0][2]
    found = fates(api.post("/topics/dlq.cards/redrive", timeoutMs=30_000))
    for (_, _, reason), words in zip(found, ["TOO_LARGE", "is deleted", "lacks a mask", "internal", "not exist", "name no topic"]):
        assert words in reason, found
    assert found[6:] == [("cards", 1, None)] and stored(api, "open") == []
    assert [each[3] for each in stored(api, "cards")] == [b'{"card":4}']
    api.patch("/groups/workers/configs", {"configs": {"errors.deadletterqueue.topic.name": "dlq.jobs"}}, status=403)


def test_a_filter_in_the_body_sends_no_letter(api: Api) -> None:
    for topic in "mails", "dlq.mails":
        create(api, topic)
    write(api, "dlq.mails", [{"value": "x", "headers": origin("mails")}])
    for body in {"filter": "offset = 7"}, {"dryRun": True}, b"group=others":
        api.post("/topics/dlq.mails/redrive", body, status=400)
    assert stored(api, "mails") == []


def test_a_condition_chooses_no_letter_that_it_cannot_read(api: Api) -> None:
    for topic in "dlq.framed", "framed":
        create(api, topic)
    write(api, "dlq.framed", [{"value": b"\0\0\0\0\1\x08mail", "headers": origin("framed")}])
    assert "needs --decode" in strom("topic", "redrive", "dlq.framed", "--where", "kind != 'mail'", "-b", api.broker.bootstrap, code=1)
    assert stored(api, "framed") == []


@pytest.mark.release
def test_what_was_sent_outlasts_the_offsets_of_other_groups(broker_with) -> None:
    api = Api(broker_with([*SERVED, "offsets.retention.minutes=1", "offsets.retention.check.interval.ms=200"]))
    for topic in "dlq.late", "late":
        create(api, topic)
    write(api, "dlq.late", [{"value": "tea", "headers": origin("late")}])
    strom(api.broker, "topic", "redrive", "dlq.late")
    strom(api.broker, "group", "reset", "witness", "--create", "--topic", "late", "--to-earliest", "--execute")
    until(lambda: "witness" not in strom(api.broker, "group", "list"), "a later commit expires", 180, 1)
    assert api.post("/topics/dlq.late/redrive")["sentBefore"] == 1


def test_scattered_letters_are_sent_once_and_a_dry_run_names_its_doubts(api: Api) -> None:
    create(api, "dlq.many")
    create(api, "many", 1, "cleanup.policy=compact")
    write(api, "dlq.many", [{"key": str(n) if n else None, "value": json.dumps({"n": n % 3}), "headers": origin("many")} for n in range(30)])
    assert "INVALID_RECORD" in fates(api.post("/topics/dlq.many/redrive/preview", timeoutMs=30_000))[0][2]
    for where, earlier in ("n = 2", 0), ("n != 1", 10), ("n >= 0", 19), ("n >= 0", 29):
        assert api.post("/topics/dlq.many/redrive", filter=where, timeoutMs=30_000)["sentBefore"] == earlier
    assert sorted(int(each[2]) for each in stored(api, "many")) == list(range(1, 30))
    strom("config", "set", "--topic", "many", "confluent.value.schema.validation=true", "-b", api.broker.bootstrap)
    assert "validates schemas" in api.post("/topics/dlq.many/redrive/preview", again=True)["warnings"][0]


def test_letters_follow_a_rescaling_and_a_dry_run_knows_merged_tables_and_mirrors(api: Api) -> None:
    create(api, "dlq.tables")
    create(api, "grown", 1, "cleanup.policy=compact", "strom.keys.partitioner=murmur2")
    create(api, "merged", 1, "strom.merge=last")
    create(api, "copied", 1, "strom.mirror=true")
    strom(api.broker, "topic", "rescale", "grown", "--partitions", "4", seconds=180)
    topics = ["merged", "copied", *["grown"] * 20]
    write(api, "dlq.tables", [{"key": str(n), "value": "x", "headers": origin(topic)} for n, topic in enumerate(topics)])
    for call in "redrive/preview", "redrive":
        merged, copied, *grown = fates(api.post(f"/topics/dlq.tables/{call}", timeoutMs=30_000))
        assert "merged table" in merged[2] and "POLICY_VIOLATION" in copied[2] and grown == [("grown", 20, None)]


def test_an_interrupted_run_repeats_no_letter_and_a_reused_offset_hides_none(broker_with) -> None:
    def letters(count: int) -> None:
        write(api, "dlq.t", [{"value": "x", "headers": origin("t")}] * count)

    broker = broker_with([*SERVED, *SETTINGS])
    api = Api(broker)
    for topic in "t", "dlq.t":
        create(api, topic)
    letters(300)
    with subprocess.Popen([binary(), "topic", "redrive", "dlq.t", "-b", broker.bootstrap], stdout=subprocess.DEVNULL) as run:
        until(lambda: api.get("/topics/t/records", limit=1)["records"], "the first letter")
        run.terminate()
    strom(broker, "topic", "redrive", "dlq.t")
    assert len(stored(api, "t")) == 300
    broker.end()
    with open(f"{broker.data}/dlq.t-0/{0:020}.log", "r+b") as segment:
        segment.write(b"damaged" * 10)
    strom("log", "truncate", "dlq.t:0", "--data-dir", broker.data)
    broker.start()
    letters(2)
    strom(broker, "topic", "redrive", "dlq.t")
    assert len(stored(api, "t")) == 302
