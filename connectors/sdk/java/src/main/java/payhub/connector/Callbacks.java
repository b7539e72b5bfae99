package payhub.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs callback URLs, and forwards a rail's callbacks to the hub as inbound messages. It keeps no
 * state, so any replica can serve any URL.
 */
public final class Callbacks {
  /** The tenant, and the message name and correlation key that the flow waits for. */
  public record Subject(String tenant, String message, String key) {}

  /**
   * A rail's final result. It lets the hub detect a success that arrives after the flow has ended.
   *
   * @param collected the rail takes money from the payer, rather than paying the payee
   * @param transactionId as the payment API returned it; null is the correlation key
   */
  public record Payment(boolean succeeded, boolean collected, String transactionId) {}

  /** The verified content of a callback: the message's variables, and a payment or null. */
  public record Callback(Object variables, Payment payment) {}

  /** Verifies the rail's signature, or queries the rail. */
  @FunctionalInterface
  public interface Reader {
    /** Returns the content, or nothing to reject the callback with 400. */
    Optional<Callback> read(Subject subject, byte[] body) throws IOException, InterruptedException;
  }

  /**
   * The way to the hub.
   *
   * @param url the hub's HTTP listener
   * @param client has the TLS settings
   * @param request starts a request, with any credentials
   * @param ttl how long the hub buffers a message for a flow that is not waiting yet
   */
  public record Hub(
      URI url, HttpClient client, Supplier<HttpRequest.Builder> request, Duration ttl) {
    /** A hub that needs no credentials. */
    public Hub(URI url) {
      this(
          url,
          HttpClient.newHttpClient(),
          () -> HttpRequest.newBuilder().timeout(Duration.ofSeconds(10)),
          Duration.ofMinutes(1));
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
  private static final int MAX_BODY = 1 << 20;
  private static final List<String> PAYMENT_APIS =
      List.of("transfer", "gsma.transfer", "gsma.deposit", "gsma.transaction", "collection");

  private final String rail;
  private final String baseUrl;
  private final byte[] key;
  private final Hub hub;

  /**
   * Checks the key.
   *
   * @param baseUrl where the rail reaches this connector
   * @param key at least 32 bytes, the same for all replicas
   */
  public Callbacks(String rail, String baseUrl, byte[] key, Hub hub) {
    if (key.length < 32) {
      throw new IllegalArgumentException("the callback key needs at least 32 bytes");
    }
    this.rail = rail;
    this.baseUrl = baseUrl.replaceFirst("/$", "");
    this.key = key.clone();
    this.hub = hub;
  }

  /** Returns the URL to give to the rail. It is a credential. */
  public String url(Subject subject) {
    StringBuilder url = new StringBuilder(baseUrl);
    for (String part : List.of(subject.tenant(), subject.message(), subject.key(), sign(subject))) {
      url.append('/').append(URLEncoder.encode(part, UTF_8).replace("+", "%20"));
    }
    return url.toString();
  }

  /**
   * Returns the HTTP status to respond with: 200 only once the hub has stored the message.
   *
   * @param rawPath the request's path, still percent-encoded
   */
  public int handle(String method, String rawPath, byte[] body, Reader reader)
      throws InterruptedException {
    Subject subject = verify(rawPath);
    if (subject == null) {
      return 403;
    }
    try {
      Optional<Callback> callback =
          body.length > MAX_BODY ? Optional.empty() : reader.read(subject, body);
      if (callback.isEmpty()) {
        return 400;
      }
      ObjectNode message = message(subject, callback.get());
      message.putObject("raw").put("method", method).put("body", new String(body, UTF_8));
      HttpRequest request =
          hub.request()
              .get()
              .uri(URI.create(hub.url().toString().replaceFirst("/$", "") + "/inbox/v1/messages"))
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(message.toString()))
              .build();
      int status = hub.client().send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
      if (status == 202) {
        return 200;
      }
      LOG.warn("cannot forward the callback {}: the hub responded {}", subject.message(), status);
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot forward the callback {}: {}", subject.message(), e.getClass().getName());
    }
    return 503;
  }

  private Subject verify(String rawPath) {
    List<String> path = List.of(rawPath.split("\\?", 2)[0].split("/", -1));
    try {
      List<String> parts =
          path.subList(path.size() - 4, path.size()).stream()
              .map(part -> URLDecoder.decode(part.replace("+", "%2B"), UTF_8))
              .toList();
      Subject subject = new Subject(parts.get(0), parts.get(1), parts.get(2));
      byte[] expected = sign(subject).getBytes(UTF_8);
      return MessageDigest.isEqual(expected, parts.get(3).getBytes(UTF_8)) ? subject : null;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return null;
    }
  }

  private String sign(Subject subject) {
    StringBuilder signed = new StringBuilder();
    for (String part : List.of(subject.tenant(), subject.message(), subject.key())) {
      signed.append(part.getBytes(UTF_8).length).append(':').append(part);
    }
    byte[] mac = Digests.hmacSha256(key, signed.toString());
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(mac, 18));
  }

  private ObjectNode message(Subject subject, Callback callback) {
    JsonNode variables = Json.MAPPER.valueToTree(callback.variables());
    String id =
        subject.message() + " " + subject.key() + " " + Digests.sha256Hex(variables.toString());
    ObjectNode message = Json.MAPPER.createObjectNode();
    message.put("tenant", subject.tenant()).put("channel", rail).put("source", rail);
    message.put("name", subject.message()).put("key", subject.key()).put("id", id);
    message.put("patienceSeconds", hub.ttl().toSeconds()).set("variables", variables);
    Payment payment = callback.payment();
    if (payment != null) {
      String state = payment.succeeded() ? "completed" : "failed";
      message.putObject("facts").put("state", state).put("collected", payment.collected());
      String transaction = Objects.requireNonNullElse(payment.transactionId(), subject.key());
      for (String api : PAYMENT_APIS) {
        message.withArrayProperty("aliases").addObject().put("api", api).put("key", transaction);
      }
    }
    return message;
  }
}
