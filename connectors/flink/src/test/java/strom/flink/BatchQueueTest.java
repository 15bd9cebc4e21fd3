package strom.flink;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReentrantLock;

/** The thread of a test is the task. */
public class BatchQueueTest {
    private static final Duration NEVER = Duration.ofDays(1);

    @Rule public final Timeout timeout = Timeout.seconds(60);

    private final ReentrantLock turn = new ReentrantLock(true);

    private static List<Integer> take(BatchQueue<Integer> queue) throws InterruptedException {
        List<Integer> batch = new ArrayList<>();
        queue.serve(batch::addAll);
        return batch;
    }

    /** Takes a batch on another thread, and returns when that is in this state or has ended. */
    private static FutureTask<List<Integer>> beginTaking(
            BatchQueue<Integer> queue, Thread.State state) {
        var batch = new FutureTask<>(() -> take(queue));
        Thread taker = new Thread(batch);
        taker.start();
        while (taker.isAlive() && taker.getState() != state) {
            Thread.yield();
        }
        return batch;
    }

    @Test
    public void aBatchGrowsWhileTheTaskRunsAndLeavesWhenThatWaits() throws Exception {
        var queue = new BatchQueue<Integer>(10, NEVER, turn);
        queue.add(1);
        var batch = beginTaking(queue, Thread.State.TIMED_WAITING);
        queue.add(2);
        assertEquals(List.of(1, 2), batch.get());
    }

    @Test
    public void aBatchGrowsWhileAnotherQueueHasTheTurn() throws Exception {
        var queue = new BatchQueue<Integer>(10, Duration.ZERO, turn);
        queue.add(1);
        turn.lock();
        var batch = beginTaking(queue, Thread.State.WAITING);
        queue.add(2);
        turn.unlock();
        assertEquals(List.of(1, 2), batch.get());
        assertTrue(turn.tryLock());
    }

    @Test
    public void aFullBatchLeavesWhileTheTaskRuns() throws InterruptedException {
        var queue = new BatchQueue<Integer>(2, NEVER, turn);
        List.of(1, 2, 3, 4).forEach(queue::add);
        assertEquals(List.of(1, 2), take(queue));
        assertEquals(List.of(3, 4), take(queue));
    }

    @Test
    public void aTaskThatNeverWaitsDoesNotHoldABatchBack() throws InterruptedException {
        var queue = new BatchQueue<Integer>(10, Duration.ofMillis(1), turn);
        queue.add(1);
        assertEquals(List.of(1), take(queue));
    }
}
