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

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A scan of a topic. A batch has the current rows of a keyed topic, and a stream has a row for each
 * record.
 */
record StromScan(RowScan scan, long start, long maxOffsets)
        implements Batch, SupportsReportStatistics {
    private record Estimate(
            OptionalLong sizeInBytes,
            OptionalLong numRows,
            Map<NamedReference, ColumnStatistics> columnStats)
            implements Statistics {}

    private record OfColumn(
            OptionalLong distinctCount,
            OptionalLong nullCount,
            OptionalLong avgLen,
            OptionalLong maxLen)
            implements ColumnStatistics {}

    @Override
    public StructType readSchema() {
        return (StructType) SparkTypes.of(SparkTypes.row(scan.fields()));
    }

    @Override
    public String description() {
        return "Strom " + scan.table() + ", PushedFilter: [" + scan.condition().text() + "]";
    }

    /**
     * A row in Spark takes eight bytes for each field, besides its texts, which may be all that a
     * record has.
     */
    @Override
    public Statistics estimateStatistics() {
        long rows = scan.table().estimatedRows();
        boolean isFixed =
                Arrays.stream(readSchema().fields())
                        .allMatch(field -> UnsafeRow.isFixedLength(field.dataType()));
        long bytes =
                8 * (scan.fields().size() + 1) * rows
                        + (isFixed ? 0 : scan.table().estimatedBytes());
        return new Estimate(OptionalLong.of(bytes), OptionalLong.of(rows), columnStatistics());
    }

    /** Only Spark's cost-based optimizer uses them, and the broker reads a sample for them. */
    private Map<NamedReference, ColumnStatistics> columnStatistics() {
        Map<String, TopicTable.Statistics> found =
                SQLConf.get().cboEnabled() ? scan.table().statistics() : Map.of();
        Map<NamedReference, ColumnStatistics> columns = new HashMap<>();
        for (TableField field : scan.fields()) {
            TopicTable.Statistics own = found.get(field.path());
            if (own != null) {
                columns.put(
                        Expressions.column("`" + field.name() + "`"),
                        new OfColumn(
                                OptionalLong.of(own.distinct()),
                                OptionalLong.of(own.nulls()),
                                OptionalLong.of(own.averageBytes()),
                                OptionalLong.of(own.maxBytes())));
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
        return new RangeReader.Factory(scan);
    }

    @Override
    public MicroBatchStream toMicroBatchStream(String checkpoint) {
        RowScan records =
                new RowScan(
                        scan.table(),
                        RowScan.Mode.RECORDS,
                        scan.fields(),
                        scan.condition(),
                        Long.MAX_VALUE,
                        scan.options());
        return new StromStream(records, start, maxOffsets, checkpoint);
    }
}
