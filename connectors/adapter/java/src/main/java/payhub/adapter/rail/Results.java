package payhub.adapter.rail;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import payhub.adapter.rail.model.Amount;
import payhub.adapter.rail.model.Push;
import payhub.adapter.rail.model.Result;
import payhub.adapter.rail.model.SubmissionResult;
import payhub.adapter.server.Failure;
import payhub.adapter.server.Json;

/** Builds the results of a rail. Add further fields with the fluent setters, such as charge. */
public final class Results {
  private Results() {}

  /** Returns an amount in major units. */
  public static Amount money(BigDecimal amount, String currency) {
    return new Amount(amount.toPlainString(), currency);
  }

  /** The money has moved. Pass the provider's amount, which payhub compares with the payment's. */
  public static Result done(String providerReference, Amount amount) {
    return new Result(Result.StateEnum.DONE).providerReference(providerReference).amount(amount);
  }

  /** The provider has accepted the operation. The reference may be null. */
  public static Result pending(String providerReference) {
    return new Result(Result.StateEnum.PENDING).providerReference(providerReference);
  }

  /** No money has moved, and none will. Never return this for a timeout or a duplicate. */
  public static Result rejected(String code, String reason) {
    return new Result(Result.StateEnum.REJECTED).code(code).reason(reason);
  }

  /** The tenant's account lacks the amount. payhub tries again later, and sends smaller payouts. */
  public static Result lowFloat(String reason) {
    return rejected(null, reason).halted(true).scope(Result.ScopeEnum.AMOUNT);
  }

  /** This request provably did not reach the provider. */
  public static Result notSent(String reason) {
    return new Result(Result.StateEnum.NOT_SENT).reason(reason);
  }

  /** A query shows that the provider has no such operation, so payhub may send it again. */
  public static Result notFound() {
    return new Result(Result.StateEnum.NONE);
  }

  /** The provider has the submission. A member that is not listed stays pending. */
  public static SubmissionResult received(List<Push> members) {
    return new SubmissionResult(SubmissionResult.StateEnum.PENDING).members(members);
  }

  /** The provider already had the submission's id. */
  public static SubmissionResult duplicate() {
    return received(List.of()).duplicate(true);
  }

  /** Applies a result to a whole submission, as in {@code whole(notFound())}. */
  public static SubmissionResult whole(Result result) {
    return Json.MAPPER.convertValue(result, SubmissionResult.class);
  }

  /** Returns the result of the operation with this reference or short reference. */
  public static Push member(String reference, Result result) {
    if (result == null || result.getState() == null) {
      throw new UnknownOutcomeException("the adapter returned no result");
    }
    return Json.MAPPER.convertValue(result, Push.class).reference(reference);
  }

  /**
   * Maps a provider's rows. If one result fails, that member is pending and the others keep theirs.
   */
  public static <R> List<Push> members(
      Iterable<R> rows, Function<R, String> reference, Function<R, Result> result) {
    List<Push> listed = new ArrayList<>();
    for (R row : rows) {
      String name = reference.apply(row);
      try {
        listed.add(member(name, result.apply(row)));
      } catch (RuntimeException error) {
        listed.add(member(name, pending(null).reason(Failure.of(error).getMessage())));
      }
    }
    return listed;
  }
}
