package flows

import "embed"

// The processes of batches of payments.
const (
	Batch     = "batch"      // pays the rows of a file
	BatchPart = "batch-part" // holds some of them
	BatchNews = "batch-news" // tells the caller how far it is

	BatchPayers = "batch-payers" // finds the accounts of its payers
)

//go:embed batch/*.bpmn
var batchFiles embed.FS

func batchFlows() []Flow {
	return []Flow{
		{ProcessID: BatchPart, File: "batch/batch-part.bpmn", files: &batchFiles, Summary: "stores up to 100 rows of a batch"},
		{ProcessID: BatchNews, File: "batch/batch-news.bpmn", files: &batchFiles, Summary: "sends a progress callback for a batch"},
		{ProcessID: BatchPayers, File: "batch/batch-payers.bpmn", files: &batchFiles, Summary: "stores the accounts of a batch's payers"},
		{ProcessID: Batch, File: "batch/batch.bpmn", files: &batchFiles, Summary: "pays each row of a file as a separate payment"},
	}
}
