package quantity

import "testing"

func TestKubernetesQuantities(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text      string
		value     float64
		mebibytes int // 0 if the text is not the size of a volume
	}{
		{"500m", 0.5, 0},
		{"100k", 1e5, 0},
		{"1e3", 1000, 0},
		{"1.5Gi", 3 << 29, 1536},
		{"2Ti", 2 << 40, 2 << 20},
		{"500G", 500e9, 476837},
		{"-1Gi", -1 << 30, 0},
	} {
		if got, err := DecodeKubernetes(c.text); err != nil || got != c.value {
			t.Errorf("%s is %g (%v), want %g", c.text, got, err, c.value)
		}
		if got, ok := KubernetesMebibytes(c.text); got != c.mebibytes || ok != (c.mebibytes > 0) {
			t.Errorf("%s is %d MiB (%t), want %d", c.text, got, ok, c.mebibytes)
		}
	}
	for _, text := range []string{"", "Gi", "1GB", "1 Gi"} {
		if _, err := DecodeKubernetes(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
