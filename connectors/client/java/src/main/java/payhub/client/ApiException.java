package payhub.client;

import java.util.List;
import java.util.Objects;
import payhub.client.model.FieldError;
import payhub.client.model.Problem;

/** The hub has rejected a call, which has had no effect. Branch on {@link #code}. */
@SuppressWarnings("serial")
public final class ApiException extends RuntimeException {
  private final int status;
  private final Problem problem;
  private final String requestId;

  ApiException(int status, Problem problem, String requestId) {
    super(status + " " + problem.getCode() + ": " + problem.getDetail());
    this.status = status;
    this.problem = problem;
    this.requestId = requestId;
  }

  /** Returns the HTTP status. */
  public int status() {
    return status;
  }

  /** Returns the cause, such as {@code not_found}. It is empty if a proxy has responded. */
  public String code() {
    return Objects.requireNonNullElse(problem.getCode(), "");
  }

  /** Returns the invalid fields of the request. */
  public List<FieldError> errors() {
    return Objects.requireNonNullElse(problem.getErrors(), List.of());
  }

  /** Returns what identifies the request for the hub's operators. */
  public String requestId() {
    return requestId;
  }
}
