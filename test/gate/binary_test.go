package main

import (
	"slices"
	"strings"
	"testing"
)

// fakeBinary lists its tests and "runs" those that it is given, as a test binary does. TestFails fails.
func fakeBinary(selected string) []string {
	const script = `for last; do :; done
tests=$(printf '%s\n' TestA TestAB TestC TestFails ExampleD | grep -E "${last#*=}")
echo "$tests"
case $last in -test.run=*TestFails*) exit 1 ;; esac`
	return []string{"sh", "-c", script, "sh", "-test.run=" + selected}
}

func TestShardsRunEachSelectedTestOnce(t *testing.T) {
	for _, count := range []int{1, 2, 9} {
		var out strings.Builder
		_, err := runShards(&out, fakeBinary("A|D"), count)
		ran := slices.Sorted(strings.FieldsSeq(out.String()))
		if err != nil || !slices.Equal(ran, []string{"ExampleD", "TestA", "TestAB"}) {
			t.Errorf("%d shards have run %v, and the error is %v", count, ran, err)
		}
	}
}

func TestOneFailedShardFailsItsPackage(t *testing.T) {
	var out strings.Builder
	_, err := runShards(&out, fakeBinary("."), 2)
	if ran := strings.Fields(out.String()); err == nil || len(ran) != 5 {
		t.Errorf("the shards have run %v, and the error is %v", ran, err)
	}
}

func TestAShardedPackageWithoutTestsFails(t *testing.T) {
	if _, err := runShards(&strings.Builder{}, fakeBinary("Misspelt"), 2); err == nil {
		t.Error("it has passed")
	}
}
