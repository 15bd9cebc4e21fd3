package strom.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Waits for the application: {@code strom.await().members("billing")}. A wait that times out fails
 * the test with what it saw instead.
 */
public final class Waits {
    private final Strom cluster;
    private final Duration timeout;

    Waits(Strom cluster, Duration timeout) {
        this.cluster = cluster;
        this.timeout = timeout;
    }

    /** Until a group has a member and reads its partitions, so that it skips no later record. */
    public void members(String group) {
        run("group", group);
    }

    /** Until a group has exactly so many members, and they read their partitions. */
    public void members(String group, int count) {
        run("group", group, "--members=" + count);
    }

    /** Until a group has committed all records of its topics. */
    public void commits(String group) {
        run("group", group, "--committed");
    }

    /** Until a group has committed all records of one topic. */
    public void commits(String group, String topic) {
        run("group", group, "--committed", "--topic=" + topic);
    }

    /** Until a topic has so many committed records, which it returns. */
    public List<TopicRecord> records(String topic, int count) {
        return TopicRecord.in(run("topic", topic, "--count=" + count));
    }

    /** Until a topic has a record that matches a filter, such as {@code "amount > 100"}. */
    public TopicRecord record(String topic, String where) {
        return TopicRecord.in(run("topic", topic, "--where=" + where)).get(0);
    }

    private String run(String kind, String name, String... options) {
        List<String> words = new ArrayList<>(List.of(kind, "wait"));
        words.add("--timeout=" + timeout.toMillis() + "ms");
        words.addAll(List.of(options));
        try {
            return cluster.run(words, name);
        } catch (StromException error) {
            String message = error.getMessage();
            if (!message.startsWith("--timeout has passed")) {
                throw error;
            }
            throw new AssertionError(message.replaceFirst("--timeout", "The timeout"), error);
        }
    }
}
