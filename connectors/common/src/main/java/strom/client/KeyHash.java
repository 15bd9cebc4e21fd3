package strom.client;

import org.apache.kafka.common.utils.Utils;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32;

/**
 * How Kafka's clients choose the partition of a key. An update must go to the partition that has
 * its old row.
 */
enum KeyHash {
    /** The default of Java's client. */
    MURMUR2,
    /** The default of librdkafka. */
    CRC,
    /** The default of Sarama. */
    FNV1A;

    private static final int SAMPLED_PARTITIONS = 8;
    private static final int SAMPLED_OFFSETS = 32;

    int partition(byte[] key, int count) {
        return switch (this) {
            case MURMUR2 -> Utils.toPositive(Utils.murmur2(key)) % count;
            case CRC -> {
                CRC32 sum = new CRC32();
                sum.update(key);
                yield (int) (sum.getValue() % count);
            }
            case FNV1A -> {
                int sum = 0x811c9dc5;
                for (byte each : key) {
                    sum = (sum ^ each & 0xff) * 0x01000193;
                }
                yield Math.abs(sum % count);
            }
        };
    }

    /** The hash that explains the partitions of most of a topic's newest keys; in doubt, Java's. */
    static KeyHash of(TopicTable table) {
        int count = table.partitions().size();
        List<Object[]> sample = table.isKeyed() && count > 1 ? sample(table) : List.of();
        return Collections.max(
                List.of(values()),
                Comparator.comparingLong(
                        hash ->
                                sample.stream()
                                        .filter(
                                                row ->
                                                        hash.partition((byte[]) row[0], count)
                                                                == (Long) row[1])
                                        .count()));
    }

    private static List<Object[]> sample(TopicTable table) {
        RowScan scan =
                new RowScan(
                        table,
                        RowScan.Mode.RECORDS,
                        List.of(TableField.KEY, TableField.PARTITION),
                        Condition.isNull(TableField.KEY, false),
                        Long.MAX_VALUE,
                        false);
        try {
            return scan.plan(RowScan.EARLIEST, true).stream()
                    .filter(range -> !range.isDone())
                    .limit(SAMPLED_PARTITIONS)
                    .map(
                            range ->
                                    range.at(
                                            Math.max(range.from(), range.to() - SAMPLED_OFFSETS),
                                            ""))
                    .flatMap(range -> new PageReader(scan, range).next(0).rows().stream())
                    .toList();
        } catch (StromException error) {
            if (error.status() != 403) {
                throw error;
            }
            // The keys are masked.
            return List.of();
        }
    }
}
