package payhub.client;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import payhub.client.model.Payment;

/**
 * Calls one hub. A call that gets a 429, a 5xx or no response is repeated with the same idempotency
 * key. It then throws an {@link ApiException} or an {@link UnknownOutcomeException}. A client is
 * immutable.
 */
public final class Client extends Routes {
  private static final Set<String> FINAL_STATES = Set.of("COMMITTED", "ABORTED");
  // The hub responds at once about a payment that waits for its payer, so the reads need a pause.
  private static final long POLL_MILLIS = 500;
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** The URL is the hub's address without /v1. The key is an API key, an access token or null. */
  public Client(String url, String key) {
    this(url.replaceFirst("/$", ""), key, null, new Retry(defaultHttp(), 6, DEFAULT_TIMEOUT));
  }

  private Client(String url, String key, String tenant, Retry retry) {
    super(new Transport(url, key, tenant, retry));
  }

  private Client with(HttpClient http, int maxAttempts, Duration timeout) {
    Retry retry = new Retry(http, maxAttempts, timeout);
    return new Client(transport.url(), transport.key(), transport.tenant(), retry);
  }

  private static HttpClient defaultHttp() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  /** Names the tenant, which is required only if the credential has several. */
  public Client withTenant(String tenant) {
    return new Client(transport.url(), transport.key(), tenant, transport.retry());
  }

  /** Uses another HTTP client, for a certificate or a proxy. It must follow no redirects. */
  public Client withHttp(HttpClient http) {
    return with(http, transport.retry().maxAttempts(), transport.retry().timeout());
  }

  /** Bounds the requests of one call. The default is 6. */
  public Client withMaxAttempts(int maxAttempts) {
    return with(transport.retry().http(), maxAttempts, transport.retry().timeout());
  }

  /** Bounds one attempt, with its response's body. The default is 30 seconds. */
  public Client withTimeout(Duration timeout) {
    return with(transport.retry().http(), transport.retry().maxAttempts(), timeout);
  }

  /** Returns a COMMITTED or ABORTED payment, or throws a {@link WaitTimeoutException}. */
  public Payment await(String id, Duration timeout) {
    long start = System.nanoTime();
    Payment payment = payment(id);
    while (!FINAL_STATES.contains(payment.getState())) {
      if (System.nanoTime() - start >= timeout.toNanos() || !Retry.sleep(POLL_MILLIS)) {
        throw new WaitTimeoutException(payment);
      }
      payment = payment(id);
    }
    return payment;
  }

  /** Calls any JSON route with retries. The idempotency key and the body may be null. */
  public <T> T request(
      String method, String path, String idempotencyKey, Object body, Class<T> type) {
    return transport.one(new Call(method, path, Map.of(), idempotencyKey, body, List.of()), type);
  }
}
