package ops

import "context"

// mostRecent bounds what Recent gives of each kind.
const mostRecent = 100

// Recent is what has changed since a time, the newest first.
type Recent struct {
	Transfers []RecentTransfer `json:"transfers,omitempty"`
	Incidents []RecentIncident `json:"incidents,omitempty"`
	Actions   []RecentAction   `json:"actions,omitempty"`
	// More says that there was more of something than is here.
	More bool `json:"more,omitempty"`
}

// RecentTransfer is a payment that changed.
type RecentTransfer struct {
	TransactionID string `json:"transactionId"`
	InstanceKey   int64  `json:"processInstanceKey,string"`
	State         string `json:"state"`
	ChangedAt     int64  `json:"changedAt"`
}

// RecentIncident is an incident that came to be or was resolved.
type RecentIncident struct {
	Key         int64 `json:"incidentKey,string"`
	InstanceKey int64 `json:"processInstanceKey,string"`
	CreatedAt   int64 `json:"createdAt"`
	ResolvedAt  int64 `json:"resolvedAt,omitempty"`
}

// RecentAction is an action of an operator that got further.
type RecentAction struct {
	ID          string `json:"id"`
	InstanceKey int64  `json:"processInstanceKey,string"`
	Kind        string `json:"kind"`
	State       string `json:"state"`
	ChangedAt   int64  `json:"changedAt"`
}

// Empty says whether nothing has changed.
func (r Recent) Empty() bool { return len(r.Transfers)+len(r.Incidents)+len(r.Actions) == 0 }

// Recent reads what has changed since a time, in ms since the epoch, by the clock of the engine.
func (s *Store) Recent(ctx context.Context, since int64) (recent Recent, err error) {
	const newest = " WHERE changed_at >= ? ORDER BY changed_at DESC LIMIT ?"
	args := []any{since, mostRecent + 1}
	err = s.each(ctx, "SELECT transaction_id, instance_key, state, changed_at FROM payments"+newest, args, func(r row) error {
		var t RecentTransfer
		err := r.Scan(&t.TransactionID, &t.InstanceKey, &t.State, &t.ChangedAt)
		recent.Transfers = append(recent.Transfers, t)
		return err
	})
	if err != nil {
		return recent, err
	}
	for _, condition := range []string{"resolved_at = 0 AND created_at >= ? ORDER BY created_at", "resolved_at > 0 AND resolved_at >= ? ORDER BY resolved_at"} {
		query := "SELECT key, instance_key, created_at, resolved_at FROM incidents WHERE " + condition + " DESC LIMIT ?"
		err = s.each(ctx, query, args, func(r row) error {
			var i RecentIncident
			err := r.Scan(&i.Key, &i.InstanceKey, &i.CreatedAt, &i.ResolvedAt)
			recent.Incidents = append(recent.Incidents, i)
			return err
		})
		if err != nil {
			return recent, err
		}
	}
	err = s.each(ctx, "SELECT id, instance_key, kind, state, changed_at FROM actions"+newest, args, func(r row) error {
		var a RecentAction
		err := r.Scan(&a.ID, &a.InstanceKey, &a.Kind, &a.State, &a.ChangedAt)
		recent.Actions = append(recent.Actions, a)
		return err
	})
	recent.More = max(len(recent.Transfers), len(recent.Incidents), len(recent.Actions)) > mostRecent
	return recent, err
}
