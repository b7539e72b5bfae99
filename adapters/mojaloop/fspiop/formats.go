package fspiop

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// The bounds of texts, in characters (§7.2, §7.3).
const (
	maxFSPID          = 32
	maxDescription    = 128
	maxNote           = 128
	maxIdentifier     = 128
	maxName           = 128
	maxExtensionKey   = 32
	maxExtensionValue = 128
	maxExtensions     = 16
	maxPacket         = 32768
)

var (
	amountPattern   = regexp.MustCompile(`^(0|[1-9][0-9]{0,17})(\.[0-9]{0,3}[1-9])?$`)
	uuidPattern     = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-[1-7][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`)
	ulidPattern     = regexp.MustCompile(`^[0-9A-HJKMNP-TV-Z]{26}$`)
	hash256         = regexp.MustCompile(`^[A-Za-z0-9_-]{43}$`)
	codePattern     = regexp.MustCompile(`^[1-9]\d{3}$`)
	dateTimePattern = regexp.MustCompile(`^[1-9]\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(Z|[+-][01]\d:[0-5]\d)$`)
	tokenPattern    = regexp.MustCompile(`^[0-9a-zA-Z]{4,32}$`)
	merchantPattern = regexp.MustCompile(`^\d{1,4}$`)
	scenarioPattern = regexp.MustCompile(`^[A-Z_]{1,32}$`)
	balancePattern  = regexp.MustCompile(`^[1-9]\d{2}$`)
	otpPattern      = regexp.MustCompile(`^\d{3,10}$`)
	latitude        = regexp.MustCompile(`^[+-]?(90(\.0{1,6})?|[1-8]?\d(\.\d{1,6})?)$`)
	longitude       = regexp.MustCompile(`^[+-]?(180(\.0{1,6})?|(1[0-7]\d|[1-9]?\d)(\.\d{1,6})?)$`)
)

// IsAmount tells whether s is an Amount (§7.2.13): decimal, no sign, no exponent, no zero that says nothing, at most 18 digits before
// the point and four behind it.
func IsAmount(s string) bool { return amountPattern.MatchString(s) }

// IsCorrelationID tells whether s may be an id in this version: in 1.x a UUID of versions 1 to 5 in lower case, from 2.0 on also of
// versions 6 and 7, and a ULID in upper case (§7.3.8).
func IsCorrelationID(version Version, s string) bool {
	if uuidPattern.MatchString(s) {
		return version.Major >= 2 || s[14] <= '5'
	}
	return version.Major >= 2 && ulidPattern.MatchString(s)
}

// ParseDateTime reads a DateTime (§7.2.14): ISO 8601 with exactly three digits of a second's fraction, and Z or an offset.
func ParseDateTime(s string) (time.Time, bool) {
	if !dateTimePattern.MatchString(s) {
		return time.Time{}, false
	}
	t, err := time.Parse("2006-01-02T15:04:05.000Z07:00", s)
	return t, err == nil
}

// FormatDateTime writes a DateTime in UTC.
func FormatDateTime(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// FormatDate writes the Date header.
func FormatDate(t time.Time) string { return t.UTC().Format("Mon, 02 Jan 2006 15:04:05 GMT") }

// IsCondition tells whether s may be an IlpCondition or IlpFulfilment: 32 bytes in base64url without padding.
func IsCondition(s string) bool { return hash256.MatchString(s) }

// IsPacket tells whether s may be an IlpPacket: base64url of at most 32768 characters.
func IsPacket(s string) bool {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	padding := strings.TrimLeft(s, alphabet) // packets are long, and a regular expression is slow
	return len(s) <= maxPacket && len(padding) < len(s) && strings.HasPrefix("==", padding)
}

// IsFSPID tells whether s may be the id of an FSP: 1 to 32 characters.
func IsFSPID(s string) bool { return between(s, 1, maxFSPID) }

// IsName tells whether s may be a part of a name: 1 to 128 letters, marks, digits, joiners and . , ' - _ and blanks, not all blank.
func IsName(s string) bool {
	if !between(s, 1, maxName) || strings.TrimSpace(s) == "" {
		return false
	}
	for _, r := range s {
		switch {
		case unicode.IsLetter(r), unicode.IsMark(r), unicode.IsDigit(r), unicode.Is(unicode.Pc, r):
		case r == '\u200c', r == '\u200d': // letters of some scripts are joined by them
		case strings.ContainsRune(" .,'’-", r):
		default:
			return false
		}
	}
	return true
}

// IsDate tells whether s is a day of the calendar, 2006-01-02.
func IsDate(s string) bool {
	_, err := time.Parse(time.DateOnly, s)
	return err == nil && len(s) == len(time.DateOnly) && s[0] != '0'
}

func between(s string, least, most int) bool {
	n := utf8.RuneCountInString(s)
	return n >= least && n <= most
}

// The enumerations.
var (
	partyIDTypes        = []string{"MSISDN", "EMAIL", "PERSONAL_ID", "BUSINESS", "DEVICE", "ACCOUNT_ID", "IBAN", "ALIAS"}
	partyIDTypes2       = append(slices.Clone(partyIDTypes), "CONSENT", "THIRD_PARTY_LINK")
	amountTypes         = []string{"SEND", "RECEIVE"}
	scenarios           = []string{"DEPOSIT", "WITHDRAWAL", "TRANSFER", "PAYMENT", "REFUND"}
	initiators          = []string{"PAYER", "PAYEE"}
	initiatorTypes      = []string{"CONSUMER", "AGENT", "BUSINESS", "DEVICE"}
	transferStates      = []string{StateReceived, StateReserved, StateCommitted, StateAborted}
	requestStates       = []string{StateReceived, StatePending, StateAccepted, StateRejected}
	transactionStates   = []string{StateReceived, StatePending, StateCompleted, StateRejected}
	authorizationTypes  = []string{AuthenticationOTP, "QRCODE", "U2F"}
	authorizationStates = []string{ResponseEntered, ResponseRejected, ResponseResend}
)

// The states of transfers, requests, transactions and bulks (§7.5); each resource has its own few of them.
const (
	StateReceived   = "RECEIVED"
	StateReserved   = "RESERVED"
	StateCommitted  = "COMMITTED"
	StateAborted    = "ABORTED"
	StatePending    = "PENDING"
	StateAccepted   = "ACCEPTED"
	StateRejected   = "REJECTED"
	StateProcessing = "PROCESSING"
	StateCompleted  = "COMPLETED"
)

// IsPartyIDType tells whether s is a type of party identifiers in this version.
func IsPartyIDType(version Version, s string) bool {
	return slices.Contains(partyIDTypes, s) || version.Major >= 2 && slices.Contains(partyIDTypes2, s)
}

// CheckParty checks the identifiers in a path of /parties or /participants, unescaped; subID is "" when there is none. Error 3100
// with the name of the path's parameter.
func CheckParty(version Version, idType, id, subID string) *Error {
	switch {
	case !IsPartyIDType(version, idType):
		return Errorf(CodeValidation, "path Type: %q is not a party identifier type", Shorten(idType, 40))
	case !between(id, 1, maxIdentifier):
		return NewError(CodeValidation, "path ID: an identifier has 1 to 128 characters")
	case id == "." || id == ".." || subID == "." || subID == "..": // they would change the path of a request to an account system
		return NewError(CodeValidation, "path ID: . and .. are not identifiers")
	case subID != "" && !between(subID, 1, maxIdentifier):
		return NewError(CodeValidation, "path SubId: an identifier has 1 to 128 characters")
	}
	return nil
}

// NormalAmount writes a decimal as an Amount: 10.50 becomes 10.5. False when it cannot be one (signs, exponents, too many digits).
func NormalAmount(decimal string) (amount string, ok bool) {
	if whole, fraction, point := strings.Cut(decimal, "."); point {
		decimal = strings.TrimSuffix(whole+"."+strings.TrimRight(fraction, "0"), ".")
	}
	return decimal, IsAmount(decimal)
}
