//go:build integration || slow

package sim

import (
	"flag"
	"strconv"
	"strings"
)

var faultsFlag, tasksFlag numbers

func init() {
	flag.Var(&faultsFlag, "faults", "TestSeed injects only these faults of its world")
	flag.Var(&tasksFlag, "tasks", "TestSeed does only these tasks of its workload")
}

// numbers is a flag that holds numbers with commas between them; nil: it was not given.
type numbers []int

// Set implements flag.Value.
func (n *numbers) Set(text string) error {
	*n = numbers{}
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' }) {
		number, err := strconv.Atoi(word)
		if err != nil {
			return err
		}
		*n = append(*n, number)
	}
	return nil
}

// String implements flag.Value.
func (n *numbers) String() string {
	words := make([]string, len(*n))
	for i, number := range *n {
		words[i] = strconv.Itoa(number)
	}
	return strings.Join(words, ",")
}

// remains are what is left of a world: some of its faults, and some of the tasks of its usual workload.
type remains struct{ faults, tasks numbers }

// of gives the Options of the world with only that left. What is nil stays whole.
func (p remains) of(o Options) Options {
	if p.faults != nil {
		o.Only = p.faults
	}
	if p.tasks != nil {
		plan := o.Plan()
		all := plan.Tasks
		plan.Tasks = nil
		for _, number := range p.tasks {
			plan.Tasks = append(plan.Tasks, all[number])
		}
		o.Workload = &plan
	}
	return o
}
