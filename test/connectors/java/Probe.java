package probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import payhub.connector.Callbacks;
import payhub.connector.Handler;
import payhub.connector.Job;
import payhub.connector.Outcome;
import payhub.connector.Settings;
import payhub.connector.Worker;

/** Posts each job to behaviour_test.go, which responds with the outcome. */
final class Probe {
  record Input(
      @NotNull BigDecimal amount,
      String token,
      String note,
      Integer count,
      Boolean urgent,
      @JsonProperty("businessKey") @Size(max = 8) String reference) {}

  record Output(BigDecimal amount, String echo) {}

  record Request(String path, String body) {}

  record Response(String url, int status) {}

  private static final Settings SETTINGS = Settings.fromEnvironment();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Callbacks CALLBACKS =
      new Callbacks(
          "acme",
          "https://connector.example/acme/",
          "k".repeat(32).getBytes(UTF_8),
          new Callbacks.Hub(URI.create(SETTINGS.targetUrl())));

  public static void main(String[] args) {
    Handler.Call<Input, Output> execute = job -> call("execute", job);
    Worker.run(
        SETTINGS,
        Handler.resolving("effect", Input.class, execute, job -> call("resolve", job))
            .withKey(Input::reference)
            .withSecretInputs("/token"),
        Handler.readOnly("read", Input.class, execute).withHealth(() -> Integer.valueOf("canary")),
        Handler.atMostOnce("once", Input.class, execute),
        Handler.atMostOnce("sms", Input.class, Probe::send),
        Handler.readOnly("callback", Request.class, Probe::callback));
  }

  private static Outcome<Output> call(String step, Job<Input> job)
      throws IOException, InterruptedException {
    String echo = job.headers().getOrDefault("authorization", "none");
    job.log("sending " + echo);
    ObjectNode seen = new ObjectMapper().valueToTree(job.input());
    seen.put("instance", Long.toString(job.processInstanceKey())).put("key", job.idempotencyKey());
    seen.put("authorization", echo).put("tenant", job.tenant()).put("attempt", job.attempt());
    job.traceHeaders().forEach(seen::put);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(SETTINGS.targetUrl() + "/" + step))
            .POST(HttpRequest.BodyPublishers.ofString(seen.toString()))
            .build();
    return switch (HTTP.send(request, BodyHandlers.ofString()).body()) {
      case "done" -> new Outcome.Done<>(new Output(job.input().amount(), echo));
      case "rejected" -> new Outcome.Rejected<>("Refused", echo, Map.of("echo", echo));
      case "notSent" -> new Outcome.NotSent<>(echo);
      case "busy" -> new Outcome.NotSent<>(echo, true, Duration.ofMillis(10));
      case "unknown" -> new Outcome.Unknown<>(echo);
      case "fatal" -> new Outcome.Fatal<>(echo);
      default -> throw new IOException(echo);
    };
  }

  private static Outcome<Output> send(Job<Input> job) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(SETTINGS.targetUrl() + "/sms"))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HTTP.send(request, BodyHandlers.discarding());
    return new Outcome.Done<>(new Output(job.input().amount(), ""));
  }

  private static Outcome<Response> callback(Job<Request> job) throws InterruptedException {
    byte[] body = job.input().body().getBytes(UTF_8);
    int status = CALLBACKS.handle("POST", job.input().path(), body, Probe::read);
    String url = CALLBACKS.url(new Callbacks.Subject("greenbank", "paid", "ü 1/2+3"));
    return new Outcome.Done<>(new Response(url, status));
  }

  private static Optional<Callbacks.Callback> read(Callbacks.Subject subject, byte[] body) {
    String status = new String(body, UTF_8);
    Callbacks.Payment payment = new Callbacks.Payment(true, true, null);
    return status.equals("forged")
        ? Optional.empty()
        : Optional.of(new Callbacks.Callback(Map.of("status", status), payment));
  }
}
