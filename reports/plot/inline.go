package plot

import (
	"fmt"
	"html"
	"image/color"
	"io"
	"strconv"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// A tooltip is a region of a figure that shows text when the pointer hovers over it.
type tooltip struct {
	box  vg.Rectangle
	text string
}

// WriteInlineSVG writes the figure as an svg element for an HTML page. The element scales to the
// available width, uses the page's colors (see CSSVariables) and includes tooltips. It omits the
// title, which the page provides. WriteInlineSVG fails only if writing to w fails.
func (f *Figure) WriteInlineSVG(w io.Writer) error {
	height := f.Height - f.titleHeight()
	c := vgsvg.New(f.Width, height)
	tooltips := f.render(c, false)
	text, err := f.svgText(c)
	if err != nil {
		return err
	}

	text = text[strings.Index(text, "<g"):strings.LastIndex(text, "</svg>")]
	var b strings.Builder
	fmt.Fprintf(&b, `<svg viewBox="0 0 %.5g %.5g" role="img" aria-label="%s" xmlns="http://www.w3.org/2000/svg">`+"\n",
		f.Width.Points(), height.Points(), html.EscapeString(f.Title))
	b.WriteString(inlineStyleReplacer().Replace(addTextLengths(text)))
	if len(tooltips) > 0 {
		b.WriteString("<g class=\"spots\">\n")
		for _, s := range tooltips {
			size := s.box.Size()
			fmt.Fprintf(&b, `<rect x="%.5g" y="%.5g" width="%.4g" height="%.4g"><title>%s</title></rect>`+"\n",
				s.box.Min.X.Points(), (height - s.box.Max.Y).Points(), size.X.Points(), size.Y.Points(),
				html.EscapeString(s.text))
		}
		b.WriteString("</g>\n")
	}
	if f.timeAxis != "" { // The replay draws its cursor in this group.
		fmt.Fprintf(&b, "<g data-time-axis=\"%s\"></g>\n", f.timeAxis)
	}
	b.WriteString("</svg>\n")
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("writing %s: %w", f.Name, err)
	}
	return nil
}

var svgTextPattern = regex.Lazy(`<text ([^>]*?font-weight:(\w+);[^>]*?font-size:([0-9.]+)px[^>]*)>([^<]*)</text>`)

// addTextLengths sets the textLength of each SVG text element to the width used for layout, so that
// the text fits whichever font the browser substitutes.
func addTextLengths(svg string) string {
	texts := svgTextPattern()
	return texts.ReplaceAllStringFunc(svg, func(element string) string {
		part := texts.FindStringSubmatch(element)
		size, err := strconv.ParseFloat(part[3], 64)
		if err != nil || len(part[4]) < 2 {
			return element
		}
		width := TextStyle(vg.Length(size), TextColour, part[2] == "bold").Width(html.UnescapeString(part[4]))
		return fmt.Sprintf(`<text textLength="%.4g" lengthAdjust="spacingAndGlyphs" %s>%s</text>`,
			width.Points(), part[1], part[4])
	})
}

// inlineStyleReplacer returns a replacer that substitutes CSS variables for colors, and removes
// default font styles and the font family so that the page's font applies.
func inlineStyleReplacer() *strings.Replacer {
	pairs := []string{
		"font-variant:normal;", "", "font-weight:normal;", "", "font-style:normal;", "",
		svgFont, "",
	}
	for _, v := range CSSVariables() {
		pairs = append(pairs, v.LightThemeColour, "var(--"+v.Name+")")
	}
	// vgsvg may write a translucent color slightly darker, so replace that form too.
	for _, c := range []color.NRGBA{
		warmupShade, TranslucentOrange, TranslucentBlue, faultShade, labelBackground,
	} {
		for _, v := range CSSVariables() {
			if v.LightThemeColour == hexColour(c.R, c.G, c.B) {
				pairs = append(pairs, unpremultipliedHex(c), "var(--"+v.Name+")")
			}
		}
	}
	return strings.NewReplacer(pairs...)
}

func hexColour(r, g, b uint8) string { return fmt.Sprintf("#%02X%02X%02X", r, g, b) }

// unpremultipliedHex returns a translucent color as vgsvg writes it: premultiplied by alpha,
// divided by alpha again, and truncated.
func unpremultipliedHex(c color.NRGBA) string {
	r, g, b, alpha := c.RGBA()
	a := 255 / float64(alpha)
	return hexColour(uint8(float64(r)*a), uint8(float64(g)*a), uint8(float64(b)*a))
}

// A CSSVariable is a named figure color, with its values for light and dark themes.
type CSSVariable struct {
	Name, LightThemeColour, DarkThemeColour string
}

// CSSVariables returns the colors used by figures. For dark themes, the Okabe-Ito colors are
// lightened where needed to reach a contrast ratio of at least 4.5.
func CSSVariables() []CSSVariable {
	var out []CSSVariable
	for _, v := range []struct {
		name  string
		light color.NRGBA
		dark  string
	}{
		{"paper", backgroundColour, "#15181C"},
		{"ink", TextColour, "#E8E8E8"},
		{"faint", MutedColour, "#A9AEB5"},
		{"hair", GridColour, "#343A42"},
		{"blue", Blue, "#5BB0F0"},
		{"sky", TranslucentBlue, "#56B4E9"},
		{"orange", Orange, "#FF8C42"},
		{"violet", violet, "#D69AC3"},
		{"mauve", faultShade, "#CC79A7"},
		{"green", green, "#2BC79A"},
		{"yellow", SeriesPalette[4], "#F0B93A"},
	} {
		out = append(out, CSSVariable{v.name, hexColour(v.light.R, v.light.G, v.light.B), v.dark})
	}
	return out
}
