package strom.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a broker frozen until it is closed. Its connections stay open. */
public final class Pause implements AutoCloseable {
    /** A frozen broker cannot see that the JVM has ended, so the guard wakes it then. */
    private final Process guard;

    Pause(Process broker) {
        guard =
                Processes.unchecked(
                        () -> Processes.guard("kill -STOP $0", "kill -CONT $0", broker.pid()));
        try {
            Processes.await("the broker to freeze", () -> !broker.isAlive() || isFrozen(broker));
        } catch (StromException error) {
            close();
            throw error;
        }
    }

    /** Lets the broker go on. */
    @Override
    public void close() {
        try {
            guard.getOutputStream().close();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
        guard.onExit().join();
    }

    boolean isOver() {
        return !guard.isAlive();
    }

    /** A thread can still answer a request after the signal is sent, so all must have stopped. */
    private static boolean isFrozen(Process broker) {
        try (DirectoryStream<Path> threads =
                Files.newDirectoryStream(Path.of("/proc/" + broker.pid() + "/task"))) {
            for (Path thread : threads) {
                if (!Files.readString(thread.resolve("status")).contains("State:\tT")) {
                    return false;
                }
            }
            return true;
        } catch (IOException threadHasEnded) {
            return false;
        }
    }
}
