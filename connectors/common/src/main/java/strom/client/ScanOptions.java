package strom.client;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;

/** What the user has chosen for a scan, besides its start. */
public final class ScanOptions extends Value implements Serializable {
    private static final long serialVersionUID = 1L;

    public static final ScanOptions STRICT = new ScanOptions(false, false, "", false);

    public final boolean skipsBadRecords;
    public final boolean skipsLostOffsets;

    /** The consumer group that has its offsets; empty for none. */
    public final String group;

    /**
     * Whether a stream of changes must begin with all the versions of a row that the log still has,
     * and not only with the current one.
     */
    public final boolean needsVersions;

    public ScanOptions(
            boolean skipsBadRecords,
            boolean skipsLostOffsets,
            String group,
            boolean needsVersions) {
        this.skipsBadRecords = skipsBadRecords;
        this.skipsLostOffsets = skipsLostOffsets;
        this.group = group;
        this.needsVersions = needsVersions;
    }

    @Override
    protected List<?> parts() {
        return Arrays.asList(skipsBadRecords, skipsLostOffsets, group, needsVersions);
    }
}
