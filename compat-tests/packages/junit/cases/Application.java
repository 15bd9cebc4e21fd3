import static org.junit.jupiter.api.Assertions.*;

import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;

import strom.junit.*;

import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Records, waits and events, as the test of an application uses them. */
@EmbeddedStrom(
        topics = "orders",
        partitions = 2,
        http = true,
        settings = "log.cleanup.policy=compact")
class Application {
    @Test
    void recordsComeBackAsTheyWere(Strom strom) {
        String order = "{\"item\": \"t\\u00e9a\\n\", \"of\": [1, -2.50, true, null, {}]}";
        NewRecords records = strom.to("orders").partition(1).timestamp(17);
        records.key("o\u2028\"1").header("a\"b", "c").header("none", null).produce(order);
        records.key(new byte[] {-1}).produce(new byte[] {0, -2});
        records.produceTombstone();
        List<TopicRecord> read = strom.consume("orders");
        TopicRecord first = read.get(0);
        assertEquals(List.of("o\u2028\"1", order), List.of(first.key(), first.value()));
        assertEquals("{a\"b=c, none=null}", first.headers().toString());
        assertEquals(
                List.of(1, 17L, 2L),
                List.of(first.partition(), first.timestamp(), read.get(2).offset()));
        var of = Arrays.asList(1L, new BigDecimal("-2.50"), true, null, Map.of());
        assertEquals(Map.of("item", "t\u00e9a\n", "of", of), first.json());
        assertArrayEquals(new byte[] {-1}, read.get(1).keyBytes());
        assertArrayEquals(new byte[] {0, -2}, read.get(1).valueBytes());
        assertThrows(StromException.class, read.get(1)::json);
        assertNull(read.get(2).value());
    }

    @Test
    void waitsEndWhenTheConsumerIsDone(Strom strom) {
        var done =
                CompletableFuture.runAsync(
                        () -> {
                            strom.await().members("billing", 1);
                            strom.to("orders")
                                    .key("a")
                                    .produce("{\"amount\": 5}", "{\"amount\": 500}");
                            strom.await().commits("billing");
                        });
        int read = 0;
        try (var consumer = Clients.consumer(strom, "group.id=billing", "fetch.max.wait.ms=10")) {
            consumer.subscribe(List.of("orders"));
            while (!done.isDone()) {
                read += consumer.poll(Duration.ofMillis(10)).count();
                consumer.commitSync();
            }
        }
        done.join();
        assertEquals(2, read);
        assertEquals(2, strom.await().records("orders", 2).size());
        assertEquals(1, strom.await().record("orders", "amount > 100").offset());
        assertEquals(1, strom.consume("orders", "amount < 100").size());
        Waits brief = strom.await(Duration.ofSeconds(1));
        var error = assertThrows(AssertionError.class, () -> brief.records("orders", 3));
        assertTrue(error.getMessage().contains("it has 2 committed records"), error.getMessage());
    }

    @Test
    void aTopicIsCompactedAndDeleted(Strom strom) {
        strom.to("orders").key("a").produce("tea", "milk");
        strom.compact("orders");
        assertEquals("milk", strom.consume("orders").get(0).value());
        strom.deleteTopic("orders");
        assertThrows(StromException.class, () -> strom.consume("orders"));
    }

    @Test
    void openTransactionsAreAborted(Strom strom) throws Exception {
        try (var producer = Clients.producer(strom, "transactional.id=billing-1")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(Clients.TEA).get();
            strom.abortTransactions();
            assertThrows(KafkaException.class, producer::commitTransaction);
        }
        assertEquals(List.of(), strom.consume("orders"));
    }

    @Test
    void aPartitionAndTheRegistryFail(Strom strom) throws Exception {
        try (var fault =
                strom.fault("Produce").topic("orders").partition(0).error("INVALID_RECORD")) {
            strom.to("orders").partition(1).key("a").produce("tea");
            assertThrows(ExecutionException.class, () -> Clients.send(strom));
        }
        var request = HttpRequest.newBuilder(URI.create(strom.url() + "/subjects")).build();
        var client = HttpClient.newHttpClient();
        try (var fault = strom.fault("Registry").error("503")) {
            assertEquals(
                    503, client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode());
            assertEquals(
                    "[]",
                    client.send(request, HttpResponse.BodyHandlers.ofString()).body().strip());
        }
    }
}
