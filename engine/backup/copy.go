package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

const (
	// partSize bounds the objects of a file: large enough for a store's throughput, small enough that a part
	// that failed costs little.
	partSize = 64 << 20
	// atOnce is how many parts are on their way at the same time.
	atOnce = 4
)

// each does something with all items, some at the same time; the first error ends it.
func each[T any](ctx context.Context, items []T, do func(context.Context, T) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	room := make(chan struct{}, atOnce)
	var group sync.WaitGroup
	for _, item := range items {
		select {
		case room <- struct{}{}:
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			break
		}
		group.Go(func() {
			defer func() { <-room }()
			if err := do(ctx, item); err != nil {
				cancel(err)
			}
		})
	}
	group.Wait()
	return context.Cause(ctx)
}

// piece is a part of a file on its way.
type piece struct {
	file   *File
	number int
	offset int64
}

// Upload copies the files of a folder into the store and writes the partition's manifest, of which it
// fills in the files. now tells the time in ms since the epoch. What a store has of the partition
// already is never replaced.
func Upload(ctx context.Context, s Store, m Manifest, dir string, now func() int64) error {
	m.Chain = 0 // The manifest may be that of another backup.
	_, err := upload(ctx, s, m, dir, now)
	return err
}

func upload(ctx context.Context, s Store, m Manifest, dir string, now func() int64) (uploaded int64, err error) {
	shared, err := sharedParts(ctx, s, &m)
	if err != nil {
		return 0, err
	}
	if err := checkUnwritten(ctx, s, &m); err != nil {
		return 0, err
	}
	size := int64(partSize)
	m.Format, m.Encrypted = format, len(keysOf(s).recipients) > 0
	if m.Encrypted {
		m.Format, size = encryptedFormat, encryptedPartSize
	}
	if m.Chain != 0 {
		m.Format = chainedFormat
	}
	if m.Files, err = filesOf(dir, size); err != nil {
		return 0, err
	}
	var pieces []piece
	for i := range m.Files {
		f := &m.Files[i]
		for number := range f.Parts {
			pieces = append(pieces, piece{f, number, int64(number) * size})
		}
	}
	err = each(ctx, pieces, func(ctx context.Context, p piece) error {
		return p.put(ctx, s, &m, dir, shared)
	})
	if err != nil {
		return 0, err
	}
	for _, p := range pieces {
		part := p.file.Parts[p.number]
		if _, isShared := shared[part.SHA256]; !isShared {
			uploaded += part.Size
		}
	}
	m.Completed = now()
	return uploaded, writeDocument(ctx, s, manifestName(m.ID, m.Partition), m)
}

// checkUnwritten fails if an upload of this partition into this backup has begun.
func checkUnwritten(ctx context.Context, s Store, m *Manifest) error {
	there, err := s.List(ctx, partitionFolder(m.ID, m.Partition))
	if err == nil && len(there) == 0 && m.Chain != 0 {
		there, err = s.List(ctx, uploadFolder(m))
	}
	if err == nil && len(there) > 0 {
		return fmt.Errorf("backup %d already has files of partition %d (%s)", m.ID, m.Partition, there[0])
	}
	return err
}

// filesOf lists the files of a folder with their parts, whose checksums are still missing.
func filesOf(dir string, size int64) (files []File, err error) {
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		f := File{Name: filepath.ToSlash(relative), Size: info.Size()}
		for left := f.Size; left > 0 || len(f.Parts) == 0; left -= size {
			f.Parts = append(f.Parts, Part{Size: min(left, size)})
		}
		files = append(files, f)
		return nil
	})
	slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Name, b.Name) })
	return files, err
}

// put notes a part's checksum, and copies the part into the store unless it is among the shared ones.
func (p piece) put(ctx context.Context, s Store, m *Manifest, dir string, shared map[string]Part) error {
	in, err := os.Open(filepath.Join(dir, filepath.FromSlash(p.file.Name)))
	if err != nil {
		return err
	}
	defer in.Close()
	part := &p.file.Parts[p.number]
	content := io.NewSectionReader(in, p.offset, part.Size)
	sum := sha256.New()
	if n, err := io.Copy(sum, content); err != nil || n != part.Size {
		return errors.Join(err, fmt.Errorf("%s has %d bytes at %d instead of %d", p.file.Name, n, p.offset, part.Size))
	}
	part.SHA256 = hex.EncodeToString(sum.Sum(nil))
	if earlier, isShared := shared[part.SHA256]; isShared {
		part.Object, part.EncryptedSHA256 = earlier.Object, earlier.EncryptedSHA256
		return nil
	}
	if _, err := content.Seek(0, io.SeekStart); err != nil {
		return err
	}
	if m.Chain != 0 {
		part.Object = fmt.Sprintf("%s%s/%06d", uploadFolder(m), p.file.Name, p.number)
	}
	name := m.objectOf(p.file, p.number)
	if !m.Encrypted {
		return s.Put(ctx, name, content, part.Size)
	}
	sealed, err := keysOf(s).encrypt(content)
	if err != nil {
		return err
	}
	sum.Reset()
	if _, err := io.Copy(sum, io.NewSectionReader(sealed, 0, sealed.Size())); err != nil {
		return err
	}
	part.EncryptedSHA256 = hex.EncodeToString(sum.Sum(nil))
	return s.Put(ctx, name, sealed, sealed.Size())
}

// Download copies a partition's files from the store into a folder and verifies all of it. Errors:
// *DamagedError, which names every damaged object, ErrEncrypted, ErrWrongKey, and those of the store and the disk.
func Download(ctx context.Context, s Store, m *Manifest, dir string) error {
	if m.Encrypted && len(keysOf(s).identities) == 0 {
		return ErrEncrypted
	}
	damage := collected{}
	err := each(ctx, m.Files, func(ctx context.Context, f File) error {
		err := download(ctx, s, m, f, dir)
		if isDamage(err) { // the others are looked at too
			damage.add(err)
			return nil
		}
		return err
	})
	if err != nil {
		return err
	}
	return damage.err()
}

// collected is damage found by several goroutines.
type collected struct {
	mu    sync.Mutex
	first *DamagedError
}

func (c *collected) add(err error) {
	d := (*DamagedError)(nil)
	errors.As(err, &d)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.first == nil {
		c.first = d
		return
	}
	c.first.Objects = append(c.first.Objects, d.Objects...)
}

func (c *collected) err() error {
	if c.first == nil {
		return nil
	}
	return c.first
}

// download copies one file, part by part.
func download(ctx context.Context, s Store, m *Manifest, f File, dir string) error {
	local := filepath.FromSlash(f.Name)
	if !filepath.IsLocal(local) {
		return &DamagedError{Objects: []string{manifestName(m.ID, m.Partition)}, Reason: fmt.Sprintf("%q is not a file name", f.Name)}
	}
	path := filepath.Join(dir, local)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	out, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer out.Close()
	for number, part := range f.Parts {
		if err := fetch(ctx, s, m.objectOf(&f, number), part, m.Encrypted, out); err != nil {
			return err
		}
	}
	return out.Close()
}

// fetch copies one part and verifies it.
func fetch(ctx context.Context, s Store, name string, part Part, encrypted bool, out io.Writer) error {
	in, err := s.Get(ctx, name)
	if errors.Is(err, ErrNotFound) {
		return &DamagedError{Objects: []string{name}, Reason: "it is missing"}
	}
	if err != nil {
		return err
	}
	defer in.Close()
	content := io.Reader(in)
	if encrypted {
		if content, err = keysOf(s).decrypt(name, in); err != nil {
			return err
		}
	}
	sum := sha256.New()
	n, err := io.Copy(io.MultiWriter(out, sum), io.LimitReader(content, part.Size+1))
	switch {
	case err != nil:
		return err
	case n != part.Size:
		return &DamagedError{Objects: []string{name}, Reason: fmt.Sprintf("it does not have %d bytes", part.Size)}
	case hex.EncodeToString(sum.Sum(nil)) != part.SHA256:
		return &DamagedError{Objects: []string{name}, Reason: "its content does not match its checksum"}
	}
	return nil
}

// isManifest tells whether an object makes a partition complete.
func isManifest(name string) bool {
	return strings.HasSuffix(name, "/manifest.json") && strings.Count(name, "/") == 2
}
