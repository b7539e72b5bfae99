package auth

import (
	"slices"
	"testing"
)

func TestACertificatesGroupsGrantNoRole(t *testing.T) {
	p := Policy{Bindings: []Binding{
		{Assignment: Assignment{Role: Approver}, Certificates: []string{"grace"}, MemberOf: []string{"reviewers"}},
		{Assignment: Assignment{Role: Operator}, Certificates: []string{"ada"}, Groups: []string{"reviewers"}},
	}}
	grace, ada := p.Certificate("grace"), p.Certificate("ada")
	if !slices.Equal(grace.Groups, []string{"reviewers"}) || !slices.Equal(grace.Roles, []Role{Approver}) {
		t.Errorf("grace has the groups %v and the roles %v", grace.Groups, grace.Roles)
	}
	if len(ada.Groups) > 0 {
		t.Errorf("ada has the groups %v", ada.Groups)
	}
}
