// Package mutation contains only a mutation test. It injects typical bugs into the models, one at a
// time, and asserts that the tests catch each of them. All bugs are compiled into the test binaries
// at once, and an environment variable selects the one that is active.
package mutation
