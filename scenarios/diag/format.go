package diag

import "fmt"

// NewerFormatError returns the error for a stored file that a later version wrote. kind is a noun, such as "baseline".
func NewerFormatError(kind string, format, current int) error {
	return fmt.Errorf("the %s has format %d, and this version reads up to %d; use a newer kafkasim",
		kind, format, current)
}
