package strom.flink;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import strom.client.Json;
import strom.client.RowProducer;
import strom.client.StromException;
import strom.client.Transactions;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The transactions of one subtask of a sink, whose ids are PREFIX-SUBTASK-NUMBER.
 *
 * <p>A transaction is prepared before a checkpoint, and committed when that is complete. A job that
 * restores the checkpoint commits it again, which works only while its id has no newer transaction.
 * So the id is used again after a checkpoint without it has completed, and a subtask mostly needs
 * three ids.
 *
 * <p>The sinks of a job that share a prefix each have their own range of numbers.
 */
final class TransactionPool {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionPool.class);
    private static final long NEXT_CHECKPOINT = Long.MAX_VALUE;
    private static final int NUMBERS_PER_SINK = 1_000_000;

    private final Transactions transactions;
    private final String prefix;
    private final int sink;
    private final int subtask;
    private final int parallelism;

    /** The uncommitted transactions in their order, each with the first checkpoint that has it. */
    private final Map<Transactions.Transaction, Long> prepared = new LinkedHashMap<>();

    /** The ids of committed transactions, each with the first checkpoint that lacks it. */
    private final Map<String, Long> committed = new HashMap<>();

    /** The transaction that was begun last. */
    private Transactions.Transaction current;

    TransactionPool(
            Transactions transactions, String prefix, int sink, int subtask, int parallelism) {
        this.transactions = transactions;
        this.prefix = prefix;
        this.sink = sink;
        this.subtask = subtask;
        this.parallelism = parallelism;
    }

    /** Whether an id is this subtask's, or it has inherited it when the parallelism fell. */
    private boolean owns(String id) {
        int task = Transactions.task(prefix, id);
        return task >= 0 && task % parallelism == subtask && sinkOf(id) == sink;
    }

    private static int sinkOf(String id) {
        return Integer.parseInt(id.substring(id.lastIndexOf('-') + 1)) / NUMBERS_PER_SINK;
    }

    /**
     * Commits its part of what all subtasks had in a checkpoint, and aborts its other open
     * transactions.
     */
    void restore(Iterable<String> state, boolean ignoresLost) {
        for (String text : state) {
            Transactions.Transaction each = parse(Json.parse(text));
            try {
                if (owns(each.id)) {
                    commit(each);
                }
            } catch (StromException error) {
                if (error.status() != 410) {
                    throw error;
                }
                checkGone(each, ignoresLost, error);
            }
        }
        transactions.listOpen(prefix).stream().filter(this::owns).forEach(transactions::abort);
    }

    /** The coordinator forgets a transaction when its id is used again, or after a week. */
    private void checkGone(Transactions.Transaction gone, boolean ignoresLost, Throwable cause) {
        Transactions.Fate fate = transactions.fate(gone);
        if (fate == Transactions.Fate.LOST && !ignoresLost) {
            throw new StromException(
                    "The rows of the transaction "
                            + gone.id
                            + " may be lost: its topic does not show that it was committed. The"
                            + " option '"
                            + StromOptions.IGNORES_LOST.key()
                            + "' lets the job start all the same.",
                    cause);
        }
        if (fate == Transactions.Fate.LOST) {
            LOG.warn("The transaction {} is gone, and its rows may be lost.", gone.id);
        } else if (fate == Transactions.Fate.FORGOTTEN) {
            LOG.warn(
                    "Retention or compaction has passed the transaction {}, so nothing shows"
                            + " whether it was committed.",
                    gone.id);
        }
    }

    /** The checkpoints of version 0.3.0 have no witnesses. */
    private static Transactions.Transaction parse(Json json) {
        return new Transactions.Transaction(
                json.get("id").text(),
                json.get("producerId").number(),
                json.get("producerEpoch").number(),
                json.has("topic")
                        ? new Transactions.Witness(
                                json.get("topic").text(),
                                json.get("topicId").text(),
                                (int) json.get("partition").number(),
                                json.get("offset").number())
                        : null);
    }

    private static String text(Transactions.Transaction transaction) {
        Map<String, Object> members = new HashMap<>();
        members.put("id", transaction.id);
        members.put("producerId", transaction.producerId);
        members.put("producerEpoch", transaction.producerEpoch);
        Transactions.Witness witness = transaction.witness;
        if (witness != null) {
            members.put("topic", witness.topic);
            members.put("topicId", witness.topicId);
            members.put("partition", witness.partition);
            members.put("offset", witness.offset);
        }
        return new Json(members).toString();
    }

    /** Returns a producer that has begun a transaction with a free id. */
    RowProducer begin(Function<String, RowProducer> producerWithId) {
        Set<String> used = new HashSet<>(committed.keySet());
        prepared.keySet().forEach(each -> used.add(each.id));
        String free =
                IntStream.rangeClosed(0, used.size())
                        .mapToObj(
                                number ->
                                        Transactions.id(
                                                prefix, subtask, sink * NUMBERS_PER_SINK + number))
                        .filter(id -> !used.contains(id))
                        .findFirst()
                        .orElseThrow();
        RowProducer producer = producerWithId.apply(free);
        try {
            current = transactions.identify(free);
        } catch (RuntimeException error) {
            producer.close();
            throw error;
        }
        return producer;
    }

    void prepare(Transactions.Witness witness) {
        prepared.put(transactions.prepare(current, witness), NEXT_CHECKPOINT);
    }

    /** Returns the state for a checkpoint. */
    List<String> snapshot(long checkpoint) {
        prepared.replaceAll((each, first) -> Math.min(first, checkpoint));
        committed.replaceAll((id, first) -> Math.min(first, checkpoint));
        return prepared.keySet().stream().map(TransactionPool::text).collect(Collectors.toList());
    }

    void complete(long checkpoint) {
        committed.values().removeIf(first -> first <= checkpoint);
        prepared.keySet().stream()
                .filter(each -> prepared.get(each) <= checkpoint)
                .collect(Collectors.toList())
                .forEach(this::commit);
    }

    private void commit(Transactions.Transaction transaction) {
        transactions.commit(transaction);
        prepared.remove(transaction);
        committed.put(transaction.id, NEXT_CHECKPOINT);
    }
}
