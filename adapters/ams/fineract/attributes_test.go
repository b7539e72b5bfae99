package fineract_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func TestAnAccountsAttributesAreItsOwnRowOfTheDataTable(t *testing.T) {
	table := func(key, rows string) string {
		return `{"columnHeaders":[{"columnName":"` + key + `"},{"columnName":"savings"},{"columnName":"tier"}],"data":[` + rows + `]}`
	}
	const key = "savings_account_id"
	for response, want := range map[string]string{
		table(key, `{"row":[1,"pot",2]}`):                 "map[savings:pot tier:2]",
		table(key, `{"row":[1,"",null]}`):                 "map[]",
		table(key, ``):                                    "map[]",
		table("client_id", `{"row":[1,"pot",2]}`):         "create the table on m_savings_account",
		table(key, `{"row":[1,"a",2]},{"row":[1,"b",2]}`): "several rows",
		table(key, `{"row":[1]}`):                         "one value for each column",
		`{}`:                                              "no columns",
	} {
		system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasSuffix(r.URL.Path, "/datatables/extra/1") {
					fmt.Fprint(w, response)
					return
				}
				h.ServeHTTP(w, r)
			})
		}, func(o *fineract.Options, url string) {
			basic(o, url)
			o.AttributesTable = "extra"
		})
		outcome := ams.AttributesOf(t.Context(), system, "alice")
		attributes, isRead := outcome.Value()
		got := fmt.Sprint(attributes)
		if !isRead {
			got = outcome.Err().Error()
		}
		if !strings.Contains(got, want) || outcome.Kind() == ams.KindRejected {
			t.Errorf("%s: got %s, want %s", response, got, want)
		}
	}
}
