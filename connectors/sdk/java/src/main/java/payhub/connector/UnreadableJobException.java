package payhub.connector;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Ends a delivery before the handler is called. */
final class UnreadableJobException extends Exception {
  private static final long serialVersionUID = 1;

  /** A field of the input that is invalid. */
  record Problem(String path, String reason) {}

  final transient Outcome<?> outcome;

  UnreadableJobException(Outcome<?> outcome) {
    this.outcome = outcome;
  }

  static UnreadableJobException invalid(List<Problem> problems) {
    String message =
        problems.stream().map(p -> p.path() + ": " + p.reason()).collect(Collectors.joining("; "));
    return new UnreadableJobException(
        new Outcome.Rejected<>("InvalidInput", message, Map.of("invalidInput", problems)));
  }
}
