# syntax=docker/dockerfile:1
# Build from the project's root: docker build -f deploy/Dockerfile --build-arg VERSION=1.2.3 -t payhub:1.2.3 .
FROM golang:1.27-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends \
	librocksdb-dev libsnappy-dev liblz4-dev libzstd-dev zlib1g-dev libbz2-dev && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download
COPY . .
ARG VERSION=unknown
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
	go build -trimpath -ldflags "-s -w -X github.com/payhub/payhub/hub/internal/cli.linkedVersion=${VERSION}" -o /payhub ./cmd/payhub

FROM debian:bookworm-slim
# The user is numeric so that Kubernetes can verify runAsNonRoot. Only the data folder is written to.
RUN apt-get update && apt-get install -y --no-install-recommends librocksdb7.8 libssl3 ca-certificates tzdata && \
	rm -rf /var/lib/apt/lists/* && \
	groupadd --gid 10001 payhub && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /var/lib/payhub --shell /usr/sbin/nologin payhub && \
	install -d -o 10001 -g 10001 -m 0750 /var/lib/payhub
COPY --from=build /payhub /usr/local/bin/payhub
USER 10001:10001
WORKDIR /var/lib/payhub
VOLUME /var/lib/payhub
ENV PAYHUB_ENGINE_DATA=/var/lib/payhub
EXPOSE 26500 8080 9600 26501 26502 26502/udp
# With mTLS, PAYHUB_CERT, PAYHUB_KEY and PAYHUB_CA name the health check's client certificate, key and CA.
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["payhub", "health"]
ENTRYPOINT ["payhub"]
CMD ["server"]
