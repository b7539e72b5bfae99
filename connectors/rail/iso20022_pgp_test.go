package rail_test

import (
	"bytes"
	"compress/zlib"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
)

func withPGP(t *testing.T, keys iso20022.PGP) fileRail {
	return openBank(t, iso20022.Options{Now: time.Now}, func(s *iso20022.Settings) { s.PGP = keys })
}

func TestASmallPGPMessageCannotFillTheMemory(t *testing.T) {
	const tagSignature, tagCompressed, tagLiteral, algorithmZLIB = 2, 8, 11, 2
	pack := func(tag uint8, contents []byte) []byte {
		var packed bytes.Buffer
		_ = (&packet.OpaquePacket{Tag: tag, Contents: contents}).Serialize(&packed) // A buffer takes every write.
		return packed.Bytes()
	}
	compress := func(packets []byte) []byte {
		compressed := bytes.NewBuffer([]byte{algorithmZLIB})
		w := must(zlib.NewWriterLevel(compressed, zlib.BestSpeed))
		must(w.Write(packets))
		_ = w.Close()
		return pack(tagCompressed, compressed.Bytes())
	}
	literal := func(size int) []byte {
		return pack(tagLiteral, append([]byte("b\x00\x00\x00\x00\x00"), make([]byte, size)...))
	}
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"a large file":    {compress(literal(rail.MaxFileSize + 1)), "more than 32 MiB"},
		"many layers":     {compress(bytes.Repeat(compress(literal(4<<20)), 25)), "more than 32 MiB"},
		"many signatures": {compress(append(literal(1), bytes.Repeat(pack(tagSignature, []byte{4}), 1e6)...)), "more than 64 PGP packets"},
	} {
		if _, err := withPGP(t, iso20022.PGP{}).ReadFile(rail.File{Content: c.file}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s gives the error %v", name, err)
		}
	}
}
