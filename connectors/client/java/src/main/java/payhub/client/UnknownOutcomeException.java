package payhub.client;

/** A call may have taken effect. Repeat it with the same idempotency key, never with a new one. */
@SuppressWarnings("serial")
public final class UnknownOutcomeException extends RuntimeException {
  private final String idempotencyKey;

  UnknownOutcomeException(String idempotencyKey, Throwable cause) {
    super("the outcome is unknown; repeat the call with the same idempotency key: " + cause, cause);
    this.idempotencyKey = idempotencyKey;
  }

  /** Returns the key of the call, or null if its route needs none. */
  public String idempotencyKey() {
    return idempotencyKey;
  }
}
