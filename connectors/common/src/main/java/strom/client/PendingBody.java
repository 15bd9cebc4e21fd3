package strom.client;

import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The body of an answer, for which the caller waits with a timeout.
 *
 * <p>A request's own timeout ends with the headers, and would not notice a broker that stops within
 * a body. An asynchronous call would, but on two cores Java starts a thread for each such call.
 */
final class PendingBody implements BodySubscriber<PendingBody> {
    private final BodySubscriber<byte[]> bytes = BodySubscribers.ofByteArray();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

    /** Closes the connection if it gives up. */
    byte[] await(Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return bytes.getBody()
                    .toCompletableFuture()
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException | TimeoutException error) {
            subscription.thenAccept(Flow.Subscription::cancel);
            throw error;
        }
    }

    @Override
    public CompletionStage<PendingBody> getBody() {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        bytes.onSubscribe(given);
        subscription.complete(given);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        bytes.onNext(buffers);
    }

    @Override
    public void onError(Throwable error) {
        bytes.onError(error);
    }

    @Override
    public void onComplete() {
        bytes.onComplete();
    }
}
