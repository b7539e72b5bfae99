package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

// stallTimeout is how long a call to a store may be without progress. A limit on the whole call would fail large objects on slow links.
const stallTimeout = 30 * time.Second

// Socket buffers, proxies and the page cache accept megabytes at once, and hide the progress of an upload while they drain. An upload
// therefore also gets the time that the buffered bytes need on the slowest supported link.
const (
	maxBufferedBytes  = 8 << 20
	minBytesPerSecond = 10 << 10
)

var errStalled = fmt.Errorf("the store made no progress for %s or more", stallTimeout)

// watchdog cancels the context of one call to a store when that call stalls.
type watchdog struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
}

func startWatchdog(ctx context.Context) *watchdog {
	w := &watchdog{}
	w.ctx, w.cancel = context.WithCancelCause(ctx)
	w.timer = time.AfterFunc(stallTimeout, func() { w.cancel(errStalled) })
	return w
}

// renew notes progress, and returns an error if the call has ended.
func (w *watchdog) renew() error { return w.renewFor(stallTimeout) }

func (w *watchdog) renewFor(timeout time.Duration) error {
	if err := context.Cause(w.ctx); err != nil {
		return err
	}
	w.timer.Reset(timeout)
	return nil
}

// pause lasts until the next renew.
func (w *watchdog) pause() { w.timer.Stop() }

func (w *watchdog) stop() {
	w.cancel(nil)
	w.timer.Stop()
}

// explain replaces the error of a call that has stalled, which callers would otherwise take for their own cancellation.
func (w *watchdog) explain(err error) error {
	if err != nil && errors.Is(context.Cause(w.ctx), errStalled) {
		return errStalled
	}
	return err
}

// watchedUpload counts each read of an upload's content as progress.
type watchedUpload struct {
	content  io.ReadSeeker
	watchdog *watchdog
	offset   int64
}

func (u *watchedUpload) Read(b []byte) (int, error) {
	if err := context.Cause(u.watchdog.ctx); err != nil {
		return 0, err
	}
	n, err := u.content.Read(b)
	u.offset += int64(n)
	drainTime := time.Duration(min(u.offset, maxBufferedBytes)) * time.Second / minBytesPerSecond
	return n, cmp.Or(u.watchdog.renewFor(stallTimeout+drainTime), err)
}

func (u *watchedUpload) Seek(offset int64, whence int) (_ int64, err error) {
	u.offset, err = u.content.Seek(offset, whence)
	return u.offset, err
}

// watchedDownload runs the watchdog only during a read, because the time between reads is the caller's.
type watchedDownload struct {
	body     io.ReadCloser
	watchdog *watchdog
}

func (d watchedDownload) Read(b []byte) (int, error) {
	if err := d.watchdog.renew(); err != nil {
		return 0, err
	}
	defer d.watchdog.pause()
	n, err := d.body.Read(b)
	return n, d.watchdog.explain(err)
}

func (d watchedDownload) Close() error {
	defer d.watchdog.stop()
	return d.body.Close()
}
