package payhub.adapter.ams;

import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import payhub.adapter.ams.model.Operation;
import payhub.adapter.ams.model.SandboxAccount;
import payhub.adapter.ams.model.SandboxStatus;
import payhub.adapter.ams.model.Validation;
import payhub.adapter.server.BusyException;
import payhub.adapter.server.Failure;
import payhub.adapter.server.Request;
import payhub.adapter.server.Routes;
import payhub.adapter.server.Settings;

/** Serves the account system contract with the methods of an {@link AccountSystem}. */
public final class AccountRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(AccountRoutes.class);
  private static final String NOT_STATELESS =
      "the adapter is stateless, so its tenant must set accountSystem.stateless";

  private AccountRoutes() {}

  /** Adds the routes of an account system. */
  public static void add(Routes routes, Settings settings, AccountSystem system) {
    addReads(routes, system);
    routes.add("hold", "POST /holds", write(system, r -> system.hold(operation(r), context(r))));
    routes.add("post", "POST /postings", write(system, r -> system.post(posting(r), context(r))));
    routes.add(
        "release", "POST /releases", write(system, r -> system.release(operation(r), context(r))));
    if (settings.get("SANDBOX").equals("1")) {
      routes.add(
          "openSandboxAccount",
          "PUT /sandbox/accounts/{id}",
          request -> system.openSandboxAccount(request.id(), request.body(SandboxAccount.class)));
      routes.add(
          "setSandboxStatus",
          "PUT /sandbox/accounts/{id}/status",
          request ->
              system.setSandboxStatus(request.id(), request.body(SandboxStatus.class).getStatus()));
    }
  }

  private static Routes.Handler write(AccountSystem system, Routes.Handler handler) {
    return request -> {
      if (system.isStateless() && !"true".equals(request.header("Payhub-At-Most-Once"))) {
        LOG.warn(NOT_STATELESS);
        throw new Failure(400, NOT_STATELESS);
      }
      try {
        return handler.handle(request);
      } catch (BusyException busy) {
        // After a 429, payhub would send the write again.
        throw new Failure(502, busy.getMessage());
      }
    };
  }

  private static void addReads(Routes routes, AccountSystem system) {
    routes.add(
        "health",
        "GET /health",
        request -> {
          system.health();
          return Map.of();
        });
    routes.add(
        "lookUpParty",
        "GET /parties",
        request ->
            system.findParty(
                request.parameter("type"),
                request.parameter("id"),
                request.parameters().get("subId")));
    routes.add("getAccount", "GET /accounts/{id}", request -> system.account(request.id()));
    routes.add(
        "getStatement",
        "GET /accounts/{id}/statement",
        request ->
            system.statement(
                request.id(), Long.parseLong(request.parameter("after")), limit(request)));
    routes.add(
        "findOperation",
        "GET /operations",
        request -> system.findOperation(request.parameter("reference")));
    routes.add(
        "listHolds",
        "GET /holds",
        request -> {
          OffsetDateTime before = OffsetDateTime.parse(request.parameter("before"));
          return Map.of("holds", system.listHolds(before, limit(request)));
        });
    routes.add(
        "validate",
        "POST /validations",
        request -> system.validate(request.body(Validation.class), context(request)));
  }

  private static int limit(Request request) {
    return Integer.parseInt(request.parameter("limit"));
  }

  private static Operation operation(Request request) {
    Operation operation = request.body(Operation.class);
    if (new BigDecimal(operation.getAmount()).signum() <= 0) {
      throw new Failure(400, "the amount must be positive");
    }
    return operation;
  }

  private static Operation posting(Request request) {
    Operation operation = operation(request);
    if (operation.getDirection() == null) {
      throw new Failure(400, "a posting needs a direction");
    }
    return operation;
  }

  private static Context context(Request request) {
    return new Context(
        request.header("Payhub-Transaction-Id"),
        request.header("Payhub-Rail"),
        request.header("Payhub-Receipt"));
  }
}
