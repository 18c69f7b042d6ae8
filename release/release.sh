#!/usr/bin/env bash
# Sets the version, builds and signs a release in target/release/VERSION, and tags it. It uploads and pushes nothing.
# It works in a temporary clone, so a failure leaves this checkout unchanged. CONTRIBUTING.md describes the variables.
#
#   release/release.sh VERSION
set -euo pipefail
cd "$(dirname "$0")/.."

fail() {
  echo "release: $*" >&2
  exit 2
}

[[ $# == 1 && $1 =~ ^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$ ]] || fail "The version is \"$*\". Use three numbers, such as 1.2.0."
export VERSION=$1 NEXT=${BASH_REMATCH[1]}.$((BASH_REMATCH[2] + 1)).0-SNAPSHOT
for name in RELEASE_NAMESPACE RELEASE_URL RELEASE_GIT_URL RELEASE_KEY; do
  [[ -n ${!name-} ]] || fail "$name is not set. See \"Publishing\" in CONTRIBUTING.md."
done
[[ $RELEASE_NAMESPACE =~ ^[a-z0-9_-]+(\.[a-z0-9_-]+)+$ ]] || fail "RELEASE_NAMESPACE is \"$RELEASE_NAMESPACE\". Use your namespace on Maven Central."
{ NAME=$(git config user.name) && EMAIL=$(git config user.email); } || fail "Git has no user.name or user.email. Set both."
[[ -z $(git status --porcelain) ]] || fail "The checkout has uncommitted changes. Commit or remove them."
if [[ -n $(git tag --list "v$VERSION") ]] || grep -qF "## [$VERSION]" CHANGELOG.md; then
  fail "$VERSION is already released. Choose a higher version."
fi
sign=(gpg --local-user "$RELEASE_KEY" --armor --detach-sign)
"${sign[@]}" --output - pom.xml >/dev/null || fail "gpg cannot sign with \"$RELEASE_KEY\". Name a key from gpg --list-secret-keys."

root=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git clone -q -c user.name="$NAME" -c user.email="$EMAIL" . "$work/zab"
cd "$work/zab"

# replace OLD NEW PATH ...
replace() {
  # shellcheck disable=SC2016 # Perl expands these variables.
  git grep -lzF -e "$1" -- "${@:3}" | OLD=$1 NEW=$2 xargs -0 perl -pi -e 's/\Q$ENV{OLD}/$ENV{NEW}/g'
}

group=$(sed -n 's,^  <groupId>\(.*\)<.*,\1,p' pom.xml)
snapshot=$(sed -n 's,^  <version>\(.*\)<.*,\1,p' pom.xml)
[[ $snapshot == *-SNAPSHOT ]] || fail "The POM's version is $snapshot. Release from a commit with a snapshot version."
replace "<groupId>$group<" "<groupId>$RELEASE_NAMESPACE<" '*.xml' '*.md'
replace "$group:zab-" "$RELEASE_NAMESPACE:zab-" '*.xml' '*.md' '*.java'
TODAY=$(date -u +%F)
export NAME EMAIL TODAY
perl -pi -e 's/^## \[Unreleased\]$/$&\n\n## [$ENV{VERSION}] - $ENV{TODAY}/' CHANGELOG.md
perl -0pi -e '
  sub xml { $ENV{$_[0]} =~ s/&/&amp;/gr =~ s/</&lt;/gr =~ s/>/&gt;/gr }
  ($url, $git, $name, $email) = map xml($_), qw(RELEASE_URL RELEASE_GIT_URL NAME EMAIL);
  s{(outputTimestamp>)[-0-9]+}{$1$ENV{TODAY}};
  s{(</licenses>\n).*?(\n  <modules>)}{$1  <url>$url</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>$url</url>
    <connection>scm:git:$git</connection>
  </scm>
  <developers>
    <developer>
      <name>$name</name>
      <email>$email</email>
    </developer>
  </developers>\n$2}s' pom.xml
# From now on, the README, the tutorial and the production page install this release from Maven Central.
perl -0pi -e '
  s{<!-- unpublished -->.*?<!-- /unpublished -->\n*}{}gs;
  s{(<artifactId>zab-[a-z-]+</artifactId>\s*<version>)[^<]+}{$1$ENV{VERSION}}g' README.md docs/tutorial.md docs/develop/production.md
grep -qF "<version>$VERSION<" README.md || fail "README.md shows no dependency on zab. Add one to its install section."
git add -u
# A dependency may have the release's version too, so the next snapshot starts from this tree.
prepared=$(git write-tree)
replace "$snapshot" "$VERSION" '*pom.xml' '*.md'
git commit -qam "Release $VERSION"

mvn -B -q -Prelease -Dmaven.test.skip -Dmaven.install.skip -DaltDeploymentRepository="bundle::file://$work/bundle" deploy
# The published POMs have no parent, and Central writes its own metadata.
rm -r "$work/bundle/${RELEASE_NAMESPACE//.//}/zab-parent"
find "$work/bundle" -name 'maven-metadata.xml*' -delete
find "$work/bundle" \( -name '*.jar' -o -name '*.pom' \) -print0 | xargs -0 -n 1 "${sign[@]}"

mkdir "$work/out"
jar --create --no-manifest --file "$work/out/central-bundle-$VERSION.zip" -C "$work/bundle" .
for format in tar.gz zip; do
  cp "zab-server/target/zab.$format" "$work/out/zab-$VERSION.$format"
  (cd "$work/out" && shasum -a 256 "zab-$VERSION.$format" >>SHA256SUMS && "${sign[@]}" "zab-$VERSION.$format")
done
"${sign[@]}" "$work/out/SHA256SUMS"

git -c gpg.format=openpgp tag --local-user "$RELEASE_KEY" -m "Release $VERSION" "v$VERSION"
git checkout -q "$prepared" -- .
replace "$snapshot" "$NEXT" '*pom.xml' '*.md'
git commit -qam "Begin $NEXT"

cd "$root"
git pull -q --ff-only --no-rebase "$work/zab" HEAD
git fetch -q "$work/zab" tag "v$VERSION"
mkdir -p "target/release/$VERSION"
mv "$work"/out/* "target/release/$VERSION"
echo "Tagged v$VERSION. Push it, and upload the files in target/release/$VERSION."
