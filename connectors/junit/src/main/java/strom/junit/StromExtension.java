package strom.junit;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Resolves the parameters of type {@link Strom}. It must load without Spring. */
final class StromExtension implements ParameterResolver {
    /** For each class that Spring runs, what finds the broker of its application context. */
    static final Map<Class<?>, Supplier<Strom>> OF_SPRING = new ConcurrentHashMap<>();

    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(StromExtension.class);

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
            strom.delete();
        }
    }
}
