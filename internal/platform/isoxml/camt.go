package isoxml

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

// Account is the element Acct.
type Account struct {
	IBAN  string `xml:"Id>IBAN"`
	Other string `xml:"Id>Othr>Id"`
}

// ID returns the account's IBAN or number without spaces.
func (a Account) ID() string { return strings.Join(strings.Fields(cmp.Or(a.IBAN, a.Other)), "") }

// Balance is the element Bal.
type Balance struct {
	Type      string `xml:"Tp>CdOrPrtry>Cd"`
	Amount    Amount `xml:"Amt"`
	Indicator string `xml:"CdtDbtInd"`
	Date      string `xml:"Dt>Dt"`
	Time      string `xml:"Dt>DtTm"`
}

// Entry is the element Ntry.
type Entry struct {
	Reference         string `xml:"NtryRef"`
	ServicerReference string `xml:"AcctSvcrRef"`
	Amount            Amount `xml:"Amt"`
	Indicator         string `xml:"CdtDbtInd"`
	Reversal          bool   `xml:"RvslInd"`
	Status            struct {
		Text string `xml:",chardata"` // before version 7
		Code string `xml:"Cd"`
	} `xml:"Sts"`
	Date      string    `xml:"BookgDt>Dt"`
	Time      string    `xml:"BookgDt>DtTm"`
	SubFamily string    `xml:"BkTxCd>Domn>Fmly>SubFmlyCd"`
	Charges   []Charges `xml:"Chrgs"`
	Batch     struct {
		Batch
		Count string `xml:"NbOfTxs"`
	} `xml:"NtryDtls>Btch"`
	Details []*Transaction `xml:"NtryDtls>TxDtls"`
	Text    string         `xml:"AddtlNtryInf"`
}

// Batch has the ids that the account's holder has given to a file of payments, and to its block.
type Batch struct {
	Message string `xml:"MsgId"`
	Block   string `xml:"PmtInfId"`
}

// id prefers that of the block, because a bank may put its own into MsgId.
func (b Batch) id() string { return cmp.Or(strings.TrimSpace(b.Block), strings.TrimSpace(b.Message)) }

// Transaction is the element TxDtls.
type Transaction struct {
	References struct {
		Batch
		EndToEnd    string `xml:"EndToEndId"`
		UETR        string `xml:"UETR"`
		Instruction string `xml:"InstrId"`
		Transaction string `xml:"TxId"`
		Servicer    string `xml:"AcctSvcrRef"`
		Clearing    string `xml:"ClrSysRef"`
	} `xml:"Refs"`
	Amount     Amount    `xml:"Amt"`
	OldAmount  Amount    `xml:"AmtDtls>TxAmt>Amt"` // before version 3
	Instructed Amount    `xml:"AmtDtls>InstdAmt>Amt"`
	Indicator  string    `xml:"CdtDbtInd"`
	Charges    []Charges `xml:"Chrgs"`
	Creditor   Account   `xml:"RltdPties>CdtrAcct"`
	Structured []string  `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
	Texts      []string  `xml:"RmtInf>Ustrd"`
	Return     *struct {
		Code string `xml:"Rsn>Cd"`
	} `xml:"RtrInf"`
}

// Charges are those of an entry or a transaction.
type Charges struct {
	Amounts []Amount `xml:"Amt"` // before version 3
	Records []struct {
		Amount   Amount `xml:"Amt"`
		Included *bool  `xml:"ChrgInclInd"`
	} `xml:"Rcrd"`
}

// includedFee adds up the charges in a currency, without those that the bank books as entries of their own.
func includedFee(all []Charges, currency money.Currency) (minor int64, err error) {
	for _, charges := range all {
		amounts := slices.Clone(charges.Amounts)
		for _, record := range charges.Records {
			if record.Included == nil || *record.Included {
				amounts = append(amounts, record.Amount)
			}
		}
		for _, charge := range amounts {
			fee, err := charge.Parse()
			if err != nil {
				return 0, err
			}
			if fee.Currency == currency {
				minor += fee.Minor
			}
		}
	}
	return minor, nil
}

// Kind is what an entry's codes say that a movement is.
type Kind int

// The kinds.
const (
	Payment Kind = iota
	Reversal
	Charge
	Interest
	Sweep
)

// kinds are the sub-families of the bank transaction codes that are no payments.
var kinds = map[string]Kind{
	"CHRG": Charge, "FEES": Charge, "COMM": Charge, "COMT": Charge, "TAXE": Charge, "INTR": Interest,
	"SWEP": Sweep, "TOPG": Sweep, "ZABA": Sweep, "RRTN": Reversal,
}

// Booking is what an entry says. Its amounts are negative for money that has left the account.
type Booking struct {
	// Booked is false for an entry that is pending or only announced.
	Booked bool
	Amount money.Amount
	Parts  []Part
	// Sum is that of the parts. It differs from Amount if a batch entry contradicts itself.
	Sum money.Amount
}

// Part is a whole entry, or one transaction of a batch entry.
type Part struct {
	Kind   Kind
	Amount money.Amount
	// Fee is the charge that the amount of a payment includes, in minor units.
	Fee int64
	// IDs are the bank's references for this part alone, best first. They may be empty or placeholders.
	IDs     []string
	Details *Transaction
	// Batch is the id of a file of payments, if the part names that and no payment of its own.
	Batch string
	// Count is the number of payments that the bank states for such a part, or 0.
	Count int
	// SharedCharge is true for the charge of a whole batch entry, whose Details are empty.
	SharedCharge bool
}

// Read checks an entry, and splits it into its transactions if each has an amount in the entry's currency.
func (e Entry) Read() (b Booking, err error) {
	if b.Amount, err = e.Amount.Signed(e.Indicator); err != nil {
		return b, err
	}
	switch status := strings.TrimSpace(e.Status.Text + e.Status.Code); status {
	case "BOOK":
		b.Booked = true
	case "PDNG", "INFO", "FUTR":
	default:
		return b, fmt.Errorf("the status %.20q of the entry is unknown", status)
	}
	lacksAmount := func(d *Transaction) bool { return cmp.Or(d.Amount, d.OldAmount).Currency != e.Amount.Currency }
	if len(e.Details) > 1 && !slices.ContainsFunc(e.Details, lacksAmount) {
		return e.split(b)
	}
	var only Transaction
	if len(e.Details) == 1 {
		only = *e.Details[0]
	}
	if len(only.Charges) == 0 {
		only.Charges = e.Charges
	}
	only.References.Batch = cmp.Or(e.Batch.Batch, only.References.Batch)
	whole, err := e.part(&only, b.Amount, e.ServicerReference, only.References.Servicer)
	whole.Count, _ = strconv.Atoi(strings.TrimSpace(e.Batch.Count)) // A count that is no number states nothing.
	b.Parts, b.Sum = []Part{whole}, b.Amount
	return b, err
}

// split adds the transactions of a batch entry. Their amounts may lack the charges that the entry's amount includes.
func (e Entry) split(b Booking) (Booking, error) {
	sum, fees := money.Amount{Currency: b.Amount.Currency}, int64(0)
	b.Parts = make([]Part, 0, len(e.Details)+1)
	for _, d := range e.Details {
		amount, err := cmp.Or(d.Amount, d.OldAmount).Signed(cmp.Or(d.Indicator, e.Indicator))
		if err != nil {
			return b, err
		}
		if sum, err = sum.Add(amount); err != nil {
			return b, err
		}
		part, err := e.part(d, amount, d.References.Servicer)
		if err != nil {
			return b, err
		}
		b.Parts, fees = append(b.Parts, part), fees+part.Fee
	}
	shared, err := includedFee(e.Charges, sum.Currency)
	b.Sum = b.Amount
	switch sum.Minor - b.Amount.Minor {
	case 0:
	case fees:
		for i := range b.Parts {
			b.Parts[i].Amount.Minor -= b.Parts[i].Fee
		}
	case shared:
		charge := money.Amount{Minor: -shared, Currency: sum.Currency}
		b.Parts = append(b.Parts, Part{Kind: Charge, Amount: charge, Details: &Transaction{}, SharedCharge: true})
	default:
		b.Sum = sum
	}
	return b, err
}

func (e Entry) part(d *Transaction, amount money.Amount, ids ...string) (p Part, err error) {
	p = Part{Kind: kinds[strings.TrimSpace(e.SubFamily)], Amount: amount, IDs: ids, Details: d}
	if own := strings.TrimSpace(d.References.EndToEnd); own == "" || own == "NOTPROVIDED" || own == d.References.id() {
		p.Batch = d.References.id()
	}
	if d.Return != nil || e.Reversal && p.Kind == Payment {
		p.Kind = Reversal
	}
	if p.Kind == Payment {
		p.Fee, err = includedFee(d.Charges, amount.Currency)
	}
	return p, err
}
