package strom.client;

import java.io.Serializable;
import java.util.Optional;
import java.util.UUID;

/**
 * Writes all rows of a batch exactly once, by one task in one transaction.
 *
 * <p>An engine repeats a task that has failed, even if that had committed. All attempts have the
 * same transactional id, so each aborts what the last one has left open, or sees its commit. The
 * transaction is never prepared, and times out if no attempt follows.
 */
public final class OneTransaction implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The prefix is that of UPDATE and of loads, so one permission covers them all. */
    private final String id = "strom-import-" + UUID.randomUUID();

    /** Returns a producer that the caller must commit, or nothing if an earlier attempt has. */
    public Optional<RowProducer> begin(RecordEncoder encoder, RowProducer.Listener listener) {
        return new Transactions(encoder.table().api()).isCommitted(id)
                ? Optional.empty()
                : Optional.of(new RowProducer(encoder, id, listener));
    }
}
