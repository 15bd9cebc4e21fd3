"""The settings for dead letters, and a reader of them."""

from lib.cluster import until

TOPIC, COPY = "errors.deadletterqueue.topic.name", "errors.deadletterqueue.copy.record.enable"
ENABLED = {"errors.deadletterqueue.group.enable": "true"}


def letters(c, topic, count, partition=0):
    """Waits for so many dead letters, and returns all."""
    def read():
        records = [record for batch in c.fetch(topic, 0, partition)["batches"] for record in batch.records]
        return len(records) >= count and records
    return until(read, f"{count} dead letters")
