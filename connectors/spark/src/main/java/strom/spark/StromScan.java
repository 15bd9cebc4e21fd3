package strom.spark;

import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.types.StructType;

import strom.client.RowScan;

import java.util.Arrays;
import java.util.OptionalLong;

/**
 * A scan of a topic. A batch has the current rows of a keyed topic, and a stream has a row for each
 * record.
 */
record StromScan(RowScan scan, long start, long maxOffsets)
        implements Batch, SupportsReportStatistics {
    private record Estimate(OptionalLong sizeInBytes, OptionalLong numRows) implements Statistics {}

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
        return new Estimate(OptionalLong.of(bytes), OptionalLong.of(rows));
    }

    @Override
    public CustomMetric[] supportedCustomMetrics() {
        return new CustomMetric[] {new SkippedRows()};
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
                        scan.skipsBadRecords());
        return new StromStream(records, start, maxOffsets, checkpoint);
    }
}
