import static org.junit.jupiter.api.Assertions.*;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import strom.junit.*;

import java.util.List;

@EmbeddedStrom(topics = "orders", brokers = 3)
class ThreeBrokers {
    static Strom ofTheClass;

    @BeforeAll
    static void start(Strom strom) {
        ofTheClass = strom;
    }

    @Test
    void leadersMoveAndFail(Strom strom) throws Exception {
        assertSame(ofTheClass, strom);
        Broker first = strom.leader("orders", 0);
        Broker next = strom.moveLeader("orders", 0);
        assertNotSame(first, next);
        try (var fault = strom.fault("Produce").broker(next).loseResponse()) {
            assertEquals(0, Clients.send(strom));
        }
        assertSame(first, strom.moveLeader("orders", 0, first));
        first.kill();
        assertEquals(1, Clients.send(strom));

        // The first of these starts has no majority.
        List<Broker> brokers = strom.brokers();
        brokers.forEach(Broker::kill);
        brokers.forEach(Broker::start);
        assertEquals(2, Clients.send(strom));
    }
}
