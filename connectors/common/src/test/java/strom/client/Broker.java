package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

import org.junit.rules.ExternalResource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Stands in for the broker of one keyed topic, whose key and value both have the field id. It calls
 * every transaction committed.
 */
final class Broker extends ExternalResource {
    /** A stream of Arrow with one row: __key_decoded.id is 1, n is 10, and __lookup is 0. */
    private static final String ROW =
            "//////AAAAAQAAAAAAAKAAwABgAFAAgACgAAAAABBAAMAAAACAAIAAAABAAIAAAABAAAAAMAAAB8AAAAPAAAAAQA"
                + "AACg////AAABAhAAAAAcAAAABAAAAAAAAAAIAAAAX19sb29rdXAAAAAAiP///wAAAAEgAAAA1P///wAAAQIQAAAA"
                + "FAAAAAQAAAAAAAAAAQAAAG4AAAC0////AAAAAUAAAAAQABQACAAGAAcADAAAABAAEAAAAAAAAQIQAAAALAAAAAQA"
                + "AAAAAAAAEAAAAF9fa2V5X2RlY29kZWQuaWQAAAAACAAMAAgABwAIAAAAAAAAAUAAAAD/////6AAAABQAAAAAAAAA"
                + "DAAWAAYABQAIAAwADAAAAAADBAAYAAAAGAAAAAAAAAAAAAoAGAAMAAQACAAKAAAAfAAAABAAAAABAAAAAAAAAAAA"
                + "AAAGAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAACAAAAAAAAAAIAAAAAAAAAAAAAAAAAAAACAAAAAAAAAAIAAAA"
                + "AAAAABAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAAAQAAAAAAAAAAAAAAAMAAAABAAAAAAAAAAAAAAAAAAAAAQAAAAAA"
                + "AAAAAAAAAAAAAAEAAAAAAAAAAAAAAAAAAAABAAAAAAAAAAoAAAAAAAAAAAAAAAAAAAD/////AAAAAA==";

    /** The keys of each look-up that it has begun to answer, in JSON. */
    final List<String> lookups = new CopyOnWriteArrayList<>();

    /** The number of keys in each call for places that it has answered. */
    final List<Integer> calls = new CopyOnWriteArrayList<>();

    volatile int maxKeys = KeyPlaces.MAX_BATCH;
    volatile boolean cutsNextLookup;
    private volatile String description;
    private HttpServer server;

    @Override
    protected void before() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/api/v1/topics/t/table", call -> answer(call, 200, description));
        server.createContext("/api/v1/topics/t/places", withKeys(this::place));
        server.createContext("/api/v1/topics/t/lookups", withKeys(this::lookUp));
        server.createContext(
                "/api/v1/transactions/-",
                call -> answer(call, 200, "{\"state\": \"CompleteCommit\"}"));
        server.start();
    }

    @Override
    protected void after() {
        server.stop(0);
    }

    /** Describes the topic, with the column of the value that is the twin of its key, or null. */
    TopicTable table(String twin) {
        return described(
                String.format(
                        "{\"topic\": \"t\", \"topicId\": \"x\", \"key\": [\"__key_decoded.id\"],"
                                + " \"indexes\": [[\"__key_decoded.id\"]],"
                                + " \"columns\": [{\"name\": \"id\", \"type\": \"long\", \"part\":"
                                + " \"value\"},{\"name\": \"__key_decoded\", \"type\": \"struct\","
                                + " \"part\": \"key\",\"fields\": [{\"name\": \"id\", \"type\":"
                                + " \"long\", \"twin\": %s}]}]}",
                        new Json(twin)));
    }

    /** Gives the topic any other description. */
    TopicTable described(String json) {
        description = json;
        String url = "127.0.0.1:" + server.getAddress().getPort();
        return TopicTable.find(new Connection(Map.of("url", url)), "t").orElseThrow();
    }

    private interface KeysHandler {
        void handle(HttpExchange call, List<Json> keys) throws IOException;
    }

    private HttpHandler withKeys(KeysHandler handler) {
        return call -> {
            Json body = Json.parse(new String(call.getRequestBody().readAllBytes(), UTF_8));
            List<Json> keys = body.get("values").items();
            if (keys.size() > maxKeys) {
                answer(call, 413, "too many keys");
            } else {
                handler.handle(call, keys);
            }
        };
    }

    /** The first key finds the row, whatever it is. */
    private void lookUp(HttpExchange call, List<Json> keys) throws IOException {
        lookups.add(keys.toString());
        byte[] row = Base64.getMimeDecoder().decode(ROW);
        call.sendResponseHeaders(200, row.length);
        if (cutsNextLookup) {
            cutsNextLookup = false;
            call.getResponseBody().write(row, 0, row.length / 2);
            call.getResponseBody().flush();
            throw new IOException("The server closes the connection.");
        }
        call.getResponseBody().write(row);
        call.close();
    }

    /** The key N is in the partitions N and N + 1. */
    private void place(HttpExchange call, List<Json> keys) throws IOException {
        calls.add(keys.size());
        Object places =
                keys.stream()
                        .map(key -> key.items().get(0).number())
                        .map(
                                id ->
                                        List.of(
                                                Map.of("partition", id, "key", "AA=="),
                                                Map.of("partition", id + 1, "key", "AQ==")))
                        .collect(Collectors.toList());
        answer(call, 200, new Json(Map.of("places", places)).toString());
    }

    private static void answer(HttpExchange call, int status, String body) throws IOException {
        call.sendResponseHeaders(status, 0);
        call.getResponseBody().write(body.getBytes(UTF_8));
        call.close();
    }
}
