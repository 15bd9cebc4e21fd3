package strom.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.connector.read.streaming.Offset;
import org.apache.spark.sql.connector.read.streaming.ReadLimit;
import org.apache.spark.sql.connector.read.streaming.ReadMaxRows;
import org.apache.spark.sql.connector.read.streaming.SupportsTriggerAvailableNow;

import strom.client.OffsetCommitter;
import strom.client.PageReader;
import strom.client.RowRange;
import strom.client.RowScan;
import strom.client.TableField;
import strom.client.TopicTable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Cuts a topic into micro-batches. Spark stores the offsets of each before it runs, so a restart
 * repeats it exactly.
 */
final class StromStream implements MicroBatchStream, SupportsTriggerAvailableNow {
    private final RowScan scan;
    private final long start;
    private final long maxOffsets;
    private final String checkpoint;
    private final OffsetCommitter committer;

    /** The ends of the partitions when they were last asked for. */
    private Position ends;

    private boolean areEndsFixed;
    private Position committed;

    StromStream(RowScan scan, long start, long maxOffsets, String checkpoint) {
        this.scan = scan;
        this.start = start;
        this.maxOffsets = maxOffsets;
        this.checkpoint = checkpoint;
        committer = new OffsetCommitter(scan);
    }

    /**
     * Spark stores no start for the first batch, so a restart within it must find the same one
     * here.
     */
    @Override
    public Offset initialOffset() {
        var file = new org.apache.hadoop.fs.Path(checkpoint, "start");
        try {
            var files = file.getFileSystem(SparkSession.active().sessionState().newHadoopConf());
            if (!files.exists(file)) {
                TopicTable now = scan.locate(start);
                Position end = Position.endOf(now);
                Position first =
                        end.at(
                                scan.plan(now, start, true).stream()
                                        .map(each -> each.from)
                                        .collect(Collectors.toList()),
                                end);
                try (OutputStream out = files.create(file.suffix(".new"))) {
                    out.write(first.json().getBytes(UTF_8));
                }
                files.rename(file.suffix(".new"), file);
            }
            try (InputStream in = files.open(file)) {
                return deserializeOffset(new String(in.readAllBytes(), UTF_8));
            }
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    @Override
    public Offset deserializeOffset(String text) {
        return Position.parse(text, scan.table);
    }

    @Override
    public void prepareForTriggerAvailableNow() {
        latestOffset();
        areEndsFixed = true;
    }

    @Override
    public Offset latestOffset() {
        if (!areEndsFixed) {
            ends = Position.endOf(scan.table.reload(0));
        }
        return ends;
    }

    @Override
    public Offset reportLatestOffset() {
        return ends;
    }

    @Override
    public ReadLimit getDefaultReadLimit() {
        return ReadLimit.maxRows(maxOffsets);
    }

    /** Each partition gets its share of the limit, and at least one offset. */
    @Override
    public Offset latestOffset(Offset after, ReadLimit limit) {
        commitToGroup((Position) after);
        Position end = (Position) latestOffset();
        Position from = ((Position) after).like(end, scan.table);
        if (!from.planId().equals(end.planId())) {
            // The broker that has told the ends has not seen the rescaling yet.
            return after;
        }
        int count = Math.max(from.partitionCount(), end.partitionCount());
        long total =
                IntStream.range(0, count)
                        .mapToLong(index -> Math.max(0, end.of(index) - from.of(index)))
                        .sum();
        double share =
                limit instanceof ReadMaxRows
                        ? (double) ((ReadMaxRows) limit).maxRows() / Math.max(1, total)
                        : 1;
        List<Long> next = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            long lag = end.of(index) - from.of(index);
            next.add(
                    lag < 0
                            ? beyondEnd(index, from)
                            : from.of(index) + Math.min(lag, Math.max(1, (long) (share * lag))));
        }
        return from.at(next, end);
    }

    /**
     * Spark plans a micro-batch when the last one is done. It tells that to {@link #commit} only
     * when there are new records, so an idle stream would always show a lag.
     */
    private void commitToGroup(Position done) {
        if (!done.equals(committed)) {
            committed = done;
            committer.commit(
                    IntStream.range(0, done.partitionCount())
                            .boxed()
                            .collect(Collectors.toMap(index -> index, done::of)));
        }
    }

    /**
     * A partition seems shorter after a change of its leader. If it has lost records, the broker
     * refuses the offset, or with scan.lost-offsets names the one at which to go on.
     */
    private long beyondEnd(int partition, Position from) {
        long offset = from.of(partition);
        RowRange none = new RowRange(partition, offset, offset, -1, "", from.planId());
        return new PageReader(scan, none, from.origin(partition)).next(0).rest.from;
    }

    @Override
    public InputPartition[] planInputPartitions(Offset from, Offset to) {
        Position end = (Position) to;
        Position begin = ((Position) from).like(end, scan.table);
        return RangeReader.partitions(
                IntStream.range(0, end.partitionCount())
                        .mapToObj(index -> input(index, begin, end)));
    }

    private static RangeReader.Input input(int partition, Position from, Position to) {
        return new RangeReader.Input(
                new RowRange(partition, from.of(partition), to.of(partition), -1, "", to.planId()),
                to.origin(partition));
    }

    @Override
    public PartitionReaderFactory createReaderFactory() {
        return new RangeReader.Factory(scan, scan.table.isKeyed() && !tellsDeletes());
    }

    /**
     * A query that names one metadata column gets them all, even the copies of its columns. Without
     * those, __change is there only if the user has declared it.
     */
    private boolean tellsDeletes() {
        return scan.fields.contains(TableField.CHANGE)
                && (Collections.disjoint(scan.fields, RowChange.oldRow(scan.table))
                        || RunningStream.uses(TableField.CHANGE.name()));
    }

    @Override
    public void commit(Offset end) {}

    @Override
    public void stop() {
        committer.close();
    }
}
