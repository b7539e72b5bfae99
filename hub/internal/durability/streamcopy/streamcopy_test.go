package streamcopy

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestACopyHasOnlyTheExportersOwnFiles(t *testing.T) {
	own := []string{"audit-1/00000001.jsonl.zst", "audit-1/00000002.jsonl", "audit-1/manifest.json", "audit-2/00000001.jsonl"}
	files := fstest.MapFS{}
	for _, name := range slices.Concat(own, []string{"audit-1/00000002.jsonl.zst.tmp", "audit-1-1/00000001.jsonl", "clear-1/00000001.jsonl"}) {
		files[name] = &fstest.MapFile{Data: []byte(name)}
	}
	from, to := t.TempDir(), t.TempDir()+"/copy"
	var archive bytes.Buffer
	if err := errors.Join(os.CopyFS(from, files), Pack(&archive, from, "audit"), Unpack(&archive, to)); err != nil {
		t.Fatal(err)
	}
	if got, _ := fs.Glob(os.DirFS(to), "*/*"); !slices.Equal(got, own) {
		t.Errorf("the copy has %q", got)
	}
}
