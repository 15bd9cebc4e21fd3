package strom.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

public class PlacingQueueTest {
    private static final byte[] ROW = {1};

    @Rule public final Broker broker = new Broker();

    private final BlockingQueue<Integer> partitions = new LinkedBlockingQueue<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private PlacingQueue queue;

    @Before
    public void open() {
        queue =
                new PlacingQueue(
                        new KeyPlaces(broker.table("id")),
                        (place, value) -> partitions.add(place.partition),
                        failures::add);
    }

    @After
    public void close() {
        queue.close();
    }

    @Test
    public void aRowGoesToTheFirstPlaceAndADeleteToAll() {
        queue.add(List.of(10), ROW);
        queue.add(List.of(20), null);
        queue.flush();
        assertEquals(List.of(10, 20, 21), List.copyOf(partitions));
    }

    @Test
    public void aSingleRowLeavesWithoutAFlush() throws InterruptedException {
        for (Integer id : List.of(1, 2)) {
            queue.add(List.of(id), ROW);
            assertEquals(id, partitions.poll(1, TimeUnit.MINUTES));
        }
    }

    @Test
    public void rowsKeepTheirOrderAndShareCalls() {
        List<Integer> ids = IntStream.range(0, 5000).boxed().collect(Collectors.toList());
        ids.forEach(id -> queue.add(List.of(id), ROW));
        queue.flush();
        assertEquals(ids, List.copyOf(partitions));
        assertTrue(broker.calls.toString(), broker.calls.size() < ids.size() / 10);
    }

    @Test
    public void aCallThatIsTooLargeIsHalved() {
        broker.maxKeys = 2;
        List<Integer> ids = IntStream.range(0, 9).boxed().collect(Collectors.toList());
        ids.forEach(id -> queue.add(List.of(id), ROW));
        queue.flush();
        assertEquals(ids, List.copyOf(partitions));
    }

    @Test
    public void noRowLeavesAfterAFailure() {
        broker.maxKeys = 0;
        queue.add(List.of(1), ROW);
        queue.flush();
        broker.maxKeys = KeyPlaces.MAX_BATCH;
        IntStream.range(0, 3000).forEach(id -> queue.add(List.of(id), ROW));
        queue.flush();
        assertEquals(1, failures.size());
        assertEquals(List.of(), List.copyOf(partitions));
    }
}
