package simhub

import (
	"crypto"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// Participant is an FSP of the scheme.
type Participant struct {
	FSPID string `json:"fspId"`
	// URL is the address under which its resources lie, such as http://127.0.0.1:4000/fspiop/greenbank; "" for one that is simulated
	// here.
	URL string `json:"url,omitempty"`
	// PublicKey is PEM: what its signatures are checked with. Without one they are not checked.
	PublicKey string `json:"publicKey,omitempty"`

	keys []crypto.PublicKey
}

// check reads a participant as it was given.
func (p *Participant) check() error {
	if !fspiop.IsFSPID(p.FSPID) {
		return fmt.Errorf("fspId %q has not 1 to 32 characters", p.FSPID)
	}
	u, err := url.Parse(p.URL)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return fmt.Errorf("url %q of %s is not an address such as http://127.0.0.1:4000/fspiop", p.URL, p.FSPID)
	}
	p.URL = strings.TrimSuffix(p.URL, "/")
	if p.PublicKey != "" {
		if p.keys, err = jws.ParsePublicKeys([]byte(p.PublicKey)); err != nil {
			return fmt.Errorf("publicKey of %s: %w", p.FSPID, err)
		}
	}
	return nil
}

// Party is an entry of the oracle.
type Party struct {
	PartyIDType      string `json:"partyIdType"`
	PartyIdentifier  string `json:"partyIdentifier"`
	PartySubIDOrType string `json:"partySubIdOrType,omitempty"`
	FSPID            string `json:"fspId"`
}

// directory is who takes part, and the oracle: who holds which party. It is safe for concurrent use.
type directory struct {
	mu           sync.RWMutex
	participants map[string]Participant
	oracle       map[string]string // party key → FSP id
}

func newDirectory() *directory {
	return &directory{participants: map[string]Participant{}, oracle: map[string]string{}}
}

func partyKey(idType, id, subID string) string { return idType + "/" + id + "/" + subID }

func (d *directory) put(p Participant) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.participants[p.FSPID] = p
}

func (d *directory) participant(fspID string) (Participant, bool) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	p, known := d.participants[fspID]
	return p, known
}

// Keys are the public keys of a participant: a directory is a jws.Keys.
func (d *directory) Keys(fspID string) []crypto.PublicKey {
	p, _ := d.participant(fspID)
	return p.keys
}

// all are the participants by FSP id, with the keys of those that are simulated written out.
func (d *directory) all() []Participant {
	d.mu.RLock()
	defer d.mu.RUnlock()
	list := make([]Participant, 0, len(d.participants))
	for _, p := range d.participants {
		if p.PublicKey == "" && len(p.keys) > 0 {
			if text, err := jws.MarshalPublicKey(p.keys[0]); err == nil {
				p.PublicKey = string(text)
			}
		}
		list = append(list, p)
	}
	slices.SortFunc(list, func(a, b Participant) int { return strings.Compare(a.FSPID, b.FSPID) })
	return list
}

func (d *directory) bind(key, fspID string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.oracle[key] = fspID
}

func (d *directory) unbind(key string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.oracle, key)
}

// holder finds the FSP of a party.
func (d *directory) holder(key string) (string, bool) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	fspID, known := d.oracle[key]
	return fspID, known
}

// parties is the whole oracle, by party.
func (d *directory) parties() []Party {
	d.mu.RLock()
	defer d.mu.RUnlock()
	list := make([]Party, 0, len(d.oracle))
	for key, fspID := range d.oracle {
		parts := strings.SplitN(key, "/", 3)
		list = append(list, Party{PartyIDType: parts[0], PartyIdentifier: parts[1], PartySubIDOrType: parts[2], FSPID: fspID})
	}
	slices.SortFunc(list, func(a, b Party) int {
		return strings.Compare(partyKey(a.PartyIDType, a.PartyIdentifier, a.PartySubIDOrType), partyKey(b.PartyIDType, b.PartyIdentifier, b.PartySubIDOrType))
	})
	return list
}
