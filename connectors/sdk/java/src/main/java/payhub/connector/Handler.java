package payhub.connector;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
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
  final boolean isAtMostOnce;
  final Callable<?> health;

  private Handler(
      String jobType,
      Class<I> inputType,
      Call<I, O> execute,
      Call<I, O> resolve,
      Function<I, String> key,
      List<String> secretInputs,
      boolean isAtMostOnce,
      Callable<?> health) {
    this.jobType = Objects.requireNonNull(jobType, "jobType");
    this.inputType = Objects.requireNonNull(inputType, "inputType");
    this.execute = Objects.requireNonNull(execute, "execute");
    this.resolve = resolve;
    this.key = key;
    this.secretInputs = secretInputs;
    this.isAtMostOnce = isAtMostOnce;
    this.health = health;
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
    return new Handler<>(jobType, inputType, execute, resolve, in -> null, List.of(), false, null);
  }

  /** Declares a job without side effects. */
  public static <I, O> Handler<I, O> readOnly(
      String jobType, Class<I> inputType, Call<I, O> execute) {
    return new Handler<>(jobType, inputType, execute, null, in -> null, List.of(), false, null);
  }

  /**
   * Declares a job whose target neither deduplicates nor can be queried. An unknown outcome raises
   * an incident, and is never sent again.
   */
  public static <I, O> Handler<I, O> atMostOnce(
      String jobType, Class<I> inputType, Call<I, O> execute) {
    return new Handler<>(jobType, inputType, execute, null, in -> null, List.of(), true, null);
  }

  /** Returns a copy that reads from the target for /health. The read throws if it fails. */
  public Handler<I, O> withHealth(Callable<?> read) {
    return new Handler<>(
        jobType, inputType, execute, resolve, key, secretInputs, isAtMostOnce, read);
  }

  /** Returns a copy that uses a business key as the idempotency key, unless it is null or empty. */
  public Handler<I, O> withKey(Function<I, String> businessKey) {
    return new Handler<>(
        jobType, inputType, execute, resolve, businessKey, secretInputs, isAtMostOnce, health);
  }

  /** Returns a copy whose input strings at these JSON pointers may hold secret references. */
  public Handler<I, O> withSecretInputs(String... pointers) {
    return new Handler<>(
        jobType, inputType, execute, resolve, key, List.of(pointers), isAtMostOnce, health);
  }
}
