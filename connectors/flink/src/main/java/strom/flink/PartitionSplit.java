package strom.flink;

import org.apache.flink.api.connector.source.SourceSplit;

import strom.client.Json;
import strom.client.RowRange;

import java.util.Map;

/** What is left to read of a partition. */
final class PartitionSplit implements SourceSplit {
    final RowRange range;

    PartitionSplit(RowRange range) {
        this.range = range;
    }

    @Override
    public String splitId() {
        return Integer.toString(range.partition);
    }

    /** Flink logs the splits that it assigns. */
    @Override
    public String toString() {
        return json().toString();
    }

    Object json() {
        return Map.of(
                "topicId",
                range.planId,
                "partition",
                range.partition,
                "from",
                range.from,
                "to",
                range.to,
                "snapshot",
                range.snapshot,
                "logVersion",
                range.logVersion,
                "revision",
                range.revision);
    }

    static PartitionSplit of(Json json) {
        return new PartitionSplit(
                new RowRange(
                        (int) json.get("partition").number(),
                        json.get("from").number(),
                        json.get("to").number(),
                        json.get("snapshot").number(),
                        json.get("logVersion").text(),
                        json.get("topicId").text(),
                        json.has("revision") ? json.get("revision").number() : -1));
    }
}
