# The KRM function as an image:
#   docker build -t localhost/pkgupdate .
#   kpt fn eval PKG --image localhost/pkgupdate --network -- ref=v2
# kpt takes a name without a slash for one of its catalog.

# Policy rules need CEL, which has no build for Alpine or a newer Python.
FROM python:3.14-slim AS build
WORKDIR /source
COPY pyproject.toml README.md LICENSE ./
COPY docs ./docs
COPY pkgupdate ./pkgupdate
RUN python -m venv --without-pip /opt/pkgupdate \
    && pip --python /opt/pkgupdate install --no-cache-dir ".[rules]"

FROM python:3.14-slim
# Git is unpinned to get security fixes. ssh is for upstreams like git@host:repository.
# hadolint ignore=DL3008
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates git openssh-client \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /opt/pkgupdate /opt/pkgupdate
# kpt runs images as `nobody`, who can write only to /tmp.
ENV PATH=/opt/pkgupdate/bin:$PATH \
    HOME=/tmp \
    PKGUPDATE_CACHE_DIR=/tmp/pkgupdate/cache \
    PKGUPDATE_STATE_DIR=/tmp/pkgupdate/state
WORKDIR /tmp
USER 65534:65534
ENTRYPOINT ["pkgupdate", "fn"]
