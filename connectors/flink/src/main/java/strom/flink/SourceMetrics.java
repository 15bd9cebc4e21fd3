package strom.flink;

import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.groups.SourceReaderMetricGroup;

import strom.client.OffsetCommitter;
import strom.client.PageReader;
import strom.client.RowRange;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Flink's standard metrics of a source (FLIP-33), and those of Strom's. */
final class SourceMetrics {
    final Counter records;
    final Counter skippedRows;
    final Counter immutableChanges;
    private final Counter bytes;
    private final Counter missedOffsets;

    /** For each partition, how many offsets were left when its last page came or ended. */
    private final Map<Integer, Long> pending = new ConcurrentHashMap<>();

    private volatile long fetchLag = -1;

    SourceMetrics(SourceReaderMetricGroup group, OffsetCommitter committer) {
        records = group.getIOMetricGroup().getNumRecordsInCounter();
        bytes = group.getIOMetricGroup().getNumBytesInCounter();
        skippedRows = group.getNumRecordsInErrorsCounter();
        immutableChanges = group.counter("numImmutableChanges");
        missedOffsets = group.counter("numOffsetsMissed");
        group.setPendingRecordsGauge(() -> pending.values().stream().mapToLong(each -> each).sum());
        group.gauge("currentFetchEventTimeLag", () -> fetchLag);
        group.gauge("commitsSucceeded", committer::succeededCount);
        group.gauge("commitsFailed", committer::failedCount);
    }

    /** Notes a page that was fetched for a range, and the timestamp of its first row, or null. */
    void begin(PageReader.Page page, RowRange range, Long time) {
        notePending(page, range);
        if (time != null) {
            fetchLag = System.currentTimeMillis() - time;
        }
    }

    void end(PageReader.Page page) {
        notePending(page, page.rest);
        bytes.inc(page.byteCount);
        skippedRows.inc(page.skippedRows);
        missedOffsets.inc(page.missedOffsets);
    }

    private void notePending(PageReader.Page page, RowRange range) {
        long end = Math.min(page.end, range.to);
        pending.put(range.partition, Math.max(0, end - Math.max(0, range.from)));
    }
}
