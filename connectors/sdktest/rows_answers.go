package sdktest

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
)

func lostAnswer(b *bench) error {
	b.target.Next(Fault{Kind: LostAnswer})
	if _, err := b.start(); err != nil {
		return err
	}
	_, err := b.completed(b.add(1))
	return first(err, b.effects(1), b.notBlind())
}

func silentTarget(b *bench) error {
	if b.Repeats {
		return fmt.Errorf("%w: the target deduplicates, so it is not queried", ErrNotApplicable)
	}
	struck := make(chan struct{})
	b.target.Next(Fault{Kind: LostAnswer, Hook: func() { b.target.Silence(true); close(struck) }})
	if _, err := b.start(); err != nil {
		return err
	}
	key := b.add(1)
	if err := b.reached(struck, key); err != nil {
		return err
	}
	if b.Unknown != "" {
		return b.saidUnknown(key)
	}
	time.Sleep(silence)
	if end := b.gateway.End(key); slices.Contains([]string{"completed", "error", "incident"}, end.State) {
		return fmt.Errorf("the outcome was unknown, and the job ended as %+v", end)
	}
	if err := b.notBlind(); err != nil {
		return err
	}
	b.target.Silence(false)
	_, err := b.completed(key)
	return first(err, b.effects(1), b.notBlind())
}

// saidUnknown demands that a job whose fate nobody knows is answered as that, and nothing else.
func (b *bench) saidUnknown(key int64) error {
	end, err := b.completed(key)
	if err == nil && !strings.Contains(end.Variables, b.Unknown) {
		err = fmt.Errorf("the outcome was unknown, and the result is %s: want %s in it", end.Variables, b.Unknown)
	}
	return first(err, b.effects(1), b.notBlind())
}

func slowAnswer(b *bench) error {
	release := make(chan struct{})
	defer close(release)
	b.target.Next(Fault{Kind: Slow, Release: release})
	if _, err := b.start(); err != nil {
		return err
	}
	_, err := b.completed(b.add(1)) // the answer never comes
	return first(err, b.effects(1), b.notBlind())
}

func wrongAnswer(b *bench) error {
	b.target.Next(Fault{Kind: WrongAnswer})
	if _, err := b.start(); err != nil {
		return err
	}
	got, err := b.completed(b.add(1))
	if err != nil {
		return err
	}
	right, err := b.completed(b.add(1)) // the same work again, answered rightly
	if err == nil && got.Variables != right.Variables {
		err = fmt.Errorf("the response for another key gave the result %s, want %s", got.Variables, right.Variables)
	}
	return first(err, b.effects(1), b.notBlind())
}

// rejectedRepeat delays the first request past the status query, so that it takes effect while its repeat is rejected.
func rejectedRepeat(b *bench) error {
	b.target.Next(Fault{Kind: LostRequest}, Fault{Kind: Overtaken})
	if _, err := b.start(); err != nil {
		return err
	}
	got, err := b.completed(b.add(1))
	if err == nil && strings.Contains(got.Variables, `"result":{"outcome":"rejected"`) {
		err = fmt.Errorf("the request was executed, and the job's result is %s", got.Variables)
	}
	return first(err, b.effects(1))
}

func malformedVariables(b *bench) error {
	if _, err := b.start(); err != nil {
		return err
	}
	var fit map[string]any
	if err := json.Unmarshal([]byte(b.Variables), &fit); err != nil {
		return fmt.Errorf("the subject's variables are not a JSON object: %w", err)
	}
	for i, bad := range malformed(fit) {
		end, err := b.gateway.Wait(b.addWith(int64(100+i), bad.text), patience, "completed", "error", "incident")
		if err != nil {
			return err
		}
		if end.State != "error" || end.Code != sdk.CodeInvalidInput || !strings.Contains(end.Message, bad.path) {
			return fmt.Errorf("%s ended as %+v, want the BPMN error %s that names %s", bad.text, end, sdk.CodeInvalidInput, bad.path)
		}
	}
	if seen := b.target.Seen(); seen.Sends > 0 {
		return fmt.Errorf("%d requests were sent despite invalid variables", seen.Sends)
	}
	_, err := b.completed(b.add(1))
	return err
}

// misfit is a document with one wrong place.
type misfit struct{ text, path string }

// malformed makes documents out of one that fits: in each, one value is a list of lists, which nothing wants.
func malformed(fit map[string]any) (out []misfit) {
	var walk func(at map[string]any, path string)
	walk = func(at map[string]any, path string) {
		names := make([]string, 0, len(at))
		for name := range at {
			names = append(names, name)
		}
		slices.Sort(names)
		for _, name := range names {
			right := at[name]
			at[name] = []any{[]any{[]any{1}}}
			text, _ := json.Marshal(fit) // it came from JSON
			out = append(out, misfit{string(text), path + "/" + name})
			at[name] = right
			if inner, ok := right.(map[string]any); ok {
				walk(inner, path+"/"+name)
			}
		}
	}
	walk(fit, "")
	return out
}

func secretCanaries(b *bench) error {
	if b.Secret == "" {
		return fmt.Errorf("%w: the connector uses no secret", ErrNotApplicable)
	}
	b.target.Next(Fault{Kind: Echo}, Fault{Kind: Echo})
	if _, err := b.start(); err != nil {
		return err
	}
	key := b.add(1)
	end, err := b.gateway.Wait(key, patience, "completed", "error", "incident")
	if err != nil {
		return err
	}
	encoded := base64.StdEncoding.EncodeToString([]byte(canary))
	if heard := b.target.Seen().Heard; !strings.Contains(heard, canary) && !strings.Contains(heard, encoded) {
		return fmt.Errorf("the secret %s did not reach the target, which received %q", b.Secret, heard)
	}
	for where, text := range map[string]string{
		"the connector's log": b.log.text(), "a report": strings.Join(b.gateway.Heard(), "\n"), "the job's end": fmt.Sprintf("%+v", end),
	} {
		if strings.Contains(text, canary) || strings.Contains(text, encoded) {
			return fmt.Errorf("%s shows the secret: %s", where, around(text, canary))
		}
	}
	return nil
}

// around is the place of a text in another.
func around(text, what string) string {
	at := max(strings.Index(text, what), 0)
	return text[max(at-100, 0):min(at+100, len(text))]
}

// mentions says whether a report is about a job.
func mentions(report string, key int64) bool {
	return strings.Contains(strings.ReplaceAll(report, ":  ", ":")+" ", "jobKey:"+strconv.FormatInt(key, 10)+" ")
}
