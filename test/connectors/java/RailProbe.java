package adapter;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ResponseStatusException;
import payhub.adapter.rail.Hub;
import payhub.adapter.rail.Query;
import payhub.adapter.rail.Rail;
import payhub.adapter.rail.Results;
import payhub.adapter.rail.UnauthorizedException;
import payhub.adapter.rail.UnknownOutcomeException;
import payhub.adapter.rail.Webhook;
import payhub.adapter.rail.model.Amount;
import payhub.adapter.rail.model.Member;
import payhub.adapter.rail.model.Operation;
import payhub.adapter.rail.model.ProviderFile;
import payhub.adapter.rail.model.QuoteRequest;
import payhub.adapter.rail.model.Reading;
import payhub.adapter.rail.model.Result;
import payhub.adapter.rail.model.Statement;
import payhub.adapter.rail.model.Submission;
import payhub.adapter.rail.model.SubmissionResult;
import payhub.adapter.rail.model.Validation;
import payhub.adapter.rail.model.ValidationAmount;
import payhub.adapter.server.BusyException;

/**
 * A rail that misbehaves as its reference says, and that echoes the arguments of the methods that
 * no scaffold has.
 */
@Component
@Primary
@ConditionalOnProperty(name = "submissions", havingValue = "probe")
record RailProbe(Environment environment)
    implements Rail.Collections,
        Rail.Queries,
        Rail.Authorizations,
        Rail.SubmissionQueries,
        Rail.Files,
        Rail.Quotes,
        Rail.Statements,
        Rail.Webhooks {
  /** A rail whose query is not the one for its submissions. */
  @Component
  @Primary
  @ConditionalOnProperty(name = "submissions", havingValue = "unqueried")
  record Unqueried() implements Rail.Submissions, Rail.Queries {
    @Override
    public SubmissionResult submit(String id, Submission submission) {
      return Results.duplicate();
    }

    @Override
    public Result query(Query query) {
      return Results.notFound();
    }
  }

  /** Stands for Actuator, which is served before the library's routes. */
  @Component
  static class Internals extends ServletRegistrationBean<HttpServlet> {
    Internals() {
      super(
          new HttpServlet() {
            private static final long serialVersionUID = 1;

            @Override
            protected void doGet(HttpServletRequest request, HttpServletResponse response) {
              response.setStatus(200);
            }
          },
          "/actuator/*");
    }
  }

  private static Result result(String name) {
    return switch (name) {
      case "throws" -> throw new IllegalStateException("canary");
      case "forwards" -> throw new ResponseStatusException(HttpStatus.TOO_MANY_REQUESTS, "canary");
      case "busy" -> throw new BusyException();
      case "unlisted" -> throw new UnknownOutcomeException("E4711");
      case "paid" -> Results.done("R1", null).charge(new Amount("26.875", "NGN"));
      case "none" -> Results.notFound();
      case "notSent" -> Results.notSent("down");
      default -> null;
    };
  }

  @Override
  public Result collect(String reference, Operation operation) throws Exception {
    if (!reference.equals("waits")) {
      return result(reference);
    }
    Hub.fromEnvironment(environment).callBack(operation.getCallbackUrl());
    return Results.pending(null);
  }

  @Override
  public Result query(Query query) {
    return result(query.reference());
  }

  @Override
  public Result authorize(Query query, String otp) {
    return Results.pending(query.providerReference() + " " + otp);
  }

  @Override
  public SubmissionResult submit(String id, Submission submission) {
    return Results.whole(result(id));
  }

  @Override
  public SubmissionResult querySubmission(String id, Submission submission) {
    return Results.received(
        Results.members(
            submission.getMembers(), Member::getReference, m -> result(m.getReference())));
  }

  @Override
  public ProviderFile writeFile(String id, Submission submission) {
    return new ProviderFile(id, "YQ==");
  }

  @Override
  public Reading readFile(ProviderFile file) {
    return new Reading().unreadable(file.getName());
  }

  @Override
  public Result quote(QuoteRequest request) {
    return Results.done(null, null).charge(request.getAmount());
  }

  @Override
  public Statement statement(OffsetDateTime start, OffsetDateTime end, String after) {
    return new Statement(List.of()).next(start.getYear() + " " + end.getYear() + " " + after);
  }

  @Override
  public Object webhook(Webhook request, Hub hub) throws Exception {
    String body = new String(request.body(), StandardCharsets.UTF_8);
    if (!body.equals(request.headers().get("x-signature"))) {
      throw new UnauthorizedException();
    }
    hub.push(request.query(), result("paid"));
    return hub.validateIncoming(new Validation("1", new ValidationAmount("USD")));
  }
}
