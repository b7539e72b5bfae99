package moneytask

import (
	"encoding/base64"

	"github.com/payhub/payhub/flows/contract"
)

// icons are SVG paths on a square of 18 by 18.
var icons = map[contract.Step]string{
	contract.StepExchange:      "M3 6h12l-3-3M15 12H3l3 3",                       // two arrows
	contract.StepFee:           "M4 14L14 4M4 4h3v3H4zM11 11h3v3h-3z",            // a per cent sign
	contract.StepSplit:         "M2 9h6l4-5h4M8 9l4 5h4",                         // a fork
	contract.StepPrepare:       "M3 8a5 5 0 1 0 10 0A5 5 0 1 0 3 8M12 12l4 4",    // a magnifier
	contract.StepReserve:       "M4 8h10v8H4zM6 8V5a3 3 0 0 1 6 0v3",             // a closed lock
	contract.StepDeliver:       "M9 2v9M6 8l3 3 3-3M3 11v4h12v-4",                // an arrow into a tray
	contract.StepBook:          "M4 2h10v14H4zM6 9l2 2 4-5",                      // a ticked page
	contract.StepTransfer:      "M2 9h13M11 5l4 4-4 4",                           // an arrow
	contract.StepRelease:       "M4 8h10v8H4zM6 8V5a3 3 0 0 1 6-1",               // an open lock
	contract.JobPaymentStart:   "M5 3l10 6-10 6z",                                // a play button
	contract.JobPaymentRepeat:  "M15 9a6 6 0 1 1-2-4.5M14 1v4h-4",                // a round arrow
	contract.JobPaymentAsk:     "M2 3h14v9H8l-4 4v-4H2z",                         // a speech bubble
	contract.JobPaymentBalance: "M2 4h14v11H2zM16 8h-5v3h5",                      // a wallet
	contract.JobPaymentTally:   "M4 3v12M7.5 3v12M11 3v12M14.5 3v12M2 13l14.5-8", // tally marks
}

// iconOf returns the icon of a task as a data URL.
func iconOf(step contract.Step) string {
	svg := `<svg xmlns="http://www.w3.org/2000/svg" width="18" height="18" viewBox="0 0 18 18"><path d="` + icons[step] +
		`" fill="none" stroke="#0b6e4f" stroke-width="1.5" stroke-linecap="round" stroke-linejoin="round"/></svg>`
	return "data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString([]byte(svg))
}
