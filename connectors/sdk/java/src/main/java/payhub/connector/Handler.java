package payhub.connector;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Serves one job type. Jackson binds the variables to {@code I}, and its Jakarta Validation
 * constraints are checked before any code of the handler runs.
 */
public final class Handler<I, O> {
  /** A call to the target. */
  @FunctionalInterface
  public interface Call<I, O> {
    /** Returns the outcome. An exception is an unknown outcome, or a failure of a read. */
    Outcome<O> apply(Job<I> job) throws Exception;
  }

  final String jobType;
  final Class<I> inputType;
  final Call<I, O> execute;
  final Call<I, O> resolve;
  final Function<I, String> key;
  final List<String> secretInputs;

  private Handler(
      String jobType,
      Class<I> inputType,
      Call<I, O> execute,
      Call<I, O> resolve,
      Function<I, String> key,
      List<String> secretInputs) {
    this.jobType = Objects.requireNonNull(jobType, "jobType");
    this.inputType = Objects.requireNonNull(inputType, "inputType");
    this.execute = Objects.requireNonNull(execute, "execute");
    this.resolve = resolve;
    this.key = key;
    this.secretInputs = secretInputs;
  }

  /**
   * Declares a job with a side effect. A job can be delivered twice, so the target must deduplicate
   * by the idempotency key.
   *
   * @param execute sends the request
   * @param resolve queries the target for the idempotency key
   */
  public static <I, O> Handler<I, O> resolving(
      String jobType, Class<I> inputType, Call<I, O> execute, Call<I, O> resolve) {
    Objects.requireNonNull(resolve, "resolve");
    return new Handler<>(jobType, inputType, execute, resolve, input -> null, List.of());
  }

  /** Declares a job without side effects. */
  public static <I, O> Handler<I, O> readOnly(
      String jobType, Class<I> inputType, Call<I, O> execute) {
    return new Handler<>(jobType, inputType, execute, null, input -> null, List.of());
  }

  /** Returns a copy that uses a business key as the idempotency key, unless it is null or empty. */
  public Handler<I, O> withKey(Function<I, String> businessKey) {
    return new Handler<>(jobType, inputType, execute, resolve, businessKey, secretInputs);
  }

  /** Returns a copy whose input strings at these JSON pointers may hold secret references. */
  public Handler<I, O> withSecretInputs(String... pointers) {
    return new Handler<>(jobType, inputType, execute, resolve, key, List.of(pointers));
  }
}
