package backoffice

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/hub/internal/operators/action/breaks"
	"github.com/payhub/payhub/hub/internal/operators/action/instances"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	placeactions "github.com/payhub/payhub/hub/internal/operators/action/places"
)

// actionRoute is an endpoint that requests an action.
type actionRoute struct {
	pattern string
	decode  func(*request) (action.Request, error)
	// slow gives it the time to read or write every row of a large batch.
	slow bool
}

// post returns the route of a kind whose request is the JSON body. fromPath adds the values of the path, and may be nil.
func post[R any](path string, with func(R) action.Request, fromPath func(*R, *pathValues)) actionRoute {
	return postUpTo(maxBody, path, with, fromPath)
}

func postUpTo[R any](limit int64, path string, with func(R) action.Request, fromPath func(*R, *pathValues)) actionRoute {
	return actionRoute{pattern: "POST " + path, decode: func(r *request) (action.Request, error) {
		var body R
		values := pathValues{request: r}
		if fromPath != nil {
			fromPath(&body, &values)
		}
		if values.err != nil {
			return action.Request{}, values.err
		}
		err := r.readUpTo(limit, &body)
		return with(body), err
	}}
}

func (r actionRoute) slowly() actionRoute {
	r.slow = true
	return r
}

// after has a check of the path precede the reading of the body, so that what does not exist gets a 404 whatever the body is.
func (r actionRoute) after(check func(*request) error) actionRoute {
	decode := r.decode
	r.decode = func(request *request) (action.Request, error) {
		if err := check(request); err != nil {
			return action.Request{}, err
		}
		return decode(request)
	}
	return r
}

// pathValues reads the values of a path, and keeps the first error.
type pathValues struct {
	request *request
	err     error
}

func (p *pathValues) text(name string) string {
	value, err := p.request.text(name)
	p.err = cmp.Or(p.err, err)
	return value
}

func (p *pathValues) key(what string) int64 {
	key, err := p.request.key("key", what)
	p.err = cmp.Or(p.err, err)
	return key
}

// storeActions are planned from the operations store.
func (k kinds) storeActions() []actionRoute {
	return slices.Concat(k.paymentActions(), k.instanceActions(), k.breakActions(), []actionRoute{
		post("/api/v1/webhooks/{tenant}/{id}/disable", k.admin.DisableWebhook().With, func(r *admin.WebhookEnd, p *pathValues) {
			r.Tenant, r.Webhook = p.text("tenant"), p.text("id")
		}),
		post("/api/v1/api-keys/{tenant}/{key}/stop", k.admin.StopKey().With, func(r *admin.KeyStop, p *pathValues) {
			r.Tenant, r.Key = p.text("tenant"), p.text("key")
		}),
	})
}

// engineActions work without an operations store.
func (k kinds) engineActions() []actionRoute {
	batch := func(r *payments.BatchApproval, p *pathValues) { r.Batch = p.text("batchId") }
	return append(k.placeActions(),
		post("/api/v1/inbox/{key}/{action}", k.settleMessage, func(r *messageSettlement, p *pathValues) {
			r.message, r.how = p.text("key"), contract.InboxAction(p.text("action"))
		}).after(func(r *request) error { return breaks.CheckSettlement(contract.InboxAction(r.PathValue("action"))) }),
		post("/api/v1/api-keys/{tenant}/{key}/issue", k.admin.IssueKey().With, func(r *admin.KeyIssue, p *pathValues) {
			r.Tenant, r.Client = p.text("tenant"), p.text("key")
		}),
		post("/api/v1/api-keys/{tenant}/{key}/rotate", k.admin.RotateKey().With, func(r *admin.KeyRotation, p *pathValues) {
			r.Tenant, r.Client = p.text("tenant"), p.text("key")
		}),
		post("/api/v1/api-keys/{tenant}/{key}/revoke", k.admin.RevokeKey().With, func(r *admin.KeyRevocation, p *pathValues) {
			r.Tenant, r.Key = p.text("tenant"), p.text("key")
		}),
		post("/api/v1/recovery", k.admin.Recover().With, nil),
		post("/api/v1/recovery/skip", k.admin.SkipRecovery().With, nil),
		postUpTo(maxSettingsBody, "/api/v1/settings", k.admin.ApplySettings().With, nil),
		post("/api/v1/batches/{batchId}/approve", k.payments.ApproveBatch().With, batch).slowly(),
		post("/api/v1/batches/{batchId}/approve-new-rows", k.payments.ApproveNewRows().With, batch).slowly(),
	)
}

// maxSettingsBody fits about a thousand tenants.
const maxSettingsBody = 1 << 20

func (k kinds) paymentActions() []actionRoute {
	leg := func(r *payments.LegOrder, p *pathValues) { r.Payment = p.text("id") }
	refund := func(r *payments.RefundOrder, p *pathValues) { r.Payment = p.text("id") }
	return []actionRoute{
		post("/api/v1/transfers/{id}/decide", k.payments.Decide().With, func(r *payments.Decision, p *pathValues) { r.Payment = p.text("id") }),
		post("/api/v1/transfers/{id}/refund", k.payments.Refund().With, refund),
		post("/api/v1/transfer/{id}/refund", k.payments.Refund().With, refund),
		post("/api/v1/transfers/{id}/assign", k.payments.Assign().With, func(r *payments.Assignment, p *pathValues) { r.Payment = p.text("id") }),
		post("/api/v1/transfers/{id}/return", k.payments.Return().With, func(r *payments.ReturnReport, p *pathValues) {
			r.Payment = p.text("id")
		}),
		post("/api/v1/transfers/{id}/correct", k.payments.Correct().With, func(r *payments.Correction, p *pathValues) { leg(&r.LegOrder, p) }),
		post("/api/v1/transfers/{id}/recover", k.payments.RecoverReceivable().With, func(r *payments.Recovery, p *pathValues) {
			leg(&r.LegOrder, p)
		}),
		post("/api/v1/transfers/{id}/write-off", k.payments.WriteOff().With, leg),
		post("/api/v1/transfers/{id}/pay-again", k.payments.PayAgain().With, func(r *payments.FailedStart, p *pathValues) {
			r.Payment = p.text("id")
		}),
	}
}

// singleRepair is the body of a request whose path selects the incidents.
type singleRepair struct {
	instances.Repair
	payment  string
	incident int64
}

// singleCancellation is the body of a request whose path names the instance.
type singleCancellation struct {
	Reason   string `json:"reason"`
	instance int64
}

func (k kinds) instanceActions() []actionRoute {
	repair := func(r singleRepair) action.Request {
		return k.instances.RetryOrResolve(instances.Resolution{Repair: r.Repair, Payment: r.payment, Incident: r.incident})
	}
	cancel := func(r singleCancellation) action.Request {
		key := json.Number(strconv.FormatInt(r.instance, 10))
		return k.instances.Cancel().With(instances.Cancellation{Reason: r.Reason, Keys: []json.Number{key}})
	}
	return []actionRoute{
		post("/api/v1/transfers/{id}/retry", repair, func(r *singleRepair, p *pathValues) { r.payment = p.text("id") }),
		post("/api/v1/incidents/{key}/resolve", repair, func(r *singleRepair, p *pathValues) { r.incident = p.key("an incident") }),
		post("/api/v1/incidents/resolve", k.instances.RetryOrResolve, nil),
		post("/api/v1/instances/cancel", k.instances.Cancel().With, nil),
		post("/api/v1/instances/migrate", k.instances.MigrateWith, nil),
		post("/api/v1/instances/{key}/cancel", cancel, func(r *singleCancellation, p *pathValues) { r.instance = p.key("an instance") }),
		post("/api/v1/instances/{key}/variables", k.instances.SetVariables().With, func(r *instances.VariableChange, p *pathValues) {
			r.Instance = p.key("an instance")
		}),
		post("/api/v1/instances/{key}/move", k.instances.Move().With, func(r *instances.Destination, p *pathValues) {
			r.Instance = p.key("an instance")
		}),
	}
}

// messageSettlement is the body of POST /api/v1/inbox/{key}/{action}.
type messageSettlement struct {
	Reason string `json:"reason"`
	contract.Attachment
	message string
	how     contract.InboxAction
}

func (k kinds) settleMessage(r messageSettlement) action.Request {
	return k.breaks.Settle().With(breaks.Settlement{
		Selection: breaks.Selection{Reason: r.Reason}, How: r.how, Message: r.message, Attach: r.Attachment,
	})
}

func (k kinds) breakActions() []actionRoute {
	settle := func(how contract.InboxAction) func(breaks.Selection) action.Request {
		return func(s breaks.Selection) action.Request {
			return k.breaks.Settle().With(breaks.Settlement{Selection: s, How: how})
		}
	}
	book := k.breaks.Book().With
	endRule := func(r breaks.RuleEnd) action.Request { return book(breaks.BookingOrder{EndRule: &r}) }
	run := func(r *breaks.StatementOrder, p *pathValues) { r.Run = p.text("id") }
	return []actionRoute{
		post("/api/v1/reconciliations/{id}/withdraw", k.breaks.WithdrawStatement().With, run),
		post("/api/v1/reconciliations/{id}/accept", k.breaks.AcceptStatement().With, run),
		post("/api/v1/breaks/assign", k.breaks.AssignBreak().With, nil),
		post("/api/v1/breaks/note", k.breaks.NoteBreak().With, nil),
		post("/api/v1/breaks/dismiss", settle(contract.InboxDismiss), nil),
		post("/api/v1/breaks/compensate", settle(contract.InboxCompensate), nil),
		post("/api/v1/breaks/refund", settle(contract.InboxRefund), nil),
		post("/api/v1/breaks/book", func(r breaks.RowBooking) action.Request { return book(breaks.BookingOrder{Rows: &r}) }, nil),
		post("/api/v1/breaks/reverse", func(r breaks.Selection) action.Request { return book(breaks.BookingOrder{Reverse: &r}) }, nil),
		post("/api/v1/booking-rules/{tenant}/{id}/end", endRule, func(r *breaks.RuleEnd, p *pathValues) {
			r.Tenant, r.Break = p.text("tenant"), p.text("id")
		}),
		post("/api/v1/day-closes/{tenant}/{date}/sign", k.breaks.SignDay().With, func(r *breaks.Signature, p *pathValues) {
			r.Tenant, r.Date = p.text("tenant"), p.text("date")
		}),
	}
}

func (k kinds) placeActions() []actionRoute {
	account := func(r *placeactions.AccountChange, p *pathValues) {
		r.Tenant, r.Account = p.text("tenant"), p.text("account")
	}
	onRail := func(r *placeactions.RailChange, p *pathValues) { r.Tenant, r.Rail = p.text("tenant"), p.text("rail") }
	named := func(r *placeactions.SubmissionName, p *pathValues) {
		r.Tenant, r.Rail, r.ID = p.text("tenant"), p.text("rail"), p.text("id")
	}
	hasQueue := func(r *request) error {
		_, err := k.places.QueueOf(r.Context(), placeactions.SubmissionName{Tenant: r.PathValue("tenant"), Rail: r.PathValue("rail")})
		return err
	}
	const maxResponseBody = rail.MaxFileSize/3*4 + maxBody
	return []actionRoute{
		post("/api/v1/ledgers/{tenant}/accounts", k.places.OpenAccount().With, func(r *placeactions.Opening, p *pathValues) {
			r.Tenant = p.text("tenant")
		}),
		post("/api/v1/ledgers/{tenant}/accounts/{account}/fund", k.places.Fund().With, func(r *placeactions.Funding, p *pathValues) {
			account(&r.AccountChange, p)
		}),
		post("/api/v1/ledgers/{tenant}/accounts/{account}/block", k.places.BlockAccount().With, account),
		post("/api/v1/ledgers/{tenant}/accounts/{account}/unblock", k.places.UnblockAccount().With, account),
		post("/api/v1/ledgers/{tenant}/accounts/{account}/set", k.places.SetAttributes().With, func(r *placeactions.Attributes, p *pathValues) {
			account(&r.AccountChange, p)
		}),
		post("/api/v1/ledgers/{tenant}/resume", k.places.ResumeLedger().With, func(r *placeactions.Resumption, p *pathValues) {
			r.Tenant = p.text("tenant")
		}).slowly(),
		post("/api/v1/places/{tenant}/confirm-move", k.places.ConfirmMove().With, func(r *placeactions.Relocation, p *pathValues) {
			r.Tenant = p.text("tenant")
		}),
		post("/api/v1/rails/{tenant}/{rail}/pause", k.places.PauseRail().With, onRail),
		post("/api/v1/rails/{tenant}/{rail}/resume", k.places.ResumeRail().With, onRail),
		post("/api/v1/rails/{tenant}/{rail}/register", k.places.RegisterRail().With, onRail),
		post("/api/v1/submissions/{tenant}/{rail}/{id}/seal", k.places.SealSubmission().With, named).after(hasQueue),
		post("/api/v1/submissions/{tenant}/{rail}/{id}/decide", k.places.DecideSubmission().With,
			func(r *placeactions.SubmissionDecision, p *pathValues) { named(&r.SubmissionName, p) }).after(hasQueue).slowly(),
		postUpTo(maxResponseBody, "/api/v1/rails/{tenant}/{rail}/responses", k.places.UploadResponse().With,
			func(r *placeactions.Response, p *pathValues) { named(&r.SubmissionName, p) }).after(hasQueue).slowly(),
	}
}
