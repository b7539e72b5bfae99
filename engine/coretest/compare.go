package coretest

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// lease is how long the runner activates jobs for: longer than a scenario moves the clock.
const lease = 30 * 24 * time.Hour

// looseEnds are parts of Zeebe's texts that come from the parsers it uses, for XML and FEEL. Another parser says the same
// in its own words: only what stands before is compared.
var looseEnds = regexp.MustCompile(`(failed to parse expression '.*?'|'[^']*': (?:Fatal Error|Error|line \d+)): (?:[^\\"]|\\[^n])*`)

// notXML is how a resource is refused that no XML parser reads.
var notXML = regexp.MustCompile(`('[^']*'): (?:Fatal Error|line \d+): …`)

// supportedTypes is a list of which payhub's is shorter: it has not all of Zeebe's elements.
var supportedTypes = regexp.MustCompile(`(Supported element types are): \[[A-Z_, ]*\]`)

// timeOfDay is what now() wrote: the clock's time, to a fraction of a second, which no two runs share. Zeebe names its zone.
var timeOfDay = regexp.MustCompile(`"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|@Etc/UTC)"`)

// adHocElements is the description of an ad-hoc sub-process's elements, which Zeebe lists in the order of a hash map.
var adHocElements = regexp.MustCompile(`\[\{"elementId":"[^"]*"\}(?:,\{"elementId":"[^"]*"\})+\]`)

// Loose shortens a line of a trace to what two engines must agree on.
func Loose(line string) string {
	line = looseEnds.ReplaceAllString(line, "$1: …")
	line = notXML.ReplaceAllString(line, "$1: not well-formed XML")
	line = supportedTypes.ReplaceAllString(line, "$1: …")
	line = strings.Replace(line, " Support will be enabled with the resolution of issue #23702.", "", 1) // Zeebe's plan
	line = timeOfDay.ReplaceAllString(line, `"now"`)
	if strings.Contains(line, "adHocSubProcessElements") {
		line = adHocElements.ReplaceAllStringFunc(line, func(list string) string {
			return strings.Join(slices.Sorted(strings.SplitSeq(list[1:len(list)-1], ",")), ",")
		})
	}
	// Zeebe lists the elements of a refused model in an order that changes from run to run.
	parts := strings.Split(strings.TrimSuffix(line, `"`), `- Element: `)
	slices.Sort(parts[1:])
	return strings.Join(parts, `- Element: `)
}

func loose(lines []string) []string {
	out := make([]string, len(lines))
	for i, line := range lines {
		out[i] = Loose(line)
	}
	return out
}

// Compare lists the lines that differ between two sections: "- " what only want has, "+ " what only got has, in their
// order; nil if both hold the same lines in the same order. Lines that are on both sides at different places are listed
// as moved once, with "~ ".
func Compare(want, got []string) []string {
	want, got = loose(want), loose(got)
	if slices.Equal(want, got) {
		return nil
	}
	var out []string
	left := slices.Clone(got)
	for _, line := range want {
		if i := slices.Index(left, line); i >= 0 {
			left = slices.Delete(left, i, i+1)
			continue
		}
		out = append(out, "- "+line)
	}
	for _, line := range left {
		out = append(out, "+ "+line)
	}
	if len(out) > 0 {
		return out
	}
	for i, line := range want {
		if got[i] != line {
			out = append(out, "~ "+line+" (now here: "+got[i]+")")
		}
	}
	return out
}

// CompareTraces lists the differences between two traces of the same scenario, each line led by its section; nil if they
// agree.
func CompareTraces(want, got *Trace) []string {
	var out []string
	report := func(section string, want, got []string) {
		for _, line := range Compare(want, got) {
			out = append(out, section+" "+line)
		}
	}
	report("answers", want.Answers, got.Answers)
	for _, section := range traced {
		report(section, want.Sections[section], got.Sections[section])
	}
	return out
}
