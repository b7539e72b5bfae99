package simhub

import (
	"crypto"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/flows/contract/money"
)

// PeerOptions are how a simulated DFSP is set up.
type PeerOptions struct {
	FSPID    string        `json:"fspId"`
	Accounts []PeerAccount `json:"accounts"`
	// Version is that of the messages it sends by itself, such as 1.1 (the default). It answers in the version that it was asked in.
	Version string `json:"version,omitempty"`
	// Reserve makes it answer transfers with RESERVED and wait for the PATCH, where the version has it.
	Reserve bool `json:"reserve,omitempty"`
	// Fee is what it takes of each payment to it, as a decimal in the payment's currency; "" is nothing.
	Fee string `json:"fee,omitempty"`
	// Commission is what it pays to the payer's DFSP for each payment to it, in the same form.
	Commission string `json:"commission,omitempty"`
	// Think is how long it takes for everything, such as 50ms; "" is nothing.
	Think string `json:"think,omitempty"`
	// Patience is how long it waits for an answer; default 10s.
	Patience string `json:"patience,omitempty"`
	// Rejects are what it refuses, and how: the first that fits counts.
	Rejects []Rejection `json:"rejects,omitempty"`
	// RejectRequests makes it refuse every request to pay.
	RejectRequests bool `json:"rejectRequests,omitempty"`
	// Rates are those at which it exchanges currencies for others.
	Rates []PeerRate `json:"rates,omitempty"`
	// SDK makes it behave like the reference SDK: its ids are ULIDs, which need version 2.0, and it rejects GET /transactionRequests.
	SDK bool `json:"sdk,omitempty"`
	// Key signs its messages; default the hub's key.
	Key crypto.Signer `json:"-"`
}

// Rejection is something that a simulated DFSP refuses with an error of its own choice: parties, quotes or transfers, of one amount
// or for one party when they are given.
type Rejection struct {
	Resource        string `json:"resource"`
	Amount          string `json:"amount,omitempty"`
	PartyIdentifier string `json:"partyIdentifier,omitempty"`
	Code            string `json:"code"`
}

// rejection finds why something is refused; nil when it is not.
func (p *Peer) rejection(resource fspiop.Resource, amount, partyIdentifier string) *fspiop.Error {
	for _, r := range p.options.Rejects {
		if r.Resource == string(resource) && (r.Amount == "" || r.Amount == amount) && (r.PartyIdentifier == "" || r.PartyIdentifier == partyIdentifier) {
			return fspiop.NewError(r.Code, "")
		}
	}
	return nil
}

// PeerAccount is an account of a simulated DFSP, with the party that holds it. It is personal data in a real one.
type PeerAccount struct {
	PartyIDType      string       `json:"partyIdType"`
	PartyIdentifier  string       `json:"partyIdentifier"`
	PartySubIDOrType string       `json:"partySubIdOrType,omitempty"`
	Name             string       `json:"name,omitempty"`
	Balance          money.Amount `json:"balance"`
	Held             money.Amount `json:"held,omitzero"`
}

// Peer is a simulated DFSP. Its methods are called with the hub's lock held.
type Peer struct {
	hub      *Hub
	options  PeerOptions
	version  fspiop.Version
	think    time.Duration
	patience time.Duration
	key      crypto.Signer
	secret   []byte // of ILP

	accounts map[string]*PeerAccount
	received map[string]*receipt // by transfer id: payments to it
	offers   map[string]*offer   // by quote id: terms that it gave
	sent     map[string]*Payment // by transfer id: payments of it
	byLookup map[string][]*Payment
	quoted   map[string]*Payment // by quote id
	asked    map[string]*Payment // by the request to pay that it answers
	order    []string            // of payments
	requests map[string]*Request
	rates    map[string]*rateGiven // by conversion id
	drawn    uint64
}

// AddPeer adds a simulated DFSP and tells the oracle its parties. The error says what is wrong with it.
func (h *Hub) AddPeer(o PeerOptions) (*Peer, error) {
	if !fspiop.IsFSPID(o.FSPID) || o.FSPID == h.options.ID {
		return nil, fmt.Errorf("fspId %q has not 1 to 32 characters, or is the hub's own", o.FSPID)
	}
	p := &Peer{
		hub: h, options: o, version: fspiop.V1_1, key: o.Key, patience: 10 * time.Second,
		accounts: map[string]*PeerAccount{}, received: map[string]*receipt{}, offers: map[string]*offer{},
		sent: map[string]*Payment{}, byLookup: map[string][]*Payment{}, requests: map[string]*Request{}, rates: map[string]*rateGiven{},
		quoted: map[string]*Payment{}, asked: map[string]*Payment{},
	}
	if o.Version != "" {
		if p.version = fspiop.ParseVersion(o.Version); !slices.Contains(fspiop.Versions(), p.version) {
			return nil, fmt.Errorf("version %q of %s is not one of %v", o.Version, o.FSPID, fspiop.Versions())
		}
	}
	if o.SDK && p.version != fspiop.V2_0 {
		return nil, fmt.Errorf("%s has sdk, whose ULIDs need version 2.0", o.FSPID)
	}
	if err := duration(o.Think, &p.think); err != nil {
		return nil, fmt.Errorf("think of %s: %w", o.FSPID, err)
	}
	if err := duration(o.Patience, &p.patience); err != nil {
		return nil, fmt.Errorf("timeout of %s: %w", o.FSPID, err)
	}
	if p.key == nil {
		p.key = h.options.Key
	}
	if h.options.Unsigned {
		p.key = nil
	}
	secret := sha256.Sum256(fmt.Appendf(nil, "ILP secret of %s, seed %d", o.FSPID, h.options.Seed))
	p.secret = secret[:]
	for _, r := range o.Rates {
		if err := r.check(); err != nil {
			return nil, fmt.Errorf("%s: %w", o.FSPID, err)
		}
	}
	for _, r := range o.Rejects {
		if !slices.Contains([]string{"parties", "quotes", "transfers"}, r.Resource) || len(r.Code) != 4 {
			return nil, fmt.Errorf("%s rejects %q with %q: parties, quotes and transfers are rejected, with a code of four digits", o.FSPID, r.Resource, r.Code)
		}
	}
	for _, a := range o.Accounts {
		if problem := fspiop.CheckParty(fspiop.V2_0, a.PartyIDType, a.PartyIdentifier, a.PartySubIDOrType); problem != nil {
			return nil, fmt.Errorf("an account of %s: %s", o.FSPID, problem.Description)
		}
		if _, known := a.Balance.Currency.Scale(); !known {
			return nil, fmt.Errorf("the account %s of %s has no currency", a.PartyIdentifier, o.FSPID)
		}
		a.Held = money.Amount{Currency: a.Balance.Currency}
		p.accounts[partyKey(a.PartyIDType, a.PartyIdentifier, a.PartySubIDOrType)] = &a
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, known := h.book.participant(o.FSPID); known {
		return nil, fmt.Errorf("there is a participant %s already", o.FSPID)
	}
	self := Participant{FSPID: o.FSPID}
	if p.key != nil {
		self.keys = []crypto.PublicKey{p.key.Public()}
	}
	h.book.put(self)
	for key := range p.accounts {
		h.book.bind(key, o.FSPID)
	}
	h.peers[o.FSPID] = p
	return p, nil
}

// duration reads one that is given; "" leaves what there is.
func duration(text string, into *time.Duration) error {
	if text == "" {
		return nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		return fmt.Errorf("%q is not a duration above zero such as 50ms", text)
	}
	*into = d
	return nil
}

// crockford is the encoding of ULIDs.
var crockford = base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ")

// newID is the next id that this DFSP makes: a UUID of version 4 or a ULID to look at, made of the seed.
func (p *Peer) newID() string {
	p.drawn++
	text := fmt.Appendf(nil, "id %d of %s, seed %d", p.drawn, p.options.FSPID, p.hub.options.Seed)
	sum := sha256.Sum256(text)
	if p.options.SDK {
		return "01" + crockford.EncodeToString(sum[:15])
	}
	b := sum[:16]
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	hi, lo := binary.BigEndian.Uint64(b[:8]), binary.BigEndian.Uint64(b[8:])
	return fmt.Sprintf("%08x-%04x-%04x-%04x-%012x", hi>>32, hi>>16&0xffff, hi&0xffff, lo>>48, lo&0xffffffffffff)
}

// send gives a message to the hub once the DFSP has thought about it.
func (p *Peer) send(now time.Time, method, path string, version fspiop.Version, to string, body any) {
	h := p.hub
	h.at(now.Add(p.think), func(now time.Time) {
		m := compose(now, method, path, version, p.options.FSPID, to, body, p.key)
		in, problem := h.parse(m) // it was signed in this moment
		h.handle(now, in, problem)
	})
	h.wakeUp()
}

// fail answers a request with an error callback.
func (p *Peer) fail(now time.Time, in incoming, uri string, problem *fspiop.Error) {
	p.send(now, http.MethodPut, uri+"/error", in.headers.Accept, in.from(), fspiop.ErrorBody{ErrorInformation: problem.Information()})
}

// take is a message that the hub delivers. The problem is the synchronous answer.
func (p *Peer) take(now time.Time, m Message) *fspiop.Error {
	in := incoming{Message: m}
	var problem *fspiop.Error
	if in.path, problem = fspiop.SplitPath(m.Path); problem != nil {
		return problem
	}
	if in.headers, problem = fspiop.CheckHeaders(m.Method, in.path.Resource, m.Header, fspiop.Versions()); problem != nil {
		return problem
	}
	if jws.MustSign(m.Method) && len(p.hub.book.Keys(in.from())) > 0 {
		path, body := m.signed()
		if err := jws.Verify(p.hub.book, m.Method, path, m.Header, body); err != nil {
			return jws.AsProblem(err)
		}
	}
	switch in.Method + " " + string(in.path.Resource) {
	case "GET parties":
		return p.lookedUp(now, in)
	case "POST quotes":
		return p.quoteAsked(now, in)
	case "GET quotes":
		return p.quoteAskedAgain(now, in)
	case "POST transfers":
		return p.transferAsked(now, in)
	case "PATCH transfers":
		return p.transferEnded(in)
	case "POST transactionRequests":
		return p.paymentAsked(now, in)
	case "GET transactionRequests":
		if p.options.SDK {
			return fspiop.NewError(fspiop.CodeUnknownURI, "")
		}
		return p.paymentAskedAgain(now, in)
	case "GET transactions":
		return p.transactionAsked(now, in)
	case "GET authorizations":
		return p.authorizationAsked(now, in)
	case "PUT parties":
		return p.partyTold(now, in)
	case "PUT quotes":
		return p.termsTold(now, in)
	case "PUT transfers":
		return p.endTold(now, in)
	case "POST fxQuotes":
		return p.rateAsked(now, in)
	case "POST fxTransfers":
		return p.exchangeAsked(now, in)
	case "PATCH fxTransfers":
		return nil // the hub keeps the books
	case "PUT bulkQuotes":
		return p.bulkTermsTold(now, in)
	case "PUT bulkTransfers":
		return p.bulkEndTold(in)
	case "PUT transactionRequests":
		return p.requestAnswered(in)
	}
	if in.Method == http.MethodPut {
		return nil
	}
	uri := strings.TrimSuffix(in.Path, "/error")
	if in.Method == http.MethodPost {
		return fspiop.NewError(fspiop.CodeNotImplemented, "the simulated DFSP does not know "+string(in.path.Resource))
	}
	p.fail(now, in, uri, fspiop.NewError(fspiop.CodeNotImplemented, ""))
	return nil
}

// account finds the account of a party.
func (p *Peer) account(idType, id, subID string) *PeerAccount {
	return p.accounts[partyKey(idType, id, subID)]
}

// Accounts are the accounts of a simulated DFSP, by party; false when there is no such DFSP.
func (h *Hub) Accounts(fspID string) ([]PeerAccount, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.peers[fspID]
	if p == nil {
		return nil, false
	}
	list := make([]PeerAccount, 0, len(p.accounts))
	for _, a := range p.accounts {
		list = append(list, *a)
	}
	slices.SortFunc(list, func(a, b PeerAccount) int {
		return strings.Compare(partyKey(a.PartyIDType, a.PartyIdentifier, a.PartySubIDOrType), partyKey(b.PartyIDType, b.PartyIdentifier, b.PartySubIDOrType))
	})
	return list, true
}
