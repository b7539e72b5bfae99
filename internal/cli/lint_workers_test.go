package cli

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
)

var update = flag.Bool("update", false, "write the pages of docs that are made from the code")

const coveragePage = "../../docs/reference/conformance/phee-workers.md"

// Of the published flows every job type has a worker and every message a publisher, or lint names the one that is missing: the page
// is what lint says.
func TestPublishedFlowsHaveWorkersOrLintNamesTheMissingOnes(t *testing.T) {
	files, err := filepath.Glob("../../../shared/corpora/payment-hub-ee-flows/*.bpmn")
	if err != nil || len(files) == 0 {
		t.Skip("the published flows of Payment Hub EE are absent (looked for ../shared/corpora/payment-hub-ee-flows)")
	}
	var page bytes.Buffer
	page.WriteString(coverageHead)
	for _, path := range files {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Base(path)
		file := lint(resource{name, bytes.ReplaceAll(content, []byte(placeholderDFSP), []byte("greenbank"))})
		read, err := bpmn.Read(name, content)
		switch {
		case err != nil:
			fmt.Fprintf(&page, "| %s | – | refused, as Zeebe does | |\n", name)
			continue
		case len(read.Processes) != 1:
			t.Fatalf("%s has %d processes", name, len(read.Processes))
		}
		jobs, mocks, messages := missing(file.Warnings)
		var lacks []string
		if jobs != "" {
			lacks = append(lacks, "missing: "+jobs)
		}
		if mocks != "" {
			lacks = append(lacks, "in `payhub dev` only: "+mocks)
		}
		what := cmp.Or(strings.Join(lacks, "; "), "all")
		fmt.Fprintf(&page, "| %s | %s | %s | %s |\n", name, read.Processes[0].ID, what, messages)
	}
	if *update {
		if err := os.WriteFile(coveragePage, page.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	kept, err := os.ReadFile(coveragePage)
	if err != nil || !bytes.Equal(kept, page.Bytes()) {
		t.Errorf("%s is not what lint says now (%v): run go test ./internal/cli -run PublishedFlows -update", coveragePage, err)
	}
	for _, runs := range []string{"PayerFundTransfer-", "payer-fund-transfer-", "PayeePartyLookup-", "PayeeQuoteTransfer-", "gsma-p2p", "gsma_base"} {
		for _, line := range strings.Split(page.String(), "\n") {
			if strings.HasPrefix(line, "| "+runs) && !strings.Contains(line, "| all |  |") {
				t.Errorf("a flow that must run end to end lacks something: %s", line)
			}
		}
	}
}

const coverageHead = `# Payment Hub EE's published flows: who serves them

Made by ` + "`go test ./internal/cli -run PublishedFlows -update`" + ` from what ` + "`payhub lint`" + ` says of each file. *Workers*: whether each of its job types is
served by one of payhub's own workers (` + "`connectors/phee`" + `); mocks are in ` + "`payhub dev`" + ` only. *Messages nobody publishes*: those that only a timer ends.

| File | Process | Workers | Messages nobody publishes |
|---|---|---|---|
`

// missing takes job types, those of mocks and messages out of lint's warnings, each once.
func missing(warnings []string) (jobs, mocks, messages string) {
	seen := map[string]bool{}
	add := func(list, name string) string {
		if seen[name] {
			return list
		}
		seen[name] = true
		if list != "" {
			list += ", "
		}
		return list + name
	}
	for _, w := range warnings {
		parts := strings.Split(w, `"`)
		switch {
		case strings.Contains(parts[2], "a mock"):
			mocks = add(mocks, parts[1])
		case strings.HasSuffix(parts[0], "job type "):
			jobs = add(jobs, parts[1])
		default:
			messages = add(messages, parts[1])
		}
	}
	return jobs, mocks, messages
}
