package payhub.adapter.server;

import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.stream.Stream;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.function.ServerResponse;

/** The adapter's Prometheus metrics. */
final class Metrics {
  private static final PrometheusMeterRegistry REGISTRY =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private static final Duration[] BUCKETS =
      Stream.of(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000)
          .map(Duration::ofMillis)
          .toArray(Duration[]::new);

  private Metrics() {}

  static void record(String operation, int status, Duration duration) {
    Timer.builder("payhub.adapter.request")
        .description("The duration of requests.")
        .tags("operation", operation, "status", String.valueOf(status))
        .serviceLevelObjectives(BUCKETS)
        .register(REGISTRY)
        .record(duration);
  }

  static ServerResponse scrape() {
    return ServerResponse.ok().contentType(MediaType.TEXT_PLAIN).body(REGISTRY.scrape());
  }
}
