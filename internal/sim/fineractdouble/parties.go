package fineractdouble

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
)

var identifierTypes = []string{"MSISDN", "EMAIL", "PERSONAL_ID", "BUSINESS", "DEVICE", "ACCOUNT_ID", "IBAN", "ALIAS", "BBAN"}

func (c *call) party() ams.PartyID {
	return ams.PartyID{Type: c.PathValue("type"), Identifier: c.PathValue("value"), SubID: c.PathValue("sub")}
}

func (s *Server) showParty(c *call) answer {
	id := c.party()
	a, known := c.bank.identifiers[id]
	switch {
	case !slices.Contains(identifierTypes, id.Type):
		return bare(404)
	case !known:
		return failed(404, codeNoParty, "Account not found for identifier "+id.Type+"/"+id.Identifier, "")
	}
	return answer{200, map[string]any{"accountId": a.externalID}}
}

func (s *Server) addParty(c *call) answer {
	var external string
	if no := c.fields(map[string]any{"accountId": &external}); no != nil {
		return *no
	}
	a := c.bank.byExternal(external)
	if a == nil {
		return noSavings(external)
	}
	id := c.party()
	for other, owner := range c.bank.identifiers {
		if other == id || owner == a && other.Type == id.Type {
			return failed(403, codeDuplicateID, "Account identifier of type "+id.Type+" already exists", "idType")
		}
	}
	c.bank.identifiers[id] = a
	return answer{200, map[string]any{"accountId": external, "resourceId": a.id}}
}

func (s *Server) removeParty(c *call) answer {
	a, known := c.bank.identifiers[c.party()]
	if !known {
		return failed(404, codeNoParty, "Account not found for identifier", "")
	}
	delete(c.bank.identifiers, c.party())
	return answer{200, map[string]any{"accountId": a.externalID, "resourceId": a.id}}
}

func (s *Server) listIdentifiers(c *call) answer {
	a := c.bank.byExternal(c.PathValue("account"))
	if a == nil {
		return noSavings(c.PathValue("account"))
	}
	return answer{200, map[string]any{"identifiers": c.bank.identifiersOf(a)}}
}

func (b *bank) identifiersOf(a *account) []map[string]string {
	list := []map[string]string{}
	for id, owner := range b.identifiers {
		if owner == a {
			list = append(list, map[string]string{"idType": id.Type, "idValue": id.Identifier, "subIdOrType": id.SubID})
		}
	}
	slices.SortFunc(list, func(x, y map[string]string) int { return strings.Compare(x["idType"], y["idType"]) })
	return list
}

// fields reads the body into variables and refuses a field that is not among them, as Fineract does.
func (c *call) fields(into map[string]any) *answer {
	for name, value := range c.body {
		target, known := into[name]
		if !known {
			no := failed(400, "error.msg.parameter.unsupported", "The parameter "+name+" is not supported", name)
			return &no
		}
		if target != nil && json.Unmarshal(value, target) != nil {
			no := failed(400, "validation.msg.invalid."+name, "The parameter "+name+" is invalid", name)
			return &no
		}
	}
	return nil
}
