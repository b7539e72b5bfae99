package grant

import (
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// Unnamed lets one version of a process that is no payment's flow, such as a standing order, pay from one account.
type Unnamed struct {
	Tenant string
	// Version is a number or a version tag.
	Version string
	Payer   string
	Payees  []tenant.GrantedPayee
	Limit   payment.GrantLimit
}

// OfProcess returns the grants without a name that a process has. All are of one tenant.
func (s Set) OfProcess(process string) []Unnamed { return s.unnamed[process] }

func (s Set) addUnnamed(t tenant.Tenant, written tenant.Grant, retention time.Duration, checkPayee func(tenant.GrantedPayee) error) error {
	if written.Process == "" || written.Version == "" || written.Payer == "" || len(written.Payees) == 0 {
		return errors.New("set process, version, payer and payees")
	}
	limit, err := limitOf(t, written, retention)
	if err != nil {
		return err
	}
	for _, payee := range written.Payees {
		if err := checkPayee(payee); err != nil {
			return err
		}
	}
	earlier := s.unnamed[written.Process]
	for _, other := range earlier {
		if other.Tenant != t.ID {
			return fmt.Errorf("the tenant %s grants this process too, so its tenant would be unknown: deploy it under two ids", other.Tenant)
		}
		if other.Version == written.Version && other.Payer == written.Payer {
			return errors.New("an earlier grant has the same process, version and payer")
		}
	}
	g := Unnamed{Tenant: t.ID, Version: written.Version, Payer: written.Payer, Payees: written.Payees, Limit: limit}
	s.unnamed[written.Process] = append(earlier, g)
	return nil
}
