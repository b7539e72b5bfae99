package logarchive

import (
	"encoding/binary"
	"errors"

	"github.com/klauspost/compress/zstd"

	"github.com/payhub/payhub/engine/backup"
)

// An object is a sequence of frames, so a node can join objects that it cannot decrypt. A frame's tag shows whether it is encrypted.
// Its content is a compressed sequence of inner frames, each of which has a log entry and is tagged with its index.
const (
	tagPlain     = 1
	tagEncrypted = 2
	// tagChecksum has no entries, and describes the next frame.
	tagChecksum = 3
)

// rangeBits makes a range of about 650 payments.
const rangeBits = 16

func newEncoder() (*zstd.Encoder, error) {
	return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20))
}

var errDamaged = errors.New("it is damaged")

func appendFrame(dst []byte, tag uint64, content []byte) []byte {
	return append(binary.AppendUvarint(binary.AppendUvarint(dst, tag), uint64(len(content))), content...)
}

func eachFrame(frames []byte, visit func(tag uint64, content []byte) error) error {
	for len(frames) > 0 {
		tag, tagSize := binary.Uvarint(frames)
		if tagSize <= 0 {
			return errDamaged
		}
		length, lengthSize := binary.Uvarint(frames[tagSize:])
		if lengthSize <= 0 || length > uint64(len(frames)-tagSize-lengthSize) {
			return errDamaged
		}
		frames = frames[tagSize+lengthSize:]
		if err := visit(tag, frames[:length:length]); err != nil {
			return err
		}
		frames = frames[length:]
	}
	return nil
}

// seal turns the frames of some entries into an object.
func seal(store backup.Store, encoder *zstd.Encoder, entries []byte, covered span) ([]byte, error) {
	content, encrypted, err := backup.Encrypt(store, encoder.EncodeAll(entries, nil))
	tag := uint64(tagPlain)
	if encrypted {
		tag = tagEncrypted
	}
	object := appendFrame(nil, tagChecksum, checksumOf(covered, tag, content))
	return appendFrame(object, tag, content), err
}

// eachEntry visits the entries of an object. Errors: errDamaged, and those of the keys and of visit.
func eachEntry(store backup.Store, name string, object []byte, visit func(index uint64, entry []byte) error) error {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer decoder.Close()
	return eachFrame(object, func(tag uint64, content []byte) (err error) {
		if tag == tagEncrypted {
			content, err = backup.Decrypt(store, name, content)
		}
		if errors.Is(err, backup.ErrEncrypted) || errors.Is(err, backup.ErrWrongKey) {
			return err
		}
		if err == nil {
			content, err = decoder.DecodeAll(content, nil)
		}
		if err != nil {
			return errDamaged
		}
		return eachFrame(content, visit)
	})
}
