package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** How a connector reaches a cluster: the options of its catalog. */
public final class Connection extends Value implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The names of the options, besides those that begin with {@link #KAFKA_PREFIX}. */
    public static final List<String> OPTIONS =
            List.of(
                    "url",
                    "username",
                    "password",
                    "token",
                    "retry.timeout.ms",
                    "ssl.truststore.location",
                    "ssl.truststore.password",
                    "ssl.keystore.location",
                    "ssl.keystore.password");

    /** Options with this prefix are passed to Kafka's producer. */
    public static final String KAFKA_PREFIX = "properties.";

    public final Map<String, String> options;

    public Connection(Map<String, String> options) {
        this.options = Map.copyOf(options);

        for (String name : options.keySet()) {
            if (!isOption(name)) {
                throw new StromException(
                        "The option '" + name + "' is not known. These are: " + OPTIONS);
            }
        }
        if (options.getOrDefault("url", "").isBlank()) {
            throw new StromException(
                    "The option 'url' is missing. It is a broker's HTTP address, such as"
                            + " http://localhost:9644.");
        }
        if (options.containsKey("username") != options.containsKey("password")) {
            throw new StromException("The options 'username' and 'password' need each other.");
        }
        // Java's own complaint about a header would quote it.
        if (!options.getOrDefault("token", "").strip().matches("[ -~]*")) {
            throw new StromException("The option 'token' has a character that no token has.");
        }
        if (!options.getOrDefault("retry.timeout.ms", "0").matches("\\d{1,12}")) {
            throw new StromException(
                    "The option 'retry.timeout.ms' must be a number of milliseconds.");
        }
    }

    @Override
    protected List<?> parts() {
        return Arrays.asList(options);
    }

    public static boolean isOption(String name) {
        return OPTIONS.contains(name) || name.startsWith(KAFKA_PREFIX);
    }

    /** The addresses of some brokers, without a slash or the API's path at the end. */
    List<String> urls() {
        List<String> urls = new ArrayList<>();
        for (String given : options.get("url").strip().split("[,;\\s]+")) {
            String url =
                    (given.contains("://") ? given : "http://" + given)
                            .replaceFirst("(/api/v1)?/*$", "");
            if (options.get("url").contains("@")
                    || !url.matches("(?i)https?://[^?#]+")
                    || URI.create(url).getHost() == null) {
                throw new StromException(
                        "The option 'url' takes HTTP addresses without a login, such as"
                                + " http://localhost:9644. Java refuses a host name with an"
                                + " underscore.");
            }
            urls.add(url);
        }
        return urls;
    }

    Duration retryTimeout() {
        return Duration.ofMillis(
                Long.parseLong(options.getOrDefault("retry.timeout.ms", "120000")));
    }

    Optional<String> authorization() {
        if (!options.containsKey("username")) {
            return Optional.ofNullable(options.get("token"))
                    .map(token -> "Bearer " + token.strip());
        }
        String login = options.get("username") + ":" + options.get("password");
        return Optional.of("Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }

    SSLContext sslContext() {
        try {
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store("ssl.truststore"));
            KeyManagerFactory keys =
                    KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store("ssl.keystore"), password("ssl.keystore"));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException error) {
            throw new StromException(
                    "Cannot load the key store or the trust store: " + error, error);
        }
    }

    private char[] password(String store) {
        return options.containsKey(store + ".password")
                ? options.get(store + ".password").toCharArray()
                : null;
    }

    /**
     * Reads PKCS #12, JKS, or trusted certificates in PEM; returns null if the store is not set.
     */
    private KeyStore store(String name) throws IOException, GeneralSecurityException {
        String location = options.get(name + ".location");
        if (location == null) {
            return null;
        }
        if (name.equals("ssl.keystore") || !trustsPem()) {
            return KeyStore.getInstance(new File(location), password(name));
        }
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream file = Files.newInputStream(Path.of(location))) {
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                store.setCertificateEntry("ca" + store.size(), each);
            }
        }
        return store;
    }

    private boolean trustsPem() {
        String location = options.get("ssl.truststore.location");
        try {
            return location != null
                    && new String(Files.readAllBytes(Path.of(location)), UTF_8)
                            .contains("-----BEGIN");
        } catch (IOException error) {
            throw new StromException("Cannot read the trust store: " + error, error);
        }
    }

    /**
     * The settings of a producer for one of the cluster's listeners, with the same login and
     * certificates.
     */
    Map<String, Object> producerSettings(List<Json> listeners) {
        URI url = URI.create(urls().get(0));
        String wanted =
                (options.containsKey("username") ? "SASL_" : "")
                        + (url.getScheme().equalsIgnoreCase("https") ? "SSL" : "PLAINTEXT");
        Comparator<Json> fit =
                Comparator.comparing(each -> each.get("securityProtocol").text().equals(wanted));
        Json listener =
                Collections.max(
                        listeners,
                        fit.thenComparing(each -> servers(each, url).contains(url.getHost())));
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", servers(listener, url));
        // What is read with TLS is never written without it, unless the user says so.
        settings.put(
                "security.protocol",
                listener.get("securityProtocol")
                        .text()
                        .replace("PLAINTEXT", wanted.replace("SASL_", "")));
        settings.put("batch.size", 128 << 10);
        if (trustsPem()) {
            settings.put("ssl.truststore.type", "PEM");
        }
        if (options.containsKey("username")) {
            String mechanism =
                    options.getOrDefault(KAFKA_PREFIX + "sasl.mechanism", "SCRAM-SHA-512");
            String module =
                    mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
            settings.put("sasl.mechanism", mechanism);
            settings.put(
                    "sasl.jaas.config",
                    String.format(
                            "org.apache.kafka.common.security.%s required username=%s password=%s;",
                            module,
                            new Json(options.get("username")),
                            new Json(options.get("password"))));
        }
        options.forEach(
                (name, value) -> {
                    if (name.startsWith(KAFKA_PREFIX)) {
                        settings.put(name.substring(KAFKA_PREFIX.length()), value);
                    } else if (name.startsWith("ssl.")) {
                        settings.putIfAbsent(name, value);
                    }
                });
        return settings;
    }

    private static String servers(Json listener, URI url) {
        List<String> servers = new ArrayList<>();
        for (Json broker : listener.get("brokers").items()) {
            String host = broker.get("host").text();
            servers.add((host.isEmpty() ? url.getHost() : host) + ":" + broker.get("port"));
        }
        return String.join(",", servers);
    }

    /** Leaves out the secrets, since engines print their plans. */
    @Override
    public String toString() {
        return options.get("url");
    }
}
