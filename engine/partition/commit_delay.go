package partition

import (
	"time"

	"github.com/payhub/payhub/internal/platform/gather"
)

// SetCommitDelay bounds the pause after a commit, in which the commands of concurrent callers gather for the next one. A commit costs
// much more than a command in it. Callers that come one by one never wait, and by default nobody does.
func (p *Partition) SetCommitDelay(longest time.Duration) { p.commitDelay.Store(int64(longest)) }

// delayNextCommit follows a commit of some commands. The queue takes further ones meanwhile, without waking anybody.
func (p *Partition) delayNextCommit(commits *gather.Pacer, commands int, took time.Duration) {
	commits.Longest = time.Duration(p.commitDelay.Load())
	time.Sleep(commits.Pause(commands, took))
}
