package strom.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.junit.rules.ExternalResource;

import strom.client.Api;
import strom.client.Connection;
import strom.client.Json;
import strom.client.Transactions;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Stands in for the broker's HTTP calls about transactions, and notes how each one has ended. */
final class Coordinator extends ExternalResource {
    private static final long PRODUCER = 4711;

    final List<String> committed = new CopyOnWriteArrayList<>();
    final List<String> aborted = new CopyOnWriteArrayList<>();
    volatile boolean refusesCommits;

    private final Map<String, Long> epochs = new TreeMap<>();
    private final Set<String> open = new TreeSet<>();
    private final Set<String> prepared = new TreeSet<>();
    private HttpServer server;

    @Override
    protected void before() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/api/v1/transactions", this::serve);
        server.start();
    }

    @Override
    protected void after() {
        server.stop(0);
    }

    Transactions client() {
        String url = "127.0.0.1:" + server.getAddress().getPort();
        return new Transactions(Api.of(new Connection(Map.of("url", url))));
    }

    /** Does what a new producer does: the former transaction of its id is gone. */
    synchronized void begin(String id) {
        epochs.merge(id, 1L, Long::sum);
        prepared.remove(id);
        open.add(id);
    }

    private synchronized void serve(HttpExchange call) throws IOException {
        String path = call.getRequestURI().getPath();
        String id = call.getRequestURI().getQuery().replace("name=", "");
        String body = new String(call.getRequestBody().readAllBytes(), UTF_8);
        int status = 200;
        Object answer = Map.of();
        switch (path.substring(path.lastIndexOf('/') + 1)) {
            case "-":
                answer = Map.of("producer", PRODUCER, "producerEpoch", epochs.get(id));
                break;
            case "prepare":
                prepared.add(id);
                break;
            case "commit":
                status = refusesCommits ? 403 : commit(id, Json.parse(body));
                break;
            case "abort":
                prepared.remove(id);
                open.remove(id);
                aborted.add(id);
                break;
            default:
                Object rows =
                        open.stream()
                                .map(each -> Map.of("transactionalId", each))
                                .collect(Collectors.toList());
                answer = Map.of("transactions", rows);
        }
        try {
            call.sendResponseHeaders(status, 0);
            call.getResponseBody().write(new Json(answer).toString().getBytes(UTF_8));
        } finally {
            call.close();
        }
    }

    private int commit(String id, Json body) {
        if (!prepared.contains(id)
                || body.get("producer").number() != PRODUCER
                || body.get("producerEpoch").number() != epochs.get(id)) {
            return 410;
        }
        if (open.remove(id)) {
            committed.add(id);
        }
        return 200;
    }
}
