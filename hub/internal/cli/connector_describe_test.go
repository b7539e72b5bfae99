package cli

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const connectorsPageHead = `# Built-in connectors

Generated from the code by ` + "`payhub connector describe DIR`" + `, which also writes
element templates for Camunda Modeler and JSON Schemas.
These job types need no code of your own. To move money, use [money tasks](money-tasks.md) instead.
Outputs become process variables unless resultVariable or resultExpression is set.

Models refer to secrets as ` + "`{{secrets.NAME}}`" + `, and every task accepts the
[task headers](../tutorials/write-a-connector.md#task-headers).
` + "`http.request` also serves `io.camunda:http-json:1`.\n" +
	"Webhooks need `connectors.webhook.key`, and e-mail needs `connectors.mail.server`.\n"

const amsJobsPageHead = `# Deprecated job types

Generated from the code by ` + "`payhub connector describe DIR`" + `.
Each of these jobs sends one operation to an account system, so the flow itself
must get the money right. They stay for [flows without legs](payment-hub-ee.md#flows-without-legs). In a flow with
[money tasks](../reference/money-tasks.md), one that moves money raises an incident.
Outputs become process variables unless resultVariable or resultExpression is set.
`

// shorter folds the column Required into the type, and drops what the head of a page says once.
var shorter = strings.NewReplacer(
	" | Required | Meaning\n---|", " | Meaning\n", " | no | ", " | ", " | yes | ", ", required | ",
	"\nThese become process variables unless `resultVariable` or `resultExpression` is set.\n", "",
	"Deprecated: use the money tasks (payhub.payment.*) in a new flow. ", "",
)

// withoutRepeats replaces each section of a job type that the page has already with a link to the job type that has it.
func withoutRepeats(jobType, page string) string {
	const section = "\n### "
	earlier := strings.Split(page, "\n## ")[1:]
	parts := strings.Split(jobType, section)
	kept, repeated := parts[:1], map[string][]string{}
	for _, part := range parts[1:] {
		i := slices.IndexFunc(earlier, func(other string) bool { return slices.Contains(strings.Split(other, section), part) })
		if i < 0 {
			kept = append(kept, part)
			continue
		}
		title, _, _ := strings.Cut(earlier[i], "\n")
		name, _, _ := strings.Cut(part, "\n")
		repeated[title] = append(repeated[title], strings.ToLower(name))
	}
	text := strings.Join(kept, section)
	for _, title := range slices.Sorted(maps.Keys(repeated)) {
		anchor := strings.NewReplacer(" ", "-", "'", "").Replace(strings.ToLower(title))
		text += "\nAs in [" + title + "](#" + anchor + "): " + strings.Join(repeated[title], ", ") + ".\n"
	}
	return text
}

// Two pages have what payhub connector describe writes for each job type: one for the deprecated ones, and one for all others.
func TestThePagesOfBuiltinConnectorsAreTrue(t *testing.T) {
	const current, deprecated = "docs/reference/connectors.md", "docs/compatibility/ams-jobs.md"
	dir := t.TempDir()
	if r := payhub(nil, "connector", "describe", dir); r.code != 0 {
		t.Fatalf("exit code %d: %s", r.code, r.err)
	}
	made, err := filepath.Glob(filepath.Join(dir, "*.md"))
	if err != nil || len(made) == 0 {
		t.Fatalf("no page was made: %v", err)
	}
	heading := regexp.MustCompile(`(?m)^#`)
	pages := map[string]string{current: connectorsPageHead, deprecated: amsJobsPageHead}
	for _, file := range made {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(string(text), "# "+strings.TrimSuffix(filepath.Base(file), ".md")+"\n") {
			t.Errorf("%s has no title", filepath.Base(file))
		}
		page := current
		if strings.HasPrefix(filepath.Base(file), "ams.") {
			page = deprecated
		}
		pages[page] += "\n" + withoutRepeats(heading.ReplaceAllString(string(text), "##"), pages[page])
	}
	outerPipes := regexp.MustCompile(`(?m)^\| (.*) \|$`)
	for page, want := range pages {
		want = strings.ReplaceAll(outerPipes.ReplaceAllString(want, "$1"), "--- | ", "---|")
		want = strings.ReplaceAll(shorter.Replace(want), " | \n", "\n")
		file := filepath.Join("../../..", page)
		if *update {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if kept, err := os.ReadFile(file); err != nil || string(kept) != want {
			t.Errorf("%s is outdated (fix: go test ./hub/internal/cli -run PagesOfBuiltin -update): %v", page, err)
		}
	}
}
