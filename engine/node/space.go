package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/periodic"
)

// Space is the room that is left on the node's disk, and what takes it.
type Space struct {
	// Free are the bytes that are left, Watermark those below which new work is refused.
	Free, Watermark uint64
	// Growth is by how many bytes a second the room shrinks, over the last minutes; 0 while it does not.
	Growth float64
	// Left is the time until the watermark at this rate; 0: it does not come nearer.
	Left time.Duration
	// Exporter is the one that the most of the log on this disk is kept for, Held how many bytes that is, and Required says that
	// it is not given up.
	Exporter string
	Held     int64
	Required bool
	// GivenUp are the exporters that were given up for room on a disk, and that nobody has enabled since.
	GivenUp []string
}

// Warning says what is the matter with the room on the disk, and what to do; "" while nothing is.
func (s Space) Warning() string {
	switch {
	case s.Free == 0 || s.Left == 0 && s.Free > nearlyFull*s.Watermark || s.Left > spaceSoon:
		return ""
	case s.Left > 0 && s.Free > s.Watermark:
		return fmt.Sprintf("the disk is full in about %s at this rate: %d MiB are free, and new work is rejected below %d MiB%s",
			s.Left.Round(time.Minute), s.Free>>20, s.Watermark>>20, s.held())
	}
	return fmt.Sprintf("the disk is nearly full: %d MiB are free, and new work is rejected below %d MiB%s", s.Free>>20, s.Watermark>>20, s.held())
}

// held names the exporter that holds the log back, if that is much.
func (s Space) held() string {
	if s.Held < spaceMuch {
		return ""
	}
	otherwise := fmt.Sprintf("payhub does it below %d MiB", nearlyFull*s.Watermark>>20)
	if s.Required {
		otherwise = "it is required, so payhub does not drop it"
	}
	return fmt.Sprintf("; %d MiB of the log are kept for the exporter %s: repair its target, or discard its backlog with payhub exporter disable %s (%s)",
		s.Held>>20, s.Exporter, s.Exporter, otherwise)
}

const (
	// spaceSamples is how many runs of [periodic.DiskSpace] the rate is taken over.
	spaceSamples = 30
	// spaceSoon is the time until the watermark from which on somebody should know.
	spaceSoon = 2 * time.Hour
	// nearlyFull is how many times the watermark is free when the disk counts as nearly full.
	nearlyFull = 2
	// spaceMuch is how much of the log an exporter may hold back without being named.
	spaceMuch = 64 << 20
)

// space watches the room on the disk.
type space struct {
	mu      sync.Mutex
	samples []spaceSample // the newest ones, oldest first
}

type spaceSample struct {
	at   time.Time
	free uint64
}

// note takes a sample.
func (s *space) note(now time.Time, free uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.samples) == spaceSamples {
		s.samples = append(s.samples[:0], s.samples[1:]...)
	}
	s.samples = append(s.samples, spaceSample{now, free})
}

// estimate says how the room develops.
func (s *space) estimate(watermark uint64) (e Space) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e.Watermark = watermark
	if len(s.samples) == 0 {
		return e
	}
	first, last := s.samples[0], s.samples[len(s.samples)-1]
	e.Free = last.free
	took := last.at.Sub(first.at).Seconds()
	if len(s.samples) < spaceSamples/2 || took <= 0 || first.free <= last.free { // A start allocates files, which is no trend.
		return e
	}
	e.Growth = float64(first.free-last.free) / took
	if e.Free > watermark {
		// A year is as good as never, and a duration ends at 292 years.
		e.Left = time.Duration(min(float64(e.Free-watermark)/e.Growth, 365*24*3600) * float64(time.Second))
	}
	return e
}

// Space is the room that is left on the disk, with the exporter that the most of the log is kept for.
func (n *Node) Space() Space {
	s := n.space.estimate(n.config.MinFree)
	s.GivenUp = n.givenUp()
	kept := n.logKept()
	for _, e := range n.exporters {
		if kept[e.ID] > s.Held {
			s.Exporter, s.Held, s.Required = e.ID, kept[e.ID], e.Required
		}
	}
	return s
}

// logKept is how many bytes of the log on this disk are kept for each exporter, also where another node leads.
func (n *Node) logKept() map[string]int64 {
	kept := map[string]int64{}
	for _, h := range n.Hosted() {
		for _, e := range n.exporters {
			kept[e.ID] += h.Replica.KeptFor(e.ID)
		}
	}
	return kept
}

// watchSpace looks at the room on the disk until the node ends, says so while it is getting scarce, and makes room at last.
func (n *Node) watchSpace() {
	defer n.tasks.Done()
	var said time.Time
	var last Space
	n.jobs().Run(n.ctx, periodic.DiskSpace, func(ctx context.Context, now time.Time) error {
		free, err := n.log.Free()
		if err == nil {
			n.space.note(now, free)
		}
		s := n.Space()
		n.keepRoom(ctx, s, last)
		last = s
		if text := s.Warning(); text != "" && now.Sub(said) >= time.Minute {
			said = now
			n.config.Logger.Warn(text)
		}
		return err
	})
}
