package raftlog

import (
	"path/filepath"
	"testing"
	"testing/synctest"
)

const pacedSegment = 16 * fillStep

func openPaced(t *testing.T, d Files) *Log {
	t.Helper()
	l, err := openLog(d, "log", pacedSegment, func(error) {})
	must(t, err)
	t.Cleanup(func() { must(t, l.close()) })
	return l
}

// stepsOnDisk is how much of a segment is durable once the preparer rests.
func stepsOnDisk(d *faultDisk, id uint64) int {
	synctest.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.names[filepath.Join("log", segmentName(id))].durable) / fillStep
}

func TestTheNextSegmentIsFilledTwiceAsFastAsTheLogGrows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newFaultDisk()
		l := openPaced(t, d)
		for written, want := range []int{1, 3, 5, 7, 9, 11, 13, 15, 16} {
			if got := stepsOnDisk(d, 2); got != want {
				t.Fatalf("after %d steps of log, %d of the next segment are on disk, want %d", written, got, want)
			}
			next := uint64(written + 1)
			fillLog(t, l.Partition(1), next, next, fillStep)
		}
	})
}

func TestASegmentThatIsNeededEarlyIsFinishedWithOneSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newFaultDisk()
		l := openPaced(t, d)
		fillLog(t, l.Partition(1), 1, 1, 100)
		synctest.Wait()
		before := d.syncs
		seg, err := l.prep.take()
		must(t, err)
		if steps := stepsOnDisk(d, seg.id); steps != 16 || d.syncs != before+1 {
			t.Errorf("%d steps after %d syncs, want 16 after 1", steps, d.syncs-before)
		}
	})
}

func TestTheLogGoesOnAfterACrashWithTheNextSegmentHalfFilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newFaultDisk()
		fillLog(t, openPaced(t, d).Partition(1), 1, 3, fillStep)
		synctest.Wait()
		d = d.crash(func() bool { return true })
		fillLog(t, openPaced(t, d).Partition(1), 4, 20, fillStep)
		if steps := stepsOnDisk(d, 2); steps != 16 {
			t.Errorf("the second segment has %d steps, want 16", steps)
		}
		if b := bounds(t, openPaced(t, d.crash(func() bool { return false })).Partition(1)); b[0] != 1 || b[1] != 20 {
			t.Errorf("the log holds entries %v, want 1 to 20", b)
		}
	})
}

func TestANewLogWritesLittleAndItsSegmentsGrowToFullSize(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const first = firstSegmentBytes / fillStep
		d := newFaultDisk()
		l, err := openLog(d, "log", 2*firstSegmentBytes, func(error) {})
		must(t, err)
		must(t, l.close())
		if one, two := stepsOnDisk(d, 1), stepsOnDisk(d, 2); one != first || two != 1 {
			t.Errorf("opening and closing wrote %d and %d steps, want %d and 1", one, two, first)
		}

		l, err = openLog(d, "log", 2*firstSegmentBytes, func(error) {})
		must(t, err)
		defer l.close()
		fillLog(t, l.Partition(1), 1, first/2, fillStep)
		if steps := stepsOnDisk(d, 2); steps != 2*first {
			t.Errorf("with the first segment half used, the second has %d steps, want %d", steps, 2*first)
		}
		fillLog(t, l.Partition(1), first/2+1, 5*first/2, fillStep)
		if steps := stepsOnDisk(d, 3); steps != 2*first {
			t.Errorf("the third segment has %d steps, want %d", steps, 2*first)
		}
	})
}
