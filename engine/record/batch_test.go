package record

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
)

func TestACompressedBatchReadsLikeThePlainOne(t *testing.T) {
	b := Batch{Now: 1, FirstPosition: 1, Rows: []Row{{RowInsert, []byte("k"), bytes.Repeat([]byte("value"), 200)}}}
	plain := b.Append(nil)
	compressed := AppendCompressed(plain, plain)[len(plain):]
	if len(compressed) >= len(plain)/2 {
		t.Errorf("%d bytes are compressed to %d", len(plain), len(compressed))
	}
	want, _ := DecodeBatch(plain)
	if got, err := DecodeBatch(compressed); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	if rows, err := DecodeRows(compressed); err != nil || !reflect.DeepEqual(rows, b.AppliedRows()) {
		t.Errorf("got the rows %+v, %v", rows, err)
	}
	for i := 1; i < len(compressed); i++ {
		damaged := bytes.Clone(compressed)
		damaged[i] ^= 1
		if _, err := DecodeBatch(damaged); !errors.Is(err, ErrBatchDamaged) {
			t.Errorf("byte %d is changed: %v", i, err)
		}
	}
}
