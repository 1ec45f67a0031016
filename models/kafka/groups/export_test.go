package groups

// CurrentAssignment returns the assignment of the current generation, or nil if there is none. In
// GroupPreparingRebalance it returns the previous assignment, and in the consumer protocol the
// target assignment.
func (g *Group) CurrentAssignment() *GroupAssignment {
	if g.usesConsumerProtocol() {
		return g.consumerProtocol.targetAssignment
	}
	return g.assignment
}
