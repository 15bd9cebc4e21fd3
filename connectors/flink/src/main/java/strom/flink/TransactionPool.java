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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The transactions of one subtask of a sink, whose ids are PREFIX-SUBTASK-NUMBER.
 *
 * <p>A transaction is prepared before a checkpoint, and committed when that is complete. A job that
 * restores the checkpoint commits it again, which works only while its id has no newer transaction.
 * So the id is used again after a checkpoint without it has completed, and a subtask mostly needs
 * three ids.
 */
final class TransactionPool {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionPool.class);
    private static final long NEXT_CHECKPOINT = Long.MAX_VALUE;

    private final Transactions transactions;
    private final String prefix;
    private final int subtask;
    private final int parallelism;

    /** The uncommitted transactions in their order, each with the first checkpoint that has it. */
    private final Map<Transactions.Transaction, Long> prepared = new LinkedHashMap<>();

    /** The ids of committed transactions, each with the first checkpoint that lacks it. */
    private final Map<String, Long> committed = new HashMap<>();

    /** The transaction that was begun last. */
    private Transactions.Transaction current;

    TransactionPool(Transactions transactions, String prefix, int subtask, int parallelism) {
        this.transactions = transactions;
        this.prefix = prefix;
        this.subtask = subtask;
        this.parallelism = parallelism;
    }

    /** Whether an id is this subtask's, or it has inherited it when the parallelism fell. */
    private boolean owns(String id) {
        Matcher parts = Pattern.compile(Pattern.quote(prefix) + "-(\\d{1,9})-\\d+").matcher(id);
        return parts.matches() && Integer.parseInt(parts.group(1)) % parallelism == subtask;
    }

    /**
     * Commits its part of what all subtasks had in a checkpoint, and aborts its other open
     * transactions.
     */
    void restore(Iterable<String> state, boolean ignoresLost) {
        for (String text : state) {
            Json json = Json.parse(text);
            Transactions.Transaction each =
                    new Transactions.Transaction(
                            json.get("id").text(),
                            json.get("producerId").number(),
                            json.get("producerEpoch").number());
            try {
                if (owns(each.id())) {
                    commit(each);
                }
            } catch (StromException error) {
                if (error.status() != 410) {
                    throw error;
                }
                if (!ignoresLost) {
                    throw new StromException(
                            "The rows of the transaction "
                                    + each.id()
                                    + " may be lost: it was aborted, or the job has run on after"
                                    + " this checkpoint. The option '"
                                    + StromOptions.IGNORES_LOST.key()
                                    + "' lets the job start all the same.",
                            error);
                }
                LOG.warn("The transaction {} is gone, and its rows may be lost.", each.id());
            }
        }
        transactions.listOpen().stream().filter(this::owns).forEach(transactions::abort);
    }

    /** Returns a producer that has begun a transaction with a free id. */
    RowProducer begin(Function<String, RowProducer> producerWithId) {
        Set<String> used = new HashSet<>(committed.keySet());
        prepared.keySet().forEach(each -> used.add(each.id()));
        String free =
                IntStream.rangeClosed(0, used.size())
                        .mapToObj(number -> prefix + "-" + subtask + "-" + number)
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

    void prepare() {
        transactions.prepare(current);
        prepared.put(current, NEXT_CHECKPOINT);
    }

    /** Returns the state for a checkpoint. */
    List<String> snapshot(long checkpoint) {
        prepared.replaceAll((each, first) -> Math.min(first, checkpoint));
        committed.replaceAll((id, first) -> Math.min(first, checkpoint));
        return prepared.keySet().stream()
                .map(
                        each ->
                                new Json(
                                                Map.of(
                                                        "id",
                                                        each.id(),
                                                        "producerId",
                                                        each.producerId(),
                                                        "producerEpoch",
                                                        each.producerEpoch()))
                                        .toString())
                .toList();
    }

    void complete(long checkpoint) {
        committed.values().removeIf(first -> first <= checkpoint);
        prepared.keySet().stream()
                .filter(each -> prepared.get(each) <= checkpoint)
                .toList()
                .forEach(this::commit);
    }

    private void commit(Transactions.Transaction transaction) {
        transactions.commit(transaction);
        prepared.remove(transaction);
        committed.put(transaction.id(), NEXT_CHECKPOINT);
    }
}
