package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/exporter/file"
)

func TestAStreamThatBecameCompactIsVerified(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	r := newRotated(t)
	head := r.lead("audit", export.Position{}, 10)
	var err error
	r.make, err = file.New(file.Settings{Dir: r.files(), FileAge: 5 * time.Second, Compact: true})
	check(err)
	r.delivery = 5
	heads := r.run(head, "pay", 11, 30)
	head = heads[len(heads)-1]
	if got := r.verify(head); got.code != 0 || !strings.Contains(got.out, "complete from 1 to 30") {
		t.Fatalf("%+v", got)
	}

	name := filepath.Join(r.files(), "file-1", "00000004.jsonl.zst")
	packed, err := os.ReadFile(name)
	check(err)
	decoder, err := zstd.NewReader(nil)
	check(err)
	defer decoder.Close()
	encoder, err := zstd.NewWriter(nil)
	check(err)
	text, err := decoder.DecodeAll(packed, nil)
	check(err)
	var bare []byte
	for line := range bytes.Lines(text) {
		if !bytes.Contains(line, []byte(`"hash"`)) {
			bare = line
		}
	}
	if bare == nil {
		t.Fatalf("every line has its hash:\n%s", text)
	}
	with := func(line []byte) []byte { return encoder.EncodeAll(bytes.Replace(text, bare, line, 1), nil) }
	// As in a gzipped file, a further line before a seal looks like the rest of a delivery that was cut off.
	check(os.WriteFile(name, with(bytes.Repeat(bare, 2)), 0o600))
	if got := r.verify(head); !strings.Contains(got.out, "not covered by a seal: 20") {
		t.Errorf("a repeated line: %+v", got)
	}
	for damage, content := range map[string][]byte{
		"a changed line": with(bytes.Replace(bare, []byte("pay"), []byte("rob"), 1)),
		"a removed line": with(nil),
		"a cut file":     packed[:len(packed)/2],
	} {
		check(os.WriteFile(name, content, 0o600))
		if got := r.verify(head); got.code != 1 {
			t.Errorf("%s: %+v", damage, got)
		}
	}
}
