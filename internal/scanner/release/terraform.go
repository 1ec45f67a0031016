package release

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// findTerraformReleases adds the helm_release resources. Expressions are not evaluated, so a value that depends on a
// variable is unresolved. Only the names of releases, charts and files use the defaults of variables.
func (s *search) findTerraformReleases() {
	for _, f := range s.manifests {
		if path.Ext(f.Path) != ".tf" || !strings.Contains(f.Text, `"helm_release"`) {
			continue
		}
		body, err := configfile.ReadTerraform(f.Path, f.Text)
		if err != nil {
			s.noteSkipped(unreadFile(f.Path, err), s.mayInstallKafka(f.Text))
			continue
		}
		defaults := s.readDefaults(path.Dir(f.Path))
		for _, block := range body.Blocks {
			if block.Type == "resource" && len(block.Labels) == 2 && block.Labels[0] == "helm_release" {
				s.addTerraformRelease(block, string(block.Range().SliceBytes([]byte(f.Text))), defaults)
			}
		}
	}
}

// A scope holds the literal values of a module's variables and locals, by a name such as var.chart.
type scope map[string]string

func (s *search) readDefaults(module string) scope {
	defaults := scope{}
	for _, f := range s.manifests {
		if path.Ext(f.Path) != ".tf" || path.Dir(f.Path) != module {
			continue
		}
		body, _ := configfile.ReadTerraform(f.Path, f.Text) // The inventory reports the error.
		for _, block := range cmp.Or(body, &hclsyntax.Body{}).Blocks {
			if block.Type == "variable" && len(block.Labels) == 1 {
				defaults["var."+block.Labels[0]] = scope{}.attributesOf(block.Body).TextAt("default")
			} else if block.Type == "locals" {
				for _, e := range (scope{}).attributesOf(block.Body).Entries {
					defaults["local."+e.Key] = e.Value.TrimmedText()
				}
			}
		}
	}
	return defaults
}

func (s *search) addTerraformRelease(block *hclsyntax.Block, text string, defaults scope) {
	named := defaults.attributesOf(block.Body)
	at := positionOf(block.TypeRange).Location()
	n := scope{}.attributesOf(block.Body)
	folder := path.Dir(at.File)
	chart := named.TextAt("chart")
	if n.Get("count").HasText("0") {
		return
	}
	b := s.newBuilder("Terraform", at,
		strings.ReplaceAll(cmp.Or(named.TextAt("name"), unknownValue), unknownValue, block.Labels[1]),
		strings.ReplaceAll(n.TextAt("namespace"), unknownValue, ""))
	if chart == "" || strings.Contains(path.Base(chart), unknownValue) {
		b.ConcernsKafka = s.mayInstallKafka(path.Base(folder) + "\n" + text)
		b.addGap(at, "the name of the chart is computed by Terraform")
	} else if !b.useLocalChart(path.Join(folder, chart)) {
		b.useRemoteChart(named.TextAt("repository"), chart, n.Get("version"))
	}
	items := n.ItemsAt("values")
	if isUnknown(n.Get("values")) {
		items = []*yamltree.Node{n.Get("values")}
	}
	for i, item := range items {
		if item.Annotation != nil {
			item = named.Get("values").Items[i]
		}
		switch {
		case isUnknown(item), item.Annotation != nil && strings.Contains(item.Text, unknownValue):
			b.addGap(item.Location(), "the values are computed by Terraform")
		case item.Annotation != nil:
			b.addFiles(folder, item)
		default:
			b.addInline(item)
		}
	}
	b.checkKeys(n, terraformKeys)
	b.setAll(n.Get("set"), false)
	b.setAll(n.Get("set_sensitive"), false)
	b.finish()
}

// attributesOf returns the attributes of a block as a map. Its inner blocks of one type become a list.
func (s scope) attributesOf(body *hclsyntax.Body) *yamltree.Node {
	n := &yamltree.Node{Kind: yamltree.Map}
	for _, name := range slices.Sorted(maps.Keys(body.Attributes)) {
		n.Entries = append(n.Entries, yamltree.Entry{Key: name, Value: s.nodeOf(body.Attributes[name].Expr)})
	}
	for _, inner := range body.Blocks {
		list := n.Get(inner.Type)
		if list == nil {
			list = &yamltree.Node{Kind: yamltree.List, Position: positionOf(inner.TypeRange)}
			n.Entries = append(n.Entries, yamltree.Entry{Key: inner.Type, Value: list})
		}
		list.Items = append(list.Items, s.attributesOf(inner.Body))
	}
	return n
}

func positionOf(r hcl.Range) yamltree.Position {
	return yamltree.Position{File: r.Filename, Line: r.Start.Line}
}

// A fileName is the annotation of a scalar that is the argument of file or templatefile.
type fileName struct{}

// nodeOf converts the literal parts of an expression. Any other part becomes unknownValue.
func (s scope) nodeOf(e hclsyntax.Expression) *yamltree.Node {
	n := positionOf(e.Range()).Location().Scalar(unknownValue)
	switch e := e.(type) {
	case *hclsyntax.LiteralValueExpr:
		if text, err := convert.Convert(e.Val, cty.String); err == nil && text.IsKnown() && !text.IsNull() {
			n.Text = text.AsString()
			n.Quoted = e.Val.Type() == cty.String
		}
	case *hclsyntax.TemplateWrapExpr:
		return s.nodeOf(e.Wrapped)
	case *hclsyntax.TemplateExpr:
		var text strings.Builder
		for _, part := range e.Parts {
			text.WriteString(s.nodeOf(part).Text)
		}
		n.Text = text.String()
		n.Quoted = true
		n.IsBlock = e.Range().End.Line > n.Line
	case *hclsyntax.ScopeTraversalExpr:
		if root := e.Traversal.RootName(); root == "path" {
			n.Text = "."
		} else if last, ok := e.Traversal[len(e.Traversal)-1].(hcl.TraverseAttr); ok && len(e.Traversal) == 2 {
			n.Text = cmp.Or(s[root+"."+last.Name], unknownValue)
		}
	case *hclsyntax.FunctionCallExpr:
		if len(e.Args) > 0 && (e.Name == "yamlencode" || e.Name == "jsonencode") {
			return s.nodeOf(e.Args[0])
		}
		if len(e.Args) > 0 && (e.Name == "file" || e.Name == "templatefile") {
			n.Text = s.nodeOf(e.Args[0]).Text
			n.Annotation = fileName{}
		}
	default:
		s.convertCollection(e, n)
	}
	return n
}

// convertCollection turns n into a list or map if the expression is one.
func (s scope) convertCollection(e hclsyntax.Expression, n *yamltree.Node) {
	switch e := e.(type) {
	case *hclsyntax.TupleConsExpr:
		n.Kind = yamltree.List
		n.Text = ""
		for _, item := range e.Exprs {
			n.Items = append(n.Items, s.nodeOf(item))
		}
	case *hclsyntax.ObjectConsExpr:
		n.Kind = yamltree.Map
		n.Text = ""
		for _, item := range e.Items {
			key := s.nodeOf(item.KeyExpr)
			if wrapper, ok := item.KeyExpr.(*hclsyntax.ObjectConsKeyExpr); ok {
				key.Text = cmp.Or(hcl.ExprAsKeyword(wrapper), s.nodeOf(wrapper.Wrapped).Text)
			}
			n.Entries = append(n.Entries, yamltree.Entry{
				Key: key.Text, Position: key.Position, Value: s.nodeOf(item.ValueExpr),
			})
		}
	}
}
