package payhub.adapter.rail;

import payhub.adapter.server.Failure;

/** The outcome is unknown, as after any exception. */
public final class UnknownOutcomeException extends Failure {
  private static final long serialVersionUID = 1;

  /** Callers read the reason, so leave personal data out. */
  public UnknownOutcomeException(String reason) {
    super(502, reason);
  }
}
