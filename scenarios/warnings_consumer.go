package scenarios

// warnOfConsumer warns of a group whose settings keep it from reading. A day would let it read.
func (s *resolver) warnOfConsumer(g *Group, f *value[fileConsumer]) {
	s.warnOfBackoff(g, f.node.at)
	s.warnOfFetchWait(g, f.node.at)
	switch c := &g.Config; {
	case c.ResetNone:
		s.warn(f.node.at, "group %s reads nothing: it begins without a committed offset, and auto.offset.reset: none gives it none; write earliest or latest", g.Name)
	case g.Client == Java && c.FetchMinBytes > 1 && c.FetchMaxWait >= c.RequestTimeout: // kgo waits for longer than the broker
		s.warn(f.node.at, "group %s reads nothing until fetch.min.bytes have come within request.timeout.ms (%s), after which it gives up a fetch; make fetch.max.wait.ms (%s) shorter than that",
			g.Name, spellDuration(c.RequestTimeout), spellDuration(c.FetchMaxWait))
	default:
		return
	}
	s.unsupportedBy(FlowPlane, f.node, "not yet supported: a day with a group that its settings keep from reading ("+g.Name+"); change them as the warning says, or simulate a few minutes with --plane batch")
}
