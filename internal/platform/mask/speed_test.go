package mask

import (
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
)

// BenchmarkRecord reports what masking costs, as a multiple of writing the same record's JSON.
func BenchmarkRecord(b *testing.B) {
	for name, variables := range map[string]string{
		"journal": `{"transactionId":"6f2d0c1e-1b2c-4d3e-8f4a-9c41b7aa0012","tenantId":"greenbank","clientCorrelationId":"order-17",` +
			`"payer":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"},"amount":{"amount":"10.00","currency":"USD"}}`,
		"of a flow": `{"request":{"name":"burst","key":"27710101999","window":"PT10M"},"score":17,"status":"listed","customer":"Ada"}`,
	} {
		b.Run(name, func(b *testing.B) {
			doc, err := record.ParseDocument([]byte(variables))
			if err != nil {
				b.Fatal(err)
			}
			r := record.Record{ValueType: record.JournalValue, Value: &record.Journal{Sequence: 1, Variables: doc}}
			var text []byte
			var writing, masking time.Duration
			for b.Loop() {
				began := time.Now()
				text = record.AppendEnvelope(text[:0], &r, 1, "8.9.0")
				written := time.Now()
				standard.Record(text)
				writing, masking = writing+written.Sub(began), masking+time.Since(written)
			}
			b.ReportMetric(float64(masking.Nanoseconds())/float64(b.N), "ns/masking")
			b.ReportMetric(float64(masking)/float64(writing), "masking/writing")
		})
	}
}
