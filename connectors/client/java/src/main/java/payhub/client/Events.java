package payhub.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import java.net.http.HttpHeaders;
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
    return Json.convert(moveData(Json.parse(body)), Event.class);
  }

  /** Moves an event's data to its payment or batch. An event of a later hub may have neither. */
  static JsonNode moveData(JsonNode event) {
    String subject = event.path("type").asText().split("\\.")[0];
    ((ObjectNode) event).putIfAbsent(subject, event.get("data"));
    return event;
  }
}
