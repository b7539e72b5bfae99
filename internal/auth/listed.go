package auth

import (
	"errors"
	"slices"
)

// LimitedKey marks, in its gRPC metadata, a call that comes through a listener without authentication. Only a limited worker may make it.
const LimitedKey = "payhub-limited"

// IsLimitedWorker reports whether the subject may do nothing but what its job types, messages and processes list.
func (s *Subject) IsLimitedWorker() bool {
	isWide := func(g Grant) bool {
		return len(g.JobTypes)+len(g.Messages)+len(g.Processes) == 0 || slices.Contains(g.JobTypes, "*")
	}
	return slices.Equal(s.Roles, []Role{Worker}) && !slices.ContainsFunc(s.Grants, isWide)
}

// ListsMessage reports whether one of the subject's grants names a message.
func (s *Subject) ListsMessage(name string) bool {
	return slices.ContainsFunc(s.Grants, func(g Grant) bool { return slices.Contains(g.Messages, name) })
}

// listedGrants returns what the messages and processes of an assignment add to its role.
func (a Assignment) listedGrants() (grants []Grant) {
	if len(a.Messages) > 0 {
		grants = append(grants, Grant{Actions: []Action{Start}, Messages: a.Messages})
	}
	if len(a.Processes) > 0 {
		grants = append(grants, Grant{Actions: []Action{Start, StartPayments}, Processes: a.Processes})
	}
	return grants
}

func (a Assignment) validateListed() error {
	listed := slices.Concat(a.Messages, a.Processes)
	switch {
	case len(listed) > 0 && len(a.JobTypes) == 0:
		return errors.New("only a worker with job types has messages and processes: they add to what those allow")
	case slices.ContainsFunc(listed, func(name string) bool { return name == "" || name[len(name)-1] == '*' }):
		return errors.New("each message and process needs its whole name")
	}
	return nil
}
