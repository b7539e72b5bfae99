package payhub.adapter.ams;

import org.springframework.http.HttpMethod;
import org.springframework.web.servlet.function.ServerResponse;
import payhub.adapter.ams.model.ErrorBody;
import payhub.adapter.server.Failure;
import payhub.adapter.server.Json;

/** Throw it only if nothing was posted. Any other exception is an unknown outcome. */
public final class RejectionException extends Failure {
  private static final long serialVersionUID = 1;

  private final Code code;

  /** Operators and callers read the message. */
  public RejectionException(Code code, String message) {
    super(422, message);
    this.code = code;
  }

  /** Returns the cause. */
  public Code code() {
    return code;
  }

  @Override
  protected ServerResponse response(HttpMethod method) {
    int status = HttpMethod.POST.equals(method) ? 422 : 404;
    return Json.response(status, new ErrorBody(code.name()).message(getMessage()));
  }
}
