package record

// The intents of a Deployment.
const (
	DeploymentCreate Intent = iota
	DeploymentCreated
	DeploymentDistribute
	DeploymentDistributed
	DeploymentFullyDistributed
)

var deploymentIntents = []string{"CREATE", "CREATED", "DISTRIBUTE", "DISTRIBUTED", "FULLY_DISTRIBUTED"}

// Deployment brings resources in, all or none. The record's key is the deployment.
type Deployment struct {
	Resources         []DeploymentResource `json:"resources"`
	ProcessesMetadata []ProcessMetadata    `json:"processesMetadata"`
	DeploymentKey     int64                `json:"deploymentKey"`
	TenantID          string               `json:"tenantId"`

	// These came with data format 2. In a distributed deployment they carry their resources.
	DecisionsMetadata            []Decision             `json:"decisionsMetadata"`
	DecisionRequirementsMetadata []DecisionRequirements `json:"decisionRequirementsMetadata"`
	FormMetadata                 []Form                 `json:"formMetadata"`
	ResourceMetadata             []Resource             `json:"resourceMetadata"`
}

// HasDecisionsOrForms reports whether the deployment's metadata lists more than processes.
func (v *Deployment) HasDecisionsOrForms() bool {
	return len(v.DecisionsMetadata)+len(v.DecisionRequirementsMetadata)+len(v.FormMetadata)+len(v.ResourceMetadata) > 0
}

// DeploymentResource is one file of a deployment.
type DeploymentResource struct {
	Resource     []byte `json:"resource"`
	ResourceName string `json:"resourceName"`
}

// ProcessMetadata is one process that a deployment brought, or already had.
type ProcessMetadata struct {
	BpmnProcessID        string `json:"bpmnProcessId"`
	Version              int32  `json:"version"`
	ProcessDefinitionKey int64  `json:"processDefinitionKey"`
	ResourceName         string `json:"resourceName"`
	Checksum             []byte `json:"checksum"` // of the resource
	// IsDuplicate marks an unchanged process. A distribution has none; there it marks a definition that the first release
	// stored, which data format 1 has no other field for.
	IsDuplicate bool   `json:"duplicate"`
	TenantID    string `json:"tenantId"`
	// MayBeStrict is that of a new [Process].
	MayBeStrict bool `json:"-"`
}

// ValueType implements Value.
func (*Deployment) ValueType() ValueType { return DeploymentValue }

// Fields implements Value.
func (v *Deployment) Fields(c *Codec) {
	if c.head(v.HasDecisionsOrForms()) {
		List(c, &v.DecisionsMetadata, (*Decision).Fields)
		List(c, &v.DecisionRequirementsMetadata, (*DecisionRequirements).Fields)
		List(c, &v.FormMetadata, (*Form).Fields)
		List(c, &v.ResourceMetadata, (*Resource).Fields)
	} else if c.decoding { // exported as [], like every decoded list
		v.DecisionsMetadata, v.DecisionRequirementsMetadata, v.FormMetadata = []Decision{}, []DecisionRequirements{}, []Form{}
		v.ResourceMetadata = []Resource{}
	}
	List(c, &v.Resources, func(r *DeploymentResource, c *Codec) {
		c.Blob(&r.Resource)
		c.String(&r.ResourceName)
	})
	List(c, &v.ProcessesMetadata, func(p *ProcessMetadata, c *Codec) {
		c.mark(&p.MayBeStrict)
		c.String(&p.BpmnProcessID)
		c.Int32(&p.Version)
		c.Int(&p.ProcessDefinitionKey)
		c.String(&p.ResourceName)
		c.Blob(&p.Checksum)
		c.Bool(&p.IsDuplicate)
		tenant(c, &p.TenantID)
	})
	c.Int(&v.DeploymentKey)
	tenant(c, &v.TenantID)
}
