package backoffice

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// listLayouts serves GET /api/v1/statement-layouts/{tenant}.
func (a *reconciliationAPI) listLayouts(r *request) (any, error) {
	if _, err := r.parameters(); err != nil {
		return nil, err
	}
	tenant, err := tenantOfLayouts(r)
	if err != nil {
		return nil, err
	}
	layouts, err := ops.NewStatements(a.store).Layouts(r.Context(), tenant)
	return ops.List[ops.StatementOptions]{Items: layouts}, err
}

// deleteLayout serves POST /api/v1/statement-layouts/{tenant}/delete. The name is in the body, because it may have any character.
func (a *reconciliationAPI) deleteLayout(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	tenant, err := tenantOfLayouts(r)
	if err != nil {
		return nil, err
	}
	var body struct {
		Name string `json:"name"`
	}
	if err := r.readUpTo(maxBody, &body); err != nil {
		return nil, err
	}
	switch err := ops.NewStatements(a.store).DeleteLayout(r.Context(), tenant, body.Name); {
	case errors.Is(err, ops.ErrNotFound):
		return nil, refuse(http.StatusNotFound, "see payhub statement layout list", "the tenant has no saved layout %.64q", body.Name)
	case err != nil:
		return nil, err
	}
	auth.NoteEffect(r.Context(), "statement layout %q of %s is deleted", body.Name, tenant)
	return body, nil
}

func tenantOfLayouts(r *request) (string, error) {
	tenant, err := r.text("tenant")
	if err != nil {
		return "", err
	}
	return tenant, action.CheckTenant(r.Context(), tenant)
}
