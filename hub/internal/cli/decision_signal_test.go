package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

func TestDecisionsAndSignalsFromTheCommandLine(t *testing.T) {
	n, folder := startDev(t, nil), t.TempDir()
	for name, content := range map[string]string{
		"fee.dmn": `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="fees" name="fees" namespace="http://camunda.org/schema/1.0/dmn">
			<decision id="fee" name="fee"><literalExpression><text>amount * 0.01</text></literalExpression></decision></definitions>`,
		"close.bpmn": `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="t"><signal id="s" name="cut-off"/>
			<process id="close-day" isExecutable="true"><startEvent id="start"><signalEventDefinition signalRef="s"/></startEvent></process></definitions>`,
	} {
		path := filepath.Join(folder, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		n.command(t, "deploy", path)
	}
	if out := n.command(t, "decision", "evaluate", "fee", "--vars", `{"amount": 120}`); strings.TrimSpace(out) != "1.2" {
		t.Errorf("the fee is %q, want 1.2", out)
	}
	if r := payhub(nil, "decision", "evaluate", "tax", "--address", n.addresses["grpc"]); r.code == 0 || !strings.Contains(r.err, "tax") {
		t.Errorf("an unknown decision: exit code %d, %q", r.code, r.err)
	}
	n.command(t, "signal", "broadcast", "cut-off")
	testkit.Contains(t, "close-day", func() string { return n.command(t, "instance", "list") })
}
