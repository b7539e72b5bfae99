package ops

import (
	"context"
	"slices"
)

// ModelVersion is a deployed version of a process, decision, form or linked resource.
type ModelVersion struct {
	// Kind is "process", "decision", "form" or "resource".
	Kind    string `json:"kind"`
	ID      string `json:"id"`
	Version int32  `json:"version"`
	Key     int64  `json:"-"`
	// Deployment is the key of the deployment that added the version.
	Deployment int64 `json:"-"`
	// DeployedAt is known only for a process. DeletedAt is 0 unless the version is deleted, and always for a form.
	DeployedAt int64 `json:"-"`
	DeletedAt  int64 `json:"-"`
}

// ModelVersions lists every version that was ever deployed, oldest first.
func (s *Store) ModelVersions(ctx context.Context) (versions []ModelVersion, err error) {
	const query = `SELECT 'process', process_id, version, key, deployed_at, deleted_at FROM definitions
	UNION ALL SELECT 'decision', id, version, key, 0, deleted_at FROM decisions
	UNION ALL SELECT 'form', form_id, version, key, 0, 0 FROM forms
	UNION ALL SELECT 'resource', id, version, key, 0, deleted_at FROM resources
	UNION ALL SELECT '', id, version, key, 0, deleted_at FROM decision_requirements
	ORDER BY 4 DESC`
	// The engine gives consecutive keys to all that a deployment adds, and the next one to the deployment. So each gap ends a deployment.
	var newer ModelVersion
	err = s.each(ctx, query, nil, func(r row) error {
		v := ModelVersion{Deployment: newer.Deployment}
		if err := r.Scan(&v.Kind, &v.ID, &v.Version, &v.Key, &v.DeployedAt, &v.DeletedAt); err != nil {
			return err
		}
		if v.Key+1 != newer.Key {
			v.Deployment = v.Key + 1
		}
		newer = v
		if v.Kind != "" { // a DMN file only fills its gap
			versions = append(versions, v)
		}
		return nil
	})
	slices.Reverse(versions)
	return versions, err
}

// modelFiles select the name and the content of a version's file, by its kind. The store does not have the file name of a form.
var modelFiles = map[string]string{
	"process":  "SELECT resource_name, xml FROM definitions WHERE key = ?",
	"decision": "SELECT resource_name, xml FROM decision_requirements WHERE key = (SELECT requirements_key FROM decisions WHERE key = ?)",
	"form":     "SELECT form_id || '.form', content FROM forms WHERE key = ?",
	"resource": "SELECT resource_name, content FROM resources WHERE key = ?",
}

// ModelFile returns the file that a version was deployed in, even if the version is deleted.
func (s *Store) ModelFile(ctx context.Context, v ModelVersion) (name, content string, err error) {
	err = s.one(ctx, modelFiles[v.Kind], []any{v.Key}, func(r row) error { return r.Scan(&name, &content) })
	return name, content, err
}

// DefinitionsWithModel returns the keys of those versions of a process that have a model and are not deleted.
func (s *Store) DefinitionsWithModel(ctx context.Context, process, model string) (keys []int64, err error) {
	const query = "SELECT key FROM definitions WHERE process_id = ? AND deleted_at = 0 AND xml = ? ORDER BY key"
	err = s.each(ctx, query, []any{process, model}, func(r row) error {
		keys = append(keys, 0)
		return r.Scan(&keys[len(keys)-1])
	})
	return keys, err
}
