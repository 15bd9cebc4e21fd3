package strom.spark;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;

import strom.client.Column;
import strom.client.PageReader;
import strom.client.RowRange;
import strom.client.RowScan;

import java.util.Collections;
import java.util.Iterator;
import java.util.stream.Stream;

/** Reads one range of a partition in a task. */
final class RangeReader implements PartitionReader<InternalRow> {
    private record Input(RowRange range) implements InputPartition {}

    record Factory(RowScan scan) implements PartitionReaderFactory {
        @Override
        public PartitionReader<InternalRow> createReader(InputPartition partition) {
            return new RangeReader(scan, ((Input) partition).range());
        }
    }

    private final PageReader pages;
    private final Column type;
    private Iterator<Object[]> rows = Collections.emptyIterator();
    private boolean isLastPage;
    private InternalRow current;
    private long skippedRows;

    private RangeReader(RowScan scan, RowRange range) {
        pages = new PageReader(scan, range);
        type = SparkTypes.row(scan.fields());
    }

    static InputPartition[] partitions(Stream<RowRange> ranges) {
        return ranges.filter(range -> !range.isDone())
                .map(Input::new)
                .toArray(InputPartition[]::new);
    }

    @Override
    public boolean next() {
        while (!rows.hasNext() && !isLastPage) {
            PageReader.Page page = pages.next(500);
            rows = page.rows().iterator();
            isLastPage = page.rest().isDone();
            skippedRows += page.skippedRows();
        }
        current = rows.hasNext() ? (InternalRow) SparkTypes.toSpark(type, rows.next()) : null;
        return current != null;
    }

    @Override
    public InternalRow get() {
        return current;
    }

    @Override
    public CustomTaskMetric[] currentMetricsValues() {
        return new CustomTaskMetric[] {new SkippedRows.OfTask(SkippedRows.NAME, skippedRows)};
    }

    @Override
    public void close() {}
}
