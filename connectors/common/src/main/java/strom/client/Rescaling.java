package strom.client;

import java.util.List;

/**
 * A step in which a topic has gone from one number of partitions to a multiple of it. Each new
 * partition has got its keys from the one whose number is its own modulo `from`.
 *
 * @param ends where the old partitions ended at the switch
 * @param planId see {@link TopicTable#planId}
 */
public record Rescaling(int from, int to, List<Long> ends, String planId) {}
