package payhub.adapter.rail;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.springframework.core.env.Environment;
import payhub.adapter.rail.model.Incoming;
import payhub.adapter.rail.model.Push;
import payhub.adapter.rail.model.Result;
import payhub.adapter.rail.model.Validation;
import payhub.adapter.rail.model.ValidationResult;
import payhub.adapter.server.Json;
import payhub.adapter.server.Settings;

/**
 * A client of payhub. A method throws unless payhub has accepted the request, so the provider
 * repeats its own.
 */
public class Hub {
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String url;
  private final String place;
  private final String key;

  /** Takes payhub's address, and one of the rail's incomingKeys. */
  public Hub(String url, String tenant, String rail, String key) {
    this.url = url.replaceFirst("/$", "");
    this.place = tenant + "/" + rail;
    this.key = key;
  }

  /** Returns the client that the variables HUB_* describe. */
  public static Hub fromEnvironment(Environment environment) {
    Settings settings = new Settings(environment);
    if (!settings.has("HUB_URL", "HUB_TENANT", "HUB_RAIL", "HUB_KEY")) {
      throw new IllegalStateException(
          "set HUB_URL, HUB_TENANT, HUB_RAIL and HUB_KEY, with which the adapter reports to"
              + " payhub");
    }
    return new Hub(
        settings.get("HUB_URL"),
        settings.get("HUB_TENANT"),
        settings.get("HUB_RAIL"),
        settings.get("HUB_KEY"));
  }

  /** Pushes an operation's result. If that is null, payhub queries the operation. */
  public void push(String reference, Result result) throws IOException, InterruptedException {
    post(
        "results",
        result == null ? new Push().reference(reference) : Results.member(reference, result));
  }

  /** Reports money that payhub did not request, and returns its transaction id. */
  public String reportIncoming(Incoming payment) throws IOException, InterruptedException {
    return Json.MAPPER.readTree(post("incoming", payment)).required("transactionId").asString();
  }

  /** Checks an account before the provider takes the customer's money. */
  public ValidationResult validateIncoming(Validation payment)
      throws IOException, InterruptedException {
    return Json.MAPPER.readValue(post("validations", payment), ValidationResult.class);
  }

  /** Makes payhub query the operation that came with this address. */
  public void callBack(String callbackUrl) throws IOException, InterruptedException {
    send(HttpRequest.newBuilder(URI.create(callbackUrl)).POST(HttpRequest.BodyPublishers.noBody()));
  }

  private String post(String route, Object body) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(URI.create(url + "/rails/" + route + "/" + place))
            .header("Authorization", "Bearer " + key)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(Json.MAPPER.writeValueAsBytes(body))));
  }

  private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    request.timeout(Duration.ofSeconds(30));
    var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      throw new UnknownOutcomeException("payhub returned HTTP " + response.statusCode());
    }
    return response.body();
  }
}
