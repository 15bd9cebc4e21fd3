package strom.junit;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Resolves the parameters of type {@link Strom}, ends the faults that a test has left open, and
 * gives a failure the brokers' logs. It must load without Spring.
 */
final class StromExtension
        implements ParameterResolver,
                BeforeEachCallback,
                AfterTestExecutionCallback,
                AfterEachCallback {
    /** For each class that Spring runs, what finds the broker of its application context. */
    static final Map<Class<?>, Supplier<Strom>> OF_SPRING = new ConcurrentHashMap<>();

    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(StromExtension.class);

    /** The faults of the test that this thread runs. Tests that share a broker can run at once. */
    private static final ThreadLocal<List<Fault>> FAULTS_OF_TEST = new ThreadLocal<>();

    static void closeAfterTest(Fault fault) {
        Optional.ofNullable(FAULTS_OF_TEST.get()).ifPresent(faults -> faults.add(fault));
    }

    /** The annotation of a class, or that of the class around a nested one. */
    static Optional<EmbeddedStrom> annotation(Class<?> type) {
        boolean isInner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
        return AnnotationSupport.findAnnotation(type, EmbeddedStrom.class)
                .or(() -> isInner ? annotation(type.getEnclosingClass()) : Optional.empty());
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Strom.class;
    }

    @Override
    public Strom resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = context.getRequiredTestClass();
        if (OF_SPRING.containsKey(type)) {
            return OF_SPRING.get(type).get();
        }
        // The store of a test also looks into that of its class.
        return context.getStore(NAMESPACE)
                .getOrComputeIfAbsent(annotation(type).orElseThrow(), Stored::new, Stored.class)
                .strom;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        FAULTS_OF_TEST.set(new ArrayList<>());
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        context.getExecutionException().ifPresent(error -> addLogs(context, error));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        List<Fault> faults = Optional.ofNullable(FAULTS_OF_TEST.get()).orElse(List.of());
        FAULTS_OF_TEST.remove();
        closeAll(faults);
    }

    private static void closeAll(Collection<Fault> faults) {
        Assertions.assertAll(faults.stream().map(fault -> fault::close));
    }

    /** Every report of a failure prints its suppressed exceptions. */
    private static void addLogs(ExtensionContext context, Throwable error) {
        Class<?> type = context.getRequiredTestClass();
        Optional<Strom> strom =
                OF_SPRING.containsKey(type)
                        ? Optional.of(OF_SPRING.get(type).get())
                        : annotation(type)
                                .map(key -> context.getStore(NAMESPACE).get(key, Stored.class))
                                .map(stored -> stored.strom);
        for (Broker broker : strom.map(Strom::brokers).orElse(List.of())) {
            error.addSuppressed(new BrokerLog(broker));
        }
    }

    /** JUnit closes it with its store: by the first interface until 5.12, then by the second. */
    @SuppressWarnings("deprecation")
    private static final class Stored
            implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        final Strom strom;

        Stored(EmbeddedStrom annotation) {
            strom = Strom.start(annotation);
        }

        @Override
        public void close() {
            try {
                closeAll(strom.faults);
            } finally {
                strom.delete();
            }
        }
    }
}
