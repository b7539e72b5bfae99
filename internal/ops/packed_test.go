package ops

import (
	"crypto/sha256"
	"fmt"
	"testing"
)

func TestTheDictionaryOfStoredRowsNeverChanges(t *testing.T) {
	if got := fmt.Sprintf("%x", sha256.Sum256(dictionary)); got != "5389c9b601d7af4179074bdcdf0f6c0de417eb967de4a873a97959ee19c8cc0d" {
		t.Errorf("packed.dict has the checksum %s, so existing stores cannot be read", got)
	}
}

func TestACorruptPackedRowIsReported(t *testing.T) {
	packed := pack(dictionary)
	corrupt := packed[:len(packed)-4]
	if p := readFacts([]byte(packedFactsPrefix + corrupt + `"}`)).Payment; p.Unreadable == "" {
		t.Errorf("the payment is %+v", p)
	}
	if err := new(historyText).Scan(packedLines + corrupt + "\n"); err == nil {
		t.Error("the history was read")
	}
}
