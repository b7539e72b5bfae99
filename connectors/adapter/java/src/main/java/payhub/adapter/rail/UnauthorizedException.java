package payhub.adapter.rail;

import payhub.adapter.server.Failure;

/** A webhook lacks a valid signature. */
public final class UnauthorizedException extends Failure {
  private static final long serialVersionUID = 1;

  /** Gives the request the status 401. */
  public UnauthorizedException() {
    super(401, "the request has no valid credential");
  }
}
