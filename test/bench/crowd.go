package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

const (
	crowdSize = 10_000
	// orderingTime is allowed for each order, so that all are accepted before the first is due.
	orderingTime = 4 * time.Millisecond
	crowdTenants = `[{id: greenbank, defaultPayee: bluebank, grants: [{name: rent, process: rent, from: holder, to: counterparty, most: "1",
		limit: {period: month, amount: "1000", currency: USD}}]}, {id: bluebank, defaultPayee: greenbank}]`
	rentProcess = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="bench"><process id="rent" isExecutable="true"><startEvent id="start"/>
<sequenceFlow id="a" sourceRef="start" targetRef="due"/>
<intermediateCatchEvent id="due"><timerEventDefinition><timeDate>=date and time(dueAt)</timeDate></timerEventDefinition>
</intermediateCatchEvent><sequenceFlow id="b" sourceRef="due" targetRef="pay"/>
<serviceTask id="pay"><extensionElements><z:taskDefinition type="payhub.payment.start"/><z:ioMapping>
<z:input source='={name: "first", grant: "rent", amount: 0.01}' target="request"/></z:ioMapping></extensionElements></serviceTask>
</process></definitions>`

	crowdPayer = `{"type":"MSISDN","id":"` + bank.PayerPhone + `"}`
	crowdPayee = `{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"}`
)

// crowd is a way of ordering a cent for later. Its body has a verb for the date.
type crowd struct{ name, path, body string }

var crowds = []crowd{
	{
		"scheduled payments", "/v1/payments",
		`{"from":` + crowdPayer + `,"to":` + crowdPayee + `,"amount":"0.01","currency":"USD","executeAt":%q}`,
	},
	{"agreements", "/v1/processes/rent/instances", `{"holder":` + crowdPayer + `,"counterparty":` + crowdPayee + `,"variables":{"dueAt":%q}}`},
}

// measureCrowds counts the live payments that pass at the first attempt while many orders fall due together.
func measureCrowds(ctx context.Context, b *bench) error {
	flows, err := os.MkdirTemp(b.folder, "flows-")
	if err == nil {
		err = os.WriteFile(filepath.Join(flows, "rent.bpmn"), []byte(rentProcess), 0o600)
	}
	for _, c := range crowds {
		if err == nil {
			err = b.measureCrowd(ctx, c, flows)
		}
	}
	return err
}

func (b *bench) measureCrowd(ctx context.Context, c crowd, flows string) error {
	s, err := b.startPayhub(ctx, "dev", "--hub.tenants", crowdTenants, "--flows", flows)
	if err != nil {
		return err
	}
	defer s.end()
	size := b.size(crowdSize)
	due := time.Now().Add(5*time.Second + time.Duration(size)*orderingTime).Truncate(time.Second)
	orderer, live := nodes{s}.newPayer(nil), nodes{s}.newPayer(to(bank.PayeePhone))
	if err := orderer.orderAll(ctx, c, size, due); err != nil {
		return err
	}
	if time.Now().After(due) {
		return fmt.Errorf("the %s were due before all were ordered", c.name)
	}
	if err := pause(ctx, time.Until(due)); err != nil {
		return err
	}
	for paid := int64(0); paid < int64(size); {
		if _, err := callAtARate(ctx, work{rate: neighbourRate, window: 5 * time.Second}, live.next(ctx)); err != nil {
			return err
		}
		before := paid
		if paid, err = orderer.centsOfShop(ctx); err != nil {
			return err
		}
		if paid == before && time.Since(due) > time.Minute {
			return fmt.Errorf("only %d of the %s were paid", paid, c.name)
		}
	}
	name, made := thousands(size)+" "+c.name, live.made.Load()
	b.table.add(
		figure{name: name + ": paid", unit: "/s", value: float64(size) / time.Since(due).Seconds()},
		figure{
			name: name + ": live requests accepted", unit: "%", value: 100 * float64(made) / float64(made+live.shed.Load()), target: atLeast(99),
		},
	)
	return nil
}

func (c *payer) orderAll(ctx context.Context, way crowd, size int, due time.Time) error {
	body, problems := fmt.Sprintf(way.body, due.UTC().Format(time.RFC3339)), make([]error, payers)
	var callers sync.WaitGroup
	for caller := range payers {
		callers.Go(func() {
			for n := caller; n < size && problems[caller] == nil; n += payers {
				problems[caller] = c.call(ctx, http.MethodPost, c.bases[0]+way.path, "crowd-"+strconv.Itoa(n), body, &struct{}{})
			}
		})
	}
	callers.Wait()
	return errors.Join(problems...)
}

func (c *payer) centsOfShop(ctx context.Context) (int64, error) {
	var books struct {
		Accounts []struct{ Account, Balance string }
	}
	err := c.call(ctx, http.MethodGet, c.bases[0]+"/sim/ledgers/greenbank/accounts", "books", "", &books)
	for _, a := range books.Accounts {
		if a.Account == "green-shop" {
			balance, err := money.Parse(a.Balance, "USD")
			return balance.Minor, err
		}
	}
	return 0, errors.Join(err, errors.New("the ledger does not show the shop's account"))
}
