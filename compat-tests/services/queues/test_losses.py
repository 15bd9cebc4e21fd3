"""Share groups whose partition loses records before their next fetch."""

from lib.commands import strom
from lib.losses import cut_power, going_back
from lib.strom import Broker


def produce(broker: Broker, jobs: str) -> None:
    """Each job is a batch."""
    for job in jobs:
        strom(broker, "produce", "jobs", text=f"{job}\n")


def take(broker: Broker) -> str:
    return "".join(strom(broker, "consume", "jobs", "--share", "workers").split())


def reset(broker: Broker, place: str) -> None:
    strom(broker, "group", "reset", "workers", "--share", "-t", "jobs", place, "--execute")


def test_a_group_that_was_reset_gets_the_new_jobs_after_two_losses(broker_with) -> None:
    broker = broker_with(["strom.durability=async"])
    produce(broker, "abcd")
    reset(broker, "--to-latest")
    cut_power(broker, "jobs", kept_batches=2)
    produce(broker, "XYZ")
    cut_power(broker, "jobs")
    assert (taken := take(broker)) == "XYZ", taken
    cut_power(broker, "jobs")
    produce(broker, "e")
    assert (taken := take(broker)) == "e", taken


def test_a_backup_that_has_the_group_and_its_jobs_repeats_none(broker) -> None:
    produce(broker, "ab")
    reset(broker, "--to-earliest")
    assert take(broker) == "ab"
    produce(broker, "c")
    with going_back(broker):
        assert take(broker) == "c"
    produce(broker, "d")
    assert (taken := take(broker)) == "cd", taken


def test_a_mirror_copies_the_position_to_which_a_group_will_go_back() -> None:
    with Broker(["strom.durability=async"]) as source, Broker() as target:
        produce(source, "abcd")
        reset(source, "--to-earliest")
        assert take(source) == "abcd"
        cut_power(source, "jobs", kept_batches=2)
        produce(source, "XYZ")
        strom(target, "mirror", "--until-caught-up", "jobs", "--from", source.bootstrap)
        strom(target, "mirror", "finish", "jobs", "--from", source.bootstrap, "--strict")
        assert (taken := take(target)) == "XYZ", taken
