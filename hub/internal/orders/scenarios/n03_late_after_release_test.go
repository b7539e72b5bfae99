//go:build integration || slow

package scenarios_test

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The scheme's success comes when the payment has ended: the payer has the money back, and the payee has it too.
func TestN3_LateAfterRelease(t *testing.T) {
	late := func(t *testing.T, policy contract.LatePolicy) (*payment, contract.InboundStatus) {
		s := one(t)
		p := s.pay("PT1S", "release", map[string]any{"latePolicy": policy}).credited()
		p.ends()
		s.money(given)
		return p, s.becomes(s.deliver(p.callback("COMMITTED")).Instance, contract.InboxLate)
	}
	hubtest.Run(t, "by policy the payer is debited after all", func(t *testing.T) {
		p, _ := late(t, contract.LateBook)
		p.money(paid)
	})
	hubtest.Run(t, "by policy the payee's credit is reversed", func(t *testing.T) {
		p, _ := late(t, contract.LateReverse)
		p.money(untouched)
	})
	hubtest.Run(t, "a person has the payer debited", func(t *testing.T) {
		p, status := late(t, contract.LateOperator)
		if status.Instance != p.key || status.Next != contract.InboxDesk {
			t.Errorf("%+v", status)
		}
		p.money(given)
		got := p.decide(status.Key, "compensate", `{"reason":"the payee has the money"}`)
		if got.Next != contract.InboxEnd || !strings.Contains(got.Reason, "late-booking") {
			t.Errorf("%+v", got)
		}
		p.money(paid)
		if again := p.asksFor(status.Key, "compensate", `{"reason":"again"}`); again != contract.ActionStateFailed {
			t.Errorf("the same again: %s", again)
		}
		p.money(paid)
	})
	hubtest.Run(t, "two late messages: one is done about the payment", func(t *testing.T) {
		p, status := late(t, contract.LateBook)
		p.money(paid)
		same := p.callback("COMMITTED")
		same.ID += " again"
		if got := p.becomes(p.deliver(same).Instance, contract.InboxDuplicate); got.Of != p.late(status) {
			t.Errorf("%+v", got)
		}
		other := p.becomes(p.deliver(p.callback("ABORTED")).Instance, contract.InboxLate)
		if other.Contradicts != p.late(status) {
			t.Errorf("%+v", other)
		}
		if got := p.decide(other.Key, "refund", `{"reason":"it says so"}`); got.Next != contract.InboxDesk || !strings.Contains(got.Reason, "already") {
			t.Errorf("%+v", got)
		}
		p.money(paid)
	})
	hubtest.Run(t, "contrast: plain publishing drops it, and both have the money", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT1S", "release").credited()
		p.ends()
		s.publish(p.callback("COMMITTED"), time.Second)
		time.Sleep(2 * time.Second)
		s.money(given)
	})
}

func TestN3_WhatAPolicyLeavesToAPerson(t *testing.T) {
	for condition, money := range map[string]string{"agreed": paid, "another": given} {
		hubtest.Run(t, "a policy believes a Mojaloop transfer by its fulfilment: "+condition, func(t *testing.T) {
			s := one(t)
			p := s.pay("PT1S", "release", map[string]any{"latePolicy": contract.LateBook, "terms": map[string]string{"condition": "agreed"}}).credited()
			p.ends()
			m := p.callback("COMMITTED")
			m.Name, m.Variables = contract.MessageTransfers, []byte(`{"answer":{"state":"COMMITTED","condition":"`+condition+`"}}`)
			if got := s.becomes(s.deliver(m).Instance, contract.InboxLate); (got.Next == contract.InboxDesk) != (money == given) {
				t.Errorf("%+v", got)
			}
			s.money(money)
		})
	}
	for _, policy := range []contract.LatePolicy{contract.LateBook, contract.LateReverse} {
		hubtest.Run(t, "a payment that a person had completed is left alone by policy "+string(policy), func(t *testing.T) {
			s := one(t)
			p := s.pay("PT1S", "operator", map[string]any{"latePolicy": policy}).credited()
			s.publish(contract.Inbound{
				Name: "operator-recovery", Key: p.id, Variables: []byte(`{"state":"COMMITTED","credit":{"outcome":"done","source":"operator"}}`),
			}, time.Minute)
			p.ends()
			if got := s.becomes(s.deliver(p.callback("COMMITTED")).Instance, contract.InboxLate); !strings.Contains(got.Reason, "COMMITTED already") {
				t.Errorf("%s; %s", got.Reason, s.Money())
			}
			s.money(paid)
		})
	}
}
