package flows_test

import (
	"reflect"

	"github.com/payhub/payhub/flows/contract"
)

// mobileRequests are the request types of the jobs of mobile money providers.
func mobileRequests() map[string]reflect.Type {
	return map[string]reflect.Type{
		contract.JobWalletCheck:    reflect.TypeFor[contract.PartyRequest](),
		contract.JobWalletTransfer: reflect.TypeFor[contract.ProviderRequest](),
		contract.JobCollect:        reflect.TypeFor[contract.ProviderRequest](),
	}
}
