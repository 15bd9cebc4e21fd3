package strom.client;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The two phases of committing the transactions of {@link RowProducer}, which need no producer. */
public final class Transactions {
    /** A record of a transaction, by which the log tells its fate when the coordinator cannot. */
    public static final class Witness implements Serializable {
        private static final long serialVersionUID = 1L;

        public final String topic;
        public final String topicId;
        public final int partition;
        public final long offset;

        public Witness(String topic, String topicId, int partition, long offset) {
            this.topic = topic;
            this.topicId = topicId;
            this.partition = partition;
            this.offset = offset;
        }
    }

    /** A transaction with the producer that has begun it; its witness may be null. */
    public static final class Transaction implements Serializable {
        private static final long serialVersionUID = 1L;

        public final String id;
        public final long producerId;
        public final long producerEpoch;
        public final Witness witness;

        public Transaction(String id, long producerId, long producerEpoch, Witness witness) {
            this.id = id;
            this.producerId = producerId;
            this.producerEpoch = producerEpoch;
            this.witness = witness;
        }

        private Object producer() {
            return Map.of("producer", producerId, "producerEpoch", producerEpoch);
        }
    }

    /** What has become of a transaction that its coordinator no longer has. */
    public enum Fate {
        COMMITTED,
        /** It was aborted, or nothing shows that it was not. */
        LOST,
        /** Retention or compaction has removed its witness, as they do after either end. */
        FORGOTTEN
    }

    private final Api api;

    public Transactions(Api api) {
        this.api = api;
    }

    /** The id of a sink's transaction. */
    public static String id(String prefix, int task, int number) {
        return prefix + "-" + task + "-" + number;
    }

    /** The task in an {@link #id}, or -1 if that is not of a sink with this prefix. */
    public static int task(String prefix, String id) {
        Matcher parts = Pattern.compile(Pattern.quote(prefix) + "-(\\d{1,9})-\\d{1,9}").matcher(id);
        return parts.matches() ? Integer.parseInt(parts.group(1)) : -1;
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
                id, answer.get("producer").number(), answer.get("producerEpoch").number(), null);
    }

    /** Lets a transaction whose rows are flushed wait for its commit, however long that takes. */
    public Transaction prepare(Transaction transaction, Witness witness) {
        call(transaction.id, "prepare", transaction.producer());
        return new Transaction(
                transaction.id, transaction.producerId, transaction.producerEpoch, witness);
    }

    /**
     * Commits it. That can be repeated until its id is used again; afterwards the error has the
     * status 410.
     */
    public void commit(Transaction transaction) {
        call(transaction.id, "commit", transaction.producer());
    }

    /** Whether the last transaction of an id has ended with a commit. */
    public boolean isCommitted(String id) {
        return api.find("GET", "/api/v1/transactions/-?name=" + Api.escape(id))
                .filter(answer -> answer.get("state").text().endsWith("Commit"))
                .isPresent();
    }

    /** Finds out about a transaction whose commit got the status 410. */
    public Fate fate(Transaction transaction) {
        Witness witness = transaction.witness;
        if (witness == null) {
            return Fate.LOST;
        }
        String path = Api.topicPath(witness.topic);
        Json table = api.find("GET", path + "/table").orElse(new Json(null));
        if (!TopicTable.topicIdOf(table.get("topicId").text()).equals(witness.topicId)) {
            return Fate.LOST;
        }
        Json partition = table.get("partitions").items().get(witness.partition);
        if (witness.offset < partition.get("logStartOffset").number()) {
            return Fate.FORGOTTEN;
        }
        String query =
                String.format(
                        "/records?isolation=read_uncommitted&limit=1&fields=offset"
                                + "&partitions=%d&from=%d",
                        witness.partition, witness.offset);
        for (Json record : api.call("GET", path + query, null).get("records").items()) {
            if (record.get("offset").number() == witness.offset) {
                return record.has("transaction") ? Fate.LOST : Fate.COMMITTED;
            }
        }
        return witness.offset < partition.get("compactedOffset").number()
                ? Fate.FORGOTTEN
                : Fate.LOST;
    }

    public void abort(String id) {
        call(id, "abort", null);
    }

    /** The ids of a sink that have an open transaction, at all coordinators. */
    public List<String> listOpen(String prefix) {
        Json answer = api.call("GET", "/api/v1/transactions?state=Ongoing", null);
        if (!answer.get("unreachable").items().isEmpty()) {
            throw new StromException(
                    "The open transactions are not known while the brokers "
                            + answer.get("unreachable")
                            + " do not answer.");
        }
        return answer.get("transactions").items().stream()
                .map(each -> each.get("transactionalId").text())
                .filter(id -> task(prefix, id) >= 0)
                .collect(Collectors.toList());
    }
}
