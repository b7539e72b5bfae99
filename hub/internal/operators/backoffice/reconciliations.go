package backoffice

import (
	"context"
	"crypto/sha256"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"

	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/breaks"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// MaxStatement is the size limit of a statement file, in bytes.
const MaxStatement = 32 << 20

// ReconciliationRequest is the body of POST /api/v1/reconciliations.
type ReconciliationRequest struct {
	Tenant    string         `json:"tenantId"`
	Date      string         `json:"date"`
	Statement *StatementFile `json:"statement,omitempty"`
}

// StatementFile is the statement of a scheme, provider or bank.
type StatementFile struct {
	ops.StatementOptions
	// Content is base64 in JSON. Without it the statement is read from Rail.
	Content []byte `json:"content"`
}

// reconciliationAPI starts reconciliations and serves their reports.
type reconciliationAPI struct {
	maskers
	store      *ops.Store
	reconciler *reconcile.Service
}

// startReconciliation serves POST /api/v1/reconciliations.
func (a *reconciliationAPI) startReconciliation(r *request) (any, error) {
	if a.reconciler == nil {
		return nil, breaks.ErrCannotReconcile
	}
	q, err := r.query("dryRun")
	if err != nil {
		return nil, err
	}
	run := ops.Reconciliation{By: r.actor}
	if run.DryRun, err = q.flag("dryRun"); err != nil {
		return nil, err
	}
	if run.ID, err = r.actionID(); err != nil {
		return nil, err
	}
	var body ReconciliationRequest
	if err := r.readUpTo(MaxStatement/3*4+maxBody, &body); err != nil {
		return nil, err
	}
	if err := action.CheckTenant(r.Context(), body.Tenant); err != nil {
		return nil, err
	}
	run.Tenant, run.Date = body.Tenant, body.Date
	var content []byte
	if s := body.Statement; s != nil {
		unprintable := func(text string) bool { return !action.Printable(text, maxParameter) }
		if len(s.Content) == 0 && s.Rail == "" || slices.ContainsFunc([]string{s.Name, s.Rail, s.Account, s.Window, s.SaveAs}, unprintable) {
			return nil, wrong("a statement needs content or a rail; each of its options has at most %d printable bytes", maxParameter)
		}
		run.Statement, content = &s.StatementOptions, s.Content
	}
	started, err := a.reconciler.Start(r.Context(), run, content)
	switch {
	case errors.As(err, new(reconcile.InvalidError)):
		return nil, refuse(http.StatusBadRequest, "see docs/guides/operate/reconcile.md", "%v", err)
	case err != nil:
		return nil, err
	case started.Tenant != run.Tenant || started.Date != run.Date || started.DryRun != run.DryRun || (started.Statement == nil) != (run.Statement == nil):
		return nil, refuse(http.StatusConflict, "use a new one", "%s was already used for a different reconciliation", headerCorrelation)
	}
	noteRun(r.Context(), started, content)
	return accepted{started}, nil
}

// noteRun identifies an uploaded file by its checksum, so that an auditor can compare it with the provider's own.
func noteRun(ctx context.Context, run ops.Reconciliation, content []byte) {
	auth.NoteEffect(ctx, "reconciliation %s of %s for %s is started with dryRun=%t", run.ID, run.Tenant, run.Date, run.DryRun)
	switch s := run.Statement; {
	case s == nil:
	case len(content) > 0:
		auth.NoteEffect(ctx, "statement of %d bytes with sha256:%x is uploaded with rail=%q replace=%t",
			len(content), sha256.Sum256(content), s.Rail, s.Replace)
		if len(s.Columns) > 0 {
			auth.NoteEffect(ctx, "statement is read with the columns %q, which are saved as the layout %q", s.Columns, s.SaveAs)
		}
		if s.Reference != "" || s.End != "" || len(s.Ignore) > 0 {
			auth.NoteEffect(ctx, "statement is read with reference=%q end=%q ignore=%q", s.Reference, s.End, s.Ignore)
		}
		if notation, _ := json.Marshal(s.TableNotation); string(notation) != "{}" { // It has only strings, numbers and booleans.
			auth.NoteEffect(ctx, "statement is read with %s", notation)
		}
	default:
		auth.NoteEffect(ctx, "statement is read from the rail %q", s.Rail)
	}
}

// previewStatement serves POST /api/v1/statements/preview. It stores nothing.
func (a *reconciliationAPI) previewStatement(r *request) (any, error) {
	if a.reconciler == nil {
		return nil, breaks.ErrCannotReconcile
	}
	if err := r.plain(); err != nil {
		return nil, err
	}
	var body struct {
		Tenant    string        `json:"tenantId"`
		Date      string        `json:"date"`
		Statement StatementFile `json:"statement"`
	}
	if err := r.readUpTo(MaxStatement/3*4+maxBody, &body); err != nil {
		return nil, err
	}
	if err := action.CheckTenant(r.Context(), body.Tenant); err != nil {
		return nil, err
	}
	preview, err := a.reconciler.Inspect(r.Context(), body.Tenant, body.Date, body.Statement.StatementOptions, body.Statement.Content)
	if errors.As(err, new(reconcile.InvalidError)) {
		return nil, wrong("%v", err)
	}
	auth.NoteEffect(r.Context(), "nothing is changed: a preview of a statement")
	return preview, err
}

// listReconciliations serves GET /api/v1/reconciliations.
func (a *reconciliationAPI) listReconciliations(r *request) (any, error) {
	q, err := r.parameters("tenant", "date", "state")
	if err != nil {
		return nil, err
	}
	return ops.NewReconciliations(a.store).List(r.Context(), ops.ReconciliationFilter{Tenant: q.Get("tenant"), Date: q.Get("date"), State: q.Get("state")}, q.page)
}

// showReconciliation serves GET /api/v1/reconciliations/{id}: the progress of a run, or its result.
func (a *reconciliationAPI) showReconciliation(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	return a.reconciliation(r)
}

func (a *reconciliationAPI) reconciliation(r *request) (ops.Reconciliation, error) {
	id, err := r.text("id")
	if err != nil {
		return ops.Reconciliation{}, err
	}
	return ops.NewReconciliations(a.store).Get(r.Context(), id)
}

// listBreaks serves GET /api/v1/reconciliations/{id}/breaks.
func (a *reconciliationAPI) listBreaks(r *request) (any, error) {
	q, err := r.parameters("kind")
	if err != nil {
		return nil, err
	}
	run, err := a.reconciliation(r)
	if err != nil {
		return nil, err
	}
	q.page.Ascending = q.Get("order") != "desc"
	return ops.NewReconciliations(a.store).Breaks(r.Context(), run.ID, ops.BreakKind(q.Get("kind")), q.page)
}

var reportColumns = []string{
	"tenantId", "date", "record", "kind", "source", "side", "transactionId", "state", "count", "amount", "currency", "foundCount", "foundAmount", "foundCurrency",
	"account", "evidence", "detail", "inboxKey",
}

// exportReconciliation serves GET /api/v1/reconciliations/{id}/report.csv: the totals, the warnings and every break.
func (a *reconciliationAPI) exportReconciliation(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	run, err := a.reconciliation(r)
	if err != nil {
		return nil, err
	}
	if run.Result == nil {
		return nil, refuse(http.StatusConflict, "see GET /api/v1/reconciliations/{id}", "the reconciliation is %s and has no report", run.State)
	}
	ctx := context.WithoutCancel(r.Context()) // each page has its own timeout
	return document{csvType, func(w io.Writer) error { return a.writeReport(ctx, w, run) }}, nil
}

func (a *reconciliationAPI) writeReport(ctx context.Context, w io.Writer, run ops.Reconciliation) error {
	out := csv.NewWriter(w)
	_ = out.Write(reportColumns) // out.Error reports failed writes
	write := func(cells ...string) {
		_ = out.Write(a.harmless(ctx, reportColumns, append([]string{run.Tenant, run.Date}, cells...)))
	}
	for _, t := range run.Result.Totals {
		total := func(source, side string, hub *ops.Sum, found ops.Sum) {
			count, amount, currency := "", "", ""
			if hub != nil {
				count, amount, currency = strconv.FormatInt(hub.Count, 10), hub.Amount, t.Currency
			} else if found.Count == 0 {
				return
			}
			write("total", "", source, side, "", "", count, amount, currency, strconv.FormatInt(found.Count, 10), found.Amount, t.Currency, "", "", "", "")
		}
		total("books", "debit", &t.HubDebits, t.BooksDebits)
		total("books", "credit", &t.HubCredits, t.BooksCredits)
		total("books", "fee", nil, t.BooksFees)
		total("statement", "", nil, t.Statement)
		total("statement", "fee", nil, t.StatementFees)
	}
	if s := run.Result.Statement; s != nil {
		for _, e := range s.Explained {
			write("explained", e.Kind, "statement", "", "", "", "", "", "", strconv.FormatInt(e.Count, 10), e.Amount, e.Currency, "", "", "", "")
		}
	}
	for _, warning := range run.Result.Warnings {
		write("warning", "", "", "", "", "", "", "", "", "", "", "", "", "", warning, "")
	}
	for page := (ops.Page{Limit: 1000, Ascending: true}); ; {
		breaks, err := ops.NewReconciliations(a.store).Breaks(ctx, run.ID, "", page)
		if err != nil {
			return err
		}
		for _, b := range breaks.Items {
			write("break", string(b.Kind), b.Source, b.Side, b.TransactionID, b.State, "", b.Amount, b.Currency, "", b.FoundAmount, b.FoundCurrency,
				b.Account, b.Evidence, b.Detail, b.InboxKey)
		}
		page.After = breaks.Next
		if out.Flush(); out.Error() != nil || breaks.Next == "" {
			return out.Error()
		}
	}
}
