//go:build slow

package oracle

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
)

var (
	seedFlag   = flag.Uint64("seed", 1, "the first seed of random processes")
	folderFlag = flag.String("folder", filepath.Join(root, "engine", "testdata", "differential"), "where random processes are recorded")
	randomFlag = flag.Int("random", 0, "how many random processes to record")
)

// TestRecordRandom generates processes from seeds, drives them on Zeebe with random commands, and records model,
// scenario and trace; only with -random N. The core's tests run the same scenarios and compare.
func TestRecordRandom(t *testing.T) {
	if *randomFlag == 0 {
		t.Skip("only with -random N: it records random processes on Zeebe")
	}
	engines := startPool(t, *serversFlag)
	t.Run("seeds", func(t *testing.T) {
		for i := range *randomFlag {
			seed := *seedFlag + uint64(i)
			t.Run(fmt.Sprintf("seed-%d", seed), func(t *testing.T) {
				t.Parallel()
				b := <-engines
				defer func() { engines <- b }()
				recordRandom(t, b, seed)
			})
		}
	})
}

var needsCommands = regexp.MustCompile("<zeebe:userTask/>|adHocSubProcess")

func recordRandom(t *testing.T, b *Backend, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 0))
	name := fmt.Sprintf("seed-%d", seed)
	deployments, err := coretest.WriteRandom(*folderFlag, name, random.IntN)
	if err != nil {
		t.Fatal(err)
	}
	r, err := coretest.NewRunner(b, *folderFlag)
	if err != nil {
		t.Fatal(err)
	}
	if model, _ := os.ReadFile(filepath.Join(*folderFlag, name+".bpmn")); !b.extended && needsCommands.Match(model) {
		t.Skip(errNotExtended)
	}
	r.Stepwise = true
	for _, deploy := range deployments {
		if err := r.Step(deploy.Command); err != nil {
			t.Fatal(err)
		}
		if response := r.Section("answer")[0]; !strings.HasPrefix(response, "ok") {
			t.Fatal(response)
		}
	}
	steps, err := coretest.Drive(r, random.IntN, 40)
	if errors.Is(err, errNotExtended) {
		t.Skip(err)
	}
	if err != nil {
		t.Error(err)
	}
	var traces []string
	for _, step := range r.Changes {
		traces = append(traces, step.String())
	}
	script := &coretest.Script{
		Head:      []string{"# A random process driven by random commands on Zeebe (test/oracle, -random)."},
		Scenarios: []*coretest.Scenario{{Name: name, Steps: append(deployments, steps...)[:len(r.Changes)]}},
	}
	write(t, filepath.Join(*folderFlag, name+".scn"), coretest.Format(script))
	write(t, filepath.Join(*folderFlag, name+".trace"), strings.Join(traces, "\n"))
}
