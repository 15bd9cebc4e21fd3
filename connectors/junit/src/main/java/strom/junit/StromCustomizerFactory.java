package strom.junit;

import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextManager;

import java.util.List;
import java.util.Map;

/**
 * Gives each application context of an annotated class its own broker. Spring keeps a context for
 * later classes, so a broker that ended with its class would be gone too early.
 */
public final class StromCustomizerFactory implements ContextCustomizerFactory {
    private static final String BEAN = "embeddedStrom";

    /** Spring calls it for the line in {@code spring.factories}. */
    public StromCustomizerFactory() {}

    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> type, List<ContextConfigurationAttributes> attributes) {
        EmbeddedStrom annotation = StromExtension.annotation(type).orElse(null);
        if (annotation == null) {
            return null;
        }
        StromExtension.OF_SPRING.put(type, () -> brokerOf(type));
        return new Customizer(annotation);
    }

    /** All managers share one cache, so this one finds the context that the test has. */
    private static Strom brokerOf(Class<?> type) {
        return new TestContextManager(type)
                .getTestContext()
                .getApplicationContext()
                .getBean(BEAN, Strom.class);
    }

    /** It is part of the cache's key, so classes share a context only with equal annotations. */
    private static final class Customizer implements ContextCustomizer {
        private final EmbeddedStrom annotation;

        Customizer(EmbeddedStrom annotation) {
            this.annotation = annotation;
        }

        @Override
        public void customizeContext(
                ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            if (context.getParent() != null && context.getParent().containsBean(BEAN)) {
                return;
            }
            Strom strom = Strom.start(annotation);
            DefaultSingletonBeanRegistry beans =
                    (DefaultSingletonBeanRegistry) context.getBeanFactory();
            beans.registerSingleton(BEAN, strom);
            // The first bean is destroyed last, so the application's clients can close in order.
            beans.registerDisposableBean(BEAN, strom::delete);
            Map<String, Object> properties =
                    Map.of(
                            "spring.kafka.bootstrap-servers", strom.bootstrap(),
                            "spring.embedded.kafka.brokers", strom.bootstrap());
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(BEAN, properties));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Customizer
                    && annotation.equals(((Customizer) other).annotation);
        }

        @Override
        public int hashCode() {
            return annotation.hashCode();
        }
    }
}
