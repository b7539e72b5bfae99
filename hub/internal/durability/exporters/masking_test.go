package exporters

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/config"
)

func TestAConsumerThatNeedsRealValuesGetsNoPseudonymsByDefault(t *testing.T) {
	const exporter = `PAYHUB_EXPORTERS=[{kind: kafka, brokers: ["127.0.0.1:1"], profile: phee, filter: {include: [usual, job_batch]}%s}]`
	for _, c := range []struct {
		mask, mode string
		isRejected bool
	}{{"", "on", true}, {", mask: true", "on", false}, {", mask: false", "on", false}, {"", "off", false}} {
		loaded, err := config.Load(config.Sources{Environ: []string{fmt.Sprintf(exporter, c.mask), "PAYHUB_MASK_MODE=" + c.mode}})
		if err != nil {
			t.Fatal(err)
		}
		_, ofImporter := catalogOf("kafka", kafka.Sinks).Read(t.Context(), loaded)
		_, ofStore := StoreSource(t.Context(), loaded, func(string) {})
		for _, err := range []error{ofImporter, ofStore} {
			if (err != nil) != c.isRejected || err != nil && !strings.Contains(err.Error(), "Add mask: false") {
				t.Errorf("%+v: %v", c, err)
			}
		}
	}
}
