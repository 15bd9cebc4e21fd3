package strom.flink;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import org.junit.Rule;
import org.junit.Test;

import strom.client.StromException;

import java.util.ArrayList;
import java.util.List;

public class TransactionPoolTest {
    @Rule public final Coordinator coordinator = new Coordinator();

    private TransactionPool pool(int subtask, int parallelism) {
        return new TransactionPool(coordinator.client(), "a.b", 0, subtask, parallelism);
    }

    /** Begins and prepares a transaction, and returns the state of the checkpoint behind it. */
    private List<String> write(TransactionPool pool, long checkpoint) {
        pool.begin(
                id -> {
                    coordinator.begin(id);
                    return null;
                });
        pool.prepare(null);
        return pool.snapshot(checkpoint);
    }

    @Test
    public void aCheckpointCommitsWhatWasPreparedBeforeIt() {
        TransactionPool pool = pool(0, 1);
        for (long checkpoint = 1; checkpoint <= 3; checkpoint++) {
            write(pool, checkpoint);
        }
        assertEquals(List.of(), coordinator.committed);
        pool.complete(2);
        assertEquals(List.of("a.b-0-0", "a.b-0-1"), coordinator.committed);
        assertEquals(1, pool.snapshot(4).size());
    }

    @Test
    public void anIdIsUsedAgainOnlyAfterACheckpointWithoutIt() {
        TransactionPool pool = pool(0, 1);
        for (long checkpoint = 1; checkpoint <= 3; checkpoint++) {
            write(pool, checkpoint);
            pool.complete(checkpoint);
        }
        assertEquals(List.of("a.b-0-0", "a.b-0-1", "a.b-0-0"), coordinator.committed);
    }

    @Test
    public void aCheckpointCanBeRestoredAgainWhileNoLaterOneIsComplete() {
        List<String> state = write(pool(0, 1), 1);
        for (int attempt = 0; attempt < 2; attempt++) {
            TransactionPool restored = pool(0, 1);
            restored.restore(state, false);
            write(restored, 2);
        }
        assertEquals(List.of("a.b-0-0"), coordinator.committed);
        assertEquals(List.of("a.b-0-1"), coordinator.aborted);
    }

    @Test
    public void sinksWithOnePrefixLeaveEachOthersTransactionsAlone() {
        List<String> state = write(new TransactionPool(coordinator.client(), "a.b", 1, 0, 1), 1);
        write(pool(0, 1), 1);
        new TransactionPool(coordinator.client(), "a.b", 1, 0, 1).restore(state, false);
        assertEquals(List.of("a.b-0-1000000"), coordinator.committed);
        assertEquals(List.of(), coordinator.aborted);
    }

    @Test
    public void fewerSubtasksShareTheTransactionsOfTheFormerOnes() {
        List<String> state = new ArrayList<>();
        for (int subtask = 0; subtask < 4; subtask++) {
            state.addAll(write(pool(subtask, 4), 1));
        }
        pool(1, 2).restore(state, false);
        assertEquals(List.of("a.b-1-0", "a.b-3-0"), coordinator.committed);
        assertEquals(List.of(), coordinator.aborted);
    }

    @Test
    public void aRestoreAbortsNoTransactionOfAnotherSink() {
        List.of("a.b-0-7", "a.b-0-0-0", "aXb-0-0", "other-a.b-0-0").forEach(coordinator::begin);
        pool(0, 1).restore(List.of(), false);
        assertEquals(List.of("a.b-0-7"), coordinator.aborted);
    }

    @Test
    public void aLostTransactionStopsARestoreUnlessItIsIgnored() {
        TransactionPool pool = pool(0, 1);
        write(pool, 1);
        List<String> state = write(pool, 2);
        coordinator.begin("a.b-0-0");
        String message =
                assertThrows(StromException.class, () -> pool(0, 1).restore(state, false))
                        .getMessage();
        assertTrue(message, message.contains("a.b-0-0 may be lost"));
        pool(0, 1).restore(state, true);
        assertEquals(List.of("a.b-0-1"), coordinator.committed);
    }

    @Test
    public void aRefusedCommitIsNotIgnoredAsALoss() {
        List<String> state = write(pool(0, 1), 1);
        coordinator.refusesCommits = true;
        assertEquals(
                403,
                assertThrows(StromException.class, () -> pool(0, 1).restore(state, true)).status());
        assertEquals(List.of(), coordinator.aborted);
    }
}
