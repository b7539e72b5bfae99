package ops

import (
	"context"
	"encoding/json"
	"slices"
)

// writeTopics indexes a block by the topics of its events.
func writeTopics(t *transaction, partition int32, block []PaymentEvent) {
	var topics []int64
	for _, e := range block {
		topics = append(topics, e.topics...)
	}
	slices.Sort(topics)
	insert := "INSERT INTO event_topics (partition, position, topic) SELECT CAST(? AS INTEGER), CAST(? AS BIGINT), topic FROM " +
		t.store.topicList() + " WHERE true ON CONFLICT DO NOTHING"
	t.exec(insert, partition, block[len(block)-1].Position, t.encode(slices.Compact(topics)))
}

// topicList is a table with the column topic. Its parameter is a JSON array of integers.
func (s *Store) topicList() string {
	if s.server {
		return "(SELECT CAST(value AS BIGINT) AS topic FROM json_array_elements_text(CAST(CAST(? AS TEXT) AS JSON))) AS listed"
	}
	return "(SELECT value AS topic FROM json_each(?)) AS listed"
}

// BlocksAbout is [EventLog.Blocks] for the blocks that may have one of some topics, and that end at the position through or earlier.
// Its cost does not depend on the other blocks.
func (l EventLog) BlocksAbout(ctx context.Context, topics []int64, partition int32, from, through int64, limit int) ([]EventBlock, error) {
	const span = "partition = ? AND position BETWEEN ? AND ?"
	byTopic, unindexed := "event_topics INDEXED BY event_topics_by_topic", "event_blocks INDEXED BY event_blocks_unindexed"
	if l.store.server {
		byTopic, unindexed = "event_topics", "event_blocks"
	}
	query := `SELECT events FROM event_blocks WHERE partition = ? AND position IN (
		SELECT position FROM (SELECT DISTINCT position FROM ` + byTopic + ` WHERE topic IN (SELECT topic FROM ` + l.store.topicList() + `)
			AND ` + span + ` ORDER BY position LIMIT ?) AS matching
		UNION SELECT position FROM (SELECT position FROM ` + unindexed + ` WHERE has_topics = 0
			AND ` + span + ` ORDER BY position LIMIT ?) AS earlier
	) ORDER BY position LIMIT ?`
	list, _ := json.Marshal(topics) // numbers always have a JSON form
	return l.blocks(ctx, query, partition, string(list), partition, from, through, limit, partition, from, through, limit, limit)
}

// Topics returns the topics of a partition's blocks that end after one position, and at another or earlier. complete is false if an
// earlier release has written one of those blocks, which may then have any topic.
func (l EventLog) Topics(ctx context.Context, partition int32, after, through int64) (topics []int64, complete bool, err error) {
	const span = "partition = ? AND position > ? AND position <= ?"
	const query = "SELECT topic, 1 FROM event_topics WHERE " + span + " UNION SELECT 0, 0 FROM event_blocks WHERE has_topics = 0 AND " + span
	complete = true
	err = l.store.eachShared(ctx, query, []any{partition, after, through, partition, after, through}, func(r row) error {
		var topic, known int64
		err := r.Scan(&topic, &known)
		topics, complete = append(topics, topic), complete && known == 1
		return err
	})
	return topics, complete, err
}
