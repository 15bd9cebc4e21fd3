package strom.spark;

import org.apache.spark.sql.connector.read.streaming.Offset;

import strom.client.Json;
import strom.client.Rescaling;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
    private final String planId;
    private final List<Long> offsets;
    private final List<String> origins;

    private Position(String planId, List<Long> offsets, List<String> origins) {
        this.planId = planId;
        this.offsets = offsets;
        this.origins = origins;
    }

    /** The ends of the partitions. */
    static Position endOf(TopicTable table) {
        List<TopicTable.Partition> partitions = table.partitions();
        return new Position(
                table.planId(),
                partitions.stream().map(each -> each.end).collect(Collectors.toList()),
                partitions.stream().map(each -> each.origin).collect(Collectors.toList()));
    }

    static Position parse(String text, TopicTable table) {
        Json json = Json.parse(text);
        table.requireId(json.get("topicId").text());
        return new Position(
                json.get("topicId").text(),
                json.get("offsets").items().stream().map(Json::number).collect(Collectors.toList()),
                json.get("origins").texts());
    }

    /** A position with other offsets. New partitions take their origins from a newer one. */
    Position at(List<Long> next, Position newer) {
        return new Position(
                planId,
                next,
                IntStream.range(0, next.size())
                        .mapToObj(index -> (index < partitionCount() ? this : newer).origin(index))
                        .collect(Collectors.toList()));
    }

    /** The same position in the partitions of a newer one, if the topic was rescaled in between. */
    Position like(Position newer, TopicTable table) {
        if (planId.equals(newer.planId) || newer.partitionCount() <= partitionCount()) {
            return this;
        }
        Position moved = this;
        for (Rescaling step : table.reload(0).rescalingsSince(planId)) {
            if (step.to <= newer.partitionCount()) {
                moved = moved.after(step);
            }
        }
        return moved;
    }

    private Position after(Rescaling step) {
        List<Long> next = new ArrayList<>();
        for (int index = 0; index < step.to; index++) {
            int parent = index % step.from;
            next.add(index == parent ? of(index) : Math.min(of(parent), step.ends.get(parent)));
        }
        return new Position(step.planId, next, origins);
    }

    String planId() {
        return planId;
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
        Map<String, Object> members = new TreeMap<>(Map.of("topicId", planId, "offsets", offsets));
        if (!origins.stream().allMatch(String::isEmpty)) {
            members.put("origins", origins);
        }
        return new Json(members).toString();
    }
}
