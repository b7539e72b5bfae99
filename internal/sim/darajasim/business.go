package darajasim

import (
	"fmt"
	"slices"
)

// charge is what a transaction costs, in shillings. Only a payment to a paybill has a charge.
func (t *Transaction) charge() int64 {
	if t.Kind == "BusinessPayBill" {
		return 2
	}
	return 0
}

// debitPartyCharges is the charge as results report it.
func (t *Transaction) debitPartyCharges() string {
	if t.charge() == 0 {
		return ""
	}
	return fmt.Sprintf("Business Pay Bill Charge|KES|%d.00", t.charge())
}

// payBusiness pays a till or a paybill from the working account. The end of its number selects the outcome, as that of a phone does.
func (s *Simulator) payBusiness(f fields) (int, any) {
	shillings, isAmount := shillingsOf(f)
	account := f.text("AccountReference")
	switch {
	case !isAmount, f.text("ResultURL") == "", account == "", len(account) > 13:
		return badRequest()
	case f.text("SenderIdentifierType") != "4", f.text("RecieverIdentifierType") != "4":
		return badRequest()
	case !slices.Contains([]string{"BusinessBuyGoods", "BusinessPayBill"}, f.text("CommandID")):
		return badRequest()
	}
	t := s.add(&Transaction{Kind: f.text("CommandID"), Phone: f.text("PartyB"), Account: account, Shillings: shillings})
	outcome := func() string {
		code := t.codeByPhone("SFC_IC0003", "2028")
		switch {
		case credentialCode(f) != "0":
			return credentialCode(f)
		case code == "0" && s.working < shillings+t.charge():
			return "1"
		case code == "0":
			s.working -= shillings + t.charge()
		}
		return code
	}
	return s.process(t, f.text("ResultURL"), outcome, func(reported int64) any {
		return result(t.ID, t.Code, t.Receipt, object{"Amount": reported, "Currency": "KES", "DebitPartyCharges": t.debitPartyCharges()})
	}), acknowledge(t.ID)
}
