"""`strom mirror reuse`: the old primary becomes the standby after a failover."""

import json
import pathlib
import shlex
import signal
from contextlib import closing

import pytest
from confluent_kafka import Consumer, TopicPartition
from lib.api import Api
from lib.commands import run, strom
from lib.keyed import send
from lib.members import share_member
from lib.mirror.steps import copy
from lib.mirror.switching import killed_after, switch
from lib.prepared import begin
from lib.records import create, register, served


def fail_over(old, new):
    old.end(signal.SIGKILL)
    strom(new, "mirror", "finish", "--from", old.bootstrap, "--force")
    old.start()


def reuse(old, new, directory, *options, code=0):
    return json.loads(run(old, "mirror", "reuse", "--from", new.bootstrap, "--export", str(directory), "--json", *options, code=code).stdout)


def exported(report):
    return {each["topic"]: [json.loads(line)["value"] for line in pathlib.Path(each["file"]).read_text().splitlines()] if each["file"] else []
            for each in report["differing"]}


@pytest.mark.smoke
def test_lost_records_are_exported_before_anything_is_deleted(source, target, tmp_path):
    for topic in "same", "longer":
        strom(source, "produce", topic, text="1\n2\n")
    strom(source, "group", "reset", "--create", "reader", "--topic", "same", "--to-offset", "1", "--execute")
    copy(source, target)
    strom(source, "group", "reset", "reader", "--topic", "same", "--to-latest", "--execute")
    for topic in "longer", "late":
        strom(source, "produce", topic, text="lost\n")
    assert "knows of no failover" in strom(source, "mirror", "reuse", "--from", target.bootstrap, code=1)
    fail_over(source, target)
    for topic in "same", "longer":
        strom(target, "produce", topic, text="new\n")
    planned = reuse(source, target, tmp_path, "--dry-run", "--delete-differing")
    assert [each["records"] for each in planned["differing"]] == [1, 1] and not list(tmp_path.iterdir())
    strom(source, "produce", "longer", text="stray\n")
    report = reuse(source, target, tmp_path, code=1)
    assert (report["copies"], exported(report)) == (["same"], {"late": ["lost"], "longer": ["lost", "stray"]})
    assert "has taken over" in strom(source, "produce", "longer", text="x\n", code=1)
    assert strom(source, "consume", "longer").split() == ["1", "2", "lost", "stray"]
    assert exported(reuse(source, target, tmp_path, "--delete-differing")) == exported(report)
    with closing(Consumer({"bootstrap.servers": source.bootstrap, "group.id": "reader"})) as consumer:
        assert consumer.committed([TopicPartition("same", 0)], 30)[0].offset == 1
    strom(target, "produce", "longer", "--json", text=pathlib.Path(report["differing"][1]["file"]).read_text())
    copy(target, source)
    switch(target, source)
    assert [strom(source, "consume", topic).split() for topic in ("same", "longer")] == [["1", "2", "new"], ["1", "2", "new", "lost", "stray"]]


def test_the_export_has_what_was_committed_and_the_failover_has_aborted(api, target, tmp_path):
    source = api.broker
    torn, _ = begin(api, "torn", "t")
    whole, _ = begin(api, "whole", "t")
    whole.commit_transaction(30)
    strom(source, "produce", "t", text="copied\n")
    aborted, _ = begin(api, "aborted", "t")
    copy(source, target)
    torn.produce("t", "torn again")
    torn.commit_transaction(30)
    aborted.abort_transaction(30)
    _open, _ = begin(api, "open", "t")
    fail_over(source, target)
    assert exported(reuse(source, target, tmp_path, code=1)) == {"t": ["torn", "torn again"]}
    assert strom(target, "consume", "t", "--isolation-level", "read_committed").split() == ["whole", "copied"]


def test_what_cannot_be_proved_counts_as_a_difference(source, target, tmp_path):
    for topic in "trimmed", "recreated":
        strom(source, "produce", topic, text="1\n")
    copy(source, target)
    strom(source, "topic", "delete", "recreated")
    strom(source, "produce", "recreated", text="other\n")
    fail_over(source, target)
    strom(target, "topic", "delete-records", "trimmed", "--before", "end")
    strom(target, "topic", "create", "kept")
    # A reuse in the wrong direction would close the cluster that clients use.
    assert "knows of no failover" in strom(target, "mirror", "reuse", "--from", source.bootstrap, code=1)
    killed_after("replace", target, source, verb="reuse")
    assert exported(reuse(source, target, tmp_path, "--delete-differing")) == {"recreated": ["other"], "trimmed": []}


def test_what_the_failover_has_saved_from_a_deletion_is_copied_back(api, target, tmp_path):
    source = api.broker
    strom(source, "produce", "t", text="1\n2\n")
    for table in "sales", "agreed":
        strom(source, "table", "load", table, "-", text="n\n1\n2\n")
    strom(source, "table", "delete", "agreed", "--where", "n = 1")
    copy(source, target)
    strom(source, "topic", "delete-records", "t", "--before", "end")
    strom(source, "table", "delete", "sales", "--where", "n = 1")
    fail_over(source, target)
    assert exported(reuse(source, target, tmp_path, "--delete-differing")) == {"sales": [], "t": []}
    switch(target, source)
    assert strom(source, "consume", "t") == "1\n2\n"


def test_a_topic_that_is_left_out_stays_so(source, target, tmp_path):
    for topic in "same", "longer", "deleted":
        strom(source, "produce", topic, text="1\n")
    copy(source, target)
    strom(source, "topic", "delete", "deleted")
    copy(source, target)
    strom(source, "produce", "longer", text="lost\n")
    fail_over(source, target)
    words = source, "mirror", "reuse", "--from", target.bootstrap, "--export", str(tmp_path)
    assert "strom topic delete deleted" in strom(*words, code=1)
    strom(target, "topic", "delete", "deleted")
    strom(*shlex.split(strom(*words, "--exclude", "longer").partition("mirror: strom")[2]), "--until-caught-up")
    assert "without topic longer" in strom(*words, "--delete-differing", code=1)


def test_only_the_cluster_that_has_taken_over_last_is_the_primary(source, target, tmp_path):
    strom(source, "produce", "t", text="1\n")
    copy(source, target)
    switch(source, target)
    fail_over(target, source)
    assert "knows of no failover" in strom(source, "mirror", "reuse", "--from", target.bootstrap, code=1)
    assert reuse(target, source, tmp_path) == {"state": "reused", "copies": ["t"], "differing": []}


@pytest.mark.long
def test_merged_tables_and_skipped_schema_ids_come_back(api, tmp_path):
    for name in "same", "longer":
        create(api, name, 1, "strom.merge=aggregate:sum(n)")
        send(api, name, ("k", {"n": 1}))
    register(api, "first", '"int"')
    with served() as other:
        copy(api.broker, other.broker)
        lost_id, _ = register(api, "lost", '"long"')
        send(api, "longer", ("k", {"n": 100}))
        fail_over(api.broker, other.broker)
        for name in "same", "longer":
            send(other, name, ("k", {"n": 2}))
        report = reuse(api.broker, other.broker, tmp_path, "--delete-differing")
        assert report["copies"] == ["same", "same__in"] and exported(report)["longer__in"] == ['{"n": 100}']
        copy(other.broker, api.broker)
        switch(other.broker, api.broker)
    api = Api(api.broker)
    assert [send(api, name, ("k", {"n": 4}))[-1] for name in ("same", "longer")] == [{"n": 7}] * 2
    assert register(api, "new", '"string"')[0] > lost_id + 1000


@pytest.mark.long
def test_a_lake_topic_is_copied_anew_and_a_queue_is_set_back(api, target, tmp_path):
    source = api.broker
    create(api, "lake", 1, "strom.lake=iceberg")
    strom(source, "produce", "jobs", text="job\n" * 3)
    strom(source, "group", "reset", "workers", "--share", "-t", "jobs", "--to-earliest", "--execute")
    copy(source, target)
    strom(source, "produce", "lake", text="lost\n")
    with share_member(source, "workers", "jobs", "aa"):
        pass
    fail_over(source, target)
    assert exported(reuse(source, target, tmp_path, "--delete-differing")) == {"lake": ["lost"]}
    switch(target, source)
    assert strom(source, "consume", "jobs", "--share", "workers") == "job\n" * 3 and not strom(source, "consume", "lake")
