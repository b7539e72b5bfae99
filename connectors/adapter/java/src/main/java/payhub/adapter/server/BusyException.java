package payhub.adapter.server;

/**
 * The provider limits the rate of requests. payhub slows down, and the outcome of a write stays
 * unknown.
 */
public final class BusyException extends Failure {
  private static final long serialVersionUID = 1;

  /** Creates the failure with the status 429. */
  public BusyException() {
    super(429, "the provider limits the rate of requests");
  }
}
