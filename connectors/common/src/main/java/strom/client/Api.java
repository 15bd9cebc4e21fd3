package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Calls the HTTP API of a cluster. It repeats a call at other brokers while that may help. Any
 * thread may use it.
 */
public final class Api {
    static final class Answer {
        final HttpHeaders headers;
        final byte[] body;

        Answer(HttpHeaders headers, byte[] body) {
            this.headers = headers;
            this.body = body;
        }
    }

    /**
     * The thread of an HttpClient ends only when that is collected, and keeps a job's classes
     * loaded until then. So only those who use a client hold it.
     */
    private static final Map<Connection, Reference<Api>> SHARED = new HashMap<>();

    private static final Set<Integer> RETRIABLE = Set.of(429, 502, 503, 504);

    /** A broker that has not answered is avoided for so long. */
    private static final Duration REST = Duration.ofSeconds(10);

    /** The headers may take so long, and so may the body. A broker holds no call as long. */
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private final Connection connection;
    private final HttpClient http;
    private final CopyOnWriteArrayList<String> urls;
    private final Map<String, String> urlsOfBrokers = new ConcurrentHashMap<>();
    private final Map<String, Instant> restEnds = new ConcurrentHashMap<>();

    private Api(Connection connection) {
        this.connection = connection;
        urls = new CopyOnWriteArrayList<>(connection.urls());
        HttpClient.Builder client =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(Duration.ofSeconds(5))
                        .sslContext(connection.sslContext());
        // Handing an answer to a pool costs more than reading it, unless it must be decrypted.
        http = (usesTls() ? client : client.executor(Runnable::run)).build();
    }

    private boolean usesTls() {
        return urls.get(0).regionMatches(true, 0, "https:", 0, 6);
    }

    /** Returns the one client that the tasks of a process share. */
    public static synchronized Api of(Connection connection) {
        SHARED.values().removeIf(each -> each.get() == null);
        Api api = SHARED.containsKey(connection) ? SHARED.get(connection).get() : null;
        if (api == null) {
            api = new Api(connection);
            SHARED.put(connection, new WeakReference<>(api));
        }
        return api;
    }

    /** Escapes a name for a path or a query. */
    static String escape(Object name) {
        return URLEncoder.encode(name.toString(), UTF_8).replace("+", "%20");
    }

    static String topicPath(String topic) {
        return "/api/v1/topics/" + escape(topic);
    }

    /**
     * Takes the advertised URLs by broker id. A login that was given for HTTPS is never sent
     * without it.
     */
    void learn(Map<String, String> advertised) {
        advertised.forEach(
                (broker, url) -> {
                    if (url.startsWith("https:") || !usesTls()) {
                        urlsOfBrokers.put(broker, url);
                        urls.addIfAbsent(url);
                    }
                });
    }

    /** Throws soon if no broker answers, so that a wrong address is not retried for minutes. */
    public void check() {
        getOnce("/api/v1/topics?limit=1");
    }

    /** Asks each broker at most once. */
    Json getOnce(String path) {
        return Json.parse(new String(send("GET", path, null, "", Duration.ZERO).body, UTF_8));
    }

    Json call(String method, String path, Object body) {
        return Json.parse(new String(send(method, path, body, "").body, UTF_8));
    }

    /** Like {@link #call}, but empty if there is no such thing. */
    Optional<Json> find(String method, String path) {
        try {
            return Optional.of(call(method, path, null));
        } catch (StromException error) {
            if (error.status() != 404) {
                throw error;
            }
            return Optional.empty();
        }
    }

    /**
     * Returns a successful answer; it asks the broker with the given id first, if its URL is known.
     */
    Answer send(String method, String path, Object body, String broker) {
        return send(method, path, body, broker, connection.retryTimeout());
    }

    private Answer send(String method, String path, Object body, String broker, Duration patience) {
        Instant end = Instant.now().plus(patience);
        List<String> order = new ArrayList<>(urls);
        Instant now = Instant.now();
        order.sort(
                Comparator.comparing((String url) -> restEnds.getOrDefault(url, now).isAfter(now))
                        .thenComparing(url -> !url.equals(urlsOfBrokers.get(broker))));
        try {
            for (int attempt = 0; ; attempt++) {
                try {
                    return exchange(method, order.get(attempt % order.size()), path, body);
                } catch (StromException error) {
                    // A long search for rows to delete goes on where this broker has left it.
                    if (error.status() == 503 && error.getMessage().contains("is being searched")) {
                        end = Instant.now().plus(patience);
                        attempt--;
                        Thread.sleep(50);
                        continue;
                    }
                    boolean mayPass = error.status() == 0 || RETRIABLE.contains(error.status());
                    boolean mayDiffer = mayPass || error.status() == 404;
                    // Another broker may already know a new topic.
                    if (attempt + 1 < order.size()
                            ? !mayDiffer
                            : !mayPass || Instant.now().isAfter(end)) {
                        throw error;
                    }
                }
                Thread.sleep(Math.min(1000, 50L * attempt));
            }
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            throw new StromException("A call to Strom was interrupted.", error);
        }
    }

    private Answer exchange(String method, String url, String path, Object body)
            throws InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path))
                        .timeout(TIMEOUT)
                        .header("Content-Type", "application/json");
        request.method(
                method,
                HttpRequest.BodyPublishers.ofString(body == null ? "" : new Json(body).toString()));
        connection.authorization().ifPresent(value -> request.header("Authorization", value));
        HttpResponse<PendingBody> answer;
        byte[] bytes;
        try {
            answer = http.send(request.build(), head -> new PendingBody());
            bytes = answer.body().await(TIMEOUT);
        } catch (IOException | ExecutionException | TimeoutException error) {
            restEnds.put(url, Instant.now().plus(REST));
            throw new StromException(
                    "Cannot reach Strom's HTTP API at "
                            + url
                            + ": "
                            + Objects.requireNonNullElse(error.getCause(), error),
                    error);
        }
        if (answer.statusCode() < 300) {
            return new Answer(answer.headers(), bytes);
        }
        String text = new String(bytes, UTF_8).strip();
        if (text.startsWith("{")) {
            Json json = Json.parse(text);
            Json error = json.has("error") ? json.get("error") : json;
            text = (error.get("message").text() + ". " + error.get("advice").text()).strip();
        }
        throw new StromException(
                answer.statusCode(),
                url
                        + " answers "
                        + answer.statusCode()
                        + ": "
                        + text.replace("badRecords=skip", "the option scan.bad-records=skip")
                                .replace("lostOffsets=skip", "the option scan.lost-offsets=skip"));
    }
}
