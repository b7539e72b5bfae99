package payhub.adapter.server;

import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpMethod;
import org.springframework.web.servlet.function.ServerResponse;

/** Ends a request with an error status. Callers read the message, so it has no personal data. */
public class Failure extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Logger LOG = LoggerFactory.getLogger(Failure.class);

  private final int status;

  /** Creates a failure with an HTTP status. */
  public Failure(int status, String message) {
    super(message);
    this.status = status;
  }

  /** Returns the failure of a request that the adapter does not serve. */
  public static Failure notImplemented() {
    return new Failure(501, "the adapter has no method for this request");
  }

  /** Logs an exception, and hides an arbitrary message, which may name an address or a customer. */
  public static Failure of(Throwable error) {
    if (!(error instanceof Failure failure)) {
      LOG.warn("the outcome is unknown", error);
      return new Failure(502, "the adapter failed with " + error.getClass().getSimpleName());
    }
    if (failure.status == 502) {
      LOG.warn("the outcome is unknown: {}", failure.getMessage());
    }
    return failure;
  }

  /** Returns the response to a request with this method. */
  protected ServerResponse response(HttpMethod method) {
    return Json.response(status, Map.of("reason", getMessage()));
  }
}
