import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.concurrent.Callable;
import payhub.client.Client;

/** The benchmark of the Java client. client_trials_test.go describes what it prints. */
public final class Bench {
  public static void main(String[] arguments) throws Exception {
    var url = System.getenv("HUB_URL");
    var hub = new Client(url, "key");
    var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    var json = new ObjectMapper();
    Callable<?> bareCall =
        () -> {
          var request = HttpRequest.newBuilder(URI.create(url + "/v1/payments/p"));
          request.header("Authorization", "Bearer key");
          return json.readTree(http.send(request.build(), BodyHandlers.ofByteArray()).body());
        };
    long bare = Long.MAX_VALUE;
    long library = Long.MAX_VALUE;
    for (int round = 0; round < 100; round++) {
      bare = Math.min(bare, time(bareCall));
      library = Math.min(library, time(() -> hub.payment("p")));
    }
    System.out.printf("%d %d %d %d%n", bare, library, memory(hub, 10_000), memory(hub, 100_000));
  }

  private static long time(Callable<?> call) throws Exception {
    long start = System.nanoTime();
    for (int n = 0; n < 50; n++) {
      call.call();
    }
    return System.nanoTime() - start;
  }

  private static long memory(Client hub, int count) {
    var payments = hub.payments(Map.of("reference", String.valueOf(count))).iterator();
    for (int n = 1; n < count; n++) {
      payments.next();
    }
    System.gc();
    long used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    payments.next();
    return used;
  }
}
