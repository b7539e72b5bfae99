package guard

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"path"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/auth"
)

// Approvals uses up the approval of a user's engine command and returns the action's id. Without an approval it requests one, and
// returns a gRPC status that tells the user so.
type Approvals func(ctx context.Context, by, method string, request json.RawMessage, deploys []Resource) (id string, err error)

// Resource is a file that a command deploys.
type Resource struct {
	Name    string
	Content []byte
}

// resourcesOf returns the files of a deployment, and nil for any other request.
func resourcesOf(request proto.Message) (resources []Resource) {
	switch r := request.(type) {
	case *gatewaypb.DeployResourceRequest:
		for _, resource := range r.GetResources() {
			resources = append(resources, Resource{resource.GetName(), resource.GetContent()})
		}
	case interface {
		GetProcesses() []*gatewaypb.ProcessRequestObject
	}:
		for _, resource := range r.GetProcesses() {
			resources = append(resources, Resource{resource.GetName(), resource.GetDefinition()})
		}
	}
	return resources
}

// SetApprovals connects the guard to the operations API. Until then, commands that need an approval are rejected.
func (g *Guard) SetApprovals(a Approvals) { g.approvals.Store(&a) }

// maxCommandSize bounds what an approver has to read.
const maxCommandSize = 64 << 10

func (g *Guard) approved(ctx context.Context, s *auth.Subject, method string, request proto.Message) (string, error) {
	command, err := describe(request)
	if err != nil {
		return "", status.Error(codes.InvalidArgument, err.Error())
	}
	if len(command) > maxCommandSize {
		return "", status.Error(codes.InvalidArgument, "a command that needs an approval may have at most 64 KiB, apart from deployed resources")
	}
	return g.useApproval(ctx, s, path.Base(method), command, resourcesOf(request)...)
}

func (g *Guard) useApproval(
	ctx context.Context, s *auth.Subject, method string, command json.RawMessage, deploys ...Resource,
) (string, error) {
	approvals := g.approvals.Load()
	if approvals == nil {
		return "", status.Error(codes.FailedPrecondition, "this command needs an approval: send it to a node with the role hub. "+
			"If the cluster has no hub, set operations.fourEyes to [none]")
	}
	return (*approvals)(ctx, s.Name, method, command, deploys)
}

// RequireApproval puts a route of the management listener under maker-checker, like a user's engine command. The approval covers
// the method and the URL, so the route must take no other input.
func (g *Guard) RequireApproval(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var err error
		if access, ok := auth.FromContext(r.Context()); ok {
			_, err = g.useApproval(r.Context(), access.Subject, r.Method+" "+r.URL.RequestURI(), json.RawMessage("{}"))
		}
		switch status.Code(err) {
		case codes.OK:
			next.ServeHTTP(w, r)
		case codes.FailedPrecondition:
			writeJSON(w, http.StatusConflict, map[string]string{"message": status.Convert(err).Message()})
		default:
			writeJSON(w, http.StatusServiceUnavailable, map[string]string{"message": "the approval cannot be checked: " + err.Error()})
		}
	})
}

// describe returns a request as the approver sees it, which is also what the approval is bound to. A deployed resource appears by
// its name and hash.
func describe(request proto.Message) (json.RawMessage, error) {
	var resources []map[string]string
	for _, r := range resourcesOf(request) {
		sum := sha256.Sum256(r.Content)
		resources = append(resources, map[string]string{"resource": r.Name, "checksum": "sha256:" + hex.EncodeToString(sum[:])})
	}
	if len(resources) > 0 {
		return json.Marshal(map[string]any{"resources": resources})
	}
	text, err := protojson.Marshal(request)
	if err != nil {
		return nil, err
	}
	shown := map[string]any{}
	if err := json.Unmarshal(text, &shown); err != nil { // protojson's spacing is unstable, and 64-bit numbers are strings in it
		return nil, err
	}
	if variables, _ := shown["variables"].(string); json.Valid([]byte(variables)) { // so that masking sees their names
		shown["variables"] = json.RawMessage(variables)
	}
	return json.Marshal(shown)
}
