package main

import (
	"strconv"

	"github.com/anishathalye/porcupine"
)

const (
	// A history has 100 calls, and up to four earlier attempts of each repeated plain write.
	mostCalls = 512
	// Later than every moment, and small enough to add a duration to.
	never = 1 << 61
)

// Outcomes of a call.
const (
	read    = "READ"
	written = "WRITTEN"
	failed  = "CONDITION_FAILED"
	unknown = "UNKNOWN"
)

// A call is one request with its answer. All times are nanoseconds of one clock.
type call struct {
	Began, Ended int64
	Outcome      string
	// What was read or is to be written, or the value in the answer to an add or a take; empty for "absent".
	Value string
	// What the answer named: the new ETag after a write, else the one that stood.
	ETag     string
	IfAbsent bool
	IfMatch  string
	// The write changes only when the value ends.
	KeepsValue bool
	// The write leaves the end as it is.
	KeepsTTL bool
	// The delete shows the value.
	Takes bool
	// The amount of an add and its highest sum. Amounts and numbers are above 0. An add's TTL is for a key that it creates.
	Add, Max int64
	// How long the value lives, 0 for ever, and by how much wrong clocks may change that.
	TTL, Slack int64
}

var endOfHistory = &call{}

// A bitSet holds numbers below mostCalls. The search copies it at every step.
type bitSet [mostCalls / 64]uint64

func (b *bitSet) has(i int) bool { return b[i/64]&(1<<(i%64)) != 0 }

func (b *bitSet) add(i int) { b[i/64] |= 1 << (i % 64) }

// A state is what one key would hold on a single machine.
type state struct {
	value string
	// Empty beside a value as long as no answer has named it.
	etag string
	// The value ends at some moment between these two.
	mayEnd, mustEnd int64
	// The last write has an unknown outcome, and nothing depends on it yet. No order needs such a write right before one
	// that replaces it blindly. Leaving these orders out keeps the search from trying every subset of the unknown writes.
	unseen bool
	// The ETags that writes have got so far, by their number: none is given twice.
	given bitSet
	// The calls that the order has so far, by their index.
	placed bitSet
	over   bool
}

// A tag is what the whole history tells of one ETag.
type tag struct {
	number int
	// Empty unless a read showed it.
	value string
	// The answer to its write named it.
	acknowledged bool
}

type tags map[string]*tag

// register is the sequential specification of one key.
func register(calls []*call) porcupine.Model {
	known, index, follows := tags{}, map[*call]int{}, predecessors(calls)
	for i, c := range calls {
		index[c] = i
		if c.ETag == "" {
			continue
		}
		if known[c.ETag] == nil {
			known[c.ETag] = &tag{number: i}
		}
		switch c.Outcome {
		case read:
			known[c.ETag].value = c.Value
		case written:
			known[c.ETag].acknowledged = true
		}
	}
	model := porcupine.NondeterministicModel{
		Init: func() []any { return []any{state{}} },
		Step: func(before, input, _ any) []any {
			c := input.(*call)
			from := before.(state)
			if earlier, waits := follows[c]; waits && !from.over && !from.placed.has(earlier) {
				return nil
			}
			if c != endOfHistory {
				from.placed.add(index[c])
			}
			var after []any
			// Whether such a call met a value or came just after its end may show only later.
			for _, present := range []bool{true, false} {
				s := from
				if (present || c.dependsOnValue()) && s.step(c, present, known) {
					after = append(after, s)
				}
			}
			return after
		},
	}
	return model.ToModel()
}

// step says whether the call can be the next one, and changes the state as the call does. A call that depends on the value
// finds one if present is true.
func (s *state) step(c *call, present bool, known tags) bool {
	switch {
	case s.over || c == endOfHistory:
		s.over = true
		return true
	case c.Outcome == read:
		return s.shows(c.ETag, c, known) && s.value == c.Value
	case c.dependsOnValue():
		return s.finds(present, c, known) && s.change(c, known)
	case c.Outcome == failed:
		return c.isConditional() && c.ETag != c.IfMatch && s.shows(c.ETag, c, known)
	case c.isConditional():
		return s.shows(c.IfMatch, c, known) && s.write(c, known)
	default:
		return !s.unseen && s.write(c, known)
	}
}

func (c *call) isConditional() bool {
	return c.IfAbsent || c.IfMatch != ""
}

func (c *call) dependsOnValue() bool {
	return c.Add != 0 || c.Takes || c.KeepsTTL
}

// finds says whether the call can find a value of any ETag, or none.
func (s *state) finds(present bool, c *call, known tags) bool {
	if !present {
		return s.shows("", c, known)
	}
	s.unseen = false
	return s.value != "" && c.Began <= s.mustEnd
}

// change does what an add, a take or a write that keeps the end makes of the value that it has found.
func (s *state) change(c *call, known tags) bool {
	found, write := *s, *c
	switch {
	case c.Takes:
		write.Value = ""
		return found.value != "" && (c.Outcome == unknown || c.Value == found.value) && s.write(&write, known)
	case c.Add != 0:
		count := number(found.value)
		if c.Outcome == failed {
			return count+c.Add > c.Max && c.Value == strconv.FormatInt(count, 10) &&
				(c.ETag == "") == (found.value == "") && s.shows(c.ETag, c, known)
		}
		write.Value = strconv.FormatInt(count+c.Add, 10)
		if count+c.Add > c.Max || (c.Outcome == written && c.Value != write.Value) {
			return false
		}
	}
	possible := s.write(&write, known)
	if found.value != "" {
		s.mayEnd, s.mustEnd = found.mayEnd, found.mustEnd
	}
	return possible
}

// shows says whether the call can find this ETag, or no value if it is empty. A value that was found to have ended stays away.
func (s *state) shows(etag string, c *call, known tags) bool {
	s.unseen = false
	if etag == "" {
		absent := s.value == "" || c.Ended > s.mayEnd
		*s = state{given: s.given, placed: s.placed}
		return absent
	}
	if s.value == "" || c.Began > s.mustEnd {
		return false
	}
	if s.etag != "" {
		return s.etag == etag
	}
	t := known[etag]
	return t != nil && !t.acknowledged && (t.value == "" || t.value == s.value) && s.give(etag, known)
}

func (s *state) write(c *call, known tags) bool {
	if c.Outcome == unknown && c.Value == "" && s.value == "" {
		// A delete of nothing might as well never have happened.
		return false
	}
	if !c.KeepsValue {
		s.value = c.Value
	}
	s.etag, s.unseen = "", c.Outcome == unknown
	s.mayEnd, s.mustEnd = never, never
	if c.TTL > 0 {
		s.mayEnd, s.mustEnd = c.Began+c.TTL-c.Slack, c.Ended+c.TTL+c.Slack
	}
	return c.ETag == "" || s.give(c.ETag, known)
}

func (s *state) give(etag string, known tags) bool {
	number := known[etag].number
	fresh := !s.given.has(number)
	s.etag = etag
	s.given.add(number)
	return fresh
}
