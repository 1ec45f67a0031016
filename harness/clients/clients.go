// Package clients embeds the client programs that run in containers, so that an installed kafkasim
// can build their images.
package clients

import "embed"

// Sources has one build context for each program. The module file of goclient is not named go.mod,
// because a nested module cannot be embedded.
//
//go:embed */Dockerfile
//go:embed javaclient/*.java javaclient/*.sh
//go:embed pythonclient/*.py pythonclient/requirements.txt
//go:embed goclient/*.go goclient/goclient.mod goclient/goclient.sum
//go:embed nodeclient/*.js nodeclient/package*.json
var Sources embed.FS
