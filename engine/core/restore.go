package core

import "github.com/payhub/payhub/engine/internal/step"

// RestoredElsewhere is the [Input.RestoredFrom] of a partition that has come to a restored node later.
const RestoredElsewhere = -1

func noteRestore(s *step.Step, in *Input) {
	switch in.RestoredFrom {
	case 0:
		step.NoteRestore(s, in.RestoredAt)
	case RestoredElsewhere:
		step.LearnOfRestore(s, in.RestoredAt)
	default:
		step.NoteOwnRestore(s, in.RestoredAt, in.RestoredFrom)
	}
}
