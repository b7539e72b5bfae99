package main

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

// runaways are processes that never end by themselves.
var runaways = []struct{ name, elements string }{
	{"a process that calls itself twice", `
		<callActivity id="a"><extensionElements><z:calledElement processId="=next"/></extensionElements></callActivity>
		<callActivity id="b"><extensionElements><z:calledElement processId="=next"/></extensionElements></callActivity>
		<sequenceFlow id="f1" sourceRef="start" targetRef="a"/><sequenceFlow id="f2" sourceRef="start" targetRef="b"/>`},
	{"a loop that grows a list", `
		<exclusiveGateway id="a"/>
		<subProcess id="b"><extensionElements><z:ioMapping><z:output source="=append(list, item)" target="list"/></z:ioMapping></extensionElements>
			<startEvent id="inner"/></subProcess>
		<sequenceFlow id="f1" sourceRef="start" targetRef="a"/><sequenceFlow id="f2" sourceRef="a" targetRef="b"/><sequenceFlow id="f3" sourceRef="b" targetRef="a"/>`},
}

// measureRunaway compares the rate of payments beside a faulty model with the rate without one.
func measureRunaway(ctx context.Context, b *bench) error {
	alone, err := b.payBeside(ctx, "")
	if err != nil {
		return err
	}
	for _, r := range runaways {
		p, err := b.payBeside(ctx, r.elements)
		if err != nil {
			return fmt.Errorf("beside %s: %w", r.name, err)
		}
		b.table.add(figure{name: "payments/s beside " + r.name, unit: "/s", value: p.perSecond, baseline: alone.perSecond, against: "alone", target: ratioAtLeast(0.5)})
	}
	return nil
}

// payBeside makes payments on a new hub while a process of these elements runs, if there are any.
func (b *bench) payBeside(ctx context.Context, elements string) (result, error) {
	s, err := b.startPayhub(ctx, "dev")
	if err != nil {
		return result{}, err
	}
	defer s.end()
	running, stop := context.WithCancel(ctx)
	defer stop()
	failed := make(chan error, 1)
	if elements != "" {
		go func() { failed <- keepRunning(running, s, elements) }()
	}
	p, err := b.payInALoop(ctx, nodes{s}, "runaway", to(bank.PayeePhone))
	select {
	case err = <-failed:
	default:
	}
	return p, err
}

// keepRunning replaces the instance each time a limit stops it, so that the whole window has the load. It returns only with an error.
func keepRunning(ctx context.Context, s *payhub, elements string) error {
	client, err := sdk.Dial(s.addresses["grpc"])
	if err != nil {
		return err
	}
	defer client.Close()
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" id="d" targetNamespace="bench">
		<process id="runaway" isExecutable="true"><startEvent id="start"/>` + elements + `</process></definitions>`
	if _, err := client.Deploy(ctx, sdk.Resource{Name: "runaway.bpmn", Content: []byte(model)}); err != nil {
		return err
	}
	for n := 1; ; n++ {
		s.bench.say("runaway instance %d starts", n)
		instance, err := client.Create(ctx, "runaway", map[string]any{"next": "runaway", "list": []string{}, "item": strings.Repeat("x", 100)})
		if err == nil {
			err = awaitIncidents(ctx, s, true)
		}
		if err == nil {
			err = client.Cancel(ctx, instance.Key)
		}
		if err == nil {
			err = awaitIncidents(ctx, s, false)
		}
		if err != nil {
			return err
		}
	}
}

// awaitIncidents polls the operators' list until it has open incidents, or none. Lookup would walk the whole tree of instances.
func awaitIncidents(ctx context.Context, s *payhub, open bool) error {
	caller := &payer{http: http.DefaultClient}
	for {
		var list struct{ Items []struct{} }
		if err := caller.call(ctx, http.MethodGet, "http://"+s.addresses["http"]+"/api/v1/incidents?state=OPEN&limit=1", "", "", &list); err != nil || (len(list.Items) > 0) == open {
			return err
		}
		if err := pause(ctx, lookAgain); err != nil {
			return err
		}
	}
}
