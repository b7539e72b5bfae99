// Package iso20022 converts between FSPIOP and the ISO 20022 JSON messages of a Mojaloop scheme. It is pure.
//
// Both formats have the same paths, callbacks, headers and signatures. A transport calls Encode before it signs a message, and Decode
// after it has verified one. Everything above the transport sees FSPIOP only.
//
//	PUT /parties and its error     acmt.024
//	POST, PUT /quotes              pacs.081, pacs.082
//	POST /transfers                pacs.008
//	POST, PUT /fxQuotes            pacs.091, pacs.092
//	POST /fxTransfers              pacs.009
//	other callbacks and errors     pacs.002
//
// Encode is a function of its arguments alone, so a resend has the same bytes on every node. It reports the fields that ISO 20022 has no
// place for, and fails if one of them is an amount. Decode leaves the validation of values to package fspiop.
//
// This package is not part of the supported API, and may change in any release.
package iso20022
