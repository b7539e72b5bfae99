package raftlog

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/payhub/payhub/engine/internal/storage"
)

// preparer makes the next segment ahead of time, so that a commit never waits for a file to be
// filled. Files that the log no longer needs are used again: nothing has to be written then.
type preparer struct {
	files Files
	dir   string
	size  int64

	mu    sync.Mutex
	spare []string // names of files to use again

	due    atomic.Int64 // up to which step the segment in the making is to be filled by now, or everyStep
	raised signal

	want  chan uint64
	ready chan prepared
	done  chan struct{}
}

type prepared struct {
	seg *segment
	err error
}

// maxSpare bounds the files kept for reuse: as many as one snapshot frees, or each of the others would be filled with zeros again.
const maxSpare = 4

const (
	// fillStep is how many bytes of zeros go to the disk in one piece while commits use it too. A commit queues behind them: for about
	// a millisecond, where a whole segment holds it up for 200, and on all replicas at the same moment.
	fillStep = 256 << 10
	// everyStep is the step that is due when somebody waits for the segment.
	everyStep = math.MaxInt64
	// abandoned is due when the log closes. The next start treats the partly filled file as it does after a crash.
	abandoned = everyStep - 1
	// firstSegmentBytes keeps a node's first start short. Each following segment doubles, up to the configured size.
	firstSegmentBytes = 4 << 20
)

func (p *preparer) sizeOf(id uint64) int64 { return min(p.size, firstSegmentBytes<<min(id-1, 16)) }

func newPreparer(files Files, dir string, size int64) *preparer {
	p := &preparer{
		files: files, dir: dir, size: size,
		want: make(chan uint64, 1), ready: make(chan prepared, 1), done: make(chan struct{}),
	}
	p.due.Store(everyStep)
	go func() {
		defer close(p.done)
		for id := range p.want {
			seg, err := p.make(id)
			p.ready <- prepared{seg, err}
		}
	}()
	return p
}

// order has a segment made in the background.
func (p *preparer) order(id uint64) {
	p.due.Store(0)
	p.want <- id
}

// keepAhead takes note of how many bytes of the current segment are used: the next one is ready when half of it is.
func (p *preparer) keepAhead(current *segment, used int64) {
	p.raise(2 * used * p.sizeOf(current.id+1) / p.sizeOf(current.id) / fillStep)
}

func (p *preparer) raise(step int64) {
	if step > p.due.Load() {
		p.due.Store(step)
		p.raised.notify()
	}
}

// pace sends what is filled to the disk and waits until a step is due, unless somebody waits for the whole.
func (p *preparer) pace(f File, step int64) error {
	if p.due.Load() == everyStep {
		return nil
	}
	if err := f.Sync(); err != nil {
		return err
	}
	for raised := p.raised.wait(); p.due.Load() < step; raised = p.raised.wait() {
		<-raised
	}
	if p.due.Load() == abandoned {
		return storage.ErrClosed
	}
	return nil
}

// take waits for the segment that was ordered.
func (p *preparer) take() (*segment, error) {
	p.raise(everyStep)
	made := <-p.ready
	return made.seg, made.err
}

// make makes an empty segment that is durable with its whole length.
func (p *preparer) make(id uint64) (*segment, error) {
	name := filepath.Join(p.dir, segmentName(id))
	if old := p.takeSpare(); old != "" {
		if err := p.files.Rename(old, name); err != nil {
			return nil, err
		}
	}
	f, err := p.files.Open(name)
	if err != nil {
		return nil, err
	}
	if err := p.fill(f, p.sizeOf(id)); err != nil {
		f.Close()
		return nil, fmt.Errorf("prepare the log file %s: %w", name, err)
	}
	return &segment{id: id, name: name, size: p.sizeOf(id), file: f, newest: map[uint16]uint64{}}, nil
}

// fill gives a file its length with real blocks: appending to a file that grows costs an fsync
// almost twice as much.
func (p *preparer) fill(f File, size int64) error {
	have, err := f.Size()
	if err != nil {
		return err
	}
	zero := make([]byte, fillStep)
	for at := have; at < size; at += fillStep {
		if _, err := f.WriteAt(zero[:min(fillStep, size-at)], at); err != nil {
			return err
		}
		if next := at + fillStep; next < size {
			if err := p.pace(f, next/fillStep); err != nil {
				return err
			}
		}
	}
	if have > size {
		if err := f.Truncate(size); err != nil {
			return err
		}
	}
	if err := f.Sync(); err != nil {
		return err
	}
	return p.files.SyncDir(p.dir)
}

func (p *preparer) takeSpare() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.spare) == 0 {
		return ""
	}
	name := p.spare[len(p.spare)-1]
	p.spare = p.spare[:len(p.spare)-1]
	return name
}

// recycle takes a closed segment's file for reuse, or removes it.
func (p *preparer) recycle(name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.spare) >= maxSpare {
		return p.files.Remove(name)
	}
	to := strings.TrimSuffix(name, ".log") + ".spare"
	if err := p.files.Rename(name, to); err != nil {
		return err
	}
	if !slices.Contains(p.spare, to) { // a number that was made again after a start may still lie here; it was replaced
		p.spare = append(p.spare, to)
	}
	return nil
}

func (p *preparer) close() {
	p.raise(abandoned)
	close(p.want)
	<-p.done
	select {
	case r := <-p.ready:
		if r.seg != nil {
			r.seg.close()
		}
	default:
	}
}
