// Package isoxml reads what the messages of ISO 20022 share, and the entries of camt.052, camt.053 and camt.054.
//
// Banks often send files that their schema rejects, so namespaces, versions and the order of elements are ignored.
package isoxml

import (
	"encoding/xml"
	"errors"
	"fmt"

	"github.com/payhub/payhub/internal/platform/filelimit"
	"github.com/payhub/payhub/internal/platform/xmltext"
)

// records has the repeated elements that a reader decodes into structs, with the number of records that each counts as.
var records = map[string]int{
	"Stmt": filelimit.PageRecords, "Rpt": filelimit.PageRecords, "Ntfctn": filelimit.PageRecords,
	"CstmrPmtStsRpt": filelimit.PageRecords, "PmtRtr": filelimit.PageRecords,
	"Bal": 1, "Ntry": 1, "TxDtls": 1, "Chrgs": 1, "Rcrd": 1,
	"OrgnlPmtInfAndSts": 1, "TxInfAndSts": 1, "StsRsnInf": 1, "NbOfTxsPerSts": 1, "TxInf": 1,
}

// maxPerEntry bounds the repeated elements of one entry, because a reader has a whole entry in memory.
var maxPerEntry = map[string]int{"TxDtls": 100_000, "Ustrd": 500_000, "Ref": 500_000, "Amt": 500_000}

// NewDecoder returns a decoder for a document in any encoding, or an error if the document is beyond the budget of its file.
func NewDecoder(document []byte, budget *filelimit.Budget) (*xml.Decoder, error) {
	text, _, err := xmltext.ToUTF8(document)
	if err != nil {
		return nil, err
	}
	inEntry, entryDepth := map[string]int{}, 0
	err = budget.ScanXML(text, func(token xml.Token, depth int) error {
		start, _ := token.(xml.StartElement)
		switch name := start.Name.Local; {
		case depth < entryDepth:
			entryDepth = 0
			clear(inEntry)
		case entryDepth == 0 && name == "Ntry":
			entryDepth = depth
		case entryDepth > 0 && maxPerEntry[name] > 0:
			if inEntry[name]++; inEntry[name] > maxPerEntry[name] {
				return filelimit.Exceeded(fmt.Sprintf("has an entry with more than %d elements %s", maxPerEntry[name], name))
			}
		}
		return budget.AddRecords(records[start.Name.Local])
	})
	if _, isExceeded := errors.AsType[filelimit.Exceeded](err); isExceeded { // The reader reports a syntax error when it gets there.
		return nil, err
	}
	return filelimit.NewXMLDecoder(text), nil
}
