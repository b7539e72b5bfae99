package kafka

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/IBM/sarama"
)

// checkACLs names what the exporter may not do on its topics. Without this, a missing ACL shows only at the first delivery, and a
// missing READ looks absurd for a producer: exactly-once delivery commits its position as an offset of the main topic.
func (s *sink) checkACLs(names ...string) error {
	broker := s.client.LeastLoadedBroker()
	if broker == nil {
		return sarama.ErrOutOfBrokers
	}
	// Version 8 is the first that reports the authorized operations.
	response, err := broker.GetMetadata(&sarama.MetadataRequest{Version: 8, Topics: names, IncludeTopicAuthorizedOperations: true})
	if err != nil {
		s.log.Info("the Kafka ACLs cannot be read", "error", err) // a delivery reports what matters
		return nil
	}
	var missing []string
	for _, topic := range response.Topics {
		allowed := topic.TopicAuthorizedOperations
		if topic.Err != sarama.ErrNoError || allowed == math.MinInt32 || allowed == 0 { // the broker does not report them
			continue
		}
		if allowed&(1<<sarama.AclOperationWrite) == 0 {
			missing = append(missing, "WRITE on topic "+topic.Name)
		}
		if allowed&(1<<sarama.AclOperationRead) == 0 && s.settings.Delivery == exactlyOnce && topic.Name == s.settings.Topic {
			missing = append(missing, "READ on topic "+topic.Name)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	slices.Sort(missing)
	return fmt.Errorf("the Kafka user lacks the ACLs %s (docs/guides/integrate/audit.md lists all that it needs)", strings.Join(missing, ", "))
}

// aclHint names the ACL behind a coordinator's authorization error; "" for any other error.
func (t *transaction) aclHint(err error) string {
	switch {
	case errors.Is(err, sarama.ErrTransactionalIDAuthorizationFailed):
		return " (the Kafka user needs WRITE on the transactional ids with the prefix " + t.sink.settings.TransactionalID + ")"
	case errors.Is(err, sarama.ErrGroupAuthorizationFailed):
		return " (the Kafka user needs READ on the groups with the prefix " + t.sink.settings.TransactionalID + ")"
	}
	return ""
}
