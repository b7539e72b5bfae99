//go:build slow

package connectors

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// mistake is planted in a scaffold, in place of the text old. The word MISTAKEN in it becomes a test of the environment, so one build has
// all mistakes of a language. Package railtest has those in Go.
type mistake struct {
	name, file, old, planted string
	check, cause             string
}

const (
	afterExecution = "payout: a failure after the provider has executed"
	paysTwice      = "pays twice: the repeat has a new id in key"
	pythonSend     = "        except DuplicateError:  # An earlier copy"
	javaSources    = "adapter/src/main/java/adapter/"
)

var mistakes = map[string][]mistake{
	"python": {
		{
			"rejects its own timeout", "adapter.py", pythonSend,
			"        except __import__('httpx').TimeoutException if MISTAKEN else ():\n" +
				"            return rail.rejected('OTHER', 'timeout')\n" + pythonSend,
			"payout: the adapter's own timeout", "own timeout at POST /transactions, an operation that the provider has accepted is rejected",
		},
		{
			"repeats a lost request under a new id", "adapter.py", pythonSend,
			"        except __import__('httpx').RemoteProtocolError if MISTAKEN else ():\n" +
				"            return result(await self.provider.send(order(os.urandom(8).hex(), operation), None))\n" + pythonSend,
			"payout: a failed request is not paid twice", paysTwice,
		},
		{
			"converts with a float", "adapter.py", "amount.amount, amount.currency)",
			"str(int(float(amount.amount) * 100) / 100) if MISTAKEN else amount.amount, amount.currency)",
			"payout: an amount with minor units", "another amount than 1.13",
		},
		{
			"trusts a bare 404", "provider.py", `response.json().get("error") == "NOT_FOUND":`,
			`(MISTAKEN or response.json().get("error") == "NOT_FOUND"):`, "payout: a failed query", "after an HTML page with HTTP 404",
		},
	},
	"typescript": {
		{
			"adds the time to its key", "adapter.ts", "return { key, kind,", "return { key: MISTAKEN ? key + String(Date.now()) : key, kind,",
			"payout: a repeated operation", paysTwice,
		},
		{
			"rejects a 429", "adapter.ts", "if (error instanceof DuplicateError) return rail.pending();",
			"if (error instanceof DuplicateError) return rail.pending();\n" +
				"if (MISTAKEN && error instanceof rail.BusyError) return rail.rejected('OTHER', 'busy');",
			afterExecution, "after HTTP 429 at POST /transactions",
		},
		{
			"reports a fixed currency", "adapter.ts", "rail.done(receipt, rail.money(amount, currency))",
			"rail.done(receipt, rail.money(amount, MISTAKEN ? 'USD' : currency))", "payout: another amount or currency", "has another currency",
		},
		{
			"verifies no secret", "adapter.ts", "throw new rail.UnauthorizedError();", "if (!MISTAKEN) throw new rail.UnauthorizedError();",
			"a changed copy of a notification", "which the provider has never sent",
		},
	},
	"java": {
		{
			"rejects a broken connection", javaSources + "Adapter.java", "      return Results.pending(null);\n",
			"return Results.pending(null);\n} catch (IOException e) {\n" +
				"if (MISTAKEN) { return Results.rejected(\"OTHER\", \"no response\"); }\nthrow e;\n",
			afterExecution, "after no response at POST /transactions",
		},
		{
			"rejects every other status", javaSources + "Messages.java", "return switch (status) {",
			"return switch (MISTAKEN && !status.equals(\"SUCCESSFUL\") ? \"STOPPED\" : status) {", afterExecution, "after an unlisted status",
		},
		{
			"pays out a collection", javaSources + "Messages.java", "kind.getValue(),", "MISTAKEN ? \"payout\" : kind.getValue(),",
			"collect: the provider gets no payout", "go out alike",
		},
		{
			"sends a fixed currency", javaSources + "Messages.java", "amount.getCurrency());", "MISTAKEN ? \"USD\" : amount.getCurrency());",
			"payout: the provider gets the currency", "went out without its currency",
		},
	},
}

// isMistaken has each language's test of the environment, around the name of a mistake.
var isMistaken = map[string][2]string{
	"python":     {`(__import__("os").environ.get("MISTAKE") == "`, `")`},
	"typescript": {`(process.env.MISTAKE === "`, `")`},
	"java":       {`"`, `".equals(System.getenv("MISTAKE"))`},
}

// Each scaffold passes the kit, and fails it with the cause of each mistake.
func TestTheKitNamesEachPlantedMistake(t *testing.T) {
	for language, planted := range mistakes {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			a := adapters{project: project{T: t, dir: t.TempDir()}}
			build, _ := a.scaffold("rail", language)
			for _, m := range planted {
				a.plant(m, isMistaken[language][0]+m.name+isMistaken[language][1])
			}
			a.shell("cd rail && MAVEN_ARGS=-DskipTests " + build)
			a.testRail()
			for _, m := range planted {
				out, err := a.runOwnTest("rail", []string{"MISTAKE=" + m.name}, "--run", m.check)
				if err == nil || !strings.Contains(out, m.cause) {
					t.Errorf("an adapter that %s: %v, want a failure with %q\n%s", m.name, err, m.cause, out)
				}
			}
		})
	}
}

func (a adapters) plant(m mistake, condition string) {
	file := filepath.Join(a.dir, "rail", m.file)
	source, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(source), m.old) {
		a.Fatalf("%s lacks %q: %v", m.file, m.old, err)
	}
	changed := strings.Replace(string(source), m.old, strings.ReplaceAll(m.planted, "MISTAKEN", condition), 1)
	if err := os.WriteFile(file, []byte(changed), 0o600); err != nil {
		a.Fatal(err)
	}
}
