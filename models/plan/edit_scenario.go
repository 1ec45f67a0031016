package plan

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/writer"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// ApplyToScenario returns a scenario's source with its cluster replaced by the planned one. If the
// scenario has no faults and lasts at least a day, the faults that the plan must tolerate are
// added.
func (p *Plan) ApplyToScenario(source string, spec *scenario.Spec, d *Demand) string {
	text := withTieredTopics(normalizeText(source), spec, d)
	var cluster, faults writer.Writer
	was := &spec.Clusters[0]
	if root, _ := yamltree.Read([]byte(text), false); root.Get("clusters") != nil {
		// The scenario uses a "clusters" map with one entry, so keep that form.
		cluster.Lines("clusters:", "  "+was.Name+":")
		cluster.WithPrefix("  ", func() { p.writeCluster(&cluster, was, d) })
	} else {
		cluster.Lines("cluster:")
		p.writeCluster(&cluster, was, d)
	}
	text = setTopLevelSection(withPlannedClientRacks(withEnoughConsumers(text, spec, d), spec, d), cluster.String())
	if len(spec.Faults) == 0 && spec.Duration >= 24*time.Hour {
		group := ""
		if len(spec.Groups) > 0 {
			group = spec.Groups[0].Name
		}
		d.writeFaults(&faults, group)
		text = setTopLevelSection(text, faults.String())
	}
	return p.adaptScenarioToPlannedCluster(text, spec, d)
}

// normalizeText returns the source as UTF-8, without a byte order mark and with Unix line endings.
func normalizeText(source string) string {
	return strings.ReplaceAll(string(yamltree.NormalizeText([]byte(source))), "\r\n", "\n")
}

// setTopLevelSection returns a scenario's YAML source with section in it. section is a top-level
// key and its value. It replaces the existing key, or is appended if the key is missing.
func setTopLevelSection(text, section string) string {
	root, problems := yamltree.Read([]byte(text), false)
	part, _ := yamltree.Read([]byte(section), false)
	if len(problems) > 0 || len(part.Entries) == 0 {
		return text
	}
	i := slices.IndexFunc(root.Entries, func(e yamltree.Entry) bool { return e.Key == part.Entries[0].Key })
	lines := strings.SplitAfter(strings.TrimRight(text, "\n")+"\n", "\n")
	if strings.HasPrefix(strings.TrimLeft(lines[root.Line-1], " "), "{") { // The document is JSON or flow-style YAML, so edit its tree and write it back as JSON.
		if i < 0 {
			root.Entries = append(root.Entries, part.Entries[0])
		} else {
			root.Entries[i] = part.Entries[0]
		}
		return indentedJSON(root)
	}
	if root.Column > 1 {
		section = regexp.MustCompile(`(?m)^.`).ReplaceAllString(section, strings.Repeat(" ", root.Column-1)+"$0")
	}
	if i < 0 {
		end := len(lines)
		for strings.TrimSpace(lines[end-1]) == "..." { // Insert the section before any YAML document end marker.
			end--
		}
		return strings.Join(lines[:end], "") + section
	}
	from, to := root.Entries[i].Line-1, len(lines)
	if i+1 < len(root.Entries) {
		to = root.Entries[i+1].Line - 1
	}
	for to > from+1 && isSeparatorLine(lines[to-1], root.Column) {
		to-- // Keep the comments and blank lines that precede the next key.
	}
	return strings.Join(lines[:from], "") + section + strings.Join(lines[to:], "")
}

// formatTopLevelSection formats a top-level key and its value, with each list item on its own line.
func formatTopLevelSection(key string, n *yamltree.Node) string {
	if n.Kind != yamltree.List || len(n.Items) == 0 {
		return key + ": " + compactJSON(n) + "\n"
	}
	var text strings.Builder
	text.WriteString(key + ":\n")
	for _, item := range n.Items {
		text.WriteString("  - " + compactJSON(item) + "\n")
	}
	return text.String()
}

// isSeparatorLine reports whether a line is a blank line, end marker or comment that does not
// belong to the value above it. column is the column in which the keys start.
func isSeparatorLine(line string, column int) bool {
	trimmed := strings.TrimSpace(line)
	return trimmed == "" || trimmed == "..." || trimmed[0] == '#' && strings.Index(line, "#") < column
}

// indentedJSON formats a node as indented JSON.
func indentedJSON(n *yamltree.Node) string {
	var out bytes.Buffer
	if err := json.Indent(&out, []byte(compactJSON(n)), "", "  "); err != nil {
		panic("plan: a scenario as JSON: " + err.Error())
	}
	return out.String() + "\n"
}

func compactJSON(n *yamltree.Node) string {
	var parts []string
	switch n.Kind {
	case yamltree.Map:
		for _, e := range n.Entries {
			parts = append(parts, quotedJSON(e.Key)+": "+compactJSON(e.Value))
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
		return quotedJSON(n.Text)
	case yamltree.Empty:
	}
	return "null"
}

func quotedJSON(text string) string {
	var out strings.Builder
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if err := e.Encode(text); err != nil {
		panic("plan: a text as JSON: " + err.Error())
	}
	return strings.TrimSpace(out.String())
}

// RewriteFilePaths returns a scenario's source in which the path of each referenced file is
// replaced by the result of calling name on it. This lets the scenario be used from another
// directory.
func RewriteFilePaths(text string, files []scenario.File, name func(string) string) string {
	root, problems := yamltree.Read([]byte(text), false)
	if len(problems) > 0 {
		return text
	}
	simple := regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9_./-]*$`)
	var edits []scalarEdit
	var visit func(n *yamltree.Node)
	visit = func(n *yamltree.Node) {
		isFile := n.Kind == yamltree.Scalar && slices.ContainsFunc(files, func(f scenario.File) bool { return f.Name == n.Text })
		if moved := name(n.Text); isFile && moved != n.Text {
			if n.Quoted || !simple.MatchString(moved) {
				moved = quotedJSON(moved)
			}
			edits = append(edits, scalarEdit{n, moved})
		}
		for _, item := range n.Items {
			visit(item)
		}
		for _, e := range n.Entries {
			visit(e.Value)
		}
	}
	visit(root)
	return applyEdits(text, edits)
}

// withEnoughConsumers returns a scenario's source in which each group has at least as many
// consumers as it needs. For an autoscaled group it raises the maximum instead.
func withEnoughConsumers(source string, spec *scenario.Spec, d *Demand) string {
	root, problems := yamltree.Read([]byte(source), false)
	if len(problems) > 0 || root.Get("consumers") == nil {
		return source
	}
	var edits []scalarEdit
	group := 0
	for _, item := range root.Get("consumers").Items {
		if group >= len(spec.Groups) || len(item.Entries) == 0 {
			break
		}
		g := &spec.Groups[group]
		pods := g.PodCountForConsumers(d.ConsumersForGroup(spec, g))
		scaler, members := item.Get("autoscaler"), item.Get("members")
		switch {
		case g.Autoscaler != nil && g.Autoscaler.Max >= pods:
		case g.Autoscaler != nil && scaler.Get("max") != nil:
			edits = append(edits, scalarEdit{scaler.Get("max"), strconv.Itoa(pods)})
		case g.Autoscaler != nil: // The autoscaler is configured in a separate file, so there is nothing to edit here.
		case members != nil && g.InitialPodCount() < pods:
			edits = append(edits, scalarEdit{members, strconv.Itoa(g.MembersKeyValueForPods(pods))})
		}
		group++
		if count := item.Get("count"); count != nil { // An entry with a count defines several consumer groups, so skip the rest of them.
			if n, err := strconv.Atoi(count.Text); err == nil {
				group += n - 1
			}
		}
	}
	return applyEdits(source, edits)
}

// A scalarEdit replaces the text of one YAML scalar.
type scalarEdit struct {
	node *yamltree.Node
	text string
}

// applyEdits returns the source with all edits applied. It applies them last to first, so that the
// positions of the remaining edits stay valid.
func applyEdits(source string, edits []scalarEdit) string {
	slices.SortFunc(edits, func(a, b scalarEdit) int {
		return cmp.Or(cmp.Compare(b.node.Line, a.node.Line), cmp.Compare(b.node.Column, a.node.Column))
	})
	quoted := regexp.MustCompile(`^("(\\.|[^"\\])*"|'(''|[^'])*')`)
	lines := strings.Split(source, "\n")
	for _, e := range edits {
		line := []rune(lines[e.node.Line-1])
		left, right := string(line[:e.node.Column-1]), string(line[e.node.Column-1:])
		if e.node.Quoted {
			right = quoted.ReplaceAllString(right, "")
		} else {
			right = strings.TrimPrefix(right, e.node.Text)
		}
		lines[e.node.Line-1] = left + e.text + right
	}
	return strings.Join(lines, "\n")
}

// setConfigValue sets a Kafka setting in the config of a topic or client.
func setConfigValue(owner *yamltree.Node, name, value string) {
	if owner.Get("config") == nil {
		owner.Entries = append(owner.Entries, yamltree.Entry{Key: "config", Value: &yamltree.Node{}})
	}
	config := owner.Get("config")
	others := slices.DeleteFunc(slices.Clone(config.Entries), func(e yamltree.Entry) bool { return e.Key == name })
	config.Kind, config.Entries = yamltree.Map, append(others, yamltree.Entry{Key: name, Value: &yamltree.Node{Kind: yamltree.Scalar, Text: value, Quoted: true}})
}
