package plot

import (
	"fmt"
	"html"
	"image/color"
	"strings"
)

// InlineSVG returns the figure as an svg element for an HTML page. The element scales to the
// available width, uses the page's colors (see CSSVariables) and includes tooltips. It omits the
// title, which the page provides.
func (f *Figure) InlineSVG() string {
	text, s := f.renderSVG(false)
	text = inlineStyleReplacer().Replace(text[strings.Index(text, "<g"):strings.LastIndex(text, "</svg>")])
	width, height := s.Size()

	var b strings.Builder
	fmt.Fprintf(&b, `<svg viewBox="0 0 %.5g %.5g" role="img" aria-label="%s" xmlns="http://www.w3.org/2000/svg">`+"\n",
		width, height, html.EscapeString(f.Title))

	// With the length that the layout assumed, a label fits in whichever font the browser substitutes.
	parts := strings.Split(text, "<text ")
	b.WriteString(parts[0])
	for i, l := range s.labels {
		fmt.Fprintf(&b, `<text textLength="%.4g" lengthAdjust="spacingAndGlyphs" `, l.length)
		if l.overlaps {
			b.WriteString("data-overlaps ")
		}
		b.WriteString(parts[i+1])
	}

	b.WriteString("<g class=\"spots\">\n")
	for _, t := range s.tooltips {
		fmt.Fprintf(&b, `<rect x="%.5g" y="%.5g" width="%.4g" height="%.4g"><title>%s</title></rect>`+"\n",
			t.box.Min.X, height-t.box.Max.Y, t.box.Size().X, t.box.Size().Y, html.EscapeString(t.text))
	}
	b.WriteString("</g>\n")
	if s.timeAxis != "" { // The replay draws its cursor in this group.
		fmt.Fprintf(&b, "<g data-time-axis=\"%s\"></g>\n", s.timeAxis)
	}
	return b.String() + "</svg>\n"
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
		// vgsvg may write a translucent color slightly darker, so replace that form too.
		for _, c := range []color.NRGBA{warmupShade, TranslucentOrange, TranslucentBlue, faultShade, labelBackground} {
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
	light := func(c color.NRGBA) string { return hexColour(c.R, c.G, c.B) }
	return []CSSVariable{
		{"paper", light(backgroundColour), "#15181C"},
		{"ink", light(TextColour), "#E8E8E8"},
		{"faint", light(MutedColour), "#A9AEB5"},
		{"hair", light(GridColour), "#343A42"},
		{"blue", light(Blue), "#5BB0F0"},
		{"sky", light(TranslucentBlue), "#56B4E9"},
		{"orange", light(Orange), "#FF8C42"},
		{"violet", light(violet), "#D69AC3"},
		{"mauve", light(faultShade), "#CC79A7"},
		{"green", light(green), "#2BC79A"},
		{"yellow", light(SeriesPalette[4]), "#F0B93A"},
	}
}
