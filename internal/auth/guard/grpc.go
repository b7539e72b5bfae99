package guard

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// commands are the actions that change the engine's state. Any of them can move money, because any flow can have a payment's jobs.
var commands = []auth.Action{auth.Deploy, auth.Start, auth.Modify, auth.FinishJobs, auth.Journal}

// RecordMessages lists the messages that carry the hub's own records, which the audit stream and the operations store trust.
func RecordMessages() []string { return []string{AuditMessage, contract.MessageReconciliationArchive} }

// reservedMessages are the messages that need more than the permission to publish.
var reservedMessages = func() map[string]auth.Action {
	reserved := map[string]auth.Action{}
	for _, name := range RecordMessages() {
		reserved[name] = auth.PublishAudit
	}
	for _, name := range contract.Messages() {
		reserved[name] = auth.PublishScheme
	}
	for _, name := range contract.OperatorMessages() {
		reserved[name] = auth.PublishDecision
	}
	return reserved
}()

// remoteKey is the context key of an HTTP caller's address.
type remoteKey struct{}

func remote(ctx context.Context) string {
	if p, ok := peer.FromContext(ctx); ok && p.Addr != nil {
		return p.Addr.String()
	}
	address, _ := ctx.Value(remoteKey{}).(string)
	return address
}

// ServerOptions guard a gRPC server.
func (g *Guard) ServerOptions() []grpc.ServerOption {
	return []grpc.ServerOption{grpc.ChainUnaryInterceptor(g.Unary), grpc.ChainStreamInterceptor(g.Stream)}
}

// Unary is the unary interceptor of ServerOptions.
func (g *Guard) Unary(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	if rule, ok := auth.RPCRules[info.FullMethod]; ok && rule.Public() {
		return handler(ctx, request)
	}
	subject, err := g.admit(ctx, info.FullMethod)
	if err != nil {
		return nil, err
	}
	if info.FullMethod == gatewaypb.Gateway_SetVariables_FullMethodName && isThroughSidecar(ctx) {
		return g.call(ctx, subject, setTaskVariables, request, handler)
	}
	return g.call(ctx, subject, info.FullMethod, request, handler)
}

// setTaskVariables names a sidecar's SetVariables. It is limited to the tasks of the worker's job types, like the completion of a job.
const setTaskVariables = gatewaypb.Gateway_SetVariables_FullMethodName + " on a task"

func isThroughSidecar(ctx context.Context) bool {
	return len(metadata.ValueFromIncomingContext(ctx, auth.LimitedKey)) > 0
}

// Stream is the stream interceptor of ServerOptions.
func (g *Guard) Stream(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	if rule, ok := auth.RPCRules[info.FullMethod]; ok && rule.Public() {
		return handler(service, stream)
	}
	subject, err := g.admit(stream.Context(), info.FullMethod)
	if err != nil {
		return err
	}
	checked := &checkedStream{stream, stream.Context(), func(request any) error {
		return g.authorize(stream.Context(), subject, info.FullMethod, request)
	}}
	if subject != g.process {
		var cancel context.CancelFunc
		checked.ctx, cancel = whileValid(stream.Context(), subject, func() (*auth.Subject, error) { return g.caller(stream.Context()) })
		defer cancel()
	}
	err = handler(service, checked)
	if cause := context.Cause(checked.ctx); errors.Is(cause, errLapsed) {
		return status.Error(codes.Unavailable, cause.Error()) // clients open the stream again, with their current token
	}
	return err
}

// checkedStream authorizes each request that it receives.
type checkedStream struct {
	grpc.ServerStream
	ctx   context.Context
	check func(request any) error
}

// Context implements grpc.ServerStream.
func (s *checkedStream) Context() context.Context { return s.ctx }

// RecvMsg implements grpc.ServerStream.
func (s *checkedStream) RecvMsg(request any) error {
	if err := s.ServerStream.RecvMsg(request); err != nil {
		return err
	}
	return s.check(request)
}

func (g *Guard) caller(ctx context.Context) (*auth.Subject, error) {
	var state *tls.ConnectionState
	if p, ok := peer.FromContext(ctx); ok {
		if info, ok := p.AuthInfo.(credentials.TLSInfo); ok {
			state = &info.State
		}
	}
	return g.authenticate(ctx, state, metadata.ValueFromIncomingContext(ctx, "authorization"))
}

// admit authenticates a gRPC call.
func (g *Guard) admit(ctx context.Context, method string) (*auth.Subject, error) {
	subject, err := g.caller(ctx)
	switch {
	case err == nil && g.rates != nil && !slices.Contains(subject.Roles, auth.Hub) && !g.rates.Allow(subject.Name, time.Now()):
		return nil, status.Error(codes.ResourceExhausted, "too many calls a second (gateway.security.grpcRateLimit); this one was not processed")
	case err == nil:
		return subject, nil
	case cannotBeJudged(err):
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	g.Trail.record(Entry{What: method, Remote: remote(ctx), Outcome: denied, Status: codes.Unauthenticated.String(), Reason: err.Error()})
	return nil, status.Error(codes.Unauthenticated, err.Error())
}

// authorize applies the rule of an RPC to a request.
func (g *Guard) authorize(ctx context.Context, s *auth.Subject, method string, request any) error {
	err := check(s, method, request)
	if isThroughSidecar(ctx) && !s.IsLimitedWorker() {
		err = fmt.Errorf("%q is too wide for a sidecar, which needs the role worker alone, limited to some job types", s.Name)
	}
	if err == nil && mustNameMoneyJobs(s) {
		err = g.checkMoneyJobs(s, request)
	}
	if err == nil {
		err = checkKeys(s, method, request)
	}
	if err == nil {
		return nil
	}
	return g.deny(ctx, s, method, err)
}

// deny records a denial and returns its status.
func (g *Guard) deny(ctx context.Context, s *auth.Subject, method string, err error) error {
	if _, overHTTP := ctx.Value(remoteKey{}).(string); !overHTTP { // the gate records a 403
		g.Trail.record(Entry{Who: s.Name, Via: s.Via, What: method, Remote: remote(ctx), Outcome: denied, Status: codes.PermissionDenied.String(), Reason: err.Error()})
	}
	return status.Error(codes.PermissionDenied, err.Error())
}

func check(s *auth.Subject, method string, request any) error {
	rule, ok := ruleFor(method, request)
	if !ok {
		return errors.New(method + " has no access rule")
	}
	if err := s.Check(rule.Action, rule.Resource); err != nil {
		return err
	}
	entry, ok := request.(*enginepb.AppendJournalRequest)
	if ok && strings.HasPrefix(entry.GetName(), auth.SettingsEntryPrefix) {
		return s.Check(auth.PublishDecision, auth.Resource{})
	}
	published, ok := request.(message)
	if ok && reservedMessages[published.GetName()] != "" {
		return s.Check(reservedMessages[published.GetName()], auth.Resource{})
	}
	return nil
}

// ruleFor returns the rule of an RPC, with the job type, the message or the process that a request names.
func ruleFor(method string, request any) (auth.Rule, bool) {
	rule, ok := ruleOf(method)
	switch r := request.(type) {
	case *gatewaypb.PublishMessageRequest:
		rule.Resource.Message = r.GetName()
	case *gatewaypb.CreateProcessInstanceRequest:
		if r.GetProcessDefinitionKey() <= 0 { // A key wins over the id.
			rule.Resource.Process = r.GetBpmnProcessId()
		}
	case interface{ GetType() string }:
		if rule.Action == auth.TakeJobs && r.GetType() != "" {
			rule.Resource = auth.Resource{JobType: r.GetType()}
		}
	}
	return rule, ok
}

func ruleOf(method string) (auth.Rule, bool) {
	switch method {
	case activateAdHoc:
		return auth.Rule{Action: auth.Modify}, true
	case setTaskVariables:
		method = gatewaypb.Gateway_CompleteJob_FullMethodName
	}
	rule, ok := auth.RPCRules[method]
	return rule, ok
}

// call authorizes and runs an engine call that came over gRPC or /v2.
func (g *Guard) call(ctx context.Context, s *auth.Subject, method string, request any, handler grpc.UnaryHandler) (any, error) {
	if err := g.authorize(ctx, s, method, request); err != nil {
		return nil, err
	}
	flow, err := g.paymentFlow(ctx, s, request)
	if err != nil {
		return nil, g.deny(ctx, s, method, err)
	}
	rule, _ := ruleFor(method, request)
	if flow != "" { // The payment names its creator.
		ctx = auth.NewContext(ctx, auth.Access{Subject: s, Action: rule.Action})
	}
	supervised := slices.Contains(commands, rule.Action) && s.Supervised(rule.Action, rule.Resource)
	if mustNameMoneyJobs(s) && maySkipApproval(rule.Action, request) {
		supervised = true
	}
	if rule.Action == auth.FinishJobs {
		ctx = gateway.WithJobTypes(ctx, g.jobTypesFor(s, request, supervised))
	}
	// A worker that cancels or modifies an instance can stop a payment, and the engine's own record names no caller.
	intervenes := rule.Action == auth.Modify && !slices.Contains(s.Roles, auth.Hub)
	recorded := supervised || intervenes || flow != "" || rule.Action == auth.Deploy && !s.Internal
	if !recorded {
		return handler(ctx, request)
	}
	entry := Entry{Who: s.Name, Via: s.Via, What: strings.TrimSpace(method + " " + flow), Remote: remote(ctx), Outcome: accepted}
	entry.routine = intervenes && !supervised
	if supervised && g.Policy().FourEyes {
		id, err := g.approved(auth.NewContext(ctx, auth.Access{Subject: s, Action: rule.Action}), s, method, request.(proto.Message))
		if err != nil {
			entry.Outcome, entry.Status, entry.Reason = denied, status.Code(err).String(), status.Convert(err).Message()
			g.Trail.record(entry)
			return nil, err
		}
		entry.Reason = "approved as action " + id
	}
	g.Trail.record(entry)
	response, err := handler(ctx, request)
	entry.Outcome, entry.Status = completed, status.Code(err).String()
	g.Trail.record(entry)
	return response, err
}
