package browser

import "fmt"

// A Layout is the result of InspectLayout at one width.
type Layout struct {
	Width                 int
	Figures, Texts, Spots int      // the numbers of charts, and of their labels and tooltips
	Found                 []string // the first problems
}

// InspectLayout is a JavaScript expression for the Layout of a page with all sections open. It finds elements that are
// clipped or leave the window, labels that overlap or leave their chart, and words that break between two letters.
const InspectLayout = `(() => {
const found = [];
const all = (selector, root = document) => [...root.querySelectorAll(selector)].filter(e => e.checkVisibility());
const name = e => e.tagName + (e.id ? "#" + e.id : "") + " " + JSON.stringify(e.textContent.trim().slice(0, 60));
const closed = [...document.querySelectorAll("details:not([open])")];
for (const e of closed) e.open = true;

const {clientWidth: width, scrollWidth} = document.documentElement;
if (scrollWidth > width) found.push("the page is " + scrollWidth + " wide, its window " + width);
for (const e of all("body *:not(svg *)")) {
  const box = e.getBoundingClientRect();
  if (box.width === 0) continue;
  if (!e.matches("table *") && (box.right > width + 1 || box.left < -1)) found.push(name(e) + " leaves the window");
  // The marks of the timeline are centred on the ends of its axis, and a field scrolls its text.
  if (e.matches(".replay-timeline *, input, select, svg") || getComputedStyle(e).display === "inline") continue;
  if (e.scrollWidth > e.clientWidth + 1) found.push(name(e) + " needs " + e.scrollWidth + " and has " + e.clientWidth);
}

const findOverlaps = labels => {
  const boxes = labels.map(e => e.getBoundingClientRect());
  boxes.forEach((a, i) => boxes.slice(0, i).forEach((b, k) => {
    const across = Math.min(a.right, b.right) - Math.max(a.left, b.left);
    const down = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
    // A box includes the space between two lines. Labels in one line need a gap to be read as two.
    if (across > -1 && down > 0.25 * Math.min(a.height, b.height)) {
      found.push(name(labels[i]) + " overlaps " + name(labels[k]));
    }
  }));
};
for (const ticks of all(".replay-ticks")) findOverlaps(all("span", ticks));
for (const svg of all("svg:not(.replay svg)")) {
  const paper = svg.getBoundingClientRect();
  if (paper.width === 0) found.push("a figure without a width");
  findOverlaps(all("text", svg));
  for (const e of all("text", svg)) {
    const box = e.getBoundingClientRect();
    if (Math.max(paper.left - box.left, box.right - paper.right, paper.top - box.top, box.bottom - paper.bottom) > 1) {
      found.push("in a figure, " + name(e) + " leaves the paper");
    }
  }
}

for (const e of all("h1, h2, h3, th, td, dt, figcaption b")) {
  for (const node of e.childNodes) {
    for (const word of (node.data || "").matchAll(/\b([A-Za-z]{1,19}|[0-9][0-9,]*)\b/g)) {
      const range = document.createRange();
      range.setStart(node, word.index);
      range.setEnd(node, word.index + word[0].length);
      if (range.getClientRects().length > 1) found.push(name(e) + " breaks inside " + word[0]);
    }
  }
}

const [figures, texts, spots] = ["figure svg", "figure text", ".spots rect"].map(selector => all(selector).length);
for (const e of closed) e.open = false;
return {width, figures, texts, spots, found: found.slice(0, 20)};
})()`

// CheckLayout fails the test if the open page has a problem of InspectLayout at either width, or too few charts.
func (p *Page) CheckLayout(name string, minFigures int) {
	p.t.Helper()
	for _, width := range []int{400, 1280} {
		p.Resize(width, 900)
		p.Screenshot(fmt.Sprintf("%s-%d", name, width))

		var layout Layout
		p.Eval(InspectLayout, &layout)
		if layout.Width != width || layout.Figures < minFigures || layout.Texts < 5*layout.Figures {
			p.t.Errorf("%s at %d px is incomplete: %+v", name, width, layout)
		}
		for _, problem := range layout.Found {
			p.t.Errorf("%s at %d px: %s", name, width, problem)
		}
	}
}
