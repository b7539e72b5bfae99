package notify

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/payhub/payhub/connectors/sdk"
)

// JobEmail sends one e-mail: Email → Sent.
const JobEmail = "notify.email"

// CodeAddressRefused is the BPMN error of an e-mail that the server will not take for its recipients.
const CodeAddressRefused = "AddressRefused"

// Email is what a task of JobEmail says.
type Email struct {
	To      []string `json:"to" label:"To" required:"true" min:"1" max:"50" doc:"Addresses."`
	Subject string   `json:"subject" label:"Subject" required:"true" max:"200"`
	Text    string   `json:"text" label:"Text" required:"true" max:"100000" doc:"Plain text."`
}

// Sent says what became of a notification.
type Sent struct {
	Sent string `json:"sent" enum:"yes,unknown" doc:"unknown if the mail server's response was lost; the e-mail is not resent."`
}

// email makes the handler of JobEmail.
func email(m Mail) sdk.Handler {
	resolve := func(context.Context, sdk.Job[Email]) sdk.MaybeUnknown[Sent] {
		return sdk.Unknown[Sent](errors.New("a mail server cannot be queried for the outcome of a message"))
	}
	return sdk.HandleResolving(JobEmail, resolve, sdk.Resolving[Email, Sent]{
		Do:        func(ctx context.Context, job sdk.Job[Email]) sdk.MaybeUnknown[Sent] { return m.send(ctx, job) },
		OnUnknown: func(error) Sent { return Sent{Sent: "unknown"} },
	}, sdk.Reads("mail server", m.health), sdk.ResolveAttempts(1), sdk.Timeout(2*time.Minute), sdk.Describe(sdk.Description{
		Title: "Send an e-mail", Text: "Sends one e-mail, at most once. Its Message-ID derives from the task, so duplicates can be detected.",
		Errors: []sdk.ErrorCode{{Code: CodeAddressRefused, Meaning: "an address is invalid, or the server rejected it"}},
	}))
}

func (m Mail) send(ctx context.Context, job sdk.Job[Email]) sdk.MaybeUnknown[Sent] {
	message, err := m.compose(job.IdempotencyKey, job.Variables)
	if err != nil {
		return sdk.Rejected[Sent](CodeAddressRefused, err.Error())
	}
	client, err := m.client()
	if err != nil {
		return sdk.Fatal[Sent](fmt.Errorf("the mail server's settings are wrong: %w", err))
	}
	if err := client.DialWithContext(ctx); err != nil {
		return sdk.NotSent[Sent](fmt.Errorf("the mail server cannot be reached: %w", err))
	}
	defer client.Close()
	err = client.Send(message)
	var failed *mail.SendError
	switch {
	case message.IsDelivered(): // The server has accepted it, even if the connection has failed afterwards.
		return sdk.Done(Sent{Sent: "yes"})
	case !errors.As(err, &failed), failed.Reason == mail.ErrWriteContent, failed.Reason == mail.ErrSMTPDataClose && failed.ErrorCode() == 0:
		return sdk.Unknown[Sent](errors.New("the mail server's response was lost")) // all of it was sent, or may have been
	case failed.Reason == mail.ErrSMTPRcptTo && !failed.IsTemp():
		return sdk.Rejected[Sent](CodeAddressRefused, "the mail server rejected a recipient")
	}
	return sdk.NotSent[Sent](fmt.Errorf("the mail server rejected the message: %d %s", failed.ErrorCode(), failed.Reason))
}

// Send sends one e-mail outside a task. id becomes its Message-ID. After an error the server may have the message all the same.
func (m Mail) Send(ctx context.Context, id string, e Email) error {
	message, err := m.compose(id, e)
	if err != nil {
		return err
	}
	client, err := m.client()
	if err != nil {
		return fmt.Errorf("the mail server's settings are wrong: %w", err)
	}
	if err := client.DialAndSendWithContext(ctx, message); !message.IsDelivered() {
		return err
	}
	return nil
}

// health connects to the mail server, signs in and leaves.
func (m Mail) health(ctx context.Context) error {
	client, err := m.client()
	if err != nil {
		return fmt.Errorf("the mail server's settings are wrong: %w", err)
	}
	if err := client.DialWithContext(ctx); err != nil {
		return fmt.Errorf("the mail server cannot be reached: %w", err)
	}
	return client.Close()
}

func (m Mail) client() (*mail.Client, error) {
	policy := mail.TLSMandatory
	if m.Plain {
		policy = mail.TLSOpportunistic
	}
	options := []mail.Option{mail.WithTLSPolicy(policy), mail.WithTimeout(30 * time.Second)}
	if m.Port != 0 {
		options = append(options, mail.WithPort(m.Port))
	} else {
		options = append(options, mail.WithPort(587))
	}
	if m.TLS != nil {
		options = append(options, mail.WithTLSConfig(m.TLS))
	}
	if m.User != "" {
		options = append(options, mail.WithSMTPAuth(mail.SMTPAuthAutoDiscover), mail.WithUsername(m.User), mail.WithPassword(m.Password))
	}
	return mail.NewClient(m.Host, options...)
}

// compose writes the message. Its errors name no address.
func (m Mail) compose(id string, e Email) (*mail.Msg, error) {
	message := mail.NewMsg()
	if err := message.From(m.From); err != nil {
		return nil, errors.New("the sender's address is invalid")
	}
	for i, to := range e.To {
		if err := message.AddTo(to); err != nil {
			return nil, fmt.Errorf("address %d is invalid", i+1)
		}
	}
	message.Subject(strings.Join(strings.Fields(e.Subject), " "))
	message.SetMessageIDWithValue(id + "@" + m.Host)
	message.SetDate()
	message.SetBodyString(mail.TypeTextPlain, e.Text)
	return message, nil
}
