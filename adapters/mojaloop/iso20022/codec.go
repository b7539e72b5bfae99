package iso20022

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/platform/schemeid"
)

// Envelope is what a conversion needs besides the body.
type Envelope struct {
	Method   string
	Resource fspiop.Resource
	IsError  bool
	// ID is the path below the resource, without /error and as FSPIOP spells it.
	ID string

	// The remaining fields are for Encode.
	Source, Destination string
	// Echo is Decoded.Echo of the preceding message: of the request for a quote's response, and of that response for a transfer.
	Echo json.RawMessage
	// Created is CreDtTm. If it is zero, Encode uses the time in the message's ULID, or else the Unix epoch.
	Created time.Time
}

// EnvelopeOf returns the envelope of a request whose path is spelled as in FSPIOP.
func EnvelopeOf(method string, path fspiop.Path) Envelope {
	return Envelope{Method: method, Resource: path.Resource, IsError: path.IsError, ID: strings.Join(path.Rest, "/")}
}

type kind struct {
	method   string
	resource fspiop.Resource
	isError  bool
}

var messages = map[kind]part{
	{http.MethodPut, fspiop.Parties, false}:       partiesPut,
	{http.MethodPut, fspiop.Parties, true}:        partiesError,
	{http.MethodPost, fspiop.Quotes, false}:       quotesPost,
	{http.MethodPut, fspiop.Quotes, false}:        quotesPut,
	{http.MethodPut, fspiop.Quotes, true}:         statusError,
	{http.MethodPost, fspiop.Transfers, false}:    transfersPost,
	{http.MethodPut, fspiop.Transfers, false}:     status("transferState"),
	{http.MethodPatch, fspiop.Transfers, false}:   status("transferState"),
	{http.MethodPut, fspiop.Transfers, true}:      statusError,
	{http.MethodPost, fspiop.FXQuotes, false}:     fxQuotesPost,
	{http.MethodPut, fspiop.FXQuotes, false}:      fxQuotesPut,
	{http.MethodPut, fspiop.FXQuotes, true}:       statusError,
	{http.MethodPost, fspiop.FXTransfers, false}:  fxTransfersPost,
	{http.MethodPut, fspiop.FXTransfers, false}:   status("conversionState"),
	{http.MethodPatch, fspiop.FXTransfers, false}: status("conversionState"),
	{http.MethodPut, fspiop.FXTransfers, true}:    statusError,
}

// Converts reports whether the message has an ISO 20022 body. All other messages keep their FSPIOP body.
func (e Envelope) Converts() bool { return e.converter().encode != nil }

func (e Envelope) converter() part { return messages[kind{e.Method, e.Resource, e.IsError}] }

// stamps returns the paths of the members that a sender may generate anew for each attempt.
func (e Envelope) stamps() (created string, ids []string) {
	if e.Resource == fspiop.Parties {
		return "Assgnmt.CreDtTm", []string{"Assgnmt.MsgId", "Rpt.OrgnlId"}
	}
	return "GrpHdr.CreDtTm", []string{"GrpHdr.MsgId"}
}

// essential are the FSPIOP members that change what is paid. A message without one of them would mean something else.
var essential = []string{"fees", "payeeFspCommission", "conversionTerms.charges", "currencyConversion"}

// Encode converts the FSPIOP body of a message for which Converts is true. omitted lists the members that the result lacks or has only
// in part.
func Encode(e Envelope, body []byte) (iso []byte, omitted []string, err error) {
	source, err := parseTree(body)
	if err != nil {
		return nil, nil, fmt.Errorf("ISO 20022: %w", err)
	}
	c := &conversion{Envelope: e, fspiop: source, iso: tree{}}
	for _, path := range essential {
		if source.get(path) != nil {
			c.fail(fspiop.CodeValidation, "the message has no place for %s", path)
		}
	}
	e.converter().encode(c)
	if c.problem != nil {
		return nil, nil, fmt.Errorf("ISO 20022: %s", c.problem.Description)
	}
	if err := stamp(e, c.iso); err != nil {
		return nil, nil, err
	}
	iso, err = fspiop.Encode(c.iso)
	return iso, source.leaves(), err
}

// stamp sets the creation time, and a message ID that is a hash of everything else.
func stamp(e Envelope, iso tree) error {
	created := e.Created
	if created.IsZero() {
		created = time.Unix(0, 0)
		if at, known := schemeid.Time(cmp.Or(e.ID, iso.text(txID))); known {
			created = at
		}
	}
	createdPath, idPaths := e.stamps()
	iso.set(createdPath, fspiop.FormatDateTime(created))
	content, err := fspiop.Encode([]any{e.Method, e.Resource, e.ID, e.Source, iso})
	if err != nil {
		return err
	}
	sum := sha256.Sum256(content)
	for _, path := range idPaths {
		iso.set(path, schemeid.New(created, [10]byte(sum[:10])))
	}
	return nil
}

// Decoded is an inbound message.
type Decoded struct {
	// Body is the message in FSPIOP 2.0, not yet validated.
	Body []byte
	// Content is the whole ISO 20022 message without its ID and creation time, in canonical form. It is equal for duplicates.
	Content []byte
	// Echo holds the members of a quote that the next message repeats, and is nil for other messages. It is personal data.
	Echo json.RawMessage
}

// Decode converts the ISO 20022 body of a message for which Converts is true.
func Decode(e Envelope, body []byte) (Decoded, *fspiop.Error) {
	source, err := parseTree(body)
	if err != nil {
		return Decoded{}, fspiop.NewError(fspiop.CodeMalformedSyntax, err.Error())
	}
	c := &conversion{Envelope: e, fspiop: tree{}, iso: source}
	e.converter().decode(c)
	if c.problem != nil {
		return Decoded{}, c.problem
	}
	createdPath, idPaths := e.stamps()
	for _, path := range append(idPaths, createdPath) {
		source.take(path)
	}
	var d Decoded
	d.Body, err = fspiop.Encode(c.fspiop)
	if err == nil {
		d.Content, err = fspiop.Encode(source)
	}
	if err == nil && e.Resource == fspiop.Quotes && !e.IsError {
		d.Echo, err = echoOf(source)
	}
	if err != nil {
		return Decoded{}, fspiop.NewError(fspiop.CodeMalformedSyntax, err.Error())
	}
	return d, nil
}

// IsFSPIOPNotice reports whether a body is an FSPIOP error or state. A switch in ISO 20022 mode sends some of its own notices unconverted.
func IsFSPIOPNotice(body []byte) bool {
	t, _ := parseTree(body)
	return slices.ContainsFunc([]string{"errorInformation", "transferState", "conversionState"}, func(name string) bool {
		return t[name] != nil
	})
}
