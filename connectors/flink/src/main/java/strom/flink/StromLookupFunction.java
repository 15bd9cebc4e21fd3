package strom.flink;

import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.ThreadSafeSimpleCounter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.AsyncLookupFunction;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;

import strom.client.RowLookup;
import strom.client.StromException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Looks rows up for a join. A thread of its own makes one call at a time, for all keys that wait.
 *
 * <p>A key never shares a call that has begun, because a delta join needs the rows as they are
 * after its own row was written.
 */
public final class StromLookupFunction extends AsyncLookupFunction {
    private static final long serialVersionUID = 1L;

    /** A task fills Flink's default buffer within this time, unless it is busy with other work. */
    private static final Duration MAX_WAIT = Duration.ofMillis(10);

    /** The functions of one operator know each other by its group of metrics. */
    private static final Map<MetricGroup, Lock> TURNS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private static final class Request {
        final Object[] values;
        final CompletableFuture<Collection<RowData>> result;

        Request(Object[] values, CompletableFuture<Collection<RowData>> result) {
            this.values = values;
            this.result = result;
        }
    }

    private final RowLookup lookup;
    private final Converter keys;
    private final Converter rows;
    private transient BatchQueue<Request> waiting;
    private transient Thread thread;
    private transient Counter skippedRows;

    StromLookupFunction(RowLookup lookup, Converter keys, Converter rows) {
        this.lookup = lookup;
        this.keys = keys;
        this.rows = rows;
    }

    @Override
    public void open(FunctionContext context) {
        Lock turn =
                TURNS.computeIfAbsent(
                        context.getMetricGroup(), operator -> new ReentrantLock(true));
        waiting = new BatchQueue<>(RowLookup.MAX_BATCH, MAX_WAIT, turn);
        skippedRows =
                context.getMetricGroup()
                        .addGroup("topic", lookup.scan().table.topic())
                        .counter("numRecordsInErrors", new ThreadSafeSimpleCounter());
        thread = new ExecutorThreadFactory("strom-lookup").newThread(this::run);
        thread.start();
    }

    @Override
    public CompletableFuture<Collection<RowData>> asyncLookup(RowData key) {
        Request request = new Request(keys.values(key), new CompletableFuture<>());
        waiting.add(request);
        return request.result;
    }

    private void run() {
        try {
            while (true) {
                waiting.serve(this::answer);
            }
        } catch (InterruptedException closed) {
            // The task has ended, so nobody waits for the other keys.
        }
    }

    private void answer(List<Request> batch) {
        try {
            // The first result wakes the task, which should then find the others ready.
            List<List<RowData>> found =
                    lookup
                            .find(
                                    batch.stream()
                                            .map(each -> each.values)
                                            .collect(Collectors.toList()),
                                    skippedRows::inc)
                            .stream()
                            .map(this::converted)
                            .collect(Collectors.toList());
            for (int position = 0; position < batch.size(); position++) {
                batch.get(position).result.complete(found.get(position));
            }
        } catch (RuntimeException | Error error) {
            batch.forEach(request -> request.result.completeExceptionally(error));
        }
    }

    private List<RowData> converted(List<Object[]> found) {
        List<RowData> converted = new ArrayList<>();
        for (Object[] row : found) {
            try {
                converted.add(rows.row(row));
            } catch (StromException error) {
                if (!error.isBadRow() || !lookup.scan().options.skipsBadRecords) {
                    throw error;
                }
                skippedRows.inc();
            }
        }
        return converted;
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.interrupt();
        }
    }
}
