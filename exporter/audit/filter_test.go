package audit_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
)

func TestFilters(t *testing.T) {
	job := record.Record{ValueType: record.JobValue}
	command := record.Record{ValueType: record.JobValue, Type: record.Command}
	rejection := record.Record{ValueType: record.JobValue, Type: record.CommandRejection}
	batch := record.Record{ValueType: record.JobBatchValue}
	variables := record.Record{ValueType: record.VariablesValue}
	own := record.Record{ValueType: record.CreatedOnceValue}
	all := []record.Record{job, command, rejection, batch, variables, own}
	for _, c := range []struct {
		filter audit.Filter
		want   string // which of all
	}{
		{audit.Filter{}, "y...y."},
		{audit.Filter{Records: []string{"command", "rejection"}}, ".yy..."},
		{audit.Filter{Include: []string{"usual", "job-batch", "CREATED_ONCE"}}, "y..yyy"},
		{audit.Filter{Include: []string{"VARIABLE"}}, "....y."},
		{audit.Filter{Exclude: []string{"variable"}}, "y....."},
		{audit.Filter{Records: []string{"none"}}, "......"},
	} {
		accept, err := c.filter.Accept()
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for i := range all {
			got += map[bool]string{true: "y", false: "."}[accept(&all[i])]
		}
		if got != c.want {
			t.Errorf("%+v takes %s, want %s", c.filter, got, c.want)
		}
	}
	for _, c := range []struct {
		filter audit.Filter
		want   string
	}{
		{audit.Filter{Records: []string{"events"}}, `filter.records has "events"`},
		{audit.Filter{Records: []string{"none", "event"}}, "or none alone"},
		{audit.Filter{Exclude: []string{"JOBS"}}, `filter.exclude has "JOBS", which is not a value type (there are usual, JOB, `},
		{audit.Filter{Exclude: []string{"usual"}}, "filter leaves no value type"},
	} {
		if _, err := c.filter.Accept(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: the error is %v, want in it: %s", c.filter, err, c.want)
		}
	}
}
