package strom.flink;

import org.apache.flink.table.catalog.stats.CatalogColumnStatistics;
import org.apache.flink.table.catalog.stats.CatalogColumnStatisticsDataBase;
import org.apache.flink.table.catalog.stats.CatalogColumnStatisticsDataString;

import strom.client.TableField;
import strom.client.TopicTable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gets the statistics of columns for a catalog. The planner asks for them in each query, and the
 * broker reads a sample for them, so they are kept until their table has grown or shrunk.
 */
final class ColumnStatistics {
    private static final class Entry {
        final String topicId;
        final long rowCount;
        final CatalogColumnStatistics statistics;

        Entry(String topicId, long rowCount, CatalogColumnStatistics statistics) {
            this.topicId = topicId;
            this.rowCount = rowCount;
            this.statistics = statistics;
        }
    }

    private final Map<String, Entry> known = new ConcurrentHashMap<>();

    CatalogColumnStatistics of(TopicTable table) {
        Entry entry = known.get(table.topic());
        if (entry == null
                || !entry.topicId.equals(table.id())
                || Math.abs(table.estimatedRows() - entry.rowCount) > entry.rowCount / 10) {
            entry = new Entry(table.id(), table.estimatedRows(), fetch(table));
            known.put(table.topic(), entry);
        }
        return entry.statistics;
    }

    /**
     * Flink's class for strings has all that the broker tells, and the planner takes it for any
     * type.
     */
    private static CatalogColumnStatistics fetch(TopicTable table) {
        Map<String, TopicTable.Statistics> found = table.statistics();
        Map<String, CatalogColumnStatisticsDataBase> columns = new HashMap<>();
        for (TableField field : table.fields()) {
            TopicTable.Statistics own = found.get(field.path);
            if (own != null) {
                columns.put(
                        field.name(),
                        new CatalogColumnStatisticsDataString(
                                own.maxBytes,
                                (double) own.averageBytes,
                                Math.max(1, own.distinct),
                                own.nulls));
            }
        }
        return new CatalogColumnStatistics(columns);
    }
}
