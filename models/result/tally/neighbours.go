package tally

import "time"

// nodes lists how long members waited for nodes and what these cost, where a group has some.
func (s *Sheet) nodes(l *list) {
	var each list
	longest := time.Duration(0)
	for i := range s.Groups {
		if g := &s.Spec.Groups[i]; g.Nodes != nil {
			longest = max(longest, s.Groups[i].NodeWait)
			each.value("nodes.wait", Label("group", g.Name), s.Groups[i].NodeWait.Seconds())
			each.value("nodes.time", Label("group", g.Name), s.Groups[i].NodeSeconds)
		}
	}
	if len(each.items) > 0 {
		l.value("nodes.time", "", s.NodeSeconds)
		l.value("nodes.wait", "", longest.Seconds())
		l.items = append(l.items, each.items...)
	}
}

// quotas lists for how long clients were held back, of those that have one.
func (s *Sheet) quotas(l *list) {
	var each list
	longest := time.Duration(0)
	add := func(label string, throttled time.Duration) {
		longest = max(longest, throttled)
		each.maybe("throttled.time", label, throttled.Seconds(), s.Throttles)
	}
	for i := range s.Producers {
		if p := &s.Spec.Producers[i]; p.Config.Quota.Writes() {
			add(Label("producer", p.Name), s.Producers[i].Throttled)
		}
	}
	for i := range s.Groups {
		if g := &s.Spec.Groups[i]; g.Config.Quota.Reads() || g.Writer != nil && g.Writer.Config.Quota.Writes() {
			add(Label("group", g.Name), s.Groups[i].Throttled)
		}
	}
	if len(each.items) > 0 {
		l.maybe("throttled.time", "", longest.Seconds(), s.Throttles)
		l.items = append(l.items, each.items...)
	}
}
