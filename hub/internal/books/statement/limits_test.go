package statement

import (
	"archive/zip"
	"bytes"
	"io"
	"runtime"
	"strings"
	"testing"
)

// packed returns an archive of names and contents, which alternate.
func packed(t *testing.T, parts ...string) string {
	var content bytes.Buffer
	archive := zip.NewWriter(&content)
	for i := 0; i < len(parts); i += 2 {
		w, err := archive.Create(parts[i])
		if err == nil {
			_, err = io.WriteString(w, parts[i+1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return content.String()
}

const mt940Head = ":20:S\n:25:1\n:60F:C260531EUR100000,\n"

func TestAFileBeyondALimitIsRejectedWithinACapOnMemory(t *testing.T) {
	const maxAllocated = 256 << 20 // It includes the garbage, so it bounds the work too.
	many := strings.Repeat
	book := func(part, content string, more ...string) string {
		return packed(t, append(more, "[Content_Types].xml", "<Types/>", part, content)...)
	}
	const worksheet = "xl/worksheets/sheet1.xml"
	longString := "<sst><si/><si><t>" + many("x", 1<<20) + "</t></si></sst>"
	for _, c := range [][2]string{
		{packed(t, "a", "<Stmt>"+many("<Ntry>"+many("<TxDtls/>", 1000)+"</Ntry>", 2000)), "500000 records"},
		{packed(t, "a", "<Stmt><Ntry>"+many("<NtryDtls>"+many("<TxDtls/>", 1000)+"</NtryDtls>", 2000)), "100000 elements TxDtls"},
		{packed(t, "a", "<Stmt><Ntry>"+many("<Ustrd/>", 1_000_000)), "500000 elements Ustrd"},
		{packed(t, "a", many("<Stmt/>", 30_000), "b", many("<Stmt/>", 30_000)), "500000 records"},
		{many("<a/>", 7_000_000), "6500000 XML elements"},
		{packed(t, strings.Split(many("a/,,", 10_000)+"a/,", ",")...), "10000 parts"},
		{mt940Head + many(":61:260531D1,NTRF\n", 500_000), "500000 records"},
		{mt940Head + ":86:" + many("x\n", 2_000_000), "2000000 lines"},
		{plain + many("a,1\n", 2_000_000), "2000000 lines"},
		{plain + many("b/f:,1,"+many("b/f,1,", 1000)+"\n", 110), "100000 totals and balances"},
		{book(worksheet, many("<a>", 1_000_000)), "nested deeper"},
		{book(worksheet, "<a"+many(` b=""`, 1_000_000)+"/>"), "1000 attributes"},
		{book(worksheet, "<row>"+many("<c/>", 20_000)), "256 columns"},
		{book(worksheet, many(`<c t="s"><v>1</v></c>`, 100), "xl/sharedStrings.xml", longString), "too large when unpacked"},
		{book("xl/styles.xml", `<numFmt formatCode="`+many("x", 2000)+`"/>`), "number format"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		got := read(c[0], Options{})
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; !strings.Contains(got, c[1]) || allocated > maxAllocated {
			t.Errorf("got %.200q with %d MiB, want %q", got, allocated>>20, c[1])
		}
	}
}
