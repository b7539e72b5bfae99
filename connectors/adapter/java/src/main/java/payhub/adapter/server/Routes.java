package payhub.adapter.server;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.springframework.http.HttpMethod;
import org.springframework.http.converter.ByteArrayHttpMessageConverter;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.servlet.function.RequestPredicate;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * Bounds and measures each request. It turns each exception and timeout into an unknown outcome.
 */
public final class Routes implements AutoCloseable {
  // An uploaded file has up to 32 MiB, and comes in base64.
  private static final int MAX_BODY = 64 << 20;
  private static final int MAX_WEBHOOK_BODY = 1 << 20;
  private static final List<HttpMessageConverter<?>> CONVERTERS =
      List.of(new ByteArrayHttpMessageConverter());

  /** Returns the body of a response with the status 200. */
  public interface Handler {
    /** Serves one request. */
    Object handle(Request request) throws Exception;
  }

  private record Limits(Semaphore slots, int maxBody) {}

  private final RouterFunctions.Builder router = RouterFunctions.route();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Listeners listeners;
  private final Duration timeout;
  private final Limits contractLimits;
  private final Limits webhookLimits;
  private volatile Handler webhook =
      request -> {
        throw new Failure(404, "the adapter has no webhook");
      };

  /** Starts without routes. */
  public Routes(Settings settings, Listeners listeners) {
    this.listeners = listeners;
    timeout = settings.timeout();
    contractLimits = new Limits(new Semaphore(settings.maxRequests()), MAX_BODY);
    webhookLimits = new Limits(new Semaphore(settings.maxRequests()), MAX_WEBHOOK_BODY);
  }

  /** Adds a route of the contract, such as {@code PUT /operations/{id}}. */
  public void add(String operation, String route, Handler handler) {
    String[] parts = route.split(" ");
    RequestPredicate matches =
        on(Listeners.Role.CONTRACT)
            .and(RequestPredicates.method(HttpMethod.valueOf(parts[0])))
            .and(RequestPredicates.path(parts[1]));
    router.route(matches, request -> serve(operation, contractLimits, request, handler));
  }

  /** Gives a handler all requests to the provider's port. */
  public void addWebhook(Handler handler) {
    webhook = handler;
  }

  /** Bypasses Spring's dispatcher, which would also serve Actuator and other servlets. */
  void serveWebhook(HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    serve("webhook", webhookLimits, ServerRequest.create(request, CONVERTERS), webhook)
        .writeTo(request, response, () -> CONVERTERS);
  }

  /** Returns all routes. The application's own controllers are served only on the hub's port. */
  public RouterFunction<ServerResponse> build() {
    RequestPredicate management = on(Listeners.Role.MANAGEMENT);
    return router
        .GET("/health", management, request -> Json.response(200, Map.of("status", "UP")))
        .GET("/metrics", management, request -> Metrics.scrape())
        .route(on(Listeners.Role.CONTRACT).negate(), request -> ServerResponse.notFound().build())
        .build();
  }

  /** Runs a call, and interrupts it after a timeout. */
  public <T> T within(Duration limit, Callable<T> call) throws Exception {
    Future<T> running = threads.submit(Trace.carry(call));
    try {
      return running.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException error) {
      throw error.getCause() instanceof Exception cause ? cause : error;
    } finally {
      running.cancel(true);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  private RequestPredicate on(Listeners.Role role) {
    return request -> listeners.roleOf(request.servletRequest()) == role;
  }

  private ServerResponse serve(
      String operation, Limits limits, ServerRequest request, Handler handler) {
    long began = System.nanoTime();
    ServerResponse response;
    Runnable endTrace = Trace.begin(request.servletRequest());
    try {
      response = Json.response(200, call(limits, request, handler));
    } catch (Exception error) {
      response = Failure.of(error).response(request.method());
    } finally {
      endTrace.run();
    }
    Metrics.record(
        operation, response.statusCode().value(), Duration.ofNanos(System.nanoTime() - began));
    return response;
  }

  private Object call(Limits limits, ServerRequest original, Handler handler) throws Exception {
    if (!limits.slots().tryAcquire()) {
      throw new Failure(429, "the adapter has too many requests");
    }
    try {
      Request request = Request.read(original, limits.maxBody());
      Object body = within(timeout, () -> handler.handle(request));
      if (body == null) {
        throw new Failure(502, "the adapter returned no result");
      }
      return body;
    } finally {
      limits.slots().release();
    }
  }
}
