package fineractdouble

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

func (s *Server) listSavings(c *call) answer {
	external := c.URL.Query().Get("externalId")
	offset, _ := strconv.Atoi(c.URL.Query().Get("offset"))
	limit, err := strconv.Atoi(c.URL.Query().Get("limit"))
	if err != nil || limit <= 0 {
		limit = 200
	}
	found := []any{}
	total := 0
	accounts := c.bank.accounts
	if strings.Contains(c.URL.Query().Get("orderBy"), "total_savings_amount_on_hold") { // the only other order that the simulator knows
		accounts = slices.SortedStableFunc(slices.Values(accounts),
			func(a, b *account) int { return cmp.Compare(b.held().Minor, a.held().Minor) })
	}
	for _, a := range accounts {
		if a.group || external != "" && a.externalID != external {
			continue
		}
		if total >= offset && len(found) < limit {
			found = append(found, s.savings(a, ""))
		}
		total++
	}
	return answer{200, map[string]any{"totalFilteredRecords": total, "pageItems": found}}
}

func (a *account) held() money.Amount {
	return money.Amount{Minor: a.balance().Minor - a.available().Minor, Currency: a.currency}
}

func (s *Server) showSavings(c *call) answer {
	a := cmp.Or(c.bank.byID(c.PathValue("id")), c.bank.byExternal(c.PathValue("external")))
	if a == nil {
		return noSavings(c.PathValue("id") + c.PathValue("external"))
	}
	return answer{200, s.savings(a, c.URL.Query().Get("associations"))}
}

// savings is an account as the savings API shows it.
func (s *Server) savings(a *account, with string) map[string]any {
	status, value := 300, "Active"
	if a.closed {
		status, value = 600, "Closed"
	}
	product, charged := s.productOf(a), money.Amount{Currency: a.currency}
	for _, l := range a.lines {
		if l.kind == typeFee && !l.reversed {
			charged.Minor += l.amount.Minor
		}
	}
	shown := map[string]any{
		"id": a.id, "accountNo": a.number(), "externalId": a.externalID, "clientId": a.clientID, "clientName": a.holder,
		"status":    map[string]any{"id": status, "value": value, "active": !a.closed && !a.pending, "closed": a.closed},
		"subStatus": map[string]any{"block": a.blocked == "BLOCK", "blockDebit": a.blocked == "BLOCK_DEBIT", "blockCredit": a.blocked == "BLOCK_CREDIT"},
		"currency":  shownCurrency(a.currency, product.WholeUnits), "savingsAmountOnHold": decimal(a.held()),
		"timeline": map[string]any{"activatedOnDate": date(a.opened)}, "lockinPeriodFrequency": product.LockinDays,
		"depositType":    map[string]any{"id": 100, "code": "depositAccountType.savingsDeposit", "value": "Savings"},
		"allowOverdraft": product.Overdraft > 0, "withdrawalFeeForTransfers": product.QuotesFee,
		"summary": map[string]any{"accountBalance": decimal(a.balance()), "availableBalance": decimal(a.available()), "totalWithdrawalFees": decimal(charged)},
	}
	shown["savingsProductName"], shown["enforceMinRequiredBalance"] = "Wallet", product.MinimumBalance > 0
	for name, minor := range map[string]int64{"minRequiredBalance": product.MinimumBalance, "overdraftLimit": product.Overdraft} {
		shown[name] = decimal(money.Amount{Minor: minor, Currency: a.currency})
	}
	if product.FixedDeposit {
		shown["depositType"] = map[string]any{"id": 200, "code": "depositAccountType.fixedDeposit", "value": "Fixed Deposit"}
	}
	if a.group {
		shown["groupId"] = a.clientID
		delete(shown, "clientId")
		delete(shown, "clientName")
	}
	if with == "charges" || with == "all" {
		shown["charges"] = product.charges(a)
	}
	if with == "transactions" || with == "all" {
		list := []any{}
		for i := len(a.lines) - 1; i >= 0; i-- { // the newest first
			list = append(list, transaction(a, a.lines[i]))
		}
		shown["transactions"] = list
	}
	return shown
}

func shownCurrency(currency money.Currency, whole bool) map[string]any {
	places, _ := currency.Scale()
	if whole {
		places = 0
	}
	return map[string]any{"code": currency, "decimalPlaces": places}
}

func transaction(a *account, l *line) map[string]any {
	shown := map[string]any{
		"id": l.id, "accountId": a.id, "amount": decimal(l.amount), "runningBalance": decimal(l.balance), "date": date(l.at), "submittedOnDate": date(l.at),
		"reversed": l.reversed, "releaseTransactionId": l.releaseID, "currency": shownCurrency(a.currency, a.product.WholeUnits),
		"transactionType": map[string]any{
			"id": l.kind, "deposit": l.kind == typeDeposit, "withdrawal": l.kind == typeWithdrawal,
			"amountHold": l.kind == typeHold, "amountRelease": l.kind == typeRelease,
		},
	}
	shown["entryType"] = "DEBIT"
	if l.kind == typeDeposit || l.kind == typeRelease {
		shown["entryType"] = "CREDIT"
	}
	if l.reason != "" {
		shown["reasonForBlock"] = l.reason
	}
	if l.note != "" {
		shown["note"] = l.note
	}
	if l.receipt != "" && l.kind != typeHold && l.kind != typeRelease {
		shown["paymentDetailData"] = map[string]any{
			"id": l.id, "paymentType": paymentType(max(l.paymentType, 1)), "accountNumber": a.externalID, "checkNumber": l.check,
			"routingCode": l.routing, "receiptNumber": l.receipt, "bankNumber": "",
		}
	}
	return shown
}

func (s *Server) commandSavings(c *call) answer {
	a := c.bank.byID(c.PathValue("id"))
	if a == nil {
		return noSavings(c.PathValue("id"))
	}
	switch c.URL.Query().Get("command") {
	case "approve":
	case "activate":
		a.pending = false
	case "block":
		a.blocked = "BLOCK"
	case "blockDebit":
		a.blocked = "BLOCK_DEBIT"
	case "blockCredit":
		a.blocked = "BLOCK_CREDIT"
	case "unblock", "unblockDebit", "unblockCredit":
		a.blocked = ""
	case "close":
		if a.balance().Minor != 0 {
			return failed(403, "error.msg.savingsaccount.close.results.in.balance.not.zero", "The account has a balance", "")
		}
		a.closed = true
	default:
		return failed(400, "error.msg.unrecognized.command", "The command is not supported", "command")
	}
	return processed(a, 0)
}

func processed(a *account, resource int64) answer {
	return answer{200, map[string]any{"officeId": 1, "clientId": a.clientID, "savingsId": a.id, "resourceId": resource}}
}

func (s *Server) commandTransaction(c *call) answer {
	a := c.bank.byID(c.PathValue("id"))
	if a == nil {
		return noSavings(c.PathValue("id"))
	}
	var text json.RawMessage
	var day, format string
	l := &line{at: s.today(c.bank)}
	if no := c.fields(map[string]any{
		"transactionAmount": &text, "transactionDate": &day, "locale": nil, "dateFormat": &format, "paymentTypeId": &l.paymentType,
		"accountNumber": nil, "checkNumber": &l.check,
		"routingCode": &l.routing, "receiptNumber": &l.receipt, "bankNumber": nil, "note": &l.note, "reasonForBlock": &l.reason, "lienAllowed": nil,
	}); no != nil {
		return *no
	}
	amount, err := wireAmount{Amount: text, Currency: string(a.currency)}.parse()
	if err != nil || amount.Minor <= 0 {
		return failed(400, "validation.msg.savingsaccount.transactionAmount.not.greater.than.zero", "The amount is invalid", "transactionAmount")
	}
	l.amount = amount
	command := c.URL.Query().Get("command")
	switch {
	case command != "deposit" && command != "withdrawal" && command != "holdAmount":
		return failed(400, "error.msg.unrecognized.command", "The command is not supported", "command")
	case command == "holdAmount" && l.reason == "":
		return failed(400, "validation.msg.savingsaccount.reasonForBlock.cannot.be.blank", "reasonForBlock is mandatory", "reasonForBlock")
	case l.paymentType < 0 || l.paymentType > PaymentTypes:
		return noPaymentType()
	}
	if day != "" {
		var no *answer
		l.at, no = s.dated(c.bank, day, format, "error.msg.savingsaccount.transaction.in.the.future")
		if no != nil {
			return *no
		}
	}
	l.kind = map[string]int{"deposit": typeDeposit, "withdrawal": typeWithdrawal, "holdAmount": typeHold}[command]
	if no := s.rejects(c.bank, a, l); no != nil {
		return *no
	}
	s.postWithCharges(c.bank, a, l)
	return processed(a, l.id)
}

// rejects applies the rules of the savings API. It holds on a blocked account, and up to the limit of an overdraft that is used up.
func (s *Server) rejects(b *bank, a *account, l *line) *answer {
	debit := l.amount.Minor
	for _, fee := range s.productOf(a).feesOn(l, a.lines) {
		debit += fee.Minor
	}
	switch {
	case l.kind == typeHold && (a.closed || a.pending):
		return new(failed(400, "validation.msg.savingsaccount.not.in.active.state", "The account is not active", "status"))
	case l.kind == typeHold && l.amount.Minor > max(a.withdrawable().Minor, a.product.Overdraft):
		return new(failed(400, "validation.msg.savingsaccount.insufficient.balance", "Insufficient balance", ""))
	case l.kind == typeHold:
		return nil
	case a.closed || a.pending:
		return new(failed(400, "error.msg.savingsaccount.transaction.account.is.not.active", "The account is not active", "transactionDate"))
	case !a.allows(l.kind == typeWithdrawal):
		return new(failed(403, blockCodes[a.blocked], "The account is blocked", ""))
	case l.kind == typeWithdrawal && !a.covers(debit, 0):
		return new(insufficient())
	case b.closed:
		return new(accountingClosed())
	}
	return nil
}

func (s *Server) commandOneTransaction(c *call) answer {
	a := c.bank.byID(c.PathValue("id"))
	if a == nil {
		return noSavings(c.PathValue("id"))
	}
	for _, l := range a.lines {
		if strconv.FormatInt(l.id, 10) != c.PathValue("transaction") {
			continue
		}
		switch command := c.URL.Query().Get("command"); {
		case command == "releaseAmount" && l.kind == typeHold && l.releaseID == 0:
			s.releaseHold(c, a, l)
			l.reason = ""
			return processed(a, l.releaseID)
		case command == "releaseAmount":
			return failed(400, "validation.msg.savingsaccount.amount.validation.msg.amount.is.not.on.hold", "The amount is not on hold", "amount")
		case command == "reverse" && l.reversed:
			return noTransaction()
		case (command == "undo" || command == "reverse") && !l.reversed && l.kind == typeDeposit && !a.covers(l.amount.Minor, 0):
			return insufficient()
		case (command == "undo" || command == "reverse") && !l.reversed && l.kind != typeHold:
			l.reversed, l.balance.Minor = true, 0
			return processed(a, l.id)
		default:
			return failed(403, "error.msg.savingsaccount.transaction."+command+".not.allowed", "Not allowed on this transaction", "")
		}
	}
	return noTransaction()
}

func noTransaction() answer {
	return failed(404, "error.msg.saving.account.trasaction.id.invalid", "The transaction does not exist", "")
}
