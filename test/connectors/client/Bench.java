import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.concurrent.Callable;
import payhub.client.Client;

/** The benchmark of the Java client. client_trials_test.go describes what it prints. */
public final class Bench {
  // The JIT compiler's threads count too, and it needs tens of thousands of calls.
  private static final int WARM_UP_ROUNDS = 40;
  private static final int ROUNDS = 15;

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
    long bare = 0;
    long library = 0;
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      if (round == 0) {
        bare = library = 0;
      }
      bare += cpuTime(bareCall);
      library += cpuTime(() -> hub.payment("p"));
    }
    System.out.printf("%d %d %d %d%n", bare, library, memory(hub, 10_000), memory(hub, 100_000));
  }

  private static long cpuTime(Callable<?> call) throws Exception {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long start = system.getProcessCpuTime();
    for (int n = 0; n < 1000; n++) {
      call.call();
    }
    return system.getProcessCpuTime() - start;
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
