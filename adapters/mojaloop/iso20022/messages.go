package iso20022

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/internal/platform/schemeid"
)

const (
	tx          = "CdtTrfTxInf"
	txID        = tx + ".PmtId.TxId"
	endToEndID  = tx + ".PmtId.EndToEndId"
	instrID     = tx + ".PmtId.InstrId"
	settled     = tx + ".IntrBkSttlmAmt"
	bearer      = tx + ".ChrgBr"
	instruction = tx + ".InstrForCdtrAgt"
	packet      = tx + ".VrfctnOfTerms.IlpV4PrepPacket"
	underlying  = tx + ".UndrlygCstmrCdtTrf"
	expiry      = "GrpHdr.PmtInstrXpryDtTm"

	maxReason = 105
)

// creditTransfer is the frame of all messages with one transaction.
var creditTransfer = all(
	fixed("GrpHdr.NbOfTxs", "1"),
	fixed("GrpHdr.SttlmInf.SttlmMtd", "CLRG"),
	required(txID, settled+".Ccy", settled+"."+active),
	part{decode: func(c *conversion) {
		if count := c.iso.get("GrpHdr.NbOfTxs"); count != nil && count != "1" {
			c.fail(fspiop.CodeValidation, "GrpHdr.NbOfTxs is not 1")
		}
	}},
)

// pathID repeats the path's ID in the body of a response.
var pathID = part{
	encode: func(c *conversion) { c.iso.set(txID, schemeid.ToULID(c.ID)) },
	decode: func(c *conversion) {
		if schemeid.FromULID(c.iso.text(txID)) != c.ID {
			c.fail(fspiop.CodeValidation, "%s is not the ID in the path", txID)
		}
	},
}

var (
	payer = party("payer", tx+".Dbtr", tx+".DbtrAgt", tx+".DbtrAcct")
	payee = party("payee", tx+".Cdtr", tx+".CdtrAgt", tx+".CdtrAcct")
)

var quotesPost = all(
	creditTransfer,
	required(endToEndID, bearer, tx+".Dbtr.Id", tx+".Cdtr.Id"),
	identifier("quoteId", txID),
	identifier("transactionId", endToEndID),
	dateTime("expiration", expiry),
	payer,
	payee,
	money("amount", settled, active),
	mapped("amountType", bearer, chargeBearer, infallible(amountType)),
	field("transactionType.scenario", tx+".Purp.Prtry"),
	part{encode: encodePurpose, decode: decodePurpose},
)

func chargeBearer(amountType string) string {
	if amountType == "RECEIVE" {
		return "DEBT"
	}
	return "CRED"
}

func amountType(chargeBearer string) string {
	if chargeBearer == "DEBT" {
		return "RECEIVE"
	}
	return "SEND"
}

// The members of a refund and of any other quote that share InstrId and InstrInf.
var (
	refundMembers = all(
		identifier("transactionType.refundInfo.originalTransactionId", instrID),
		mapped("transactionType.refundInfo.refundReason", instruction+".InstrInf", same, infallible(asNote)),
		fixed(instruction+".Cd", "REFD"),
	)
	paymentMembers = all(
		identifier("transactionRequestId", instrID),
		mapped("note", instruction+".InstrInf", same, infallible(asNote)),
	)
)

func asNote(text string) string { return fspiop.Shorten(text, 128) }

func encodePurpose(c *conversion) {
	if c.fspiop.get("transactionType.refundInfo") != nil {
		refundMembers.encode(c)
	} else {
		paymentMembers.encode(c)
	}
	// The receiver derives the initiator, which is therefore omitted only if it differs.
	initiator, kind := initiatorOf(c.iso)
	for path, derived := range map[string]string{"transactionType.initiator": initiator, "transactionType.initiatorType": kind} {
		if c.fspiop.text(path) == derived {
			c.fspiop.take(path)
		}
	}
}

func decodePurpose(c *conversion) {
	if isRefund(c.iso) && c.iso.get(instrID) != nil {
		refundMembers.decode(c)
	} else {
		paymentMembers.decode(c)
	}
	initiator, kind := initiatorOf(c.iso)
	c.fspiop.set("transactionType.initiator", initiator)
	c.fspiop.set("transactionType.initiatorType", kind)
	c.fspiop.set("transactionType.scenario", cmp.Or(c.fspiop.text("transactionType.scenario"), "TRANSFER")) // Purp is optional
}

func isRefund(iso tree) bool { return iso.text(instruction+".Cd") == "REFD" }

// initiatorOf returns the payee for a quote that follows a request to pay, and otherwise the payer.
func initiatorOf(iso tree) (initiator, kind string) {
	initiator, path := "PAYER", tx+".Dbtr"
	if iso.get(instrID) != nil && !isRefund(iso) {
		initiator, path = "PAYEE", tx+".Cdtr"
	}
	if iso.get(path+".Id.OrgId") != nil {
		return initiator, "BUSINESS"
	}
	return initiator, "CONSUMER"
}

// terms converts the ILP packet. The condition has no member of its own, because a packet of version 4 contains it.
var terms = all(required(packet, expiry), dateTime("expiration", expiry), field("ilpPacket", packet), part{
	encode: func(c *conversion) {
		condition := conditionOf(c)
		if condition != c.fspiop.takeText("condition") {
			c.fail(fspiop.CodeValidation, "the condition is not that of the ILP packet")
		}
	},
	decode: func(c *conversion) { c.fspiop.set("condition", conditionOf(c)) },
})

func conditionOf(c *conversion) string {
	condition, err := ilp.PrepareCondition(c.iso.text(packet))
	if err != nil {
		c.fail(fspiop.CodeValidation, "%s is not an ILP packet of version 4", packet)
	}
	return condition
}

var quotesPut = all(
	creditTransfer,
	pathID,
	terms,
	money("transferAmount", settled, active),
	money("payeeReceiveAmount", tx+".InstdAmt", historic),
	money("payeeFspFee", tx+".ChrgsInf.Amt", historic),
	part{encode: func(c *conversion) {
		repeatParties(c, c.Destination, c.Source)
		if c.iso.get(tx+".ChrgsInf") != nil {
			c.iso.set(tx+".ChrgsInf.Agt", c.iso.get(tx+".CdtrAgt"))
		}
	}},
)

var transfersPost = all(
	creditTransfer,
	identifier("transferId", txID),
	terms,
	money("amount", settled, active),
	part{encode: func(c *conversion) { repeatParties(c, c.fspiop.text("payerFsp"), c.fspiop.text("payeeFsp")) }},
	required(tx+".DbtrAgt"+institutionID, tx+".CdtrAgt"+institutionID),
	field("payerFsp", tx+".DbtrAgt"+institutionID),
	field("payeeFsp", tx+".CdtrAgt"+institutionID),
)

// exchange converts what all messages about a currency conversion have. prefix is the FSPIOP object that holds it.
func exchange(prefix string) part {
	return all(
		creditTransfer,
		dateTime(prefix+"expiration", expiry),
		identifier(prefix+"determiningTransferId", endToEndID),
		field(prefix+"initiatingFsp", tx+".Dbtr"+institutionID),
		field(prefix+"counterPartyFsp", tx+".Cdtr"+institutionID),
		money(prefix+"sourceAmount", underlying+".InstdAmt", historic),
		money(prefix+"targetAmount", settled, active),
		part{encode: func(c *conversion) {
			for _, side := range []string{".Dbtr", ".Cdtr"} {
				institution := c.iso.get(tx + side + institutionID)
				c.iso.set(underlying+side+".Id.OrgId.Othr.Id", institution)
				c.iso.set(underlying+side+"Agt"+institutionID, institution)
			}
		}},
	)
}

var conversionTerms = all(
	exchange("conversionTerms."),
	identifier("conversionTerms.conversionId", instrID),
	field("conversionTerms.amountType", instruction+".InstrInf"),
)

// unknownAmount converts the side of a conversion that the provider is to compute. ISO 20022 requires a value, which is 0.
func unknownAmount(fspiopPath, isoPath string) part {
	return part{
		encode: func(c *conversion) { c.iso.set(isoPath, cmp.Or(c.iso.text(isoPath), "0")) },
		decode: func(c *conversion) {
			if c.fspiop.text(fspiopPath) == "0" {
				c.fspiop.take(fspiopPath)
			}
		},
	}
}

var fxQuotesPost = all(
	conversionTerms,
	identifier("conversionRequestId", txID),
	unknownAmount("conversionTerms.sourceAmount.amount", underlying+".InstdAmt."+historic),
	unknownAmount("conversionTerms.targetAmount.amount", settled+"."+active),
)

var exchangeCondition = field("condition", tx+".VrfctnOfTerms.Sh256Sgntr")

var fxQuotesPut = all(conversionTerms, pathID, exchangeCondition)

var fxTransfersPost = all(
	exchange(""),
	identifier("commitRequestId", txID),
	exchangeCondition,
	part{encode: func(c *conversion) { c.fspiop.take("amountType") }}, // both amounts are fixed, so it has no meaning any more
)

// status is pacs.002 for a transfer or a conversion, whose states have different names in FSPIOP.
func status(stateName string) part {
	return all(
		required("TxInfAndSts.TxSts"),
		state(stateName, "TxInfAndSts.TxSts"),
		field("fulfilment", "TxInfAndSts.ExctnConf"),
		dateTime("completedTimestamp", "TxInfAndSts.PrcgDt.DtTm"),
	)
}

var statusError = reason("TxInfAndSts.StsRsnInf.Rsn", "Prtry", "TxInfAndSts.StsRsnInf.AddtlInf")

// reason converts an error. The code is written to the member choice of isoPath. textPath is empty if the message has no description,
// and the receiver then uses the code's standard text.
func reason(isoPath, choice, textPath string) part {
	const code, description = "errorInformation.errorCode", "errorInformation.errorDescription"
	return part{
		encode: func(c *conversion) {
			number, text := c.fspiop.takeText(code), []rune(c.fspiop.text(description))
			c.iso.set(isoPath+"."+choice, number)
			complete := slices.Equal(text, []rune(fspiop.Lookup(number).Text))
			if textPath != "" {
				c.iso.set(textPath, string(text[:min(len(text), maxReason)]))
				complete = len(text) <= maxReason
			}
			if complete {
				c.fspiop.take(description)
			}
		},
		decode: func(c *conversion) {
			number := cmp.Or(c.iso.text(isoPath+".Prtry"), c.iso.text(isoPath+".Cd"))
			if number == "" {
				c.fail(fspiop.CodeMissingElement, "%s.%s is missing", isoPath, choice)
			}
			c.fspiop.set(code, number)
			c.fspiop.set(description, asNote(cmp.Or(c.iso.text(textPath), fspiop.Lookup(number).Text, "Error "+number)))
		},
	}
}
