package public

import (
	"hash/fnv"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Topics returns the keys under which a payment's events are indexed: one for each tenant and each account that has a leg.
//
// Invariant: a viewer that sees a payment shares a topic with it. The converse does not hold.
func Topics(p *payment.Payment) (topics []int64) {
	sides := []payment.Leg{legOf(p, payment.PayerLeg), legOf(p, payment.PayeeLeg)}
	for _, l := range slices.Concat(sides, p.Legs, p.Dropped) {
		topics = append(topics, topic(l.Tenant, ""))
		for _, name := range []contract.Party{l.Party, {Type: AccountID, ID: l.Account}} {
			if !l.OnRail() && name.ID != "" {
				topics = append(topics, topic(l.Tenant, Account(name)))
			}
		}
	}
	return topics
}

// BatchTopics returns the topics of a batch. A key with limited accounts sees only the batches that it has created.
func BatchTopics(tenant, creator string) []int64 {
	return []int64{topic(tenant, ""), creatorTopic(tenant, creator)}
}

func creatorTopic(tenant, creator string) int64 { return topic(tenant, "batches of "+creator) }

// Topics returns the topics of the payments and batches that the viewer may see.
func (v Viewer) Topics() (topics []int64) {
	if len(v.Accounts) == 0 {
		return []int64{topic(v.Tenant, "")}
	}
	for _, account := range v.Accounts {
		topics = append(topics, topic(v.Tenant, account))
	}
	return append(topics, creatorTopic(v.Tenant, v.Caller))
}

// topic is stored, so it must never change. A collision only makes a reader look at a block in vain.
func topic(tenant, account string) int64 {
	h := fnv.New32a()
	h.Write([]byte(tenant + " " + account))
	return int64(h.Sum32())
}
