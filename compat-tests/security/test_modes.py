"""Other users of the machine cannot read the files that hold secrets."""
import shutil
import tempfile
from pathlib import Path

from lib.cluster import Node, until
from lib.commands import strom
from security.scram import MODULE

SECRET = "a-password-in-the-metadata"


def open_to_others(data: Path) -> list[Path]:
    """The files with the secret, and their folders, on which others have a right."""
    files = [path for path in data.rglob("*") if path.is_file() and SECRET.encode() in path.read_bytes()]
    assert {".log", ".checkpoint"} <= {path.suffix for path in files}, files
    return [path for path in {*files, *(file.parent for file in files)} - {data} if path.stat().st_mode & 0o077]


def test_the_metadata_is_private_also_where_it_was_not(broker_with) -> None:
    broker = broker_with(["metadata.log.max.record.bytes.between.snapshots=1"])
    data = Path(broker.data)
    strom("config", "set", "--broker", "1", f"listener.name.plaintext.ssl.key.password={SECRET}", "-b", broker.bootstrap)
    assert not until(lambda: [open_to_others(data)], "a snapshot has the password")[0]
    broker.end()
    metadata = data / "__cluster_metadata-0"
    shutil.copytree(metadata, data / "__cluster_metadata-0.1-stray")
    shutil.copy(max(metadata.glob("*.checkpoint")), data / "bootstrap.checkpoint")
    for path in data.rglob("*"):
        path.chmod(0o755 if path.is_dir() else 0o644)
    broker.start()
    assert not until(lambda: [open_to_others(data)], "the files hold still")[0]
    assert (data / "meta.properties").stat().st_mode & 0o044, "other files keep their modes"


def test_settings_with_passwords_that_everybody_can_read_get_a_warning() -> None:
    with tempfile.TemporaryDirectory() as home:
        settings, jaas = Path(home, "server.properties"), Path(home, "jaas.conf")
        jaas.write_text(f'KafkaServer {{ {MODULE} required username="node" password="{SECRET}"; }};', encoding="ascii")
        password = f"delegation.token.secret.key={SECRET}"
        for line, mode, expected in (password, 0o644, [settings, jaas]), (password, 0o640, []), ("num.partitions=2", 0o644, [jaas]):
            settings.write_text(f"{line}\n", encoding="ascii")
            for path in settings, jaas:
                path.chmod(mode)
            with Node(["listeners=SASL_PLAINTEXT://127.0.0.1:0", f"strom.sasl.jaas.file={jaas}"], ["--config", str(settings)]) as broker:
                assert broker.says("broker: serving", 60)
                assert [path for path in (settings, jaas) if f"can read the passwords in {path}" in broker.last_words()] == expected
