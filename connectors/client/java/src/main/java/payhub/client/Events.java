package payhub.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import payhub.client.model.Event;

/** The events of webhooks and of the feed. */
public final class Events {
  private Events() {}

  /** Returns the event of a delivery. The body must be the text as it came. */
  public static Event verifyWebhook(String secret, String body, Map<String, List<String>> headers)
      throws WebhookVerificationException {
    try {
      new Webhook(secret).verify(body, HttpHeaders.of(headers, (name, value) -> true));
    } catch (EmptyWebhookSecretException e) {
      throw new IllegalArgumentException("the webhook's secret is empty", e);
    }
    JsonNode event = Json.parse(body.getBytes(StandardCharsets.UTF_8), JsonNode.class);
    moveData(event, "");
    return Json.convert(event, Event.class);
  }

  /** Moves the data of the events at a path to their payment or batch, if they have one. */
  static void moveData(JsonNode value, String path) {
    if (value.isArray()) {
      value.forEach(item -> moveData(item, path));
    } else if (!path.isEmpty()) {
      String[] names = (path + ".").split("\\.", 2);
      moveData(value.path(names[0]), names[1].replaceFirst("\\.$", ""));
    } else if (value instanceof ObjectNode event) {
      event.putIfAbsent(event.path("type").asText().split("\\.")[0], event.get("data"));
    }
  }
}
