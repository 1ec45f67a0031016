package render

import "testing"

func TestPagesShowBackticksAsCode(t *testing.T) {
	t.Parallel()
	var h htmlWriter
	h.writeElement("li", "normal", "add `a: <b>`, not ` alone")
	got := h.String()
	want := "<li class=\"normal\">add <code>a: &lt;b&gt;</code>, not ` alone</li>\n"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
