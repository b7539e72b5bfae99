import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.camunda.client.CamundaClient;
import io.camunda.client.api.worker.JobWorker;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Two streaming workers share a backlog of 600 jobs that takes longer than a lease. */
public class StreamTest {
  private final AtomicInteger runs = new AtomicInteger();
  private final Set<Long> completed = ConcurrentHashMap.newKeySet();

  @Test
  void eachJobRunsOnce() throws InterruptedException {
    try (var first = client(); var second = client()) {
      first.newDeployResourceCommand().addResourceFromClasspath("stream-backlog.bpmn").send().join();
      first.newCreateInstanceCommand().bpmnProcessId("texts").latestVersion().send().join();
      try (var a = worker(first); var b = worker(second)) {
        await().atMost(Duration.ofMinutes(4)).until(() -> completed.size() == 600);
        Thread.sleep(1000); // a second delivery would still be in a client's buffer
      }
    }
    assertEquals(600, runs.get());
  }

  private static CamundaClient client() {
    return Run.client().numJobWorkerExecutionThreads(4).defaultRequestTimeout(Duration.ofMinutes(1)).build();
  }

  private JobWorker worker(CamundaClient client) {
    return client.newWorker().jobType("send").handler((jobs, job) -> {
      runs.incrementAndGet();
      Thread.sleep(Long.getLong("work", 400));
      jobs.newCompleteCommand(job).send().join();
      completed.add(job.getKey());
    }).streamEnabled(true).timeout(Long.getLong("lease", 20_000)).open();
  }
}
