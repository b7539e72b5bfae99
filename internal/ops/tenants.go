package ops

import (
	"context"
	"errors"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

type tenantsKey struct{}

// WithTenants limits every read with the returned context to the rows of some tenants. Without tenants it finds nothing.
func WithTenants(ctx context.Context, tenants []string) context.Context {
	return context.WithValue(ctx, tenantsKey{}, tenants)
}

func tenantsOf(ctx context.Context) (tenants []string, limited bool) {
	tenants, limited = ctx.Value(tenantsKey{}).([]string)
	return tenants, limited
}

// tenantTarget begins the name under which an action is listed for its tenant. No id has a control character.
const tenantTarget = "\x1f"

// paymentOwner is the tenant whose flow a payment runs in. The payee's tenant sees the payment, and only its own hooks' instances.
const paymentOwner = "CASE tenant WHEN '' THEN payee_tenant ELSE tenant END"

const (
	ofTenant   = "tenant IN (SELECT id FROM scope)"
	ofInstance = "EXISTS (SELECT 1 FROM instances AS own WHERE own.key = t.instance_key" + eachRow + ")"
	noRows     = "1 = 0"

	// eachRow ends a subquery. It keeps PostgreSQL from turning that into a join, for which it may read the whole inner table.
	eachRow = " LIMIT 1 OFFSET 0"

	// The histories of payment-hooks and payment-checks have the results of both sides' hooks, so they are neither's.
	ofOwnHistory = "EXISTS (SELECT 1 FROM instances AS own WHERE own.key = t.instance_key AND own.process_id NOT IN ('" +
		contract.PaymentHooks + "', '" + contract.PaymentChecks + "')" + eachRow + ")"
	// A payment that a hook of the payer rejected never reached the payee, and its code and reason are confidential.
	reachedPayee = `(code IN ('', '` + string(contract.CodePayeeRejected) + `', '` + string(contract.CodeHookFailed) + `')
		OR NOT ` + isFailedByHook + `)`
	// payeeHooks selects the hook processes that run for the payee's tenant.
	payeeHooks = `SELECT 1 FROM @payee_instances AS side JOIN @instances AS hook ON hook.key = side.instance_key
		JOIN @instances AS caller ON caller.key = hook.parent_key WHERE caller.process_id = '` + contract.PaymentHooks + `'`
	instanceOwner = `CASE WHEN EXISTS (` + payeeHooks + ` AND side.instance_key IN (` + callers + `))
		THEN payee_tenant ELSE ` + paymentOwner + ` END`
)

// tenantViews has, in dependency order, the condition on a row t of each table under which a tenant sees it. @ marks a table as
// stored, where the bare name means its view. The tables that are not here hold nothing of a tenant, which a test checks.
var tenantViews = []struct{ table, condition string }{
	{"payments", ofTenant + " OR payee_tenant IN (SELECT id FROM scope) AND (tenant = '' OR " + reachedPayee + ")"},
	{"payment_names", "EXISTS (SELECT 1 FROM payments AS own WHERE own.instance_key = t.instance_key" + eachRow + ")"},
	{"batches", ofTenant},
	{"batch_sums", "EXISTS (SELECT 1 FROM batches AS own WHERE own.id = t.batch_id)"},
	{"subjects", ofTenant},
	// An instance belongs to the payment, batch or subject that it is, or that has called it, up to four levels down.
	{"instances", `EXISTS (SELECT 1 FROM payments WHERE instance_key IN (` + callers + `) AND ` + instanceOwner + ` IN (SELECT id FROM scope))
		OR EXISTS (SELECT 1 FROM subjects WHERE instance_key IN (` + callers + `))
		OR EXISTS (SELECT 1 FROM batches WHERE instance_key IN (` + callers + `))`},
	{"payee_instances", ofInstance},
	{"histories", ofOwnHistory},
	{"history_parts", ofOwnHistory},
	{"elements", ofInstance},
	{"jobs", ofInstance},
	{"incidents", ofInstance},
	{"subscriptions", ofInstance},
	{"correlations", ofInstance},
	{"timers", ofInstance},
	{"user_tasks", ofInstance},
	{"user_task_candidates", ofInstance},
	{"decision_instances", ofInstance},
	{"inbound", ofTenant},
	{"rejections", ofTenant},
	{"reconciliations", ofTenant},
	{"breaks", "EXISTS (SELECT 1 FROM reconciliations AS own WHERE own.id = t.run)"},
	{"break_cases", ofTenant},
	{"break_notes", "EXISTS (SELECT 1 FROM break_cases AS own WHERE own.id = t.break_id)"},
	{"statements", ofTenant},
	{"statement_rows", "EXISTS (SELECT 1 FROM statements AS own WHERE own.run = t.run)"},
	{"reconciliation_files", "EXISTS (SELECT 1 FROM reconciliations AS own WHERE own.id = t.run)"},
	{"statement_layouts", ofTenant},
	{"bookings", ofTenant},
	{"day_items", "EXISTS (SELECT 1 FROM reconciliations AS own WHERE own.id = t.run)"},
	{"day_figures", ofTenant},
	{"day_signatures", ofTenant},
	{"actions", "instance_key IN (SELECT instance_key FROM @action_targets WHERE name IN (SELECT '" + tenantTarget + "' || id FROM scope))"},
	{"action_targets", "EXISTS (SELECT 1 FROM actions AS own WHERE own.instance_key = t.instance_key)"},
	{"messages", noRows},
	{"workers", noRows},
	{"element_counts", noRows},
	{"settlements", noRows},
	{"volumes", noRows},
	{"rates", noRows},
	{"tenant_volumes", ofTenant + " OR payee_tenant IN (SELECT id FROM scope)"},
	{"tenant_rates", ofTenant + " OR payee_tenant IN (SELECT id FROM scope)"},
	{"positions", noRows},
	{"savepoints", noRows},
	{"lost_actions", noRows},
	{"before_images", noRows},
	{"event_blocks", noRows},
	{"event_partitions", noRows},
	{"event_topics", noRows},
	{"webhook_changes", noRows},
	{"webhook_cursors", noRows},
	{"webhook_deliveries", noRows},
	{"work_notices", noRows},
}

const callers = `t.key, t.parent_key, (SELECT parent_key FROM @instances AS p WHERE p.key = t.parent_key),
	(SELECT g.parent_key FROM @instances AS p JOIN @instances AS g ON g.key = p.parent_key WHERE p.key = t.parent_key),
	(SELECT h.parent_key FROM @instances AS p JOIN @instances AS g ON g.key = p.parent_key JOIN @instances AS h ON h.key = g.parent_key
		WHERE p.key = t.parent_key)`

// views returns common table expressions that shadow the tables. stored qualifies a table's name: SQLite needs that, while in
// PostgreSQL an expression does not see itself or later ones.
func views(stored string) string {
	var text strings.Builder
	for _, v := range tenantViews {
		text.WriteString(", " + v.table + " AS NOT MATERIALIZED (SELECT * FROM @" + v.table + " AS t WHERE " + v.condition + ")")
	}
	return strings.ReplaceAll(text.String(), "@", stored) + " "
}

var sqliteViews, postgresViews = views("main."), views("")

// limit rewrites a SELECT so that it sees only the rows of the context's tenants. Every read passes here, so no query can forget it.
func (d database) limit(ctx context.Context, text string, args []any) (string, []any) {
	tenants, limited := tenantsOf(ctx)
	if !limited {
		return text, args
	}
	scope, all := "WITH scope (id) AS (VALUES (CAST(NULL AS TEXT))", make([]any, 0, len(tenants)+len(args))
	for _, tenant := range tenants {
		scope, all = scope+", (CAST(? AS TEXT))", append(all, tenant)
	}
	if d.server {
		return scope + ")" + postgresViews + text, append(all, args...)
	}
	return scope + ")" + sqliteViews + text, append(all, args...)
}

// TenantOf returns the tenant of the instance that a key belongs to, or "" if it has none.
func (f Finder) TenantOf(ctx context.Context, key int64) (tenant string, err error) {
	instance, err := f.store.owner(ctx, key)
	if err == nil {
		tenant, err = f.tenantOfInstance(ctx, instance)
	}
	if errors.Is(err, ErrNotFound) {
		return "", nil
	}
	return tenant, err
}

// tenantOfInstance follows an instance's callers up to its payment, batch or subject.
func (f Finder) tenantOfInstance(ctx context.Context, instance int64) (tenant string, err error) {
	// A tenant need not see the callers of its own hook.
	ctx = context.WithValue(ctx, tenantsKey{}, nil)
	owner := paymentOwner
	for instance > 0 {
		err = f.store.one(ctx, `SELECT tenant FROM (SELECT instance_key, `+owner+` AS tenant FROM payments
			UNION ALL SELECT instance_key, tenant FROM subjects
			UNION ALL SELECT instance_key, tenant FROM batches) AS owners WHERE instance_key = ?`, []any{instance}, func(r row) error { return r.Scan(&tenant) })
		if !errors.Is(err, ErrNotFound) {
			return tenant, err
		}
		var payeeHook bool
		query := "SELECT parent_key, EXISTS (" + strings.ReplaceAll(payeeHooks, "@", "") +
			" AND hook.key = t.key) FROM instances AS t WHERE key = ?"
		if err := f.store.one(ctx, query, []any{instance}, func(r row) error { return r.Scan(&instance, &payeeHook) }); err != nil {
			return "", err
		}
		if payeeHook {
			owner = "payee_tenant"
		}
	}
	return "", ErrNotFound
}
