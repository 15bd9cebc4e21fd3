package strom.spark;

import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.connector.read.colstats.ColumnStatistics;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.StructType;

import strom.client.RowScan;
import strom.client.TableField;
import strom.client.TopicTable;
import strom.client.Value;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A scan of a topic. A batch has the current rows of a keyed topic, and a stream has a row for each
 * record. Spark shares the result of equal scans within a query.
 */
final class StromScan extends Value implements Batch, SupportsReportStatistics {
    private static final class Estimate implements Statistics {
        private final OptionalLong sizeInBytes;
        private final OptionalLong numRows;
        private final Map<NamedReference, ColumnStatistics> columnStats;

        Estimate(
                OptionalLong sizeInBytes,
                OptionalLong numRows,
                Map<NamedReference, ColumnStatistics> columnStats) {
            this.sizeInBytes = sizeInBytes;
            this.numRows = numRows;
            this.columnStats = columnStats;
        }

        @Override
        public OptionalLong sizeInBytes() {
            return sizeInBytes;
        }

        @Override
        public OptionalLong numRows() {
            return numRows;
        }

        @Override
        public Map<NamedReference, ColumnStatistics> columnStats() {
            return columnStats;
        }
    }

    private static final class OfColumn implements ColumnStatistics {
        private final OptionalLong distinctCount;
        private final OptionalLong nullCount;
        private final OptionalLong avgLen;
        private final OptionalLong maxLen;

        OfColumn(
                OptionalLong distinctCount,
                OptionalLong nullCount,
                OptionalLong avgLen,
                OptionalLong maxLen) {
            this.distinctCount = distinctCount;
            this.nullCount = nullCount;
            this.avgLen = avgLen;
            this.maxLen = maxLen;
        }

        @Override
        public OptionalLong distinctCount() {
            return distinctCount;
        }

        @Override
        public OptionalLong nullCount() {
            return nullCount;
        }

        @Override
        public OptionalLong avgLen() {
            return avgLen;
        }

        @Override
        public OptionalLong maxLen() {
            return maxLen;
        }
    }

    final RowScan scan;
    final long start;
    final long maxOffsets;

    StromScan(RowScan scan, long start, long maxOffsets) {
        this.scan = scan;
        this.start = start;
        this.maxOffsets = maxOffsets;
    }

    @Override
    protected List<?> parts() {
        return Arrays.asList(scan, start, maxOffsets);
    }

    @Override
    public StructType readSchema() {
        return (StructType) SparkTypes.of(SparkTypes.row(scan.fields));
    }

    @Override
    public String description() {
        return "Strom " + scan.table + ", PushedFilter: [" + scan.condition.text + "]";
    }

    /**
     * A row in Spark takes eight bytes for each field, besides its texts, which may be all that a
     * record has.
     */
    @Override
    public Statistics estimateStatistics() {
        long rows = scan.table.estimatedRows();
        boolean isFixed =
                Arrays.stream(readSchema().fields())
                        .allMatch(field -> UnsafeRow.isFixedLength(field.dataType()));
        long bytes =
                8 * (scan.fields.size() + 1) * rows + (isFixed ? 0 : scan.table.estimatedBytes());
        return new Estimate(OptionalLong.of(bytes), OptionalLong.of(rows), columnStatistics());
    }

    /** Only Spark's cost-based optimizer uses them, and the broker reads a sample for them. */
    private Map<NamedReference, ColumnStatistics> columnStatistics() {
        Map<String, TopicTable.Statistics> found =
                SQLConf.get().cboEnabled() ? scan.table.statistics() : Map.of();
        Map<NamedReference, ColumnStatistics> columns = new HashMap<>();
        for (TableField field : scan.fields) {
            TopicTable.Statistics own = found.get(field.path);
            if (own != null) {
                columns.put(
                        Expressions.column("`" + field.name() + "`"),
                        new OfColumn(
                                OptionalLong.of(own.distinct),
                                OptionalLong.of(own.nulls),
                                OptionalLong.of(own.averageBytes),
                                OptionalLong.of(own.maxBytes)));
            }
        }
        return columns;
    }

    @Override
    public CustomMetric[] supportedCustomMetrics() {
        return new CustomMetric[] {new SkippedRows(), new MissedOffsets()};
    }

    @Override
    public Batch toBatch() {
        return this;
    }

    @Override
    public InputPartition[] planInputPartitions() {
        return RangeReader.partitions(
                scan.plan(start, true).stream().map(range -> new RangeReader.Input(range, "")));
    }

    @Override
    public PartitionReaderFactory createReaderFactory() {
        return new RangeReader.Factory(scan, false);
    }

    @Override
    public MicroBatchStream toMicroBatchStream(String checkpoint) {
        RowScan records =
                new RowScan(
                        scan.table,
                        RowScan.Mode.RECORDS,
                        scan.fields,
                        scan.condition,
                        Long.MAX_VALUE,
                        scan.options);
        return new StromStream(records, start, maxOffsets, checkpoint);
    }
}
