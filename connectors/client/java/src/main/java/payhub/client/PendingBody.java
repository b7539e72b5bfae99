package payhub.client;

import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A response's body that the caller's own thread waits for. A request's timeout ends with the
 * headers, and sendAsync or a timer would cost further threads for each call.
 */
final class PendingBody implements BodySubscriber<PendingBody> {
  private final BodySubscriber<byte[]> bytes = BodySubscribers.ofByteArray();
  private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();

  /** Returns the whole body, or else closes its connection. The deadline is a System.nanoTime. */
  byte[] await(long deadline) throws IOException, InterruptedException {
    CompletableFuture<byte[]> whole = bytes.getBody().toCompletableFuture();
    try {
      return whole.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new HttpTimeoutException("no whole response in time");
    } finally {
      if (!whole.isDone()) {
        subscription.thenAccept(Subscription::cancel);
      }
    }
  }

  @Override
  public CompletionStage<PendingBody> getBody() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void onSubscribe(Subscription given) {
    bytes.onSubscribe(given);
    subscription.complete(given);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    bytes.onNext(buffers);
  }

  @Override
  public void onError(Throwable failure) {
    bytes.onError(failure);
  }

  @Override
  public void onComplete() {
    bytes.onComplete();
  }
}
