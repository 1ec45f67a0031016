package render

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// GenerateFile returns a YAML file for a map. Each value is on a line of its own, whose origin is
// the position of the value.
func GenerateFile(name string, n *yamltree.Node) File {
	g := &generator{}
	if len(n.Keys()) > 0 {
		g.writeChildren("", n)
	}
	return File{Path: name, Text: g.text.String(), Origins: g.origins}
}

type generator struct {
	text    strings.Builder
	origins []configfile.Location
}

func (g *generator) writeLine(text string, at yamltree.Position) {
	g.text.WriteString(text + "\n")
	g.origins = append(g.origins, at.Location())
}

func (g *generator) writeChildren(indent string, n *yamltree.Node) {
	for _, e := range n.Entries {
		g.write(indent, strconv.Quote(e.Key)+":", e.Position, e.Value)
	}
	for _, item := range n.Items {
		g.write(indent, "-", n.Position, item)
	}
}

// write adds a value after a key or a dash, whose position is at.
func (g *generator) write(indent, prefix string, at yamltree.Position, n *yamltree.Node) {
	prefix = indent + prefix
	switch {
	case n == nil || n.Kind == yamltree.Empty:
		g.writeLine(prefix+" null", at)
	case len(n.Values()) > 0:
		g.writeLine(prefix, at)
		g.writeChildren(indent+"  ", n)
	case n.Kind == yamltree.Map:
		g.writeLine(prefix+" {}", at)
	case n.Kind == yamltree.List:
		g.writeLine(prefix+" []", at)
	case n.IsBlock && strings.Contains(strings.TrimSpace(n.Text), "\n"):
		header := " |2-"
		lineAt := n.Position
		if strings.HasSuffix(n.Text, "\n") {
			header = " |2"
		}
		g.writeLine(prefix+header, lineAt)
		for line := range strings.Lines(n.Text) {
			lineAt.Line++
			g.writeLine(indent+"  "+strings.TrimSuffix(line, "\n"), lineAt)
		}
	case n.Quoted || n.Text == "" || strings.ContainsAny(n.Text, " \n:#{}[]*&!|>'\"%@`,?") || n.Text == "-":
		g.writeLine(prefix+" "+strconv.Quote(n.Text), n.Position)
	default:
		g.writeLine(prefix+" "+n.Text, n.Position)
	}
}
