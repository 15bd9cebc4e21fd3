package strom.client;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/**
 * What is left to read of a partition. It is all the state that a reader has.
 *
 * @param from the next offset, or -1 for the oldest that is there when reading begins
 * @param to the end, which is Long.MAX_VALUE for a stream
 * @param snapshot before this offset only the rows that were current at it are read; -1 for none
 * @param logVersion lets the broker notice if the partition has lost records that were read; empty
 *     at first
 * @param planId see {@link TopicTable#planId}; it lets the broker notice if keys have left the
 *     partition since
 */
public record RowRange(
        int partition, long from, long to, long snapshot, String logVersion, String planId)
        implements Serializable {
    public RowRange at(long next, String version) {
        return new RowRange(partition, next, to, snapshot, version, planId);
    }

    /**
     * Returns this range and those of the partition's children after a rescaling. A child has its
     * keys' records at their old offsets, up to where the parent ended at the switch.
     */
    List<RowRange> split(Rescaling step) {
        List<RowRange> ranges = new ArrayList<>();
        ranges.add(new RowRange(partition, from, to, snapshot, logVersion, step.planId()));
        long end = step.ends().get(partition);
        for (int child = partition + step.from(); child < step.to(); child += step.from()) {
            ranges.add(
                    new RowRange(
                            child,
                            Math.min(from, end),
                            to == Long.MAX_VALUE ? to : Math.min(to, end),
                            Math.min(snapshot, end),
                            "",
                            step.planId()));
        }
        return ranges;
    }

    public boolean isDone() {
        return from >= to;
    }
}
