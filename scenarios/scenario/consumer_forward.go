package scenario

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// StopsAt is the ordinary record that a group reads and can never write, as settings are too small for it; 0 if it
// can write all.
func (s *Spec) StopsAt(g *Group) (record unit.Bytes, settings []string) {
	if g.Writer == nil {
		return 0, nil
	}
	for i := range s.Producers {
		p := &s.Producers[i]
		if slices.ContainsFunc(p.Writes(), func(t int) bool { return slices.Contains(g.Topics, t) }) {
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

// Refused says that a member of a group has met a record that it can never write.
func (s *Spec) Refused(g *Group) string {
	if g.Forward == nil {
		return "a member of group " + g.Name + " stopped at a record that its retry topic or its own producer refuses"
	}
	return "a member of group " + g.Name + " stopped at a record that topic " + s.Topics[*g.Forward].Name + " or its own producer refuses"
}
