//go:build slow

package cli

import (
	"strings"
	"testing"
)

func TestTheClusterIsOperatedFromTheCommandLine(t *testing.T) {
	for _, c := range []struct {
		args string
		code int
		want []string
	}{
		{"cluster status", 0, []string{
			"version 1; new instances go to 2 partition(s)", "0     a     active  up        1(4) 2(1)",
			"3     b     active  not seen", "data format 9; the queried node reads 10 (run payhub cluster raise-format",
		}},
		{"cluster status -o json", 0, []string{`"coordinator": "0-g"`}},
		{"cluster plan --partitions 3", 0, []string{"not started", "PARTITION_BOOTSTRAP node", "UPDATE_ROUTING to 3 partitions", "afterwards:"}},
		{"cluster scale --partitions 3 --dry-run", 0, []string{"not started"}},
		{"cluster scale --add 5 --remove 1 --factor 3", 0, []string{"BROKER_ADD node 5", "BROKER_REMOVE node 1", "operation 2 of", "7 entries behind", "is done"}},
		{"cluster scale --add 5 --no-wait -o json", 0, []string{`"changeId": 2`}},
		{"cluster scale", 0, []string{"there is nothing to do"}},
		{"cluster scale --partitions 1", 1, []string{"payhub: cluster scale: 1 partitions are fewer than the 2 there are"}},
		{"cluster scale --add x", 2, []string{"payhub: cluster scale: "}},
		{"cluster replace --node 1 --by 5", 0, []string{"BROKER_ADD node 5", "is done"}},
		{"cluster replace --node 1", 2, []string{"--node and --by are needed"}},
		{"cluster move --partition 1 --from 0 --to 1", 1, []string{"which has it already"}},
		{"cluster move --partition 1", 2, []string{"--partition, --from and --to are needed"}},
		{"cluster repair --partition 1 --node 0", 0, []string{"PARTITION_LEAVE node 0", "node 0 is out of partition 1; start it now", "PARTITION_JOIN node 0", "is done"}},
		{"cluster repair --node 0", 2, []string{"--partition and --node are needed"}},
		{"cluster raise-format", 0, []string{"UPDATE_FORMAT to data format 10", "is done"}},
		{"cluster cancel", 1, []string{"payhub: cluster cancel: change 0 is not under way"}},
		{"cluster recover", 2, []string{"either --lost-zone or --lost-nodes is needed"}},
		{"cluster recover --lost-zone b --lost-nodes 2", 2, []string{"either --lost-zone or --lost-nodes is needed"}},
		{"cluster recover --lost-zone c", 1, []string{`no node is in zone "c"`}},
		{"cluster recover --lost-zone b --dry-run", 0, []string{"permanently removed: 2-g, 3-g", "partition 1 has lost its quorum; it continues with the replica of 0-g"}},
		{"rebalance", 0, []string{"rebalance: done"}},
	} {
		f := newFakeCluster(t)
		r := payhub(nil, append(strings.Fields(c.args), "--management-address", serveCluster(t, f))...)
		for _, want := range c.want {
			if r.code != c.code || !strings.Contains(r.out+r.err, want) {
				t.Errorf("payhub %s: exit code %d, want %d; output:\n%s%s\nwant in it: %s", c.args, r.code, c.code, r.out, r.err, want)
			}
		}
		if len(f.recoveries) > 0 {
			t.Errorf("payhub %s recovered %v", c.args, f.recoveries)
		}
	}
}
