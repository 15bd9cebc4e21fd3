package strom.client;

import static org.junit.Assert.assertEquals;

import org.junit.Rule;
import org.junit.Test;

import java.util.List;
import java.util.Optional;

public class OneTransactionTest {
    @Rule public final Broker broker = new Broker();

    @Test
    public void anAttemptAfterTheCommitWritesNothing() {
        TopicTable table = broker.described("{\"topic\": \"t\", \"topicId\": \"x\"}");
        RecordEncoder encoder = new RecordEncoder(table, List.of(TableField.VALUE));
        assertEquals(
                Optional.empty(),
                new OneTransaction(null).begin(encoder, new RowProducer.Listener() {}));
    }
}
