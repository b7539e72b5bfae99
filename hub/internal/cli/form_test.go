package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// commands calls visit with every command of payhub, except those that cobra adds.
func commands(visit func(*cobra.Command)) {
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		if c.Name() == "help" || c.Name() == "completion" {
			return
		}
		visit(c)
		for _, child := range c.Commands() {
			walk(child)
		}
	}
	walk(rootCommand(&kit.App{}))
}

func TestCommandsHaveOneForm(t *testing.T) {
	sentence := regexp.MustCompile(`^[A-Z][a-z]|\.$`)
	commands(func(c *cobra.Command) {
		if c.Short == "" || c.HasParent() && sentence.MatchString(c.Short) {
			t.Errorf("%s is described as %q: write what it does, in small letters, without a full stop", c.CommandPath(), c.Short)
		}
		for line := range strings.Lines(c.Example) {
			if !strings.HasPrefix(line, "  ") {
				t.Errorf("%s: the example %q is not indented by two blanks", c.CommandPath(), line)
			}
		}
		if !strings.Contains(c.Example, c.CommandPath()) {
			t.Errorf("%s: its example does not show it:\n%s", c.CommandPath(), c.Example)
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Usage == "" || sentence.MatchString(f.Usage) && !unicode.IsUpper(rune(f.Usage[1])) {
				t.Errorf("%s --%s is described as %q: write what it is, in small letters, without a full stop", c.CommandPath(), f.Name, f.Usage)
			}
		})
	})
}

// What examples and guides tell people to type is there.
func TestWhatIsWrittenDownCanBeTyped(t *testing.T) {
	commands(func(c *cobra.Command) {
		for line := range strings.Lines(c.Example) {
			checkTyped(t, "the example of "+c.CommandPath(), strings.TrimSpace(line))
		}
	})
	var files []string
	err := filepath.WalkDir("../../../docs", func(path string, _ os.DirEntry, err error) error {
		if strings.HasSuffix(path, ".md") {
			files = append(files, path)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no guides: %v", err)
	}
	inline := regexp.MustCompile("`(payhub [^`]+)`")
	for _, file := range append(files, "../../../README.md", "../../../deploy/README.md") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		fenced := false
		for line := range strings.Lines(string(text)) {
			if strings.HasPrefix(line, "```") {
				fenced = !fenced
			}
			if found := inline.FindAllStringSubmatch(line, -1); len(found) > 0 {
				for _, match := range found {
					checkTyped(t, filepath.Base(file), match[1])
				}
			} else if fenced || strings.HasPrefix(line, "    ") {
				checkTyped(t, filepath.Base(file), strings.TrimPrefix(strings.TrimSpace(line), "$ "))
			}
		}
	}
}

func TestMistypedCommandLinesAreFound(t *testing.T) {
	for typed, want := range map[string]string{
		"payhub payment list --state RESERVED   # comment --x": "", "PAYHUB_ADDRESS=x payhub job list | head --y": "", "make run": "",
		"payhub payment list --stat RESERVED": "no flag --stat", "payhub payment lst": "no command \"lst\"", "payhub paymentt": "unknown command",
	} {
		if got := mistyped(typed); want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%q: %q, want %q", typed, got, want)
		}
	}
}

// checkTyped tells when a command line names a command or a flag that is not there.
func checkTyped(t *testing.T, where, typed string) {
	t.Helper()
	if why := mistyped(typed); why != "" {
		t.Errorf("%s: %q: %s", where, typed, why)
	}
}

// mistyped says what is wrong with a command line; "" for one that is right, or none of payhub's.
func mistyped(typed string) string {
	words := shellWords(typed)
	at := slices.Index(words, "payhub")
	if at < 0 || at > 0 && !strings.Contains(words[0], "=") || slices.ContainsFunc(words, func(w string) bool { return strings.ContainsAny(w, "…|") }) {
		return ""
	}
	root := rootCommand(&kit.App{})
	root.Args = nil // so that Find knows its commands
	root.InitDefaultCompletionCmd()
	c, rest, err := root.Find(words[at+1:])
	switch {
	case err != nil:
		return err.Error()
	case c.DisableFlagParsing:
		return ""
	}
	if c.HasSubCommands() && len(rest) > 0 && !strings.HasPrefix(rest[0], "-") && c.Name() != "payhub" {
		return c.CommandPath() + " has no command " + strconv.Quote(rest[0])
	}
	for _, word := range rest {
		name, isFlag := strings.CutPrefix(word, "--")
		if name, _, _ = strings.Cut(name, "="); isFlag && name != "" && name != "help" && c.Flags().Lookup(name) == nil && c.InheritedFlags().Lookup(name) == nil {
			return c.CommandPath() + " has no flag --" + name
		}
	}
	return ""
}

// shellWords splits a command line as a shell does, up to a comment, a pipe or the next command.
func shellWords(line string) (words []string) {
	var word strings.Builder
	quote, begun := rune(0), false
	end := func() {
		if begun {
			words = append(words, word.String())
		}
		word.Reset()
		begun = false
	}
	for _, r := range line {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote != 0:
			word.WriteRune(r)
		case r == '\'' || r == '"':
			quote, begun = r, true
		case r == ' ' || r == '\t':
			end()
		case r == '#' && !begun, r == ';', r == '|', r == '>':
			end()
			return words
		default:
			word.WriteRune(r)
			begun = true
		}
	}
	end()
	return words
}

func TestManualPagesAndCompletionsAreMade(t *testing.T) {
	dir := t.TempDir()
	if r := payhub(nil, "man", dir); r.code != 0 {
		t.Fatal(r.err)
	}
	page, err := os.ReadFile(filepath.Join(dir, "payhub-payment-create.1"))
	if err != nil || !strings.Contains(string(page), "amount") {
		t.Errorf("the page of payment create is %q: %v", page, err)
	}
	for typed, want := range map[string]string{"paym": "payment", "transfer create --pay": "--payee", "topology -o js": "json"} {
		if r := payhub(nil, append([]string{"__complete"}, strings.Fields(typed)...)...); !strings.Contains(r.out, want) {
			t.Errorf("%q is completed as %q, want %s in it", typed, r.out, want)
		}
	}
}
