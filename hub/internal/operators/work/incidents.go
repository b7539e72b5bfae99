package work

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// incidents are the elements at which a flow has stopped.
func incidents(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	return source{kind: kindIncidents, list: fromStore(stored.IncidentRows, incidentItem), count: stored.Incidents}
}

func incidentItem(i ops.Incident) Item {
	item := Item{
		key: decimal(i.Key), group: fmt.Sprintf("%q %q %s", i.ProcessID, i.ElementID, i.ErrorType),
		Cause: i.ErrorType, About: Subject{Incident: i.Key, Instance: i.InstanceKey},
		Facts: Facts{Flow: i.ProcessID, Step: i.ElementID, Personal: Personal{Report: i.Error}},
	}
	item.propose(post("retry", "Retry it", nil, "/api/v1/incidents/{key}/resolve", item.key))
	if strings.Contains(i.Error, contract.FailJobHint) { // A retry would get the same request.
		body := Body{"variables": map[string]string{contract.VarFailJob: decimal(i.JobKey)}}
		item.propose(post("fail", "Let the task fail", body, "/api/v1/incidents/{key}/resolve", item.key))
		return item
	}
	item.favour("retry")
	return item
}
