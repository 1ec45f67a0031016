package pagetest

import (
	"bytes"
	"errors"
	"image/png"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/reports/plot"
)

// RenderFigure returns a figure as SVG and PNG. If $PAGES is set, it also saves both in that
// directory for inspection.
func RenderFigure(t *testing.T, f *plot.Figure) (svg, picture []byte) {
	t.Helper()
	CheckLabels(t, f.InlineSVG())
	var a, b bytes.Buffer
	if err := errors.Join(f.WriteSVG(&a), f.WritePNG(&b)); err != nil {
		t.Fatal(err)
	}
	if dir := os.Getenv("PAGES"); dir != "" {
		path := filepath.Join(dir, f.Name)
		if err := errors.Join(os.WriteFile(path+".svg", a.Bytes(), 0o644),
			os.WriteFile(path+".png", b.Bytes(), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return a.Bytes(), b.Bytes()
}

// CheckValidImages checks that a figure renders to a valid PNG and to an SVG without NaN or Inf,
// and returns the SVG.
func CheckValidImages(t *testing.T, f *plot.Figure) (svg string) {
	t.Helper()
	vector, picture := RenderFigure(t, f)
	if !bytes.Contains(vector, []byte("<svg")) || !bytes.Contains(vector, []byte("</svg>")) {
		t.Errorf("%s: no SVG", f.Name)
	}
	for _, bad := range []string{"NaN", "Inf"} {
		if bytes.Contains(vector, []byte(bad)) {
			t.Errorf("%s: the SVG has %s in it", f.Name, bad)
		}
	}
	decoded, err := png.Decode(bytes.NewReader(picture))
	if err != nil {
		t.Fatalf("%s: %v", f.Name, err)
	}
	if size := decoded.Bounds().Size(); size.X < 700 || size.Y < 100 {
		t.Errorf("%s is only %v", f.Name, size)
	}
	if r, g, b, a := decoded.At(1, 1).RGBA(); r != 0xffff || g != 0xffff || b != 0xffff || a != 0xffff {
		t.Errorf("%s: the paper is not white", f.Name)
	}
	return string(vector)
}

// WordLabels returns the distinct labels of an SVG that contain a word, one per line. It omits the
// numbers on the axes.
func WordLabels(svg string) string {
	var labels []string
	for _, m := range regexp.MustCompile(`<text[^>]*>([^<]*\pL{3}[^<]*)</text>`).FindAllStringSubmatch(svg, -1) {
		if label := m[1] + "\n"; !slices.Contains(labels, label) {
			labels = append(labels, label)
		}
	}
	return strings.Join(labels, "")
}

// RenderInline returns a figure as an HTML page contains it.
func RenderInline(t *testing.T, f *plot.Figure) string {
	t.Helper()
	svg := f.InlineSVG()
	CheckLabels(t, svg)
	return svg
}

// CheckLabels checks that no label overprints another in the charts of a page.
func CheckLabels(t *testing.T, page string) {
	t.Helper()
	if labels := DistinctMatches(page, `<text [^>]*data-overlaps[^>]*>([^<]*)`); labels != "" {
		t.Errorf("these labels overlap others:\n%s", labels)
	}
}

// CheckContains checks that an SVG contains each of the texts.
func CheckContains(t *testing.T, svg string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(svg, want) {
			t.Errorf("the chart lacks %q", want)
		}
	}
}
