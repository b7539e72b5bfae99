package telemetry

import (
	"bytes"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
)

func TestLogsMaskPersonalData(t *testing.T) {
	var out bytes.Buffer
	newLog(&out, &config.Config{Log: config.Log{Level: "info", Format: "json"}}).Info("paid by 27710101999", "payer", "27710101999", "processInstanceKey", "2251799813685249")
	if strings.Contains(out.String(), "27710101999") || !strings.Contains(out.String(), "2251799813685249") {
		t.Errorf("the log line is %s", out.String())
	}
}
