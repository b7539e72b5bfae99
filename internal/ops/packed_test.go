package ops

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/payhub/payhub/internal/payment"
)

func TestTheDictionariesOfStoredRowsNeverChange(t *testing.T) {
	for want, stored := range map[string][]byte{
		"5389c9b601d7af4179074bdcdf0f6c0de417eb967de4a873a97959ee19c8cc0d": dictionary,
		"a9b53a72044a8908aa56b243510656e92dab838f20aab3adaaa9f14784c5c68e": compactDictionary,
	} {
		if got := fmt.Sprintf("%x", sha256.Sum256(stored)); got != want {
			t.Errorf("a dictionary has the checksum %s in place of %s, so existing stores cannot be read", got, want)
		}
	}
}

func TestOnlyPaymentsOfFormat9NeedTheCompactDictionary(t *testing.T) {
	released, err := zstd.NewReader(nil, zstd.WithDecoderDictRaw(dictionaryID, dictionary))
	if err != nil {
		t.Fatal(err)
	}
	defer released.Close()
	for rules, wantsCompact := range map[payment.RulesVersion]bool{payment.FifthRules: false, payment.CurrentRules: true} {
		p, text := &payment.Payment{Terms: payment.Terms{Rules: rules}}, []byte(`{"terms":{}}`)
		block := newBlockCodec().encode([]PaymentEvent{{Snapshot: text, isCompact: isCompact(p)}})
		for _, frame := range [][]byte{packerOf(p).EncodeAll(text, nil), block} {
			if _, err := released.DecodeAll(frame, nil); (err != nil) != wantsCompact {
				t.Errorf("rules %d: the last release's decoder returns %v", rules, err)
			}
			if got, err := unpacker().DecodeAll(frame, nil); err != nil || !bytes.HasSuffix(got, text) {
				t.Errorf("rules %d: got %q, %v", rules, got, err)
			}
		}
	}
}

func TestACorruptPackedRowIsReported(t *testing.T) {
	packed := pack(packer(), dictionary)
	corrupt := packed[:len(packed)-4]
	if p := readFacts([]byte(packedFactsPrefix + corrupt + `"}`)).Payment; p.Unreadable == "" {
		t.Errorf("the payment is %+v", p)
	}
	if err := new(historyText).Scan(packedLines + corrupt + "\n"); err == nil {
		t.Error("the history was read")
	}
}
