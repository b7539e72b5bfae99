// Package words has the console's English texts, so that the operations API and the command line use the same sentences.
//
// `make console` writes english.json from hub/internal/operators/console/web/src/texts. Change a text there.
package words

import (
	_ "embed" // for the texts
	"encoding/json"
	"regexp"
	"sync"
)

//go:embed english.json
var english []byte

var texts = sync.OnceValue(func() (byKey map[string]string) {
	if err := json.Unmarshal(english, &byKey); err != nil {
		panic("english.json is invalid: " + err.Error())
	}
	return byKey
})

var placeholder = regexp.MustCompile(`\{\w+\}`)

// Text returns the text of a key, or "".
func Text(key string) string { return texts()[key] }

// Named returns the text for a value of the API, such as the noun for an operation. A value without a text is returned as it is.
func Named(prefix, value string) string {
	if text, exists := texts()[prefix+"."+value]; exists {
		return text
	}
	return value
}

// FirstComplete returns the first of some texts that has a value for each of its placeholders, or "" if none has.
func FirstComplete(keys []string, values map[string]string) string {
	for _, key := range keys {
		isComplete := texts()[key] != ""
		filled := placeholder.ReplaceAllStringFunc(texts()[key], func(name string) string {
			value := values[name[1:len(name)-1]]
			isComplete = isComplete && value != ""
			return value
		})
		if isComplete {
			return filled
		}
	}
	return ""
}
