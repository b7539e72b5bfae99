package ops

import (
	"database/sql"
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// keyedTable is a table whose rows belong to the value of an indexed column.
type keyedTable struct{ name, key string }

// modelTables have what was deployed.
var modelTables = []keyedTable{
	{"definitions", "key"}, {"decision_requirements", "key"}, {"decisions", "key"}, {"resources", "key"}, {"forms", "key"},
}

// entityTables have the rows that belong to a key of the engine. A test checks that a rewind accounts for every other table.
var entityTables = append([]keyedTable{
	{"instances", "key"},
	{"histories", "instance_key"},
	{"history_parts", "instance_key"},
	{"payee_instances", "instance_key"},
	{"subjects", "instance_key"},
	{"payments", "instance_key"},
	{"settlements", "instance_key"},
	{"inbound", "instance_key"},
	{"batches", "instance_key"},
	{"actions", "instance_key"},
	{"action_targets", "instance_key"},
	{"webhook_changes", "register"},
	{"elements", "key"},
	{"jobs", "key"},
	{"incidents", "key"},
	{"messages", "key"},
	{"subscriptions", "key"},
	{"timers", "key"},
	{"user_tasks", "key"},
	{"user_task_candidates", "instance_key"},
	{"correlations", "instance_key"},
	{"decision_instances", "evaluation_key"},
}, modelTables...)

// partitionTables are small, and a savepoint has all their rows of its partition.
var partitionTables = []keyedTable{{"element_counts", "partition"}, {"workers", "partition"}}

// image has the rows of one key by table, and their values by column. A value is a string or an integer.
type image map[string][]map[string]any

// readImages returns an image for each key, which is empty if the key has no rows.
func readImages(t *transaction, tables []keyedTable, keys []int64) map[int64]image {
	images := map[int64]image{}
	for _, key := range keys {
		images[key] = image{}
	}
	for _, table := range tables {
		t.keyed("SELECT * FROM "+table.name+" WHERE "+table.key, keys, func(r row) error {
			values, err := scanColumns(r.(*sql.Rows))
			if err != nil {
				return err
			}
			if table.name == "correlations" || table.name == "decision_instances" {
				delete(values, "key") // The database generates it.
			}
			owner := images[values[table.key].(int64)]
			owner[table.name] = append(owner[table.name], values)
			return nil
		})
	}
	return images
}

func scanColumns(rows *sql.Rows) (map[string]any, error) {
	columns, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	into := make([]any, len(columns))
	for i := range into {
		into[i] = new(any)
	}
	err = rows.Scan(into...)
	values := map[string]any{}
	for i, column := range columns {
		values[column] = *into[i].(*any)
	}
	return values, err
}

// parseImage keeps numbers exact, because keys do not fit into a float.
func parseImage(text string) (rows image, err error) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	err = decoder.Decode(&rows)
	return rows, err
}

func (rows image) insert(t *transaction) {
	for table, all := range rows {
		for _, values := range all {
			columns := slices.Sorted(maps.Keys(values))
			args := make([]any, len(columns))
			for i, column := range columns {
				args[i] = values[column]
				if number, ok := args[i].(json.Number); ok {
					n, err := number.Int64()
					t.fail(err)
					args[i] = n
				}
			}
			t.exec("INSERT INTO "+table+" ("+strings.Join(columns, ", ")+") VALUES (?"+strings.Repeat(", ?", len(args)-1)+")", args...)
		}
	}
}

func deleteKeyed(t *transaction, tables []keyedTable, keys []int64) {
	if len(keys) == 0 { // A nil slice is encoded as null, which PostgreSQL does not accept as an array.
		return
	}
	for _, table := range tables {
		t.exec("DELETE FROM "+table.name+" WHERE "+table.key+t.store.amongKeys(), t.encode(keys))
	}
}

// replaceEntities gives some keys other rows, and corrects the names and the sums that derive from their payments.
func replaceEntities(t *transaction, images map[int64]image) {
	keys := slices.Collect(maps.Keys(images))
	counted, sums := map[int32]counts{}, map[int32]batchTallies{}
	tally := func(key int64, p *storedPayment, sign int64) nameRows {
		f, partition := readFacts([]byte(p.facts)), partitionOf(key)
		if counted[partition] == nil {
			counted[partition], sums[partition] = counts{}, batchTallies{}
		}
		if c := counted[partition]; p.kind == kindTransfer {
			c[countedAt(p.startedAt, measureStarted)] += sign
			c.ended(p.startedAt, p.endedAt, f.Amount, p.state, sign)
			c.tenantVolume(&f, p, sign)
			sums[partition].add(&f, p.state, sign)
		}
		return f.nameRows(p.startedAt)
	}
	for key, p := range t.storedPayments(keys) {
		t.replaceNames(key, tally(key, p, -1), nameRows{})
	}
	deleteKeyed(t, entityTables, keys)
	for _, rows := range images {
		rows.insert(t)
	}
	t.flush()
	for key, p := range t.storedPayments(keys) {
		t.addNames(key, nameRows{}, tally(key, p, 1))
	}
	for partition := range counted {
		t.count(partition, counted[partition])
		t.batchSums(partition, sums[partition])
	}
}

func partitionOf(key int64) int32 { return int32(key >> partitionBits) }

// keyRange returns the first and the last key of a partition.
func keyRange(partition int32) (first, last int64) {
	first = int64(partition) << partitionBits
	return first, first + 1<<partitionBits - 1
}
