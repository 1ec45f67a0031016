package render

import (
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"

	"github.com/kafkasim/kafkasim/internal/scanner/release"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A HelmJob renders a chart, like `helm template`. It ignores the schema of the values and dependencies that are
// missing, and renders the other templates if one fails.
type HelmJob struct {
	Chart           string // a folder or an archive
	Name, Namespace string
	LinkedCharts    []release.LinkedChart
	Values          []string // paths of values files, in increasing order of precedence
}

// kubernetesMinor is the minor version of Kubernetes that templates see. Helm's default of 1.20 selects APIs
// that no supported cluster has.
const kubernetesMinor = "33"

// A template is a template that produces manifests.
type template struct {
	file   *chart.File // the chart's own entry, whose data is replaced to leave the template out
	text   []byte
	name   string // in the engine's output
	source string
}

// A helmRun is a chart that is ready to be rendered.
type helmRun struct {
	root      *chart.Chart
	values    chartutil.Values
	templates []template
	sources   map[string]string // the file for each name that the engine uses
	missing   []string          // the dependencies that are not vendored
	failures  []Failure
	skipped   []string // the values of the subcharts that are not rendered
}

func (j *HelmJob) run(texts map[string]string, archives archiveCache, progress io.Writer) response {
	l := newChartLoader(j, texts, archives)
	root, failure := l.load(j.Chart, 0)
	if failure != nil {
		return failed(failure.Location, failure.Reason)
	}
	values := map[string]any{chartutil.GlobalKey: map[string]any{}} // Charts that are meant as subcharts expect it.
	for _, name := range j.Values {
		layer, err := chartutil.ReadValues([]byte(rewriteFunctions(texts[name])))
		if err != nil {
			return failed(configfile.Location{}, "Helm cannot read the values")
		}
		values = chartutil.MergeTables(layer, values)
	}
	h := &helmRun{root: root, sources: map[string]string{}, missing: l.missing}
	emptyDisabledSubcharts(root, values)
	err := chartutil.ProcessDependenciesWithMerge(root, values)
	if err == nil {
		options := chartutil.ReleaseOptions{Name: j.Name, Namespace: j.Namespace, Revision: 1, IsInstall: true}
		h.values, err = chartutil.ToRenderValuesWithSchemaValidation(root, values, options, capabilities(), true)
	}
	if err != nil {
		return failed(configfile.Location{}, "Helm cannot merge the values; `helm template` shows the reason")
	}
	if about, isMap := h.values["Release"].(map[string]any); isMap {
		about["Kafkasim"] = &reporter{progress, h.sources}
	}
	own, _ := h.values.Table("Values") // ToRenderValues has set it.
	h.collectTemplates(root, own, l.sources)
	root.Templates = append(root.Templates, &chart.File{Name: "templates/_kafkasim.tpl", Data: []byte(valuesTemplate)})
	if len(l.missing) > 0 {
		root.Templates = append(root.Templates, &chart.File{
			Name: "templates/_kafkasim-stubs.tpl", Data: defineStubs(root),
		})
	}
	result := h.render()
	result.Vendored = l.vendored
	for _, text := range h.skipped {
		result.leaveOut(text)
	}
	return result
}

// reportAction precedes each template. Another template may include it with any value.
const reportAction = `{{if kindIs "map" $}}{{if and $.Release $.Template}}{{with $.Release.Kafkasim}}{{.Report $.Template.Name}}{{end}}{{end}}{{end}}`

// A reporter sends the file of the running template to the parent, which names it if the child exceeds a limit.
type reporter struct {
	progress io.Writer
	sources  map[string]string
}

// Report is called by reportAction. The reporter is empty in a deep copy of a template's values.
func (r *reporter) Report(name string) string {
	if source := r.sources[name]; source != "" && r.progress != nil {
		_, _ = fmt.Fprintln(r.progress, source) // The response reports a broken pipe.
	}
	return ""
}

// capabilities include the APIs of the operators for which charts test before they define Kafka's resources.
func capabilities() *chartutil.Capabilities {
	c := chartutil.DefaultCapabilities.Copy()
	c.KubeVersion = chartutil.KubeVersion{Version: "v1." + kubernetesMinor + ".0", Major: "1", Minor: kubernetesMinor}
	c.APIVersions = append(slices.Clip(c.APIVersions), "kafka.strimzi.io/v1beta2", "kafka.strimzi.io/v1beta2/Kafka",
		"kafka.strimzi.io/v1beta2/KafkaTopic", "keda.sh/v1alpha1", "keda.sh/v1alpha1/ScaledObject")
	return c
}

// collectTemplates lists the templates of a chart and its dependencies. It removes notes, tests, and the
// manifests of subcharts that have nothing to do with Kafka.
func (h *helmRun) collectTemplates(c *chart.Chart, values chartutil.Values, sources map[*chart.File]string) {
	isWanted := c.IsRoot() || mayConcernKafka(c, values)
	if !isWanted {
		text, _ := values.YAML() // The values were read from YAML.
		h.skipped = append(h.skipped, text)
	}
	all := c.Templates
	c.Templates = nil // The aliases of a chart share the old list.
	for _, f := range all {
		t := template{&chart.File{Name: f.Name, Data: f.Data}, f.Data, path.Join(c.ChartFullPath(), f.Name), sources[f]}
		h.sources[t.name] = t.source
		c.Templates = append(c.Templates, t.file)
		switch {
		case strings.HasPrefix(path.Base(f.Name), "_"):
		case !isWanted || path.Base(f.Name) == "NOTES.txt" || strings.HasPrefix(f.Name, "templates/tests/"):
			t.file.Data = definitionsIn(f.Data)
		default:
			h.templates = append(h.templates, t)
		}
	}
	for _, sub := range c.Dependencies() {
		own, _ := values.Table(sub.Name()) // A subchart may have no values.
		h.collectTemplates(sub, own, sources)
	}
}

func mayConcernKafka(c *chart.Chart, values chartutil.Values) bool {
	own := maps.Clone(values)
	if !slices.ContainsFunc(c.Templates, func(f *chart.File) bool {
		return clue.ContainsAny(string(f.Data), "global.env", "global.extraEnv")
	}) {
		delete(own, chartutil.GlobalKey)
	}
	text, _ := own.YAML() // The values were read from YAML.
	return strings.Contains(c.Name(), "zookeeper") || clue.ConcernsKafka(c.Name()+text) ||
		slices.ContainsFunc(slices.Concat(c.Templates, c.Files), func(f *chart.File) bool {
			return clue.ConcernsKafka(string(f.Data))
		})
}

// execute renders some of the templates. The others are empty, so that they can still be included.
func (h *helmRun) execute(e engine.Engine, selected []template) (map[string]string, error) {
	if len(selected) < len(h.templates) {
		for _, t := range h.templates {
			t.file.Data = definitionsIn(t.text)
		}
	}
	for _, t := range selected {
		t.file.Data = append([]byte(reportAction), t.text...)
	}
	return e.Render(h.root, h.values)
}

func (h *helmRun) render() response {
	output, err := h.execute(engine.Engine{}, h.templates)
	if err != nil {
		if _, err := h.execute(engine.Engine{}, nil); err != nil {
			return failed(h.locate(err, ""), "Helm cannot parse the template")
		}
		output = map[string]string{}
		h.renderHalves(h.templates, err, output)
	}
	var result response
	size := 0
	for _, t := range h.templates {
		size += len(output[t.name])
		if size > maxOutputBytes {
			return overLimit(t.source, "the limit of 32 MiB on the output of a chart")
		}
		text, placeholder := removePlaceholderLines(output[t.name])
		switch placeholder {
		case stubOutput:
			h.fail(configfile.Location{File: t.source}, h.describeMissingDependencies())
		case missingValue:
			h.fail(configfile.Location{File: t.source}, "a required value is not set")
		}
		for part := range strings.SplitSeq("\n"+text, "\n---") {
			part = withoutEmptyLines(strings.TrimLeft(part, " \t"))
			if !isRelevant(part) {
				result.leaveOut(part)
				continue
			}
			if yaml.Unmarshal([]byte(part), new(yaml.Node)) != nil {
				h.fail(configfile.Location{File: t.source}, "its output with these values is not valid YAML")
			} else {
				result.Documents = append(result.Documents, document{t.source, part})
			}
		}
	}
	result.Failures = h.failures
	return result
}

// withoutEmptyLines returns a manifest without blank lines, and without the comments at its top level.
func withoutEmptyLines(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, " \t\r\n")
		if line != "" && line[0] != '#' {
			out.WriteString(line + "\n")
		}
	}
	return out.String()
}

// renderHalves finds the templates that fail by bisection, because the engine stops at the first error. err
// is the error of rendering all of them together.
func (h *helmRun) renderHalves(templates []template, err error, output map[string]string) {
	if len(templates) == 1 {
		reason := "the template rejects these values with `fail`"
		rendered, lintErr := h.execute(engine.Engine{LintMode: true}, templates) // LintMode ignores `fail`.
		output[templates[0].name] = rendered[templates[0].name]
		if lintErr != nil {
			reason = h.explain(lintErr)
			err = lintErr
		}
		h.fail(h.locate(err, templates[0].source), reason)
		return
	}
	for half := range slices.Chunk(templates, (len(templates)+1)/2) {
		rendered, err := h.execute(engine.Engine{}, half)
		if err != nil {
			h.renderHalves(half, err, output)
			continue
		}
		for _, t := range half {
			output[t.name] = rendered[t.name]
		}
	}
}

var (
	errorExpressionRegex = regex.Lazy(`at <([^>]*)>:`)
	valuesPathRegex      = regex.Lazy(`^\$?(\.Values(?:\.\w+)+)$`)
)

// explain returns the reason for an error of the engine. From the message, it takes only the path of a value.
func (h *helmRun) explain(err error) string {
	expressions := errorExpressionRegex().FindAllStringSubmatch(err.Error(), -1)
	if len(expressions) > 0 {
		innermost := expressions[len(expressions)-1][1]
		if name := valuesPathRegex().FindStringSubmatch(innermost); name != nil {
			return name[1] + " is not set, or has the wrong type"
		}
	}
	if len(h.missing) > 0 {
		return "the template fails, and " + h.describeMissingDependencies()
	}
	return "the template fails with these values; `helm template` shows the reason"
}

func (h *helmRun) describeMissingDependencies() string {
	return "it may need a dependency that is not vendored (" + strings.Join(h.missing, ", ") +
		"); run `helm dependency build`"
}

var errorLocationRegex = regex.Lazy(`([^\s(:]+):(\d+)`)

// locate returns the line that an error of the engine names, in the given source or, if that is "", in any.
func (h *helmRun) locate(err error, source string) configfile.Location {
	for _, parts := range errorLocationRegex().FindAllStringSubmatch(err.Error(), -1) {
		if file := h.sources[parts[1]]; file != "" && (source == "" || file == source) {
			line, _ := strconv.Atoi(parts[2]) // The pattern matches only digits.
			return configfile.Location{File: file, Line: line}
		}
	}
	return configfile.Location{File: source}
}

func (h *helmRun) fail(at configfile.Location, reason string) {
	if !slices.ContainsFunc(h.failures, func(f Failure) bool { return f.File == at.File }) {
		h.failures = append(h.failures, Failure{at, reason})
	}
}
