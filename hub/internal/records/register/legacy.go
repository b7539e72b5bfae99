package register

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
)

// Adapt is for the released APIs, which accept an engine without journals. On such an engine every register is empty, and an append
// fails with sdk.ErrNotSupported.
func Adapt(engine RecordEngine) Engine {
	if journals, ok := engine.(Engine); ok {
		return journals
	}
	return noJournals{}
}

type noJournals struct{}

func (noJournals) CreateOnce(context.Context, sdk.Once) (sdk.Instance, bool, error) {
	return sdk.Instance{}, false, sdk.ErrNotSupported
}

func (noJournals) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	return sdk.InstanceView{}, sdk.ErrNotFound
}

func (noJournals) AppendJournal(context.Context, sdk.Append) ([]byte, bool, error) {
	return nil, false, sdk.ErrNotSupported
}
