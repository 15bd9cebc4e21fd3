import static org.junit.jupiter.api.Assertions.*;

import org.junit.jupiter.api.*;
import org.junit.jupiter.api.extension.*;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;

import strom.junit.*;

/** Its classes run in this order. */
class WithSpring {
    /** What SpringExtension does, which Debian's Spring 4 lacks. */
    static class Bridge implements TestInstancePostProcessor, AfterAllCallback {
        @Override
        public void postProcessTestInstance(Object test, ExtensionContext context)
                throws Exception {
            new TestContextManager(test.getClass()).prepareTestInstance(test);
        }

        @Override
        public void afterAll(ExtensionContext context) throws Exception {
            new TestContextManager(context.getRequiredTestClass()).afterTestClass();
        }
    }

    static class Shop implements DisposableBean {
        @Value("${spring.kafka.bootstrap-servers}")
        String address;

        @Value("${spring.embedded.kafka.brokers}")
        String embedded;

        @Autowired Strom strom;
        long lastOffset = -1;

        @Override
        public void destroy() throws Exception {
            lastOffset = Clients.send(strom);
        }
    }

    @ExtendWith(Bridge.class)
    @ContextConfiguration(classes = Shop.class)
    @EmbeddedStrom(topics = "orders")
    static class First {
        static Shop first;
        @Autowired Shop shop;

        @Test
        void theTestAndTheApplicationHaveOneBroker(Strom strom) throws Exception {
            first = first == null ? shop : first;
            assertSame(shop.strom, strom);
            assertEquals(strom.bootstrap(), shop.address);
            assertEquals(strom.bootstrap(), shop.embedded);
            assertEquals(offset(), Clients.send(strom));
        }

        long offset() {
            return 0;
        }
    }

    @EmbeddedStrom(topics = "orders", partitions = 2)
    static class Different extends First {}

    @DirtiesContext
    static class Equal extends First {
        @Override
        long offset() {
            return 1;
        }
    }

    static class AfterDirty extends First {
        @AfterAll
        static void theOldBrokerEndedAfterItsApplication() {
            assertEquals(2, first.lastOffset);
            assertThrows(StromException.class, () -> first.strom.expire("orders"));
        }
    }
}
