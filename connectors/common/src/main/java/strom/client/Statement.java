package strom.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** The statements of SQL that change the rows which they read. */
public enum Statement {
    UPDATE,
    DELETE;

    /** Throws unless a table allows it, so that a statement fails before it has read a row. */
    public void check(TopicTable table) {
        if (this == DELETE && !table.isKeyed()) {
            throw ExactFilter.refusal(name(), table);
        }
        if (!table.isKeyed()) {
            throw new StromException(
                    this
                            + " needs a primary key, and "
                            + table
                            + " has none: its topic is not compacted.");
        }
        if (this == UPDATE && !table.declared().isEmpty()) {
            throw new StromException(
                    "UPDATE would lose the members that the JSON of "
                            + table
                            + " has besides the declared ones. `strom schema infer` gives the topic"
                            + " a schema.");
        }
        if (this == UPDATE && !table.mergeEngine().matches("|last|partial")) {
            throw new StromException(
                    "UPDATE needs strom.merge=last or partial, and "
                            + table
                            + " has "
                            + table.mergeEngine()
                            + ". Use INSERT.");
        }
        if (this == UPDATE) {
            // It throws for the formats whose rows can only be deleted.
            new ValueEncoder(table, List.of());
        }
        if (this == DELETE && !table.hasDeletes()) {
            throw new StromException(
                    "Rows of "
                            + table
                            + " cannot be deleted, because it has strom.deletes=refuse or ignore.");
        }
    }

    /**
     * Waits until a scan of the table sees all writes that are acknowledged now. Otherwise the
     * statement would write back rows that an earlier one has changed. Returns the offset at which
     * those writes end in each partition.
     */
    public long[] awaitEarlierWrites(TopicTable table) {
        return awaitEarlierWrites(table, name());
    }

    /** The same for any statement, which the error names. */
    static long[] awaitEarlierWrites(TopicTable table, String statement) {
        String path = Api.topicPath(table.topic()) + "/barrier";
        Instant deadline = Instant.now().plus(table.connection().retryTimeout());
        Json barrier = table.api().call("POST", path, Map.of());
        while (barrier.get("waitsFor").value != null) {
            if (Instant.now().isAfter(deadline) || Thread.currentThread().isInterrupted()) {
                throw new StromException(
                        statement
                                + " of "
                                + table
                                + " must see all earlier writes, and has waited in vain for "
                                + barrier.get("waitsFor").text()
                                + ". The option retry.timeout.ms lets it wait longer.");
            }
            LockSupport.parkNanos(50_000_000);
            barrier = table.api().call("POST", path, Map.of("ends", barrier.get("ends").value));
        }
        return barrier.get("ends").items().stream().mapToLong(Json::number).toArray();
    }

    /** The error for an UPDATE of a field of the key. */
    public static StromException changedKey(TopicTable table, String column) {
        return new StromException(
                "UPDATE cannot change "
                        + column
                        + ", which is in the primary key of "
                        + table
                        + ". Insert the new row, and delete the old one.");
    }
}
