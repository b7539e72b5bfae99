package record

// The intents of a ResourceDeletion.
const (
	ResourceDeletionDelete Intent = iota
	ResourceDeletionDeleting
	ResourceDeletionDeleted
)

var resourceDeletionIntents = []string{"DELETE", "DELETING", "DELETED"}

// ResourceDeletion deletes a process definition, a DMN resource or a form. The record's key is the deletion; a client's
// command has none yet.
type ResourceDeletion struct {
	ResourceKey int64  `json:"resourceKey"`
	TenantID    string `json:"tenantId"`
}

// ValueType implements Value.
func (*ResourceDeletion) ValueType() ValueType { return ResourceDeletionValue }

// Fields implements Value.
func (v *ResourceDeletion) Fields(c *Codec) {
	c.Int(&v.ResourceKey)
	tenant(c, &v.TenantID)
}
