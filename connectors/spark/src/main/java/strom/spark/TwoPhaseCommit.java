package strom.spark;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import strom.client.GroupOffsets;
import strom.client.StromException;
import strom.client.TopicTable;
import strom.client.Transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The driver's part in writing exactly once. Each task prepares a transaction, and the driver
 * commits all of them or none.
 *
 * <p>The driver may die between two commits. So it first stores its decision, as the text of an
 * offset of the group PREFIX-commits. The next run with that prefix finds it there and commits the
 * rest; without it, it aborts what is open. The text also names a stream's last micro-batch, which
 * Spark runs again if the driver has died before it could note its success.
 *
 * <p>Offsets expire, and prepared transactions do not. So the group gets an offset before the first
 * task begins. Open transactions without any offset then show that a decision may have been lost.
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
        decisions = new GroupOffsets(table.api(), prefix + "-commits");
    }

    /** Ends the open transactions of the prefix, and returns this query's last committed epoch. */
    long settle() {
        List<String> open = new ArrayList<>(transactions.listOpen(prefix));
        long written = NO_EPOCH;
        List<GroupOffsets.Entry> entries = decisions.read();
        if (entries.isEmpty()) {
            if (!open.isEmpty()) {
                throw new StromException(
                        String.format(
                                "The transactions %1$s of an earlier write are open, but the"
                                    + " decision about them in the group %2$s-commits has expired"
                                    + " or was deleted. The other transactions of that write may be"
                                    + " committed, so look at its topic. Then commit these with"
                                    + " POST /api/v1/transactions/ID/commit, or discard their rows"
                                    + " with `strom txn abort --prefix %2$s`. In both cases, a"
                                    + " stream writes its last micro-batch again.",
                                open, prefix));
            }
            storeDone(NO_EPOCH);
        }
        // A job may write to several topics in turn with one prefix.
        for (GroupOffsets.Entry entry : entries) {
            Decision last = Decision.parse(entry.note, prefix);
            if (!last.pending.isEmpty()) {
                last = finish(last, entry, open);
            }
            if (entry.topic.equals(table.topic()) && last.query.equals(query)) {
                written = last.epoch;
            }
        }
        if (!open.isEmpty()) {
            LOG.warn("The transactions {} of a write that has failed are aborted.", open);
            open.forEach(transactions::abort);
        }
        return written;
    }

    /** Commits what is left of a decision, and takes that out of `open`. */
    private Decision finish(Decision decision, GroupOffsets.Entry entry, List<String> open) {
        List<String> lost = new ArrayList<>();
        for (String id : decision.pending) {
            if (open.remove(id)) {
                transactions.commit(transactions.identify(id));
            } else if (!transactions.isCommitted(id)) {
                lost.add(id);
            }
        }
        // If somebody has aborted all, the write has not happened, and a micro-batch can run again.
        boolean isVoid = lost.equals(decision.pending);
        Decision done = new Decision(decision.query, isVoid ? NO_EPOCH : decision.epoch, List.of());
        store(done, entry.topic, entry.offset);
        if (!isVoid && !lost.isEmpty()) {
            throw new StromException(
                    String.format(
                            "Of the last write to %s, the transactions %s were aborted and the"
                                    + " others committed, so their rows are lost. A new run goes on"
                                    + " without them.",
                            entry.topic, lost));
        }
        LOG.warn(
                "The last write to {} was interrupted, and {}.",
                entry.topic,
                isVoid ? "has left no rows" : "is now complete");
        return done;
    }

    void commit(long epoch, List<Transactions.Transaction> prepared) {
        List<String> ids =
                prepared.stream().map(transaction -> transaction.id).collect(Collectors.toList());
        // Failed attempts may have left some.
        transactions.listOpen(prefix).stream()
                .filter(id -> !ids.contains(id))
                .forEach(transactions::abort);
        if (prepared.isEmpty()) {
            return;
        }
        // This fails for one that somebody has aborted, while the others can still be aborted too.
        prepared.forEach(each -> transactions.prepare(each, null));
        store(new Decision(query, epoch, ids), table.topic(), 0);
        prepared.forEach(transactions::commit);
        storeDone(epoch);
    }

    /** The offset means nothing; at the partition's end, the group shows no lag. */
    private void storeDone(long epoch) {
        store(
                new Decision(query, epoch, List.of()),
                table.topic(),
                table.reload(0).partitions().get(0).end);
    }

    private void store(Decision decision, String topic, long offset) {
        decisions.commit(List.of(new GroupOffsets.Entry(topic, 0, offset, decision.text(prefix))));
    }
}
