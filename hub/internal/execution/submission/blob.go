package submission

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
)

// A blob is compressed, and cut into parts that fit a journal entry. A register has as many as fit the response to a lookup.
const (
	partSize         = 45 << 10
	partsPerRegister = 32
	entryPart        = "part "
)

type part struct {
	Of int `json:"of"`
	// Data has personal data. Exporters mask a field of this name.
	Data []byte `json:"customData"`
}

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:16])
}

// putBlob stores content in the log, under its digest.
func (q *Queue) putBlob(ctx context.Context, content []byte) (id string, err error) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(content); errors.Join(err, w.Close()) != nil {
		return "", errors.New("the content cannot be compressed")
	}
	id = digest(content)
	parts := slices.Collect(slices.Chunk(packed.Bytes(), partSize))
	for i, data := range parts {
		entry := sdk.Append{Name: fmt.Sprint(entryPart, i), Variables: part{Of: len(parts), Data: data}, Unique: true}
		target := q.register(apiBlob, fmt.Sprint(id, "/", i/partsPerRegister))
		if err := persist(ctx, func() error { return target.Append(ctx, entry) }); err != nil {
			return "", err
		}
	}
	return id, nil
}

func (q *Queue) getBlob(ctx context.Context, id string) ([]byte, error) {
	var packed bytes.Buffer
	for read, count := 0, 1; read < count; {
		entries, err := q.register(apiBlob, fmt.Sprint(id, "/", read/partsPerRegister)).Read(ctx)
		if err != nil {
			return nil, err
		}
		before := read
		for _, e := range entries {
			var p part
			if strings.HasPrefix(e.Name, entryPart) && json.Unmarshal(e.Variables, &p) == nil {
				packed.Write(p.Data)
				read, count = read+1, p.Of
			}
		}
		if read < count && read-before < partsPerRegister {
			return nil, ErrNotFound
		}
	}
	r, err := gzip.NewReader(&packed)
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(r)
	if err == nil && digest(content) != id {
		err = fmt.Errorf("the stored content %s is damaged", id)
	}
	return content, err
}
