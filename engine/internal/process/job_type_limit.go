package process

import (
	"strings"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// commandedJob returns the job that a worker's command is for, or nil.
func commandedJob(s *step.Step, command *record.Record) *state.Job {
	job := s.View.Job(command.Key)
	if job == nil || !MayTouch(command.Value.(*record.Job).Type, job.Type) {
		return nil
	}
	return job
}

// MayTouch reports whether the worker that sent a command may touch jobs of a type. patterns is the command's Type: empty, or one pattern
// a line. The first one that matches decides. A trailing * makes a prefix, and a leading ! denies.
func MayTouch(patterns, jobType string) bool {
	if patterns == "" {
		return true
	}
	for line := range strings.SplitSeq(patterns, "\n") {
		pattern, denies := strings.CutPrefix(line, "!")
		prefix, wildcard := strings.CutSuffix(pattern, "*")
		if pattern == jobType || wildcard && strings.HasPrefix(jobType, prefix) {
			return !denies
		}
	}
	return false
}
