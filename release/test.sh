#!/usr/bin/env bash
# Releases HEAD in a scratch clone with a throwaway key, and checks the result against Maven Central's requirements.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
export GNUPGHOME=$work/keys
trap 'gpgconf --kill gpg-agent; rm -rf "$work"' EXIT
trap 'echo "Line $LINENO failed: $BASH_COMMAND" >&2' ERR
mkdir -m 700 "$GNUPGHOME"
export RELEASE_NAMESPACE=test.zab RELEASE_URL='https://zab.test/?a&b' RELEASE_GIT_URL=https://zab.test/zab.git RELEASE_KEY=release@zab.test
gpg -q --batch --passphrase '' --quick-generate-key "$RELEASE_KEY" ed25519
git clone -q -c user.name='Release test' -c user.email="$RELEASE_KEY" . "$work/zab"
cd "$work/zab"

# refuses VERSION MESSAGE
refuses() {
  if release/release.sh "$1" 2>"$work/error"; then
    return 1
  fi
  grep -F "$2" "$work/error"
}
refuses v99 "three numbers"
RELEASE_URL='' refuses 99.1.0 "RELEASE_URL is not set"
RELEASE_KEY=other refuses 99.1.0 "cannot sign"
release/release.sh 99.1.0
refuses 99.1.0 "already released"

git verify-tag v99.1.0
[[ -z $(git grep -e -SNAPSHOT v99.1.0 -- '*pom.xml' README.md || true) ]]
grep -qF '<version>99.2.0-SNAPSHOT<' pom.xml
for revision in v99.1.0 HEAD; do
  git grep -qF '<version>99.1.0<' "$revision" -- README.md
  [[ -z $(git grep -e '-SNAPSHOT</version>' "$revision" -- README.md docs || true) ]]
  [[ -z $(git grep -e 'not on Maven Central' -e mavenLocal -e 'unpublished -->' "$revision" -- README.md || true) ]]
done

cd target/release/99.1.0
shasum -c SHA256SUMS
for file in SHA256SUMS zab-99.1.0.{tar.gz,zip}; do
  gpg -q --verify "$file.asc" "$file"
done
tar -xzf zab-99.1.0.tar.gz
zab/bin/zab --version | grep -F 99.1.0

jar --extract --file central-bundle-99.1.0.zip
cd test/zab
diff <(printf '%s\n' * | sort) <(sed -n 's/.*<artifactId>\(.*\)<.*/\1/p' zab-bom/*/*.pom | sort)
for artifact in *; do
  base=$artifact/99.1.0/$artifact-99.1.0
  for text in '<name>' '<description>' '<license>' '<developer>' '  <url>https://zab.test/?a&amp;b</url>' "scm:git:$RELEASE_GIT_URL<"; do
    grep -qF "$text" "$base.pom"
  done
  files=("$base.pom")
  [[ $artifact == zab-bom ]] || files+=("$base"{,-sources,-javadoc}.jar)
  for file in "${files[@]}"; do
    [[ $file == *.pom ]] || jar --list --file "$file" META-INF/LICENSE | grep -qx META-INF/LICENSE
    gpg -q --verify "$file.asc" "$file" 2>/dev/null
    [[ -s $file.md5 && $(shasum "$file") == "$(cat "$file.sha1") "* ]]
  done
done
echo "The release is complete."
