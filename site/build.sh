#!/bin/sh
# Builds the manual and the Javadoc into target/site. README.md lists the tools. Arguments are passed to Maven.
set -eu
cd "$(dirname "$0")/.."

for tool in mvn npm mkdocs; do
  command -v "$tool" >/dev/null || { echo "$tool is not on the PATH. See site/README.md." >&2; exit 1; }
done

# The site serves Mermaid itself, so that its pages load nothing from other hosts.
mkdir -p target/mermaid
(cd target/mermaid && tar -xzf "$(npm pack --silent mermaid@13.0.0)" package/dist/mermaid.min.js package/LICENSE)

mvn -q -Prelease -Dmaven.test.skip "$@" package
mkdocs build -f site/mkdocs.yml
