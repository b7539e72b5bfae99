// Package kafka starts a real Kafka for tests and benchmarks: Apache Kafka 4.1 from Maven Central, one broker in KRaft mode, on
// free ports of the loopback, in a folder of its own.
package kafka

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/test/chaos/fleet"
	"github.com/payhub/payhub/test/maven"
)

// Broker is a Kafka that a test may kill and start again on the same data and address.
type Broker struct {
	// Address is where clients connect, without encryption and log-in: host:port.
	Address string
	// Tokens is where clients log in with OAUTHBEARER, by tokens that nobody has signed: host:port.
	Tokens string

	jars, folder string
	process      *os.Process
	ended        chan struct{} // closed when the process has ended
}

// Start installs Kafka if need be and starts a broker; it returns when the broker serves, after about 5 s of processor
// time. An *Unavailable says what is missing on this machine.
func Start(ctx context.Context) (*Broker, error) {
	jars, err := maven.Jars(ctx, "kafka", pom)
	if err != nil {
		return nil, err
	}
	folder, err := os.MkdirTemp("", "payhub-kafka-")
	if err != nil {
		return nil, err
	}
	b := &Broker{jars: jars, folder: folder}
	if err := b.prepare(); err != nil {
		return nil, err
	}
	return b, b.Restart(ctx)
}

// prepare writes the broker's settings, and its data folder as formatting does.
func (b *Broker) prepare() (err error) {
	if b.Address, err = freeport.Address("127.0.0.1"); err != nil {
		return err
	}
	if b.Tokens, err = freeport.Address("127.0.0.1"); err != nil {
		return err
	}
	controller, err := freeport.Address("127.0.0.1")
	if err != nil {
		return err
	}
	data := filepath.Join(b.folder, "data")
	if err := os.Mkdir(data, 0o755); err != nil {
		return err
	}
	identity := "version=1\ncluster.id=cGF5aHViLXRlc3Qta2Fma2\nnode.id=1\ndirectory.id=cGF5aHViLXRlc3QtZGlyMQ\n"
	if err := os.WriteFile(filepath.Join(data, "meta.properties"), []byte(identity), 0o644); err != nil {
		return err
	}
	settings := strings.NewReplacer("CLIENTS", b.Address, "LOGIN", b.Tokens, "QUORUM", controller, "DATA", data).Replace(properties)
	return os.WriteFile(b.settings(), []byte(settings), 0o644)
}

func (b *Broker) settings() string { return filepath.Join(b.folder, "server.properties") }
func (b *Broker) log() string      { return filepath.Join(b.folder, "log") }

// properties keep everything once: the broker is alone.
const properties = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@QUORUM
listeners=PLAINTEXT://CLIENTS,SASL_PLAINTEXT://LOGIN,CONTROLLER://QUORUM
advertised.listeners=PLAINTEXT://CLIENTS,SASL_PLAINTEXT://LOGIN
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
listener.name.sasl_plaintext.sasl.enabled.mechanisms=OAUTHBEARER
listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
log.dirs=DATA
auto.create.topics.enable=false
connection.failed.authentication.delay.ms=0
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
`

// started is what a broker writes when it serves.
const started = "Kafka Server started"

// Restart starts the broker again after Kill, at the same address.
func (b *Broker) Restart(ctx context.Context) error {
	out, err := os.Create(b.log())
	if err != nil {
		return err
	}
	defer out.Close()
	server := exec.Command("java", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info",
		"-cp", b.ClassPath(), "kafka.Kafka", b.settings())
	server.Stdout, server.Stderr, server.Dir = out, out, b.folder
	server.SysProcAttr = fleet.DieWithParent()
	if err := server.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	b.process, b.ended = server.Process, ended
	go func() {
		_ = server.Wait() // that it ended is what counts; its log says why
		close(ended)
	}()
	for deadline := time.After(8 * time.Minute); ; {
		text, err := os.ReadFile(b.log())
		if err != nil || bytes.Contains(text, []byte(started)) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ended:
			return fmt.Errorf("kafka ended before it served:\n%s", text)
		case <-deadline:
			return fmt.Errorf("kafka does not serve after 8 minutes:\n%s", text)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Kill ends the broker at once, as a crash does, and returns when it has ended.
func (b *Broker) Kill() {
	if b.process != nil {
		_ = b.process.Kill() // an error says that it has ended
		<-b.ended
	}
}

// Freeze stops the broker from doing anything while its connections stay open; Thaw lets it go on.
func (b *Broker) Freeze() error { return b.process.Signal(syscall.SIGSTOP) }

// Thaw ends Freeze.
func (b *Broker) Thaw() error { return b.process.Signal(syscall.SIGCONT) }

// CPU is the processor time that the broker has used since it was started last.
func (b *Broker) CPU() time.Duration { return cpu(b.process.Pid) }

// ClassPath has the broker's jars, which include the Java client.
func (b *Broker) ClassPath() string { return filepath.Join(b.jars, "*") }

// Bytes is the size of a topic's log.
func (b *Broker) Bytes(topic string) (size int64) {
	segments, _ := filepath.Glob(filepath.Join(b.folder, "data", topic+"-*", "*.log")) // a topic's name has no wildcard
	for _, segment := range segments {
		if info, err := os.Stat(segment); err == nil {
			size += info.Size()
		}
	}
	return size
}

// Stop ends the broker and deletes its folder.
func (b *Broker) Stop() error {
	b.Kill()
	return os.RemoveAll(b.folder)
}
