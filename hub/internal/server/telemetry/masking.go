package telemetry

import (
	"crypto/rand"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/mask"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// masker hides personal data and secrets in metric labels and in the names and attributes of spans, which come from models and
// callers. A value keeps its pseudonym for the life of the process.
type masker struct{ *mask.Masker }

func newMasker(c *config.Config) masker {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails (crypto/rand)
	m, err := mask.New(mask.Options{Fields: c.Mask.Fields, Patterns: c.Mask.Patterns, Key: key})
	if err != nil { // validation reports the error
		m, _ = mask.New(mask.Options{Key: key})
	}
	return masker{m}
}

// span masks a span.
func (o masker) span(s trace.Span) trace.Span {
	attributes := make(map[string]string, len(s.Attributes))
	for name, value := range s.Attributes {
		attributes[name] = o.Value(strings.TrimPrefix(name, "payhub."), value)
	}
	s.Name, s.Attributes = o.Value("", s.Name), attributes
	return s
}

// metrics masks the labels of gathered metrics.
func (o masker) metrics(from prometheus.Gatherer) prometheus.Gatherer {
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

// labels copies pairs before it masks one, because they belong to the metric.
func (o masker) labels(pairs []*dto.LabelPair) []*dto.LabelPair {
	copied := false
	for i, pair := range pairs {
		value := o.Value(pair.GetName(), pair.GetValue())
		if value == pair.GetValue() {
			continue
		}
		if !copied {
			pairs, copied = slices.Clone(pairs), true
		}
		pairs[i] = &dto.LabelPair{Name: pair.Name, Value: &value}
	}
	return pairs
}
