package strom.flink;

import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;

import strom.client.OffsetCommitter;
import strom.client.PageReader;
import strom.client.RowRange;
import strom.client.RowScan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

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

    /** A stream without checkpoints commits its offsets so often, as Kafka's consumer does. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(5);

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
            return Integer.toString(range.partition);
        }
    }

    private final RowScan scan;
    private final RowEmitter emitter;
    private final SourceMetrics metrics;
    private final OffsetCommitter committer;
    private final boolean hasCheckpoints;

    /** The next offsets by their partitions, also of those that have ended. */
    private final Map<Integer, Long> offsets = new HashMap<>();

    /** The offsets that each unfinished checkpoint has. */
    private final TreeMap<Long, Map<Integer, Long>> uncommitted = new TreeMap<>();

    private long committedNanos = System.nanoTime();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new ExecutorThreadFactory("strom-fetch"));

    /** The JVM's shared timer would keep the classes of the job that has first used it. */
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new ExecutorThreadFactory("strom-timer"));

    /** A split moves to the end when it has emitted a page. */
    private final List<Progress> splits = new ArrayList<>();

    private volatile CompletableFuture<Void> available = CompletableFuture.completedFuture(null);
    private Progress emitting;
    private long rowCount;
    private boolean isAssigned;
    private boolean isLast;

    StromSourceReader(StromSource source, SourceReaderContext context) {
        emitter = source.emitter;
        scan = emitter.scan;
        hasCheckpoints = source.hasCheckpoints;
        committer = new OffsetCommitter(scan);
        metrics = new SourceMetrics(context.metricGroup(), committer);
    }

    @Override
    public InputStatus pollNext(ReaderOutput<RowData> output) {
        if (rowCount >= scan.limit || isLast && splits.isEmpty()) {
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
        if (emitting.nextRow < page.rows.size()) {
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
                CompletableFuture<Void> rest = new CompletableFuture<>();
                timer.schedule(() -> rest.complete(null), IDLE_MS, TimeUnit.MILLISECONDS);
                split.rest = rest;
                split.rest.thenRun(this::wake);
            }
        }
        return splits.stream()
                .filter(split -> split.page != null && split.page.isDone() && !split.isPaused)
                .findFirst()
                .orElse(null);
    }

    private void emitRecord(Progress split, PageReader.Page page) {
        Object[] row = page.rows.get(split.nextRow++);
        if (split.nextRow == 1) {
            metrics.begin(page, split.range, RowEmitter.time(row));
        }
        long offset = RowEmitter.offset(row);
        long skipped = metrics.skippedRows.getCount();
        RowKind kind = RowEmitter.kind(row);
        Object[] following =
                kind == RowKind.UPDATE_BEFORE && split.nextRow < page.rows.size()
                        ? page.rows.get(split.nextRow)
                        : null;
        if (following != null && RowEmitter.offset(following) == offset) {
            split.nextRow++;
            emitter.emit(row, following, split.output, metrics);
        } else {
            boolean isOld = kind == RowKind.UPDATE_BEFORE || kind == RowKind.DELETE;
            emitter.emit(isOld ? row : null, isOld ? null : row, split.output, metrics);
        }
        split.range = split.range.at(offset + 1, page.rest.logVersion);
        metrics.records.inc();
        rowCount += metrics.skippedRows.getCount() == skipped ? 1 : 0;
    }

    private void endPage(Progress split, PageReader.Page page, ReaderOutput<RowData> output) {
        if (split.nextRow > 0 || page.rest.from > split.range.from) {
            split.rest.complete(null);
        }
        metrics.end(page);
        split.range = page.rest;
        note(split.range);
        if (!hasCheckpoints && System.nanoTime() - committedNanos > COMMIT_INTERVAL.toNanos()) {
            committedNanos = System.nanoTime();
            committer.commit(Map.copyOf(offsets));
        }
        split.page = null;
        split.nextRow = 0;
        emitting = null;
        splits.remove(split);
        // In this task, the later changes of a key that has moved stay behind its earlier ones.
        page.children.stream().filter(child -> !child.isDone()).forEach(this::add);
        if (split.range.isDone()) {
            output.releaseOutputForSplit(split.id());
        } else {
            splits.add(split);
        }
    }

    /** A job that began at an offset within a snapshot would get changes of rows that it lacks. */
    private void note(RowRange range) {
        if (range.from >= Math.max(0, range.snapshot)) {
            offsets.put(range.partition, range.from);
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
            scan.table.requireId(each.range.planId);
            add(each.range);
        }
        wake();
    }

    private void add(RowRange range) {
        Progress split = new Progress();
        split.reader = new PageReader(scan, range);
        split.range = range;
        splits.add(split);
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
        splits.forEach(split -> note(split.range));
        uncommitted.put(checkpoint, Map.copyOf(offsets));
        return splits.stream()
                .map(split -> new PartitionSplit(split.range))
                .collect(Collectors.toList());
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) {
        committer.commit(uncommitted.getOrDefault(checkpoint, Map.of()));
        uncommitted.headMap(checkpoint, true).clear();
    }

    @Override
    public void notifyCheckpointAborted(long checkpoint) {
        uncommitted.remove(checkpoint);
    }

    @Override
    public void start() {}

    @Override
    public void close() {
        threads.shutdownNow();
        timer.shutdownNow();
        committer.close();
    }
}
