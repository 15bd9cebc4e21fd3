package strom.client;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The offsets of a consumer group without members. */
public final class GroupOffsets {
    /** The next offset of a partition, and any text that is kept with it. */
    public static final class Entry {
        public final String topic;
        public final int partition;
        public final long offset;
        public final String note;

        public Entry(String topic, int partition, long offset, String note) {
            this.topic = topic;
            this.partition = partition;
            this.offset = offset;
            this.note = note;
        }

        private static Entry of(Json json) {
            return new Entry(
                    json.get("topic").text(),
                    (int) json.get("partition").number(),
                    json.get("offset").number(),
                    json.get("metadata").text());
        }

        private Object json() {
            return Map.of(
                    "topic", topic, "partition", partition, "offset", offset, "metadata", note);
        }
    }

    public final Api api;
    public final String group;

    public GroupOffsets(Api api, String group) {
        this.api = api;
        this.group = group;
    }

    private Json call(String method, Object body) {
        return api.call(method, "/api/v1/groups/-/offsets?name=" + Api.escape(group), body);
    }

    public List<Entry> read() {
        return call("GET", null).get("offsets").items().stream()
                .map(Entry::of)
                .collect(Collectors.toList());
    }

    public void commit(List<Entry> entries) {
        call(
                "POST",
                Map.of("offsets", entries.stream().map(Entry::json).collect(Collectors.toList())));
    }
}
