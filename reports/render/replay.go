package render

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/reports/render/player"
)

// A replayPlayer is a block that plays one run. Only HTML shows it.
type replayPlayer struct {
	replay  *playback.Replay
	clock   result.Clock
	id      string // the prefix of the IDs of its elements
	isFirst bool   // whether no other player precedes it on the page
}

func replaySection(set *result.Set) Section {
	if set.Replay == nil {
		return Section{}
	}
	p := replayPlayer{replay: set.Replay, id: "replay", isFirst: true}
	if set.Replay.Run > 0 {
		p.clock = set.About.Clock()
	}
	return Section{ID: "replay", Title: "Replay", Visibility: InPagesOnly, Blocks: []Block{p}}
}

func (replayPlayer) writeTerminal(*terminalWriter) {}

func (replayPlayer) writeMarkdown(*markdownWriter) {}

// writeHTML writes the events as a list, which the player replaces if JavaScript is enabled.
func (p replayPlayer) writeHTML(h *htmlWriter) {
	var events timeline
	for _, e := range p.replay.Main.Events {
		events = append(events, timelineEvent{p.clock.Format(e.At.Duration()), e.Text})
	}
	h.writef("<div id=\"%s-player\">\n", p.id)
	h.writeElement("p", "faint", p.replay.Main.Title+". Playing the replay requires JavaScript.")
	Section{Title: "Events", IsCollapsed: true, Blocks: []Block{events}}.writeHTML(h)
	h.WriteString("</div>\n" + player.DataHTML(p.id, p.replay))
	if p.isFirst {
		h.WriteString(player.ScriptHTML())
	}
}
