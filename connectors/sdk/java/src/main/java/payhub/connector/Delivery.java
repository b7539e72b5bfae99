package payhub.connector;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.camunda.client.api.response.ActivatedJob;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import payhub.connector.Outcome.Fatal;
import payhub.connector.Outcome.NotSent;
import payhub.connector.Outcome.Rejected;
import payhub.connector.Outcome.Unknown;

/** One delivery of a job. It applies the connector protocol's rules to a handler. */
final class Delivery<I, O> {
  static final String MARKER = "payhubAttempt";
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
  private static final Pattern TRACEPARENT =
      Pattern.compile("00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

  final ActivatedJob raw;
  final int failures;

  /** Never reset: a request that the target has no trace of may still be in flight. */
  boolean unresolved;

  private final Handler<I, O> handler;
  private final Secrets secrets;
  private final ExecutorService threads;
  private final Duration timeout;
  private final JsonNode variables;

  Delivery(
      Handler<I, O> handler,
      ActivatedJob raw,
      Secrets secrets,
      ExecutorService threads,
      Duration timeout)
      throws JsonProcessingException {
    this.handler = handler;
    this.raw = raw;
    this.secrets = secrets;
    this.threads = threads;
    this.timeout = timeout;
    variables = Json.MAPPER.readTree(raw.getVariables());
    failures = Math.max(variables.path(MARKER).path("failures").intValue(), 0);
    unresolved = variables.path(MARKER).path("unresolved").booleanValue();
  }

  /** Returns the outcome to report. */
  Outcome<?> perform(Lease lease) throws InterruptedException {
    JsonNode mark = variables.path(Lease.SENT);
    boolean isUnmarked = mark.isMissingNode() || mark.isNull() || mark.asText().equals("false");
    boolean wasSent = handler.isAtMostOnce && !isUnmarked;
    Job<I> job;
    try {
      job = read();
    } catch (UnreadableJobException e) {
      if ((unresolved || wasSent) && e.outcome instanceof Rejected<?> invalid) {
        return new Fatal<>(
            "an earlier request may have been executed, and the input is now invalid: "
                + invalid.message());
      }
      return e.outcome;
    } catch (JsonProcessingException | RuntimeException e) {
      return new Fatal<>("the job cannot be read: " + e);
    }
    if (handler.isAtMostOnce) {
      return lease.sendOnce(wasSent, () -> call(handler.execute, job));
    }
    if (handler.resolve != null) {
      return performEffect(job);
    }
    Outcome<O> outcome = call(handler.execute, job);
    return outcome instanceof Unknown<O> unknown
        ? new Fatal<>(
            "the outcome is unknown, and the handler has no resolver: " + unknown.message())
        : outcome;
  }

  void log(String message) {
    LOG.info(
        "job {} of instance {} at {}{}: {}",
        raw.getKey(),
        raw.getProcessInstanceKey(),
        raw.getElementId(),
        ids(),
        secrets.redact(message));
  }

  /** Names the payment and the trace in a log line. A hook has the payment's id in payment. */
  String ids() {
    String id = variables.path("transactionId").textValue();
    if (id == null) {
      id = variables.path("payment").path("transactionId").asText("");
    }
    String named = id.matches("[\\w.:-]{1,128}") ? " transactionId=" + id : "";
    String parent = variables.path("traceparent").asText("");
    boolean isTraced = TRACEPARENT.matcher(parent).matches();
    return isTraced ? named + " traceId=" + parent.substring(3, 35) : named;
  }

  private Outcome<O> performEffect(Job<I> job) throws InterruptedException {
    if (unresolved) {
      Outcome<O> found = call(handler.resolve, job);
      if (!noTrace(found)) {
        return found;
      }
    }
    Outcome<O> sent = call(handler.execute, job);
    if (!(sent instanceof Unknown || sent instanceof Rejected)) {
      return sent;
    }
    // A killed worker leaves no marker, so any rejection may be the response to a repeat of an
    // executed request.
    unresolved = true;
    Outcome<O> found = call(handler.resolve, job);
    return noTrace(found) ? sent : found;
  }

  /** A query that was held back says nothing about the request. */
  private static boolean noTrace(Outcome<?> found) {
    return found instanceof NotSent<?> notSent && !notSent.busy();
  }

  private Outcome<O> call(Handler.Call<I, O> function, Job<I> job) throws InterruptedException {
    Future<Outcome<O>> outcome =
        threads.submit(
            () -> Objects.requireNonNull(function.apply(job), "the handler returned no outcome"));
    try {
      return outcome.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      String message = Objects.requireNonNullElse(e.getCause(), e).toString();
      boolean isRead = handler.resolve == null && !handler.isAtMostOnce;
      return isRead ? new NotSent<>(message) : new Unknown<>(message);
    } finally {
      outcome.cancel(true);
    }
  }

  private Job<I> read() throws UnreadableJobException, JsonProcessingException {
    Map<String, String> headers =
        new HashMap<>(Objects.requireNonNullElse(raw.getCustomHeaders(), Map.of()));
    Map<String, List<String>> authored =
        Json.MAPPER.readValue(
            Objects.requireNonNullElse(headers.remove("secretInputs"), "{}"),
            new TypeReference<>() {});
    for (Map.Entry<String, String> header : headers.entrySet()) {
      header.setValue(secrets.resolve(header.getValue()));
    }
    for (String path : handler.secretInputs) {
      JsonPointer pointer = JsonPointer.compile(path);
      String value = variables.at(pointer).textValue();
      if (value != null && variables.at(pointer.head()) instanceof ObjectNode holder) {
        String resolved =
            secrets.resolveAuthored(path, value, authored.getOrDefault(path, List.of()));
        holder.put(pointer.last().getMatchingProperty(), resolved);
      }
    }
    I input = Inputs.bind(variables, handler.inputType);
    String key = handler.key.apply(input);
    if (key == null || key.isEmpty()) {
      JsonNode loop = variables.path("loopCounter");
      key = raw.getProcessInstanceKey() + "-" + raw.getElementInstanceKey();
      key += loop.isIntegralNumber() && loop.longValue() > 0 ? "-" + loop.longValue() : "";
    }
    return new Job<>(
        input,
        Map.copyOf(headers),
        key,
        Objects.requireNonNullElse(variables.path("tenantId").textValue(), ""),
        traceHeaders(Json.MAPPER.valueToTree(headers)),
        raw.getProcessInstanceKey(),
        failures + 1,
        this::log);
  }

  private Map<String, String> traceHeaders(JsonNode headers) {
    for (JsonNode source : List.of(variables, headers)) {
      String parent = source.path("traceparent").asText("");
      String state = source.path("tracestate").asText("");
      if (TRACEPARENT.matcher(parent).matches()) {
        return state.matches("[!-~]([ -~]{0,510}[!-~])?")
            ? Map.of("traceparent", parent, "tracestate", state)
            : Map.of("traceparent", parent);
      }
    }
    String digest = Digests.sha256Hex("payhub process instance " + raw.getProcessInstanceKey());
    return Map.of(
        "traceparent", "00-" + digest.substring(0, 32) + "-" + digest.substring(32, 48) + "-00");
  }
}
