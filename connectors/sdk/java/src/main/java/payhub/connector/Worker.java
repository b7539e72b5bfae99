package payhub.connector;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.camunda.client.CamundaClient;
import io.camunda.client.api.response.ActivatedJob;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Activates jobs, extends their leases and reports their outcomes. It polls by itself, because the
 * client's job worker neither extends leases nor waits for running jobs when it is closed.
 */
public final class Worker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  /** A cancelled poll can lose jobs for a whole lease, so polls are short and a stop waits. */
  private static final Duration POLL = Duration.ofSeconds(1);

  private static final Duration DRAIN = Duration.ofSeconds(9);

  private final CamundaClient client;
  private final Settings settings;
  private final Secrets secrets;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ScheduledExecutorService leases = Executors.newSingleThreadScheduledExecutor();
  private final CountDownLatch drained;
  private volatile boolean stopping;

  private Worker(CamundaClient client, Settings settings, SecretProvider provider, int handlers) {
    this.client = client;
    this.settings = settings;
    secrets = new Secrets(provider);
    drained = new CountDownLatch(handlers);
  }

  /** Starts a worker in your own application. Close it before the client. */
  public static Worker start(
      CamundaClient client, Settings settings, SecretProvider secrets, Handler<?, ?>... handlers) {
    Worker worker = new Worker(client, settings, secrets, handlers.length);
    for (Handler<?, ?> handler : handlers) {
      List<String> variables = Inputs.variableNames(handler.inputType);
      worker.threads.submit(() -> worker.poll(handler, variables));
    }
    return worker;
  }

  /** Serves the handlers until SIGTERM or SIGINT, and then ends the JVM with the exit code 0. */
  public static void run(Settings settings, Handler<?, ?>... handlers) {
    if (!Settings.env("CONNECTOR_DESCRIBE", "").isEmpty()) {
      List.of(handlers).forEach(handler -> System.out.println(Descriptions.of(handler)));
      System.exit(0);
    }
    CamundaClient client = Settings.connect();
    if (!Settings.env("LISTEN", "").isEmpty()) {
      Management.listen(Settings.env("LISTEN", ""), List.of(handlers));
    }
    Worker worker = start(client, settings, SecretProvider.environment(), handlers);
    Runnable stop =
        () -> {
          worker.close();
          Runtime.getRuntime().halt(0); // the exit code after SIGTERM would be 143
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop));
    System.out.println("the connector is ready");
  }

  /** Stops activating jobs, and waits up to nine seconds until the running ones are reported. */
  @Override
  public void close() {
    stopping = true;
    try {
      if (!drained.await(DRAIN.toMillis(), MILLISECONDS)) {
        LOG.warn("some jobs are unfinished, and will be delivered again after their lease");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    threads.shutdownNow();
    leases.shutdownNow();
  }

  private Void poll(Handler<?, ?> handler, List<String> variables) throws InterruptedException {
    Semaphore slots = new Semaphore(settings.maxJobs());
    while (true) {
      slots.acquire();
      if (stopping) {
        break;
      }
      int free = 1 + slots.drainPermits();
      long leaseEnds = System.nanoTime() + settings.lease().toNanos();
      List<ActivatedJob> jobs = activate(handler.jobType, variables, free);
      slots.release(Math.max(free - jobs.size(), 0));
      for (ActivatedJob job : jobs) {
        threads.execute(() -> handle(handler, job, leaseEnds, slots));
      }
    }
    slots.acquire(settings.maxJobs() - 1);
    drained.countDown();
    return null;
  }

  private List<ActivatedJob> activate(String type, List<String> variables, int count)
      throws InterruptedException {
    try {
      return client
          .newActivateJobsCommand()
          .jobType(type)
          .maxJobsToActivate(count)
          .timeout(settings.lease())
          .fetchVariables(variables)
          .requestTimeout(POLL)
          .send()
          .join()
          .getJobs();
    } catch (RuntimeException e) {
      LOG.warn("cannot activate {}: {}", type, e.toString());
      Thread.sleep(POLL.toMillis());
      return List.of();
    }
  }

  private void handle(Handler<?, ?> handler, ActivatedJob job, long leaseEnds, Semaphore slots) {
    long half = Math.max(settings.lease().toMillis() / 2, 1);
    // If an extension fails, the job is at worst delivered again, with the same key.
    Runnable extend = () -> client.newUpdateTimeoutCommand(job).timeout(settings.lease()).send();
    Future<?> lease = leases.scheduleAtFixedRate(extend, half, half, MILLISECONDS);
    Reporter reporter = new Reporter(client, settings, secrets);
    long began = System.nanoTime();
    Outcome<?> outcome = null;
    String where = "job " + job.getKey();
    Management.started(handler.jobType);
    try {
      Duration timeout = settings.callTimeout().multipliedBy(4);
      Delivery<?, ?> delivery = new Delivery<>(handler, job, secrets, threads, timeout);
      where += delivery.ids();
      outcome = delivery.perform(new Lease(reporter, job.getElementInstanceKey(), leaseEnds));
      lease.cancel(false);
      reporter.report(delivery, outcome);
    } catch (JsonProcessingException e) {
      String message = "the variables exceed the JSON parser's limits";
      client.newFailCommand(job).retries(0).errorMessage(message).send();
    } catch (RuntimeException e) {
      Management.lostReport(handler.jobType);
      LOG.warn("{}: cannot report the outcome: {}", where, secrets.redact(e.toString()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lease.cancel(false);
      Management.ended(handler.jobType, outcome, began);
      slots.release();
    }
  }
}
