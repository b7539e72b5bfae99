package scenario

import (
	"encoding/xml"
	"strconv"
	"strings"
)

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Cases    []junitCase `xml:"testcase"`
}

type junitCase struct {
	Name    string        `xml:"name,attr"`
	Class   string        `xml:"classname,attr"`
	Seconds string        `xml:"time,attr"`
	Failure *junitFailure `xml:"failure"`
}

type junitFailure struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// JUnit returns the report as JUnit XML, with one test suite for each file.
func (r *Report) JUnit() []byte {
	var root struct {
		XMLName xml.Name      `xml:"testsuites"`
		Suites  []*junitSuite `xml:"testsuite"`
	}
	for i, c := range r.Cases {
		if i == 0 || c.File != r.Cases[i-1].File {
			root.Suites = append(root.Suites, &junitSuite{Name: c.File})
		}
		suite := root.Suites[len(root.Suites)-1]
		one := junitCase{Name: c.Name, Class: c.File, Seconds: strconv.FormatFloat(c.Duration.Seconds(), 'f', 3, 64)}
		if len(c.Problems) > 0 {
			one.Failure = &junitFailure{c.Problems[0], strings.Join(c.Problems, "\n")}
			suite.Failures++
		}
		suite.Tests, suite.Cases = suite.Tests+1, append(suite.Cases, one)
	}
	text, _ := xml.MarshalIndent(root, "", "  ") // strings and integers only
	return []byte(xml.Header + string(text) + "\n")
}
