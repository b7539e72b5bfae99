package record

// The intents of a DecisionRequirements.
const (
	DecisionRequirementsCreated Intent = iota
	DecisionRequirementsDeleted
)

var decisionRequirementsIntents = []string{"CREATED", "DELETED"}

// DecisionRequirements is a deployed DMN resource. The record's key is DecisionRequirementsKey.
type DecisionRequirements struct {
	DecisionRequirementsID      string `json:"decisionRequirementsId"`
	DecisionRequirementsName    string `json:"decisionRequirementsName"`
	DecisionRequirementsVersion int32  `json:"decisionRequirementsVersion"`
	DecisionRequirementsKey     int64  `json:"decisionRequirementsKey"`
	Namespace                   string `json:"namespace"`
	ResourceName                string `json:"resourceName"`
	Checksum                    []byte `json:"checksum"`
	Resource                    []byte `json:"resource,omitempty"` // empty in a deployment's metadata
	DeploymentKey               int64  `json:"deploymentKey"`
	IsDuplicate                 bool   `json:"duplicate"`
	TenantID                    string `json:"tenantId"`
}

// ValueType implements Value.
func (*DecisionRequirements) ValueType() ValueType { return DecisionRequirementsValue }

// Fields implements Value.
func (v *DecisionRequirements) Fields(c *Codec) {
	c.String(&v.DecisionRequirementsID)
	c.String(&v.DecisionRequirementsName)
	c.Int32(&v.DecisionRequirementsVersion)
	c.Int(&v.DecisionRequirementsKey)
	c.String(&v.Namespace)
	c.String(&v.ResourceName)
	c.Blob(&v.Checksum)
	c.Blob(&v.Resource)
	c.Int(&v.DeploymentKey)
	c.Bool(&v.IsDuplicate)
	tenant(c, &v.TenantID)
}
