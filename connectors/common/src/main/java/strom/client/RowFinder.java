package strom.client;

import java.io.Serializable;
import java.util.List;

/**
 * Finds the records of the rows that an UPDATE or a DELETE has read, if it knows only their keys.
 */
public final class RowFinder implements Serializable {
    private static final long serialVersionUID = 1L;

    private final RowLookup lookup;
    private final long[] ends;

    /** The statement's scan must see all records before these ends of the partitions. */
    public RowFinder(TopicTable table, List<TableField> key, long[] ends) {
        RowScan positions =
                new RowScan(
                        table,
                        RowScan.Mode.CURRENT,
                        RowChanges.POSITION,
                        Condition.ALWAYS,
                        Long.MAX_VALUE,
                        ScanOptions.STRICT);
        lookup = new RowLookup(positions, key);
        this.ends = ends;
    }

    /**
     * Returns the rows of each key, with the fields of {@link RowChanges#POSITION}. It throws if a
     * row is gone or lies behind the ends, because the statement may have read an older one.
     */
    public List<List<Object[]>> find(List<Object[]> keys) {
        List<List<Object[]>> found = lookup.find(keys, skipped -> {});
        if (found.stream()
                .anyMatch(rows -> rows.isEmpty() || rows.stream().anyMatch(this::isNew))) {
            throw new StromException(
                    "Another writer has changed a row of "
                            + lookup.scan().table
                            + " since the statement began. Run the statement again.");
        }
        return found;
    }

    private boolean isNew(Object[] row) {
        int partition = Math.toIntExact((Long) row[1]);
        return partition >= ends.length || (Long) row[0] >= ends[partition];
    }
}
