package strom.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.flink.core.io.SimpleVersionedSerializer;

import strom.client.Json;

import java.io.IOException;
import java.util.function.Function;

/** Stores state in checkpoints as JSON, which later versions of the connector can extend. */
final class JsonSerializer<T> implements SimpleVersionedSerializer<T> {
    final Function<T, Object> write;
    final Function<Json, T> read;

    JsonSerializer(Function<T, Object> write, Function<Json, T> read) {
        this.write = write;
        this.read = read;
    }

    @Override
    public int getVersion() {
        return 1;
    }

    @Override
    public byte[] serialize(T state) {
        return new Json(write.apply(state)).toString().getBytes(UTF_8);
    }

    @Override
    public T deserialize(int version, byte[] bytes) throws IOException {
        if (version != getVersion()) {
            throw new IOException(
                    "A newer version of Strom's connector has written this checkpoint.");
        }
        return read.apply(Json.parse(new String(bytes, UTF_8)));
    }
}
