package telemetry

import "github.com/prometheus/client_golang/prometheus"

// collector reads a list of metrics at each scrape.
type collector struct {
	descriptions []*prometheus.Desc
	kinds        []prometheus.ValueType
	read         func() []sample
}

// sample has one number per metric, for one value of the label.
type sample struct {
	label   string
	numbers []float64
}

// metric describes one number of a sample.
type metric struct {
	name, help string
	kind       prometheus.ValueType
}

// newCollector returns a collector with one variable label, or none if label is empty.
func newCollector(label string, constant prometheus.Labels, list []metric, read func() []sample) *collector {
	f := &collector{read: read}
	var labels []string
	if label != "" {
		labels = []string{label}
	}
	for _, one := range list {
		f.descriptions = append(f.descriptions, prometheus.NewDesc(one.name, one.help, labels, constant))
		f.kinds = append(f.kinds, one.kind)
	}
	return f
}

// Describe implements prometheus.Collector.
func (f *collector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range f.descriptions {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (f *collector) Collect(out chan<- prometheus.Metric) {
	for _, r := range f.read() {
		var labels []string
		if r.label != "" {
			labels = []string{r.label}
		}
		for i, value := range r.numbers {
			out <- prometheus.MustNewConstMetric(f.descriptions[i], f.kinds[i], value, labels...)
		}
	}
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
