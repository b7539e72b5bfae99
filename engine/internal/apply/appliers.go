// Package apply turns events into changes of the state: one file per event, the only place that
// changes tables. A decision applies each event as it records it; what the appliers changed
// travels with the batch as rows, so that no other node runs them.
package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// applier changes the tables as an event says.
type applier func(t *state.Tables, r *record.Record)

// own is where the value types of our own, from 1000 on, stand in the table.
const own = 96

// appliers is the index of all state changes. An event without an applier changes nothing.
var appliers = [own + 12][24]applier{
	record.ProcessInstanceValue: {
		record.SequenceFlowTaken:  sequenceFlowTaken,
		record.ElementActivating:  elementActivating,
		record.ElementActivated:   elementActivated,
		record.ElementCompleting:  elementCompleting,
		record.ElementCompleted:   elementEnded,
		record.ElementTerminating: elementTerminating,
		record.ElementTerminated:  elementEnded,

		record.ElementMigrated:     elementMigrated,
		record.SequenceFlowDeleted: sequenceFlowDeleted,
	},
	record.JobValue: {
		record.JobCreated:              jobCreated,
		record.JobCompleted:            jobEnded,
		record.JobCanceled:             jobEnded,
		record.JobTimedOut:             jobTimedOut,
		record.JobFailed:               jobFailed,
		record.JobRetriesUpdated:       jobRetriesUpdated,
		record.JobErrorThrown:          jobErrorThrown,
		record.JobRecurredAfterBackoff: jobRecurredAfterBackoff,
		record.JobYielded:              jobYielded,
		record.JobTimeoutUpdated:       jobTimeoutUpdated,
		record.JobMigrated:             jobMigrated,
	},
	record.ResourceValue: {record.ResourceCreated: resourceCreated, record.ResourceDeleted: resourceDeleted},
	record.UserTaskValue: {
		record.UserTaskCreating:         userTaskCreating,
		record.UserTaskAssigning:        userTaskChanging,
		record.UserTaskClaiming:         userTaskChanging,
		record.UserTaskUpdating:         userTaskChanging,
		record.UserTaskCompleting:       userTaskChanging,
		record.UserTaskCanceling:        userTaskChanging,
		record.UserTaskCorrected:        userTaskCorrected,
		record.UserTaskCreated:          userTaskChanged,
		record.UserTaskAssigned:         userTaskChanged,
		record.UserTaskUpdated:          userTaskChanged,
		record.UserTaskAssignmentDenied: userTaskChanged,
		record.UserTaskUpdateDenied:     userTaskChanged,
		record.UserTaskCompletionDenied: userTaskChanged,
		record.UserTaskCompleted:        userTaskEnded,
		record.UserTaskCanceled:         userTaskEnded,
	},
	record.JobBatchValue: {record.JobBatchActivated: jobBatchActivated},
	record.IncidentValue: {
		record.IncidentCreated:  incidentCreated,
		record.IncidentResolved: incidentResolved,
		record.IncidentMigrated: incidentMigrated,
	},
	record.MessageValue: {
		record.MessagePublished: messagePublished,
		record.MessageExpired:   messageExpired,
	},
	record.MessageSubscriptionValue: {
		record.MessageSubscriptionCreated:     messageSubscriptionCreated,
		record.MessageSubscriptionCorrelating: messageSubscriptionCorrelating,
		record.MessageSubscriptionCorrelated:  messageSubscriptionCorrelated,
		record.MessageSubscriptionRejected:    messageSubscriptionRejected,
		record.MessageSubscriptionDeleted:     messageSubscriptionDeleted,
		record.MessageSubscriptionMigrated:    messageSubscriptionMigrated,
	},
	record.ProcessMessageSubscriptionValue: {
		record.ProcessMessageSubscriptionCreating:   processMessageSubscriptionCreating,
		record.ProcessMessageSubscriptionCreated:    processMessageSubscriptionCreated,
		record.ProcessMessageSubscriptionCorrelated: processMessageSubscriptionCorrelated,
		record.ProcessMessageSubscriptionDeleting:   processMessageSubscriptionDeleting,
		record.ProcessMessageSubscriptionDeleted:    processMessageSubscriptionDeleted,
		record.ProcessMessageSubscriptionMigrated:   processMessageSubscriptionMigrated,
	},
	record.MessageStartEventSubscriptionValue: {
		record.MessageStartEventSubscriptionCreated:    messageStartEventSubscriptionCreated,
		record.MessageStartEventSubscriptionCorrelated: messageStartEventSubscriptionCorrelated,
		record.MessageStartEventSubscriptionDeleted:    messageStartEventSubscriptionDeleted,
	},
	record.TimerValue: {
		record.TimerCreated:   timerCreated,
		record.TimerTriggered: timerEnded,
		record.TimerCanceled:  timerEnded,
		record.TimerMigrated:  timerMigrated,
	},
	record.ProcessInstanceCreationValue: {record.ProcessInstanceCreationCreated: processInstanceCreated},
	record.ProcessInstanceResultValue:   {record.ProcessInstanceResultCompleted: processInstanceResultCompleted},
	record.ProcessValue:                 {record.ProcessCreated: processCreated, record.ProcessDeleted: processDeleted},
	record.DecisionValue:                {record.DecisionCreated: decisionCreated, record.DecisionDeleted: decisionDeleted},
	record.DecisionRequirementsValue:    {record.DecisionRequirementsCreated: decisionRequirementsCreated, record.DecisionRequirementsDeleted: decisionRequirementsDeleted},
	record.FormValue:                    {record.FormCreated: formCreated, record.FormDeleted: formDeleted},
	record.ProcessEventValue: {
		record.ProcessEventTriggering: processEventTriggering,
		record.ProcessEventTriggered:  processEventTriggered,
	},
	record.SignalSubscriptionValue: {
		record.SignalSubscriptionCreated:  signalSubscriptionChanged,
		record.SignalSubscriptionMigrated: signalSubscriptionChanged,
		record.SignalSubscriptionDeleted:  signalSubscriptionEnded,
	},
	record.CompensationSubscriptionValue: {
		record.CompensationSubscriptionCreated:   compensationSubscriptionChanged,
		record.CompensationSubscriptionTriggered: compensationSubscriptionChanged,
		record.CompensationSubscriptionMigrated:  compensationSubscriptionChanged,
		record.CompensationSubscriptionCompleted: compensationSubscriptionEnded,
		record.CompensationSubscriptionDeleted:   compensationSubscriptionEnded,
	},
	record.AdHocSubProcessInstructionValue: {record.AdHocSubProcessInstructionCompleted: adHocSubProcessInstructionCompleted},
	record.ConditionalSubscriptionValue: {
		record.ConditionalSubscriptionCreated:   conditionalSubscriptionChanged,
		record.ConditionalSubscriptionMigrated:  conditionalSubscriptionChanged,
		record.ConditionalSubscriptionTriggered: conditionalSubscriptionTriggered,
		record.ConditionalSubscriptionDeleted:   conditionalSubscriptionEnded,
	},
	record.CommandDistributionValue: {
		record.CommandDistributionDistributing: commandDistributionDistributing,
		record.CommandDistributionAcknowledged: commandDistributionAcknowledged,
	},
	record.CreatedOnceValue - 1000 + own: {
		record.CreatedOnceCreated:  createdOnceChanged,
		record.CreatedOnceEnded:    createdOnceChanged,
		record.CreatedOnceExpired:  createdOnceExpired,
		record.CreatedOnceKept:     createdOnceKept,
		record.CreatedOnceMoving:   createdOnceMoved,
		record.CreatedOnceMoved:    createdOnceMoved,
		record.CreatedOnceReleased: createdOnceReleased,
	},
	record.VariablesValue - 1000 + own: {
		record.VariableCreated: variablesCreated,
		record.VariableUpdated: variablesUpdated,
	},
	record.ExporterValue - 1000 + own:       {record.ExporterAcknowledged: exporterAcknowledged},
	record.ExporterStatusValue - 1000 + own: {record.ExporterStatusChanged: exporterStatusChanged},
	record.MessageOutcomeValue - 1000 + own: {
		record.MessageOutcomeAwaiting:      messageOutcomeAwaiting,
		record.MessageOutcomeCorrelated:    messageOutcomeSettled,
		record.MessageOutcomeStarted:       messageOutcomeSettled,
		record.MessageOutcomeBuffered:      messageOutcomeSettled,
		record.MessageOutcomeNotCorrelated: messageOutcomeSettled,
	},
	record.DeliveryValue - 1000 + own: {
		record.DeliveryReceived:     deliveryReceived,
		record.DeliveryAcknowledged: deliveryAcknowledged,
	},
	record.ClusterConfigurationValue - 1000 + own: {record.ClusterConfigurationUpdated: clusterConfigurationUpdated},
	record.JournalValue - 1000 + own:              {record.JournalAppended: journalAppended},
	record.CheckpointValue - 1000 + own:           {record.CheckpointCreated: checkpointCreated},
	record.RoutingValue - 1000 + own:              {record.RoutingUpdated: routingUpdated},
	record.BoundKeyValue - 1000 + own: {
		record.BoundKeyBound:     boundKeyBound,
		record.BoundKeyAsking:    boundKeyChanged,
		record.BoundKeyKept:      boundKeyChanged,
		record.BoundKeyForgotten: boundKeyForgotten,
	},
	record.MessageMemoryValue - 1000 + own: {
		record.MessageMemoryRemembered: messageMemoryRemembered,
		record.MessageMemoryTaken:      messageMemoryTaken,
		record.MessageMemoryForgotten:  messageMemoryForgotten,
	},
}

// Event changes the tables as the event says.
func Event(t *state.Tables, r *record.Record) {
	slot := int(r.ValueType)
	if slot >= 1000 {
		slot -= 1000 - own
	}
	if a := appliers[slot][r.Intent]; a != nil {
		a(t, r)
	}
}
