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

    /** Null if the rows are only added. */
    private final Overwrite overwrite;

    /** That of the present attempt at an overwrite. */
    private transient Transactions.Transaction transaction;

    public OneTransaction(Overwrite overwrite) {
        this.overwrite = overwrite;
    }

    /** Returns a producer for {@link #commit}, or nothing if an earlier attempt has committed. */
    public Optional<RowProducer> begin(RecordEncoder encoder, RowProducer.Listener listener) {
        Transactions transactions = new Transactions(encoder.table().api());
        if (transactions.isCommitted(id)) {
            return Optional.empty();
        }
        RowProducer producer = new RowProducer(encoder, id, listener);
        try {
            if (overwrite != null) {
                transaction = transactions.identify(id);
                overwrite.begin();
            }
        } catch (RuntimeException error) {
            producer.close();
            throw error;
        }
        return Optional.of(producer);
    }

    /** Takes note of a row that the producer gets. */
    public void add(Object[] row) {
        if (overwrite != null) {
            overwrite.add(row);
        }
    }

    public void commit(RowProducer producer) {
        if (overwrite == null) {
            producer.commit();
            return;
        }
        producer.flush();
        overwrite.commit(producer.witness() == null ? null : transaction);
        producer.detach();
    }
}
