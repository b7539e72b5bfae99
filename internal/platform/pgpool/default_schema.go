package pgpool

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// usesDefaultSchema reports whether an earlier release has made its tables in the user's default schema, because the pooler drops
// search_path. The connection then stays there: in the schema of the address, the client would start again with empty tables.
func (c *connector) usesDefaultSchema(ctx context.Context, conn *pgx.Conn) (bool, error) {
	if c.options.DefaultSchemaTable == "" || c.rejected.Load() {
		return false, nil
	}
	inDefault, err := queryValue[bool](ctx, conn, `SELECT to_regclass($1) IS NOT NULL`, c.options.DefaultSchemaTable)
	if err != nil || !inDefault {
		return false, err
	}
	// The setting ends with the statement. CASE makes the server apply it before the lookup.
	const inSchema = `SELECT CASE WHEN set_config('search_path', $2, true) IS NOT NULL THEN to_regclass($1) IS NOT NULL END`
	inNamed, err := queryValue[bool](ctx, conn, inSchema, c.options.DefaultSchemaTable, c.schema)
	return !inNamed, err
}
