package process

import (
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
	"github.com/payhub/payhub/engine/step"
)

// commandedJob returns the job that a worker's command is for, or nil. The command's Type, if it has one, lists the job types that
// the worker may touch, one a line. A trailing * makes a prefix.
func commandedJob(s *step.Step, command *record.Record) *state.Job {
	job, allowed := s.View.Job(command.Key), command.Value.(*record.Job).Type
	if job == nil || allowed == "" {
		return job
	}
	for pattern := range strings.SplitSeq(allowed, "\n") {
		if prefix, wildcard := strings.CutSuffix(pattern, "*"); pattern == job.Type || wildcard && strings.HasPrefix(job.Type, prefix) {
			return job
		}
	}
	return nil
}
