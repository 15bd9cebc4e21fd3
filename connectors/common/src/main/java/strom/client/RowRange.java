package strom.client;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/** What is left to read of a partition. It is all the state that a reader has. */
public final class RowRange implements Serializable {
    private static final long serialVersionUID = 1L;

    public final int partition;

    /** The next offset, or -1 for the oldest that is there when reading begins. */
    public final long from;

    /** The end, which is Long.MAX_VALUE for a stream. */
    public final long to;

    /** Before this offset only the rows that were current at it are read; -1 for none. */
    public final long snapshot;

    /**
     * Lets the broker notice if the partition has lost records that were read; mostly empty at
     * first.
     */
    public final String logVersion;

    /**
     * See {@link TopicTable#planId}; it lets the broker notice if keys have left the partition
     * since.
     */
    public final String planId;

    /** Lets the broker notice if rows were deleted since a bounded read began; -1 for a stream. */
    public final long revision;

    public RowRange(
            int partition, long from, long to, long snapshot, String logVersion, String planId) {
        this(partition, from, to, snapshot, logVersion, planId, -1);
    }

    public RowRange(
            int partition,
            long from,
            long to,
            long snapshot,
            String logVersion,
            String planId,
            long revision) {
        this.revision = revision;
        this.partition = partition;
        this.from = from;
        this.to = to;
        this.snapshot = snapshot;
        this.logVersion = logVersion;
        this.planId = planId;
    }

    public RowRange at(long next, String version) {
        return new RowRange(partition, next, to, snapshot, version, planId, revision);
    }

    /**
     * Returns this range and those of the partition's children after a rescaling. A child has its
     * keys' records at their old offsets, up to where the parent ended at the switch.
     */
    List<RowRange> split(Rescaling step) {
        List<RowRange> ranges = new ArrayList<>();
        ranges.add(new RowRange(partition, from, to, snapshot, logVersion, step.planId, revision));
        long end = step.ends.get(partition);
        for (int child = partition + step.from; child < step.to; child += step.from) {
            ranges.add(
                    new RowRange(
                            child,
                            Math.min(from, end),
                            to == Long.MAX_VALUE ? to : Math.min(to, end),
                            Math.min(snapshot, end),
                            "",
                            step.planId,
                            revision));
        }
        return ranges;
    }

    public boolean isDone() {
        return from >= to;
    }
}
