//go:build integration || slow

package node

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/periodic"
)

func TestTheTimeUntilTheDiskIsFull(t *testing.T) {
	const mib = 1 << 20
	var s space
	start := time.Unix(0, 0)
	for i := range 40 { // 10 MiB every ten seconds; the first samples are forgotten
		s.note(start.Add(time.Duration(i)*periodic.DiskSpace.Interval), uint64(1000-10*i)*mib)
		if text := s.estimate(256 * mib).Warning(); i < 10 && text != "" {
			t.Errorf("after %d samples: %s", i+1, text)
		}
	}
	e := s.estimate(256 * mib)
	if e.Free != 610*mib || e.Growth != mib || e.Left != 354*time.Second {
		t.Errorf("%+v", e)
	}
	if text := e.Warning(); !strings.Contains(text, "full in about 6m0s") || strings.Contains(text, "exporter") {
		t.Error(text)
	}
	e.Exporter, e.Held = "kafka", 300*mib
	if text := e.Warning(); !strings.Contains(text, "300 MiB of the log are kept for the exporter kafka") || !strings.Contains(text, "payhub exporter disable kafka") {
		t.Error(text)
	}
	for _, quiet := range []Space{{}, {Free: 1000 * mib, Watermark: 256 * mib}, {Free: 1000 * mib, Watermark: 256 * mib, Growth: 1, Left: 9 * time.Hour}} {
		if text := quiet.Warning(); text != "" {
			t.Errorf("%+v: %s", quiet, text)
		}
	}
	if text := (Space{Free: 300 * mib, Watermark: 256 * mib}).Warning(); !strings.Contains(text, "nearly full: 300 MiB") {
		t.Error(text)
	}
}
