package main

import (
	"sort"
	"strconv"
)

// Writes of one kind have an unknown outcome, and nothing in the history tells them apart but the time at which they began.
type kind struct {
	deletes, ifAbsent, hasETag, mayHaveEnded bool
	ifMatch                                  string
	// How many adds would refuse the value for its size.
	aboveBounds int
}

// predecessors maps each write of a kind to the index of the one of that kind that began before it.
//
// Such writes never end, so wherever an order has one of them, an earlier one fits too. Taking them earliest first thus loses
// no order that matters, and keeps the search from trying every choice among them.
func predecessors(calls []*call) map[*call]int {
	order := make([]int, len(calls))
	for i := range order {
		order[i] = i
	}
	sort.SliceStable(order, func(a, b int) bool { return calls[order[a]].Began < calls[order[b]].Began })
	before, last := map[*call]int{}, map[kind]int{}
	for _, i := range order {
		if k, ok := kindOf(calls[i], calls); ok {
			if earlier, found := last[k]; found {
				before[calls[i]] = earlier
			}
			last[k] = i
		}
	}
	return before
}

// kindOf fails for a call that the history could tell from others: by when its value ends, or because it shows that.
func kindOf(c *call, calls []*call) (kind, bool) {
	if c.Outcome != unknown || (c.TTL > 0 && c.TTL >= c.Slack) || c.KeepsValue || c.dependsOnValue() || isShown(c, calls) {
		return kind{}, false
	}
	k := kind{deletes: c.Value == "", ifAbsent: c.IfAbsent, hasETag: c.ETag != "", mayHaveEnded: c.TTL > 0, ifMatch: c.IfMatch}
	for _, other := range calls {
		if other.Add != 0 && other.Max < number(c.Value) {
			k.aboveBounds++
		}
	}
	return k, true
}

// isShown says whether another call names the write's ETag, its value, or a sum that adds could make of that.
func isShown(c *call, calls []*call) bool {
	least := number(c.Value)
	most := least
	for _, other := range calls {
		most += other.Add
	}
	reaches := func(sum int64) bool { return least < most && least <= sum && sum <= most }
	for _, other := range calls {
		namesETag := c.ETag != "" && (other.ETag == c.ETag || other.IfMatch == c.ETag)
		// A call of unknown outcome has seen nothing. Its value is its own, or that of another attempt of the same write.
		sawValue := other.Outcome != unknown && (other.Value == c.Value || reaches(number(other.Value)))
		namesValue := c.Value != "" && (sawValue || reaches(other.Max))
		if other != c && (namesETag || namesValue) {
			return true
		}
	}
	return false
}

// likelyParts are the history without more and more of its writes of unknown outcome, the smallest part first. Such a write may
// never have happened, so an order of a part proves the whole. Most histories need few of them, and each one doubles a search.
func likelyParts(calls []*call) [][]*call {
	var shown, withoutValues, withAdds, alike []*call
	for _, c := range calls {
		k, hasKind := kindOf(c, calls)
		isNeeded := c.Outcome != unknown || isShown(c, calls) || (hasKind && k.deletes)
		if isNeeded {
			shown = append(shown, c)
		}
		// A take or a change of the expiry has no value to show, but can explain an absence or a new ETag.
		if isNeeded || c.Takes || c.KeepsValue {
			withoutValues = append(withoutValues, c)
		}
		if isNeeded || c.Add != 0 {
			withAdds = append(withAdds, c)
		}
		if isNeeded || hasKind {
			alike = append(alike, c)
		}
	}
	return [][]*call{shown, withoutValues, withAdds, alike}
}

// number is what an add makes of a value. A key without a value counts from 0.
func number(value string) int64 {
	parsed, _ := strconv.ParseInt(value, 10, 64)
	return parsed
}
