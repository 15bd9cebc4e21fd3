package strom.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Asks the broker for the places of keys, and remembers them briefly. One thread at a time may use
 * it.
 */
final class KeyPlaces {
    /** The broker places so many keys in one call. */
    static final int MAX_BATCH = 1000;

    /**
     * Keys move when a topic is repaired or gets partitions, so a place is not trusted for long.
     */
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    /** These take a few megabytes. */
    private static final int MAX_KNOWN = 20_000;

    private final TopicTable table;
    private final List<String> names;
    private final Map<List<Object>, List<Place>> known = new HashMap<>();
    private long clearedNanos = System.nanoTime();

    KeyPlaces(TopicTable table) {
        this.table = table;
        names = table.key().stream().map(each -> each.path).collect(Collectors.toList());
    }

    /**
     * Returns the places of each key, whose values are given as in JSON. Its row belongs in the
     * first.
     */
    List<List<Place>> find(List<List<Object>> keys) {
        if (known.size() >= MAX_KNOWN || System.nanoTime() - clearedNanos > MAX_AGE.toNanos()) {
            known.clear();
            clearedNanos = System.nanoTime();
        }
        List<List<Object>> missing =
                keys.stream()
                        .filter(key -> !known.containsKey(key))
                        .distinct()
                        .collect(Collectors.toList());
        if (!missing.isEmpty()) {
            ask(missing);
        }
        return keys.stream().map(known::get).collect(Collectors.toList());
    }

    private void ask(List<List<Object>> keys) {
        String path = Api.topicPath(table.topic()) + "/places?topicId=" + table.id();
        Json answer;
        try {
            answer = table.api().call("POST", path, Map.of("by", names, "values", keys));
        } catch (StromException error) {
            if (error.status() != 413 || keys.size() == 1) {
                throw error;
            }
            ask(keys.subList(0, keys.size() / 2));
            ask(keys.subList(keys.size() / 2, keys.size()));
            return;
        }
        answer.get("warnings").texts().forEach(table::warn);
        List<Json> places = answer.get("places").items();
        for (int index = 0; index < keys.size(); index++) {
            known.put(
                    keys.get(index),
                    places.get(index).items().stream().map(Place::of).collect(Collectors.toList()));
        }
    }
}
