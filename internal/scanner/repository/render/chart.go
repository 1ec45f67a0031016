package render

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/kafkasim/kafkasim/internal/scanner/release"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A VendoredChart is a copy of a chart that `helm dependency build` or `helm pull` would replace.
type VendoredChart struct {
	Path string // a folder or an archive
	Key  string // the key of its values among those of its parent; "" for the chart of the release
}

// maxChartDepth ends a cycle of linked charts.
const maxChartDepth = 8

// A chartLoader builds the tree of charts from the files of a job.
type chartLoader struct {
	job      *HelmJob
	texts    map[string]string
	names    []string
	archives archiveCache

	sources  map[*chart.File]string // the file or archive of each template
	vendored []VendoredChart
	missing  []string // the names of the dependencies that are not vendored
}

func newChartLoader(job *HelmJob, texts map[string]string, archives archiveCache) *chartLoader {
	archives.evictUnused(texts)
	l := &chartLoader{
		job:      job,
		texts:    texts,
		archives: archives,
		names:    slices.Sorted(maps.Keys(texts)),
		sources:  map[*chart.File]string{},
	}
	if l.isArchive(job.Chart) {
		l.vendored = []VendoredChart{{Path: job.Chart}}
	}
	return l
}

func (l *chartLoader) isArchive(name string) bool {
	_, isFile := l.texts[name]
	return isFile && path.Ext(name) == ".tgz"
}

// load returns the chart in a folder or archive, with its dependencies.
func (l *chartLoader) load(name string, depth int) (*chart.Chart, *Failure) {
	if depth > maxChartDepth {
		return nil, &Failure{Reason: "the dependencies are nested too deeply"}
	}
	if l.isArchive(name) {
		return l.loadArchive(name)
	}
	files, subcharts := l.list(name)
	c, err := loader.LoadFiles(files)
	if errors.As(err, new(chart.ValidationError)) && c.Metadata != nil { // The loader validates last.
		c.Metadata.Dependencies = withoutDuplicates(c.Metadata.Dependencies)
		err = c.Validate()
	}
	if err != nil {
		return nil, l.explain(name, err)
	}
	prepare(c)
	l.recordSources(c, func(template string) string { return path.Join(name, template) })
	for _, subchart := range subcharts {
		sub, failure := l.load(subchart, depth+1)
		if failure != nil {
			return nil, failure
		}
		l.addDependency(c, sub, subchart)
	}
	for _, d := range c.Metadata.Dependencies {
		if !slices.Contains(l.missing, d.Name) &&
			!slices.ContainsFunc(c.Dependencies(), func(sub *chart.Chart) bool { return sub.Name() == d.Name }) {
			l.missing = append(l.missing, d.Name)
		}
	}
	return c, nil
}

func (l *chartLoader) loadArchive(name string) (*chart.Chart, *Failure) {
	if l.archives[name].chart == nil {
		c, err := loader.LoadArchive(strings.NewReader(l.texts[name]))
		if err != nil {
			return nil, &Failure{configfile.Location{File: name}, "Helm cannot load the archive"}
		}
		prepare(c)
		l.archives[name] = loadedArchive{l.texts[name], c}
	}
	c := cloneChart(l.archives[name].chart)
	l.recordSources(c, func(string) string { return name })
	return c, nil
}

// withoutDuplicates keeps the first of the dependencies with the same name or alias. Only older
// versions of Helm accept the others.
func withoutDuplicates(all []*chart.Dependency) (distinct []*chart.Dependency) {
	key := func(d *chart.Dependency) string { return cmp.Or(d.Alias, d.Name) }
	for _, d := range all {
		if d != nil &&
			!slices.ContainsFunc(distinct, func(other *chart.Dependency) bool { return key(other) == key(d) }) {
			distinct = append(distinct, d)
		}
	}
	return distinct
}

// explain returns why the chart in a folder cannot be loaded.
func (l *chartLoader) explain(folder string, err error) *Failure {
	metadata := path.Join(folder, "Chart.yaml")
	values := path.Join(folder, "values.yaml")
	if errors.As(err, new(chart.ValidationError)) {
		return &Failure{configfile.Location{File: metadata}, err.Error()} // It quotes only names and versions.
	}
	if _, err := chartutil.ReadValues([]byte(l.texts[values])); err != nil {
		return &Failure{configfile.Location{File: values}, "the file is not a valid YAML map"}
	}
	return &Failure{configfile.Location{File: metadata}, "Helm cannot load the chart; `helm lint` shows the reason"}
}

func (l *chartLoader) list(folder string) (files []*loader.BufferedFile, subcharts []string) {
	for _, name := range l.names {
		relative, isInside := strings.CutPrefix(name, folder+"/")
		switch depth := strings.Count(relative, "/"); {
		case !isInside && folder != ".", slices.Contains(l.job.Values, name):
		case relative == "Chart.yaml":
			files = append(files, &loader.BufferedFile{Name: relative, Data: []byte(withValidVersions(l.texts[name]))})
		case relative == "values.yaml":
			files = append(files, &loader.BufferedFile{Name: relative, Data: []byte(rewriteFunctions(l.texts[name]))})
		case !strings.HasPrefix(relative, "charts/"):
			files = append(files, &loader.BufferedFile{Name: relative, Data: []byte(l.texts[name])})
		case depth == 1 && l.isArchive(name):
			subcharts = append(subcharts, name)
		case depth == 2 && path.Base(name) == "Chart.yaml":
			subcharts = append(subcharts, path.Dir(name))
		}
	}
	for _, link := range l.job.LinkedCharts {
		if link.Parent == folder && !slices.Contains(subcharts, link.Folder) {
			subcharts = append(subcharts, link.Folder)
		}
	}
	return files, subcharts
}

var placeholderVersionRegex = regex.Lazy(`(?m)^(version|appVersion):[ "']*(?:[{@%$]|[A-Z_<]).*$`)

// withValidVersions replaces the placeholders that a release pipeline fills in a Chart.yaml.
func withValidVersions(metadata string) string {
	metadata = placeholderVersionRegex().ReplaceAllString(metadata,
		"$1: 0.0.0")
	if !strings.Contains("\n"+metadata, "\nversion:") {
		metadata += "\nversion: 0.0.0\n"
	}
	return metadata
}

// prepare makes the templates of a chart deterministic.
func prepare(c *chart.Chart) {
	for _, f := range c.Templates {
		f.Data = []byte(rewriteFunctions(string(f.Data)))
	}
	// The loader adds the subcharts of an archive in the order of a map.
	slices.SortFunc(c.Dependencies(), func(a, b *chart.Chart) int { return strings.Compare(a.Name(), b.Name()) })
	for _, sub := range c.Dependencies() {
		prepare(sub)
	}
}

// recordSources records the file or archive of each template of a chart and its dependencies.
func (l *chartLoader) recordSources(c *chart.Chart, sourceOf func(template string) string) {
	for _, f := range c.Templates {
		l.sources[f] = sourceOf(f.Name)
	}
	for _, sub := range c.Dependencies() {
		l.recordSources(sub, sourceOf)
	}
}

// addDependency adds a subchart. A local chart satisfies its dependency whatever its version is, because
// release pipelines often set the versions.
func (l *chartLoader) addDependency(parent, sub *chart.Chart, subPath string) {
	parent.AddDependency(sub)
	key := sub.Name()
	isVendored := l.isArchive(subPath)
	isLinked := slices.ContainsFunc(l.job.LinkedCharts, func(c release.LinkedChart) bool { return c.Folder == subPath })
	for _, d := range parent.Metadata.Dependencies {
		if d.Name != sub.Name() {
			continue
		}
		key = cmp.Or(d.Alias, key)
		isVendored = isVendored ||
			(d.Repository != "" && !strings.HasPrefix(d.Repository, "file:") &&
				path.Base(path.Dir(subPath)) == "charts" &&
				!isLinked)
		if !l.isArchive(subPath) && !chartutil.IsCompatibleRange(d.Version, sub.Metadata.Version) {
			d.Version = sub.Metadata.Version
		}
	}
	if isVendored {
		l.vendored = append(l.vendored, VendoredChart{subPath, key})
	}
}
