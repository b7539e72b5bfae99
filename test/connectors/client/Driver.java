package driver;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import payhub.client.ApiException;
import payhub.client.Client;
import payhub.client.Events;
import payhub.client.UnknownOutcomeException;
import payhub.client.WaitTimeoutException;
import payhub.client.model.ConfirmRequest;
import payhub.client.model.Event;
import payhub.client.model.Payment;
import payhub.client.model.PaymentRequest;
import payhub.client.model.RefundRequest;

/** The driver of the Java client. client_cases_test.go describes what it prints. */
public final class Driver {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Client HUB =
      new Client(System.getenv("HUB_URL"), System.getenv("API_KEY")).withMaxAttempts(3);

  record Settings(String url, String key, int timeoutMs) {}

  record Command(
      String call,
      String id,
      String key,
      Object body,
      Map<String, String> query,
      int seconds,
      Settings settings) {
    <T> T bodyAs(Class<T> type) {
      return JSON.convertValue(body, type);
    }
  }

  private Driver() {}

  /** Runs the commands of its input. */
  public static void main(String[] arguments) throws IOException {
    var commands = JSON.readerFor(Command.class).<Command>readValues(System.in);
    while (commands.hasNext()) {
      System.out.writeBytes(JSON.writeValueAsBytes(resultOf(commands.next())));
      System.out.println();
    }
  }

  private static Map<String, Object> resultOf(Command command) {
    try {
      return Map.of("values", run(command));
    } catch (ApiException e) {
      List<String> fields = e.errors().stream().map(error -> error.getField()).toList();
      return Map.of("error", "api " + e.status() + " " + e.code() + " " + String.join(" ", fields));
    } catch (UnknownOutcomeException e) {
      return Map.of("error", "unknown " + e.idempotencyKey());
    } catch (WaitTimeoutException e) {
      return Map.of("error", "timeout");
    } catch (WebhookVerificationException e) {
      return Map.of("error", "signature");
    } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
      return Map.of("error", "other " + e);
    }
  }

  private static List<String> run(Command c) throws WebhookVerificationException, IOException {
    List<String> texts = new ArrayList<>();
    Client hub = HUB;
    if (c.settings() != null) {
      hub = new Client(c.settings().url(), c.settings().key()).withMaxAttempts(2);
      hub = hub.withTimeout(Duration.ofMillis(c.settings().timeoutMs()));
    }
    switch (c.call()) {
      case "upload" -> {
        byte[] file = c.bodyAs(String.class).getBytes(StandardCharsets.UTF_8);
        texts.add(hub.uploadBatch(c.key(), new ByteArrayInputStream(file)).getId());
      }
      case "result" -> {
        texts.add(new String(hub.batchResult(c.id()).readAllBytes(), StandardCharsets.UTF_8));
      }
      case "create" -> texts.add(show(hub.createPayment(c.key(), c.bodyAs(PaymentRequest.class))));
      case "confirm" -> texts.add(show(hub.confirm(c.id(), c.bodyAs(ConfirmRequest.class))));
      case "cancel" -> texts.add(show(hub.cancel(c.id())));
      case "refund" -> texts.add(show(hub.refund(c.id(), c.key(), c.bodyAs(RefundRequest.class))));
      case "wait" -> texts.add(show(hub.await(c.id(), Duration.ofSeconds(c.seconds()))));
      case "payments" -> hub.payments(c.query()).forEach(payment -> texts.add(show(payment)));
      case "balance" -> {
        var balance = hub.balance("ACCOUNT_ID", c.id());
        texts.add(balance.getAccount() + " " + balance.getCurrency());
      }
      case "statement" -> {
        for (var entry : hub.statement("ACCOUNT_ID", c.id(), c.query())) {
          texts.add(entry.getPayment() + " " + entry.getSide() + " " + entry.getAmount());
        }
      }
      case "events" -> {
        for (var page : hub.events(c.query())) {
          page.getItems().forEach(event -> texts.add(show(event)));
          texts.add("next " + page.getNext());
        }
      }
      default -> {
        Map<String, List<String>> headers = new HashMap<>();
        c.query().forEach((name, value) -> headers.put(name, List.of(value)));
        texts.add(show(Events.verifyWebhook(c.key(), c.bodyAs(String.class), headers)));
      }
    }
    return texts;
  }

  private static String show(Payment p) {
    return p.getId() + " " + p.getKind() + " " + p.getState() + " " + p.getAmount();
  }

  private static String show(Event event) {
    if (event.getPayment() != null) {
      return event.getType() + " " + event.getPayment().getId();
    }
    return event.getType() + " " + (event.getBatch() == null ? "-" : event.getBatch().getId());
  }
}
