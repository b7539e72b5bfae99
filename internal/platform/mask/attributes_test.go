package mask

import (
	"bytes"
	"encoding/json"
	"testing"
)

func TestTheKeysOfAttributesAreHiddenAndStayDistinct(t *testing.T) {
	m := masker(t, Options{})
	masked := m.JSON([]byte(`{"extensionList":{"Wanjiku":"a","wanjiku":"b","extension":[]}}`))
	var got struct{ ExtensionList map[string]any }
	if err := json.Unmarshal(masked, &got); err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(masked, []byte("anjiku")) {
		t.Errorf("a key is readable in %s", masked)
	}
	if len(got.ExtensionList) != 3 || got.ExtensionList["extension"] == nil {
		t.Errorf("a member is missing from %s", masked)
	}
	if again := m.JSON(masked); !bytes.Equal(again, masked) {
		t.Errorf("a second pass gives %s", again)
	}
}
