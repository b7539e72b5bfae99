package darajasim

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"github.com/payhub/payhub/internal/sim"
)

func badRequest() (int, any) { return fault(http.StatusBadRequest, "400.002.02", "Bad Request") }

func (t *Transaction) codeByPhone(unregistered, overLimit string) string {
	for digits, code := range map[string]string{"0001": unregistered, "0002": overLimit, "0005": "4711"} {
		if t.ends(digits) {
			return code
		}
	}
	return "0"
}

func acknowledge(conversation string) object {
	return object{"OriginatorConversationID": conversation, "ConversationID": "AG_1", "ResponseCode": "0"}
}

// result is the body of a result callback. A list of one parameter is a bare object.
func result(conversation, code, id string, parameters object) any {
	var list []object
	for key, value := range parameters {
		list = append(list, object{"Key": key, "Value": value})
	}
	body := object{"ResultCode": code, "OriginatorConversationID": conversation, "TransactionID": id}
	if number, err := strconv.Atoi(code); err == nil {
		body["ResultCode"] = number
	}
	if len(list) == 1 && code == "0" {
		body["ResultParameters"] = object{"ResultParameter": list[0]}
	} else if code == "0" {
		body["ResultParameters"] = object{"ResultParameter": list}
	}
	return object{"Result": body}
}

// WrongCredential is the one SecurityCredential that the simulator rejects.
const WrongCredential = "wrong"

func credentialCode(f fields) string {
	if f.text("SecurityCredential") == WrongCredential {
		return "2001"
	}
	if f.fault == sim.Forbidden {
		return "21"
	}
	return "0"
}

func (s *Simulator) payOut(f fields) (int, any) {
	shillings, ok := shillingsOf(f)
	key := f.text("OriginatorConversationID")
	complete := key != "" && f.text("ResultURL") != "" && len(f.text("Remarks")) >= 2
	if !ok || !complete || len(f.text("PartyB")) != 12 {
		return badRequest()
	}
	if s.byID[key] != nil {
		return fault(http.StatusInternalServerError, "500.002.1001", "Duplicate OriginatorConversationID.")
	}
	t := s.add(&Transaction{Kind: "payout", Phone: f.text("PartyB"), Shillings: shillings, ID: key})
	outcome := func() string {
		code := t.codeByPhone("2040", "8")
		switch {
		case credentialCode(f) != "0":
			return credentialCode(f)
		case code == "0" && s.float < shillings:
			return "1"
		case code == "0":
			s.float -= shillings
		}
		return code
	}
	return s.process(t, f.text("ResultURL"), outcome, func(reported int64) any {
		return result(key, t.Code, t.Receipt, object{"TransactionReceipt": t.Receipt, "TransactionAmount": reported})
	}), acknowledge(key)
}

func (s *Simulator) reverse(f fields) (int, any) {
	shillings, ok := shillingsOf(f)
	if !ok || f.text("RecieverIdentifierType") != "11" {
		return badRequest()
	}
	t := s.add(&Transaction{Kind: "reversal", Account: f.text("TransactionID"), Shillings: shillings})
	outcome := func() string {
		original := s.byID[t.Account]
		switch {
		case credentialCode(f) != "0":
			return credentialCode(f)
		case original == nil || original.Kind == "payout" || original.Code != "0" || original.Shillings != shillings:
			return "R000002"
		case original.reversed:
			return "R000001"
		}
		original.reversed = true
		return "0"
	}
	return s.process(t, f.text("ResultURL"), outcome, func(reported int64) any {
		return result(t.ID, t.Code, t.Receipt, object{"Amount": reported})
	}), acknowledge(t.ID)
}

// answer calls back with the result of a query.
func (s *Simulator) answer(f fields, code string, parameters object) (int, any) {
	s.running.Go(func() { s.Post(f.text("ResultURL"), result("query", code, "SIM0000000", parameters)) })
	return http.StatusOK, acknowledge("query")
}

func (s *Simulator) status(f fields) (int, any) {
	t := s.byID[cmp.Or(f.text("OriginalConversationID"), f.text("TransactionID"))]
	if credentialCode(f) != "0" {
		return s.answer(f, credentialCode(f), nil)
	}
	if t == nil || f.fault == sim.Lagging {
		return s.answer(f, "2033", nil)
	}
	status, listed := map[string]string{"0": "Completed", "": "Processing", "4711": "Parked"}[t.Code]
	if !listed {
		status = "Declined"
	}
	credited := t.Phone
	if t.Kind == "paybill" || t.Kind == "prompt" {
		credited = f.text("PartyA")
	}
	return s.answer(f, "0", object{
		"CreditPartyName": credited + " - Simulated", "DebitPartyCharges": t.debitPartyCharges(),
		"TransactionStatus": status, "ReceiptNo": t.Receipt, "Amount": t.Shillings, "OriginatorConversationID": t.ID,
	})
}

func (s *Simulator) balance(f fields) (int, any) {
	accounts := fmt.Sprintf("Working Account|KES|%d.00|%[1]d.00|0.00|0.00&Utility Account|KES|%d.00|%[2]d.00|0.00|0.00", s.working, s.float)
	return s.answer(f, credentialCode(f), object{"AccountBalance": accounts})
}

var forbiddenInURL = regexp.MustCompile(`(?i)m-?pesa|safaricom|exe|cmd|sql|query`)

func (s *Simulator) register(f fields) (int, any) {
	if s.confirmation != "" {
		return fault(http.StatusInternalServerError, "500.003.1001", "Urls are already registered")
	}
	if f.text("ConfirmationURL") == "" || forbiddenInURL.MatchString(f.text("ValidationURL")+f.text("ConfirmationURL")) {
		return badRequest()
	}
	s.validation, s.confirmation = f.text("ValidationURL"), f.text("ConfirmationURL")
	return http.StatusOK, object{"ResponseCode": "00000000", "ResponseDescription": "Success"}
}

func (t *Transaction) confirmation() object {
	return object{
		"TransID": t.Receipt, "TransAmount": fmt.Sprint(t.Shillings, ".00"), "BillRefNumber": t.Account, "MSISDN": "2547 ***** 149",
		"TransTime": t.at.In(nairobi).Format("20060102150405"),
	}
}

// PayBill lets a customer pay, and returns the receipt; empty if the validation, which is optional, rejects the payment. The
// confirmation of a phone number that ends in 0006 is lost, and that of one in 0007 comes twice.
func (s *Simulator) PayBill(phone, account string, shillings int64, validate bool) (receipt string) {
	s.mu.Lock()
	t := s.add(&Transaction{Kind: "paybill", Phone: phone, Account: account, Shillings: shillings})
	validation, confirmation, body := s.validation, s.confirmation, t.confirmation()
	s.mu.Unlock()
	if validate {
		if code, delivered := s.Post(validation, body); delivered && code != "0" {
			return ""
		}
	}
	s.mu.Lock()
	t.Code = "0"
	s.mu.Unlock()
	if !t.ends("0006") {
		s.Post(confirmation, body)
	}
	if t.ends("0007") {
		s.Post(confirmation, body)
	}
	return t.Receipt
}

var nairobi = time.FixedZone("EAT", 3*60*60)

const pageSize = 3

// pull lists what customers have paid in a period. Its first pages are small, so that a few payments need several.
func (s *Simulator) pull(f fields) (int, any) {
	from, badStart := time.ParseInLocation(time.DateTime, f.text("StartDate"), nairobi)
	to, badEnd := time.ParseInLocation(time.DateTime, f.text("EndDate"), nairobi)
	if badStart != nil || badEnd != nil {
		return badRequest()
	}
	var rows []object
	for _, t := range s.transactions {
		if t.at.Before(from) || t.at.Unix() > to.Unix() {
			continue
		}
		if t.Code == "0" && (t.Kind == "paybill" || t.Kind == "prompt") {
			rows = append(rows, object{
				"transactionId": t.Receipt, "msisdn": 722000000, "billreference": t.Account, "amount": t.Shillings,
				"trxDate": t.at.In(nairobi).Format("2006-01-02T15:04:05") + "Z",
			})
		}
	}
	offset, err := strconv.Atoi(f.text("OffSetValue"))
	end := 2*offset + pageSize
	if s.OffsetCountsPages {
		offset, end = offset*pageSize, (offset+1)*pageSize
	}
	if err != nil || offset < 0 || offset >= len(rows) {
		return http.StatusOK, object{"ResponseCode": "1001"}
	}
	return http.StatusOK, object{"ResponseCode": "1000", "TotalRecords": len(rows), "Response": [][]object{rows[offset:min(end, len(rows))]}}
}
