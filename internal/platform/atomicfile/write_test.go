package atomicfile

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestWriteReplacesAFile(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "a.json")
	for _, content := range []string{"first", "", strings.Repeat("long", 10_000)} {
		if err := Write(name, []byte(content)); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(name); err != nil || string(got) != content {
			t.Errorf("%d bytes were written, %d are there: %v", len(content), len(got), err)
		}
	}
	if err := os.WriteFile(name+Suffix, []byte("what a crash left behind"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := Write(name, []byte("last")); err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != 1 {
		t.Errorf("the folder has %v: %v", entries, err)
	}
}

func TestWriteSaysWhatWentWrong(t *testing.T) {
	dir := t.TempDir()
	folder := filepath.Join(dir, "folder") // in the place of the file
	if err := os.MkdirAll(filepath.Join(folder, "with", "something"), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{filepath.Join(dir, "none", "a.json"), folder} {
		if err := Write(name, []byte("x")); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if entries, err := os.ReadDir(dir); len(entries) != 1 {
		t.Errorf("something was left: %v %v", entries, err)
	}
}

// fragile is a disk whose steps are numbered: one of them fails, or the power is lost before one. What was not synced is
// then gone, by the least favourable reading: a name that was not synced may have come or gone, a content may be half
// there.
type fragile struct {
	now, safe map[string]string // by name: what a program sees, what is on the disk
	step      int
	fails     int // the step that fails; 0: none
	failed    string
}

var errDisk = errors.New("the disk is ill")

func (d *fragile) next(what string) error {
	d.step++
	if d.step == d.fails {
		d.failed = what
		return errDisk
	}
	return nil
}

type fragileFile struct {
	d    *fragile
	name string
}

func (d *fragile) create(name string) (file, error) {
	if err := d.next("create"); err != nil {
		return nil, err
	}
	d.now[name] = ""
	return fragileFile{d, name}, nil
}

func (f fragileFile) Write(content []byte) (int, error) {
	if err := f.d.next("write"); err != nil {
		f.d.now[f.name] = string(content[:len(content)/2])
		return len(content) / 2, err
	}
	f.d.now[f.name] = string(content)
	return len(content), nil
}

func (f fragileFile) Sync() error {
	if err := f.d.next("sync"); err != nil {
		return err
	}
	f.d.safe["content of "+f.name] = f.d.now[f.name]
	return nil
}

func (f fragileFile) Close() error { return f.d.next("close") }

func (d *fragile) rename(from, to string) error {
	if err := d.next("rename"); err != nil {
		return err
	}
	d.now[to] = d.now[from]
	delete(d.now, from)
	// At any time from now on the name may reach the disk, with as much of the content as was synced.
	d.safe["maybe "+to] = d.safe["content of "+from]
	return nil
}

func (d *fragile) remove(name string) error {
	if _, there := d.now[name]; !there {
		return os.ErrNotExist
	}
	delete(d.now, name)
	return nil
}

func (d *fragile) syncFolder(name string) error {
	if err := d.next("sync of the folder"); err != nil {
		return err
	}
	for _, key := range slices.Collect(maps.Keys(d.safe)) {
		if file, ok := strings.CutPrefix(key, "maybe "); ok && filepath.Dir(file) == name {
			d.safe[file] = d.safe[key]
			delete(d.safe, key)
		}
	}
	return nil
}

// afterPowerLoss are the contents that a file may have then.
func (d *fragile) afterPowerLoss(name string) []string {
	contents := []string{d.safe[name]}
	if other, ok := d.safe["maybe "+name]; ok {
		contents = append(contents, other)
	}
	return contents
}

// TestEveryFaultLeavesTheOldOrTheNewContent lets each step fail in turn, and the power go after it.
func TestEveryFaultLeavesTheOldOrTheNewContent(t *testing.T) {
	const name, before, after = "data/a.json", "old content", "new content"
	for fails := 0; ; fails++ {
		d := &fragile{now: map[string]string{name: before}, safe: map[string]string{name: before}, fails: fails}
		err := replace(d, name, []byte(after))
		if fails > d.step && fails > 0 {
			if fails != 7 {
				t.Errorf("%d steps were looked at, there should be six", fails-1)
			}
			return
		}
		if (err == nil) != (fails == 0) || err != nil && (!errors.Is(err, errDisk) || !strings.Contains(err.Error(), name)) {
			t.Errorf("%s fails: %v", d.failed, err)
		}
		want := before
		if err == nil || d.failed == "sync of the folder" {
			want = after
		}
		if d.now[name] != want || len(d.now) != 1 {
			t.Errorf("%s fails: there is %v", d.failed, d.now)
		}
		for _, content := range d.afterPowerLoss(name) {
			if content != after && (content != before || err == nil) {
				t.Errorf("%s fails, and then the power: %q", d.failed, content)
			}
		}
	}
}
