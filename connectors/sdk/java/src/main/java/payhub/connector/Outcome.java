package payhub.connector;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/** What a handler can report about a request whose output is of the type {@code O}. */
public sealed interface Outcome<O> {
  /** The request was executed. The properties of the output become process variables. */
  record Done<O>(O output) implements Outcome<O> {}

  /** The request was not executed, and a retry would fail too. It becomes a BPMN error. */
  record Rejected<O>(String code, String message, Map<String, ?> variables) implements Outcome<O> {
    /** Requires a code. */
    public Rejected {
      Objects.requireNonNull(code, "code");
    }

    /** A rejection without variables. */
    public Rejected(String code, String message) {
      this(code, message, Map.of());
    }
  }

  /**
   * The request was certainly not executed. From a resolver: the target has no trace of the key.
   *
   * @param busy a rate limit held the request back, which costs no retry
   * @param retryAfter the delay that the target asked for, or null
   */
  record NotSent<O>(String message, boolean busy, Duration retryAfter) implements Outcome<O> {
    /** A failure that costs a retry. */
    public NotSent(String message) {
      this(message, false, null);
    }
  }

  /** The request may have been executed. The resolver is called before anything is sent again. */
  record Unknown<O>(String message) implements Outcome<O> {}

  /** An operator is needed. The job gets an incident. */
  record Fatal<O>(String message) implements Outcome<O> {}
}
