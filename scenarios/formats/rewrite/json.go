package rewrite

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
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
	quoted, _ := jsontext.AppendQuote(nil, text) // After an error, invalid UTF-8 has been replaced.
	return string(quoted)
}
