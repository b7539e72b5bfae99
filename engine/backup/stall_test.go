package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/s3"
	"google.golang.org/grpc/test/bufconn"
)

// bucketOf returns a store whose server is a handler on a network in memory.
func bucketOf(t *testing.T, handler http.HandlerFunc) Store {
	listener, server := bufconn.Listen(4096), &http.Server{Handler: handler}
	go server.Serve(listener)
	t.Cleanup(func() {
		server.Close()
		time.Sleep(time.Second) // The server lingers on a connection with an unread request.
	})
	store, err := Open("s3://bucket?region=eu-west-1&endpoint=http://127.0.0.1", func(name string) string {
		return map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret"}[name]
	})
	if err != nil {
		t.Fatal(err)
	}
	dial := func(context.Context, string, string) (net.Conn, error) { return listener.Dial() }
	bucket := store.(*s3Store)
	options := bucket.client.Options()
	options.HTTPClient = &http.Client{Transport: &http.Transport{DialContext: dial}}
	bucket.client = s3.New(options)
	return bucket
}

func readObject(ctx context.Context, s Store, name string) ([]byte, error) {
	in, err := s.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	time.Sleep(2 * stallTimeout) // A slow caller is no stall.
	return io.ReadAll(in)
}

func errorOf[T any](_ T, err error) error { return err }

func TestABucketAbandonsEachCallThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		s := bucketOf(t, func(w http.ResponseWriter, r *http.Request) {
			switch path.Base(r.URL.Path) {
			case "served":
				return
			case "half":
				fmt.Fprint(w, "the first half")
				w.(http.Flusher).Flush()
			}
			<-ctx.Done()
		})
		for call, err := range map[string]error{
			"an upload without a response": s.Put(ctx, "a", strings.NewReader("a"), 1),
			"an upload that is not read":   s.Put(ctx, "a", bytes.NewReader(make([]byte, 1<<20)), 1<<20),
			"a download":                   errorOf(readObject(ctx, s, "a")),
			"half a download":              errorOf(readObject(ctx, s, "half")),
			"a list":                       errorOf(s.List(ctx, "")),
			"a list of folders":            errorOf(s.Folders(ctx)),
			"a deletion":                   s.Delete(ctx, "a"),
		} {
			if !errors.Is(err, errStalled) || errors.Is(err, context.Canceled) {
				t.Errorf("%s: %v", call, err)
			}
		}
		if err := s.Put(ctx, "served", strings.NewReader("a"), 1); err != nil {
			t.Errorf("the next upload: %v", err)
		}
	})
}

// delayed waits before each read of at most 32 KiB.
type delayed struct {
	io.Reader
	io.Seeker
	wait func()
}

func (d delayed) Read(b []byte) (int, error) {
	d.wait()
	return d.Reader.Read(b[:min(len(b), 32<<10)])
}

func slowly(in io.Reader) delayed {
	return delayed{Reader: in, wait: func() { time.Sleep(time.Second) }}
}

func TestASlowTransferIsNotAbandoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		content := bytes.Repeat([]byte("abc"), progressStep/2)
		size := int64(len(content))
		var stored bytes.Buffer
		bucket := bucketOf(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPut {
				io.Copy(&stored, slowly(r.Body))
			} else {
				io.Copy(w, slowly(&stored))
			}
		})
		for s, in := range map[Store]io.ReadSeeker{bucket: bytes.NewReader(content), Folder(t.TempDir()): slowly(bytes.NewReader(content))} {
			if err := s.Put(t.Context(), "a", in, size); err != nil {
				t.Fatalf("%s: %v", s, err)
			}
			if got, err := readObject(t.Context(), s, "a"); err != nil || !bytes.Equal(got, content) {
				t.Errorf("%s: %d of %d bytes, %v", s, len(got), size, err)
			}
		}
	})
}

func TestAnUploadBehindLargeBuffersIsNotAbandoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const buffer, bytesPerSecond = 4 << 20, 50_000
		var received int64
		bucket := bucketOf(t, func(_ http.ResponseWriter, r *http.Request) {
			for n := int64(buffer); n == buffer; received += n {
				n, _ = io.CopyN(io.Discard, r.Body, buffer)
				time.Sleep(time.Duration(n) * time.Second / bytesPerSecond)
			}
		})
		err := bucket.Put(t.Context(), "a", bytes.NewReader(make([]byte, encryptedPartSize)), encryptedPartSize)
		synctest.Wait()
		if err != nil || received != encryptedPartSize {
			t.Errorf("%d bytes have arrived: %v", received, err)
		}
	})
}

// A file call that really hangs would stop the fake clock, so the content hangs in its place.
func TestAFolderAbandonsHungCallsInBoundedNumbers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, f, repaired := t.Context(), Folder(t.TempDir()), make(chan struct{})
		hung := func() delayed { return delayed{Reader: strings.NewReader("a"), wait: func() { <-repaired }} }
		for range maxAbandoned - 1 {
			if err := f.Put(ctx, "hung", hung(), 1); !errors.Is(err, errStalled) {
				t.Fatalf("a hung write: %v", err)
			}
		}
		if err := f.Put(ctx, "a", strings.NewReader("a"), 1); err != nil {
			t.Errorf("a write beside the hung ones: %v", err)
		}
		if _, err := io.ReadAll(&folderReader{ctx: ctx, folder: f, file: io.NopCloser(hung())}); !errors.Is(err, errStalled) {
			t.Errorf("a hung read: %v", err)
		}
		for i, err := range []error{
			f.Put(ctx, "b", hung(), 1), errorOf(f.Get(ctx, "a")), errorOf(f.List(ctx, "")), errorOf(f.Folders(ctx)), f.Delete(ctx, "a"),
		} {
			if err == nil || !strings.Contains(err.Error(), "64 file calls") {
				t.Errorf("call %d beyond the bound: %v", i, err)
			}
		}
		close(repaired)
		synctest.Wait()
		if names, err := f.List(ctx, ""); err != nil || !slices.Equal(names, []string{"a"}) {
			t.Errorf("after the repair, the store has %q: %v", names, err)
		}
	})
}
