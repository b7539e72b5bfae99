//go:build slow

package kafka_test

import (
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
)

func TestABrokerServes(t *testing.T) {
	address := broker(t).Address
	config := sarama.NewConfig()
	config.Admin.Timeout = 25 * time.Second // the default of 3 s is short for a broker that has just started
	admin, err := sarama.NewClusterAdmin([]string{address}, config)
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	if err := admin.CreateTopic("broker-serves", &sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: 1}, false); err != nil {
		t.Fatal(err)
	}
	produce := kcat(t, address, "-t", "broker-serves", "-P")
	produce.Stdin = strings.NewReader("hello\n")
	if out, err := produce.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	out, err := kcat(t, address, "-t", "broker-serves", "-C", "-e", "-q").CombinedOutput()
	if err != nil || string(out) != "hello\n" {
		t.Fatalf("read %q, %v", out, err)
	}
}
