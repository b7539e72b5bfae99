package flows

import "embed"

// The process ids of the flows over mobile money providers.
const (
	GSMATransfer    = "mobile-gsma-transfer"
	MPESACollection = "mobile-mpesa-collection"
)

//go:embed mobile/*.bpmn
var mobileFiles embed.FS

func mobileFlows() []Flow {
	return []Flow{
		{ProcessID: GSMATransfer, File: "mobile/gsma-transfer.bpmn", files: &mobileFiles, Payment: true, Summary: "transfer to a wallet at a GSMA provider: hold, transfer, book"},
		{ProcessID: MPESACollection, File: "mobile/mpesa-collection.bpmn", files: &mobileFiles, Payment: true, Summary: "collection over M-PESA: prompt the customer, credit the payee"},
	}
}
