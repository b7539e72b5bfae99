//go:build integration || slow

package upgrade

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/test/executable"
)

const exportsArchive = "testdata/exports8.tar.gz"

// changelogSection returns the text below a heading of CHANGELOG.md.
func changelogSection(t *testing.T, heading string) string {
	text, err := os.ReadFile("../../CHANGELOG.md")
	must(t, err)
	_, section, found := strings.Cut(string(text), "\n### "+heading+"\n")
	if !found {
		t.Fatalf("the changelog has no section %q", heading)
	}
	section, _, _ = strings.Cut(section, "\n##")
	return section
}

// tableRows returns the code spans of each cell, for the rows of the table whose first heading is given.
func tableRows(t *testing.T, section, heading string) (rows [][][]string) {
	_, table, _ := strings.Cut(section, "\n| "+heading+" |")
	table, _, _ = strings.Cut(table, "\n\n")
	lines := strings.Split(table, "\n")
	if len(lines) < 3 {
		t.Fatalf("the changelog has no table with the heading %q", heading)
	}
	for _, line := range lines[2:] {
		var cells [][]string
		for cell := range strings.SplitSeq(strings.Trim(line, "| "), " | ") {
			var spans []string
			for _, match := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(cell, -1) {
				spans = append(spans, match[1])
			}
			cells = append(cells, spans)
		}
		rows = append(rows, cells)
	}
	return rows
}

// The test runs the changelog's commands for each removed flow on a new hub, and then pays with each binding of its table.
func TestTheChangelogKeepsARemovedFlow(t *testing.T) {
	t.Parallel()
	section := changelogSection(t, "A hub has one default flow")
	block := regexp.MustCompile("(?s)```sh\nFLOW=\\S+\n(.*?)```").FindStringSubmatch(section)
	if block == nil {
		t.Fatal("the changelog has no commands that begin with FLOW")
	}
	h := &hub{t: t, binary: executable.Path(t), dir: t.TempDir()}
	h.start("--data", "data")
	h.expectUneditedExportIsExplained()
	var removed []string
	for _, row := range tableRows(t, section, "Flow") {
		removed = append(removed, row[0]...)
	}
	for _, flow := range removed {
		h.runExportStep(flow, block[1])
	}
	slices.Sort(removed)
	h.await("^"+strings.Join(removed, " ")+"$", func() string { return strings.Join(h.ownFlows(), " ") })
	h.process.End(os.Interrupt)

	paid := 0
	for _, row := range tableRows(t, section, "Tenant") {
		scheme := row[0][0]
		if !strings.HasPrefix(scheme, "scheme: ") { // test/mobile pays with the others, which need a provider.
			continue
		}
		for _, binding := range []string{row[1][0], row[2][0]} {
			h.start("--data", "data", "--hub.tenants", fmt.Sprintf("[{id: greenbank, %s}, {id: bluebank, %[1]s}]", scheme+", flows: "+binding))
			paid++
			id := h.pay(fmt.Sprint("payment-", paid), "1.00")
			h.awaitState(id, "COMMITTED")
			flow := regexp.MustCompile(`payment-transfer: ([\w-]+)`).FindStringSubmatch(binding)[1]
			h.awaitGet("/api/v1/transfers/"+id, `"processDefinitionId":"`+flow+`"`)
			h.expectBooks(fmt.Sprint(1000-paid, ".00"), fmt.Sprint(paid, ".00"))
			h.expectAllEnded()
			h.process.End(os.Interrupt)
		}
	}
	if paid != 4 {
		t.Errorf("%d bindings have paid, want two for each scheme", paid)
	}
}

func (h *hub) expectUneditedExportIsExplained() {
	dir := h.t.TempDir()
	tar(h.t, "-xzf", exportsArchive, "-C", dir, "local-transfer")
	const want = "the case names no flow, so it ran payment-between-accounts"
	if out, err := h.try("deploy", dir); err == nil || !strings.Contains(out, want) {
		h.t.Errorf("the deployment of an unedited export: %v: %s, want %q", err, out, want)
	}
}

// runExportStep runs a script against the hub. The repository has no released binary, so a function unpacks what d9c5d79a exports.
func (h *hub) runExportStep(flow, script string) {
	exports, err := filepath.Abs(exportsArchive)
	must(h.t, err)
	const programs = `payhub() { "$BINARY" "$@"; }
payhub-d9c5d79a() { [ "$1 $2 $4" = "flow export --dir" ]; mkdir "$5"; tar -xzf "$EXPORTS" -C "$5" --strip-components 1 "$3"; }
`
	c := h.command("bash", "-euo", "pipefail", "-c", programs+script)
	c.Env = append(c.Env, "FLOW="+flow, "BINARY="+h.binary, "EXPORTS="+exports)
	if out, err := c.CombinedOutput(); err != nil {
		h.t.Fatalf("the changelog's commands for %s: %v\n%s", flow, err, out)
	}
}

// ownFlows returns the sorted ids of the flows that a user has deployed. A copy of a built-in flow among them would get no fixes.
func (h *hub) ownFlows() (ids []string) {
	var found struct {
		Items []struct{ ProcessDefinitionID, ResourceName string }
	}
	response := h.do("POST", "/v2/process-definitions/search", `{"page":{"limit":500}}`)
	must(h.t, json.Unmarshal([]byte(strings.TrimPrefix(response, "200 ")), &found))
	for _, d := range found.Items {
		if !strings.HasPrefix(d.ResourceName, flows.BuiltInFolder) {
			ids = append(ids, d.ProcessDefinitionID)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(ids)))
}

func TestTheChangelogsSafeValuesLoad(t *testing.T) {
	t.Parallel()
	h := &hub{t: t, binary: executable.Path(t), dir: t.TempDir()}
	show := func(key, value string) (string, error) {
		must(t, os.WriteFile(filepath.Join(h.dir, "payhub.yaml"), []byte(settingsWith(key, value)), 0o600))
		return h.try("config", "show", "--config", "payhub.yaml")
	}
	for _, row := range tableRows(t, changelogSection(t, "The safe rules have no switch"), "Key") {
		for _, key := range row[0] {
			if out, err := show(key, row[1][0]); err != nil {
				t.Errorf("%s with its safe value: %v\n%s", key, err, out)
			}
			if out, err := show(key, "false"); err == nil || !strings.Contains(out, strings.TrimPrefix(filepath.Ext(key), ".")+" is gone") {
				t.Errorf("%s with another value is not named: %v\n%s", key, err, out)
			}
		}
	}
}

// settingsWith returns a file that has one key, and what a tenant or a rail needs beside it.
func settingsWith(key, value string) string {
	names := strings.Split(key, ".")
	text := names[len(names)-1] + ": " + value
	for i := len(names) - 2; i >= 0; i-- {
		form := map[string]string{"tenants": "[{id: greenbank, %s}]", "rails": `[{id: acme, kind: http, url: "https://acme.invalid", %s}]`}
		text = names[i] + ": " + fmt.Sprintf(cmp.Or(form[names[i]], "{%s}"), text)
	}
	return text
}
