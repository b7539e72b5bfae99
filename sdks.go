// Package payhub embeds the sources of the connector SDKs and adapter libraries, which the scaffolds copy. It is at the root of the
// module because go:embed cannot reach a parent folder. It has no API. To embed the server, use package hub.
//
// This package is not part of the supported API, and may change in any release.
package payhub

import (
	"embed"

	"github.com/payhub/payhub/internal/platform/sdksource"
)

//go:embed LICENSE go.mod go.sum engine/enginepb/*.go engine/feel/*.go engine/feel/zoneinfo.zip engine/gatewaypb/*.go
//go:embed connectors/sdk/*.go connectors/sdk/*/*.go connectors/sdk/internal/*/*.go connectors/sdktest/*.go
//go:embed internal/platform/fastjson/*.go internal/platform/mask/*.go internal/platform/retry/*.go
//go:embed connectors/sdk/java/pom.xml connectors/sdk/java/src
//go:embed connectors/sdk/python/pyproject.toml connectors/sdk/python/src/*/*.py connectors/sdk/python/src/*/py.typed
//go:embed connectors/sdk/typescript/package.json connectors/sdk/typescript/tsconfig.json connectors/sdk/typescript/src
//go:embed connectors/adapter/java/pom.xml connectors/adapter/java/src
//go:embed connectors/adapter/python/pyproject.toml connectors/adapter/python/src/*/*.py connectors/adapter/python/src/*/py.typed
//go:embed connectors/adapter/typescript/package.json connectors/adapter/typescript/tsconfig.json connectors/adapter/typescript/src
var sources embed.FS

func init() { sdksource.FS = sources }
