package strom.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * A fault that lasts for a {@code try} block, or else until its test ends. If it has never fired,
 * its end fails the test, because the test has not tested what it claims.
 */
public final class Fault implements AutoCloseable {
    private final Strom cluster;
    private final String description;
    private final int id;

    /** The brokers that still have it. After a restart, its id could be that of another fault. */
    private final Set<Broker> holders;

    private volatile boolean hasFired;

    Fault(Strom cluster, List<Broker> brokers, String api, String kind, List<String> options) {
        this.cluster = cluster;
        holders = new CopyOnWriteArraySet<>(brokers);
        holders.removeIf(broker -> !broker.answers());
        description = String.join(" ", api, kind, String.join(" ", options)).strip();
        List<String> words = new ArrayList<>(List.of("fault", "add"));
        words.addAll(options);
        id = Strom.number("\"id\":", cluster.run(words, api, kind)).orElseThrow();
    }

    /** Waits up to 30 seconds until it has fired. A held request has then taken effect. */
    public void await() {
        await(Duration.ofSeconds(30));
    }

    /** Waits until it has fired, and fails the test after the timeout. */
    public void await(Duration timeout) {
        if (hasFired) {
            return;
        }
        try {
            holder().orElseThrow(() -> new StromException("No broker that answers has it."))
                    .run(
                            List.of("fault", "wait", "--timeout=" + timeout.toMillis() + "ms"),
                            "" + id);
        } catch (StromException error) {
            throw new AssertionError(this + " has not fired: " + error.getMessage(), error);
        }
        hasFired = true;
    }

    /** Removes it, and releases the responses that it holds. */
    @Override
    public void close() {
        if (!cluster.faults.remove(this)) {
            return;
        }
        holder().ifPresent(broker -> noteHits(broker.run(List.of("fault", "clear"), "" + id)));
        holders.clear();
        if (!hasFired) {
            throw new AssertionError(
                    this
                            + " never fired: no such request came within its block. Check its"
                            + " names, and end the block only after the client has sent the"
                            + " request, for example after flush() or fault.await().");
        }
    }

    @Override
    public String toString() {
        return "The fault `" + description + "`";
    }

    /** Reads the hits while all brokers can still be asked. */
    void keepHits() {
        if (!hasFired) {
            holder().ifPresent(broker -> noteHits(broker.run(List.of("fault", "list"))));
        }
    }

    void forget(Broker broker) {
        holders.remove(broker);
    }

    private Optional<Broker> holder() {
        return holders.stream().filter(Broker::answers).findFirst();
    }

    private void noteHits(String lines) {
        if (Strom.number("\"id\":" + id + ",.*\"hits\":", lines).orElse(0) > 0) {
            hasFired = true;
        }
    }
}
