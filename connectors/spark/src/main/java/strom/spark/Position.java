package strom.spark;

import org.apache.spark.sql.connector.read.streaming.Offset;

import strom.client.Json;
import strom.client.TopicTable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The next offset of each partition in a stream. One that is not listed yet is read from its
 * beginning.
 *
 * <p>A task cannot pass its log version on to the next micro-batch. So a position also keeps the
 * origin that each partition had when the stream met it. Checkpoints of 0.3.0 have none, and get
 * none, since a later origin would say that the stream began later.
 */
final class Position extends Offset {
    private final String topicId;
    private final List<Long> offsets;
    private final List<String> origins;

    private Position(String topicId, List<Long> offsets, List<String> origins) {
        this.topicId = topicId;
        this.offsets = offsets;
        this.origins = origins;
    }

    /** The ends of the partitions. */
    static Position endOf(TopicTable table) {
        List<TopicTable.Partition> partitions = table.partitions();
        return new Position(
                table.id(),
                partitions.stream().map(TopicTable.Partition::end).toList(),
                partitions.stream().map(TopicTable.Partition::origin).toList());
    }

    static Position parse(String text, TopicTable table) {
        Json json = Json.parse(text);
        table.requireId(json.get("topicId").text());
        return new Position(
                table.id(),
                json.get("offsets").items().stream().map(Json::number).toList(),
                json.get("origins").texts());
    }

    /** A position with other offsets. New partitions take their origins from a newer one. */
    Position at(List<Long> next, Position newer) {
        return new Position(
                topicId,
                next,
                IntStream.range(0, next.size())
                        .mapToObj(index -> (index < partitionCount() ? this : newer).origin(index))
                        .toList());
    }

    int partitionCount() {
        return offsets.size();
    }

    long of(int partition) {
        return partition < offsets.size() ? offsets.get(partition) : 0;
    }

    String origin(int partition) {
        return partition < origins.size() ? origins.get(partition) : "";
    }

    /** Spark compares positions by this text. */
    @Override
    public String json() {
        Map<String, Object> members = new TreeMap<>(Map.of("topicId", topicId, "offsets", offsets));
        if (!origins.stream().allMatch(String::isEmpty)) {
            members.put("origins", origins);
        }
        return new Json(members).toString();
    }
}
