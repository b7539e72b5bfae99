package record

// The intents of a Resource.
const (
	ResourceCreated Intent = iota
	ResourceDeleted
)

var resourceIntents = []string{"CREATED", "DELETED"}

// Resource is a deployed .rpa file, which service tasks can link. The record's key is the resource. It came with data format 2.
type Resource struct {
	ResourceID    string `json:"resourceId"`
	Version       int32  `json:"version"`
	VersionTag    string `json:"versionTag"`
	ResourceKey   int64  `json:"resourceKey"`
	ResourceName  string `json:"resourceName"`
	Checksum      []byte `json:"checksum"`
	Content       string `json:"resourceProp,omitempty"` // empty in a deployment's metadata
	DeploymentKey int64  `json:"deploymentKey"`
	IsDuplicate   bool   `json:"duplicate"`
	TenantID      string `json:"tenantId"`
}

// ValueType implements Value.
func (*Resource) ValueType() ValueType { return ResourceValue }

// Fields implements Value.
func (v *Resource) Fields(c *Codec) {
	c.String(&v.ResourceID)
	c.Int32(&v.Version)
	c.String(&v.VersionTag)
	c.Int(&v.ResourceKey)
	c.String(&v.ResourceName)
	c.Blob(&v.Checksum)
	c.String(&v.Content)
	c.Int(&v.DeploymentKey)
	c.Bool(&v.IsDuplicate)
	tenant(c, &v.TenantID)
}
