"""Calls every route of /v2 with camunda-orchestration-sdk on its default settings. The argument is http://HOST:PORT."""

import asyncio
import json
import sys
import time
from collections.abc import Callable
from pathlib import Path

from camunda_orchestration_sdk import CamundaAsyncClient, CamundaClient, WorkerConfig, errors
from camunda_orchestration_sdk import models as m
from camunda_orchestration_sdk.runtime.eventual import ConsistencyOptions

ADDRESS = {"CAMUNDA_REST_ADDRESS": sys.argv[1]}
# Queries lag behind the log. With these options a search waits for its first item, so that an item is always parsed.
SOON = ConsistencyOptions(wait_up_to_ms=120_000, poll_interval_ms=50)

client = CamundaClient(configuration=ADDRESS)


def expect(got: object, want: object) -> None:
    """Fail unless two values are equal."""
    if got != want:
        raise AssertionError(f"got {got!r}, want {want!r}")


def body[T](model: type[T], **fields: object) -> T:
    """Build a request from the fields of its JSON."""
    return model.from_dict(fields)


def first(search: Callable, query: type, **conditions: object) -> object:
    """Wait for the first item that matches a filter."""
    return search(data=body(query, filter=conditions), consistency=SOON).items[0]


def start() -> str:
    """Start an instance, which waits for its first job."""
    request = body(m.ProcessCreationById, processDefinitionId="walk", variables={"orderId": "A-17"}, tags=["urgent"])
    return client.create_process_instance(data=request).process_instance_key


def activate() -> m.ActivatedJobResult:
    """Wait for one job."""
    request = m.JobActivationRequest(type_="work", timeout=600_000, max_jobs_to_activate=1, request_timeout=120_000)
    return client.activate_jobs(data=request).jobs[0]


def cluster() -> None:
    """Read the cluster, and the errors of the API and of the checks in front of it."""
    client.get_status()
    expect(client.get_topology().brokers[0].broker_id, "0")
    expect(client.get_license().valid_license, True)
    expect(client.get_authentication().username, "anonymous")
    foreign = CamundaClient(configuration=ADDRESS, headers={"Sec-Fetch-Site": "cross-site"})
    for caller, status in (client, 400), (foreign, 403):
        try:
            caller.search_user_tasks(data=body(m.UserTaskSearchQuery, filter={"businessId": "b"}))
        except errors.ApiError as error:
            expect(error.parsed.status, status)
        else:
            raise AssertionError(f"want status {status}")


def definition(process: str) -> str:
    """Read a process definition, and return its key."""
    found = first(client.search_process_definitions, m.ProcessDefinitionSearchQuery, processDefinitionId=process)
    key = found.process_definition_key
    expect(client.get_process_definition(key).version_tag, None)
    expect("<process" in client.get_process_definition_xml(key), True)
    expect(client.get_resource(key).resource_id, process)
    return key


def repair(other: str) -> None:
    """Raise an incident and resolve it. Then migrate, modify and cancel the instance."""
    instance, job = start(), activate()
    robot = json.loads(job.custom_headers["linkedResources"])[0]["resourceKey"]
    client.fail_job(job.job_key, data=m.JobFailRequest(retries=0, error_message="no stock"))
    incident = first(client.search_incidents, m.IncidentSearchQuery, processInstanceKey=instance)
    expect(client.get_incident(incident.incident_key).job_key, job.job_key)
    expect(client.search_process_instance_incidents(instance, data=m.IncidentSearchQuery()).items, [incident])
    expect(first(client.search_jobs, m.JobSearchQuery, jobKey=job.job_key).error_message, "no stock")
    expect(client.get_resource_content(robot)["script"], "log")
    client.create_element_instance_variables(instance, data=body(m.SetVariableRequest, variables={"stock": 1}))
    client.update_job(job.job_key, data=body(m.JobUpdateRequest, changeset={"retries": 1}))
    client.resolve_incident(incident.incident_key, data=m.IncidentResolutionRequest())
    expect(activate().variables["stock"], 1)

    moves = [{"sourceElementId": "work", "targetElementId": "rest"}]
    plan = {"targetProcessDefinitionKey": other, "mappingInstructions": moves}
    client.migrate_process_instance(instance, data=body(m.ProcessInstanceMigrationInstruction, **plan))
    client.throw_job_error(job.job_key, data=m.JobErrorRequest(error_code="uncaught"))
    modification = body(m.ProcessInstanceModificationInstruction, activateInstructions=[{"elementId": "rest"}])
    client.modify_process_instance(instance, data=modification)
    batch_operations(instance, plan)
    client.cancel_process_instance(instance, data=m.CancelProcessInstanceRequest())


def batch_operations(instance: str, plan: dict) -> None:
    """Control a cancellation that waits for its approval, and start the other kinds for no instance."""
    request = body(m.ProcessInstanceCancellationBatchOperationRequest, filter={"processInstanceKey": instance})
    key = client.cancel_process_instances_batch_operation(data=request).batch_operation_key
    first(client.search_batch_operations, m.BatchOperationSearchQuery, batchOperationKey=key)
    item = first(client.search_batch_operation_items, m.BatchOperationItemSearchQuery, batchOperationKey=key)
    expect(item.process_instance_key, instance)
    expect(client.get_batch_operation(key).end_date, None)
    client.suspend_batch_operation(key)
    client.resume_batch_operation(key)
    client.cancel_batch_operation(key)

    none, moves = {"processDefinitionId": "none"}, plan["mappingInstructions"]
    request = body(m.ProcessInstanceIncidentResolutionBatchOperationRequest, filter=none)
    client.resolve_incidents_batch_operation(data=request)
    request = body(m.ProcessInstanceMigrationBatchOperationRequest, filter=none, migrationPlan=plan)
    client.migrate_process_instances_batch_operation(data=request)
    request = body(m.ProcessInstanceModificationBatchOperationRequest, filter=none, moveInstructions=moves)
    client.modify_process_instances_batch_operation(data=request)


async def work(instance: str) -> None:
    """Run the client's own worker until it has completed the service task and the user task's listener."""

    async def handle(job: m.ActivatedJobResult) -> dict:
        return {} if job.user_task else {"worked": True}

    async with CamundaAsyncClient(configuration=ADDRESS) as camunda, asyncio.TaskGroup() as tasks:
        camunda.create_job_worker(WorkerConfig(job_type="work", job_timeout_milliseconds=600_000), handle)
        workers = tasks.create_task(camunda.run_workers())
        query = body(m.UserTaskSearchQuery, filter={"processInstanceKey": instance, "state": "CREATED"})
        await camunda.search_user_tasks(data=query, consistency=SOON)
        workers.cancel()


def user_task(instance: str) -> None:
    """Read, change and complete a user task."""
    key = first(client.search_user_tasks, m.UserTaskSearchQuery, processInstanceKey=instance).user_task_key
    expect(client.get_user_task(key).tags, ["urgent"])
    expect(client.get_user_task_form(key).form_id, "review")
    variables = client.search_user_task_variables(key, data=m.UserTaskVariableSearchQueryRequest()).items
    expect([v.name for v in variables], ["orderId", "worked"])
    client.assign_user_task(key, data=m.UserTaskAssignmentRequest(assignee="ada"))
    client.update_user_task(key, data=body(m.UserTaskUpdateRequest, changeset={"priority": 60}))
    client.unassign_user_task(key)
    client.complete_user_task(key, data=m.UserTaskCompletionRequest())


def events(instance: str) -> None:
    """Send each kind of event, which also takes the instance to its end."""
    own = {"processInstanceKey": instance}
    first(client.search_message_subscriptions, m.MessageSubscriptionSearchQuery, **own)
    correlated = client.correlate_message(data=m.MessageCorrelationRequest(name="paid", correlation_key="A-17"))
    expect(correlated.process_instance_key, instance)
    first(client.search_correlated_message_subscriptions, m.CorrelatedMessageSubscriptionSearchQuery, **own)
    client.publish_message(data=m.MessagePublicationRequest(name="other"))
    client.broadcast_signal(data=m.SignalBroadcastRequest(signal_name="other"))
    started = client.evaluate_conditionals(data=body(m.ConditionalEvaluationInstruction, variables={"ready": True}))
    expect(len(started.process_instances), 1)
    extras = first(client.search_element_instances, m.ElementInstanceSearchQuery, elementId="extras", **own)
    expect(client.get_element_instance(extras.element_instance_key).end_date, None)
    activation = body(m.AdHocSubProcessActivateActivitiesInstruction, elements=[{"elementId": "wrap"}])
    client.activate_ad_hoc_sub_process_activities(extras.element_instance_key, data=activation)


def history(instance: str, process: str) -> None:
    """Read an instance that has ended."""
    own = {"processInstanceKey": instance}
    ended = first(client.search_process_instances, m.ProcessInstanceSearchQuery, state="COMPLETED", **own)
    expect(client.get_process_instance(instance), ended)
    expect(len(client.get_process_instance_call_hierarchy(instance)), 1)
    expect(len(client.get_process_instance_sequence_flows(instance).items), 4)
    expect(client.get_process_instance_statistics(instance).items[0].completed, 1)
    query = body(m.ProcessDefinitionElementStatisticsQuery, filter=own)
    expect(client.get_process_definition_statistics(process, data=query).items[0].completed, 1)
    variable = first(client.search_variables, m.VariableSearchQuery, name="worked", **own)
    expect(client.get_variable(variable.variable_key).value, "true")
    expect(client.search_jobs(data=body(m.JobSearchQuery, filter=own)).page.end_cursor, None)


def decisions() -> None:
    """Read a decision, evaluate it with and without a failure, and delete it."""
    fee = first(client.search_decision_definitions, m.DecisionDefinitionSearchQuery, decisionDefinitionId="fee")
    key, resource = fee.decision_definition_key, fee.decision_requirements_key
    expect((fee.decision_requirements_name, fee.decision_requirements_version), ("Fees", 1))
    expect(client.get_decision_definition(key), fee)
    fees = first(client.search_decision_requirements, m.DecisionRequirementsSearchQuery, decisionRequirementsId="fees")
    expect(client.get_decision_requirements(resource), fees)
    expect(client.get_decision_definition_xml(key), client.get_decision_requirements_xml(resource))
    for amount, failed, root in (5, None, key), (100, "rate", "-1"):  # two rules match 100
        request = body(m.DecisionEvaluationByID, decisionDefinitionId="fee", variables={"amount": amount})
        result = client.evaluate_decision(data=request)
        expect(result.failed_decision_definition_id, failed)
        conditions = {"decisionEvaluationKey": result.decision_evaluation_key, "decisionDefinitionId": "rate"}
        rate = first(client.search_decision_instances, m.DecisionInstanceSearchQuery, **conditions)
        expect(rate.root_decision_definition_key, root)
        expect(client.get_decision_instance(rate.decision_evaluation_instance_key).root_decision_definition_key, root)
    expect(client.delete_resource(resource, data=m.DeleteResourceRequest()).resource_key, resource)


def main() -> None:
    """Deploy the models, and call every route."""
    cluster()
    deployment = client.deploy_resources_from_files(sorted(Path(__file__).with_name("models").iterdir()))
    expect((len(deployment.processes), len(deployment.decisions), len(deployment.forms)), (2, 2, 1))
    process = definition("walk")
    expect(client.get_start_process_form(process, consistency=SOON).form_id, "review")
    repair(definition("other"))
    instance = start()
    asyncio.run(work(instance))
    user_task(instance)
    events(instance)
    history(instance, process)
    decisions()
    client.pin_clock(data=m.ClockPinRequest(timestamp=int(time.time() + 3600) * 1000))
    client.reset_clock()


if __name__ == "__main__":
    main()
