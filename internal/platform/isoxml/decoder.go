// Package isoxml reads what the messages of ISO 20022 share, and the entries of camt.052, camt.053 and camt.054.
//
// Banks often send files that their schema rejects, so namespaces, versions and the order of elements are ignored.
package isoxml

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"

	"github.com/payhub/payhub/internal/platform/xmltext"
)

const (
	maxXMLDepth      = 100
	maxXMLAttributes = 1_000
	// maxXMLChildren is more than the entries that fit into the largest statement.
	maxXMLChildren = 300_000
)

// NewDecoder returns a decoder for a document in any encoding, or an error if the document is beyond the limits.
func NewDecoder(document []byte) (*xml.Decoder, error) {
	text, _, err := xmltext.ToUTF8(document)
	if err != nil {
		return nil, err
	}
	if err := checkXMLLimits(text); err != nil {
		return nil, err
	}
	return newXMLDecoder(text), nil
}

// newXMLDecoder reads text that has been converted to UTF-8, whatever it declares.
func newXMLDecoder(text []byte) *xml.Decoder {
	decoder := xml.NewDecoder(bytes.NewReader(text))
	decoder.CharsetReader = func(_ string, converted io.Reader) (io.Reader, error) { return converted, nil }
	return decoder
}

// checkXMLLimits rejects a document that would take far more memory than its size. It leaves syntax errors to the reader.
func checkXMLLimits(text []byte) error {
	for tag := range bytes.SplitSeq(text, []byte("<")) { // the decoder collects all attributes before it returns an element
		if bytes.Count(tag, []byte(`"`))+bytes.Count(tag, []byte("'")) > 2*maxXMLAttributes {
			return fmt.Errorf("an element has more than %d attributes", maxXMLAttributes)
		}
	}
	decoder := newXMLDecoder(text)
	children := []int{0} // of the document and of each open element
	for {
		token, err := decoder.RawToken()
		if err != nil {
			return nil
		}
		line, _ := decoder.InputPos()
		switch depth := len(children) - 1; token.(type) {
		case xml.StartElement:
			if depth == maxXMLDepth {
				return fmt.Errorf("line %d: elements are nested deeper than %d levels", line, maxXMLDepth)
			}
			if children[depth]++; children[depth] > maxXMLChildren {
				return fmt.Errorf("line %d: an element has more than %d children", line, maxXMLChildren)
			}
			children = append(children, 0)
		case xml.EndElement:
			children = children[:max(depth, 1)]
		}
	}
}
