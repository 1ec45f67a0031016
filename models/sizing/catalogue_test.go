package sizing

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/hardware"
)

// TestParseCatalogueHandlesWindowsEncodings checks that a catalogue saved on Windows is either
// parsed or rejected with an error that explains the fix.
func TestParseCatalogueHandlesWindowsEncodings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	aws := hardware.CatalogueYAML("aws")
	utf16 := "\xff\xfe"
	for _, c := range string(aws) {
		utf16 += string([]byte{byte(c), byte(c >> 8)})
	}
	for name, source := range map[string]string{
		"a mark": "\ufeff" + string(aws), "UTF-16": utf16, "lines": strings.ReplaceAll(string(aws), "\n", "\r\n"),
		"spaces of a web page": strings.ReplaceAll(string(aws), ": ", ":\u00a0"),
	} {
		c, err := ParseCatalogue([]byte(source))
		if err != nil || len(c.Machines) != len(AWSCatalogue().Machines) {
			t.Errorf("%s: %v", name, err)
		}
	}
	_, err := ParseCatalogue([]byte("currency: EUR\nregion: Z\xfcrich\n"))
	if err == nil {
		t.Fatal("a legacy code page is accepted")
	}
	messages.Check(t, "a legacy code page", err.Error())
}

func TestBuiltInCataloguesEqualTheirFilesAsUserInput(t *testing.T) {
	t.Parallel()
	for _, provider := range hardware.Providers {
		parsed, err := ParseCatalogue(hardware.CatalogueYAML(provider))
		if err != nil {
			t.Fatal(err)
		}
		parsed.isBuiltIn = true
		if !reflect.DeepEqual(parsed, ProviderCatalogue(provider)) {
			t.Errorf("the two ways to read the catalogue of %s differ", provider)
		}
	}
}
