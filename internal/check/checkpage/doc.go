// Package checkpage writes the report of `kafkasim check` as text, Markdown, JUnit XML and GitHub annotations.
package checkpage
