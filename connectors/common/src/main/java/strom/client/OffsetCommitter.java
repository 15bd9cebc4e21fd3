package strom.client;

import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Commits a reader's offsets to its group on a thread of its own. They only show its progress, so a
 * slow or refused commit does not hold it up, and newer offsets replace those that wait.
 */
public final class OffsetCommitter implements AutoCloseable {
    private final TopicTable table;
    private final GroupOffsets group;
    private final AtomicReference<Map<Integer, Long>> waiting = new AtomicReference<>();
    private final AtomicLong succeeded = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    task -> {
                        Thread own = new Thread(task, "strom-commits");
                        own.setDaemon(true);
                        return own;
                    });

    public OffsetCommitter(RowScan scan) {
        table = scan.table;
        group = new GroupOffsets(table.api(), scan.options.group);
    }

    /** Does nothing for a scan without a group. */
    public void commit(Map<Integer, Long> offsets) {
        if (!group.group.isEmpty() && !offsets.isEmpty() && waiting.getAndSet(offsets) == null) {
            thread.execute(this::send);
        }
    }

    private void send() {
        try {
            group.commit(
                    waiting.getAndSet(null).entrySet().stream()
                            .map(
                                    each ->
                                            new GroupOffsets.Entry(
                                                    table.topic(),
                                                    each.getKey(),
                                                    each.getValue(),
                                                    ""))
                            .collect(Collectors.toList()));
            succeeded.incrementAndGet();
        } catch (StromException error) {
            failed.incrementAndGet();
            table.warn("the group " + group.group + " gets no offsets. " + error.getMessage());
        }
    }

    public long succeededCount() {
        return succeeded.get();
    }

    public long failedCount() {
        return failed.get();
    }

    /** Gives the last commit a moment, since a job that stops has just made one. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
        } finally {
            thread.shutdownNow();
        }
    }
}
