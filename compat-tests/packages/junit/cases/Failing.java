import static org.junit.jupiter.api.Assertions.*;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import strom.junit.*;

/** Its tests share a broker, and run in the order of their names. */
@EmbeddedStrom(topics = "orders")
@TestMethodOrder(MethodOrderer.MethodName.class)
class Failing {
    @BeforeAll
    static void start(Strom strom) {
        strom.fault("OffsetCommit").hold();
    }

    @Test
    void asserts() {
        fail("no tea");
    }

    @Test
    void forgetsItsFault(Strom strom) {
        strom.fault("Produce").error("INVALID_RECORD");
    }

    @Test
    void meetsOnlyItsOwnFault(Strom strom) throws Exception {
        strom.fault("Produce").loseResponse();
        assertEquals(0, Clients.send(strom));
    }
}
