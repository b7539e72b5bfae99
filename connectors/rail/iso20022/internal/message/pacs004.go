package message

import (
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

type paymentReturn struct {
	Transactions []struct {
		originalIDs
		ID     string        `xml:"RtrId"`
		Amount isoxml.Amount `xml:"RtrdIntrBkSttlmAmt"`
		Code   string        `xml:"RtrRsnInf>Rsn>Cd"`
	} `xml:"TxInf"`
}

// readReturn names no submission, because OrgnlMsgId may be that of a message between banks.
func readReturn(message paymentReturn) (response rail.Response, _ error) {
	if len(message.Transactions) == 0 {
		return response, errors.New("the return names no transaction: ask the bank which payouts have come back")
	}
	response.Booked = true
	for _, t := range message.Transactions {
		reference, err := t.reference()
		if err != nil {
			return response, err
		}
		amount, err := t.Amount.Parse()
		if err != nil {
			return response, fmt.Errorf("the transaction %s: RtrdIntrBkSttlmAmt: %w", strings.TrimSpace(t.EndToEnd), err)
		}
		r := rail.Return{Amount: amount, Code: strings.TrimSpace(t.Code), Receipt: strings.TrimSpace(t.ID)}
		response.Members = append(response.Members, returned(reference, r))
	}
	return response, nil
}
