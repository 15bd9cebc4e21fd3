package strom.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The offsets that a consumer group without members has for a topic. */
public record GroupOffsets(TopicTable table, String group) {
    private Json call(String method, Object body) {
        return table.api().call(method, "/api/v1/groups/-/offsets?name=" + Api.escape(group), body);
    }

    private List<Json> entries() {
        return call("GET", null).get("offsets").items().stream()
                .filter(each -> each.get("topic").text().equals(table.topic()))
                .toList();
    }

    /** The next offset of each partition that has one. */
    Map<Integer, Long> read() {
        Map<Integer, Long> offsets = new HashMap<>();
        for (Json each : entries()) {
            offsets.put((int) each.get("partition").number(), each.get("offset").number());
        }
        return offsets;
    }

    /** The text that was committed with them; empty if there is none. */
    public String note() {
        return entries().stream().map(each -> each.get("metadata").text()).findFirst().orElse("");
    }

    public void commit(Map<Integer, Long> offsets, String note) {
        List<?> entries =
                offsets.entrySet().stream()
                        .map(
                                each ->
                                        Map.of(
                                                "topic", table.topic(),
                                                "partition", each.getKey(),
                                                "offset", each.getValue(),
                                                "metadata", note))
                        .toList();
        if (!entries.isEmpty()) {
            call("POST", Map.of("offsets", entries));
        }
    }
}
