package record

// The intents of a Decision.
const (
	DecisionCreated Intent = iota
	DecisionDeleted
)

var decisionIntents = []string{"CREATED", "DELETED"}

// Decision is a deployed decision. The record's key is the decision.
type Decision struct {
	DecisionID              string `json:"decisionId"`
	DecisionName            string `json:"decisionName"`
	Version                 int32  `json:"version"`
	VersionTag              string `json:"versionTag"`
	DecisionKey             int64  `json:"decisionKey"`
	DecisionRequirementsID  string `json:"decisionRequirementsId"`
	DecisionRequirementsKey int64  `json:"decisionRequirementsKey"`
	DeploymentKey           int64  `json:"deploymentKey"`
	IsDuplicate             bool   `json:"duplicate"`
	TenantID                string `json:"tenantId"`
}

// ValueType implements Value.
func (*Decision) ValueType() ValueType { return DecisionValue }

// Fields implements Value.
func (v *Decision) Fields(c *Codec) {
	c.String(&v.DecisionID)
	c.String(&v.DecisionName)
	c.Int32(&v.Version)
	c.String(&v.VersionTag)
	c.Int(&v.DecisionKey)
	c.String(&v.DecisionRequirementsID)
	c.Int(&v.DecisionRequirementsKey)
	c.Int(&v.DeploymentKey)
	c.Bool(&v.IsDuplicate)
	tenant(c, &v.TenantID)
}
