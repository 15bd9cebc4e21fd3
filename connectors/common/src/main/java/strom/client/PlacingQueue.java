package strom.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Holds the rows of a keyed topic until the broker has placed their keys.
 *
 * <p>A call costs the broker as much as dozens of keys, so rows share one. A thread of its own
 * makes the calls and hands the rows on, so that none waits for a next row, and the writer goes on
 * meanwhile. Rows leave in the order in which they came, and none leaves after a failure.
 */
final class PlacingQueue implements AutoCloseable {
    /** A row waits so long for others. */
    private static final int LINGER_MS = 20;

    /**
     * The writer waits for the queue after so many bytes, which bounds the memory of large rows.
     */
    private static final int MAX_BYTES = 16 << 20;

    private static final class Row {
        final List<Object> key;
        final byte[] value;

        Row(List<Object> key, byte[] value) {
            this.key = key;
            this.value = value;
        }
    }

    private final KeyPlaces places;
    private final BiConsumer<Place, byte[]> next;
    private final Consumer<Throwable> onFailure;
    private final BlockingQueue<Row> waiting = new ArrayBlockingQueue<>(KeyPlaces.MAX_BATCH);
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "strom-places"));

    /** Only the writer uses it. */
    private long bytesSinceFlush;

    /** Only the queue's thread uses it. */
    private boolean hasFailed;

    PlacingQueue(KeyPlaces places, BiConsumer<Place, byte[]> next, Consumer<Throwable> onFailure) {
        this.places = places;
        this.next = next;
        this.onFailure = onFailure;
    }

    /** Takes a row, or for a null value a delete. It waits while the queue is full. */
    void add(List<Object> key, byte[] value) {
        try {
            waiting.put(new Row(key, value));
        } catch (InterruptedException error) {
            throw interrupted(error);
        }
        bytesSinceFlush += value == null ? 0 : value.length;
        if (bytesSinceFlush > MAX_BYTES) {
            flush();
        } else if (waiting.remainingCapacity() == 0) {
            thread.execute(this::drain);
        } else if (!isScheduled.getAndSet(true)) {
            thread.schedule(this::drain, LINGER_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns when all rows are handed on, or a failure is reported. */
    void flush() {
        bytesSinceFlush = 0;
        try {
            thread.submit(this::drain).get();
        } catch (InterruptedException error) {
            throw interrupted(error);
        } catch (ExecutionException error) {
            onFailure.accept(error);
        }
    }

    private static StromException interrupted(InterruptedException error) {
        Thread.currentThread().interrupt();
        return new StromException("Writing to Strom was interrupted.", error);
    }

    private void drain() {
        isScheduled.set(false);
        List<Row> rows = new ArrayList<>();
        waiting.drainTo(rows);
        if (hasFailed) {
            return;
        }
        try {
            Iterator<List<Place>> found =
                    places.find(rows.stream().map(each -> each.key).collect(Collectors.toList()))
                            .iterator();
            for (Row row : rows) {
                List<Place> all = found.next();
                next.accept(all.get(0), row.value);
                for (Place other : all.subList(1, all.size())) {
                    if (row.value == null || other.isSurplus) {
                        next.accept(other, null);
                    }
                }
            }
        } catch (RuntimeException | Error error) {
            // The executor would swallow it, and the rows would be lost in silence.
            hasFailed = true;
            onFailure.accept(error);
        }
    }

    /** Drops the rows that still wait. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
