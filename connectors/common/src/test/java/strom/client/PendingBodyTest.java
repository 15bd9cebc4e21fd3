package strom.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;

import org.junit.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeoutException;

public class PendingBodyTest {
    @Test
    public void aBodyThatStopsIsGivenUp() {
        try (var connection = new SubmissionPublisher<List<ByteBuffer>>(Runnable::run, 1)) {
            PendingBody body = new PendingBody();
            connection.subscribe(body);
            connection.submit(List.of(ByteBuffer.allocate(1)));
            assertThrows(TimeoutException.class, () -> body.await(Duration.ZERO));
            assertEquals(0, connection.getNumberOfSubscribers());
        }
    }
}
