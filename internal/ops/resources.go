package ops

import "context"

// Resource is a deployed .rpa file, which service tasks can link.
type Resource struct {
	Key                           int64
	ID, VersionTag, Name, Content string
	Version                       int32
}

// Resource finds a resource that is not deleted; or ErrNotFound.
func (f Finder) Resource(ctx context.Context, key int64) (Resource, error) {
	found := Resource{Key: key}
	err := f.store.one(ctx, "SELECT id, version, version_tag, resource_name, content FROM resources WHERE key = ? AND deleted_at = 0", []any{key},
		func(r row) error {
			return r.Scan(&found.ID, &found.Version, &found.VersionTag, &found.Name, &found.Content)
		})
	return found, err
}
