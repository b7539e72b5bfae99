package gateway

import "slices"

// fairQueue serves tenants round-robin, and the waiters of one tenant in their order. The zero value is empty.
type fairQueue struct {
	waiters map[string][]chan struct{}
	// Invariant: tenants has each key of waiters once, the next to be served first.
	tenants []string
}

// push returns a channel that is closed when the waiter is served.
func (q *fairQueue) push(tenant string) chan struct{} {
	if q.waiters == nil {
		q.waiters = map[string][]chan struct{}{}
	}
	if len(q.waiters[tenant]) == 0 {
		q.tenants = append(q.tenants, tenant)
	}
	served := make(chan struct{})
	q.waiters[tenant] = append(q.waiters[tenant], served)
	return served
}

// serve serves the next waiter, and reports false if there is none.
func (q *fairQueue) serve() bool {
	if len(q.tenants) == 0 {
		return false
	}
	tenant := q.tenants[0]
	q.tenants = append(q.tenants[1:], tenant)
	next := q.waiters[tenant][0]
	close(next)
	return q.remove(tenant, next)
}

// remove reports false if the waiter has been served.
func (q *fairQueue) remove(tenant string, waiter chan struct{}) bool {
	i := slices.Index(q.waiters[tenant], waiter)
	if i < 0 {
		return false
	}
	q.waiters[tenant] = slices.Delete(q.waiters[tenant], i, i+1)
	if len(q.waiters[tenant]) == 0 {
		delete(q.waiters, tenant)
		q.tenants = slices.DeleteFunc(q.tenants, func(t string) bool { return t == tenant })
	}
	return true
}
