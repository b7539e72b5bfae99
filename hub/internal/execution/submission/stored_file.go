package submission

import (
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
)

// Checksums are those of a file's bytes, in hexadecimal. Some banks' portals show their approvers only SHA-1.
type Checksums struct {
	SHA256 string `json:"sha256"`
	SHA1   string `json:"sha1"`
}

// ChecksumsOf returns the checksums of a file.
func ChecksumsOf(content []byte) Checksums {
	return Checksums{SHA256: fmt.Sprintf("%x", sha256.Sum256(content)), SHA1: fmt.Sprintf("%x", sha1.Sum(content))}
}

// storedFile is the file of every copy. It is stored with the first, because settings, keys and releases may change before the next.
type storedFile struct {
	Name      string `json:"fileName"`
	MediaType string `json:"mediaType"`
	// Content is the blob that has the bytes.
	Content   string    `json:"content"`
	Checksums Checksums `json:"checksum"`
}

// describeCopy is [describe] with the file, if the rail has it stored. For the first copy, it stores the file and adds it to e.
func (q *Queue) describeCopy(ctx context.Context, s *state, members []member, can rail.Capabilities, e *event) (rail.Submission, error) {
	described := describe(s, members)
	exchanger, exchanges := q.exchanger(can)
	switch {
	case !exchanges || !can.Submissions.StoresFile:
		return described, nil
	case s.file != nil:
		content, err := q.getBlob(ctx, s.file.Content)
		described.File = &rail.File{Name: s.file.Name, MediaType: s.file.MediaType, Content: content}
		return described, err
	case !s.neverSent():
		described.Unstored = true
		return described, nil
	}
	file, unwritable := exchanger.WriteFile(described)
	if isDownload := e.By != ""; unwritable != nil && isDownload { // A second attempt may succeed, and its file would not be stored.
		return described, Conflict("the file cannot be written: " + unwritable.Error())
	}
	if unwritable != nil { // The rail meets the same error when it gets the submission, and says what follows from it.
		return described, nil
	}
	blob, err := q.putBlob(ctx, file.Content)
	e.File = &storedFile{Name: file.Name, MediaType: file.MediaType, Content: blob, Checksums: ChecksumsOf(file.Content)}
	described.File = &file
	return described, err
}
