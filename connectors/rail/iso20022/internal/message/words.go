package message

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// bankingWords are the words of a bank's text that a reason may quote. None is a usual name of a person.
var bankingWords = strings.Fields(`
	about above accepted account accounts address after agent allowed already amount and are at authorisation authorised authorization
	authorized balance bank batch been before below beneficiary bic blocked booked branch by cancelled canceled cannot character
	characters check closed code compliance contact control could country creditor currency customer cut date debtor deceased declined
	does dormant duplicate duplicated empty end error exceeded exceeds executed execution exist exists expired failed field file for
	format found fraud from frozen funds has have held holder iban id identification identifier in inactive incorrect instruction
	insufficient invalid is it late left limit manual match matches maximum message minimum mismatch missing must name no not number of
	off on or paid parse payee payer payment payments pending permitted please possible previous previously processed reachable reason
	received recipient reference refused rejected repeated required returned review same sanctions scheme schema screening sent sepa
	signature submitted sum supported suspected syntax technical the this time to too transaction transfer unable unique unknown used
	valid validation verification was with wrong
`)

// listedWords replaces all other words of a bank's text with "…". Callers and viewers read the reason of a result, and the text may
// have any name or account. Operators find the whole text in the bank's file.
func listedWords(text string) string {
	words := strings.Fields(text)
	for i, word := range words {
		if !slices.Contains(bankingWords, strings.ToLower(strings.TrimFunc(word, unicode.IsPunct))) {
			words[i] = "…"
		}
	}
	return fmt.Sprintf("%.200s", strings.Join(slices.Compact(words), " "))
}
