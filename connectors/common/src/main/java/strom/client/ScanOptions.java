package strom.client;

import java.io.Serializable;

/**
 * What the user has chosen for a scan, besides its start.
 *
 * @param group the consumer group that has its offsets; empty for none
 * @param needsVersions whether a stream of changes must begin with all the versions of a row that
 *     the log still has, and not only with the current one
 */
public record ScanOptions(
        boolean skipsBadRecords, boolean skipsLostOffsets, String group, boolean needsVersions)
        implements Serializable {
    public static final ScanOptions STRICT = new ScanOptions(false, false, "", false);
}
