package logarchive

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
)

// renameAsReleased turns a node's heads into the single one that the first release with an archive overwrote.
func (l *fakeLog) renameAsReleased(node int32) {
	var own []headName
	for _, name := range l.list(headsFolder) {
		if head, ok := parseHeadName(name); ok && head.node == node {
			own = append(own, head)
		}
	}
	if len(own) == 0 {
		return
	}
	last := slices.MaxFunc(own, headName.compare)
	text, err := get(l.t.Context(), l.store, last.String())
	l.must(err)
	l.must(put(l.t.Context(), l.store, fmt.Sprintf("archive/heads/%d-%d-%d.json", last.partition, last.timeline, node), text))
	l.must(deleteInOrder(l.t.Context(), l.store, own))
}

func (l *fakeLog) expireHeads(node int32, second int64, wantLeft int) {
	l.t.Helper()
	l.must(HeadExpiry{Store: l.store, Node: node}.Run(l.t.Context(), time.Unix(second, 0)))
	if left := l.list(headsFolder); len(left) != wantLeft {
		l.t.Errorf("at second %d, node %d should leave %d heads: %q", second, node, wantLeft, left)
	}
	l.expectWhole(1)
}

func TestHeadsAreWrittenOnceAndDeletedWhenSuperseded(t *testing.T) {
	written := map[string]bool{}
	l := &fakeLog{t: t, store: hookedStore{backup.Folder(t.TempDir()), func(call, name string) error {
		if call == "put" {
			if written[name] {
				t.Errorf("%s is written again", name)
			}
			written[name] = true
		}
		return nil
	}}}
	l.grow(6, "own")
	acknowledged := l.lead(1, l.lead(0, export.Context{}, 1, 3), 4, 6)
	if first, _ := parseHeadName(l.list(headsFolder)[0]); first.writtenAt != 6000 {
		t.Errorf("a listing should begin with the newest heads, and begins with %s", first)
	}
	l.expireHeads(1, 65, 6)
	l.expireHeads(1, 66, 4)
	l.expireHeads(1, 303, 1)

	l.grow(3, "restored")
	acknowledged.Restored = &export.Restored{Backup: 8, Position: l.batches[5].LastPosition(), Time: 6500, Partitions: 1}
	l.lead(1, acknowledged, 7, 9)
	l.expireHeads(1, 86400, 2)
	for _, name := range l.list(headsFolder) {
		if _, err := fmt.Sscanf(path.Base(name), "%020d", new(int64)); err == nil {
			t.Errorf("a released node could take %s for a segment", name)
		}
	}
}

func TestReleasedAndNewNodesWriteOneArchive(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	var acknowledged export.Context
	for turn := range 4 {
		l.grow(2, "own")
		acknowledged = l.lead(int32(turn%2), acknowledged, 2*turn+1, 2*turn+2)
		l.renameAsReleased(0)
		l.expireHeads(1, 86400, min(turn+1, 2))
	}
}

func TestAReaderSurvivesTheDeletionOfAListedHead(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	l.grow(4, "own")
	acknowledged := l.lead(0, export.Context{}, 1, 3)
	reads := 0
	racing := hookedStore{l.store, func(string, string) error {
		if reads++; reads == 1 {
			l.lead(0, acknowledged, 4, 4)
			l.expireHeads(0, 86400, 1)
		}
		return nil
	}}
	if heads, err := ReadHeads(t.Context(), racing, nil); err != nil || heads[1].End.Index != 4 || reads != 2 {
		t.Errorf("after %d reads: %+v, %v", reads, heads, err)
	}
}

func TestAHeadUnderAWrongNameSupersedesNothing(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	l.grow(2, "own")
	l.lead(0, export.Context{}, 1, 2)
	oldest, err := get(t.Context(), l.store, l.list(headsFolder)[0])
	l.must(err)
	l.must(put(t.Context(), l.store, headName{partition: 1, index: 9}.String(), oldest))
	if _, err := ReadHeads(t.Context(), l.store, nil); err == nil || !strings.Contains(err.Error(), "does not match its name") {
		t.Errorf("a reader gets %v", err)
	}
	err = HeadExpiry{Store: l.store}.Run(t.Context(), time.Unix(86400, 0))
	if left := l.list(headsFolder); err == nil || len(left) != 3 {
		t.Errorf("the expiry leaves %q: %v", left, err)
	}
}
