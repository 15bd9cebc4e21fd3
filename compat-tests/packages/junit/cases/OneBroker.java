import static org.junit.jupiter.api.Assertions.*;

import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import strom.junit.*;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** The offsets also show that each test has a new broker. */
@EmbeddedStrom(topics = "orders", partitions = 2)
class OneBroker {
    static final String REPEATS = "enable.idempotence=false";

    @Test
    void onlyALostResponseLeavesADuplicate(Strom strom) throws Exception {
        try (var fault = strom.fault("Produce").loseRequest()) {
            assertEquals(0, Clients.send(strom, REPEATS));
        }
        try (var fault = strom.fault("Produce").skip(1).times(2).loseResponse()) {
            assertEquals(1, Clients.send(strom, REPEATS));
            assertEquals(4, Clients.send(strom, REPEATS));
        }
    }

    @Test
    void anAppliedErrorLeavesTheRecord(Strom strom) throws Exception {
        var requests = strom.fault("Produce").client("shop").every(2).always();
        try (var fault = requests.applied().error("NOT_LEADER_OR_FOLLOWER")) {
            String[] settings = {REPEATS, "retries=0", "client.id=shop"};
            for (int round = 0; round < 2; round++) {
                Clients.send(strom, settings);
                var error =
                        assertThrows(ExecutionException.class, () -> Clients.send(strom, settings));
                assertInstanceOf(NotLeaderOrFollowerException.class, error.getCause());
            }
        }
        assertEquals(List.of(0L, 4L), Clients.offsets(strom));
    }

    @Test
    void responsesAreHeldAndDelayed(Strom strom) throws Exception {
        try (var producer = Clients.producer(strom, "request.timeout.ms=100000")) {
            try (var fault = strom.fault("Produce").hold()) {
                var sent = producer.send(Clients.TEA);
                fault.await();
                assertEquals(List.of(0L, 1L), Clients.offsets(strom));
                assertFalse(sent.isDone());
            }
            producer.flush();
            try (var fault = strom.fault("Produce").delay(Duration.ofMillis(300))) {
                long start = System.nanoTime();
                producer.send(Clients.TEA).get();
                assertTrue(System.nanoTime() - start > 250_000_000);
            }
        }
    }

    @Test
    void aFaultThatNeverFiredFails(Strom strom) throws Exception {
        var fault = strom.fault("Produce").topic("other").loseResponse();
        Clients.send(strom);
        assertTrue(
                assertThrows(AssertionError.class, fault::close)
                        .getMessage()
                        .contains("never fired"));
        var held = strom.fault("OffsetCommit").group("billing").hold();
        assertThrows(AssertionError.class, () -> held.await(Duration.ofMillis(1)));
        strom.brokers().get(0).kill();
        assertThrows(AssertionError.class, held::close);
    }

    @Test
    void aFaultThatFiredCountsAfterARestart(Strom strom) throws Exception {
        String address = strom.bootstrap();
        try (var fault = strom.fault("Produce").loseResponse()) {
            Clients.send(strom);
            strom.brokers().get(0).stop();
            strom.brokers().get(0).start();
        }
        assertEquals(address, strom.bootstrap());
        assertEquals(1, Clients.send(strom));
    }

    @Test
    void aRefusalHasTheProgramsMessage(Strom strom) {
        var error =
                assertThrows(
                        StromException.class,
                        () -> strom.fault("OffsetCommit").error("UNKNOWN_MEMBER_ID"));
        assertTrue(error.getMessage().contains("evict"), error.getMessage());
    }

    @Test
    void anEvictedMemberCannotCommit(Strom strom) {
        for (String group : List.of("all", "one")) {
            try (var consumer =
                    Clients.consumer(
                            strom,
                            "group.id=" + group,
                            "enable.auto.commit=false",
                            "fetch.max.wait.ms=10")) {
                consumer.subscribe(List.of("orders"));
                while (consumer.assignment().isEmpty()) {
                    consumer.poll(Duration.ofMillis(10));
                }
                assertEquals(2, consumer.assignment().size());
                if (group.equals("all")) {
                    strom.evict(group);
                } else {
                    strom.evict(group, consumer.groupMetadata().memberId());
                }
                var offsets = Map.of(Clients.ORDERS, new OffsetAndMetadata(0));
                assertThrows(CommitFailedException.class, () -> consumer.commitSync(offsets));
            }
        }
    }

    @Test
    void aFencedProducerCannotCommit(Strom strom) throws Exception {
        try (var producer = Clients.producer(strom, "transactional.id=billing-1")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(Clients.TEA).get();
            strom.fence("billing-1");
            assertThrows(KafkaException.class, producer::commitTransaction);
        }
    }

    @Nested
    class Inside {
        @Test
        void recordsExpire(Strom strom) throws Exception {
            Clients.send(strom);
            Clients.send(strom);
            strom.expire("orders", 0, 1);
            assertEquals(List.of(1L, 2L), Clients.offsets(strom));
            strom.expire("orders");
            assertEquals(List.of(2L, 2L), Clients.offsets(strom));
        }
    }
}
