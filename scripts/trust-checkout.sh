# shellcheck shell=sh
# Read this file in the root of the checkout, before you use Git. Git refuses a repository of another owner, as in a job
# that runs in a container, because its configuration could run programs. Whoever runs our scripts already runs those of that owner.
# `git clone` still refuses the repository, because it does not pass these variables on. Use `git archive` instead.
export "GIT_CONFIG_KEY_${GIT_CONFIG_COUNT:-0}=safe.directory" "GIT_CONFIG_VALUE_${GIT_CONFIG_COUNT:-0}=$(pwd -P)"
export GIT_CONFIG_COUNT=$((${GIT_CONFIG_COUNT:-0} + 1))
