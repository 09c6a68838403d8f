# shellcheck shell=bash
# Tells .ci/run which files have changed since the last run that passed. Paths are git's pathspecs.

# The checksums of all files at that run. They are part of the build, so a new compiler or any damage discards them too.
passed=.build/passed

# The files that git tracks or would track. Git also lists a deleted file until the deletion is staged.
files() { git ls-files --cached --others --exclude-standard "$@" | grep -vFxf <(git ls-files --deleted) || true; }

checksums() { git ls-files -z --cached --others --exclude-standard -- "$@" | xargs -0r sha256sum 2>/dev/null || true; }

record_pass() { checksums . >"$passed"; }

has_passed() { [ -s "$passed" ]; }

# The files among these paths that are new or edited. Without a run that passed, all of them.
changed() { checksums "$@" | grep -avFxf <(cat "$passed" 2>/dev/null) | cut -c 67- || true; }

# The files among these paths that no longer exist. Git matches the paths against a temporary index of the old names.
deleted() {
  has_passed || return 0

  local folder empty
  folder=$(mktemp -d)
  empty=$(git hash-object /dev/null)
  cut -c 67- "$passed" | sed "s/^/100644 $empty\t/" | GIT_INDEX_FILE=$folder/index git update-index --index-info
  GIT_INDEX_FILE=$folder/index git ls-files --deleted -- "$@"
  rm -r "$folder"
}

has_changed() { [ -n "$(changed "$@")$(deleted "$@")" ]; }
