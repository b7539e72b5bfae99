package rest

// Job is what is told of a job that is open. One that ended is an element instance that ended.
type Job struct {
	Key           int64             `json:"jobKey,string"`
	Type          string            `json:"type"`
	Worker        string            `json:"worker"`
	State         string            `json:"state"` // CREATED, or FAILED after a failed attempt
	Kind          string            `json:"kind"`
	ListenerEvent string            `json:"listenerEventType"`
	Retries       int32             `json:"retries"`
	Retried       bool              `json:"hasFailedWithRetriesLeft"`
	ErrorMessage  string            `json:"errorMessage,omitempty"`
	Deadline      Time              `json:"deadline,omitempty"`
	CustomHeaders map[string]string `json:"customHeaders"`
	ElementID     string            `json:"elementId"`
	ElementKey    int64             `json:"elementInstanceKey,string"`
	InstanceKey   int64             `json:"processInstanceKey,string"`
	DefinitionID  string            `json:"processDefinitionId"`
	DefinitionKey int64             `json:"processDefinitionKey,string"`
	Tenant        string            `json:"tenantId"`
}

var jobFields = fields{
	"jobKey": keyed, "kind": text, "listenerEventType": text, "type": text, "worker": text, "state": text, "retries": number, "errorMessage": text, "deadline": moment,
	"hasFailedWithRetriesLeft": flag, "elementId": text, "elementInstanceKey": keyed, "processInstanceKey": keyed, "processDefinitionId": text,
	"processDefinitionKey": keyed, "tenantId": text,
}
