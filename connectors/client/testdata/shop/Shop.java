import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpServer;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.LinkedBlockingQueue;
import payhub.client.*;
import payhub.client.model.*;

public class Shop {
  public static void main(String[] arguments) throws Exception {
    var hub = new Client(System.getenv("HUB_URL"), System.getenv("API_KEY"));
    var shop = new PartyRequest().type("ACCOUNT_ID").id("green-shop");
    var customer = new PartyRequest().type("MSISDN").id("254708374149").institution("simrail");
    var supplier = new PartyRequest().type("MSISDN").id("254711223344").institution("simrail");
    var order = UUID.randomUUID().toString(); // Store it before you pay. It makes the idempotency keys.

    var types = List.of("payment.committed", "payment.aborted");
    var webhook = hub.createWebhook("shop", new WebhookRequest().url("http://127.0.0.1:9000").types(types));
    var ended = new LinkedBlockingQueue<Payment>();
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 9000), 0);
    server.createContext("/", exchange -> {
      try {
        var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        ended.add(Events.verifyWebhook(webhook.getSecret(), body, exchange.getRequestHeaders()).getPayment());
        exchange.sendResponseHeaders(204, -1);
      } catch (WebhookVerificationException e) {
        exchange.sendResponseHeaders(400, -1);
      }
    });
    server.start();

    var request = new PaymentRequest().from(customer).to(shop).amount(new BigDecimal("25.00")).currency("USD");
    var sale = hub.createPayment(order, request);
    var payment = ended.take();
    while (!payment.getId().equals(sale.getId())) payment = ended.take();
    System.out.println("collection " + payment.getState());

    var refund = hub.refund(sale.getId(), order + "-refund", new RefundRequest().amount(new BigDecimal("5.00")));
    System.out.println("refund " + hub.await(refund.getId(), Duration.ofMinutes(5)).getState());

    request = new PaymentRequest().from(shop).to(supplier).amount(new BigDecimal("20.00")).currency("USD");
    var payout = hub.createPayment(order + "-supplier", request);
    System.out.println("payout " + hub.await(payout.getId(), Duration.ofMinutes(5)).getState());
    server.stop(0);
  }
}
