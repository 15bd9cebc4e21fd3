package strom.client;

import java.util.List;
import java.util.Map;

/** The two phases of committing the transactions of {@link RowProducer}, which need no producer. */
public final class Transactions {
    /** A transaction that waits for its commit, however long that takes. */
    public record Prepared(String id, long producerId, long producerEpoch) {}

    private final Api api;

    public Transactions(RecordEncoder encoder) {
        api = encoder.table().api();
    }

    private Json call(String id, String verb, Object body) {
        return api.call("POST", "/api/v1/transactions/-/" + verb + "?name=" + Api.escape(id), body);
    }

    /** Prepares a transaction whose rows are flushed. */
    public Prepared prepare(String id) {
        Json answer = call(id, "prepare", null);
        return new Prepared(
                id, answer.get("producerId").number(), answer.get("producerEpoch").number());
    }

    /**
     * Commits it. That can be repeated until its id is used again; afterwards the error has the
     * status 410.
     */
    public void commit(Prepared prepared) {
        call(
                prepared.id(),
                "commit",
                Map.of(
                        "producerId",
                        prepared.producerId(),
                        "producerEpoch",
                        prepared.producerEpoch()));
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
