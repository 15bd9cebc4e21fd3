package strom.client;

import java.util.List;
import java.util.Map;

/** The offsets of a consumer group without members. */
public record GroupOffsets(Api api, String group) {
    /** The next offset of a partition, and any text that is kept with it. */
    public record Entry(String topic, int partition, long offset, String note) {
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

    private Json call(String method, Object body) {
        return api.call(method, "/api/v1/groups/-/offsets?name=" + Api.escape(group), body);
    }

    public List<Entry> read() {
        return call("GET", null).get("offsets").items().stream().map(Entry::of).toList();
    }

    public void commit(List<Entry> entries) {
        call("POST", Map.of("offsets", entries.stream().map(Entry::json).toList()));
    }
}
