#!/usr/bin/env bash
# Builds the distribution (requires Maven and JDK 17) and the Docker image. Environment variables:
#   BASE         the base image, with bash and Java 17 or newer (default: see the Dockerfile)
#   BRAID_IMAGE  the image tag (default: braid:latest)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
bin/braid version > /dev/null
docker build ${BASE:+--build-arg "BASE=$BASE"} --tag "${BRAID_IMAGE:-braid:latest}" .
