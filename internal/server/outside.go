package server

import (
	"crypto/rand"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/mask"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// outside hides personal data and secrets in what the node tells about itself: labels of metrics, names and attributes of spans. They
// come from models and callers, who may write anything there. A hidden value has the same pseudonym as long as the process runs.
type outside struct{ *mask.Masker }

func newOutside(c *config.Config) outside {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails (crypto/rand)
	m, err := mask.New(mask.Options{Fields: c.Mask.Fields, Patterns: c.Mask.Patterns, Key: key})
	if err != nil { // the configuration was refused before, with the reason
		m, _ = mask.New(mask.Options{Key: key})
	}
	return outside{m}
}

// span is a span as the collector gets it.
func (o outside) span(s trace.Span) trace.Span {
	attributes := make(map[string]string, len(s.Attributes))
	for name, value := range s.Attributes {
		attributes[name] = o.Value(strings.TrimPrefix(name, "payhub."), value)
	}
	s.Name, s.Attributes = o.Value("", s.Name), attributes
	return s
}

// metrics are the metrics as everybody gets them.
func (o outside) metrics(from prometheus.Gatherer) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := from.Gather()
		for _, f := range families {
			for _, m := range f.GetMetric() {
				m.Label = o.labels(m.GetLabel())
			}
		}
		return families, err
	})
}

// labels leaves the pairs as they are, which belong to the metric, and gives others where something is hidden.
func (o outside) labels(pairs []*dto.LabelPair) []*dto.LabelPair {
	own := false
	for i, pair := range pairs {
		value := o.Value(pair.GetName(), pair.GetValue())
		if value == pair.GetValue() {
			continue
		}
		if !own {
			pairs, own = slices.Clone(pairs), true
		}
		pairs[i] = &dto.LabelPair{Name: pair.Name, Value: &value}
	}
	return pairs
}
