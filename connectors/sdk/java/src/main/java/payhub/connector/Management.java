package payhub.connector;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Serves /health and /metrics, with the names of the Go SDK. */
final class Management {
  private static final PrometheusMeterRegistry REGISTRY =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private static final Map<String, AtomicInteger> RUNNING = new ConcurrentHashMap<>();
  private static final Duration[] BUCKETS =
      Stream.of(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000)
          .map(Duration::ofMillis)
          .toArray(Duration[]::new);
  private static final int HEALTH_SECONDS = 5;

  private Management() {}

  static void started(String type) {
    RUNNING.computeIfAbsent(type, Management::newGauge).incrementAndGet();
  }

  private static AtomicInteger newGauge(String type) {
    Tags tags = Tags.of("type", type);
    return REGISTRY.gauge("payhub.connector.jobs.running", tags, new AtomicInteger());
  }

  /** Counts a job. Its outcome is null if its variables could not be parsed. */
  static void ended(String type, Outcome<?> outcome, long began) {
    RUNNING.get(type).decrementAndGet();
    String name = outcome == null ? "Fatal" : outcome.getClass().getSimpleName();
    Timer.builder("payhub.connector.job.duration")
        .tags("type", type, "outcome", Character.toLowerCase(name.charAt(0)) + name.substring(1))
        .serviceLevelObjectives(BUCKETS)
        .register(REGISTRY)
        .record(System.nanoTime() - began, TimeUnit.NANOSECONDS);
  }

  static void lostReport(String type) {
    REGISTRY.counter("payhub.connector.reports.lost", "type", type).increment();
  }

  /** Listens on HOST:PORT until the process ends. */
  static void listen(String address, List<Handler<?, ?>> handlers) {
    int colon = address.lastIndexOf(':');
    int port = Integer.parseInt(address.substring(colon + 1));
    InetSocketAddress at =
        colon > 0
            ? new InetSocketAddress(address.substring(0, colon), port)
            : new InetSocketAddress(port);
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      HttpServer server = HttpServer.create(at, 0);
      server.createContext("/metrics", call -> respond(call, 200, "text/plain", REGISTRY.scrape()));
      server.createContext("/health", call -> health(call, handlers, threads));
      server.setExecutor(threads);
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + address, e);
    }
  }

  private static void health(
      HttpExchange call, List<Handler<?, ?>> handlers, ExecutorService threads) throws IOException {
    List<Map<String, String>> checks = new ArrayList<>();
    for (Handler<?, ?> handler : handlers) {
      if (handler.health != null) {
        checks.add(check(handler.jobType, threads.submit(handler.health)));
      }
    }
    boolean isUp = checks.stream().allMatch(check -> check.get("status").equals("UP"));
    Map<String, Object> body = Map.of("status", isUp ? "UP" : "DOWN", "checks", checks);
    respond(call, isUp ? 200 : 503, "application/json", Json.MAPPER.writeValueAsString(body));
  }

  private static Map<String, String> check(String name, Future<?> read) {
    try {
      read.get(HEALTH_SECONDS, TimeUnit.SECONDS);
      return Map.of("name", name, "status", "UP");
    } catch (ExecutionException | InterruptedException | TimeoutException e) {
      // Its message may have a secret.
      String error = Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
      return Map.of("name", name, "status", "DOWN", "error", error);
    } finally {
      read.cancel(true);
    }
  }

  private static void respond(HttpExchange call, int status, String type, String body)
      throws IOException {
    try (call) {
      call.getResponseHeaders().set("Content-Type", type);
      call.sendResponseHeaders(status, 0);
      call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }
}
