package payhub.adapter.rail;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import payhub.adapter.rail.model.AuthorizeRequest;
import payhub.adapter.rail.model.Capabilities;
import payhub.adapter.rail.model.Kind;
import payhub.adapter.rail.model.Operation;
import payhub.adapter.rail.model.Party;
import payhub.adapter.rail.model.PartyResult;
import payhub.adapter.rail.model.ProviderFile;
import payhub.adapter.rail.model.QuoteRequest;
import payhub.adapter.rail.model.Result;
import payhub.adapter.rail.model.Statement;
import payhub.adapter.rail.model.Submission;
import payhub.adapter.rail.model.SubmissionResult;
import payhub.adapter.rail.model.SubmissionRules;
import payhub.adapter.server.Failure;
import payhub.adapter.server.Request;
import payhub.adapter.server.Routes;
import payhub.adapter.server.Settings;

/** Serves the rail contract with the methods of a {@link Rail}. */
public final class RailRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(RailRoutes.class);
  private static final Map<Class<?>, Class<?>> QUERY_BY_SENDER =
      Map.of(
          Rail.Payouts.class, Rail.Queries.class,
          Rail.Collections.class, Rail.Queries.class,
          Rail.Submissions.class, Rail.SubmissionQueries.class);
  // An earlier copy may have been executed, so it is no rejection.
  private static final Result TOO_LATE = Results.notSent("the deadline has passed");

  private final Routes routes;
  private final Rail rail;

  private RailRoutes(Routes routes, Rail rail) {
    this.routes = routes;
    this.rail = rail;
  }

  /** Adds the routes of a rail. */
  public static void add(Routes routes, Settings settings, Rail rail) {
    RailRoutes all = new RailRoutes(routes, rail);
    Capabilities declared = all.capabilities();
    routes.add("capabilities", "GET /capabilities", request -> declared);
    routes.add("send", "PUT /operations/{id}", all::send);
    routes.add("query", "GET /operations/{id}", all::query);
    routes.add("authorize", "POST /operations/{id}/otp", all::authorize);
    routes.add("cancel", "POST /operations/{id}/cancel", all::cancel);
    routes.add("submit", "PUT /submissions/{id}", all::submit);
    routes.add("querySubmissionWithMembers", "POST /submissions/{id}/query", all::querySubmission);
    routes.add(
        "writeFile",
        "POST /submissions/{id}/file",
        request ->
            all.as(Rail.Files.class).writeFile(request.id(), request.body(Submission.class)));
    routes.add(
        "readFile",
        "POST /responses",
        request -> all.as(Rail.Files.class).readFile(request.body(ProviderFile.class)));
    routes.add(
        "quoteCharge",
        "POST /quotes",
        request -> all.as(Rail.Quotes.class).quote(request.body(QuoteRequest.class)));
    routes.add("findParty", "GET /parties", all::findParty);
    routes.add("balance", "GET /balance", request -> all.as(Rail.Balances.class).balance());
    routes.add("statement", "GET /statement", all::statement);
    if (settings.has("WEBHOOK_LISTEN")) {
      all.addWebhook(Hub.fromEnvironment(settings.environment()));
    }
  }

  private Capabilities capabilities() {
    boolean hasSubmissions = rail instanceof Rail.Submissions || rail instanceof Rail.Files;
    List<Kind> operations = new ArrayList<>();
    if (hasSubmissions || rail instanceof Rail.Payouts) {
      operations.add(Kind.PAYOUT);
    }
    if (rail instanceof Rail.Collections) {
      operations.add(Kind.COLLECT);
    }
    Capabilities declared = new Capabilities();
    rail.declare(declared);
    SubmissionRules rules =
        Objects.requireNonNullElse(declared.getSubmissions(), new SubmissionRules())
            .files(rail instanceof Rail.Files)
            .manual(!(rail instanceof Rail.Submissions))
            .singlePayouts(rail instanceof Rail.Payouts)
            .queryWithMembers(true);
    return declared
        .operations(operations)
        .submissions(hasSubmissions ? rules : null)
        .noQuery(!hasQueries())
        .partyLookup(rail instanceof Rail.Lookups)
        .chargeQuote(rail instanceof Rail.Quotes)
        .balance(rail instanceof Rail.Balances)
        .statement(rail instanceof Rail.Statements)
        .cancel(rail instanceof Rail.Cancellations);
  }

  /**
   * Reports whether payhub may query. It queries all operations of a rail or none, so an adapter
   * that lacks only some queries cannot start.
   */
  private boolean hasQueries() {
    boolean hasAny = QUERY_BY_SENDER.values().stream().anyMatch(query -> query.isInstance(rail));
    for (Map.Entry<Class<?>, Class<?>> pair : QUERY_BY_SENDER.entrySet()) {
      if (!pair.getKey().isInstance(rail) || pair.getValue().isInstance(rail)) {
        continue;
      }
      String sender = pair.getKey().getSimpleName();
      String query = pair.getValue().getSimpleName();
      if (hasAny) {
        throw new IllegalStateException(
            "the adapter has a query, so " + sender + " needs " + query);
      }
      LOG.warn(
          "the adapter has {} without {}, so an open outcome needs a push or an operator",
          sender,
          query);
    }
    return hasAny;
  }

  private Result send(Request request) throws Exception {
    Operation operation = request.body(Operation.class);
    Callable<Result> call =
        operation.getKind() == Kind.PAYOUT
            ? () -> as(Rail.Payouts.class).payout(request.id(), operation)
            : () -> as(Rail.Collections.class).collect(request.id(), operation);
    return checked(before(operation.getDeadline(), call, TOO_LATE), Result.StateEnum.NONE);
  }

  private Result query(Request request) throws Exception {
    return checked(as(Rail.Queries.class).query(queryOf(request)), Result.StateEnum.NOT_SENT);
  }

  private Result authorize(Request request) throws Exception {
    String otp = request.body(AuthorizeRequest.class).getOtp();
    Result result = as(Rail.Authorizations.class).authorize(queryOf(request), otp);
    return checked(result, Result.StateEnum.NOT_SENT);
  }

  private Object cancel(Request request) throws Exception {
    as(Rail.Cancellations.class).cancel(queryOf(request));
    return Map.of();
  }

  private SubmissionResult submit(Request request) throws Exception {
    Submission submission = request.body(Submission.class);
    String deadline = request.header("Payhub-Deadline");
    Callable<SubmissionResult> call =
        () -> as(Rail.Submissions.class).submit(request.id(), submission);
    SubmissionResult result =
        deadline == null
            ? call.call()
            : before(OffsetDateTime.parse(deadline), call, Results.whole(TOO_LATE));
    return checked(result, SubmissionResult.StateEnum.NONE);
  }

  private SubmissionResult querySubmission(Request request) throws Exception {
    Submission submission = request.body(Submission.class);
    return checked(
        as(Rail.SubmissionQueries.class).querySubmission(request.id(), submission),
        SubmissionResult.StateEnum.NOT_SENT);
  }

  private PartyResult findParty(Request request) throws Exception {
    Party party =
        new Party()
            .partyIdType(Party.PartyIdTypeEnum.fromValue(request.parameter("type")))
            .partyIdentifier(request.parameter("id"))
            .partySubIdOrType(request.parameters().get("subId"));
    return as(Rail.Lookups.class).findParty(party, request.parameters().get("bankCode"));
  }

  private Statement statement(Request request) throws Exception {
    OffsetDateTime start = OffsetDateTime.parse(request.parameter("from"));
    OffsetDateTime end = OffsetDateTime.parse(request.parameter("to"));
    return as(Rail.Statements.class).statement(start, end, request.parameters().get("after"));
  }

  private void addWebhook(Hub hub) {
    if (!(rail instanceof Rail.Webhooks receiver)) {
      throw new IllegalStateException("WEBHOOK_LISTEN is set, but the rail is no Rail.Webhooks");
    }
    routes.addWebhook(
        request -> {
          Webhook webhook =
              new Webhook(request.path(), request.query(), request.headers(), request.bytes());
          return Objects.requireNonNullElse(receiver.webhook(webhook, hub), Map.of());
        });
  }

  private <T> T as(Class<T> part) {
    if (!part.isInstance(rail)) {
      throw Failure.notImplemented();
    }
    return part.cast(rail);
  }

  private <T> T before(OffsetDateTime deadline, Callable<T> call, T tooLate) throws Exception {
    Duration left = Duration.between(OffsetDateTime.now(), deadline);
    return left.toMillis() <= 0 ? tooLate : routes.within(left, call);
  }

  private static Query queryOf(Request request) {
    return new Query(
        request.id(),
        request.requiredHeader("Payhub-Short-Reference"),
        Kind.fromValue(request.requiredHeader("Payhub-Operation-Kind")),
        request.header("Payhub-Provider-Reference"),
        request.header("Payhub-Refunds"));
  }

  private static Result checked(Result result, Result.StateEnum impossible) {
    checkState(result == null ? null : result.getState(), impossible);
    return result;
  }

  private static SubmissionResult checked(
      SubmissionResult result, SubmissionResult.StateEnum impossible) {
    checkState(result == null ? null : result.getState(), impossible);
    // It would pay each member that the adapter has overlooked.
    if (result.getState() == SubmissionResult.StateEnum.DONE) {
      throw new UnknownOutcomeException(
          "a submission cannot be done as a whole: return received, and list each paid member");
    }
    return result;
  }

  /** Rejects a state that this kind of request cannot prove. */
  private static <S extends Enum<S>> void checkState(S state, S impossible) {
    if (state == null) {
      throw new UnknownOutcomeException("the adapter returned no result");
    }
    if (state == impossible) {
      throw new UnknownOutcomeException("the state " + state + " is not valid for this request");
    }
  }
}
