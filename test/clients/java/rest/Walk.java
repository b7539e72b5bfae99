import io.camunda.client.CamundaClient;
import io.camunda.client.api.command.ProblemException;
import io.camunda.client.api.response.ActivatedJob;
import io.camunda.client.api.search.enums.IncidentState;
import io.camunda.client.api.search.enums.ProcessInstanceState;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Walks through the REST API with camunda-client-java as it is by default. Arguments: http://HOST:PORT, a folder with models, the prefix of their ids. */
public class Walk {
  private static CamundaClient client;
  private static String prefix;

  public static void main(String[] args) throws Exception {
    prefix = args[2];
    URI address = URI.create(args[0]); // it serves no gRPC, so a call that falls back to gRPC fails
    try (CamundaClient c = CamundaClient.newClientBuilder().restAddress(address).grpcAddress(address).build()) {
      client = c;
      check(c.getConfiguration().preferRestOverGrpc(), "REST is the default");
      check(c.newTopologyRequest().send().join().getPartitionsCount() == 1, "topology");
      Path models = Path.of(args[1]);
      var deployed = c.newDeployResourceCommand().addResourceFile(models.resolve("task.bpmn").toString()).addResourceFile(models.resolve("wait.bpmn").toString())
          .addResourceFile(models.resolve("straight.bpmn").toString()).send().join();
      check(deployed.getProcesses().size() == 3, "deployment");
      var done = c.newCreateInstanceCommand().bpmnProcessId(prefix + "-straight").latestVersion().variables(Map.of("a", 1, "b", 2)).withResult().fetchVariables("b").send().join();
      check(done.getVariablesAsMap().equals(Map.of("b", 2)), "result " + done.getVariables());
      long instance = incident(deployed.getProcesses().get(0).getProcessDefinitionKey());
      move(); // before there is a worker that would take its job
      migration(models, deployed.getProcesses().get(0).getProcessDefinitionKey());
      decisions(models);
      worker();
      message();
      queries(instance);
    }
  }

  /** Starts an instance at its task, migrates it to a second version, and deletes that version. */
  private static void migration(Path models, long definition) throws Exception {
    String changed = java.nio.file.Files.readString(models.resolve("task.bpmn")) + "\n";
    long target = client.newDeployResourceCommand().addResourceStringUtf8(changed, "task.bpmn").send().join().getProcesses().get(0).getProcessDefinitionKey();
    long instance = client.newCreateInstanceCommand().processDefinitionKey(definition).startBeforeElement("work").send().join().getProcessInstanceKey();
    client.newMigrateProcessInstanceCommand(instance).migrationPlan(target).addMappingInstruction("work", "work").send().join();
    refused(409, () -> client.newDeleteResourceCommand(target).send().join());
    client.newCancelInstanceCommand(instance).send().join();
    client.newDeleteResourceCommand(target).send().join();
  }

  private static void decisions(Path models) throws Exception {
    long decision = client.newDeployResourceCommand().addResourceFile(models.resolve("rate.dmn").toString()).send().join().getDecisions().get(0).getDecisionKey();
    client.newEvaluateDecisionCommand().decisionKey(decision).variable("amount", 5).send().join();
    var found = soon("the evaluation", () -> client.newDecisionInstanceSearchRequest().filter(f -> f.decisionDefinitionKey(decision)).send().join().items());
    var details = client.newDecisionInstanceGetRequest(found.getDecisionInstanceId()).send().join();
    check(details.getMatchedRules().get(0).getRuleId().equals("small") && details.getEvaluatedInputs().get(0).getInputValue().equals("5"), "decision " + details);
    check(client.newDecisionDefinitionGetRequest(decision).send().join().getDmnDecisionId().equals(prefix + "-rate"), "decision definition");
    check(client.newDecisionDefinitionGetXmlRequest(decision).send().join().contains("decisionTable"), "decision model");
  }

  private static void check(boolean holds, String what) {
    if (!holds) throw new AssertionError(what);
  }

  /** Asks until there is an answer: queries are a little behind the log. */
  private static <T> T soon(String what, Supplier<List<T>> query) throws InterruptedException {
    for (int i = 0; i < 600; i++) {
      List<T> found = query.get();
      if (!found.isEmpty()) return found.get(0);
      Thread.sleep(100);
    }
    throw new AssertionError(what + " was not found within a minute");
  }

  private static void refused(int status, Supplier<Object> call) {
    try {
      call.get();
    } catch (ProblemException e) {
      check(e.code() == status, "expected " + status + ": " + e);
      return;
    }
    throw new AssertionError("expected " + status + ", and the call went well");
  }

  private static ActivatedJob activate(String type) {
    var jobs = client.newActivateJobsCommand().jobType(type).maxJobsToActivate(1).timeout(Duration.ofMinutes(1)).requestTimeout(Duration.ofSeconds(30)).send().join().getJobs();
    check(jobs.size() == 1, "a job of type " + type);
    return jobs.get(0);
  }

  /** Fails a job until a person must help, helps, and completes it. */
  private static long incident(long definition) throws Exception {
    long instance = client.newCreateInstanceCommand().processDefinitionKey(definition).variables(Map.of("amount", "10.50")).send().join().getProcessInstanceKey();
    long job = activate(prefix + "-work").getKey();
    client.newFailCommand(job).retries(0).errorMessage("no money").send().join();
    var incident = soon("the incident", () -> client.newIncidentSearchRequest().filter(f -> f.processInstanceKey(instance).state(IncidentState.ACTIVE)).send().join().items());
    check(incident.getErrorMessage().equals("no money") && incident.getJobKey() == job, "incident " + incident);
    check(client.newIncidentGetRequest(incident.getIncidentKey()).send().join().getCreationTime() != null, "the incident's time");
    client.newSetVariablesCommand(instance).variables(Map.of("amount", "9.50")).send().join();
    client.newUpdateJobCommand(job).updateRetries(1).send().join();
    client.newResolveIncidentCommand(incident.getIncidentKey()).send().join();
    check(activate(prefix + "-work").getVariablesAsMap().get("amount").equals("9.50"), "the new amount");
    client.newCompleteCommand(job).variables(Map.of("paid", true)).send().join();
    refused(404, () -> client.newCompleteCommand(job).send().join());
    return instance;
  }

  /** Lets the client's own worker throw an error that the model catches. */
  private static void worker() throws Exception {
    var thrown = new CountDownLatch(1);
    long instance = client.newCreateInstanceCommand().bpmnProcessId(prefix + "-task").latestVersion().send().join().getProcessInstanceKey();
    try (var worker = client.newWorker().jobType(prefix + "-work").handler((c, job) -> {
      c.newThrowErrorCommand(job).errorCode("E-known").send().join();
      thrown.countDown();
    }).open()) {
      check(thrown.await(60, TimeUnit.SECONDS), "the worker got its job");
    }
    soon("the other end", () -> client.newElementInstanceSearchRequest().filter(f -> f.processInstanceKey(instance).elementId("other-end")).send().join().items());
  }

  /** Takes an instance from its work to the other end. */
  private static void move() throws Exception {
    long instance = client.newCreateInstanceCommand().bpmnProcessId(prefix + "-task").latestVersion().send().join().getProcessInstanceKey();
    long work = soon("the work", () -> client.newElementInstanceSearchRequest().filter(f -> f.processInstanceKey(instance).elementId("work")).send().join().items()).getElementInstanceKey();
    client.newModifyProcessInstanceCommand(instance).activateElement("other-end").withVariables(Map.of("moved", true)).and().terminateElement(work).send().join();
    soon("the moved instance", () -> client.newProcessInstanceSearchRequest().filter(f -> f.processInstanceKey(instance).state(ProcessInstanceState.COMPLETED)).send().join().items());
    refused(404, () -> client.newModifyProcessInstanceCommand(instance).terminateElement(work).send().join());
  }

  /** Correlates a message with an instance that waits for it, and publishes one that nobody waits for yet. */
  private static void message() throws Exception {
    long instance = client.newCreateInstanceCommand().bpmnProcessId(prefix + "-wait").latestVersion().variables(Map.of("orderId", "o-1")).send().join().getProcessInstanceKey();
    soon("the subscription", () -> client.newMessageSubscriptionSearchRequest().filter(f -> f.processInstanceKey(instance)).send().join().items());
    var got = client.newCorrelateMessageCommand().messageName(prefix + "-paid").correlationKey("o-1").send().join();
    check(got.getProcessInstanceKey() == instance, "who got the message");
    refused(404, () -> client.newCorrelateMessageCommand().messageName(prefix + "-paid").correlationKey("o-1").send().join());
    client.newCancelInstanceCommand(instance).send().join();
    soon("the cancelled instance", () -> client.newProcessInstanceSearchRequest().filter(f -> f.processInstanceKey(instance).state(ProcessInstanceState.TERMINATED)).send().join().items());
    client.newPublishMessageCommand().messageName(prefix + "-paid").correlationKey("o-2").timeToLive(Duration.ofMinutes(1)).messageId("once").send().join();
    refused(409, () -> client.newPublishMessageCommand().messageName(prefix + "-paid").correlationKey("o-2").timeToLive(Duration.ofMinutes(1)).messageId("once").send().join());
  }

  /** Reads what is left of an instance, by search and by key. */
  private static void queries(long instance) throws Exception {
    var ended = soon("the instance", () -> client.newProcessInstanceSearchRequest().filter(f -> f.processInstanceKey(instance)
        .startDate(d -> d.gte(OffsetDateTime.now().minusDays(1))).endDate(d -> d.exists(true)).processDefinitionId(d -> d.like(prefix + "-*"))).sort(s -> s.startDate().desc()).page(p -> p.limit(5)).send().join().items());
    check(client.newProcessInstanceGetRequest(instance).send().join().getEndDate().equals(ended.getEndDate()), "the end");
    var first = client.newProcessInstanceSearchRequest().page(p -> p.limit(1)).send().join();
    var second = client.newProcessInstanceSearchRequest().page(p -> p.limit(1).after(first.page().endCursor())).send().join();
    check(first.items().get(0).getProcessInstanceKey() < second.items().get(0).getProcessInstanceKey(), "the next page");
    var variable = soon("the variable", () -> client.newVariableSearchRequest().filter(f -> f.processInstanceKey(instance).name("paid")).send().join().items());
    check(variable.getValue().equals("true"), "its value");
    check(!client.newJobSearchRequest().filter(f -> f.type(prefix + "-after")).send().join().items().stream().anyMatch(j -> j.getProcessInstanceKey() == instance), "open jobs");
    var definition = client.newProcessDefinitionSearchRequest().filter(f -> f.processDefinitionId(prefix + "-task")).send().join().items().get(0);
    check(client.newProcessDefinitionGetXmlRequest(definition.getProcessDefinitionKey()).send().join().contains(prefix + "-task"), "the model");
    check(!client.newProcessDefinitionElementStatisticsRequest(definition.getProcessDefinitionKey()).send().join().isEmpty(), "statistics");
  }
}
