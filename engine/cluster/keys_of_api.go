package cluster

import (
	"context"
	"encoding/json"
	"slices"
)

// queryKeysOfAPI has the API's name as its body. The response is a JSON object with the keys of each tenant.
const queryKeysOfAPI = "keys-of-api"

// KeysOfAPI returns, by tenant, the idempotency keys with which instances were created in an API. It fails unless every partition responds.
func KeysOfAPI(ctx context.Context, r Asker, api string) (map[string][]string, error) {
	all, partitions := map[string][]string{}, r.PartitionIDs()
	if len(partitions) == 0 {
		return nil, ErrUnknownPartition
	}
	for _, id := range partitions {
		var own map[string][]string
		response, err := r.Query(ctx, id, queryKeysOfAPI, []byte(api))
		if err == nil {
			err = json.Unmarshal(response, &own)
		}
		if err != nil {
			return nil, err
		}
		for tenant := range own { // A moved instance has its key at two partitions.
			all[tenant] = slices.Compact(slices.Sorted(slices.Values(append(all[tenant], own[tenant]...))))
		}
	}
	return all, nil
}

type keyCatalog interface {
	KeysOfAPI(api string) (map[string][]string, error)
}

func readKeysOfAPI(catalog keyCatalog, api string) ([]byte, error) {
	keys, err := catalog.KeysOfAPI(api)
	if err != nil {
		return nil, err
	}
	return json.Marshal(keys)
}
