package yamltree

import (
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// Inside brackets and braces, YAML splits a number such as 1,000/s at its comma. The functions in this
// file join the parts again, so that the caller can report the number as it was written.

// isContinuedBy reports whether the scalar n ends with a digit, and only a comma separates it from the
// digit at the start of text.
func (n *Node) isContinuedBy(text string, at Position) bool {
	return n.Kind == Scalar && !n.Quoted && n.Text != "" && text != "" && isDigit(n.Text[len(n.Text)-1]) &&
		isDigit(text[0]) &&
		at.Line == n.Line && at.Column == n.Column+utf8.RuneCountInString(n.Text)+1
}

// joinSplitEntry appends a key without a value to the previous value of the map n if it continues that
// value's number. It reports whether it did.
func (n *Node) joinSplitEntry(e Entry) bool {
	if len(n.Entries) == 0 || e.Value.Kind != Empty {
		return false
	}
	previous := n.Entries[len(n.Entries)-1].Value
	if !previous.isContinuedBy(e.Key, e.Position) {
		return false
	}
	previous.Text += "," + e.Key
	return true
}

var thousandsGroupRegex = regex.Lazy(`^\d{3}(\D|$)`)

// joinSplitItem is joinSplitEntry for a list. It leaves lists of plain numbers and names, such as
// [1,101], unchanged.
func (n *Node) joinSplitItem(item *Node) bool {
	if len(n.Items) == 0 || item.Quoted {
		return false
	}
	previous := n.Items[len(n.Items)-1]
	if !previous.isContinuedBy(item.Text, item.Position) || !thousandsGroupRegex().MatchString(item.Text) {
		return false
	}
	isBareNumber := strings.Trim(previous.Text, "0123456789,") == ""
	if !strings.Contains(previous.Text, " ") &&
		(!isBareNumber || (item.Text != "000" && !strings.ContainsAny(item.Text, " /"))) {
		return false
	}
	previous.Text += "," + item.Text
	return true
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
