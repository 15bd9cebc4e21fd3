import org.junit.jupiter.api.Test;

import strom.junit.*;

/** Waits to be killed, with one broker that runs and one that is paused. */
@EmbeddedStrom(brokers = 2)
class Abandoned {
    @Test
    void waits(Strom strom) throws Exception {
        strom.brokers().get(1).pause().close();
        try (var pause = strom.brokers().get(1).pause()) {
            System.out.println("paused\n");
            System.in.read();
        }
    }
}
