package strom.flink;

import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.SplitsAssignment;

import strom.client.Json;
import strom.client.RowRange;
import strom.client.StromException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Gives each partition to a reader. Partitions that the topic gets later are read from their
 * beginning.
 */
final class PartitionEnumerator
        implements SplitEnumerator<PartitionSplit, PartitionEnumerator.State> {
    /** How many partitions it has seen, and the splits that no reader has yet. */
    static final class State {
        final int partitionCount;
        final List<PartitionSplit> unassigned;

        State(int partitionCount, List<PartitionSplit> unassigned) {
            this.partitionCount = partitionCount;
            this.unassigned = unassigned;
        }

        Object json() {
            return Map.of(
                    "partitionCount",
                    partitionCount,
                    "unassigned",
                    unassigned.stream().map(PartitionSplit::json).collect(Collectors.toList()));
        }

        static State of(Json json) {
            return new State(
                    (int) json.get("partitionCount").number(),
                    json.get("unassigned").items().stream()
                            .map(PartitionSplit::of)
                            .collect(Collectors.toList()));
        }
    }

    /**
     * Tells a reader that it has all its splits for now, so that one without any holds no watermark
     * back.
     */
    static final class Assigned implements SourceEvent {
        private static final long serialVersionUID = 1L;
    }

    private final StromSource source;
    private final SplitEnumeratorContext<PartitionSplit> context;
    private final List<PartitionSplit> unassigned;
    private volatile int partitionCount;

    PartitionEnumerator(
            StromSource source, SplitEnumeratorContext<PartitionSplit> context, State state) {
        this.source = source;
        this.context = context;
        unassigned = new ArrayList<>(state.unassigned);
        partitionCount = state.partitionCount;
        context.metricGroup().setUnassignedSplitsGauge(() -> (long) unassigned.size());
    }

    @Override
    public void start() {
        if (!source.isBounded && !source.discovery.isZero()) {
            context.callAsync(this::plan, this::take, 0, source.discovery.toMillis());
        } else if (partitionCount == 0) {
            context.callAsync(this::plan, this::take);
        }
    }

    private List<RowRange> plan() {
        return partitionCount == 0
                ? source.scan().plan(source.start, source.isBounded)
                : source.scan().planAdded(partitionCount);
    }

    private void take(List<RowRange> ranges, Throwable error) {
        if (error != null) {
            throw new StromException(
                    "Cannot find the partitions of "
                            + source.scan().table
                            + ": "
                            + error.getMessage(),
                    error);
        }
        int count = ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).partition + 1;
        if (count <= partitionCount) {
            return;
        }
        ranges.stream()
                .filter(range -> range.partition >= partitionCount && !range.isDone())
                .forEach(range -> unassigned.add(new PartitionSplit(range)));
        partitionCount = count;
        context.registeredReaders().keySet().forEach(this::addReader);
    }

    @Override
    public void addReader(int reader) {
        List<PartitionSplit> own =
                unassigned.stream()
                        .filter(
                                split ->
                                        split.range.partition % context.currentParallelism()
                                                == reader)
                        .collect(Collectors.toList());
        if (!own.isEmpty()) {
            context.assignSplits(new SplitsAssignment<>(Map.of(reader, own)));
            unassigned.removeAll(own);
        }
        if (partitionCount > 0 && source.isBounded) {
            context.signalNoMoreSplits(reader);
        } else if (partitionCount > 0) {
            context.sendEventToSourceReader(reader, new Assigned());
        }
    }

    @Override
    public void addSplitsBack(List<PartitionSplit> splits, int reader) {
        unassigned.addAll(splits);
    }

    @Override
    public void handleSplitRequest(int reader, String host) {}

    @Override
    public State snapshotState(long checkpoint) {
        return new State(partitionCount, List.copyOf(unassigned));
    }

    @Override
    public void close() {}
}
