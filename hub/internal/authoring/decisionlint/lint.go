package decisionlint

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/rules/decision"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/platform/xmltext"
)

var (
	stringOrComment = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|//.*|(?s:/\*.*?\*/)`)
	paymentPath     = regexp.MustCompile(`(?:^|[^\w.])(payment(?:\.\w+)+)`)
)

// Warnings lists what would fail in a DMN file if it were bound as a hook. It ignores a file that does not read payment.
func Warnings(model *dmn.Model, content []byte) (warnings []string, err error) {
	paths, err := paymentPaths(content)
	sample := HookSample(content)
	for _, path := range paths { // this also covers the branches that the sample does not take
		warning := unknownField(sample["payment"], path)
		if warning != "" && !slices.Contains(warnings, warning) {
			warnings = append(warnings, warning)
		}
	}
	if len(paths) == 0 || len(warnings) > 0 {
		return warnings, err
	}
	for _, d := range model.Decisions {
		if failure := Check(model, d.ID, sample); failure != nil {
			warnings = append(warnings, "it would fail as a hook: "+failure.Error())
		}
	}
	return slices.Compact(warnings), err
}

// HookSample returns the input of a hook whose tenant has every attribute and fee that a DMN file reads.
func HookSample(content []byte) decision.Input {
	var names []string
	for _, read := range AttributesIn(content) {
		names = append(names, read.Name)
	}
	sample := hooks.Samples()["hook"]
	sample["payment"] = hooks.SampleWith(names, feesIn(content))
	return sample
}

// feesIn lists the ids of the fees that a valid DMN file reads.
func feesIn(content []byte) (ids []string) {
	paths, _ := paymentPaths(content) // the file has been parsed
	for _, path := range paths {
		if len(path) > 2 && path[1] == hooks.FieldFees {
			ids = append(ids, path[2])
		}
	}
	return ids
}

// AttributesIn lists the attributes of accounts that a valid DMN file reads.
func AttributesIn(content []byte) (reads []fieldlint.Attribute) {
	expressions, _ := expressionsOf(content) // the file has been parsed
	for _, expression := range expressions {
		reads = append(reads, fieldlint.AttributesIn(expression)...)
	}
	return reads
}

// paymentPaths lists the paths into the variable payment that a DMN file reads, each split at its dots.
func paymentPaths(content []byte) (paths [][]string, err error) {
	expressions, err := expressionsOf(content)
	for _, expression := range expressions {
		for _, match := range paymentPath.FindAllStringSubmatch(stringOrComment.ReplaceAllString(expression, " "), -1) {
			paths = append(paths, strings.Split(match[1], "."))
		}
	}
	return paths, err
}

// unknownField returns the warning about a path such as payment.payee.phone, or "" if a hook gets that field.
func unknownField(value any, names []string) string {
	path := strings.Join(names, ".")
	for i := 1; i < len(names); i++ {
		object := strings.Join(names[:i], ".")
		fields, isObject := value.(map[string]any)
		if !isObject {
			return fmt.Sprintf("%s would fail in a hook, because %s is a string", path, object)
		}
		var known bool
		if value, known = fields[names[i]]; !known {
			return fmt.Sprintf("%s would fail in a hook, because %s has only %s", path, object, strings.Join(slices.Sorted(maps.Keys(fields)), ", "))
		}
	}
	return ""
}

// expressionsOf returns the content of the elements text, in which DMN keeps its expressions.
func expressionsOf(content []byte) (expressions []string, err error) {
	content, _, err = xmltext.ToUTF8(content)
	if err != nil {
		return nil, err
	}
	decoder := xml.NewDecoder(bytes.NewReader(content))
	decoder.CharsetReader = func(_ string, converted io.Reader) (io.Reader, error) { return converted, nil }
	for {
		token, err := decoder.Token()
		if err == io.EOF {
			return expressions, nil
		}
		if err != nil {
			return expressions, err
		}
		start, isStart := token.(xml.StartElement)
		switch {
		case isStart && slices.Contains([]string{"annotationEntry", "textAnnotation"}, start.Name.Local): // their text is prose
			err = decoder.Skip()
		case isStart && start.Name.Local == "text":
			expressions = append(expressions, "")
			err = decoder.DecodeElement(&expressions[len(expressions)-1], &start)
		}
		if err != nil {
			return expressions, err
		}
	}
}
