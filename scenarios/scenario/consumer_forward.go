package scenario

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// UnforwardableRecordSize checks whether a group consumes records that are too large to forward to
// its output topic. If so, it returns their mean size and the settings whose size limits are too
// low. Otherwise it returns 0 and nil.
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
	if name, limit := g.Writer.SendSizeLimit(); record+BatchOverheadBytes > limit {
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

// RejectedRecordMessage returns the message to show when a consumer of the group is stuck on a
// record, because every attempt to write the record to the output or retry topic is rejected.
func (s *Spec) RejectedRecordMessage(g *Group) string {
	if g.Forward == nil {
		return "a consumer of group " + g.Name +
			" stopped at a record that was rejected by its retry topic or its own producer"
	}
	return "a consumer of group " + g.Name + " stopped at a record that was rejected by topic " +
		s.Topics[*g.Forward].Name + " or its own producer"
}
