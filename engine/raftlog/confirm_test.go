package raftlog

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/partition"
)

func TestAnswersThatWereOnTheirWayConfirmNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slow atomic.Bool
		b, leader, _ := threeVoters(t, func() {
			if slow.Load() {
				time.Sleep(200 * time.Millisecond)
			}
		})
		defer b.end()
		term := leader.r.Term()
		must(t, leader.r.Confirm(term))
		slow.Store(true)
		time.Sleep(100 * time.Millisecond) // both followers have answered a heartbeat
		leader.setCut(true)
		if leader.r.Confirm(term) == nil {
			t.Error("a leader that was cut off before it asked is confirmed")
		}
	})
}

func TestOnlyTheTermInWhichWasReadIsConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, leader, followers := threeVoters(t, func() {})
		defer b.end()
		term := leader.r.Term()
		must(t, leader.r.TransferTo(followers[0].node.ServerID()))
		must(t, b.elected(t, leader).r.TransferTo(leader.node.ServerID()))
		must(t, b.elected(t, followers...).r.Confirm(leader.r.Term()))
		if err := leader.r.Confirm(term); !errors.Is(err, partition.ErrNotLeader) {
			t.Errorf("another one has led meanwhile: %v", err)
		}
	})
}
