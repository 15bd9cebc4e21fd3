package strom.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Deletes rows without a job of the engine. */
public final class Deletion {
    private final TopicTable table;

    public Deletion(TopicTable table) {
        this.table = table;
    }

    /** Deletes all rows. A table without a primary key also loses its records for consumers. */
    public void truncate() {
        if (table.isKeyed()) {
            deleteAllKeys();
        } else {
            call("truncate", Map.of());
        }
    }

    /**
     * Deletes the rows that meet a filter, which must be that of all rows in a keyed table. Returns
     * their number if the broker has counted them.
     */
    public Optional<Long> delete(ExactFilter filter) {
        if (table.isKeyed() && filter.isAll()) {
            deleteAllKeys();
            return Optional.empty();
        }
        Json count = call(filter, Map.of()).get("deleted");
        return count.value == null ? Optional.empty() : Optional.of(count.number());
    }

    /** Throws if the broker would refuse that, and waits while another replacement commits. */
    void check(ExactFilter filter) {
        call(filter, Map.of("dryRun", true));
    }

    /** Deletes the rows and commits a transaction, whose rows are flushed, in the same moment. */
    void replace(ExactFilter filter, Transactions.Transaction by) {
        call(filter, Map.of("transaction", by.id + "." + by.producerId + "." + by.producerEpoch));
    }

    private Json call(ExactFilter filter, Map<String, Object> more) {
        if (!filter.isKnown()) {
            throw ExactFilter.refusal("statement", table);
        }
        Map<String, Object> body = new HashMap<>(more);
        body.putAll(filter.isAll() ? Map.of("all", true) : Map.of("filter", filter.text));
        return call("deletions", body);
    }

    private Json call(String verb, Map<String, Object> body) {
        String path = Api.topicPath(table.topic()) + "/" + verb + "?topicId=" + table.id();
        Json answer = table.api().call("POST", path, body);
        if (answer.get("warning").value != null) {
            table.warn(answer.get("warning").text());
        }
        return answer;
    }

    /** Writes a tombstone for each current row, as DELETE does. */
    private void deleteAllKeys() {
        Statement.DELETE.check(table);
        Statement.DELETE.awaitEarlierWrites(table);
        RowScan scan =
                new RowScan(
                        table,
                        RowScan.Mode.CURRENT,
                        RowChanges.POSITION,
                        Condition.ALWAYS,
                        Long.MAX_VALUE,
                        ScanOptions.STRICT);
        try (RowChanges changes = new RowChanges(table, Statement.DELETE)) {
            scan.forEachRow(
                    scan.plan(RowScan.EARLIEST, true),
                    row -> changes.add((Long) row[1], (Long) row[0], Map.of()));
            RowChanges.end(table, changes.write(), true);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
