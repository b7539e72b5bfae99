package payhub.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import payhub.client.model.Problem;

/** Sends a request until its outcome is known. */
record Retry(HttpClient http, int maxAttempts) {
  // These concern the request itself, so an earlier attempt whose response was lost has had the
  // same status. A conflict does so only with an idempotency key. Without one, the lost attempt may
  // have caused it.
  private static final Set<Integer> CONCLUSIVE = Set.of(400, 404, 405, 410, 413, 415, 422);
  private static final long FIRST_BACKOFF_MILLIS = 250;
  // A longer Retry-After ends the call.
  private static final long MAX_BACKOFF_MILLIS = 60_000;

  /** The outcome of one request. Its status is 0 without a whole response. */
  private record Attempt(JsonNode value, RuntimeException failure, int status, long retryAfter) {}

  JsonNode send(HttpRequest request) {
    String key = request.headers().firstValue("Idempotency-Key").orElse(null);
    boolean mayHaveRun = false;
    for (int attempt = 1; ; attempt++) {
      Attempt last = sendOnce(request);
      if (last.failure() == null) {
        return last.value();
      }
      if (CONCLUSIVE.contains(last.status()) || (last.status() == 409 && key != null)) {
        throw last.failure();
      }
      boolean isLost = last.status() == 0 || last.status() == 408 || last.status() >= 500;
      mayHaveRun |= isLost && !request.method().equals("GET");
      boolean isTransient = isLost || last.status() == 429;
      boolean mayRetry =
          isTransient && attempt < maxAttempts && last.retryAfter() <= MAX_BACKOFF_MILLIS;
      if (!mayRetry || !sleep(Math.max(backoffMillis(attempt), last.retryAfter()))) {
        throw mayHaveRun ? new UnknownOutcomeException(key, last.failure()) : last.failure();
      }
    }
  }

  private Attempt sendOnce(HttpRequest request) {
    try {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      int status = response.statusCode();
      if (status >= 300) {
        return rejection(response);
      }
      JsonNode value = status == 204 ? NullNode.getInstance() : Json.parse(response.body());
      return new Attempt(value, null, status, 0);
    } catch (IOException e) {
      return new Attempt(null, new UncheckedIOException(e), 0, 0);
    } catch (UncheckedIOException e) {
      return new Attempt(null, e, 0, 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Attempt(null, new CancellationException("the thread was interrupted"), 0, 0);
    }
  }

  private static Attempt rejection(HttpResponse<String> response) {
    Problem problem;
    try {
      problem = Json.convert(Json.parse(response.body()), Problem.class);
    } catch (UncheckedIOException | IllegalArgumentException e) {
      problem = new Problem(); // A proxy's error has another form.
    }
    String requestId = response.headers().firstValue("X-Request-Id").orElse(null);
    String seconds = response.headers().firstValue("Retry-After").orElse("");
    long retryAfter = seconds.matches("\\d{1,9}") ? 1000 * Long.parseLong(seconds) : 0;
    int status = response.statusCode();
    return new Attempt(null, new ApiException(status, problem, requestId), status, retryAfter);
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
