import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.camunda.client.CamundaClient;
import io.camunda.client.CamundaClientBuilder;
import java.io.PrintWriter;
import java.net.URI;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs the JUnit classes of this folder. The system properties grpc, rest and management have payhub's addresses. */
public class Run {
  static URI address(String name) {
    return URI.create(System.getProperty(name));
  }

  static CamundaClientBuilder client() {
    return CamundaClient.newClientBuilder().applyEnvironmentVariableOverrides(false).grpcAddress(address("grpc")).restAddress(address("rest"));
  }

  public static void main(String[] args) {
    boolean passed = run(OrderProcessTest.class) & run(SearchTest.class) & run(StreamTest.class); // the first leaves the engine empty
    System.exit(passed ? 0 : 1);
  }

  private static boolean run(Class<?> tests) {
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests)).build(), listener);
    var summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true), 12);
    System.out.printf("%s: %d of %d passed%n", tests.getName(), summary.getTestsSucceededCount(), summary.getTestsFoundCount());
    return summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0;
  }
}
