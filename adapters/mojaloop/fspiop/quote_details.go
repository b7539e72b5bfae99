package fspiop

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// QuoteDetails are the members of a quote that the payer chooses.
type QuoteDetails struct {
	AmountType      string          `json:"amountType"`
	TransactionType TransactionType `json:"transactionType"`
	Note            string          `json:"note"`
	GeoCode         GeoCode         `json:"geoCode"`
	ExtensionList   ExtensionList   `json:"extensionList"`
}

var beyondSixDecimals = regexp.MustCompile(`(\.\d{6})\d+$`)

// Describe sets the details that FSPIOP can carry, so that the quote stays valid whatever they are. It cuts a note to 128 characters and
// coordinates to six decimals, and leaves out empty extensions and codes that the API does not define.
func (q *QuotesPost) Describe(d QuoteDetails) {
	set := func(field *string, value string, valid func(string) bool) {
		if value = strings.ToUpper(value); valid(value) {
			*field = value
		}
	}
	among := func(codes []string) func(string) bool {
		return func(code string) bool { return slices.Contains(codes, code) }
	}
	kind := d.TransactionType
	set(&q.AmountType, d.AmountType, among(amountTypes))
	set(&q.TransactionType.Scenario, kind.Scenario, among(scenarios))
	set(&q.TransactionType.SubScenario, kind.SubScenario, scenarioPattern.MatchString)
	set(&q.TransactionType.Initiator, kind.Initiator, among(initiators))
	set(&q.TransactionType.InitiatorType, kind.InitiatorType, among(initiatorTypes))
	set(&q.TransactionType.BalanceOfPayments, kind.BalanceOfPayments, balancePattern.MatchString)
	if r := kind.RefundInfo; r != nil && q.TransactionType.Scenario == "REFUND" && IsCorrelationID(V2_0, r.OriginalTransactionID) {
		q.TransactionType.RefundInfo = &RefundInfo{OriginalTransactionID: r.OriginalTransactionID, RefundReason: firstCharacters(r.RefundReason, maxNote)}
	}
	if d.Note != "" {
		q.Note = firstCharacters(d.Note, maxNote)
	}
	place := GeoCode{
		Latitude: beyondSixDecimals.ReplaceAllString(d.GeoCode.Latitude, "$1"), Longitude: beyondSixDecimals.ReplaceAllString(d.GeoCode.Longitude, "$1"),
	}
	if latitude.MatchString(place.Latitude) && longitude.MatchString(place.Longitude) {
		q.GeoCode = &place
	}
	q.ExtensionList = cmp.Or(d.ExtensionList.valid(), q.ExtensionList)
}

// Describe sets the details of a party that FSPIOP can carry.
func (p *Party) Describe(name, merchantCode string, extensions ExtensionList) {
	p.Name = firstCharacters(strings.TrimSpace(name), maxName)
	if merchantPattern.MatchString(merchantCode) {
		p.MerchantClassificationCode = merchantCode
	}
	p.PartyIDInfo.ExtensionList = extensions.valid()
}

// valid returns the part of a list that FSPIOP can carry, or nil.
func (l ExtensionList) valid() *ExtensionList {
	var extensions []Extension
	for _, e := range l.Extension {
		if e.Key != "" && e.Value != "" && len(extensions) < maxExtensions {
			extensions = append(extensions, Extension{Key: firstCharacters(e.Key, maxExtensionKey), Value: firstCharacters(e.Value, maxExtensionValue)})
		}
	}
	if extensions == nil {
		return nil
	}
	return &ExtensionList{Extension: extensions}
}

func firstCharacters(text string, n int) string {
	characters := []rune(text)
	return string(characters[:min(n, len(characters))])
}
