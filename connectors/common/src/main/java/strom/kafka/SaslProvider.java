package strom.kafka;

import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClient;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

import java.security.Provider;
import java.security.Security;
import java.util.Map;
import java.util.UUID;

import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslClientFactory;
import javax.security.sasl.SaslException;

/**
 * Offers the SASL mechanisms of the embedded kafka-clients to them alone, while a producer is open.
 *
 * <p>Kafka registers its mechanisms with the JVM, for good and under fixed names. The first copy of
 * kafka-clients would thus answer the logins of all others, with classes that they do not know, and
 * could never be unloaded.
 */
final class SaslProvider extends Provider {
    private static final long serialVersionUID = 1L;

    private static final SaslProvider OWN = new SaslProvider();
    private static int producerCount;

    private static final class OnlyForOwn implements SaslClientFactory {
        final SaslClientFactory factory;

        OnlyForOwn(SaslClientFactory factory) {
            this.factory = factory;
        }

        /** After a null, the JVM asks the next provider. */
        @Override
        public SaslClient createSaslClient(
                String[] mechanisms,
                String user,
                String protocol,
                String server,
                Map<String, ?> properties,
                CallbackHandler handler)
                throws SaslException {
            return handler instanceof AuthenticateCallbackHandler
                    ? factory.createSaslClient(
                            mechanisms, user, protocol, server, properties, handler)
                    : null;
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> properties) {
            return factory.getMechanismNames(properties);
        }
    }

    private SaslProvider() {
        super("Strom-" + UUID.randomUUID(), "1", "SASL for the producers of Strom's connector");
        // Each of these registers Kafka's providers when it is first used.
        new PlainLoginModule();
        new ScramLoginModule();
        new OAuthBearerLoginModule();
        for (Provider each : Security.getProviders()) {
            if (each.getClass().getClassLoader() == getClass().getClassLoader()) {
                Security.removeProvider(each.getName());
            }
        }
        offer(new ScramSaslClient.ScramSaslClientFactory());
        offer(new OAuthBearerSaslClient.OAuthBearerSaslClientFactory());
    }

    private void offer(SaslClientFactory factory) {
        for (String mechanism : factory.getMechanismNames(Map.of())) {
            putService(
                    new Service(this, "SaslClientFactory", mechanism, "", null, null) {
                        @Override
                        public Object newInstance(Object parameter) {
                            return new OnlyForOwn(factory);
                        }
                    });
        }
    }

    static synchronized void acquire() {
        if (producerCount++ == 0) {
            Security.insertProviderAt(OWN, 1);
        }
    }

    static synchronized void release() {
        if (--producerCount == 0) {
            Security.removeProvider(OWN.getName());
        }
    }
}
