package rewrite

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// indentedJSON formats a node as indented JSON.
func indentedJSON(n *yamltree.Node) string {
	var out bytes.Buffer
	if err := json.Indent(&out, []byte(compactJSON(n)), "", "  "); err != nil {
		panic("rewrite: a scenario as JSON: " + err.Error())
	}
	return out.String() + "\n"
}

func compactJSON(n *yamltree.Node) string {
	var parts []string
	switch n.Kind {
	case yamltree.Map:
		for _, e := range n.Entries {
			parts = append(parts, QuoteJSON(e.Key)+": "+compactJSON(e.Value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case yamltree.List:
		for _, item := range n.Items {
			parts = append(parts, compactJSON(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case yamltree.Scalar:
		if !n.Quoted && json.Valid([]byte(n.Text)) { // Write numbers and booleans without quotes.
			return n.Text
		}
		return QuoteJSON(n.Text)
	case yamltree.Empty:
	}
	return "null"
}

// QuoteJSON returns text as a JSON string, which is also valid YAML.
func QuoteJSON(text string) string {
	var out strings.Builder
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if err := e.Encode(text); err != nil {
		panic("rewrite: a text as JSON: " + err.Error())
	}
	return strings.TrimSpace(out.String())
}
