// Package modelcache remembers parsed BPMN resources by their content. Every partition of a node parses the same resources, and does so
// again when it takes over as leader, or when an unchanged flow is deployed once more. It decides nothing else meanwhile.
//
// The pure core shares no state, so a node gives it these functions.
package modelcache

import (
	"strings"

	lru "github.com/hashicorp/golang-lru"

	"github.com/payhub/payhub/engine/bpmn"
)

// The bounds of one cache. The built-in flows take 50 entries.
const (
	maxResources     = 128
	maxResourceBytes = 128 << 10
)

// Parser is bpmn.Read and bpmn.Load, each behind a cache of the process.
var Parser = bpmn.Parser{Read: cached(bpmn.Read), Load: cached(bpmn.Load)}

type parseFunc = func(name string, resource []byte) (*bpmn.Resource, error)

// source is all that a parsed model depends on.
type source struct{ name, content string }

func cached(parse parseFunc) parseFunc {
	models, _ := lru.New(maxResources) // It fails only for a size below 1.
	return func(name string, resource []byte) (*bpmn.Resource, error) {
		if len(resource) > maxResourceBytes {
			return parse(name, resource)
		}
		key := source{strings.Clone(name), string(resource)} // The name may point into a log entry, whose buffer is used again.
		if model, found := models.Get(key); found {
			return model.(*bpmn.Resource), nil
		}
		model, err := parse(key.name, resource)
		if err == nil {
			models.Add(key, model)
		}
		return model, err
	}
}
