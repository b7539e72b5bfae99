package shop;

import com.standardwebhooks.exceptions.WebhookVerificationException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.*;
import payhub.client.*;
import payhub.client.model.*;

/** A shop in Spring Boot. shops_test.go describes the routes. */
@SpringBootApplication
@RestController
public class Shop {
  private final Client hub = new Client(System.getenv("HUB_URL"), System.getenv("API_KEY"));
  private final PartyRequest shop =
      new PartyRequest().type("ACCOUNT_ID").id("green-shop").institution("greenbank");
  private final PartyRequest customer = new PartyRequest().type("MSISDN").id("27710101999");
  private final String secret;

  Shop() {
    var url = "http://127.0.0.1:" + System.getenv("PORT") + "/webhook";
    var webhook = new WebhookRequest().url(url).types(List.of("payment.committed"));
    secret = hub.createWebhook("shop", webhook).getSecret();
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }

  @PostMapping("/sales/{key}")
  String sell(@PathVariable String key, @RequestParam BigDecimal amount) {
    var order = new PaymentRequest().from(customer).to(shop).amount(amount).currency("USD");
    return outcome(hub.createPayment(key, order.reference(key)));
  }

  @PostMapping("/refunds/{key}")
  String refund(
      @PathVariable String key, @RequestParam String payment, @RequestParam BigDecimal amount) {
    return outcome(hub.refund(payment, key, new RefundRequest().amount(amount).reference(key)));
  }

  private String outcome(Payment started) {
    var payment = hub.await(started.getId(), Duration.ofMinutes(5));
    return String.join(" ", payment.getId(), payment.getReference(), payment.getState());
  }

  @PostMapping("/wages/{key}")
  String payWages(@PathVariable String key, InputStream file) {
    return hub.uploadBatch(key, file).getId();
  }

  @PostMapping("/webhook")
  void book(@RequestBody String body, @RequestHeader HttpHeaders headers)
      throws WebhookVerificationException, IOException {
    var payment = Events.verifyWebhook(secret, body, headers).getPayment();
    var isCredit = payment.getTo().getId().equals(shop.getId());
    var amount = isCredit ? payment.getAmount() : payment.getAmount().negate();
    Files.writeString(Path.of("books", payment.getId()), amount.toPlainString());
  }

  @ExceptionHandler
  ResponseEntity<String> reject(Exception error) {
    var isRejection =
        error instanceof WebhookVerificationException
            || (error instanceof ApiException e && e.status() < 500);
    return ResponseEntity.status(isRejection ? 400 : 500).body(error.toString());
  }
}
