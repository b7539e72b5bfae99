package ops

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// AddLateReturns calls [ops.AddLateReturns].
func AddLateReturns(ctx context.Context, s *Store, transfers ...*Transfer) error {
	return ops.AddLateReturns(ctx, s, transfers...)
}

// AddSuspense calls [ops.AddSuspense].
func AddSuspense(ctx context.Context, s *Store, t *Transfer) error {
	return ops.AddSuspense(ctx, s, t)
}

// Alone calls [ops.Alone].
func Alone(ctx context.Context, s *Store, do func(context.Context) error) error {
	return ops.Alone(ctx, s, do)
}

// Backlogs calls [ops.Backlogs].
func Backlogs(ctx context.Context, s *Store, limit int, now time.Time) (map[payment.Place]Backlog, bool, error) {
	return ops.Backlogs(ctx, s, limit, now)
}

// BatchEventOf calls [ops.BatchEventOf].
func BatchEventOf(process, name string) string {
	return ops.BatchEventOf(process, name)
}

// BreakKinds calls [ops.BreakKinds].
func BreakKinds() []BreakKind {
	return ops.BreakKinds()
}

// CallerPayments calls [ops.CallerPayments].
func CallerPayments(ctx context.Context, s *Store, f CallerFilter, p Page) (List[Transfer], error) {
	return ops.CallerPayments(ctx, s, f, p)
}

// ClearTail calls [ops.ClearTail].
func ClearTail(ctx context.Context, tail *Store) error {
	return ops.ClearTail(ctx, tail)
}

// CompleteUntil calls [ops.CompleteUntil].
func CompleteUntil(ctx context.Context, s *Store, partition int32) (int64, error) {
	return ops.CompleteUntil(ctx, s, partition)
}

// ConfirmReads calls [ops.ConfirmReads].
func ConfirmReads(ctx context.Context, s *Store) error {
	return ops.ConfirmReads(ctx, s)
}

// Corrected calls [ops.Corrected].
func Corrected(ctx context.Context, s *Store, id string) (int64, error) {
	return ops.Corrected(ctx, s, id)
}

// DebtInCollection calls [ops.DebtInCollection].
func DebtInCollection(ctx context.Context, s *Store, tenant, account string) (Receivable, error) {
	return ops.DebtInCollection(ctx, s, tenant, account)
}

// Draws calls [ops.Draws].
func Draws(ctx context.Context, s *Store, id string) ([]Transfer, error) {
	return ops.Draws(ctx, s, id)
}

// DueWebhooks calls [ops.DueWebhooks].
func DueWebhooks(ctx context.Context, s *Store, now time.Time) ([]string, error) {
	return ops.DueWebhooks(ctx, s, now)
}

// Fact calls [ops.Fact].
func Fact(name string, value json.RawMessage) (json.RawMessage, bool) {
	return ops.Fact(name, value)
}

// ForgetWebhook calls [ops.ForgetWebhook].
func ForgetWebhook(ctx context.Context, s *Store, id string) error {
	return ops.ForgetWebhook(ctx, s, id)
}

// Heartbeat calls [ops.Heartbeat].
func Heartbeat(ctx context.Context, s *Store, at int64, complete []int32) error {
	return ops.Heartbeat(ctx, s, at, complete)
}

// InboundOfReceipt calls [ops.InboundOfReceipt].
func InboundOfReceipt(receipt []byte, receiver, now int64) *InboundChange {
	return ops.InboundOfReceipt(receipt, receiver, now)
}

// IsAboutPayment calls [ops.IsAboutPayment].
func IsAboutPayment(process string) bool {
	return ops.IsAboutPayment(process)
}

// IsActionVariable calls [ops.IsActionVariable].
func IsActionVariable(name string) bool {
	return ops.IsActionVariable(name)
}

// IsBatchVariable calls [ops.IsBatchVariable].
func IsBatchVariable(name string) bool {
	return ops.IsBatchVariable(name)
}

// IsHeldBatch calls [ops.IsHeldBatch].
func IsHeldBatch(process, name string) bool {
	return ops.IsHeldBatch(process, name)
}

// IsSettlement calls [ops.IsSettlement].
func IsSettlement(process string) bool {
	return ops.IsSettlement(process)
}

// IsSettlementVariable calls [ops.IsSettlementVariable].
func IsSettlementVariable(process, name string) bool {
	return ops.IsSettlementVariable(process, name)
}

// Jobs calls [ops.Jobs].
func Jobs(runner *periodic.Runner) Option {
	return ops.Jobs(runner)
}

// LastUsed calls [ops.LastUsed].
func LastUsed(ctx context.Context, s *Store) (int64, error) {
	return ops.LastUsed(ctx, s)
}

// LegsOf calls [ops.LegsOf].
func LegsOf(ctx context.Context, payer string, p *payment.Payment) []payment.Line {
	return ops.LegsOf(ctx, payer, p)
}

// Log calls [ops.Log].
func Log(log *slog.Logger) Option {
	return ops.Log(log)
}

// MarkTail calls [ops.MarkTail].
func MarkTail(ctx context.Context, tail *Store, backup int64) error {
	return ops.MarkTail(ctx, tail, backup)
}

// NewBatches calls [ops.NewBatches].
func NewBatches(s *Store) Batches {
	return ops.NewBatches(s)
}

// NewBookings calls [ops.NewBookings].
func NewBookings(s *Store) Bookings {
	return ops.NewBookings(s)
}

// NewBreakCases calls [ops.NewBreakCases].
func NewBreakCases(s *Store) BreakCases {
	return ops.NewBreakCases(s)
}

// NewChanges calls [ops.NewChanges].
func NewChanges(partition int32, after int64) *Changes {
	return ops.NewChanges(partition, after)
}

// NewDays calls [ops.NewDays].
func NewDays(s *Store) Days {
	return ops.NewDays(s)
}

// NewEventLog calls [ops.NewEventLog].
func NewEventLog(s *Store) EventLog {
	return ops.NewEventLog(s)
}

// NewFinder calls [ops.NewFinder].
func NewFinder(store *Store) Finder {
	return ops.NewFinder(store)
}

// NewJournal calls [ops.NewJournal].
func NewJournal(s *Store) Journal {
	return ops.NewJournal(s)
}

// NewModels calls [ops.NewModels].
func NewModels(store *Store) Models {
	return ops.NewModels(store)
}

// NewOpenWork calls [ops.NewOpenWork].
func NewOpenWork(s *Store) OpenWork {
	return ops.NewOpenWork(s)
}

// NewPaymentRecords calls [ops.NewPaymentRecords].
func NewPaymentRecords(s *Store) PaymentRecords {
	return ops.NewPaymentRecords(s)
}

// NewReconciliations calls [ops.NewReconciliations].
func NewReconciliations(s *Store) Reconciliations {
	return ops.NewReconciliations(s)
}

// NewStatements calls [ops.NewStatements].
func NewStatements(s *Store) Statements {
	return ops.NewStatements(s)
}

// NewWorkNotices calls [ops.NewWorkNotices].
func NewWorkNotices(s *Store) WorkNotices {
	return ops.NewWorkNotices(s)
}

// Open calls [ops.Open].
func Open(ctx context.Context, address string, chosen ...Option) (*Store, error) {
	return ops.Open(ctx, address, chosen...)
}

// OpenByRail calls [ops.OpenByRail].
func OpenByRail(ctx context.Context, s *Store) (map[payment.Place]OpenCount, error) {
	return ops.OpenByRail(ctx, s)
}

// OpenReceivables calls [ops.OpenReceivables].
func OpenReceivables(ctx context.Context, s *Store, started Period, p Page) (List[Receivable], error) {
	return ops.OpenReceivables(ctx, s, started, p)
}

// OpenSuspense calls [ops.OpenSuspense].
func OpenSuspense(ctx context.Context, s *Store, started Period, p Page) (List[Transfer], error) {
	return ops.OpenSuspense(ctx, s, started, p)
}

// PaymentsNamed calls [ops.PaymentsNamed].
func PaymentsNamed(ctx context.Context, s *Store, reference string) ([]*payment.Payment, error) {
	return ops.PaymentsNamed(ctx, s, reference)
}

// ReadLateChanges calls [ops.ReadLateChanges].
func ReadLateChanges(ctx context.Context, s *Store, since int64) (map[int64]int64, error) {
	return ops.ReadLateChanges(ctx, s, since)
}

// ReadMoney calls [ops.ReadMoney].
func ReadMoney(ctx context.Context, s *Store, period string, now time.Time) (MoneyFlow, error) {
	return ops.ReadMoney(ctx, s, period, now)
}

// ReadPayment calls [ops.ReadPayment].
func ReadPayment(ctx context.Context, s *Store, tenant, transactionID string) (*payment.Payment, int64, error) {
	return ops.ReadPayment(ctx, s, tenant, transactionID)
}

// ReadRequest calls [ops.ReadRequest].
func ReadRequest(ctx context.Context, s *Store, instance int64) (journal.Request, error) {
	return ops.ReadRequest(ctx, s, instance)
}

// ReadRewindState calls [ops.ReadRewindState].
func ReadRewindState(ctx context.Context, s *Store) (RewindState, error) {
	return ops.ReadRewindState(ctx, s)
}

// ReadTopics calls [ops.ReadTopics].
func ReadTopics(ctx context.Context, s *Store) (TopicProgress, error) {
	return ops.ReadTopics(ctx, s)
}

// ReadWaiting calls [ops.ReadWaiting].
func ReadWaiting(ctx context.Context, s *Store) (Waiting, error) {
	return ops.ReadWaiting(ctx, s)
}

// ReasonOf calls [ops.ReasonOf].
func ReasonOf(t *Transfer) string {
	return ops.ReasonOf(t)
}

// RefundsOf calls [ops.RefundsOf].
func RefundsOf(ctx context.Context, s *Store, transactionID string) ([]Transfer, error) {
	return ops.RefundsOf(ctx, s, transactionID)
}

// Retention calls [ops.Retention].
func Retention(after time.Duration) Option {
	return ops.Retention(after)
}

// ReturnsOf calls [ops.ReturnsOf].
func ReturnsOf(ctx context.Context, s *Store, ids ...string) (map[string][]*payment.Payment, error) {
	return ops.ReturnsOf(ctx, s, ids...)
}

// Rewind calls [ops.Rewind].
func Rewind(ctx context.Context, s, tail *Store, backup int64, ends map[int32]int64) error {
	return ops.Rewind(ctx, s, tail, backup, ends)
}

// SavepointPartitions calls [ops.SavepointPartitions].
func SavepointPartitions(ctx context.Context, s *Store, backup int64) ([]int32, error) {
	return ops.SavepointPartitions(ctx, s, backup)
}

// SetSavepoint calls [ops.SetSavepoint].
func SetSavepoint(ctx context.Context, s *Store, partition int32, backup int64, checkpoint Progress) error {
	return ops.SetSavepoint(ctx, s, partition, backup, checkpoint)
}

// Skip calls [ops.Skip].
func Skip(ctx context.Context, s *Store, partition int32, after int64, through Progress, missing int64) error {
	return ops.Skip(ctx, s, partition, after, through, missing)
}

// TailMark calls [ops.TailMark].
func TailMark(ctx context.Context, tail *Store) (int64, error) {
	return ops.TailMark(ctx, tail)
}

// TransfersByID calls [ops.TransfersByID].
func TransfersByID(ctx context.Context, s *Store, ids ...string) ([]Transfer, error) {
	return ops.TransfersByID(ctx, s, ids...)
}

// TransfersChangedAfter calls [ops.TransfersChangedAfter].
func TransfersChangedAfter(ctx context.Context, s *Store, changedAt, instance int64, limit int) ([]Transfer, error) {
	return ops.TransfersChangedAfter(ctx, s, changedAt, instance, limit)
}

// WebhookChanges calls [ops.WebhookChanges].
func WebhookChanges(ctx context.Context, s *Store) ([]sdk.JournalEntry, error) {
	return ops.WebhookChanges(ctx, s)
}

// WebhookQueues calls [ops.WebhookQueues].
func WebhookQueues(ctx context.Context, s *Store) ([]WebhookQueue, error) {
	return ops.WebhookQueues(ctx, s)
}

// WithRefunds calls [ops.WithRefunds].
func WithRefunds(ctx context.Context, s *Store, ids []string) (map[string]bool, error) {
	return ops.WithRefunds(ctx, s, ids)
}

// WithTenants calls [ops.WithTenants].
func WithTenants(ctx context.Context, tenants []string) context.Context {
	return ops.WithTenants(ctx, tenants)
}
