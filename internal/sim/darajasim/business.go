package darajasim

import "slices"

// businessCharge is what a payment to a till or a paybill costs, in shillings.
const businessCharge = 2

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
		case code == "0" && s.working < shillings+businessCharge:
			return "1"
		case code == "0":
			s.working -= shillings + businessCharge
		}
		return code
	}
	return s.process(t, f.text("ResultURL"), outcome, func(reported int64) any {
		return result(t.ID, t.Code, t.Receipt, object{"Amount": reported, "Currency": "KES", "DebitPartyCharges": businessCharge})
	}), acknowledge(t.ID)
}
