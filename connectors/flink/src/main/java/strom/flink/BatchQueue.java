package strom.flink;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Hands the keys of a task to another thread, in batches that are as large as the task can make
 * them.
 *
 * <p>A call costs both sides as much as dozens of keys. Flink gives a function one key at a time,
 * and does not say when the last has come. But the task's thread stops running when its buffer is
 * full or its input is empty, and then waiting for more keys has no use. So a batch leaves as soon
 * as that thread does not run.
 *
 * <p>The two sides of a delta join share one buffer, so each answer makes room for keys of both.
 * Their queues therefore take turns, and a batch has about half of the buffer instead of a quarter.
 *
 * <p>All this only decides the size of a batch, and no result depends on it.
 */
final class BatchQueue<T> {
    /** Nothing signals a thread's state, and each look at it costs a switch of threads. */
    private static final long POLL_NANOS = 500_000;

    private final BlockingQueue<T> waiting = new LinkedBlockingQueue<>();
    private final int maxCount;
    private final long maxWaitNanos;
    private final Lock turn;
    private volatile Thread task;

    /** The queues of one buffer share `turn`, which must be fair. */
    BatchQueue(int maxCount, Duration maxWait, Lock turn) {
        this.maxCount = maxCount;
        this.turn = turn;
        maxWaitNanos = maxWait.toNanos();
    }

    void add(T item) {
        task = Thread.currentThread();
        waiting.add(item);
    }

    /** Waits for the next batch, which is not empty, and makes the call for it. */
    void serve(Consumer<List<T>> call) throws InterruptedException {
        List<T> batch = new ArrayList<>();
        batch.add(waiting.take());
        turn.lockInterruptibly();
        try {
            long start = System.nanoTime();
            while (task.getState() == Thread.State.RUNNABLE
                    && waiting.size() < maxCount - 1
                    && System.nanoTime() - start < maxWaitNanos) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            waiting.drainTo(batch, maxCount - 1);
            call.accept(batch);
        } finally {
            turn.unlock();
        }
    }
}
