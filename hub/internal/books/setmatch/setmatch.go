// Package setmatch suggests which open rows and payments of one account belong together. It is pure, and its results count only once
// operators approve them.
//
// [Suggest] first joins the items that name each other. It then pairs what is left by unique amounts and dates, and last looks for a row
// that settles all open payments of a day.
package setmatch

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Item is a row without a payment, a payment without a row, or a payment with rows that it does not explain. Amounts are in minor units,
// and negative for money out.
type Item struct {
	// Name is the key of its payment, or else the row's reference. It may be empty. Mentions are the names in its descriptions.
	Name     string
	Mentions []string
	// NamesPayment reports whether its name or one of its mentions is a payment's.
	NamesPayment bool
	HasRows      bool
	// Rows is the sum of its rows, and Fee that of the fees which they state. Payment is 0 unless it has a payment that lacks a row.
	Rows, Fee, Payment int64
	Day                time.Time
}

// Set is a suggestion. Its rows add up to its payments, less Charge.
type Set struct {
	// Items are indexes, in rising order.
	Items  []int
	Charge int64
	// IsChargeGuessed reports that the rows do not state the charge, so that an operator must name it.
	IsChargeGuessed bool
}

const (
	// maxDelay is how far apart the dates of two items may be, if only their amounts relate them.
	maxDelay = 5 * 24 * time.Hour
	// A difference of more than a tenth of the payments is no likely charge.
	minPaymentsPerCharge = 10
)

// group is the sum of some items. Its day is the latest of theirs.
type group struct {
	items                 []int
	rows, fee, payments   int64
	paymentCount          int
	hasRows, namesPayment bool
	day                   time.Time
	isTaken               bool
}

func groupOf(index int, item Item) *group {
	g := &group{items: []int{index}, rows: item.Rows, fee: item.Fee, payments: item.Payment, day: item.Day}
	g.hasRows, g.namesPayment = item.HasRows, item.NamesPayment
	if item.Payment != 0 {
		g.paymentCount = 1
	}
	return g
}

func join(groups ...*group) *group {
	sum := &group{}
	for _, g := range groups {
		sum.items = append(sum.items, g.items...)
		sum.rows, sum.fee, sum.payments = sum.rows+g.rows, sum.fee+g.fee, sum.payments+g.payments
		sum.paymentCount += g.paymentCount
		sum.hasRows, sum.namesPayment = sum.hasRows || g.hasRows, sum.namesPayment || g.namesPayment
		if g.day.After(sum.day) {
			sum.day = g.day
		}
	}
	return sum
}

// charge is what the provider must have kept, if the group's rows stand for its payments.
func (g *group) charge() int64 { return g.payments - g.rows }

func (g *group) addsUp() bool {
	return g.hasRows && (g.charge() == 0 || g.paymentCount > 0 && g.charge() == g.fee)
}

// mayBeNet reports whether the rows may be the settlement of several payments, less a charge that they do not state.
func (g *group) mayBeNet() bool {
	isLikely := g.charge() > 0 && g.charge() <= max(g.payments, -g.payments)/minPaymentsPerCharge
	return g.hasRows && g.paymentCount > 1 && g.fee == 0 && isLikely
}

type suggester struct {
	groups []*group
	sets   []Set
}

// Suggest returns sets that share no item. It suggests nothing where two readings fit equally well.
func Suggest(items []Item) []Set {
	s := &suggester{groups: joinByNames(items)}
	s.takeEach((*group).addsUp)
	s.pair(func(g *group) time.Time { return g.day })
	s.pair(func(*group) time.Time { return time.Time{} })
	s.settle((*group).addsUp)
	s.takeEach((*group).mayBeNet)
	s.settle((*group).mayBeNet)
	slices.SortFunc(s.sets, func(a, b Set) int { return cmp.Compare(a.Items[0], b.Items[0]) })
	return s.sets
}

// joinByNames returns the connected components of the items, in which a shared name is an edge.
func joinByNames(items []Item) (groups []*group) {
	byName := map[string][]int{}
	namesOf := func(i int) []string { return append(slices.Clip(items[i].Mentions), items[i].Name) }
	for i := range items {
		for _, name := range namesOf(i) {
			byName[name] = append(byName[name], i)
		}
	}
	delete(byName, "")
	isSeen := make([]bool, len(items))
	for first := range items {
		var members []*group
		for queue := []int{first}; len(queue) > 0; queue = queue[1:] {
			i := queue[0]
			if isSeen[i] {
				continue
			}
			isSeen[i], members = true, append(members, groupOf(i, items[i]))
			for _, name := range namesOf(i) {
				queue = append(queue, byName[name]...)
				delete(byName, name)
			}
		}
		if len(members) > 0 {
			groups = append(groups, join(members...))
		}
	}
	return groups
}

func (s *suggester) open() []*group {
	return slices.DeleteFunc(slices.Clone(s.groups), func(g *group) bool { return g.isTaken })
}

func (s *suggester) take(groups ...*group) {
	for _, g := range groups {
		g.isTaken = true
	}
	sum := join(groups...)
	slices.Sort(sum.items)
	s.sets = append(s.sets, Set{Items: sum.items, Charge: sum.charge(), IsChargeGuessed: !sum.addsUp()})
}

func (s *suggester) takeEach(fits func(*group) bool) {
	for _, g := range s.open() {
		if fits(g) {
			s.take(g)
		}
	}
}

// pair takes two groups whose differences cancel, if no other group of their period has that size. Exactly one of them must name a
// payment: two such groups contradict each other, and two rows that name none may be a withdrawal and a deposit.
func (s *suggester) pair(periodOf func(*group) time.Time) {
	type class struct {
		size   int64
		period time.Time
	}
	classes := map[class][]*group{}
	for _, g := range s.open() {
		c := class{max(g.charge(), -g.charge()), periodOf(g)}
		classes[c] = append(classes[c], g)
	}
	for _, groups := range classes {
		if len(groups) != 2 {
			continue
		}
		a, b := groups[0], groups[1]
		isNear := a.day.Sub(b.day).Abs() <= maxDelay
		if sum := join(a, b); isNear && a.namesPayment != b.namesPayment && sum.charge() == 0 {
			s.take(a, b)
		}
	}
}

// batch has the payments of one day that lack a row: those of one direction, or all.
type batch struct {
	members []*group
	sum     *group
}

func (s *suggester) batches() (all []batch) {
	byDay := map[time.Time][]*group{}
	for _, g := range s.open() {
		if !g.hasRows {
			byDay[g.day] = append(byDay[g.day], g)
		}
	}
	for _, day := range slices.SortedFunc(maps.Keys(byDay), time.Time.Compare) {
		incoming := slices.DeleteFunc(slices.Clone(byDay[day]), func(g *group) bool { return g.payments < 0 })
		outgoing := slices.DeleteFunc(slices.Clone(byDay[day]), func(g *group) bool { return g.payments > 0 })
		choices := [][]*group{incoming, outgoing}
		if len(incoming) > 0 && len(outgoing) > 0 {
			choices = append(choices, byDay[day])
		}
		for _, members := range choices {
			if len(members) > 1 {
				all = append(all, batch{members, join(members...)})
			}
		}
	}
	return all
}

// settle takes a batch with the only row that fits it, if that row fits no other batch.
func (s *suggester) settle(fits func(*group) bool) {
	batches := s.batches()
	rowsOf, batchCount := make([][]*group, len(batches)), map[*group]int{}
	for _, row := range s.open() {
		for i, b := range batches {
			delay := row.day.Sub(b.sum.day)
			sum := group{rows: row.rows, fee: row.fee, payments: b.sum.payments, paymentCount: b.sum.paymentCount, hasRows: true}
			if !row.namesPayment && delay >= 0 && delay <= maxDelay && fits(&sum) {
				rowsOf[i] = append(rowsOf[i], row)
				batchCount[row]++
			}
		}
	}
	for i, b := range batches {
		isFree := !slices.ContainsFunc(b.members, func(g *group) bool { return g.isTaken })
		if isFree && len(rowsOf[i]) == 1 && batchCount[rowsOf[i][0]] == 1 {
			s.take(append(b.members, rowsOf[i][0])...)
		}
	}
}
