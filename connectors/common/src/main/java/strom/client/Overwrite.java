package strom.client;

import java.io.Serializable;
import java.util.List;

/**
 * The rows that an INSERT OVERWRITE replaces: those that meet a filter, or those of the partitions
 * that get new rows. The broker deletes them in the moment in which it commits the new ones.
 */
public final class Overwrite implements Serializable {
    private static final long serialVersionUID = 1L;

    private final TopicTable table;
    private final ExactFilter filter;

    /** Null unless the new rows tell which old ones go. */
    private final WrittenPartitions partitions;

    private Overwrite(TopicTable table, ExactFilter filter, WrittenPartitions partitions) {
        this.table = table;
        this.filter = filter;
        this.partitions = partitions;
    }

    /** Throws if the table or the user cannot have rows replaced. */
    public static Overwrite where(TopicTable table, ExactFilter filter) {
        check(table);
        if (!filter.isKnown()) {
            throw ExactFilter.refusal("overwrite", table);
        }
        return new Overwrite(table, filter, null);
    }

    /**
     * Replaces the partitions of these columns, or without any those of the topic's own setting,
     * that get rows with these fields. A table without partitions is replaced whole.
     */
    public static Overwrite partitions(
            TopicTable table, List<String> terms, List<TableField> fields) {
        check(table);
        String partitioning =
                terms.isEmpty()
                        ? partitioning(table)
                        : "identity(" + String.join("),identity(", terms) + ")";
        boolean isWhole = partitioning.isBlank() || partitioning.strip().equals("none");
        return new Overwrite(
                table,
                ExactFilter.ALL,
                isWhole ? null : new WrittenPartitions(table, partitioning, fields));
    }

    private static String partitioning(TopicTable table) {
        try {
            return table.requireLakeSettings().getOrDefault(PartitionTerm.SETTING, "");
        } catch (StromException error) {
            throw new StromException(
                    "The partitioning of "
                            + table
                            + " decides which rows are overwritten, and cannot be read. "
                            + error.getMessage(),
                    error);
        }
    }

    private static void check(TopicTable table) {
        if (table.isKeyed()) {
            throw new StromException(
                    table
                            + " cannot be overwritten, because it has a primary key. INSERT"
                            + " replaces the row of each key, DELETE and TRUNCATE remove rows, and"
                            + " REPLACE TABLE makes the table anew.");
        }
        new Deletion(table).check(ExactFilter.ALL);
    }

    /**
     * Call it once an attempt has aborted the transaction of the last one. It waits until the
     * brokers have dropped what that had pending, which has the same producer id.
     */
    void begin() {
        new Deletion(table).check(filter);
        if (partitions != null) {
            partitions.clear();
        }
    }

    void add(Object[] row) {
        if (partitions != null) {
            partitions.add(row);
        }
    }

    /** The transaction is null if there are no new rows. */
    void commit(Transactions.Transaction transaction) {
        ExactFilter replaced = partitions == null ? filter : partitions.filter();
        if (!replaced.isKnown()) {
            throw new StromException(
                    "No filter can name a partition of the new rows of "
                            + table
                            + ", so no row is replaced.");
        }
        try {
            if (transaction != null) {
                new Deletion(table).replace(replaced, transaction);
            } else if (partitions == null) {
                new Deletion(table).delete(replaced);
            }
        } catch (StromException error) {
            if (partitions == null || error.status() != 400) {
                throw error;
            }
            throw new StromException(
                    "The filter for the new partitions of "
                            + table
                            + " is refused. Overwrite fewer of them at once. "
                            + error.getMessage(),
                    error);
        }
    }
}
