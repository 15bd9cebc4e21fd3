import static org.junit.jupiter.api.Assertions.*;

import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

import strom.junit.*;

import java.util.concurrent.ExecutionException;

@EmbeddedStrom(
        topics = "orders",
        brokers = 2,
        users = "ann=se=cret",
        acls = "ann producer topic=orders")
class WithUsers {
    @Test
    void aPermissionIsRevokedAndGranted(Strom strom) throws Exception {
        assertEquals(0, send(strom, "PLAIN", "plain.PlainLoginModule"));
        strom.revoke("ann write topic=orders");
        var error =
                assertThrows(
                        ExecutionException.class,
                        () -> send(strom, "PLAIN", "plain.PlainLoginModule"));
        assertInstanceOf(TopicAuthorizationException.class, error.getCause());
        assertThrows(StromException.class, () -> strom.revoke("ann write topic=orders"));
        strom.grant("ann write topic=orders");
        assertEquals(1, send(strom, "SCRAM-SHA-256", "scram.ScramLoginModule"));
    }

    static long send(Strom strom, String mechanism, String module) throws Exception {
        return Clients.send(
                strom,
                "enable.idempotence=false",
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=" + mechanism,
                "sasl.jaas.config=org.apache.kafka.common.security."
                        + module
                        + " required username=ann password=\"se=cret\";");
    }
}
