package payhub.connector;

import com.fasterxml.jackson.databind.JsonNode;
import io.camunda.client.CamundaClient;
import io.camunda.client.api.command.ClientStatusException;
import io.camunda.client.api.command.FinalCommandStep;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Reports outcomes to the gateway. */
record Reporter(CamundaClient client, Settings settings, Secrets secrets) {
  private static final Set<Status.Code> TRANSIENT =
      Set.of(
          Status.Code.ABORTED,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.RESOURCE_EXHAUSTED,
          Status.Code.UNAVAILABLE);

  void report(Delivery<?, ?> delivery, Outcome<?> outcome) throws InterruptedException {
    long key = delivery.raw.getKey();
    try {
      switch (outcome) {
        case Outcome.Done<?> done ->
            send(client.newCompleteCommand(key).variables(json(done.output())));
        case Outcome.Rejected<?> rejected -> {
          delivery.log("Rejected: " + rejected.message());
          send(
              client
                  .newThrowErrorCommand(key)
                  .errorCode(secrets.redact(rejected.code()))
                  .errorMessage(secrets.redact(rejected.message()))
                  .variables(json(rejected.variables())));
        }
        case Outcome.NotSent<?> notSent -> fail(delivery, outcome, notSent.message());
        case Outcome.Unknown<?> unknown -> fail(delivery, outcome, unknown.message());
        case Outcome.Fatal<?> fatal -> fail(delivery, outcome, fatal.message());
      }
    } catch (IllegalArgumentException e) {
      delivery.unresolved = true;
      String message = "the result cannot be written as a JSON object: " + e.getMessage();
      fail(delivery, new Outcome.Fatal<>(message), message);
    } catch (ClientStatusException e) {
      if (!unreportable(e)) {
        throw e;
      }
      // Without using up a retry, the job would be delivered again after every lease, for ever.
      delivery.unresolved |= outcome instanceof Outcome.Done;
      String message = "the job's outcome could not be reported: " + e.getMessage();
      boolean fatal = outcome instanceof Outcome.Fatal;
      fail(delivery, fatal ? outcome : new Outcome.Unknown<>(message), message);
    }
  }

  /** Backpressure and a message that is too large have the same code in gRPC. */
  private static boolean unreportable(ClientStatusException e) {
    String text = String.valueOf(e.getMessage());
    return switch (e.getStatusCode()) {
      case INVALID_ARGUMENT, INTERNAL -> true;
      case RESOURCE_EXHAUSTED ->
          text.contains("larger than max") || text.contains("exceeds maximum size");
      default -> false;
    };
  }

  private void fail(Delivery<?, ?> delivery, Outcome<?> outcome, String message)
      throws InterruptedException {
    delivery.log(outcome.getClass().getSimpleName() + ": " + message);
    int cost = outcome instanceof Outcome.NotSent<?> notSent && notSent.busy() ? 0 : 1;
    int failures = delivery.failures + cost;
    Map<String, Object> marker =
        Map.of(Delivery.MARKER, Map.of("failures", failures, "unresolved", delivery.unresolved));
    if (delivery.unresolved) { // some gateways drop the variables of FailJob
      send(
          client
              .newSetVariablesCommand(delivery.raw.getElementInstanceKey())
              .variables(marker)
              .local(true));
    }
    boolean fatal = outcome instanceof Outcome.Fatal;
    send(
        client
            .newFailCommand(delivery.raw.getKey())
            .retries(fatal ? 0 : Math.max(delivery.raw.getRetries() - cost, 0))
            .retryBackoff(fatal ? Duration.ZERO : backoff(outcome, failures))
            .errorMessage(secrets.redact(message))
            .variables(marker));
  }

  void setLocal(long elementInstanceKey, String name, Object value) throws InterruptedException {
    send(
        client
            .newSetVariablesCommand(elementInstanceKey)
            .variables(Map.of(name, value))
            .local(true));
  }

  private Duration backoff(Outcome<?> outcome, int failures) {
    if (outcome instanceof Outcome.NotSent<?> notSent && notSent.retryAfter() != null) {
      return notSent.retryAfter();
    }
    double factor = Math.min(Math.pow(2, Math.max(failures - 1, 0)), 60);
    double jitter = ThreadLocalRandom.current().nextDouble(0.5, 1);
    return Duration.ofMillis(Math.round(settings.retryBackoff().toMillis() * factor * jitter));
  }

  private String json(Object value) {
    JsonNode tree = Json.MAPPER.valueToTree(value == null ? Map.of() : value);
    if (!tree.isObject()) {
      throw new IllegalArgumentException("it is a " + tree.getNodeType());
    }
    return secrets.redact(tree).toString();
  }

  /** Retries for up to one lease, because a lost report makes the handler run again. */
  private void send(FinalCommandStep<?> command) throws InterruptedException {
    long deadline = System.nanoTime() + settings.lease().toNanos();
    for (long delay = 100; ; delay = Math.min(2 * delay, 2000)) {
      try {
        command.requestTimeout(settings.lease()).send().join();
        return;
      } catch (ClientStatusException e) {
        boolean mayPass = TRANSIENT.contains(e.getStatusCode()) && !unreportable(e);
        if (!mayPass || System.nanoTime() - deadline > 0) {
          throw e;
        }
        Thread.sleep(delay);
      }
    }
  }
}
