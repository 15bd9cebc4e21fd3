package strom.client;

import java.util.List;
import java.util.Map;

/** The two phases of committing the transactions of {@link RowProducer}, which need no producer. */
public final class Transactions {
    /** A transaction, with the producer that has begun it. */
    public record Transaction(String id, long producerId, long producerEpoch) {
        private Object producer() {
            return Map.of("producer", producerId, "producerEpoch", producerEpoch);
        }
    }

    private final Api api;

    public Transactions(RecordEncoder encoder) {
        this(encoder.table().api());
    }

    public Transactions(Api api) {
        this.api = api;
    }

    private Json call(String id, String verb, Object body) {
        return api.call("POST", "/api/v1/transactions/-/" + verb + "?name=" + Api.escape(id), body);
    }

    /**
     * Returns the transaction of a producer that has not written yet. If another has taken the id
     * meanwhile, this one's writes fail.
     */
    public Transaction identify(String id) {
        Json answer = api.call("GET", "/api/v1/transactions/-?name=" + Api.escape(id), null);
        return new Transaction(
                id, answer.get("producer").number(), answer.get("producerEpoch").number());
    }

    /** Lets a transaction whose rows are flushed wait for its commit, however long that takes. */
    public void prepare(Transaction transaction) {
        call(transaction.id(), "prepare", transaction.producer());
    }

    /**
     * Commits it. That can be repeated until its id is used again; afterwards the error has the
     * status 410.
     */
    public void commit(Transaction transaction) {
        call(transaction.id(), "commit", transaction.producer());
    }

    public void abort(String id) {
        call(id, "abort", null);
    }

    /** The ids with an open transaction, at all coordinators. */
    public List<String> listOpen() {
        Json answer = api.call("GET", "/api/v1/transactions?state=Ongoing", null);
        if (!answer.get("unreachable").items().isEmpty()) {
            throw new StromException(
                    "The open transactions are not known while the brokers "
                            + answer.get("unreachable")
                            + " do not answer.");
        }
        return answer.get("transactions").items().stream()
                .map(each -> each.get("transactionalId").text())
                .toList();
    }
}
