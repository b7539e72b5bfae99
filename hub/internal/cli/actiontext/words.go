package actiontext

import (
	_ "embed" // the console's texts
	"encoding/json"
	"regexp"
	"sync"
)

// wordsJSON is a copy of the console's English texts for actions, under the console's keys.
//
//go:embed words.json
var wordsJSON []byte

var words = sync.OnceValue(func() (all map[string]string) {
	if err := json.Unmarshal(wordsJSON, &all); err != nil {
		panic(err)
	}
	return all
})

var placeholder = regexp.MustCompile(`\{\w+\}`)

// firstComplete returns the first of some texts for whose placeholders there are values, or "".
func firstComplete(keys []string, values map[string]string) string {
	for _, key := range keys {
		isComplete := words()[key] != ""
		text := placeholder.ReplaceAllStringFunc(words()[key], func(name string) string {
			isComplete = isComplete && values[name] != ""
			return values[name]
		})
		if isComplete {
			return text
		}
	}
	return ""
}
