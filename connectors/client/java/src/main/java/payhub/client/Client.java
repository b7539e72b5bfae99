package payhub.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import payhub.client.model.Balance;
import payhub.client.model.ConfirmRequest;
import payhub.client.model.EventList;
import payhub.client.model.Payment;
import payhub.client.model.PaymentRequest;
import payhub.client.model.RefundRequest;
import payhub.client.model.StatementEntry;
import payhub.client.model.Webhook;
import payhub.client.model.WebhookRequest;

/**
 * Calls one hub. A call that gets a 429, a 5xx or no response is repeated with the same idempotency
 * key. It then throws an {@link ApiException} or an {@link UnknownOutcomeException}. A client is
 * immutable.
 */
public final class Client {
  private static final Set<String> FINAL_STATES = Set.of("COMMITTED", "ABORTED");
  // The hub responds at once about a payment that waits for its payer, so the reads need a pause.
  private static final long POLL_MILLIS = 500;

  private final String url;
  private final String key;
  private final String tenant;
  private final Retry retry;

  /** The URL is the hub's address without /v1. The key is an API key, an access token or null. */
  public Client(String url, String key) {
    this(url.replaceFirst("/$", ""), key, null, new Retry(defaultHttp(), 6));
  }

  private Client(String url, String key, String tenant, Retry retry) {
    this.url = url;
    this.key = key;
    this.tenant = tenant;
    this.retry = retry;
  }

  private static HttpClient defaultHttp() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  /** Names the tenant, which is required only if the credential has several. */
  public Client withTenant(String tenant) {
    return new Client(url, key, tenant, retry);
  }

  /** Uses another HTTP client, for a certificate or a proxy. It must follow no redirects. */
  public Client withHttp(HttpClient http) {
    return new Client(url, key, tenant, new Retry(http, retry.maxAttempts()));
  }

  /** Bounds the requests of one call. The default is 6. */
  public Client withMaxAttempts(int maxAttempts) {
    return new Client(url, key, tenant, new Retry(retry.http(), maxAttempts));
  }

  /** Creates a payment once for an idempotency key. The payment may not be final yet. */
  public Payment createPayment(String idempotencyKey, PaymentRequest request) {
    return request("POST", "/v1/payments", idempotencyKey, request, Payment.class);
  }

  /** Reads a payment. It waits a few seconds for one that is not final and has no next action. */
  public Payment payment(String id) {
    return request("GET", path("payments", id), null, null, Payment.class);
  }

  /** Responds to a payment's next action. */
  public Payment confirm(String id, ConfirmRequest request) {
    return request("POST", path("payments", id, "confirm"), null, request, Payment.class);
  }

  /** Cancels a payment that has not been sent. */
  public Payment cancel(String id) {
    return request("POST", path("payments", id, "cancel"), null, null, Payment.class);
  }

  /** Refunds a payment once for an idempotency key, and returns the refund. */
  public Payment refund(String id, String idempotencyKey, RefundRequest request) {
    return request("POST", path("payments", id, "refunds"), idempotencyKey, request, Payment.class);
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

  /** Iterates over the payments that match some query parameters, newest first. */
  public Iterable<Payment> payments(Map<String, String> query) {
    return () -> items("/v1/payments", query, Payment.class);
  }

  /** Reads an account that the key lists. */
  public Balance balance(String partyType, String id) {
    return request("GET", path("accounts", partyType, id, "balance"), null, null, Balance.class);
  }

  /** Iterates over the entries of an account that the key lists, newest first. */
  public Iterable<StatementEntry> statement(
      String partyType, String id, Map<String, String> query) {
    return () -> items(path("accounts", partyType, id, "statement"), query, StatementEntry.class);
  }

  /**
   * Iterates over the pages of the event feed up to its present end. Store each page's {@code next}
   * together with the effects of its items, and pass it as {@code after} the next time.
   */
  public Iterable<EventList> events(Map<String, String> query) {
    return () -> pages("/v1/events", query).map(Client::eventList).iterator();
  }

  /** Creates a webhook once for an idempotency key, and returns it with its secret. */
  public Webhook createWebhook(String idempotencyKey, WebhookRequest request) {
    return request("POST", "/v1/webhooks", idempotencyKey, request, Webhook.class);
  }

  /** Calls any JSON route with retries. The idempotency key and the body may be null. */
  public <T> T request(
      String method, String path, String idempotencyKey, Object body, Class<T> type) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .method(method, BodyPublishers.ofString(body == null ? "" : Json.write(body)))
            .headers("Content-Type", "application/json", "Prefer", "wait=5")
            .timeout(Duration.ofSeconds(30));
    if (key != null) {
      request.header("Authorization", "Bearer " + key);
    }
    if (tenant != null) {
      request.header("Platform-TenantId", tenant);
    }
    if (idempotencyKey != null) {
      request.header("Idempotency-Key", idempotencyKey);
    }
    return Json.convert(retry.send(request.build()), type);
  }

  private static EventList eventList(JsonNode page) {
    page.path("items").forEach(Events::moveData);
    return Json.convert(page, EventList.class);
  }

  private <T> Iterator<T> items(String path, Map<String, String> query, Class<T> type) {
    Iterator<JsonNode> pages = pages(path, query).iterator();
    return new Iterator<>() {
      private Iterator<JsonNode> items = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!items.hasNext() && pages.hasNext()) {
          items = pages.next().path("items").iterator();
        }
        return items.hasNext();
      }

      @Override
      public T next() {
        hasNext();
        return Json.convert(items.next(), type);
      }
    };
  }

  /** Reads each page only when it is needed. Only the feed has hasMore, and always a cursor. */
  private Stream<JsonNode> pages(String path, Map<String, String> query) {
    return Stream.iterate(
        page(path, query),
        page -> page != null,
        page -> {
          if (!page.path("hasMore").asBoolean(page.has("next"))) {
            return null;
          }
          Map<String, String> following = new HashMap<>(query);
          following.put("after", page.path("next").asText());
          return page(path, following);
        });
  }

  private JsonNode page(String path, Map<String, String> query) {
    String parameters =
        query.entrySet().stream()
            .map(parameter -> escape(parameter.getKey()) + "=" + escape(parameter.getValue()))
            .collect(Collectors.joining("&"));
    return request("GET", path + "?" + parameters, null, null, JsonNode.class);
  }

  private static String path(String... segments) {
    return Stream.of(segments).map(Client::escape).collect(Collectors.joining("/", "/v1/", ""));
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
