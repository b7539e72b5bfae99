package tidy

import (
	"cmp"
	"errors"
	"fmt"
	"go/constant"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/payhub/payhub/internal/platform/periodic"
)

const (
	alertRules = "deploy/prometheus/payhub.rules.yml"
	limitsFile = "docs/reference/limits.md"
	// limitsTemplate has the rows of that page. {NAME UNIT} stands for a constant, which is named as in figuresList.
	limitsTemplate = "test/tidy/limits.tmpl"
)

// generatedPages are the pages that are generated from the module's source.
var generatedPages = map[string]func(*House) (string, error){
	alertsPage: (*House).alerts, limitsFile: (*House).limits,
	"docs/reference/errors.md": (*House).errorCodes, "docs/reference/metrics.md": (*House).metrics,
}

// checkGeneratedPages reports each generated page that differs from its source.
func checkGeneratedPages(h *House) (found []Offence) {
	for page, generate := range generatedPages {
		if !slices.Contains(h.Documents, page) {
			continue // The rule page-paths reports a page that is missing.
		}
		if want, err := generate(h); err != nil {
			found = append(found, Offence{Where: page, Name: page, What: err.Error()})
		} else if h.read(page) != want {
			const what = "is out of date: run go test -tags tidy ./test/tidy -run TestHouse -update"
			found = append(found, Offence{Where: page, Name: page, What: what})
		}
	}
	return found
}

// WritePages writes the generated pages.
func WritePages(h *House) (failures error) {
	for page, generate := range generatedPages {
		text, err := generate(h)
		if err == nil {
			err = os.WriteFile(filepath.Join(h.Root, page), []byte(text), 0o644)
		}
		failures = errors.Join(failures, err)
	}
	return failures
}

const alertsHead = `# Respond to an alert

Generated from [payhub.rules.yml](../../../deploy/prometheus/payhub.rules.yml). Load that file into Prometheus, and page the operator
on call for critical alerts. Each alert links to its section here.
`

var projectLink = regexp.MustCompile(regexp.QuoteMeta(projectURL) + `[^#)]+`)

// alerts returns the runbook: the annotation "action" of each alert, and the table of periodic jobs.
func (h *House) alerts() (string, error) {
	var file struct {
		Groups []struct {
			Name  string
			Rules []struct {
				Alert       string
				Annotations map[string]string
			}
		}
	}
	failures := yaml.Unmarshal([]byte(h.read(alertRules)), &file)
	page := alertsHead
	for _, group := range file.Groups {
		name := strings.TrimPrefix(group.Name, "payhub-")
		page += "\n## " + strings.ToUpper(name[:1]) + name[1:] + "\n"
		for _, rule := range group.Rules {
			if rule.Annotations["action"] == "" {
				failures = errors.Join(failures, fmt.Errorf("the alert %s needs the annotation action", rule.Alert))
			}
			page += fmt.Sprintf("\n### %s\n\n%s\n", rule.Alert, rule.Annotations["action"])
		}
	}
	page += "\n## Periodic jobs\n\nJob | Interval | What it deletes\n|---|---|---|\n"
	for _, job := range periodic.Table {
		interval := job.Interval.String()
		if job.Interval%time.Minute == 0 {
			interval = fmt.Sprintf("%dm", job.Interval/time.Minute)
		}
		page += fmt.Sprintf("`%s` | %s | %s\n", job.Name, interval, cmp.Or(job.Deletes, "nothing"))
	}
	return projectLink.ReplaceAllStringFunc(page, func(url string) string {
		relative, err := filepath.Rel(path.Dir(alertsPage), strings.TrimPrefix(url, projectURL))
		failures = errors.Join(failures, err)
		return strings.TrimPrefix(relative, path.Base(alertsPage))
	}), failures
}

var (
	placeholder = regexp.MustCompile(`\{([\w/]+\.[\w.]+)( \w+)?\}`)
	// timingsTable is written by a test of hub/internal/execution/gate, because its figures are no constants.
	timingsTable = regexp.MustCompile(`\| At a \[place\].*(\n\|.*)*`)
)

// limits returns the page of limits, with the value of each constant that its template names.
func (h *House) limits() (page string, failures error) {
	page = placeholder.ReplaceAllStringFunc(h.read(limitsTemplate), func(text string) string {
		match := placeholder.FindStringSubmatch(text)
		value := h.constantValue(match[1])
		if value != nil {
			value = constant.BinaryOp(value, token.QUO, figureValue("1"+match[2]))
			number, _ := constant.Float64Val(value)
			return withCommas(strconv.FormatFloat(number, 'f', -1, 64)) + match[2]
		}
		failures = errors.Join(failures, fmt.Errorf("%s is no constant: correct %s", match[1], limitsTemplate))
		return text
	})
	return strings.Replace(page, "{timings}", timingsTable.FindString(h.read(limitsFile)), 1), failures
}

func withCommas(number string) string {
	whole, _, _ := strings.Cut(number, ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		number = number[:i] + "," + number[i:]
	}
	return number
}
