package main

import "github.com/anishathalye/porcupine"

const (
	mostCalls = 100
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
	// What was read or is to be written; empty for "absent".
	Value string
	// What the answer named: the new ETag after a write, else the one that stood.
	ETag     string
	IfAbsent bool
	IfMatch  string
	// The write changes only when the value ends.
	KeepsValue bool
	// How long the value lives, 0 for ever, and by how much wrong clocks may change that.
	TTL, Slack int64
}

var endOfHistory = &call{}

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
	given [mostCalls]bool
	over  bool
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
	known := tags{}
	for i, c := range calls {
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
	return porcupine.Model{
		Init: func() any { return state{} },
		Step: func(before, input, _ any) (bool, any) {
			s := before.(state)
			possible := s.take(input.(*call), known)
			return possible, s
		},
	}
}

// take says whether the call can be the next one, and changes the state as the call does.
func (s *state) take(c *call, known tags) bool {
	switch {
	case s.over || c == endOfHistory:
		s.over = true
		return true
	case c.Outcome == read:
		return s.shows(c.ETag, c, known) && s.value == c.Value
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

// shows says whether the call can find this ETag, or no value if it is empty. A value that was found to have ended stays away.
func (s *state) shows(etag string, c *call, known tags) bool {
	s.unseen = false
	if etag == "" {
		absent := s.value == "" || c.Ended > s.mayEnd
		*s = state{given: s.given}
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
	fresh := !s.given[number]
	s.etag, s.given[number] = etag, true
	return fresh
}
