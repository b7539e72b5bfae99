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
	packagesPage     = "docs/contributing/packages.md"
)

var (
	pagePath = regexp.MustCompile(`\bdocs/[\w./-]+\.md\b`)
	codeSpan = regexp.MustCompile("`([^`]+)`")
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

// checkPagePaths reports messages and comments that point to a page that does not exist.
func checkPagePaths(h *House) (found []Offence) {
	for _, p := range h.Packages {
		for _, file := range p.Files {
			for i, line := range strings.Split(h.read(file.Path), "\n") {
				for _, page := range pagePath.FindAllString(line, -1) {
					if !slices.Contains(h.Documents, page) {
						found = append(found, Offence{Where: fmt.Sprintf("%s:%d", file.Path, i+1), Name: file.Path + " " + page, What: "mentions " + page + ", which does not exist"})
					}
				}
			}
		}
	}
	return found
}

// checkArchitecture reports packages that the page of packages does not name, either in full or relative to a parent on the same line.
func checkArchitecture(h *House) (found []Offence) {
	if !slices.Contains(h.Documents, packagesPage) {
		return nil
	}
	named := map[string]bool{}
	for line := range strings.Lines(h.read(packagesPage)) {
		spans := codeSpan.FindAllStringSubmatch(line, -1)
		for _, parent := range spans {
			named[parent[1]] = true
			for _, child := range spans {
				named[parent[1]+"/"+child[1]] = true
			}
		}
	}
	for _, p := range h.Packages {
		if !named[p.Path] && !strings.HasPrefix(p.Path, "test/") {
			found = append(found, Offence{Where: p.Path, Name: p.Path, What: "is missing from the package tables of " + packagesPage})
		}
	}
	return found
}
