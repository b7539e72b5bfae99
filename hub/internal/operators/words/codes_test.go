package words

import (
	"fmt"
	"html"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	root     = "../../../../"
	textsDir = "../console/web/src/texts/"
)

// found returns the first group of each match in the files below some folders whose paths match. Tests and their data do not count.
func found(t *testing.T, files, pattern string, folders ...string) []string {
	t.Helper()
	isWanted, wanted, all := regexp.MustCompile(files), regexp.MustCompile(pattern), map[string]bool{}
	for _, folder := range folders {
		err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.IsDir() && slices.Contains([]string{"node_modules", "testdata"}, entry.Name()) {
				return fs.SkipDir
			}
			if err != nil || entry.IsDir() || !isWanted.MatchString(path) || strings.HasSuffix(path, "_test.go") {
				return err
			}
			text, err := os.ReadFile(path)
			for _, match := range wanted.FindAllStringSubmatch(string(text), -1) {
				all[match[1]] = true
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(all) == 0 {
		t.Fatalf("nothing in %v matches %s", folders, pattern)
	}
	return slices.Sorted(maps.Keys(all))
}

func inGo(t *testing.T, pattern string, folders ...string) []string {
	t.Helper()
	return found(t, `\.go$`, pattern, folders...)
}

// wantTexts demands the texts of some codes in both languages. Each form has a %s for the code.
func wantTexts(t *testing.T, codes []string, forms ...string) {
	t.Helper()
	french := found(t, `/fr(/\w+)?\.ts$`, `(?m)^  '([^']+)': '[^']`, textsDir)
	for _, code := range codes {
		for _, form := range forms {
			key := fmt.Sprintf(form, code)
			if Text(key) == "" {
				t.Errorf("%s has no English text: add it in %s, and run make console", key, textsDir)
			}
			if !slices.Contains(french, key) {
				t.Errorf("%s has no French text", key)
			}
		}
	}
}

const declaredCode = `(?m)^(?:const )?\s*[cC]ode\w+ +(?:contract\.)?Code += "(\w+)"`

func rejectionCodes(t *testing.T) []string {
	t.Helper()
	return inGo(t, declaredCode, root+"flows/contract", root+"internal/payment", root+"internal/phee")
}

func TestEveryFailureOfAPaymentHasACauseAndANextStep(t *testing.T) {
	doubts := inGo(t, `(?m)^\tdoubt\w+ += "(\w+)"`, root+"internal/ops")
	wantTexts(t, slices.Concat(rejectionCodes(t), inGo(t, declaredCode, root+"hub"), doubts), "reason.%s", "advice.%s")
}

func TestEveryFactHasASentenceAndEveryErrorANextStep(t *testing.T) {
	const fact = `contract\.Fact\{\s*Code: "([\w-]+)"`
	withoutNextStep := inGo(t, `(?:Note\(|balance = |Succeeded\(.*Stating\()`+fact, "..")
	withoutNextStep = append(withoutNextStep, "done", "money-moved", "money-under-way") // They are results that need nothing more.
	codes := slices.Concat(inGo(t, fact, ".."), inGo(t, `\bCoded\("([\w-]+)"\)`, ".."))
	wantTexts(t, codes, "fact.%s")
	for key := range texts() {
		if parts := strings.Split(key, "."); parts[0] == "fact" && !slices.Contains(codes, parts[1]) {
			t.Errorf("the text %s has no code in the source", key)
		}
	}
	wantTexts(t, slices.DeleteFunc(codes, func(code string) bool { return slices.Contains(withoutNextStep, code) }), "fact.%s.next")
}

func TestEveryWarningAndKindOfActionHasAText(t *testing.T) {
	wantTexts(t, inGo(t, `EffectWarning\{\s*Code: "([\w-]+)"`, ".."), "warning.%s")
	wantTexts(t, inGo(t, `ActionKind = "([\w-]+)"`, root+"flows/contract"), "action.kind.%s")
}

func TestEveryExceptionOfTheHubHasATextInTheQueueAndOnItsPage(t *testing.T) {
	names := found(t, `/exceptions\.go$`, `"([a-z]+\.[a-z-]+)"`, "../work")
	wantTexts(t, names, "exception.%s", "item.exceptions.%s")
}

func TestEveryNameInTheBuiltInFlowsIsInFrench(t *testing.T) {
	french := found(t, `/fr/steps\.ts$`, `(?m)^  ['"](.+)['"]: '`, textsDir)
	const element = `<(?:bpmn:)?(?:process|subProcess|callActivity|sequenceFlow|\w*(?:[tT]ask|Gateway|Event))`
	names := found(t, `\.bpmn$`, element+` [^>]*?\bname="([^"]+)"`, root+"flows")
	for _, name := range slices.Concat(names, found(t, `\.bpmn$`, `<(?:bpmn:)?process [^>]*?\bid="([^"]+)"`, root+"flows")) {
		if !slices.Contains(french, html.UnescapeString(name)) {
			t.Errorf("%q is not in %sfr/steps.ts", name, textsDir)
		}
	}
}
