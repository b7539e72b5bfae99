package iso20022

import (
	"encoding/json"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
)

// echoed are the members that a quote's response repeats from its request, and a transfer from that response.
var echoed = []string{"ChrgBr", "Dbtr", "DbtrAgt", "Cdtr", "CdtrAgt"}

// echoOf returns the members of a quote that the next message repeats.
func echoOf(iso tree) (json.RawMessage, error) {
	echo := tree{}
	for _, name := range echoed {
		echo.set(name, iso.get(tx+"."+name))
	}
	return fspiop.Encode(echo)
}

// repeatParties writes the echoed members. Each comes from the first source that has it: the echo, the transaction in the ILP packet,
// or the names of the two institutions.
func repeatParties(c *conversion, payerFSP, payeeFSP string) {
	echo := tree{}
	if len(c.Echo) > 0 && json.Unmarshal(c.Echo, &echo) != nil {
		c.fail(fspiop.CodeValidation, "the stored parties of the quote are not a JSON object")
	}
	for _, name := range echoed {
		c.iso.set(tx+"."+name, echo[name])
	}
	if len(echo) < len(echoed) {
		fromPacket := partiesOfPacket(c.iso.text(packet))
		for _, name := range echoed {
			setDefault(c.iso, tx+"."+name, fromPacket.get(tx+"."+name))
		}
	}
	setDefault(c.iso, bearer, "SHAR")
	for side, fsp := range map[string]string{tx + ".Dbtr": payerFSP, tx + ".Cdtr": payeeFSP} {
		setDefault(c.iso, side+"Agt"+institutionID, fsp)
		if c.iso.get(side+".Id") == nil {
			c.iso.set(side+".Id.OrgId.Othr.Id", fsp)
		}
	}
}

func setDefault(t tree, path string, value any) {
	if t.get(path) == nil {
		t.set(path, value)
	}
}

// partiesOfPacket returns nothing for a packet whose data is not a transaction, because a payee may write anything there.
func partiesOfPacket(text string) tree {
	parsed, err := ilp.Parse(text)
	if err != nil {
		return nil
	}
	transaction, err := parseTree(parsed.Document)
	if err != nil {
		return nil
	}
	c := &conversion{fspiop: transaction, iso: tree{}}
	all(payer, payee).encode(c)
	return c.iso
}
