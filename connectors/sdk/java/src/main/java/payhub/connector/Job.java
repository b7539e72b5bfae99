package payhub.connector;

import java.util.Map;
import java.util.function.Consumer;

/**
 * One delivery of a job, with validated input and resolved secrets.
 *
 * @param idempotencyKey the same for every delivery of this work; send it with every request
 * @param tenant the variable {@code tenantId}, which payhub's flows set; else empty
 * @param traceHeaders W3C trace context to send to the target
 * @param logger logs a line with the job's keys, and masks resolved secrets
 */
public record Job<I>(
    I input,
    Map<String, String> headers,
    String idempotencyKey,
    String tenant,
    Map<String, String> traceHeaders,
    long processInstanceKey,
    int attempt,
    Consumer<String> logger) {

  /** Logs a line with the job's keys, and masks resolved secrets. */
  public void log(String message) {
    logger.accept(message);
  }

  /** Leaves out the input and the headers, which may hold secrets. */
  @Override
  public String toString() {
    return "Job[" + idempotencyKey + "]";
  }
}
