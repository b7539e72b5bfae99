package cluster

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
)

// LatestProcess identifies the latest version of a process. Nodes send it to each other as JSON.
type LatestProcess struct {
	ID           string `json:"id"`
	Version      int32  `json:"version"`
	ResourceName string `json:"resourceName"`
	Checksum     []byte `json:"checksum"`
}

// LatestProcesses reads the latest versions at a partition's leader. It leaves out the processes that are not deployed.
func LatestProcesses(ctx context.Context, r Asker, partition int32, ids []string) (latest []LatestProcess, err error) {
	request, err := json.Marshal(ids)
	if err != nil {
		return nil, err
	}
	response, err := r.Query(ctx, partition, queryLatest, request)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(response, &latest)
	return latest, err
}

type processCatalog interface {
	LatestProcess(id string) *record.Process
}

func readLatest(catalog processCatalog, request []byte) ([]byte, error) {
	var ids []string
	if err := json.Unmarshal(request, &ids); err != nil {
		return nil, err
	}
	var latest []LatestProcess
	for _, id := range ids {
		if p := catalog.LatestProcess(id); p != nil {
			latest = append(latest, LatestProcess{ID: id, Version: p.Version, ResourceName: p.ResourceName, Checksum: p.Checksum})
		}
	}
	return json.Marshal(latest)
}
