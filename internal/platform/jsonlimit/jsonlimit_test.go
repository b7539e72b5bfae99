package jsonlimit

import "testing"

func TestCheck(t *testing.T) {
	limits := Limits{Depth: 3, Items: 3, Members: 2, Values: 8, Raw: []string{"raw"}}
	for text, want := range map[string]string{
		`{"a":[1,2,3],"b":[[],{}]}`:     "",
		`{"a":[{},{},{},{}]}`:           "has more than 3 items in a",
		`[1,2,3,4]`:                     "has more than 3 items",
		`{"a":[{"x":1,"y":2,"z":3}]}`:   "has more than 2 members in a.0",
		`[[[[]]]]`:                      "is nested deeper than 3 levels",
		`{"a":[1,2,3],"b":[1,2,3]}`:     "has more than 8 values",
		`{"raw":[[[[1,2,3,4]]]]}`:       "",
		`{"raw":{},"a":[1,2,3,4]}`:      "has more than 3 items in a",
		`{"a":"raw","a":[1,2,3,4]}`:     "has more than 3 items in a",
		"{\"\xff\":1,\"a\":[1,2,3,4]}":  "has more than 3 items in a",
		`{"a":"\ud800","b":[1,2,3,4]}`:  "has more than 3 items in b",
		`{"a":"[1,2,3,4]","b":[1,2,3,?`: "",
		``:                              "",
	} {
		got := ""
		if err := limits.Check([]byte(text)); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
