import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** The assertions of the cases, whose records have numbers as values. */
final class Expect {
    /** How long one poll waits. */
    static final Duration TURN = Duration.ofMillis(50);

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    interface Step {
        void run() throws Exception;
    }

    private Expect() {}

    static void equal(Object expected, Object actual, String what) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError(
                    what + ": expected %.1000s, but got %.1000s".formatted(expected, actual));
        }
    }

    static void failure(Class<? extends Exception> expected, Step step) {
        try {
            step.run();
        } catch (Exception actual) {
            equal(expected, actual.getClass(), "the failure");
            return;
        }
        throw new AssertionError("expected " + expected);
    }

    /** Asks again at once, so the condition must poll or send a request. */
    static void eventually(String what, Callable<Boolean> condition) throws Exception {
        Instant deadline = Instant.now().plus(PATIENCE);
        while (!condition.call()) {
            if (Instant.now().isAfter(deadline)) {
                throw new AssertionError(what + ": not after " + PATIENCE);
            }
        }
    }

    /** The records have exactly these numbers, each once, in any order. */
    static void eachOnce(
            List<Integer> expected, Collection<ConsumerRecord<String, String>> records) {
        List<Integer> actual = records.stream().map(Expect::number).sorted().toList();
        int same = 0;
        while (same < Math.min(expected.size(), actual.size())
                && expected.get(same).equals(actual.get(same))) {
            same++;
        }
        equal(
                expected.subList(same, expected.size()),
                actual.subList(same, actual.size()),
                "after " + same + " right records");
    }

    static int number(ConsumerRecord<String, String> record) {
        return Integer.parseInt(record.value());
    }

    static List<Integer> numbers(int first, int end) {
        return IntStream.range(first, end).boxed().toList();
    }
}
