package mojaloop

import "errors"

var errUnknownCredit = errors.New("it is not known whether the payee is credited, so no response is sent to the scheme: resolve the incident to query the account system again, or cancel the instance and decide the payment")
