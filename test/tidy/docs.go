package tidy

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	indexPage        = "docs/README.md"
	architecturePage = "docs/architecture.md"
	alertsPage       = "docs/guides/operate/alerts.md"
	// projectURL precedes a path in a link that must work outside the repository.
	projectURL = "https://" + module + "/blob/main/"

	maxManualWords   = 75_000
	maxManualPages   = 50
	maxMarkdownWords = 125_000
	firstLines       = 5
)

var (
	pagePath         = regexp.MustCompile(`\b((?:docs|examples|deploy|test)/[\w./-]+\.md\b(?:#[\w-]+)?)`)
	citedAlert       = regexp.MustCompile(`\b((?:[A-Z]+[a-z]+){2,}) in ` + alertsPage + `|` + alertsPage + `, ([A-Z]\w+)`)
	contributorPages = []string{"docs/adr", "docs/contributing", architecturePage}
	// withoutLinks are tests that invent pages, and a list whose headings the rule figures checks.
	withoutLinks = []string{"test/tidy/docs_test.go", "test/site/site.mjs", figuresList}
	codeSpan     = regexp.MustCompile("`([^`]+)`")
)

// read returns a file's text, or "" if it cannot be read.
func (h *House) read(file string) string {
	text, _ := os.ReadFile(filepath.Join(h.Root, filepath.FromSlash(file)))
	return string(text)
}

// checkIndex reports pages under docs/ that no README.md there links to.
func checkIndex(h *House) (found []Offence) {
	if !slices.Contains(h.Documents, indexPage) {
		return nil
	}
	listed := map[string]bool{indexPage: true}
	for _, document := range h.Documents {
		if strings.HasPrefix(document, "docs/") && path.Base(document) == "README.md" {
			for _, match := range link.FindAllStringSubmatch(h.read(document), -1) {
				target, _, _ := strings.Cut(match[1], "#")
				listed[path.Join(path.Dir(document), target)] = true
			}
		}
	}
	for _, document := range h.Documents {
		if strings.HasPrefix(document, "docs/") && !listed[document] {
			found = append(found, Offence{Where: document, Name: document, What: "is in no index: link it from " + indexPage})
		}
	}
	return found
}

// checkPagePaths reports each page or heading that does not exist, but that a message, a comment, an alert or any other text names.
func checkPagePaths(h *House) (found []Offence) {
	for _, file := range h.Texts {
		text := h.read(file)
		if slices.Contains(withoutLinks, file) || !strings.Contains(text, ".md") || strings.ContainsRune(text, 0) {
			continue
		}
		for i, line := range strings.Split(text, "\n") {
			for _, match := range pagePath.FindAllStringSubmatch(alertAsLink(line), -1) {
				if why := h.deadLink("", match[1]); why != "" {
					what := "mentions " + match[1] + ": " + why
					found = append(found, Offence{Where: fmt.Sprintf("%s:%d", file, i+1), Name: file + " " + match[1], What: what})
				}
			}
		}
	}
	return found
}

// alertAsLink rewrites "BackupOld in PAGE" and "PAGE, BackupOld", by which messages cite the runbook, as links to that section.
func alertAsLink(line string) string {
	if !strings.Contains(line, alertsPage) {
		return line
	}
	if m := citedAlert.FindStringSubmatch(line); m != nil {
		return strings.Replace(line, m[0], alertsPage+"#"+anchor(m[1]+m[2]), 1)
	}
	return line
}

// isGenerated reports whether a page declares in its first lines that it is generated.
func isGenerated(text string) bool {
	lines := strings.SplitN(text, "\n", firstLines+1)
	return strings.Contains(strings.Join(lines[:min(len(lines), firstLines)], " "), "Generated from")
}

// checkManualSize keeps the hand-written user manual, and all Markdown, short enough to be read and kept true. It counts as wc -w does.
func checkManualSize(h *House) (found []Offence) {
	var allWords, manualWords, manualPages int
	for _, page := range h.Documents {
		text := h.read(page)
		words := len(strings.Fields(text))
		allWords += words
		if (page == "README.md" || within(page, "docs")) && !withinAny(page, contributorPages) && !isGenerated(text) {
			manualWords, manualPages = manualWords+words, manualPages+1
		}
	}
	limit := func(name string, has, allowed int) {
		if has > allowed {
			what := fmt.Sprintf("there are %d %s, and %d are allowed: see \"Write docs\" in CONTRIBUTING.md", has, name, allowed)
			found = append(found, Offence{Where: "docs", Name: name, What: what})
		}
	}
	limit("hand-written words in the manual", manualWords, maxManualWords)
	limit("hand-written pages in the manual", manualPages, maxManualPages)
	limit("words of Markdown", allWords, maxMarkdownWords)
	return found
}
