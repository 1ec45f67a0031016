package groups

// CurrentPlan returns the assignment of the current generation, or nil if there is none. In
// GroupPreparingRebalance it returns the previous assignment, and in the consumer protocol the
// target assignment.
func (g *Group) CurrentPlan() *Plan {
	if g.usesConsumerProtocol() {
		return g.consumer.target
	}
	return g.plan
}
