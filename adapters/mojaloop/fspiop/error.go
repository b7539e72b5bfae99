package fspiop

import (
	"fmt"
	"net/http"

	"github.com/payhub/payhub/internal/platform/canonical"
)

// Error is what is wrong with a message, as the API says it: a code of §7.6 and a description for people. It is answered at once
// (HTTP status and Body) when it is seen before a request was accepted, and sent as a callback to …/error afterwards.
type Error struct {
	Code        string
	Description string
	Extensions  []Extension
	// HTTP overrides the status that the code has, as 405 does; 0 leaves it.
	HTTP int
}

// NewError makes an error of a code. A description that is too long for the API is cut; an empty one becomes the code's own text.
func NewError(code, description string) *Error {
	if description == "" {
		description = Lookup(code).Text
	}
	return &Error{Code: code, Description: description}
}

// Errorf makes an error of a code with a formatted description.
func Errorf(code, format string, args ...any) *Error {
	return NewError(code, fmt.Sprintf(format, args...))
}

// MethodNotAllowed is the answer to a method that a resource does not have: 3000 with HTTP 405.
func MethodNotAllowed(method string, resource Resource) *Error {
	return &Error{Code: CodeClientError, Description: "the resource " + string(resource) + " has no method " + method, HTTP: http.StatusMethodNotAllowed}
}

// Error says the code and the description.
func (e *Error) Error() string { return e.Code + ": " + e.Description }

// Status is the HTTP status of a synchronous answer.
func (e *Error) Status() int {
	if e.HTTP != 0 {
		return e.HTTP
	}
	return Lookup(e.Code).HTTP
}

// Information is the error as a message carries it, with a description of the length the API allows.
func (e *Error) Information() ErrorInformation {
	info := ErrorInformation{ErrorCode: e.Code, ErrorDescription: Shorten(e.Description, maxDescription)}
	if len(e.Extensions) > 0 {
		info.ExtensionList = &ExtensionList{Extension: e.Extensions}
	}
	return info
}

// Body is the error as the body of an answer or of a callback: canonical JSON.
func (e *Error) Body() []byte {
	body, err := canonical.JSON(ErrorBody{ErrorInformation: e.Information()})
	if err != nil {
		panic("fspiop: an error that is not JSON: " + err.Error()) // strings always are
	}
	return body
}

// Shorten cuts a text to at most so many characters, the last one an ellipsis when something is missing.
func Shorten(text string, most int) string {
	runes := 0
	cut := 0
	for i := range text {
		if runes == most-1 {
			cut = i
		}
		if runes++; runes > most {
			return text[:cut] + "…"
		}
	}
	return text
}

// ErrorInformation says what went wrong: a code of four digits and 1 to 128 characters (§7.4.2).
type ErrorInformation struct {
	ErrorCode        string         `json:"errorCode"`
	ErrorDescription string         `json:"errorDescription"`
	ExtensionList    *ExtensionList `json:"extensionList,omitempty"`
}

// Err is the information as an error.
func (i ErrorInformation) Err() *Error {
	e := &Error{Code: i.ErrorCode, Description: i.ErrorDescription}
	if i.ExtensionList != nil {
		e.Extensions = i.ExtensionList.Extension
	}
	return e
}

// ErrorBody is the body of every PUT …/error and of every synchronous error.
type ErrorBody struct {
	ErrorInformation ErrorInformation `json:"errorInformation"`
}

// DecodeError reads the body of a PUT …/error.
func DecodeError(version Version, body []byte) (ErrorBody, *Error) {
	return decode(version, body, func(r *reader, n node) ErrorBody {
		return ErrorBody{ErrorInformation: r.errorInformation(n.required("errorInformation"))}
	})
}
