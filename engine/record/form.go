package record

// The intents of a Form.
const (
	FormCreated Intent = iota
	FormDeleted
)

var formIntents = []string{"CREATED", "DELETED"}

// Form is a deployed form. The record's key is the form.
type Form struct {
	FormID        string `json:"formId"`
	Version       int32  `json:"version"`
	VersionTag    string `json:"versionTag"`
	FormKey       int64  `json:"formKey"`
	ResourceName  string `json:"resourceName"`
	Checksum      []byte `json:"checksum"`
	Resource      []byte `json:"resource,omitempty"` // empty in a deployment's metadata
	DeploymentKey int64  `json:"deploymentKey"`
	IsDuplicate   bool   `json:"duplicate"`
	TenantID      string `json:"tenantId"`
}

// ValueType implements Value.
func (*Form) ValueType() ValueType { return FormValue }

// Fields implements Value.
func (v *Form) Fields(c *Codec) {
	c.String(&v.FormID)
	c.Int32(&v.Version)
	c.String(&v.VersionTag)
	c.Int(&v.FormKey)
	c.String(&v.ResourceName)
	c.Blob(&v.Checksum)
	c.Blob(&v.Resource)
	c.Int(&v.DeploymentKey)
	c.Bool(&v.IsDuplicate)
	tenant(c, &v.TenantID)
}
