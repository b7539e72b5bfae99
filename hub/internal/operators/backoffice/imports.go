package backoffice

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// Importer stores the payments that another system has made.
type Importer interface {
	// Import stores one part of a file, and returns the body of the response.
	Import(ctx context.Context, part ImportRequest) (any, error)
}

// ImportRequest is a request to import a part of a file.
type ImportRequest struct {
	Tenant string
	// Decode reads the body.
	Decode func(maxBytes int64, shape jsonlimit.Limits, into any) error
	// Approve returns an error until a second user has approved the file with a summary, if the hub demands that.
	Approve func(summary any) error
}

// RejectImport returns the response to a part that cannot be imported as it is.
func RejectImport(why error) error {
	return refuse(http.StatusUnprocessableEntity, "fix that, and import the file again", "%v", why)
}

// importPart serves POST /api/v1/imports/{tenant}. A file is approved once, like a user's engine command.
func (a *API) importPart(r *request) (any, error) {
	ctx, tenant := r.Context(), r.PathValue("tenant")
	if err := r.plain(); err != nil {
		return nil, err
	}
	noTenant := RejectImport(errors.New("hub.tenants has no such tenant"))
	if a.importer == nil {
		return nil, noTenant
	}
	decode := func(maxBytes int64, shape jsonlimit.Limits, into any) error {
		if err := r.readWithin(maxBytes, shape, into); err != nil || slices.Contains(a.tenants, tenant) {
			return err
		}
		return noTenant
	}
	report, err := a.importer.Import(ctx, ImportRequest{Tenant: tenant, Decode: decode, Approve: func(summary any) error {
		if len(a.actions.FourEyes) == 0 {
			return nil
		}
		shown, _ := json.Marshal(map[string]any{"tenant": tenant, "file": summary}) // strings and numbers only
		_, err := a.UseApproval(ctx, r.actor, admin.Command{Method: "ImportPayments", Request: shown})
		return err
	}})
	if status.Code(err) == codes.FailedPrecondition {
		return nil, refuse(http.StatusConflict, "a dry run shows the approver the same checksum", "%s", status.Convert(err).Message())
	}
	return report, err
}
