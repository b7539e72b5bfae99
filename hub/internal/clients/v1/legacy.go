package v1

import (
	"github.com/payhub/payhub/hub/internal/orders/payroll"
)

// Intake is the result of the released function api.V1, so it keeps its name and its path. This package does not use it.
type Intake interface {
	// UseBatches has /batchtransactions accept its files through a service. It must be called before the API serves.
	UseBatches(service *payroll.Service)
}
