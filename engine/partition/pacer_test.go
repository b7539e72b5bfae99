package partition

import "testing"

func TestDeferredCommandsYieldToCallersUnlessSendsWaitBehindThem(t *testing.T) {
	const active, drain = int64(activeTime), int64(drainTime)
	var p pacer
	for _, step := range []struct {
		at                     int64
		callers, sends, yields bool
	}{
		{at: 0},
		{at: 1, callers: true, yields: true},
		{at: active, yields: true},
		{at: active + 1},
		{at: drain, callers: true, sends: true},
		{at: 2*drain - 1, callers: true},
		{at: 2 * drain, yields: true},
	} {
		if p.observe(step.at, step.callers, step.sends); p.yields(step.at) != step.yields {
			t.Errorf("%+v: got the opposite", step)
		}
	}
}
