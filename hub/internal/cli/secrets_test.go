package cli

import (
	"encoding/json"
	"fmt"
	"html"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// ioMapping returns mappings of one kind, input or output, given as "target <- source".
func ioMapping(kind string, mappings ...string) string {
	var b strings.Builder
	for _, m := range mappings {
		if target, source, ok := strings.Cut(m, " <- "); ok {
			fmt.Fprintf(&b, `<zeebe:%s source="%s" target="%s"/>`, kind, html.EscapeString(source), target)
		}
	}
	return "<zeebe:ioMapping>" + b.String() + "</zeebe:ioMapping>"
}

// secretsModel returns a process that calls a second one, whose task sends a request. InvalidInput ends the task.
func secretsModel(startOutput, callInput string, taskInputs []string) string {
	return `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="d" targetNamespace="t">
<error id="invalid" errorCode="InvalidInput"/>
<process id="outer" isExecutable="true"><startEvent id="s0"/><sequenceFlow id="f0" sourceRef="s0" targetRef="call"/>
<callActivity id="call"><extensionElements><zeebe:calledElement processId="inner"/>` + ioMapping("input", callInput) + `</extensionElements></callActivity></process>
<process id="inner" isExecutable="true"><startEvent id="s1"><extensionElements>` + ioMapping("output", startOutput) + `</extensionElements></startEvent>
<sequenceFlow id="f1" sourceRef="s1" targetRef="task"/>
<serviceTask id="task"><extensionElements><zeebe:taskDefinition type="http.request"/>` + ioMapping("input", taskInputs...) + `</extensionElements></serviceTask>
<boundaryEvent id="b" attachedToRef="task"><errorEventDefinition errorRef="invalid"/></boundaryEvent>
<sequenceFlow id="f2" sourceRef="b" targetRef="e"/><endEvent id="e"/></process></definitions>`
}

func TestOnlyTheAuthorsSecretReferencesResolve(t *testing.T) {
	const ref, value = "{{secrets.DEMO}}", "s3cret-canary"
	t.Setenv("PAYHUB_SECRET_DEMO", value)
	received := make(chan string, 1)
	target := httptest.NewServer(nethttp.HandlerFunc(func(_ nethttp.ResponseWriter, r *nethttp.Request) {
		received <- r.Header.Get("A") + "|" + r.Header.Get("B")
	}))
	defer target.Close()
	client, err := sdk.Dial(startDev(t, nil).addresses["grpc"])
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	// In these cases REF stands for the reference and VALUE for the secret. x and y come from the caller.
	for _, c := range []struct{ name, start, call, inputs, x, y, want string }{
		{name: "caller's text", inputs: `headers.A <- =x`, x: "REF", want: "REF|"},
		{name: "caller's bare reference", inputs: `headers.A <- =x`, x: "secrets.DEMO", want: "secrets.DEMO|"},
		{name: "caller's unknown secret", inputs: `headers.A <- =x`, x: "{{secrets.NONE}}", want: "{{secrets.NONE}}|"},
		{name: "split over two fields", inputs: `headers.A <- =x + y`, x: "{{secr", y: "ets.DEMO}}", want: "REF|"},
		{name: "caller picks the name", inputs: `headers.A <- ="{{secrets." + x + "}}"`, x: "DEMO", want: "REF|"},
		{name: "caller closes the reference", inputs: `headers.A <- ="secrets.DEMO" + x`, x: "", want: "secrets.DEMO|"},
		{name: "static", inputs: `headers.A <- Bearer REF; headers.B <- secrets.DEMO`, want: "Bearer VALUE|VALUE"},
		{name: "same name in another field", inputs: `headers <- ={A: "REF", B: x}`, x: "REF", want: "VALUE|REF"},
		{name: "concatenated", inputs: `headers.A <- ="REF:" + x; headers.B <- =x + ":REF"`, x: "REF", want: "VALUE:REF|REF:VALUE"},
		{name: "between caller's texts", inputs: `headers.A <- =x + ":REF:" + y`, x: "REF", y: "b", want: "REF:VALUE:b|"},
		{name: "author's part forged", inputs: `headers.A <- =x + ":REF:" + y`, x: ":REF:", y: "b", want: "no request"},
		{name: "author's branch", inputs: `headers.A <- =if y = "own" then "REF" else x`, y: "own", want: "VALUE|"},
		{name: "caller's branch", inputs: `headers.A <- =if y = "own" then "REF" else x`, x: "REF", want: "REF|"},
		{name: "default for its own target", inputs: `z <- =if z = null then "REF" else z; headers.A <- =z`, want: "VALUE|"},
		{name: "overwritten", inputs: `headers.A <- REF; headers.A <- =x`, x: "REF", want: "REF|"},
		{name: "earlier input", inputs: `k <- ={t: "REF"}; headers <- ={A: "Key " + k.t, B: x}`, x: "Key REF", want: "Key VALUE|Key REF"},
		{name: "lookup by key", inputs: `headers.A <- =get value({a: "REF", b: "none"}, x)`, x: "a", want: "VALUE|"},
		{name: "joined", inputs: `headers.A <- =string join([x, "REF"], " ")`, x: "REF", want: "REF VALUE|"},
		{name: "merged", inputs: `headers <- =context merge([{B: x}, context put({}, "A", "REF")])`, x: "REF", want: "VALUE|REF"},
		{name: "placeholder replaced", inputs: `headers.A <- =replace("REF/ID", "ID", x)`, x: "7", want: "VALUE/7|"},
		{name: "output mapping", start: `k <- ="REF"`, inputs: `headers <- ={A: k, B: x}`, x: "REF", want: "VALUE|REF"},
		{name: "input of the call activity", call: `h <- ={A: "REF", B: x}`, inputs: `headers <- =h`, x: "REF", want: "VALUE|REF"},
		{name: "inherited headers", call: `headers <- ={A: "REF", B: x}`, x: "REF", want: "|"},
	} {
		t.Run(c.name, func(t *testing.T) {
			fill := strings.NewReplacer("REF", ref, "VALUE", value).Replace
			model := secretsModel(fill(c.start), fill(c.call), append(strings.Split(fill(c.inputs), "; "), "url <- "+target.URL))
			if _, err := client.Gateway().DeployResource(t.Context(), &gatewaypb.DeployResourceRequest{
				Resources: []*gatewaypb.Resource{{Name: "secrets.bpmn", Content: []byte(model)}},
			}); err != nil {
				t.Fatal(err)
			}
			variables, _ := json.Marshal(map[string]string{"x": fill(c.x), "y": fill(c.y)})
			if _, err := client.Gateway().CreateProcessInstanceWithResult(t.Context(), &gatewaypb.CreateProcessInstanceWithResultRequest{
				Request: &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: "outer", Version: -1, Variables: string(variables)},
			}); err != nil {
				t.Fatal(err)
			}
			got := "no request"
			if len(received) > 0 {
				got = <-received
			}
			if got != fill(c.want) {
				t.Errorf("the target received %q, want %q", got, fill(c.want))
			}
		})
	}
}
