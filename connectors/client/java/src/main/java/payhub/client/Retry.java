package payhub.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;
import payhub.client.model.Problem;

/** Sends a request until its outcome is known. */
record Retry(HttpClient http, int maxAttempts, Duration timeout) {
  // From the hub, these concern the request itself, so an earlier attempt whose response was lost
  // has had the same status. A conflict does so only with an idempotency key. Without one, or for a
  // deletion, the lost attempt may have caused it.
  private static final Set<Integer> CONCLUSIVE = Set.of(400, 404, 405, 410, 413, 415, 422);
  private static final long FIRST_BACKOFF_MILLIS = 250;
  // A longer Retry-After ends the call.
  private static final long MAX_BACKOFF_MILLIS = 60_000;

  /** The outcome of one request. Its status is 0 without a whole response. */
  private record Attempt<T>(T value, RuntimeException failure, int status, long retryAfter) {}

  <T> T send(HttpRequest request, Function<byte[], T> parse) {
    String key = request.headers().firstValue("Idempotency-Key").orElse(null);
    boolean mayHaveRun = false;
    for (int attempt = 1; ; attempt++) {
      Attempt<T> last = sendOnce(request, parse);
      if (last.failure() == null) {
        return last.value();
      }
      boolean isFromHub = last.failure() instanceof ApiException e && !e.code().isEmpty();
      boolean isAboutRequest =
          CONCLUSIVE.contains(last.status()) || (last.status() == 409 && key != null);
      if (isFromHub && isAboutRequest && !request.method().equals("DELETE")) {
        throw last.failure();
      }
      boolean isLost = last.status() == 0 || last.status() == 408 || last.status() >= 500;
      mayHaveRun |= isLost && !request.method().equals("GET") && !isUnsent(last.failure());
      boolean isTransient = isLost || last.status() == 429;
      boolean mayRetry =
          isTransient && attempt < maxAttempts && last.retryAfter() <= MAX_BACKOFF_MILLIS;
      if (!mayRetry || !sleep(Math.max(backoffMillis(attempt), last.retryAfter()))) {
        throw mayHaveRun ? new UnknownOutcomeException(key, last.failure()) : last.failure();
      }
    }
  }

  private static boolean isUnsent(RuntimeException failure) {
    return failure.getCause() instanceof ConnectException
        || failure.getCause() instanceof HttpConnectTimeoutException
        || failure.getCause() instanceof SSLHandshakeException;
  }

  private <T> Attempt<T> sendOnce(HttpRequest request, Function<byte[], T> parse) {
    long deadline = System.nanoTime() + timeout.toNanos();
    RuntimeException failure;
    try {
      HttpResponse<PendingBody> response = http.send(request, headers -> new PendingBody());
      byte[] body = response.body().await(deadline);
      int status = response.statusCode();
      if (status >= 300) {
        return rejection(response, body);
      }
      return new Attempt<>(status == 204 ? null : parse.apply(body), null, status, 0);
    } catch (IOException e) {
      failure = new UncheckedIOException(e);
    } catch (UncheckedIOException | IllegalArgumentException e) {
      failure = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = new CancellationException("the thread was interrupted");
    }
    return new Attempt<>(null, failure, 0, 0);
  }

  /** A proxy's error has another form, and then no code. */
  private static Problem problemOf(HttpResponse<?> response, byte[] body) {
    if (!response.headers().allValues("Content-Type").contains("application/problem+json")) {
      return new Problem();
    }
    try {
      Problem problem = Json.parse(body, Problem.class);
      Integer status = response.statusCode();
      return problem != null && status.equals(problem.getStatus()) ? problem : new Problem();
    } catch (UncheckedIOException e) {
      return new Problem();
    }
  }

  private static <T> Attempt<T> rejection(HttpResponse<?> response, byte[] body) {
    Problem problem = problemOf(response, body);
    String requestId = response.headers().firstValue("X-Request-Id").orElse(null);
    String seconds = response.headers().firstValue("Retry-After").orElse("");
    long retryAfter = seconds.matches("\\d{1,9}") ? 1000 * Long.parseLong(seconds) : 0;
    int status = response.statusCode();
    return new Attempt<>(null, new ApiException(status, problem, requestId), status, retryAfter);
  }

  /** Doubles up to 8 seconds, with jitter. */
  private static long backoffMillis(int attempt) {
    long most = FIRST_BACKOFF_MILLIS << Math.min(attempt - 1, 5);
    return ThreadLocalRandom.current().nextLong(most / 2, most);
  }

  /** Returns false if the thread is interrupted. */
  static boolean sleep(long millis) {
    try {
      Thread.sleep(millis);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
