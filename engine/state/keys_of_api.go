package state

import (
	"bytes"
	"encoding/binary"
	"fmt"
)

// mostListedKeys bounds how long [View.KeysOfAPI] keeps a partition from deciding.
const mostListedKeys = 100_000

// KeysOfAPI returns, by tenant, the idempotency keys with which instances were created in an API. It skips the rows of other APIs.
func (v *View) KeysOfAPI(api string) (map[string][]string, error) {
	const lengthBytes = 4
	keys, count := map[string][]string{}, 0
	table := bytes.Clone(v.key(tableCreatedOnce))
	for from := table; ; {
		var ofTenant rowKey
		v.scanFrom(from, table, func(key, _ []byte) bool {
			ofTenant = bytes.Clone(key[:len(table)+lengthBytes+int(binary.BigEndian.Uint32(key[len(table):]))])
			return false
		})
		if ofTenant == nil {
			return keys, nil
		}
		from = after(ofTenant)
		tenant, prefix := string(ofTenant[len(table)+lengthBytes:]), ofTenant.text(api)
		v.scanPrefix(prefix, func(key, _ []byte) bool {
			keys[tenant] = append(keys[tenant], string(key[len(prefix)+lengthBytes:]))
			count++
			return count <= mostListedKeys
		})
		if count > mostListedKeys {
			return nil, fmt.Errorf("the API %q has more than %d keys at one partition", api, mostListedKeys)
		}
	}
}
