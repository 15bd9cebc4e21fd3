"""The copy to Lance beside Lance's own maintenance, through erasures, and as a service. test_frames.py compares its rows."""

import datetime
import json
import os
import pathlib
import subprocess
import sys

import pytest
import yaml
from lib import commands
from lib.certificates import Certificates
from lib.cluster import until
from lib.helm import tools
from lib.helm.samples import AUTH, ISSUED, TABLES
from lib.lake import catalog
from lib.lake_tables.judges import NEVER, create, http, status, strom
from lib.lake_tables.orders import Orders
from lib.programs import install
from lib.stores import BUCKET, Minio
from lib.strom import ROOT
from strom import lake

from ..test_catalog import SCRAM
from ..test_reader_keys import ROLE
from .keyed import UPSERTS
from .shop import record
from .test_frames import PACKAGES, copy

pytestmark = [pytest.mark.long, PACKAGES]
TEXTS = (*NEVER, "strom.lake.value=string")
SECRET = "ann@example.com"


def put(shop, *words):
    shop.commit("t", *((word.encode(), word.encode()) for word in words))


def copied(shop, path, *more, table="t"):
    """Brings the copy up to date, and returns the warnings."""
    done = copy(shop.broker, table, path, *more)
    assert done.returncode == 0, done.stderr
    return done.stderr


def dataset(path):
    import lance

    return lance.dataset(path)


def values(path):
    return sorted(dataset(path).to_table(["value"])["value"].to_pylist())


def maintain(path):
    """Leaves one version, which the copier has not written."""
    dataset(path).optimize.compact_files()
    dataset(path).update_config({"maintained": str(dataset(path).version)})
    dataset(path).cleanup_old_versions(datetime.timedelta(0))
    assert len(dataset(path).versions()) == 1


@pytest.mark.parametrize("mode", ["append", "upsert"])
def test_a_copy_goes_on_after_compaction_and_clean_up(mode, shop, tmp_path):
    create(shop.broker, "t", *TEXTS, f"strom.lake.mode={mode}")
    put(shop, "a", "b")
    copied(shop, tmp_path)
    maintain(tmp_path)
    command = [sys.executable, "-m", "strom.lake", "lance", f"http://{shop.broker.admin}", "t", tmp_path, "--interval", "0.1"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as follower:
        try:
            for word in "cde":
                put(shop, word)
                assert follower.stdout.readline(), "the follower has ended"
                maintain(tmp_path)
        finally:
            follower.kill()
    put(shop, "f")
    copied(shop, tmp_path)
    assert values(tmp_path) == list("abcdef")


def test_a_kill_between_the_rows_and_their_note_repeats_no_row_after_a_clean_up(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    put(shop, "a")
    copied(shop, tmp_path)
    notes = dataset(tmp_path).schema_metadata
    put(shop, *"bcdef")
    copied(shop, tmp_path)
    dataset(tmp_path).update_schema_metadata(notes)
    maintain(tmp_path)
    put(shop, "g")
    copied(shop, tmp_path)
    assert values(tmp_path) == list("abcdefg")


def test_a_copy_of_an_earlier_release_gets_its_notes_at_the_next_start(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    put(shop, "a")
    copied(shop, tmp_path)
    dataset(tmp_path).update_schema_metadata({}, replace=True)
    copied(shop, tmp_path)
    maintain(tmp_path)
    put(shop, "b")
    copied(shop, tmp_path)
    assert values(tmp_path) == ["a", "b"]


def fragments(path):
    return [each.physical_rows for each in dataset(path).get_fragments()]


def test_a_copy_compacts_its_new_rows_and_keeps_indexes_and_readers(shop, tmp_path):
    create(shop.broker, "t", *TEXTS, partitions=1)
    words = [f"{number:03}" for number in range(140)]
    put(shop, *words[:100])
    copied(shop, tmp_path)
    put(shop, *words[100:120])
    copied(shop, tmp_path, "--batch-rows", "1", "--no-maintenance")
    dataset(tmp_path).create_scalar_index("value", "BTREE")
    reader, large = dataset(tmp_path), dataset(tmp_path).get_fragments()[0].fragment_id
    assert fragments(tmp_path) == [100] + [1] * 20
    put(shop, *words[120:])
    # The first commit finds the compaction due, and the others come within its interval.
    assert not copied(shop, tmp_path, "--batch-rows", "1")
    assert sorted(fragments(tmp_path)) == [1] * 20 + [20, 100] and dataset(tmp_path).get_fragment(large)
    assert values(tmp_path) == words and reader.to_table().num_rows == 120
    assert dataset(tmp_path).describe_indices()[0].num_rows_indexed == 120
    assert dataset(tmp_path).to_table(filter="value = '110'")["__offset"].to_pylist() == [110]


def test_a_copy_rewrites_a_fragment_with_many_replaced_rows(shop, tmp_path):
    create(shop.broker, "t", *TEXTS, "strom.lake.mode=upsert")
    for words, sizes in ("abcdefghij", [10]), ("ab", [2, 10]), ("cd", [2, 2, 6]), ("a", [1, 1, 2, 6]):
        put(shop, *words)
        assert not copied(shop, tmp_path)
        assert sorted(fragments(tmp_path)) == sizes and values(tmp_path) == list("abcdefghij")


def test_a_version_stays_for_its_time_after_it_was_replaced_or_while_it_has_a_tag(shop, tmp_path):
    def versions():
        return [each["version"] for each in dataset(tmp_path).versions()]

    create(shop.broker, "t", *TEXTS)
    for word in "abc":
        put(shop, word)
        copied(shop, tmp_path)
    dataset(tmp_path).tags.create("training", 1)
    last = dataset(tmp_path).version
    assert not copied(shop, tmp_path, "--keep-versions", "0", "--no-maintenance") and len(versions()) == last
    until(lambda: not copied(shop, tmp_path, "--keep-versions", "15") and versions() == [1, last], "the old versions go", 120)
    put(shop, "d")
    assert not copied(shop, tmp_path, "--keep-versions", "15") and versions()[:2] == [1, last]
    assert values(tmp_path) == list("abcd")


@pytest.mark.parametrize("mode", ["append", "upsert"])
def test_another_compaction_succeeds_although_the_copy_adds_rows_meanwhile(mode, shop, tmp_path):
    create(shop.broker, "t", *TEXTS, f"strom.lake.mode={mode}")
    for word in "ab":
        put(shop, word)
        copied(shop, tmp_path)
    opened = dataset(tmp_path)
    put(shop, "c")
    copied(shop, tmp_path)
    assert opened.optimize.compact_files().fragments_removed == 2
    put(shop, "d")
    copied(shop, tmp_path)
    assert values(tmp_path) == list("abcd")


def test_of_two_followers_that_commit_on_the_same_version_only_one_adds_its_rows(shop, tmp_path, monkeypatch):
    """A URL has no lock, as a folder has."""
    import lance
    from strom.lake.__main__ import Copier, parser

    def commit_behind_the_other(*words, **options):
        monkeypatch.undo()
        copied(shop, url)
        return lance.LanceDataset.commit(*words, **options)

    create(shop.broker, "t", *TEXTS)
    put(shop, "a")
    copied(shop, url := tmp_path.as_uri())
    put(shop, "b")
    monkeypatch.setattr(lance.LanceDataset, "commit", commit_behind_the_other)
    with pytest.raises(lake.LakeError, match="Another follower"):
        list(Copier(parser().parse_args(["lance", f"http://{shop.broker.admin}", "t", url, "--once"])).run())
    assert values(tmp_path) == ["a", "b"]


def erase(shop, where=f"value contains '{SECRET}'", *more):
    strom(shop.broker, "lake", "delete", "t", "--where", where, *more)


def has_secret(path):
    return any(SECRET.encode() in file.read_bytes() for file in path.rglob("*") if file.is_file())


@pytest.mark.parametrize("mode", ["append", "upsert"])
def test_an_erasure_removes_the_rows_at_once_and_their_bytes_after_the_grace(mode, shop, tmp_path):
    create(shop.broker, "t", *TEXTS, f"strom.lake.mode={mode}", partitions=1)
    # Lance's own compaction would leave a file with so few deleted rows.
    others = [f"{number:02}" for number in range(30)]
    put(shop, *others, SECRET)
    copied(shop, tmp_path)
    erase(shop)
    assert not copied(shop, tmp_path, "--grace", "5")
    assert values(tmp_path) == others and has_secret(tmp_path)
    until(lambda: not copied(shop, tmp_path) and not has_secret(tmp_path), "the old versions go", 60)
    version = dataset(tmp_path).version
    put(shop, "z")
    copied(shop, tmp_path, "--grace", "0")
    assert values(tmp_path) == [*others, "z"] and dataset(tmp_path).versions()[0]["version"] <= version


def test_an_erasure_reaches_replaced_rows_and_the_raw_bytes_in_each_history(shop, tmp_path):
    """Ann's next event has her old address only in `__value`, which the row keeps because a column rounds its time."""
    create(shop.broker, "t", *NEVER, "strom.lake.unwrap=debezium", "strom.lake.history=changelog,binlog", partitions=1)
    row = record("Value", address="string", at={"type": "long", "connect.name": "io.debezium.time.NanoTimestamp"})
    schema = record("Envelope", before=["null", row], after=["null", "Value"], op="string")
    old, new = ({"address": address, "at": 1001} for address in (SECRET, "moved"))
    tables = ["t", "t__changelog", "t__binlog"]
    for key, before, after in [(b"ann", None, old), (b"bob", None, new), (b"ann", old, new), (b"ann", new, new), (b"cem", old, new)]:
        shop.commit("t", (key, shop.framed("t-value", schema, {"before": before, "after": after, "op": "u" if before else "c"})))
        for table in tables if before != old or key == b"cem" else []:
            copied(shop, tmp_path / table, table=table)
    assert all(has_secret(tmp_path / table) for table in tables)
    erase(shop, f"address = '{SECRET}'")
    for table in tables:
        copied(shop, tmp_path / table, "--grace", "0", table=table)
        rows, expected = (sorted(each.to_pylist(), key=repr) for each in (dataset(tmp_path / table).to_table(), lake.read(f"http://{shop.broker.admin}", table)))
        assert rows == expected and not has_secret(tmp_path / table), table


def test_a_copier_that_was_stopped_learns_of_an_erasure_of_hidden_rows(shop, tmp_path):
    create(shop.broker, "t", *TEXTS, "strom.lake.mode=upsert")
    for value in SECRET, "moved":
        shop.commit("t", (b"ann", value.encode()))
        copied(shop, tmp_path)
    erase(shop, f"value = '{SECRET}'", "--grace", "0s")
    until(lambda: "strom.purges" not in catalog(shop.broker).load_table("strom.t").properties, "the purge ends", 120, pause=0.2)
    copied(shop, tmp_path, "--grace", "0")
    assert values(tmp_path) == ["moved"] and not has_secret(tmp_path)


def test_an_erasure_names_the_tags_and_indexes_that_keep_its_rows(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    put(shop, "a", SECRET)
    copied(shop, tmp_path)
    dataset(tmp_path).create_scalar_index("value", "BTREE", name="by_value")
    dataset(tmp_path).tags.create("training", 1)
    erase(shop)
    warnings = copied(shop, tmp_path, "--grace", "0")
    assert "by_value" in warnings and "versions [1]" in warnings, warnings
    dataset(tmp_path).tags.delete("training")
    assert not copied(shop, tmp_path) and dataset(tmp_path).versions()[0]["version"] > 1


def test_an_erasure_deletes_expired_rows_only_on_request(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    shop.producer.produce("t", b"old", timestamp=1000)
    put(shop, "new", SECRET)
    copied(shop, tmp_path)
    strom(shop.broker, "config", "set", "--yes", "--topic", "t", "strom.lake.retention.ms=86400000")
    until(lambda: strom(shop.broker, "lake", "flush", "t") and status(shop.broker, "t")["rows"] == 2, "retention", 60, pause=0.2)
    assert not copied(shop, tmp_path, "--delete-expired") and len(values(tmp_path)) == 3
    erase(shop)
    put(shop, "newer")
    refused = copy(shop.broker, "t", tmp_path)
    assert refused.returncode == 1 and "--delete-expired" in refused.stderr and len(values(tmp_path)) == 3
    assert not copied(shop, tmp_path, "--delete-expired") and values(tmp_path) == ["new", "newer"]


def test_a_deletion_leaves_the_earlier_versions(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    put(shop, "a", "b")
    copied(shop, tmp_path)
    strom(shop.broker, "table", "delete", "t", "--where", "value = 'a'")
    for _ in range(2):
        copied(shop, tmp_path, "--grace", "0")
    assert values(tmp_path) == ["b"] and dataset(tmp_path).checkout_version(1).count_rows() == 2


def test_a_copy_that_began_after_an_erasure_keeps_its_versions(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    put(shop, "a", SECRET)
    erase(shop)
    for word in "bc":
        put(shop, word)
        copied(shop, tmp_path, "--grace", "0", "--batch-rows", "1")
    assert dataset(tmp_path).versions()[0]["version"] == 1


def lag(broker, group):
    return strom(broker, "group", "describe", group)[0]["lag"]


@pytest.mark.parametrize("table", ["t", "t__changelog"])
def test_the_group_shows_the_lag_also_behind_markers_and_aborted_records(table, seed, shop, tmp_path):
    create(shop.broker, "t", *UPSERTS, NEVER[1])
    orders = Orders([shop.broker], "t", seed)
    orders.evolve(0)
    put(shop, "a")
    copied(shop, tmp_path, "--group", "a/b c", table=table)
    assert lag(shop.broker, "a/b c") == 0
    put(shop, "b", "c")
    assert lag(shop.broker, "a/b c") == 2
    orders.write(commits=False)
    until(lambda: not copied(shop, tmp_path, "--group", "a/b c", table=table) and lag(shop.broker, "a/b c") == 0, "the lag ends", 60)


def test_bad_options_are_refused(broker_with, tmp_path):
    broker = broker_with([http()[0], "strom.admin.services=catalog"])
    create(broker, "t", *TEXTS)
    commands.strom(broker, "produce", "t", text="a\n")
    for words, reason in [(["--group", "g"], "needs api in strom.admin.services"), (["--grace", "nan"], "number of seconds"),
                          (["--keep-versions", "-1"], "--keep-versions must")]:
        done = copy(broker, "t", tmp_path, *words)
        assert done.returncode == 1 and reason in done.stderr, done


def test_the_unit_is_valid_and_its_command_copies(shop, tmp_path):
    install("systemd")
    unit = pathlib.Path(ROOT, "packaging/strom-lance@.service").read_text().replace("@ETC@", "/etc")
    (tmp_path / "strom-lance@t.service").write_text(unit)
    verified = subprocess.run(["systemd-analyze", "verify", tmp_path / "strom-lance@t.service"], capture_output=True, text=True)
    assert verified.returncode == 0 and "strom-lance" not in verified.stderr, verified
    create(shop.broker, "t", *TEXTS)
    put(shop, "a")
    command = unit.partition("\nExecStart=")[2].splitlines()[0].replace("%i", "t")
    variables = {"PYTHON": sys.executable, "OPTIONS": f"http://{shop.broker.admin} t t.lance --once"}
    subprocess.run(command, shell=True, cwd=tmp_path, env=os.environ | variables, check=True)
    assert values(tmp_path / "t.lance") == ["a"] and lag(shop.broker, "strom-lance-t") == 0


def test_the_command_of_the_chart_copies_between_buckets_with_tls_and_a_login(broker_with, enter, tmp_path):
    """The pod's command runs as a process, with this broker in the place of the Service and folders in that of its Secrets."""
    import lance

    tools.install()
    path = f"s3://{BUCKET}/t.lance"
    chosen = {"image": "python", "secretName": "lance", "copies": {"t": {"table": "t", "path": path, "options": ["--once"]}}}
    rendered = subprocess.check_output(
        [tools.path("helm"), "template", "strom", f"{ROOT}/packaging/helm", "--values", "-", "--show-only", "templates/lance.yaml"],
        input=json.dumps(TABLES | {"tls": ISSUED, "auth": AUTH, "lance": chosen}), text=True, env={"HOME": tmp_path})

    minio, own = enter(Minio()), Certificates(tmp_path)
    tls = own.listener(own.broker(), "listeners=SASL_SSL://localhost:0", "strom.admin.listener=HTTPS://localhost:0", "strom.admin.services=catalog,api")
    broker = broker_with([*tls[1:], *SCRAM[1:], *minio.settings(), ROLE])
    storage = {"endpoint": minio.url, "access_key_id": minio.key, "secret_access_key": minio.secret, "region": "us-east-1", "allow_http": "true"}
    for name, text in {
        "tls/ca.crt": pathlib.Path(own.authority).read_text(), "lance/catalog.properties": "credential=ann:a+b:c",
        "lance/storage.properties": "\n".join(map("=".join, storage.items())),
        "root/client.properties": f"security.protocol=SASL_SSL\nssl.ca.location={own.authority}\n"
                                  "sasl.mechanism=SCRAM-SHA-512\nsasl.username=root\nsasl.password=root-secret",
    }.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    rendered = rendered.replace("//strom:9644", f"//{broker.admin}").replace("/secrets/", f"{tmp_path}/")
    (container,) = yaml.safe_load(rendered)["spec"]["template"]["spec"]["containers"]

    def as_root(*words, **options):
        return commands.strom(*words, "--command-config", tmp_path / "root/client.properties", to=f"localhost:{broker.port}", **options)

    def run():
        variables = {each["name"]: each["value"] for each in container["env"]}
        return subprocess.run([sys.executable, *container["command"][1:]], env=os.environ | variables, capture_output=True, text=True)

    as_root("topic", "create", "t", *(f"--config={line}" for line in TEXTS))
    as_root("produce", "t", text="a\n")
    as_root("acl", "add", "--allow", "ann", "--operation", "read", "--topic", "t")
    assert "Cannot commit the offsets of the group strom-lance-t" in run().stderr
    as_root("acl", "add", "--allow", "ann", "--operation", "read", "--group", "strom-lance-t")
    assert run().stderr == ""
    assert lance.dataset(path, storage_options=storage).count_rows() == 1
    assert json.loads(as_root("group", "describe", "strom-lance-t", "--json"))[0]["lag"] == 0
