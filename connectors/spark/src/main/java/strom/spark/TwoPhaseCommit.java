package strom.spark;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import strom.client.GroupOffsets;
import strom.client.Json;
import strom.client.TopicTable;
import strom.client.Transactions;

import java.util.List;
import java.util.Map;

/**
 * The driver's part in writing exactly once. Each task prepares a transaction, and the driver
 * commits all of them or none.
 *
 * <p>The driver may die between two commits. So it first stores its decision, as the text of an
 * offset of the group PREFIX-commits. The next run with that prefix finds it there and commits the
 * rest; without it, it aborts what is open. The text also names a stream's last micro-batch, which
 * Spark runs again if the driver has died before it could note its success.
 */
final class TwoPhaseCommit {
    private static final Logger LOG = LoggerFactory.getLogger(TwoPhaseCommit.class);

    /** The epoch of a batch. */
    static final long NO_EPOCH = -1;

    private final TopicTable table;
    private final Transactions transactions;
    private final GroupOffsets decisions;
    private final String prefix;
    private final String query;

    TwoPhaseCommit(TopicTable table, String prefix, String query) {
        this.table = table;
        this.prefix = prefix;
        this.query = query;
        transactions = new Transactions(table.api());
        decisions = new GroupOffsets(table, prefix + "-commits");
    }

    /** Ends the open transactions of the prefix, and returns this query's last committed epoch. */
    long settle() {
        String note = decisions.note();
        Json last = note.isEmpty() ? new Json(null) : Json.parse(note);
        List<String> open = transactions.listOpen(prefix);
        boolean isDecided = last.get("committing").isTrue();
        if (!open.isEmpty()) {
            LOG.warn(
                    "The last write to {} has left the transactions {}, which are now {}.",
                    table,
                    open,
                    isDecided ? "committed" : "aborted");
        }
        if (isDecided) {
            open.forEach(id -> transactions.commit(transactions.identify(id)));
            store(last.get("query").text(), last.get("epoch").number(), false);
        } else {
            open.forEach(transactions::abort);
        }
        return last.get("query").text().equals(query) ? last.get("epoch").number() : NO_EPOCH;
    }

    void commit(long epoch, List<Transactions.Transaction> prepared) {
        List<String> ids = prepared.stream().map(Transactions.Transaction::id).toList();
        List<String> open = transactions.listOpen(prefix);
        // What failed attempts have left must be gone before the decision counts for all that is
        // open.
        open.stream().filter(id -> !ids.contains(id)).forEach(transactions::abort);
        if (prepared.isEmpty()) {
            return;
        }
        // This fails for one that somebody has aborted, while the others can still be aborted too.
        prepared.forEach(each -> transactions.prepare(each, null));
        store(query, epoch, true);
        prepared.forEach(transactions::commit);
        store(query, epoch, false);
    }

    /** The offset means nothing; at the partition's end, the group shows no lag. */
    private void store(String owner, long epoch, boolean isCommitting) {
        Object note = Map.of("query", owner, "epoch", epoch, "committing", isCommitting);
        decisions.commit(
                Map.of(0, table.reload(0).partitions().get(0).end()), new Json(note).toString());
    }
}
