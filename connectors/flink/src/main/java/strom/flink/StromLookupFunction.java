package strom.flink;

import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.ThreadSafeSimpleCounter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.AsyncLookupFunction;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;

import strom.client.RowLookup;
import strom.client.StromException;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** Looks rows up for a join. The keys that arrive while a call is under way share the next call. */
public final class StromLookupFunction extends AsyncLookupFunction {
    private static final long serialVersionUID = 1L;

    /** A second call lets the broker work while an answer is read. */
    private static final int CALLS = 2;

    /** A call waits for more keys at most so often, half a millisecond each time. */
    private static final int GATHERINGS = 10;

    private record Request(Object[] values, CompletableFuture<Collection<RowData>> result) {}

    private final RowLookup lookup;
    private final Converter keys;
    private final Converter rows;
    private transient BlockingQueue<Request> waiting;
    private transient ExecutorService threads;
    private transient Counter skippedRows;

    StromLookupFunction(RowLookup lookup, Converter keys, Converter rows) {
        this.lookup = lookup;
        this.keys = keys;
        this.rows = rows;
    }

    @Override
    public void open(FunctionContext context) {
        waiting = new LinkedBlockingQueue<>();
        threads = Executors.newFixedThreadPool(CALLS, new ExecutorThreadFactory("strom-lookup"));
        skippedRows =
                context.getMetricGroup()
                        .addGroup("topic", lookup.scan().table().topic())
                        .counter("numRecordsInErrors", new ThreadSafeSimpleCounter());
    }

    @Override
    public CompletableFuture<Collection<RowData>> asyncLookup(RowData key) {
        Request request = new Request(keys.values(key), new CompletableFuture<>());
        waiting.add(request);
        threads.execute(this::answerWaiting);
        return request.result();
    }

    private void answerWaiting() {
        List<Request> batch = new ArrayList<>();
        // A call costs the broker as much as dozens of keys, so it waits while more of them keep
        // coming.
        synchronized (waiting) {
            for (int turn = 0;
                    turn < GATHERINGS
                            && waiting.drainTo(batch, RowLookup.MAX_BATCH - batch.size()) > 0;
                    turn++) {
                LockSupport.parkNanos(500_000);
            }
        }
        if (batch.isEmpty()) {
            return;
        }
        try {
            Iterator<List<Object[]>> found =
                    lookup.find(batch.stream().map(Request::values).toList(), skippedRows::inc)
                            .iterator();
            for (Request request : batch) {
                request.result().complete(converted(found.next()));
            }
        } catch (RuntimeException error) {
            batch.forEach(request -> request.result().completeExceptionally(error));
        }
    }

    private List<RowData> converted(List<Object[]> found) {
        List<RowData> converted = new ArrayList<>();
        for (Object[] row : found) {
            try {
                converted.add(rows.row(row));
            } catch (StromException error) {
                if (!error.isBadRow() || !lookup.scan().options().skipsBadRecords()) {
                    throw error;
                }
                skippedRows.inc();
            }
        }
        return converted;
    }

    @Override
    public void close() {
        if (threads != null) {
            threads.shutdownNow();
        }
    }
}
