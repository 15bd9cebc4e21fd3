package strom.flink;

import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.metrics.Counter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;

import strom.client.PageReader;
import strom.client.RowRange;
import strom.client.RowScan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Reads the splits of one subtask. They take turns in fetching pages on other threads, and in
 * emitting their rows.
 *
 * <p>The old and the new row of an update are emitted in one step, so no checkpoint lies between
 * them.
 */
final class StromSourceReader implements SourceReader<RowData, PartitionSplit> {
    /** So many pages are fetched or held at a time, besides those of paused splits. */
    private static final int MAX_PAGES = 8;

    /** A broker is asked at most once in this time for a split without new records. */
    private static final int IDLE_MS = 200;

    private static final int MAX_WAIT_MS = 1000;

    /** A split, and the page that it fetches or emits. */
    private static final class Progress {
        PageReader reader;
        RowRange range;
        SourceOutput<RowData> output;
        CompletableFuture<PageReader.Page> page;
        int nextRow;

        /** It is complete once an idle split may fetch again. */
        CompletableFuture<Void> rest = CompletableFuture.completedFuture(null);

        boolean isPaused;

        String id() {
            return Integer.toString(range.partition());
        }
    }

    private final RowScan scan;
    private final RowEmitter emitter;
    private final Counter skippedRows;
    private final Counter bytesIn;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new ExecutorThreadFactory("strom-fetch"));

    /** A split moves to the end when it has emitted a page. */
    private final List<Progress> splits = new ArrayList<>();

    private volatile CompletableFuture<Void> available = CompletableFuture.completedFuture(null);
    private Progress emitting;
    private long rowCount;
    private boolean isAssigned;
    private boolean isLast;

    StromSourceReader(RowScan scan, RowEmitter emitter, SourceReaderContext context) {
        this.scan = scan;
        this.emitter = emitter;
        skippedRows = context.metricGroup().getNumRecordsInErrorsCounter();
        bytesIn = context.metricGroup().getIOMetricGroup().getNumBytesInCounter();
    }

    @Override
    public InputStatus pollNext(ReaderOutput<RowData> output) {
        if (rowCount >= scan.limit() || isLast && splits.isEmpty()) {
            return InputStatus.END_OF_INPUT;
        }
        if (emitting == null || emitting.isPaused) {
            if (available.isDone()) {
                available = new CompletableFuture<>();
            }
            emitting = schedule(output);
        }
        if (emitting == null) {
            return InputStatus.NOTHING_AVAILABLE;
        }
        PageReader.Page page = emitting.page.join();
        if (emitting.nextRow < page.rows().size()) {
            emitRecord(emitting, page);
        } else {
            endPage(emitting, page, output);
        }
        return InputStatus.MORE_AVAILABLE;
    }

    /** Starts the fetches for which there is room, and returns a split that has a page. */
    private Progress schedule(ReaderOutput<RowData> output) {
        if (isAssigned && splits.isEmpty()) {
            output.markIdle();
        }
        long room =
                MAX_PAGES
                        - splits.stream()
                                .filter(split -> split.page != null && !split.isPaused)
                                .count();
        // With more splits than pages, one that waits at its broker would take the turn of another.
        int waitMs = splits.size() <= MAX_PAGES ? MAX_WAIT_MS : 0;
        for (Progress split : splits) {
            if (split.output == null) {
                split.output = output.createOutputForSplit(split.id());
            }
            if (split.page == null && !split.isPaused && split.rest.isDone() && room-- > 0) {
                split.page =
                        CompletableFuture.supplyAsync(() -> split.reader.next(waitMs), threads);
                split.page.whenComplete((page, error) -> wake());
                split.rest =
                        new CompletableFuture<Void>()
                                .completeOnTimeout(null, IDLE_MS, TimeUnit.MILLISECONDS);
                split.rest.thenRun(this::wake);
            }
        }
        return splits.stream()
                .filter(split -> split.page != null && split.page.isDone() && !split.isPaused)
                .findFirst()
                .orElse(null);
    }

    private void emitRecord(Progress split, PageReader.Page page) {
        Object[] row = page.rows().get(split.nextRow++);
        long offset = RowEmitter.offset(row);
        RowKind kind = RowEmitter.kind(row);
        Object[] following =
                kind == RowKind.UPDATE_BEFORE && split.nextRow < page.rows().size()
                        ? page.rows().get(split.nextRow)
                        : null;
        if (following != null && RowEmitter.offset(following) == offset) {
            split.nextRow++;
            emitter.emit(row, following, split.output);
        } else {
            boolean isOld = kind == RowKind.UPDATE_BEFORE || kind == RowKind.DELETE;
            emitter.emit(isOld ? row : null, isOld ? null : row, split.output);
        }
        split.range = split.range.at(offset + 1, page.rest().logVersion());
        rowCount++;
    }

    private void endPage(Progress split, PageReader.Page page, ReaderOutput<RowData> output) {
        if (split.nextRow > 0 || page.rest().from() > split.range.from()) {
            split.rest.complete(null);
        }
        skippedRows.inc(page.skippedRows());
        bytesIn.inc(page.byteCount());
        split.range = page.rest();
        split.page = null;
        split.nextRow = 0;
        emitting = null;
        splits.remove(split);
        if (split.range.isDone()) {
            output.releaseOutputForSplit(split.id());
        } else {
            splits.add(split);
        }
    }

    private void wake() {
        available.complete(null);
    }

    @Override
    public CompletableFuture<Void> isAvailable() {
        return emitting == null ? available : CompletableFuture.completedFuture(null);
    }

    @Override
    public void addSplits(List<PartitionSplit> added) {
        for (PartitionSplit each : added) {
            scan.table().requireId(each.topicId());
            Progress split = new Progress();
            split.reader = new PageReader(scan, each.range());
            split.range = each.range();
            splits.add(split);
        }
        wake();
    }

    @Override
    public void pauseOrResumeSplits(Collection<String> paused, Collection<String> resumed) {
        splits.forEach(
                split ->
                        split.isPaused =
                                paused.contains(split.id())
                                        || split.isPaused && !resumed.contains(split.id()));
        wake();
    }

    @Override
    public void handleSourceEvents(SourceEvent event) {
        isAssigned = true;
        wake();
    }

    @Override
    public void notifyNoMoreSplits() {
        isLast = true;
        wake();
    }

    @Override
    public List<PartitionSplit> snapshotState(long checkpoint) {
        return splits.stream()
                .map(split -> new PartitionSplit(scan.table().id(), split.range))
                .toList();
    }

    @Override
    public void start() {}

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
