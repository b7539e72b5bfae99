package main

import "testing"

func TestAPackageIsLeftOutOnlyIfNothingInItWouldRun(t *testing.T) {
	const later = "func TestMain(m *testing.M) {}\nfunc TestA(t *testing.T) {\n\ttestkit.Integration(t)\n}\n"
	for source, want := range map[string]bool{
		"":                                    false,
		later:                                 true,
		later + "func TestB(_ *testing.T) {}": false,
		later + "func FuzzB(f *testing.F) {}": false,
		later + "func Example() {}":           false,
	} {
		if got := allInLaterTiers(source); got != want {
			t.Errorf("%q: got %v", source, got)
		}
	}
}

func TestASelectionRejectsATestThatWouldNotRun(t *testing.T) {
	for name, runs := range map[string]bool{"TestABadDay": true, "TestCase": false, "TestMisspelt": false} {
		if _, err := selection(map[string][]string{"../badday": {name}}); (err == nil) != runs {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}
