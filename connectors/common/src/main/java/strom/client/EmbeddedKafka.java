package strom.client;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Enumeration;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Loads the kafka-clients that lie as a jar inside the connector's, where no other class loader
 * finds them. So a job or Flink's Kafka connector may bring any other version.
 *
 * <p>Relocating the classes would do that too, but settings could then not name them, and no
 * plug-in that was compiled against Kafka would fit. Here they keep their names, and {@link
 * PlugIns} links a job's plug-ins against them.
 */
final class EmbeddedKafka extends ClassLoader {
    private static final String JAR = "strom/kafka/kafka-clients.jar";

    /** The connector's own classes that use Kafka's. */
    private static final String BRIDGE = "strom.kafka.";

    /** Both sides are weak, so that the classes of a job that has ended can be unloaded. */
    private static final Map<ClassLoader, Reference<PlugIns>> OF_JOBS = new WeakHashMap<>();

    private static EmbeddedKafka shared;

    private final ZipFile jar;

    private EmbeddedKafka() throws IOException {
        super("strom-kafka", EmbeddedKafka.class.getClassLoader());
        try (InputStream embedded = getParent().getResourceAsStream(JAR)) {
            if (embedded == null) {
                throw new IOException("the job's jar lacks " + JAR);
            }
            Path copy = Files.createTempFile("strom-kafka", ".jar");
            Files.copy(embedded, copy, StandardCopyOption.REPLACE_EXISTING);
            jar = new ZipFile(copy.toFile(), ZipFile.OPEN_READ | ZipFile.OPEN_DELETE);
        }
    }

    /**
     * Calls an action with the factory of writers. Kafka finds classes by their names through the
     * thread's loader, which its own threads inherit.
     */
    static <T> T call(ClassLoader job, Function<RecordWriter.Factory, T> action) {
        Thread thread = Thread.currentThread();
        ClassLoader former = thread.getContextClassLoader();
        try {
            ClassLoader plugIns = plugInsOf(job);
            thread.setContextClassLoader(plugIns);
            Class<?> factory = plugIns.getParent().loadClass(BRIDGE + "Producers");
            return action.apply((RecordWriter.Factory) factory.getConstructor().newInstance());
        } catch (IOException | ReflectiveOperationException error) {
            throw new StromException("Cannot load Kafka's producer: " + error, error);
        } finally {
            thread.setContextClassLoader(former);
        }
    }

    private static synchronized PlugIns plugInsOf(ClassLoader job) throws IOException {
        if (shared == null) {
            shared = new EmbeddedKafka();
        }
        PlugIns known = OF_JOBS.containsKey(job) ? OF_JOBS.get(job).get() : null;
        PlugIns plugIns = known == null ? new PlugIns(shared, job) : known;
        OF_JOBS.put(job, new WeakReference<>(plugIns));
        return plugIns;
    }

    private static String file(String name) {
        return name.replace('.', '/') + ".class";
    }

    private static byte[] bytes(ClassLoader source, String name) throws ClassNotFoundException {
        try (InputStream in = source.getResourceAsStream(file(name))) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException error) {
            throw new ClassNotFoundException(name, error);
        }
    }

    private boolean owns(String name) {
        return name.startsWith(BRIDGE) || jar.getEntry(file(name)) != null;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
            throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null || !owns(name)) {
            return loaded != null ? loaded : getParent().loadClass(name);
        }
        byte[] code = bytes(this, name);
        return defineClass(name, code, 0, code.length);
    }

    @Override
    public InputStream getResourceAsStream(String name) {
        ZipEntry entry = jar.getEntry(name);
        try {
            return entry == null
                    ? getParent().getResourceAsStream(name)
                    : jar.getInputStream(entry);
        } catch (IOException unreadable) {
            return null;
        }
    }

    /** Loads a job's classes a second time, so that those which use Kafka get the embedded one. */
    private static final class PlugIns extends ClassLoader {
        /** These have state that a plug-in must share with the engine, and use nothing of Kafka. */
        private static final String[] OF_ENGINES = {
            "org.apache.flink.",
            "org.apache.spark.",
            "org.apache.hadoop.",
            "org.apache.logging.",
            "org.apache.log4j.",
            "scala."
        };

        private final EmbeddedKafka kafka;
        private final ClassLoader job;

        PlugIns(EmbeddedKafka kafka, ClassLoader job) {
            super("strom-plug-ins", kafka);
            this.kafka = kafka;
            this.job = job;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve)
                throws ClassNotFoundException {
            if (kafka.owns(name) || name.startsWith("org.slf4j.")) {
                return kafka.loadClass(name);
            }
            if (Stream.of(OF_ENGINES).anyMatch(name::startsWith)
                    || getPlatformClassLoader().getResource(file(name)) != null) {
                return job.loadClass(name);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            byte[] code = bytes(job, name);
            return defineClass(name, code, 0, code.length);
        }

        @Override
        public URL getResource(String name) {
            return job.getResource(name);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return job.getResources(name);
        }
    }
}
