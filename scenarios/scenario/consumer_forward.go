package scenario

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// UnforwardableRecordSize returns the mean size of the records that a group consumes if they are
// too large for it to forward, along with the settings that are too small. It returns 0 if the
// group can forward them.
func (s *Spec) UnforwardableRecordSize(g *Group) (record unit.Bytes, settings []string) {
	if g.Writer == nil {
		return 0, nil
	}
	for i := range s.Producers {
		p := &s.Producers[i]
		if slices.ContainsFunc(p.TopicIndexes(), func(t int) bool { return slices.Contains(g.Topics, t) }) {
			record = max(record, p.RecordSize.Mean)
		}
	}
	if name, limit := g.Writer.SendLimit(); record+BatchOverhead > limit {
		settings = append(settings, name+" in producers: [{name: "+g.Name+", config: {…}}]")
	}
	if to := &s.Topics[*g.Forward]; g.Writer.SingleRecordBatchSize(record) > int64(to.Config.MaxMessageBytes) {
		settings = append(settings, "max.message.bytes of topic "+to.Name)
	}
	if settings == nil {
		return 0, nil
	}
	return record, settings
}

// RejectedRecordMessage returns the message for a group member that has stopped at a record that it
// can never produce.
func (s *Spec) RejectedRecordMessage(g *Group) string {
	if g.Forward == nil {
		return "a member of group " + g.Name + " stopped at a record that its retry topic or its own producer refuses"
	}
	return "a member of group " + g.Name + " stopped at a record that topic " + s.Topics[*g.Forward].Name + " or its own producer refuses"
}
