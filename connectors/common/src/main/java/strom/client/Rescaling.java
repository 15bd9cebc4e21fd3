package strom.client;

import java.util.List;

/**
 * A step in which a topic has gone from one number of partitions to a multiple of it. Each new
 * partition has got its keys from the one whose number is its own modulo `from`.
 */
public final class Rescaling {
    public final int from;
    public final int to;

    /** Where the old partitions ended at the switch. */
    public final List<Long> ends;

    /** See {@link TopicTable#planId}. */
    public final String planId;

    public Rescaling(int from, int to, List<Long> ends, String planId) {
        this.from = from;
        this.to = to;
        this.ends = ends;
        this.planId = planId;
    }
}
