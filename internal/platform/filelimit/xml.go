package filelimit

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
)

const (
	maxDepth      = 100
	maxAttributes = 1_000
	// maxChildren is the number of rows in a full worksheet.
	maxChildren = 1 << 20
)

// NewXMLDecoder reads text as UTF-8, whatever it declares. It checks no limit.
func NewXMLDecoder(text []byte) *xml.Decoder {
	decoder := xml.NewDecoder(bytes.NewReader(text))
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	return decoder
}

// ScanXML charges the elements of a document, and checks its shape. It gives each token to visit, which charges the records. depth is
// the number of elements that are open after the token. The error is [Exceeded], one of syntax, or that of visit.
func (b *Budget) ScanXML(text []byte, visit func(token xml.Token, depth int) error) error {
	if err := b.addTags(text); err != nil {
		return err
	}
	decoder := NewXMLDecoder(text)
	children := []int{0} // of the document and of each open element
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		switch depth := len(children) - 1; token.(type) {
		case xml.StartElement:
			if depth == maxDepth {
				return Exceeded(fmt.Sprintf("has elements that are nested deeper than %d levels", maxDepth))
			}
			if children[depth]++; children[depth] > maxChildren {
				return tooMany(maxChildren, "children in one element")
			}
			children = append(children, 0)
		case xml.EndElement:
			children = children[:depth]
		}
		if err := visit(token, len(children)-1); err != nil {
			return err
		}
	}
}

// addTags needs no decoder, which is slow, and which collects all attributes before it returns an element.
func (b *Budget) addTags(text []byte) error {
	count := func(in []byte, what string) int { return bytes.Count(in, []byte(what)) }
	if b.elements += count(text, "<") - count(text, "</"); b.elements > MaxElements {
		return tooMany(MaxElements, "XML elements")
	}
	for tag := range bytes.SplitSeq(text, []byte("<")) {
		if count(tag, "=") > maxAttributes && count(tag, `"`)+count(tag, "'") > 2*maxAttributes {
			return Exceeded(fmt.Sprintf("has an element with more than %d attributes", maxAttributes))
		}
	}
	return nil
}
