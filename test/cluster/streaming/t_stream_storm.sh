# shellcheck shell=bash
# Streaming transactions under each fault of stream_storm.sh once.
exec bash "$(dirname "$0")/stream_storm.sh" 0
