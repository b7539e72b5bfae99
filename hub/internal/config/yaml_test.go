package config

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestTextKeepsItsSpelling(t *testing.T) {
	c, err := load(t, `
engine: {clusterId: 1.10, partitions: 010, disk: {minFreeMiB: 1_000}}
connectors: {mail: {user: 012345, password: 1e3}}
operations: {operators: [00123, 0x1F, True]}
hub:
  tenants:
    - 007
    - {id: 42, conflictStatus: 400, mpesa: {shortcode: 174379, passkey: 0012}, callbacks: {private: True, hosts: [a]}}
`, []string{"PAYHUB_CONNECTORS_CLIENTS=[0070, 1.0]"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	second := c.Hub.Tenants[1]
	got := fmt.Sprintln(c.Engine.ClusterID, c.Engine.Partitions, c.Engine.Disk.MinFreeMiB, c.Connectors.Mail.User, c.Connectors.Mail.Password, c.Operations.Operators,
		c.Hub.Tenants[0].ID, second.ID, second.ConflictStatus, second.MPESA.Shortcode, second.MPESA.Passkey, second.Callbacks.Private, c.Connectors.Clients)
	if want := "1.10 10 1000 012345 1e3 [00123 0x1F True] 007 42 400 174379 0012 true [0070 1.0]\n"; got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

func TestEncodingsOfTheFile(t *testing.T) {
	const file = "engine:\n  zone: Lomé\n  partitions: 3\n"
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(file)
	for _, text := range []string{"\ufeff" + file, utf16, strings.ReplaceAll(file, "\n", "\r"), strings.ReplaceAll(file, "\n", "\r\n")} {
		if c, err := load(t, text, nil, nil); err != nil || c.Engine.Zone != "Lomé" || c.Engine.Partitions != 3 {
			t.Errorf("%q: %v", text, err)
		}
	}
	if _, err := load(t, "engine: {zone: Lom\xe9}", nil, nil); err == nil || !strings.Contains(err.Error(), "not UTF-8") {
		t.Errorf("Windows-1252: %v", err)
	}
}

func TestListsWithCommas(t *testing.T) {
	c, err := load(t, "", []string{"PAYHUB_CONNECTORS_HTTP_HOSTS=*.example.com, api.test", "PAYHUB_OPERATIONS_OPERATORS=007"},
		[]string{"--roles", "engine,gateway", "--hub.tenants", "a,b", "--engine.initialContactPoints", "[::1]:26502,[::2]:26502"})
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprint(c.Connectors.HTTP.Hosts, c.Operations.Operators, c.Roles, c.Engine.InitialContactPoints, c.Hub.Tenants[1].ID)
	if want := "[*.example.com api.test] [007] [engine gateway] [[::1]:26502 [::2]:26502]b"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
