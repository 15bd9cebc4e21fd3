package strom.client;

import java.io.Serializable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Inserts rows that have only some of a table's columns. The brokers take the others from the
 * stored rows, so these rows go over HTTP.
 */
public final class PartialRows implements Serializable {
    private static final long serialVersionUID = 1L;

    private final TopicTable table;
    private final ArrayList<TableField> fields;

    /** The positions in a row of the columns that are written, by their names in a call. */
    private final LinkedHashMap<String, Integer> positions = new LinkedHashMap<>();

    /** Json writes a StringBuilder as it is. */
    private final ArrayList<StringBuilder> batch = new ArrayList<>();

    private int batchChars;

    /** Prepares for rows that have these fields, of which only the `written` ones count. */
    public PartialRows(TopicTable table, List<TableField> fields, List<TableField> written) {
        this.table = table;
        this.fields = new ArrayList<>(fields);
        List<TableField> key = table.key();
        List<String> paths = fields.stream().map(each -> each.path).collect(Collectors.toList());
        for (TableField field : written) {
            // By its name, a column of the key also sets its copy in the value.
            positions.put(
                    key.contains(field) ? field.name() : field.path, paths.indexOf(field.path));
        }
    }

    public boolean isEmpty() {
        return batch.isEmpty();
    }

    /** Takes a row, and writes the batch if that is full. */
    public void add(Object[] row) {
        Map<String, Object> values = new LinkedHashMap<>();
        positions.forEach(
                (name, at) -> values.put(name, fields.get(at).column.change(row[at], null)));
        String change = new Json(Map.of("insert", values)).toString();
        batch.add(new StringBuilder(change));
        batchChars += change.length();
        if (batch.size() == RowChanges.MAX_BATCH_ROWS || batchChars > RowChanges.MAX_BATCH_CHARS) {
            flush();
        }
    }

    /**
     * Returns when the brokers have all rows. A batch that was written in part, as during an
     * election, is sent again whole, which gives the same rows.
     */
    public void flush() {
        Instant deadline = Instant.now().plus(table.connection().retryTimeout());
        Map<String, Object> body =
                Map.of("rows", batch, "columns", List.copyOf(positions.keySet()));
        while (!batch.isEmpty()) {
            Optional<StromException> failure =
                    RowChanges.failure(table, RowChanges.post(table, body));
            if (failure.isEmpty()) {
                batch.clear();
                batchChars = 0;
            } else if (Instant.now().isAfter(deadline)) {
                throw failure.get();
            } else {
                LockSupport.parkNanos(200_000_000);
            }
        }
    }
}
