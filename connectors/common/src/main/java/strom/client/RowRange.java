package strom.client;

import java.io.Serializable;

/**
 * What is left to read of a partition. It is all the state that a reader has.
 *
 * @param from the next offset, or -1 for the oldest that is there when reading begins
 * @param to the end, which is Long.MAX_VALUE for a stream
 * @param snapshot before this offset only the rows that were current at it are read; -1 for none
 * @param logVersion lets the broker notice if the partition has lost records that were read; empty
 *     at first
 */
public record RowRange(int partition, long from, long to, long snapshot, String logVersion)
        implements Serializable {
    public RowRange at(long next, String version) {
        return new RowRange(partition, next, to, snapshot, version);
    }

    public boolean isDone() {
        return from >= to;
    }
}
